using System.CommandLine;
using Labs.Grader.Classes;
using Labs.Grader.Terminal;

namespace Labs.Grader.Commands;

/// <summary>The command-line options that say how to read a class, for the commands that work on all students' submissions.</summary>
/// <remarks>A class is read from a <i>download</i>, the submissions as exported from a platform such as Canvas, and an optional
/// <i>roster</i>, the table of students. The instructor may also export a <i>grade file</i>, the platform's gradebook, with a row for each
/// student and a column for each assignment. It adds student ids to the roster, or serves as the roster if there is no other.</remarks>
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

    /// <summary>Returns the path of the roster; null if <c>--roster</c> is not given.</summary>
    public UserPath? RosterOf(ParseResult parsed, CommandContext context) => context.PathOf(parsed.GetValue(_roster));

    /// <summary>Checks the options, reads the roster, and returns the settings for importing the download.</summary>
    /// <param name="gradeFile">The path of the grade file; null if there is none.</param>
    /// <param name="labs">The names of this lab and of the course's other labs. A roster may have a column for each lab, such as "Extension
    /// (raft)".</param>
    /// <param name="gradeColumn">The name or number of the lab's assignment in the grade file; null if it isn't given.</param>
    /// <param name="deadline">When the lab is due, which helps to tell day from month in the roster's dates; null for no deadline.</param>
    public ImportSettings Read(
        ParseResult parsed, CommandContext context, UserPath? gradeFile, LabNames labs, string? gradeColumn = null, Moment? deadline = null)
    {
        string[] columns = parsed.GetValue(_columns) ?? [];
        var options = RosterOptions.Parse(columns) with
        {
            Sheet = parsed.GetValue(_sheet),
            Labs = labs,
            Deadline = deadline,
            GradeColumn = gradeColumn,
        };
        var rosterFile = RosterOf(parsed, context);
        if (rosterFile is null && options.Sheet is not null) throw NeedsRoster(_sheet);
        // The values of --roster-column also apply to a grade file that serves as the roster.
        if (rosterFile is null && gradeFile is null && columns.Length > 0) throw NeedsRoster(_columns);

        var platform = parsed.GetValue(_platform) is { } name ? PlatformNamed(name) : null;
        var roster = RosterFiles.Read(rosterFile, gradeFile, options);
        if (parsed.GetValue(_teams) != "no") PartnerEntries.RefuseIn(roster);
        // Without a grade file, the roster itself must be a gradebook. Columns.Assignment is then its column for this lab's scores.
        if (gradeColumn is not null && gradeFile is null && roster.Columns?.Assignment is null)
            throw new InputException("--grade-column needs a grade file, or a roster that is a gradebook with this assignment; add --grade-file FILE");

        return new ImportSettings
        {
            Roster = roster,
            Platform = platform,
            // The command's base class has already copied --encoding into the context.
            Encoding = context.Encoding,
            // Null means "not stated", which is not the same as "no": a batch then refuses a roster with groups.
            HasTeams = parsed.GetValue(_teams) is { } teams ? teams == "yes" : null,
            Cancel = context.Cancel,
        };
    }

    private static InputException NeedsRoster(Option option) => new($"{option.Name} needs a roster; add --roster FILE");

    private static Platform PlatformNamed(string name) =>
        Platform.All.FirstOrDefault(platform => platform.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
        ?? throw new InputException(
            $"there is no platform '{name}'; {DidYouMean.Hint(name, Platform.All.Select(platform => platform.Name))}");
}
