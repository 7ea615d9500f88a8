using System.Diagnostics;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;
using Spectre.Console;

namespace Labs.Grader.Grading;

/// <summary>Shows one screen each time a file is saved, with the failure, its place in the code, what to read, and the next
/// command.</summary>
/// <param name="catalog">The repository in which to write the pictures.</param>
internal sealed class WatchReport(IAnsiConsole console, LabCatalog catalog, string lab)
{
    private const int WarningsMax = 3;
    private const string NextStep = "Save a file to run it again. Press Ctrl-C to stop.";

    private readonly WatchScreen _screen = new(console);
    private long _begin;

    // These lines are on each screen until the next save.
    private string[] _warnings = [];
    private string[] _ownTestLines = [];

    /// <summary>The lines about the parts that have passed, which are on each screen.</summary>
    public IReadOnlyList<string> Passed { get; set; } = [];

    /// <summary>Whether the tests in <c>my-tests</c> are still those that came with the lab.</summary>
    public bool AreOwnTestsExamples { get; set; }

    /// <summary>The line from <see cref="WatchFilter"/>, which is on each screen; null if all of the lab's scenarios are run.</summary>
    public string? Filter { get; init; }

    private string[] Standing => [.. Passed.Concat(_ownTestLines).Append(Filter).OfType<string>().Select(console.Fit)];

    private string ScenarioNoun => Filter is null ? "scenario" : "chosen scenario";

    /// <summary>Starts the clock for the time that the screen shows.</summary>
    public void Begin()
    {
        (_begin, _warnings, _ownTestLines) = (Stopwatch.GetTimestamp(), [], []);
        _screen.ShowMeanwhile($"{lab}: Compiling ...");
    }

    /// <summary>Begins to show the progress of a run below the screen. Dispose of it before anything else is shown.</summary>
    public WatchProgress BeginProgress(int trials, bool isLong) => new(console, trials, isLong);

    /// <summary>Puts the first warnings of a submission on the next screens.</summary>
    public void WarnOf(LoadedSubmission submission) => _warnings = [.. WarningLines.Of(submission, WarningsMax)];

    /// <summary>Shows that all trials of the student's own tests passed.</summary>
    /// <param name="isLast">Whether nothing else will run.</param>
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
        Show(isLast ? [] : ["Now the lab's scenarios are run ..."], isLast ? NextStep : "");
    }

    /// <summary>Adds a line about the student's own tests to this screen and the next ones.</summary>
    public void AddOwnTests(LoadedSubmission submission, string problem)
    {
        // A student may never have heard of that folder.
        string tests = AreOwnTestsExamples ? $"The example for tests of your own, in labs/{lab}/{MyTests.Folder}" : "Your own tests";
        _ownTestLines = [$"{tests}: {problem}; see {submission.Replay.Watch()} --mine"];
        console.Print(_ownTestLines[0]);
    }

    /// <summary>Adds a line about the lab's scenarios to a screen that shows the student's own tests.</summary>
    /// <param name="failure">The first failure; null if there is none.</param>
    public void AddLab(FailureReport? failure) => console.Print(failure is null
        ? $"The lab's {ScenarioNoun}s: one trial of each passes."
        : PlainText.Line($"The lab's {ScenarioNoun}s: {failure.Title} fails: {failure.ReasonText}"));

    public void ShowFixed(Scenario scenario) => Show([$"Passes now: {scenario.Title}", "Looking for the next failure ..."], "");

    /// <summary>Shows why code can't run, with as many whole errors as fit on the screen, and at least one.</summary>
    /// <param name="command">The command that lists them all.</param>
    public void ShowRefusal(string reason, string command)
    {
        string[] errors = ProblemText.Split(reason);
        int count = errors.Length;
        while (count > 1 && !_screen.Fits(Heading(), RowsOf(count), Standing)) count--;
        ShowRows(RowsOf(count), NextStep, reminder: []);

        string[] RowsOf(int shown)
        {
            var parts = shown == errors.Length ? errors : errors.Take(shown).Append($"... and more errors; see {command}");
            return [.. string.Join("\n\n", parts).Split('\n').Select(console.Fit)];
        }
    }

    /// <summary>Shows a failure.</summary>
    /// <param name="replay">Runs the trial again, traced.</param>
    public void ShowFailure(LoadedSubmission submission, Scenario scenario, TrialResult result, Func<TrialResult> replay)
    {
        var graded = FailureReport.WithoutEvents(scenario, result);
        var place = submission.InTerminal(catalog);
        // For missing code, the report would suggest this very command.
        if (graded.IsUnwritten) place = place with { CommandsFor = (_, _) => [] };
        var shown = ShownFailure.Of(scenario, graded, replay, place);
        shown.StartHere();
        string whose = AreOwnTestsExamples ? $"The example in {MyTests.Folder}: " : "Your own test: ";
        var lines = shown.Lines(scenario.IsMine ? whose : "");
        ShowRows([.. console.Rows(lines)], NextStep, reminder: [.. console.Rows(Reminder.TitleAndReason(lines))]);
    }

    /// <summary>Shows that the first trial of each scenario passed, and that more follow.</summary>
    public void ShowQuickPass() => Show([$"One trial of each {ScenarioNoun} passes. Now all trials of a grade are run ..."], "");

    /// <summary>Shows that all scenarios passed.</summary>
    /// <param name="leftOut">The optional parts that are not written yet.</param>
    public void ShowAllPassed(IEnumerable<string> leftOut, int notChecked, string gradeCommand) => Show(
        [
            $"Each {ScenarioNoun} passes, with as many trials as in a grade."
                + (notChecked == 0 ? "" : $" Trials not checked: {notChecked:N0}."),
            .. leftOut.Select(part => $"Part {part} is optional, and not written yet."),
            $"  next     {gradeCommand}",
        ],
        NextStep);

    private string[] Heading() => [$"{lab}, {DateTime.Now:HH:mm:ss}, after {Stopwatch.GetElapsedTime(_begin).TotalSeconds:0.0} s"];

    private void Show(IEnumerable<string> lines, string end) => ShowRows([.. lines.Select(console.Fit)], end, reminder: []);

    // The top scrolls out of a small terminal. So the warnings then come first, and a report that is too long ends with its reminder.
    private void ShowRows(string[] rows, string end, string[] reminder)
    {
        string[] heading = Heading();
        string[] warnings = [.. _warnings.Select(console.Fit)];
        if (!_screen.Scrolls(heading, rows, warnings, Standing))
            _screen.Show([heading, rows, warnings, Standing], end);
        else
            _screen.Show([warnings, heading, rows, Standing, _screen.Scrolls(rows, Standing) ? reminder : []], end);
    }
}
