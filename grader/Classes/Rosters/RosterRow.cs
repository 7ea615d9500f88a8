using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Gives access to one row of a roster by field, such as login or name.</summary>
/// <remarks>
/// <para>The row need not be a student's: <see cref="SkippedRows"/> decides that, and <see cref="StudentReader"/> turns each remaining row
/// into a student.</para>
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

    /// <inheritdoc cref="RosterCell.Quotation"/>
    public string WholeTextIn(int column) => RosterCell.Quotation(row[column]);

    /// <inheritdoc cref="RosterCell.HasValue"/>
    public bool HasValue(int column) => RosterCell.HasValue(row[column]);

    /// <summary>Lists the row's ids of all kinds.</summary>
    public string[] AllIds() => [.. RosterColumns.Ids.SelectMany(All)];

    /// <summary>Returns the name and the ids.</summary>
    public Person Person() => new(FullName(), Ids());

    /// <summary>Returns the login, or else the e-mail address up to the '@', or else a student number or another id.</summary>
    /// <remarks>The row must have an id.</remarks>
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
