namespace Labs.Grader.Classes;

/// <summary>Says how to read a roster or a learning platform's grade file.</summary>
/// <remarks>Columns are normally recognized by their headings. The instructor can correct that with <c>--roster-column FIELD=HEADING</c>,
/// whose values <see cref="Parse"/> reads.</remarks>
internal sealed record RosterOptions
{
    /// <summary>The word that stands in place of a field in <c>--roster-column ignore=HEADING</c>.</summary>
    public const string Ignore = "ignore";

    /// <summary>The heading that the instructor has named for a field, in place of the usual headings. An empty heading switches the field
    /// off.</summary>
    public IReadOnlyDictionary<RosterField, string> Columns { get; init; } = new Dictionary<RosterField, string>();

    /// <summary>The headings of the columns that the instructor has declared irrelevant. An ignored sheet of a workbook is listed as its
    /// <see cref="HeadingOfSheet"/>.</summary>
    public IReadOnlyList<string> Ignored { get; init; } = [];

    /// <summary>The name of the workbook sheet to read; null for the first sheet that has a roster's header.</summary>
    public string? Sheet { get; init; }

    /// <summary>The lab's deadline; null if there is none. An ambiguous date such as 03/04/2026 may be resolved by which order of day and
    /// month puts it near the deadline.</summary>
    public Moment? Deadline { get; init; }

    /// <summary>The lab being graded and the course's other labs. One roster may have a column for each lab, such as 'Extension
    /// (raft)'.</summary>
    public LabNames Labs { get; init; } = new("", []);

    /// <summary>Whether this is the grade file, a copy of which is filled with the lab's scores for import into the platform.</summary>
    public bool TakesScores { get; init; }

    /// <summary>The name or number of the platform's assignment that stands for the lab (<c>--grade-column</c>); null if it isn't
    /// given.</summary>
    public string? GradeColumn { get; init; }

    /// <summary>The fields whose heading in <see cref="Columns"/> need not exist in this file. When there is both a roster and a grade
    /// file, the column may be in the other file.</summary>
    public IReadOnlyList<RosterField> MayLack { get; init; } = [];

    /// <summary>Parses the values of <c>--roster-column</c>, such as <c>login=Account</c> and <c>ignore=Major</c>.</summary>
    /// <exception cref="InputException">A value has no equals sign or names an unknown field, or two values name one field.</exception>
    public static RosterOptions Parse(IReadOnlyList<string> values)
    {
        var fields = Enum.GetValues<RosterField>().ToDictionary(field => NameText.LettersAndDigits($"{field}"));
        var fieldNames = fields.Values.Select(RosterColumns.NameOf).Append(Ignore);
        var columns = new Dictionary<RosterField, string>();
        List<string> ignored = [];
        foreach (string value in values)
        {
            if (value.Split('=', 2) is not [var name, var heading])
                throw new InputException($"--roster-column {value} needs a field and a heading, as in --roster-column login={value}");

            if (NameText.LettersAndDigits(name) == Ignore) ignored.Add(heading);
            else if (!fields.TryGetValue(NameText.LettersAndDigits(name), out var field))
                throw new InputException($"a roster has no field '{name}'; {DidYouMean.Hint(name, fieldNames)}");
            else if (!columns.TryAdd(field, heading.Trim()) && KeyOf(columns[field]) != KeyOf(heading))
                throw new InputException($"--roster-column names both '{columns[field]}' and '{heading.Trim()}' for {RosterColumns.NameOf(field)}, but a field has one column; copy the entries of both into one column, and name only that one");
        }

        return new RosterOptions { Columns = columns, Ignored = ignored };
    }

    /// <summary>Whether the instructor has asked to ignore the column with this heading. Case, spaces and punctuation don't
    /// matter.</summary>
    public bool Ignores(string heading) => Ignored.Any(ignored => KeyOf(ignored) == KeyOf(heading));

    /// <summary>Whether the instructor has asked to ignore a sheet of a workbook.</summary>
    public bool IgnoresSheet(string name) => Ignores(HeadingOfSheet(name));

    /// <summary>Whether a cell is a time without a year, and there is no deadline to supply it.</summary>
    /// <remarks>Such a cell is no error, because nobody can then be late. So a command without a deadline can read the roster.</remarks>
    public bool CannotDate(string cell) => Deadline is null && MomentParser.LacksYear(cell);

    /// <summary>Returns the text by which <c>ignore=</c> refers to a whole sheet of a workbook.</summary>
    /// <remarks>The prefix is needed because ignoring a sheet 'Extensions' must not also switch off a column of that name.</remarks>
    public static string HeadingOfSheet(string name) => $"sheet {name}";

    /// <summary>Whether a new value of <c>--roster-column</c> replaces an old one, because both name the same field or column.</summary>
    public static bool Replaces(string value, string old)
    {
        var (first, second) = (Parse([value]), Parse([old]));
        return first.Columns.Keys.Intersect(second.Columns.Keys).Any() || Headings(first).Intersect(Headings(second)).Any();

        // The empty heading in 'group=' names no column, but the one in 'ignore=' does.
        static IEnumerable<string> Headings(RosterOptions one) => one.Columns.Values.Except([""]).Concat(one.Ignored).Select(KeyOf);
    }

    // Headings are compared by their letters and digits. A heading that has none, such as '#', is compared by its whole text.
    private static string KeyOf(string heading) =>
        NameText.LettersAndDigits(RosterCell.Text(heading)) is { Length: > 0 } letters ? letters : RosterCell.Text(heading);
}
