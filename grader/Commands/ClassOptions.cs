using System.CommandLine;
using Labs.Grader.Classes;
using Labs.Grader.Terminal;

namespace Labs.Grader.Commands;

/// <summary>The options that say how to read a download and a roster.</summary>
internal sealed class ClassOptions
{
    private readonly Option<string?> _roster = Inputs.Value(
        "--roster",
        "FILE",
        "The students, as a CSV file or a workbook with a column for logins, e-mail addresses or student numbers, or as a platform's gradebook");

    private readonly Option<string[]> _columns = Inputs.Values(
        "--roster-column",
        "FIELD=HEADING",
        "Read a field, such as login, email, name or group, from the roster's column with this heading, as in login=Account. To "
        + "ignore a column, write ignore=HEADING; to ignore the roster's groups, write 'group=' without a heading. Can be repeated");

    private readonly Option<string?> _sheet = Inputs.Value(
        "--roster-sheet", "NAME", "The roster's sheet in a workbook (default: the first with students' ids)");

    private readonly Option<string?> _platform = new("--platform")
    {
        HelpName = "NAME",
        Description = $"The platform that the download comes from: {string.Join(", ", Platform.All.Select(platform => platform.Name))} (default: detected from the file names)",
    };

    private readonly Option<string?> _encoding = Inputs.Encoding();

    private readonly Option<string?> _teams = new Option<string?>("--teams")
    {
        Description = "'yes' if the roster's groups are teams that share a submission, or 'no' if their members work alone. "
            + "A batch needs this option if the roster has groups",
    }.AcceptOnlyFromAmong("yes", "no");

    /// <summary>The options, to add to a command.</summary>
    public IEnumerable<Option> All => [_roster, _columns, _sheet, _platform, _encoding, _teams];

    /// <summary>The option for the roster's file.</summary>
    public Option RosterOption => _roster;

    /// <summary>Returns the roster's file; null if there is none.</summary>
    public UserPath? RosterOf(ParseResult parsed, CommandContext context) => context.PathOf(parsed.GetValue(_roster));

    /// <summary>Returns the values of <c>--roster-column</c>.</summary>
    public string[] RosterColumnsOf(ParseResult parsed) => parsed.GetValue(_columns) ?? [];

    /// <summary>Reads the options, and the roster.</summary>
    /// <param name="gradeFile">A platform's grade file, if any. It adds ids to the roster, or is the roster if there is no other.</param>
    /// <param name="labs">The lab, and the others of the course.</param>
    /// <param name="gradeColumn">The name or number of the lab's assignment in the grade file; null to look for the lab's name.</param>
    /// <param name="deadline">The deadline; null if there is none.</param>
    public ImportSettings Read(
        ParseResult parsed, CommandContext context, UserPath? gradeFile, LabNames labs, string? gradeColumn = null, Moment? deadline = null)
    {
        var options = RosterOptions.Parse(RosterColumnsOf(parsed)) with
        {
            Sheet = parsed.GetValue(_sheet),
            Labs = labs,
            Deadline = deadline,
            GradeColumn = gradeColumn,
        };
        var file = RosterOf(parsed, context);
        if (file is null && options.Sheet is not null) throw NeedsRoster(_sheet);
        if (file is null && gradeFile is null && options.Written.Count > 0) throw NeedsRoster(_columns);

        var platform = parsed.GetValue(_platform) is { } name ? PlatformNamed(name) : null;
        var roster = RosterFiles.Read(file, gradeFile, options);
        if (gradeColumn is not null && gradeFile is null && roster.Columns?.Assignment is null)
            throw new InputException("--grade-column needs a grade file, or a roster that is a gradebook with this assignment; add --grade-file FILE");

        return new ImportSettings
        {
            Roster = roster,
            Platform = platform,
            Encoding = context.Encoding,
            HasTeams = parsed.GetValue(_teams) is { } teams ? teams == "yes" : null,
            Cancel = context.Cancel,
        };
    }

    private static InputException NeedsRoster(Option option) => new($"{option.Name} needs a roster; add --roster FILE");

    private static Platform PlatformNamed(string name) =>
        Platform.All.FirstOrDefault(platform => platform.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
        ?? throw new InputException($"there is no platform '{name}'; {Nearest.Hint(name, Platform.All.Select(platform => platform.Name))}");
}
