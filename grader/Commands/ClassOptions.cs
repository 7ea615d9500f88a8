using System.CommandLine;
using Labs.Grader.Classes;
using Labs.Grader.Files;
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
        + "ignore the roster's groups, write 'group=' without a heading. Can be repeated");

    private readonly Option<string?> _sheet = Inputs.Value(
        "--roster-sheet", "NAME", "The roster's sheet in a workbook (default: the first with students' ids)");

    private readonly Option<string?> _platform = new("--platform")
    {
        HelpName = "NAME",
        Description = $"The platform that the download comes from: {string.Join(", ", Platform.All.Select(platform => platform.Name))} (default: detected from the file names)",
    };

    private readonly Option<string?> _encoding = Inputs.Value(
        "--encoding",
        "NAME",
        "The encoding of the roster and of the names in the download if they are not Unicode, such as gbk (default: the most likely one)");

    private readonly Option<string?> _teams = new Option<string?>("--teams")
    {
        Description = "'yes' if the roster's groups are teams that share a submission, or 'no' if their members work alone. "
            + "By default, Labs decides for each group, and asks you if it is in doubt",
    }.AcceptOnlyFromAmong("yes", "no");

    /// <summary>The options, to add to a command.</summary>
    public IEnumerable<Option> All => [_roster, _columns, _sheet, _platform, _encoding, _teams];

    /// <summary>The option for the roster's file.</summary>
    public Option RosterOption => _roster;

    /// <summary>Returns the roster's file; null if there is none.</summary>
    public UserPath? RosterOf(ParseResult parsed, CommandContext context) => context.PathOf(parsed.GetValue(_roster));

    /// <summary>Reads the options, and the roster.</summary>
    /// <param name="gradeFile">A platform's grade file, if any. It adds ids to the roster, or is the roster if there is no other.</param>
    /// <param name="labs">The lab, and the others of the course.</param>
    /// <param name="gradeColumn">The name or number of the lab's assignment in the grade file; null to look for the lab's name.</param>
    /// <param name="deadline">The deadline; null if there is none.</param>
    public ImportSettings Read(
        ParseResult parsed, CommandContext context, UserPath? gradeFile, LabNames labs, string? gradeColumn = null, Moment? deadline = null)
    {
        var options = new RosterOptions
        {
            Columns = RosterOptions.ColumnsOf(parsed.GetValue(_columns) ?? []),
            Encoding = parsed.GetValue(_encoding) is { } encoding ? Encodings.Named(encoding) : null,
            Sheet = parsed.GetValue(_sheet),
            Labs = labs,
            Deadline = deadline,
            GradeColumn = gradeColumn,
        };
        var file = RosterOf(parsed, context);
        if (file is null && (options.Sheet is not null || (options.Columns.Count > 0 && gradeFile is null)))
            throw new InputException($"{(options.Sheet is null ? _columns.Name : _sheet.Name)} needs a roster; add --roster FILE");
        var platform = parsed.GetValue(_platform) is { } name ? PlatformNamed(name) : null;
        var (roster, gradeFileColumns) = ReadFiles(file, gradeFile, options);
        return new ImportSettings
        {
            Roster = roster,
            GradeFileColumns = gradeFileColumns,
            Platform = platform,
            Encoding = options.Encoding,
            HasTeams = parsed.GetValue(_teams) is { } teams ? teams == "yes" : null,
            Cancel = context.Cancel,
        };
    }

    // There may be a roster, a grade file, both or neither. One file may also be both.
    private static (Roster Roster, RosterColumns? GradeFileColumns) ReadFiles(
        UserPath? rosterFile, UserPath? gradeFile, RosterOptions options)
    {
        if (gradeFile is null) return (rosterFile is null ? Roster.None : RosterFile.Read(rosterFile, options), null);
        if (rosterFile is not null && RealPath.AreSame(rosterFile, gradeFile))
        {
            var both = RosterFile.Read(rosterFile, options with { TakesScores = true });
            // A grade file is read without --roster-sheet, so a chosen sheet doesn't tell its columns.
            return (both, options.Sheet is null ? both.Columns : null);
        }

        // The grade file comes first, because the roster's reader must know whether it has extensions.
        var grades = RosterFile.Read(gradeFile, OptionsOfGradeFile(options, hasRoster: rosterFile is not null));
        bool hasExtensions = grades.Members.Any(member => member.Extensions.Count + member.UnreadExtensions.Count > 0);
        var ofRoster = options with { GradeFileHasExtensions = hasExtensions };
        var roster = rosterFile is null ? Roster.None : RosterFile.Read(rosterFile, ofRoster);
        return (roster.With(grades), grades.Columns);
    }

    // If there is a roster, --roster-column names its headings. Only switching off the column of extensions applies to both files.
    private static RosterOptions OptionsOfGradeFile(RosterOptions options, bool hasRoster) => options with
    {
        Columns = options.Columns.Where(column => !hasRoster || column is { Key: RosterField.ExtraDays, Value: "" }).ToDictionary(),
        Sheet = null,
        TakesScores = true,
        IsGradeFileBesideRoster = hasRoster,
    };

    private static Platform PlatformNamed(string name) =>
        Platform.All.FirstOrDefault(platform => platform.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
        ?? throw new InputException($"there is no platform '{name}'; {Nearest.Hint(name, Platform.All.Select(platform => platform.Name))}");
}
