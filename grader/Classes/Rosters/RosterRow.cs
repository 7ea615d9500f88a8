using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Gives access to one row of a roster by field, such as login or name, and decides whether the row describes a student at
/// all.</summary>
/// <remarks>
/// <para>Real rosters also contain titles, repeated headers, totals, remarks and staff, which <see cref="WhyLeftOut"/> detects.
/// <see cref="StudentReader"/> turns each remaining row into a student.</para>
/// <para><c>columns[field]</c> lists the indexes of a field's columns, the preferred one first. There may be none, or several, such as two
/// for e-mail addresses. Cells are <i>cleaned</i> by <see cref="RosterCell"/>, which removes extra spaces, placeholders such as 'N/A', and
/// a spreadsheet's formatting of ids.</para>
/// <para>An <i>id</i> is a value of any field in <see cref="RosterColumns.Ids"/>: a login, an e-mail address, a student number, or
/// <see cref="RosterField.Id"/>, which stands for all other ids, such as a learning platform's.</para>
/// </remarks>
internal sealed class RosterRow(string path, TableRow row, RosterColumns columns)
{
    private static readonly int FieldCount = Enum.GetValues<RosterField>().Length;

    // Caches the results of All, indexed by field.
    private readonly string[]?[] _cleaned = new string[FieldCount][];

    /// <summary>The cells before cleaning.</summary>
    public TableRow Raw => row;

    /// <summary>The line in the file.</summary>
    public int Line => row.Line;

    /// <summary>The file name and line number, for messages.</summary>
    public string Place => $"{Path.GetFileName(path)}, line {Line}";

    /// <summary>The submission's status, if the file is a grading worksheet from Moodle. For any other file, the status is empty.</summary>
    public MoodleStatus Status { get; } = new(row, columns.Sheet);

    /// <summary>The first id that a spreadsheet has rounded or replaced by an error; null if there is none.</summary>
    public string? DamagedId =>
        RosterColumns.Ids.SelectMany(id => columns[id]).Select(column => row[column].Trim()).FirstOrDefault(RosterCell.IsDamagedId);

    /// <summary>The first of a field's cells that is not empty, cleaned; empty if there is none.</summary>
    public string this[RosterField field] => All(field) is [var first, ..] ? first : "";

    /// <summary>Lists those of a field's cells that are not empty, cleaned.</summary>
    public string[] All(RosterField field) => _cleaned[(int)field] ??= Clean(field);

    /// <summary>Returns the cleaned text in a column; empty for a placeholder such as a dash or a question mark.</summary>
    public string TextIn(int column) => RosterCell.Text(row[column]);

    /// <summary>Returns the same as <see cref="TextIn"/>, but keeps a question mark, which may be an extension of unknown length.</summary>
    public string TextOrQuestionMarkIn(int column) => row[column].Trim() == "?" ? "?" : TextIn(column);

    /// <summary>Returns a cell's text for a quotation, however long it is, because an extension may be anywhere in a remark.</summary>
    public string WholeTextIn(int column) =>
        PlainText.Line(RosterCell.WholeText(row[column]) is [_, ..] text ? text : row[column].Trim(), most: int.MaxValue);

    /// <summary>Whether a cell says anything but 'none', which may be written as a blank, a word or a zero. A question mark counts as a
    /// value.</summary>
    public bool HasValue(int column) => !RosterWords.IsNone(TextOrQuestionMarkIn(column));

    /// <summary>Returns the first reason why the row is not a student; null if the row is a student.</summary>
    /// <remarks>A reason is marked as routine if the instructor needs no warning about it. A row with a name but no id is not routine, for
    /// example, because a student could be lost.</remarks>
    public LeftOut? WhyLeftOut()
    {
        if (Line < columns.Header.Line) return new LeftOut(Place, "it is above the header") { IsRoutine = true };
        if (columns.IsHeader(row)) return new LeftOut(Place, "it repeats the header") { IsRoutine = true };

        string[] cells = [.. row.Cells.Select(cell => cell.Trim()).Where(cell => cell.Length > 0)];
        string[] ids = [.. RosterColumns.Ids.SelectMany(All)];
        if (HasTotals(cells, ids)) return new LeftOut(Place, "it has totals") { IsRoutine = ids.Length == 0 };
        if (ids.Length == 0) return new LeftOut(Place, "it has no login, e-mail address or number") { IsRoutine = FullName().Length == 0 };
        if (IsRemark(cells)) return new LeftOut(Place, "it is a remark");
        return RosterWords.IsStaff(this[RosterField.Role]) ? new LeftOut(Place, $"the role is {this[RosterField.Role]}") : null;
    }

