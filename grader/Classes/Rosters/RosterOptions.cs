using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>The instructor's options for a roster's file.</summary>
internal sealed record RosterOptions
{
    /// <summary>The word that stands in place of a field in <c>--roster-column ignore=HEADING</c>.</summary>
    public const string Ignore = "ignore";

    /// <summary>The headings of columns that replace the usual ones. An empty heading switches a field off.</summary>
    public IReadOnlyDictionary<RosterField, string> Columns { get; init; } = new Dictionary<RosterField, string>();

    /// <summary>The headings that the instructor has declared irrelevant. A sheet has its <see cref="HeadingOfSheet"/> here.</summary>
    public IReadOnlyList<string> Ignored { get; init; } = [];

    /// <summary>The name of a workbook's sheet; null for the first that has a roster's header.</summary>
    public string? Sheet { get; init; }

    /// <summary>The deadline, which settles the order of day and month; null if there is none.</summary>
    public Moment? Deadline { get; init; }

    /// <summary>The labs, each of which may have its own columns.</summary>
    public LabNames Labs { get; init; } = new("", []);

    /// <summary>Whether the file gets the lab's scores.</summary>
    public bool TakesScores { get; init; }

    /// <summary>The name or number of the lab's assignment; null to look for exactly the lab's name.</summary>
    public string? GradeColumn { get; init; }

    /// <summary>The fields whose named column may be missing from this file, because it may be in the class's other file.</summary>
    public IReadOnlyList<RosterField> MayLack { get; init; } = [];

    /// <summary>The values of <c>--roster-column</c>, as the instructor wrote them.</summary>
    public IReadOnlyList<string> Written { get; private init; } = [];

    /// <summary>Parses the values of <c>--roster-column</c>, such as <c>login=Account</c> and <c>ignore=Major</c>.</summary>
    /// <exception cref="InputException">One has another form, or names an unknown field.</exception>
    public static RosterOptions Parse(IReadOnlyList<string> values)
    {
        var fields = Enum.GetValues<RosterField>().ToDictionary(field => Names.Letters($"{field}"));
        var fieldNames = fields.Values.Select(RosterColumns.NameOf).Append(Ignore);
        var columns = new Dictionary<RosterField, string>();
        List<string> ignored = [];
        foreach (string value in values)
        {
            if (value.Split('=', 2) is not [var name, var heading])
                throw new InputException($"--roster-column {value} needs a field and a heading, as in --roster-column login={value}");

            if (Names.Letters(name) == Ignore) ignored.Add(heading);
            else if (fields.TryGetValue(Names.Letters(name), out var field)) columns[field] = heading.Trim();
            else throw new InputException($"a roster has no field '{name}'; {Nearest.Hint(name, fieldNames)}");
        }

        return new RosterOptions { Columns = columns, Ignored = ignored, Written = values };
    }

    /// <summary>Whether the instructor has a column ignored. Case, spaces and punctuation don't matter.</summary>
    public bool Ignores(string heading) => Ignored.Any(ignored => KeyOf(ignored) == KeyOf(heading));

    /// <summary>Returns what stands for a sheet after <c>ignore=</c>.</summary>
    /// <remarks>The name alone won't do, because ignoring a sheet 'Extensions' must not switch off a column of that name.</remarks>
    public static string HeadingOfSheet(string name) => $"sheet {name}";

    /// <summary>Writes the option that ignores a column. It repeats the other columns, because a new value replaces all old ones.</summary>
    public string ArgumentsToIgnore(string heading) => string.Join(
        ' ', Written.Append($"{Ignore}={RosterCell.Text(heading)}").Select(value => $"--roster-column {ShellWord.Quote(value)}"));

    // A heading may have nothing but punctuation, as '#' does.
    private static string KeyOf(string heading) =>
        Names.Letters(RosterCell.Text(heading)) is { Length: > 0 } letters ? letters : RosterCell.Text(heading);
}
