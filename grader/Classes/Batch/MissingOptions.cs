using Labs.Grader.Files;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Asks for the class-wide choices that the instructor must make before <c>labs batch</c> can grade a class.</summary>
/// <remarks>
/// <para>A wrong guess about a time zone, the teams or a column of the roster would change many scores without anybody noticing. So the
/// batch refuses to run, and asks all its questions at once. A question shows the evidence and names the possible answers. It must never
/// prefer one, because an instructor in a hurry would accept it.</para>
/// <para>Add a question here only for a doubt about the whole class. A doubt about one student must not stop the batch, and becomes an
/// <see cref="OpenQuestion"/>.</para>
/// </remarks>
/// <param name="rows">All submissions, with the course's rules applied, to tell who was late. It is lazy because a run that grades
/// only a share of the class must compute it specially, and it is needed only if there is unread input.</param>
internal sealed class MissingOptions(ImportSettings settings, CourseRules rules, Lazy<IReadOnlyList<GradedSubmission>> rows)
{
    private readonly UnreadInput _unreadInput = new(settings, rules, rows);

    /// <summary>The value of <c>--deadline</c>, which is either the rule itself or the name of a file with the rule; null if
    /// omitted.</summary>
    public required UserPath? GivenDeadline { get; init; }

    /// <summary>The results folder, which may record which column of the grade file an earlier run filled in.</summary>
    public required UserPath Results { get; init; }

    /// <summary>Throws if there is anything to ask, or if <c>decisions.csv</c> has errors. One message has all of them, so that everything
    /// can be fixed before the next try.</summary>
    /// <exception cref="InputException">The class can't be graded yet.</exception>
    public void RefuseIfAny(IReadOnlyList<string> decisionErrors)
    {
        string?[] all =
        [
            AboutGradeColumn(),
            .. settings.Roster.Sources.Where(_unreadInput.SheetsMatter).Select(AboutSheets),
            AboutTeams(),
            AboutZone(),
            AboutChoiceOfTimes() ?? AboutTimes(),
            AboutColumns(),
            .. _unreadInput.ColumnsOfExcuses().Select(AboutExcuses),
        ];
        string[] questions = [.. all.OfType<string>()];
        if (questions.Length > 0)
        {
            var items = questions.Concat(decisionErrors.Select(error => $"{error}.")).Select(item => $"\n- {item}");
            throw new InputException($"nothing was graded. Repeat your whole command with these answers:{string.Concat(items)}");
        }

        if (decisionErrors.Count > 0) throw new InputException(string.Join('\n', decisionErrors));
    }

    private static string AboutSheets(RosterSource source)
    {
        // Only the grade file takes scores, and --roster-sheet doesn't apply to that file.
        string answer = source.Columns.Options.TakesScores
            ? $"that sheet. Then add --roster-column '{RosterOptions.Ignore}={RosterOptions.HeadingOfSheet("NAME")}' for each other sheet."
            : "the roster's sheet. Then name that sheet with --roster-sheet NAME.";
        string others = string.Join(", ", source.UnknownSheets.Select(sheet => $"'{sheet.Name}'"));
        return PlainText.Line(
            $"Labs reads only one sheet of {source.File}, now '{source.Sheet}'. There may be extensions, times or teams in {others}. "
                + $"Copy any that count for this lab into {answer}{AboutFormulas(UnreadInput.CellsOfSheets(source))}",
            most: int.MaxValue);
    }

    // A formula without a stored value hides what its cell holds, so any answer would be a guess.
    private static string AboutFormulas(IEnumerable<string> cells) =>
        cells.Contains(Table.Uncalculated) ? $" A formula there has no stored value; before you answer, {Table.HowToCalculate}." : "";

    private string? AboutGradeColumn()
    {
        // A file without any assignment, or with none of the given name, gets its own message when it is read for filling.
        if (settings.Roster.GradeFileColumns is not { Assignment: null, Options.GradeColumn: null, Sheet.Assignments: [_, ..] } columns)
            return null;

        string history = BatchInputs.FilledColumnIn(Results) is { } heading ? $" The last run filled '{PlainText.Line(heading)}'." : "";
        return $"Which assignment is {columns.Options.Labs.Title}? {columns.Sheet.HowToChooseColumn()}.{history}";
    }

    // A group in the roster may be a team or just a tutorial group. HasTeams is null until --teams says which.
    private string? AboutTeams() => settings.HasTeams is not null || !settings.Roster.HasSharedGroups ? null :
        "Is each group of the roster a team with one score? Add --teams yes if it is, or --teams no if its members work alone.";

    private string? AboutZone() => rules.Deadline is not { HasPenalty: true, Due.Zone: null } ? null :
        $"In which time zone is the deadline? In {(File.Exists(GivenDeadline) ? GivenDeadline.Shown : "--deadline")}, write your course's "
        + "zone after the time, in the form Region/City.";

    private string? AboutChoiceOfTimes()
    {
        var source = settings.Roster.Sources.FirstOrDefault(source => source.Columns.TimesToChooseFrom.Count > 0);
        if (source is not { Columns: var columns } || rules.Deadline is not { HasPenalty: true }) return null;

        var answers = columns.TimesToChooseFrom.Select(column => ShellWord.Quote($"submitted={RosterCell.Text(columns.Header[column])}"));
        return $"Which assignment is {columns.Options.Labs.Title}? {PlainText.Line(source.File.Shown)} has the submission times of "
            + $"several. Add --roster-column with one of these: {string.Join(", ", answers)}. If none of them is right, add "
            + "--roster-column 'submitted='.";
    }

    private string? AboutTimes() => !_unreadInput.LacksTimes ? null :
        $"Who was late? {rules.Deadline} But no submission has a known time. Give the times in a column 'submitted' of the roster or of "
        + $"{Decisions.FileName}, use Moodle's grading worksheet as the roster, or unpack the archive if it contains clones.";

    private string? AboutColumns()
    {
        string[] columns = [.. _unreadInput.ColumnsThatMatter().Select(column => Describe(column, [.. _unreadInput.CellsOf(column)]))];
        return columns.Length == 0 ? null : string.Join("\n  ", [
            "What do these columns hold? A * marks a student who may be late.",
            .. columns.Select(column => $"  {column}"),
            "For each, add --roster-column 'FIELD=HEADING'. FIELD is extra-days for extensions, submitted for submission times, group for "
                + $"teams' names, or {RosterOptions.Ignore} for none of these. If only some cells are extensions, or several columns have some, "
                + "write them as days or dates in one column 'extension', and ignore the old one.",
        ]);
    }

    // The results folder may not exist yet, so this says how to begin the file.
    private string AboutExcuses(IGrouping<UnknownColumn, UnknownCell> column) =>
        $"Who is excused? {Describe(column.Key, [.. column])} Labs doesn't read that column. In {ResultsLayout.Adjustments} in the "
        + "results folder, write 'excused' under 'set' for each student who is. If the file is missing, create it with the header "
        + $"student,set,reason. Then add --roster-column {ShellWord.Quote($"{RosterOptions.Ignore}={column.Key.Heading}")}.";

    private string Describe(UnknownColumn column, UnknownCell[] cells)
    {
        var file = settings.Roster.Sources.First(source => source.Columns == column.Columns).File;
        return $"{column.Title} in {PlainText.Line(file.Shown)} has {ColumnEntries.Describe(cells)}."
            + AboutFormulas(cells.Select(cell => cell.Text));
    }
}
