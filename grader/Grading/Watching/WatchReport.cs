using System.Diagnostics;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;
using Spectre.Console;

namespace Labs.Grader.Grading;

/// <summary>Composes the screens of <c>labs watch</c>, which tell the student after each save what fails, where, and what to do
/// next.</summary>
/// <remarks>
/// <para>Each save starts a <i>round</i>, which shows one screen after another as the trials go on. A screen has a heading, the main
/// message, the warnings about the submission, and the <i>standing lines</i>, which are repeated on every screen, such as the lab's parts
/// (A, B, ...) that have passed.</para>
/// <para>Methods named Show replace the screen. Methods named Add print one more line below it. The caller must add at most one line to a
/// screen, because <see cref="WatchScreen"/> reserves no room for more.</para>
/// <para>A <i>line</i> is text of any length, and <i>rows</i> are text that is wrapped to the window. <see cref="WatchScreen"/> takes rows.
/// <i>Own tests</i> are those that the student writes in <c>my-tests</c>, as opposed to the lab's scenarios.</para>
/// </remarks>
/// <param name="catalog">The repository, in which the diagram of a failed run is saved.</param>
internal sealed class WatchReport(IAnsiConsole console, LabCatalog catalog, string lab)
{
    private const int WarningsMax = 3;
    private const string NextStep = "Save a file to run it again. Press Ctrl-C to stop.";

    private readonly WatchScreen _screen = new(console);
    private long _roundStart;

    // These lines are on each screen until the next save.
    private string[] _warnings = [];
    private string[] _ownTestLines = [];

    /// <summary>The standing lines about the parts that have passed.</summary>
    public IReadOnlyList<string> PassedLines { get; set; } = [];

    /// <summary>Whether the tests in <c>my-tests</c> are still those that came with the lab.</summary>
    public bool AreOwnTestsExamples { get; set; }

    /// <summary>The standing line that says which scenarios the command's options have chosen; null if all of them are run.</summary>
    public string? FilterLine { get; init; }

    private string[] StandingLines => [.. PassedLines.Concat(_ownTestLines).Append(FilterLine).OfType<string>().Select(console.Wrap)];

    private string ScenarioNoun => FilterLine is null ? "scenario" : "chosen scenario";

    /// <summary>Starts a round: restarts the heading's clock, and forgets the last round's warnings and own-test result.</summary>
    public void BeginRound()
    {
        (_roundStart, _warnings, _ownTestLines) = (Stopwatch.GetTimestamp(), [], []);
        _screen.ShowMeanwhile($"{lab}: Compiling ...");
    }

    /// <summary>Creates the progress line below the screen. Dispose of it before anything else is shown.</summary>
    /// <param name="isLong">Whether piped output gets progress lines, too. A terminal always shows the progress.</param>
    public WatchProgress BeginProgress(int trials, bool isLong) => new(console, trials, isLong);

    /// <summary>Puts the first few warnings about a submission on the following screens of this round.</summary>
    public void WarnOf(LoadedSubmission submission) => _warnings = [.. WarningLines.FormatShort(submission, WarningsMax)];

    /// <summary>Shows that all trials of the student's own tests passed.</summary>
    /// <param name="isLast">Whether the round ends here, because none of the lab's scenarios will run.</param>
    public void ShowOwnTestsPassed(int count, bool isLast)
    {
        string one = AreOwnTestsExamples ? $"The example in {MyTests.Folder} passes." : "Your own test passes.";
        string several = AreOwnTestsExamples ? $"The {count:N0} examples in {MyTests.Folder} pass." : $"Your own {count:N0} tests pass.";
        _ownTestLines = count switch
        {
            0 => [],
            1 => [one],
            _ => [several],
        };
        Show(isLast ? [] : ["Now the lab's scenarios are run ..."], lastLine: isLast ? NextStep : "");
    }

    /// <summary>Adds a line about a problem with the student's own tests to this screen and to the rest of the round.</summary>
    public void AddOwnTestsLine(LoadedSubmission submission, string problem)
    {
        // A student who hasn't touched the examples may never have heard of their folder, so say what and where they are.
        string tests = AreOwnTestsExamples ? $"The example for tests of your own, in labs/{lab}/{MyTests.Folder}" : "Your own tests";
        _ownTestLines = [$"{tests}: {problem}; see {submission.Commands.Watch()} --mine"];
        console.Print(_ownTestLines[0]);
    }

    /// <summary>Adds a line about the lab's scenarios to a screen that shows the student's own tests.</summary>
    /// <param name="failure">The first failure; null if there is none.</param>
    public void AddLabLine(FailureReport? failure) => console.Print(failure is null
        ? $"The lab's {ScenarioNoun}s: one trial of each passes."
        : PlainText.Line($"The lab's {ScenarioNoun}s: {failure.Title} fails: {failure.ReasonText}"));

