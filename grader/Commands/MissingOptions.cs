using Labs.Grader.Classes;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Commands;

/// <summary>Finds all that the instructor must still state about a whole class before <c>labs batch</c> can grade it.</summary>
/// <remarks>A wrong guess about a time zone, the teams or a column would change many scores without anybody noticing. So the batch refuses
/// instead. To keep that from costing several rounds, everything is collected first, and <see cref="AnsweredCommand"/> puts it into one
/// message. What concerns only one student is not refused, but is an <see cref="OpenQuestion"/>.</remarks>
/// <param name="rows">All submissions of the class, with the rules applied.</param>
internal sealed class MissingOptions(ImportSettings settings, CourseRules rules, Lazy<IReadOnlyList<GradedSubmission>> rows)
{
    private const int CellLengthMax = 40;

    private readonly UnreadInput _unread = new(settings, rules, rows);

    /// <summary>The value of <c>--deadline</c>; null if it isn't given.</summary>
    public required UserPath? GivenDeadline { get; init; }

    /// <summary>The results folder, which may know the column that an earlier run has filled.</summary>
    public required UserPath Results { get; init; }

    private bool LacksTimes => rules.Deadline is { HasPenalty: true } && !rules.HasAnyTime;

    /// <summary>Lists what is missing, the most consequential choice first.</summary>
    public IReadOnlyList<MissingOption> Find()
    {
        MissingOption[] sheets = [.. settings.Roster.Sources.Where(source => _unread.SheetsMatter(source, LacksTimes)).Select(AboutSheets)];
        var times = LacksTimes ? _unread.FindColumnOfTimes() : null;
        var cells = _unread.Columns(mayAnyoneBeLate: times is not null).Where(cell => cell.Column != times).ToList();
        MissingOption?[] all =
        [
            AboutGradeColumn(),
            .. sheets,
            AboutTeams(),
            AboutZone(),
            LacksTimes ? AboutTimes(times, mayBeInOtherSheet: sheets.Length > 0) : null,
            .. settings.Roster.Sources.Select(source => AboutColumns(source, cells.FindAll(cell => cell.Column.Columns == source.Columns))),
        ];
        return [.. all.OfType<MissingOption>()];
    }

    private static StoredOption Option(string name, string value) => new(name, value, Path: null);

    private static StoredOption Ignoring(string heading) => Option(MissingOption.RosterColumn, $"{RosterOptions.Ignore}={heading}");

    private static string Quoted(IEnumerable<string> names) => string.Join(", ", names.Select(name => $"'{PlainText.Line(name)}'"));

    private static MissingOption AboutSheets(RosterSource source)
    {
        var (file, columns, read, unread) = source;
        string problem = $"Labs reads only one sheet of {file}. Besides '{read}', it has {Quoted(unread)}, where there may be extensions, "
            + "times or teams. Copy any that count for this lab into";

        // The option --roster-sheet doesn't apply to a grade file, whose first sheet gets the scores.
        StoredOption[] ignoring = [.. unread.Select(RosterOptions.HeadingOfSheet).Select(Ignoring)];
        if (columns.Options.TakesScores) return new($"{problem} '{read}', and have the other sheets ignored.", [ignoring]);

        var rosters = unread.Where(sheet => RosterHeader.IsIn(Table.Read(file, sheet), columns.Options)).Prepend(read!);
        return new($"{problem} the roster's sheet, and name that sheet with --roster-sheet.", [.. rosters.Select(SheetOption)]);

        static StoredOption[] SheetOption(string sheet) => [Option("roster-sheet", sheet)];
    }

    private MissingOption AboutTimes(UnknownColumn? times, bool mayBeInOtherSheet)
    {
        string problem = $"{rules.Deadline} But no submission has a known time.";
        if (times is not null)
        {
            return new(
                $"{problem} The command takes the times from the column '{times.Heading}'.",
                [[Option(MissingOption.RosterColumn, $"submitted={times.Heading}")]]);
        }

        string fix = $"{problem} Add a column 'submitted' to the roster, use Moodle's grading worksheet as the roster, unpack the "
            + $"archive if it contains clones, or enter the late submissions' times in {Decisions.FileName}.";
        return mayBeInOtherSheet
            ? new(fix, [[]])
            : new($"{fix} The command drops the deadline instead, so that nobody is late.", [[Option(MissingOption.Forget, "deadline")]]);
    }

    // Pasting the command ignores all these columns, so the message shows a cell of each, from which a real extension can be recognized.
    private static MissingOption? AboutColumns(RosterSource source, List<(RosterStudent Student, UnknownColumn Column, string Text)> cells)
    {
        if (cells.Count == 0) return null;
        var names = cells.Select(cell => $"{NameOf(cell.Column)} ({cell.Student.Login} has '{PlainText.Line(cell.Text, CellLengthMax)}')");
        return new(
            $"{source.File} has columns that Labs doesn't know, and that could change a score: {string.Join("; ", names)}. The command "
                + "ignores them. If one has extensions, submission times or teams, replace its word ignore with extra-days, submitted or "
                + "group.",
            [[.. cells.Select(cell => Ignoring(cell.Column.Heading))]]);

        static string NameOf(UnknownColumn one) => one.Heading is "" ? $"column {one.Index + 1}, without a heading" : $"'{one.Heading}'";
    }

    private MissingOption? AboutGradeColumn()
    {
        var columns = settings.Roster.GradeFileColumns;
        if (columns is not { Assignment: null, Options.GradeColumn: null, Sheet: { Assignments: [_, ..] } sheet }) return null;

        var last = BatchInputs.FilledColumnIn(Results) is { } heading ? GradeColumn.Formerly(sheet.Assignments, heading) : null;
        var labs = columns.Options.Labs;
        string history = last is null ? "" : $" The last run filled '{PlainText.Line(last.Heading)}'.";
        var lastFirst = sheet.Assignments.OrderBy(column => column != last);
        return new(
            $"It is not stated which assignment of the grade file gets the scores for {labs.Title}, and an import overwrites that "
                + $"assignment's grades. Name it with --grade-column.{history}",
            [.. lastFirst.Select(column => (StoredOption[])[Option("grade-column", column.NameAmong(sheet.Assignments))])]);
    }

    private MissingOption? AboutTeams() => settings.HasTeams is not null || !settings.Roster.HasSharedGroups ? null : new(
        "The roster has groups. Pass --teams yes if each is a team with one score, or --teams no if its members work alone.",
        [[Option("teams", "yes")], [Option("teams", "no")]]);

    private MissingOption? AboutZone()
    {
        if (rules.Deadline is not { HasPenalty: true, Due: { Zone: null } due }) return null;
        string zone = Zones.NameOfMachineZone(due.Clock);
        string where = File.Exists(GivenDeadline) ? $" in {GivenDeadline}" : "";
        return new(
            $"The deadline{where} has a penalty, but no time zone. The command adds this machine's zone, {zone}, so correct that if "
                + "your course is in another.",
            [[Option("deadline", DeadlineParser.WithZone(Deadline.TextOf(GivenDeadline!), zone))]]);
    }
}

/// <summary>Something that the instructor must state about a whole class.</summary>
/// <param name="Problem">What is missing and how to state it, in whole sentences.</param>
/// <param name="Answers">The ways to state it, each of which is some options. There is at least one.</param>
internal sealed record MissingOption(string Problem, IReadOnlyList<StoredOption[]> Answers)
{
    /// <summary>The name of the option whose values add up, so that an answer must repeat the earlier ones.</summary>
    public const string RosterColumn = "roster-column";

    /// <summary>The name of the option that switches off another.</summary>
    public const string Forget = "forget";
}
