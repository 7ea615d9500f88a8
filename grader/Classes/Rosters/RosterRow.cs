using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Any row of a roster but its header: what its cells say, and whether it is a student's.</summary>
/// <remarks><see cref="StudentReader"/> makes a student of it.</remarks>
internal sealed class RosterRow(string path, TableRow row, RosterColumns columns)
{
    private static readonly int FieldCount = Enum.GetValues<RosterField>().Length;

    // The results of All, by field.
    private readonly string[]?[] _cleaned = new string[FieldCount][];

    /// <summary>The cells as the file has them.</summary>
    public TableRow Raw => row;

    /// <summary>The line in the file.</summary>
    public int Line => row.Line;

    /// <summary>The file's name and the line.</summary>
    public string Place => $"{Path.GetFileName(path)}, line {Line}";

    /// <summary>What Moodle says about the student's submission.</summary>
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

    /// <summary>Whether a cell is neither empty, nor says 'none' with a word or a zero. A question mark is a value.</summary>
    public bool HasValue(int column) => !RosterWords.IsNone(TextOrQuestionMarkIn(column));

    /// <summary>Says why the row is not a student's; null if it is. The first reason that applies is given.</summary>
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

    /// <summary>Returns the login, or else the e-mail address up to the '@', or else a number.</summary>
    public string Login() => All(RosterField.Login).Concat(All(RosterField.Email).Select(email => email.Split('@')[0]))
        .Concat(All(RosterField.Number)).Concat(All(RosterField.Id)).First();

    /// <summary>Returns the name, from one column or from two; empty if the row has none.</summary>
    public string FullName() => (this[RosterField.Name], this[RosterField.FirstName], this[RosterField.LastName]) switch
    {
        // Beside 'Surname', 'Name' may be only the given name.
        ({ Length: > 0 } name, "", var family) when !name.Contains(family, StringComparison.OrdinalIgnoreCase) => $"{name} {family}",
        ({ Length: > 0 } name, _, _) => name,
        // A Chinese name has the family name first, and no space.
        (_, [>= '\u3400' and <= '\u9FFF', ..] given, [>= '\u3400' and <= '\u9FFF', ..] family) => family + given,
        var (_, given, family) => $"{given} {family}".Trim(),
    };

    /// <summary>Says where a cell is and what it has, as a clause.</summary>
    public string Describe(int column) => $"{Place} has '{TextOrQuestionMarkIn(column)}' in the column {columns.Heading(column)}";

    /// <summary>Makes the error for a problem in this row.</summary>
    public InputException Wrong(string problem) => new($"{path}, line {Line}: {problem}");

    private string[] Clean(RosterField field)
    {
        bool isId = RosterColumns.Ids.Contains(field);
        return [.. columns[field].Select(column => isId ? RosterCell.Id(row[column]) : TextIn(column)).Where(cell => cell.Length > 0)];
    }

    // 'sum' may be a login, but then the row has a name or an address, too.
    private bool HasTotals(string[] cells, string[] ids) =>
        cells.Any(RosterWords.IsTotal) && ids.Append(FullName()).All(text => !text.Any(char.IsLetter) || RosterWords.IsTotal(text));

    // A remark is a row with only one cell, which has several words. But a platform's id such as 'Participant 70' is no remark. And if the
    // roster has only one column, such a cell may be a login, so there a remark must begin with '#'.
    private bool IsRemark(string[] cells)
    {
        if (cells is not [var only] || !only.Contains(' ') || this[RosterField.Id].Length > 0) return false;
        return columns.Used.Count > 1 || only.StartsWith('#');
    }

    private PersonId[] Ids() =>
    [
        .. All(RosterField.Login).Select(id => new PersonId(IdKind.Login, id)),
        .. All(RosterField.Email).Select(id => new PersonId(IdKind.Email, id)),
        .. All(RosterField.Number).Select(id => new PersonId(IdKind.Number, id)),
        .. columns[RosterField.Id].Select(OtherIdIn),
    ];

    private PersonId OtherIdIn(int column)
    {
        string id = RosterCell.Id(row[column]);
        var kind = columns.KindOf(column);
        string? participant = MoodleParticipant.NumberIn(id, isAnyWord: kind == IdKind.Moodle);
        return participant is null ? new PersonId(kind, id) : new PersonId(IdKind.Moodle, participant);
    }
}
