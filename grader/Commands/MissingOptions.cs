using Labs.Grader.Classes;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Commands;

/// <summary>Finds the class-wide choices that the instructor must still make before <c>labs batch</c> can grade a class.</summary>
/// <remarks>
/// <para>A wrong guess about a time zone, the teams or a column of the roster would change many scores without anybody noticing. So the
/// batch refuses to run instead. To spare the instructor several failed attempts, all problems are collected first. A doubt about a single
/// student doesn't stop the batch, and becomes an <see cref="OpenQuestion"/>.</para>
/// <para>Each <c>About...</c> method returns one problem with the options that would solve it. Those with a nullable result also detect the
/// problem, and return null if it is absent. <see cref="MissingOptionsError"/> prints all problems in one message, which ends with a
/// corrected command line to paste. "The command" in the texts below means that line.</para>
/// <para>Students are read from two kinds of <i>source</i>, each a CSV file or a workbook. The <i>roster</i> is the table of students. The
/// <i>grade file</i> comes from a platform such as Canvas, and has a column for each assignment; Labs fills in this lab's. Labs reads only
/// one sheet of a workbook, and only the columns whose headings it knows or <c>--roster-column FIELD=HEADING</c> explains.</para>
/// </remarks>
/// <param name="rows">All submissions of the class, with the course's rules applied. They are only needed to tell who was late.</param>
internal sealed class MissingOptions(ImportSettings settings, CourseRules rules, Lazy<IReadOnlyList<GradedSubmission>> rows)
{
    private const int CellLengthMax = 40;

    // Decides which of the columns and sheets that Labs has not read could change a score. Only those are worth asking about.
    private readonly UnreadInput _unread = new(settings, rules, rows);

    /// <summary>The value of <c>--deadline</c>, which is either the rule itself or the name of a file with the rule; null if
    /// omitted.</summary>
    public required UserPath? GivenDeadline { get; init; }

    /// <summary>The results folder, which may record which column of the grade file an earlier run filled in.</summary>
    public required UserPath Results { get; init; }

    // Whether there is a late penalty that can't be applied, because no submission has a known time.
    private bool LacksTimes => rules.Deadline is { HasPenalty: true } && !rules.HasAnyTime;

    /// <summary>Lists what is missing, the most consequential choice first.</summary>
    /// <remarks>The order matters: the message offers alternative commands only for the first problem that has several answers.</remarks>
    public IReadOnlyList<MissingOption> Find()
    {
        MissingOption[] sheetProblems =
            [.. settings.Roster.Sources.Where(source => _unread.SheetsMatter(source, mayAnyoneBeLate: LacksTimes)).Select(AboutSheets)];
        // An unknown column that contains dates probably holds the missing submission times. AboutTimes proposes to read them from there.
        var timesColumn = LacksTimes ? _unread.FindColumnOfTimes() : null;
        // Get one example cell from each of the other unknown columns that could change a score. Until timesColumn is read, any student may
        // be late, so any of these columns could hold an extension that matters.
        var cells = _unread.ColumnsThatMatter(mayAnyoneBeLate: timesColumn is not null).Where(cell => cell.Column != timesColumn).ToList();
        MissingOption?[] all =
        [
            AboutGradeColumn(),
            .. sheetProblems,
            AboutTeams(),
            AboutZone(),
            LacksTimes ? AboutTimes(timesColumn, mayBeInOtherSheet: sheetProblems.Length > 0) : null,
            // "Columns" describes the header of one table, so comparing it picks the cells that come from this source.
            .. settings.Roster.Sources.Select(source => AboutColumns(source, cells.FindAll(cell => cell.Column.Columns == source.Columns))),
        ];
        return [.. all.OfType<MissingOption>()];
    }

    private static StoredOption Option(string name, string value) => new(name, value, Path: null);

    // Builds "--roster-column ignore=HEADING". With a heading from RosterOptions.HeadingOfSheet, the option ignores a whole sheet.
    private static StoredOption IgnoreOption(string heading) => Option(MissingOption.RosterColumn, $"{RosterOptions.Ignore}={heading}");

    private static string Quoted(IEnumerable<string> names) => string.Join(", ", names.Select(name => $"'{PlainText.Line(name)}'"));

    private static MissingOption AboutSheets(RosterSource source)
    {
        // "read" is the name of the sheet that was read, and "unread" has the names of the others.
        var (file, columns, read, unread) = source;
        string problem = $"Labs reads only one sheet of {file}. Besides '{read}', it has {Quoted(unread)}, where there may be extensions, "
            + "times or teams. Copy any that count for this lab into";

        // TakesScores marks the grade file. --roster-sheet doesn't apply to that file, so the only answer is to ignore the other sheets.
        StoredOption[] ignoring = [.. unread.Select(RosterOptions.HeadingOfSheet).Select(IgnoreOption)];
        if (columns.Options.TakesScores) return new($"{problem} '{read}', and have the other sheets ignored.", [ignoring]);

        // Offer the sheet that was read, and then every other sheet whose header looks like that of a roster.
        var rosterSheets = unread.Where(sheet => RosterHeader.IsIn(Table.Read(file, sheet), columns.Options)).Prepend(read!);
        return new($"{problem} the roster's sheet, and name that sheet with --roster-sheet.", [.. rosterSheets.Select(SheetOption)]);

        static StoredOption[] SheetOption(string sheet) => [Option("roster-sheet", sheet)];
    }