    /// <summary>Returns the name and the ids.</summary>
    public Person Person() => new(FullName(), Ids());

    /// <summary>Returns the login, or else the e-mail address up to the '@', or else a student number or another id.</summary>
    /// <remarks>The row must have an id, which holds if <see cref="WhyLeftOut"/> returns null.</remarks>
    public string Login() => All(RosterField.Login).Concat(All(RosterField.Email).Select(email => email.Split('@')[0]))
        .Concat(All(RosterField.Number)).Concat(All(RosterField.Id)).First();

    /// <summary>Returns the name, from one column or from two; empty if the row has none.</summary>
    public string FullName() => (this[RosterField.Name], this[RosterField.FirstName], this[RosterField.LastName]) switch
    {
        // Next to a column 'Surname', the column 'Name' may hold only the given name. Append the surname unless it is already there.
        ({ Length: > 0 } name, "", var family) when !name.Contains(family, StringComparison.OrdinalIgnoreCase) => $"{name} {family}",
        ({ Length: > 0 } name, _, _) => name,
        // If both parts begin with a CJK ideograph, write the name the Chinese way: family name first, and no space.
        (_, [>= '\u3400' and <= '\u9FFF', ..] given, [>= '\u3400' and <= '\u9FFF', ..] family) => family + given,
        var (_, given, family) => $"{given} {family}".Trim(),
    };

    /// <summary>Describes a cell's location and text, as a clause for a message.</summary>
    public string Describe(int column) => $"{Place} has '{WholeTextIn(column)}' in the column {columns.Heading(column)}";

    /// <summary>Creates the exception for a problem in this row, with the file and line in its message.</summary>
    public InputException CreateError(string problem) => new($"{path}, line {Line}: {problem}");

    private string[] Clean(RosterField field)
    {
        bool isId = RosterColumns.Ids.Contains(field);
        return [.. columns[field].Select(column => isId ? RosterCell.Id(row[column]) : TextIn(column)).Where(cell => cell.Length > 0)];
    }

    // A word such as 'Total' or 'sum' marks a row of totals. But 'sum' could also be a student's login, so the row's ids and name must not
    // contain any other word.
    private bool HasTotals(string[] cells, string[] ids) =>
        cells.Any(RosterWords.IsTotal) && ids.Append(FullName()).All(text => !text.Any(char.IsLetter) || RosterWords.IsTotal(text));

    // A remark is a row whose only filled cell has several words.
    private bool IsRemark(string[] cells)
    {
        // An id such as Moodle's 'Participant 70' has several words too, but is not a remark.
        if (cells is not [var only] || !only.Contains(' ') || this[RosterField.Id].Length > 0) return false;
        // If the roster has only one recognized column, a student's row also has only one cell. A remark must then begin with '#'.
        return columns.Used.Count > 1 || only.StartsWith('#');
    }

    private PersonId[] Ids() =>
    [
        .. All(RosterField.Login).Select(id => new PersonId(IdKind.Login, id)),
        .. All(RosterField.Email).Select(id => new PersonId(IdKind.Email, id)),
        .. All(RosterField.Number).Select(id => new PersonId(IdKind.Number, id)),
        .. columns[RosterField.Id].Select(OtherIdIn),
    ];

    // Moodle writes its ids as 'Participant 70', in the user's language, and only the number is kept. In a column that is known to be
    // Moodle's, any word may precede the number. Elsewhere, it must be a known translation of 'participant'.
    private PersonId OtherIdIn(int column)
    {
        string id = RosterCell.Id(row[column]);
        var kind = columns.KindOf(column);
        string? participant = MoodleParticipant.NumberIn(id, isAnyWord: kind == IdKind.Moodle);
        return participant is null ? new PersonId(kind, id) : new PersonId(IdKind.Moodle, participant);
    }
}
