using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;
using Spectre.Console;

namespace Labs.Grader.Grading;

/// <summary>Prints the result of a grading: the points, the failures and a summary.</summary>
/// <param name="console">The console to print on.</param>
/// <param name="catalog">The repository in which to write the picture of a failure.</param>
/// <param name="request">The submission and the options.</param>
/// <param name="detail">How much to print.</param>
internal sealed class GradeReport(IAnsiConsole console, LabCatalog catalog, GradeRequest request, GradeDetail detail)
{
    private const int WarningsMax = 2;
    private const int VerboseWarningsMax = 5;

    // A student's own tests give no points, and are not optional parts.
    private readonly bool _isMine = request.Scenarios is [{ IsMine: true }, ..];

    private readonly Dictionary<string, int> _planned =
        request.Scenarios.ToDictionary(scenario => scenario.Name, request.TrialsOf);

    // The failure that was shown while the grade went on. The grade ends with the same one.
    private FailureReport? _early;

    /// <summary>The lines that say in what the repository differs from the course's handout, or what the course lacks.</summary>
    public IReadOnlyList<string> Edits { get; init; } = [];

    private bool IsVerbose => detail == GradeDetail.Verbose;

    // A whole report is printed once: at once for a person who waits, and at the end for a script or a log.
    private bool IsTerminal => console.Profile.Out.IsTerminal;

    /// <summary>Prints a failure while the grade goes on.</summary>
    public void PrintEarly(FailedTrial failed)
    {
        var test = Scoring.Combine(failed.Scenario, [(0, failed.Result)], request.Submission.Replay);
        var report = Report(test) with { Count = "" };
        _early = report.Show(catalog, request.Submission, failed.Scenario, failed.Traced);
        var lines = IsTerminal ? _early.Lines() : Reminder(_early);
        string goesOn = IsTerminal ? "The grade goes on. Press Ctrl-C to stop here." : "The grade goes on, and ends with the whole report.";
        string[] block = ["", $"First failure: {lines[0]}", .. lines.Skip(1), "", goesOn];
        console.PrintAboveBar(block.Select(console.Fit));
    }

    /// <summary>Prints what is known after an interruption. That includes no points, because no scenario is sure to have them.</summary>
    public void PrintInterrupted(LabResult result)
    {
        result = Shown(result);
        if (detail != GradeDetail.Quiet)
        {
            Print("");
            PrintWarnings();
            if (_early is not null && IsTerminal) Print("Start here: the first failure, above.");
            else PrintFailures(result, traced: null);
        }

        Print($"Interrupted: {result.Tests.Sum(test => test.Trials):N0} trials were run; this is not a grade.");
    }

    /// <summary>Prints the result.</summary>
    /// <param name="result">The result.</param>
    /// <param name="traced">The trial of <see cref="TrialToShow"/>; null if it was not run.</param>
    public void Print(LabResult result, TrialResult? traced)
    {
        result = Shown(result);
        var summary = new GradeSummary(result, _isMine);
        if (detail != GradeDetail.Quiet)
        {
            PrintPoints(result);
            PrintWarnings();
            PrintFailures(result, traced);
            foreach (string line in Advice.Lines(result, DemandOf, ReplayOf)) Print(line);
            foreach (string note in result.Notes) Print($"Note: {request.Submission.FromHere(PlainText.Line(note))}");
            PrintMissing(ProcessSandbox.Expected & ~result.Sandbox);
            PrintEnded(result);
        }

        if (detail != GradeDetail.Normal) Print(summary.Line());
        else foreach (string line in summary.ShortLines()) Print(line);
    }

    private LabResult Shown(LabResult result) => _isMine ? result : result.Shown;

    private void PrintPoints(LabResult result)
    {
        var tables = new GradeTables(request.Suite.Suite.Lab, result, _isMine);
        if (IsVerbose)
        {
            console.Write(tables.Scenarios());
            return;
        }

        Print("");
        var lines = tables.PartLines();
        foreach (var line in lines) console.Write(line);
        if (lines.Count > 0) Print("");
    }

    private void PrintWarnings()
    {
        PrintBlock(WarningLines.Of(request.Submission, IsVerbose ? VerboseWarningsMax : WarningsMax));
        PrintBlock(Edits);
    }

    private void PrintEnded(LabResult result)
    {
        int ended = result.Tests.Count(test => test.Failed >= TestResult.FailuresMax && test.Trials < _planned[test.Name]);
        if (request.EndsLostScenarios && ended > 0)
            Print($"{Quantity.Count(ended, "failed scenario")} ended early. With --trials N, all N trials run.");
    }