    private MissingOption AboutTimes(UnknownColumn? timesColumn, bool mayBeInOtherSheet)
    {
        // A Deadline formats itself as whole sentences: "The lab was due ... Each day late costs ...".
        string problem = $"{rules.Deadline} But no submission has a known time.";
        if (timesColumn is not null)
        {
            return new(
                $"{problem} The command takes the times from the column '{timesColumn.Heading}'.",
                [[Option(MissingOption.RosterColumn, $"submitted={timesColumn.Heading}")]]);
        }

        string fix = $"{problem} Add a column 'submitted' to the roster, use Moodle's grading worksheet as the roster, unpack the "
            + $"archive if it contains clones, or enter the late submissions' times in {Decisions.FileName}.";
        // Don't propose dropping the deadline while an unread sheet may hold the times. [[]] is one answer that adds no option.
        return mayBeInOtherSheet
            ? new(fix, [[]])
            : new($"{fix} The command drops the deadline instead, so that nobody is late.", [[Option(MissingOption.Forget, "deadline")]]);
    }

    // The proposed command ignores all these columns. So the message quotes one cell of each, from which the instructor can recognize a
    // column that does matter, such as one with extensions.
    private static MissingOption? AboutColumns(RosterSource source, List<(RosterStudent Student, UnknownColumn Column, string Text)> cells)
    {
        if (cells.Count == 0) return null;
        var names = cells.Select(cell => $"{NameOf(cell.Column)} ({cell.Student.Login} has '{PlainText.Line(cell.Text, CellLengthMax)}')");
        return new(
            $"{source.File} has columns that Labs doesn't know, and that could change a score: {string.Join("; ", names)}. The command "
                + "ignores them. If one has extensions, submission times or teams, replace its word ignore with extra-days, submitted or "
                + "group.",
            [[.. cells.Select(cell => IgnoreOption(cell.Column.Heading))]]);

        static string NameOf(UnknownColumn one) => one.Heading is "" ? $"column {one.Index + 1}, without a heading" : $"'{one.Heading}'";
    }

    private MissingOption? AboutGradeColumn()
    {
        var columns = settings.Roster.GradeFileColumns;
        // There is nothing to ask if there is no grade file, if this lab's column (Assignment) has been found, if --grade-column is given,
        // or if the file has no assignments to choose from.
        if (columns is not { Assignment: null, Options.GradeColumn: null, Sheet: { Assignments: [_, ..] } sheet }) return null;

        // The heading may have changed since the last run, for example with the maximum points, so it is not compared literally.
        var lastFilled = BatchInputs.FilledColumnIn(Results) is { } heading
            ? GradeColumn.FindByOldHeading(sheet.Assignments, heading)
            : null;
        var labs = columns.Options.Labs;
        string history = lastFilled is null ? "" : $" The last run filled '{PlainText.Line(lastFilled.Heading)}'.";
        // False sorts before true, so the column that the last run filled is offered first.
        var lastFilledFirst = sheet.Assignments.OrderBy(column => column != lastFilled);
        // NameAmong gives the assignment's name, or its number if several assignments have that name.
        return new(
            $"It is not stated which assignment of the grade file gets the scores for {labs.Title}, and an import overwrites that "
                + $"assignment's grades. Name it with --grade-column.{history}",
            [.. lastFilledFirst.Select(column => (StoredOption[])[Option("grade-column", column.NameAmong(sheet.Assignments))])]);
    }

    // A group in the roster may be a team or just a tutorial group. HasTeams is null until --teams says which.
    private MissingOption? AboutTeams() => settings.HasTeams is not null || !settings.Roster.HasSharedGroups ? null : new(
        "The roster has groups. Pass --teams yes if each is a team with one score, or --teams no if its members work alone.",
        [[Option("teams", "yes")], [Option("teams", "no")]]);

    private MissingOption? AboutZone()
    {
        if (rules.Deadline is not { HasPenalty: true, Due: { Zone: null } due }) return null;
        // Clock is the due date and time as written. If the zone has no name, its offset from UTC at that time is used.
        string zone = Zones.NameOfMachineZone(due.Clock);
        string where = File.Exists(GivenDeadline) ? $" in {GivenDeadline}" : "";
        return new(
            $"The deadline{where} has a penalty, but no time zone. The command adds this machine's zone, {zone}, so correct that if "
                + "your course is in another.",
            [[Option("deadline", DeadlineParser.WithZone(Deadline.TextOf(GivenDeadline!), zone))]]);
    }
}

/// <summary>A class-wide choice that the instructor must make before the class can be graded.</summary>
/// <param name="Problem">What is missing and how to supply it, in whole sentences.</param>
/// <param name="Answers">The alternative solutions, of which there must be at least one. Each is a set of options to add to the command
/// line, and is empty if the instructor must edit a file instead. The first is used when the message offers no alternatives.</param>
internal sealed record MissingOption(string Problem, IReadOnlyList<StoredOption[]> Answers)
{
    /// <summary>The name of the repeatable option <c>--roster-column</c>.</summary>
    /// <remarks>New values replace all those that the results folder remembers, so a command that adds a value must repeat the
    /// others.</remarks>
    public const string RosterColumn = "roster-column";

    /// <summary>The name of <c>--forget</c>, whose value names an option to switch off.</summary>
    public const string Forget = "forget";
}
