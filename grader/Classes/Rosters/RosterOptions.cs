using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>The instructor's options for a roster's file.</summary>
internal sealed record RosterOptions
{
    /// <summary>The headings of columns that replace the usual ones. An empty heading switches a field off.</summary>
    public IReadOnlyDictionary<RosterField, string> Columns { get; init; } = new Dictionary<RosterField, string>();

    /// <summary>The name of a workbook's sheet; null for the first, or for the only one with a roster's header.</summary>
    public string? Sheet { get; init; }

    /// <summary>The deadline, which settles the order of day and month; null if there is none.</summary>
    public Moment? Deadline { get; init; }

    /// <summary>The labs, each of which may have its own columns.</summary>
    public LabNames Labs { get; init; } = new("", []);

    /// <summary>Whether the file gets the lab's scores, so that its only assignment is the lab's under any name.</summary>
    public bool TakesScores { get; init; }

    /// <summary>The name or number of the lab's assignment; null to look for the lab's name.</summary>
    public string? GradeColumn { get; init; }

    /// <summary>Whether the file is a grade file beside a roster, so that <c>--roster-column</c> names the columns of the other
    /// file.</summary>
    public bool IsGradeFileBesideRoster { get; init; }

    /// <summary>Whether the file is a roster, and a separate grade file has cells that are or may be extensions.</summary>
    public bool GradeFileHasExtensions { get; init; }

    /// <summary>Writes the option that names a column. It repeats the other columns, because a new value replaces all old ones.</summary>
    public string ArgumentsWith(RosterField field, string heading)
    {
        var columns = Columns.Where(column => column.Key != field).Append(KeyValuePair.Create(field, heading));
        var values = columns.Select(column => ShellWord.Quote($"{RosterColumns.NameOf(column.Key)}={column.Value}"));
        return string.Join(' ', values.Select(value => $"--roster-column {value}"));
    }

    /// <summary>Parses assignments such as <c>login=Account</c>.</summary>
    /// <exception cref="InputException">One has another form, or names an unknown field.</exception>
    public static IReadOnlyDictionary<RosterField, string> ColumnsOf(IEnumerable<string> assignments)
    {
        var fields = Enum.GetValues<RosterField>().ToDictionary(field => Names.Letters($"{field}"));
        var columns = new Dictionary<RosterField, string>();
        foreach (string assignment in assignments)
        {
            if (assignment.Split('=', 2) is not [var name, var heading])
                throw new InputException($"--roster-column {assignment} needs a field and a heading, as in --roster-column login={assignment}");
            if (!fields.TryGetValue(Names.Letters(name), out var field))
                throw new InputException($"a roster has no field '{name}'; {Nearest.Hint(name, fields.Values.Select(RosterColumns.NameOf))}");
            columns[field] = heading.Trim();
        }

        return columns;
    }
}