    private void PrintBlock(IEnumerable<string> lines)
    {
        string[] all = [.. lines];
        foreach (string line in all) Print(line);
        if (all.Length > 0) Print("");
    }

    private void PrintMissing(SandboxFeatures missing)
    {
        if (missing == SandboxFeatures.None) return;
        string text = $"This system lacks parts of the sandbox: {SandboxFeatureNames.Of(missing)}. This matters only if you grade other people's code.";
        foreach (string line in Screen.Wrap(text)) Print(line);
    }

    /// <summary>Selects the trial to draw, which is the most important failure; null if there is none.</summary>
    public TrialOrder? TrialToShow(LabResult result)
    {
        // A picture would reveal the faults of a scenario with a secret seed.
        if (detail == GradeDetail.Quiet || request.Secret is not null || _early is not null) return null;
        return Overview(Shown(result))?.First.OrderForPicture();
    }

    private static IReadOnlyList<string> Reminder(FailureReport report) =>
        [$"{report.Title} (part {report.Part})", $"  {report.Kind}: {report.ReasonText}"];

    private FailureOverview? Overview(LabResult result)
    {
        FailureReport[] lost = [.. result.Tests.Where(test => test.Verdict != TestVerdict.Passed && test.Trials > 0).Select(Report)];
        if (lost.Length == 0) return null;
        var simplest = new FailureOverview(lost);
        var first = simplest.First;
        int shown = Array.FindIndex(lost, report => report.Scenario == _early?.Scenario);
        if (_early is not null && shown >= 0)
        {
            first = _early with { Count = lost[shown].Count };
            lost[shown] = first;
        }

        return new FailureOverview(lost) { First = first, OthersMax = IsVerbose ? lost.Length : simplest.OthersMax };
    }

    private void PrintFailures(LabResult result, TrialResult? traced)
    {
        // Scenarios without lost points come first, so that the report ends with the failure to fix next.
        foreach (var test in result.Tests.Where(test => test.Verdict == TestVerdict.Passed && test.Failures.Count > 0))
            Print($"{test.Name.Replace('_', ' ')} ({test.Part}): {Rate(test)}: {test.Failures[0].Reason}");
        if (Overview(result) is not { } overview) return;
        var first = overview.First;
        bool wasShown = first.Scenario == _early?.Scenario;
        // A secret seed must not get into a file.
        if (request.Secret is null && !wasShown)
            first = first.Show(catalog, request.Submission, request.Scenarios.First(one => one.Name == first.Scenario), traced);
        foreach (string line in wasShown && IsTerminal ? LinesAfterEarly(overview) : overview.Lines(first)) Print(console.Fit(line));
        Print("");
    }

    private static List<string> LinesAfterEarly(FailureOverview overview)
    {
        var reminder = Reminder(overview.First);
        List<string> lines = [$"Start here: {reminder[0]}", reminder[1], $"  {overview.First.Count}. Its whole report is above."];
        if (overview.Others() is [_, ..] others) lines.AddRange(["", "Then:", .. others]);
        return lines;
    }

    // A failure that names a line of the student's code is the easiest to fix.
    private FailureReport Report(TestResult test) => test.Failures
        .Take(test.Verdict == TestVerdict.Failed ? test.Failed : test.Trials)
        .Select(failure => new FailureReport(test.Part, test.Name, failure.Kind, "")
        {
            Violation = FailureCause.ViolationOf(failure) with { Demand = DemandOf(failure.Rule) },
            Seed = failure.Seed,
            Details = failure.Details,
            At = failure.At,
            Count = Rate(test),
            Share = (double)test.Failed / test.Trials,
        })
        .MinBy(report => (!report.HasLine, report.At ?? TimeSpan.MaxValue))!
        .With(request.Submission);

    private string? DemandOf(string? rule) => request.Suite.Suite.Rules.FirstOrDefault(one => one.Id == rule)?.Sentence;

    private string ReplayOf(TestResult test, int trial) => (request.Submission.Replay with { NamesRelease = false })
        .For(test.Name, request.SeedOf(request.Scenarios.First(one => one.Name == test.Name), trial));

    private void Print(string line) => console.Print(line);

    private string Rate(TestResult test)
    {
        string rate = test.Failed == 0
            ? $"{test.Inconclusive:N0} of {test.Trials:N0} trials were not checked"
            : $"{test.Failed:N0} of {test.Trials:N0} trials failed";
        if (test.Verdict == TestVerdict.Passed) rate += "; within its tolerance";
        int left = _planned[test.Name] - test.Trials;
        return left == 0 ? rate : $"{rate} (the other {left:N0} were not run)";
    }
}
