using Labs.Grader.Classes;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Commands;

/// <summary>Finds the class-wide choices that the instructor must still make before <c>labs batch</c> can grade a class.</summary>
/// <remarks>
/// <para>A wrong guess about a time zone, the teams or a column of the roster would change many scores without anybody noticing. So the
/// batch refuses to run, lists all problems at once, and proposes a corrected command line. For example (shortened):</para>
/// <code>
/// nothing was graded, because the scores depend on things that only you can state:
///   - The roster has groups. Pass --teams yes if each is a team with one score, or --teams no ...
///   - The deadline has a penalty, but no time zone. The command adds this machine's zone, Europe/Berlin, ...
/// Choose the command with the right --teams, check the other options at its end, and run it:
///   labs batch ... --teams yes --deadline '2026-10-15 23:59 Europe/Berlin, 10% a day'
///   labs batch ... --teams no --deadline '2026-10-15 23:59 Europe/Berlin, 10% a day'
/// </code>
/// <para>Each <c>About...</c> method builds one item of that list, with its <i>answers</i>: the alternative sets of command-line options
/// that would solve it. Above, the first item has two answers and the second has one. A nullable result is null if its problem is absent.
/// <see cref="MissingOptionsError"/> then formats the message.</para>
/// <para>Students are read from the roster, and from the <i>grade file</i>, which comes from a platform such as Canvas and has a column for
/// each assignment. Labs reads one sheet of each file, and only the columns whose headings it knows or <c>--roster-column FIELD=HEADING</c>
/// explains. It asks about the rest only if that could change a score.</para>
/// <para>Add a check here only for a doubt about the whole class. A doubt about one student must not stop the batch, and becomes an
/// <see cref="OpenQuestion"/>. Check a change with <c>MissingOptionTests</c>.</para>
/// </remarks>
/// <param name="rows">All submissions, with the course's rules applied, to tell who was late. It is lazy because a run that grades
/// only a share of the class must compute it specially, and it is needed only if there is unread input.</param>
internal sealed class MissingOptions(ImportSettings settings, CourseRules rules, Lazy<IReadOnlyList<GradedSubmission>> rows)
{
    private const int CellLengthMax = 40;

    // Picks the unread columns and sheets that could change a score. For example, any cell of a late student could be an extension, but a
    // column 'Major' is harmless while all students are on time and work alone.
    private readonly UnreadInput _unreadInput = new(settings, rules, rows);

    /// <summary>The value of <c>--deadline</c>, which is either the rule itself or the name of a file with the rule; null if
    /// omitted.</summary>
    public required UserPath? GivenDeadline { get; init; }

    /// <summary>The results folder, which may record which column of the grade file an earlier run filled in.</summary>
    public required UserPath Results { get; init; }

    // Whether there is a late penalty that can't be applied, because no submission has a known time.
    private bool LacksTimes => rules.Deadline is { HasPenalty: true } && !rules.HasAnyTime;

    /// <summary>Lists what is missing, the most consequential choice first.</summary>
    /// <remarks>The order matters. The first problem that has several answers gets one command line for each. All other problems contribute
    /// only their first answer.</remarks>
    public IReadOnlyList<MissingOption> Find()
    {
        // A source is the roster or the grade file. If the submission times are missing, any unread sheet may hold them, and so matters.
        MissingOption[] sheetProblems =
        [
            .. settings.Roster.Sources.Where(source => _unreadInput.SheetsMatter(source, mayAnyoneBeLate: LacksTimes)).Select(AboutSheets)
        ];
        // An unknown column that contains dates probably holds the missing submission times. AboutTimes proposes to read them from there.
        var timesColumn = LacksTimes ? _unreadInput.FindColumnOfTimes() : null;
        // Get one example cell from each of the other unknown columns that could change a score. If there is a timesColumn, reading it may
        // make any student late, so any of these columns could hold an extension that matters. Otherwise only known lateness counts.
        var cells = _unreadInput.ColumnsThatMatter(mayAnyoneBeLate: timesColumn is not null)
            .Where(cell => cell.Column != timesColumn).ToList();
        MissingOption?[] all =
        [
            AboutGradeColumn(),
            .. sheetProblems,
            AboutTeams(),
            AboutZone(),
            LacksTimes ? AboutTimes(timesColumn, mayBeInOtherSheet: sheetProblems.Length > 0) : null,
            // Report each file's columns separately. "Columns" is the parsed header of one file, so it identifies the file of a cell.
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
        // readSheet is null only for a text file, which has no unread sheets and so never gets here.
        var (file, columns, readSheet, unreadSheets) = source;
        string problem =
            $"Labs reads only one sheet of {file}. Besides '{readSheet}', it has {Quoted(unreadSheets)}, where there may be extensions, "
            + "times or teams. Copy any that count for this lab into";

        // Only the grade file takes scores. --roster-sheet doesn't apply to that file, so the only answer is to ignore its other sheets.
        StoredOption[] ignoring = [.. unreadSheets.Select(RosterOptions.HeadingOfSheet).Select(IgnoreOption)];
        if (columns.Options.TakesScores) return new($"{problem} '{readSheet}', and have the other sheets ignored.", [ignoring]);

        // Offer the sheet that was read, and then every other sheet whose header looks like that of a roster.
        var rosterSheets = unreadSheets.Where(sheet => RosterHeader.IsIn(Table.Read(file, sheet), columns.Options)).Prepend(readSheet!);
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
        // Ask only if there is a grade file, this lab's column (Assignment) was not found in it, --grade-column is not given, and the file
        // has at least one assignment to choose from.
        if (columns is not { Assignment: null, Options.GradeColumn: null, Sheet: { Assignments: [_, ..] } sheet }) return null;

        // The heading may have changed since the last run, for example with the maximum points, so it is not compared literally.
        var lastFilled = BatchInputs.FilledColumnIn(Results) is { } heading
            ? GradeColumn.FindByOldHeading(sheet.Assignments, heading)
            : null;
        var labNames = columns.Options.Labs;
        string history = lastFilled is null ? "" : $" The last run filled '{PlainText.Line(lastFilled.Heading)}'.";
        // False sorts before true, so the column that the last run filled is offered first.
        var lastFilledFirst = sheet.Assignments.OrderBy(column => column != lastFilled);
        // NameAmong gives the assignment's name, or its number if several assignments have that name.
        return new(
            $"It is not stated which assignment of the grade file gets the scores for {labNames.Title}, and an import overwrites that "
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
        // GivenDeadline is not null here, because rules.Deadline was parsed from it.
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
    /// <remarks>An answer lists only the values to add. <see cref="MissingOptionsError"/> repeats the current values in the command,
    /// because giving this option replaces all values that the results folder remembers.</remarks>
    public const string RosterColumn = "roster-column";

    /// <summary>The name of <c>--forget</c>, whose value names an option to switch off.</summary>
    public const string Forget = "forget";
}