    /// <summary>Shows that the scenario that failed last has passed, and that the round continues.</summary>
    public void ShowFixed(Scenario scenario) => Show([$"Passes now: {scenario.Title}", "Looking for the next failure ..."], lastLine: "");

    /// <summary>Shows the errors that keep the code from running: as many whole errors as fit on the screen, but at least one.</summary>
    /// <param name="reason">All errors as one text, such as those of the compiler.</param>
    /// <param name="command">The command that lists all errors.</param>
    public void ShowRefusal(string reason, string command)
    {
        string[] errors = ProblemText.Split(reason);
        int count = errors.Length;
        while (count > 1 && !_screen.Fits(Heading(), RowsWithErrors(count), StandingLines)) count--;
        ShowRows(RowsWithErrors(count), NextStep, reminder: []);

        string[] RowsWithErrors(int shown)
        {
            var parts = shown == errors.Length ? errors : errors.Take(shown).Append($"... and more errors; see {command}");
            return [.. string.Join("\n\n", parts).Split('\n').Select(console.Wrap)];
        }
    }

    /// <summary>Shows the report of a failed trial, and saves the failure in the repository.</summary>
    /// <param name="replay">Runs the trial again, and records its events.</param>
    public void ShowFailure(LoadedSubmission submission, Scenario scenario, TrialResult result, Func<TrialResult> replay)
    {
        // The trial has recorded no events, so the report starts with little more than the reason for the failure.
        var plainReport = FailureReport.WithoutEvents(scenario, result);
        // The destination decides how paths are written, and which commands the report suggests.
        var destination = submission.InTerminal(catalog);
        // For code that is not written yet, the report would suggest watch, which is already running. So suggest no command.
        if (plainReport.IsUnwritten) destination = destination with { CommandsFor = (_, _) => [] };
        // This replays the trial if its events could explain the failure, and adds the explanation to the report.
        var shown = ShownFailure.Of(scenario, plainReport, replay, destination);
        // This writes files: the diagram, the trial for a debugger, and the seed that the next grade tries first. It must precede Lines, so
        // that the lines include the diagram's path.
        shown.MarkAsFirstToFix();
        string whose = AreOwnTestsExamples ? $"The example in {MyTests.Folder}: " : "Your own test: ";
        var lines = shown.Lines(prefix: scenario.IsMine ? whose : "");
        ShowRows([.. console.Rows(lines)], NextStep, reminder: [.. console.Rows(Reminder.TitleAndReason(lines))]);
    }

    /// <summary>Shows that the first trial of each scenario passed, and that more follow.</summary>
    public void ShowQuickPass() =>
        Show([$"One trial of each {ScenarioNoun} passes. Now all trials of a grade are run ..."], lastLine: "");

    /// <summary>Shows that all scenarios passed.</summary>
    /// <param name="leftOut">The optional parts that lack code, each with the earlier lab to which that code belongs, if any.</param>
    /// <param name="notChecked">The number of trials that neither passed nor failed, for example because a limit stopped them.</param>
    public void ShowAllPassed(IReadOnlyDictionary<string, string?> leftOut, int notChecked, string gradeCommand) => Show(
        [
            $"Each {ScenarioNoun} passes, with as many trials as in a grade."
                + (notChecked == 0 ? "" : $" Trials not checked: {notChecked:N0}."),
            .. leftOut.Select(part => $"Part {part.Key} is optional, and {PartOutcome.DescribeUnwritten([part.Value])}."),
            $"  next     {gradeCommand}",
        ],
        NextStep);

    private string[] Heading() =>
        [$"{lab}, {DateTime.Now:HH:mm:ss}, after {Stopwatch.GetElapsedTime(_roundStart).TotalSeconds:0.0} s"];

    private void Show(IEnumerable<string> lines, string lastLine) => ShowRows([.. lines.Select(console.Wrap)], lastLine, reminder: []);

    // If a screen is too tall for the terminal, its top scrolls out of sight. The warnings matter least, so they then move to the top. If
    // even the main rows scroll, the reminder is added at the bottom. It repeats a failure's title and reason.
    private void ShowRows(string[] rows, string lastLine, string[] reminder)
    {
        string[] heading = Heading();
        string[] warnings = [.. _warnings.Select(console.Wrap)];
        // Scrolls is the opposite of Fits in a terminal, but always false for a pipe.
        if (!_screen.Scrolls(heading, rows, warnings, StandingLines))
            _screen.Show([heading, rows, warnings, StandingLines], lastLine);
        else
            _screen.Show([warnings, heading, rows, StandingLines, _screen.Scrolls(rows, StandingLines) ? reminder : []], lastLine);
    }
}
