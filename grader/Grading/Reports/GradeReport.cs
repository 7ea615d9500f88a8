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

    // The title and the reason.
    private const int LinesOfReminder = 2;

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
        var lines = LinesOf(_early, "First failure: ");
        string goesOn = IsTerminal ? "The grade goes on. Press Ctrl-C to stop here." : "The grade goes on, and ends with the whole report.";
        console.PrintAboveBar(["", .. console.Rows(IsTerminal ? lines : lines.Take(LinesOfReminder)), "", goesOn]);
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
            else PrintFailures(result, replay: null);
        }

        Print($"Interrupted: {result.Tests.Sum(test => test.Trials):N0} trials were run; this is not a grade.");
    }

    /// <summary>Prints the result.</summary>
    /// <param name="result">The result.</param>
    /// <param name="replay">Runs a trial again with its events.</param>
    public void Print(LabResult result, Func<TrialOrder, TrialResult> replay)
    {
        result = Shown(result);
        var summary = new GradeSummary(result, _isMine);
        if (detail != GradeDetail.Quiet)
        {
            PrintPoints(result);
            PrintWarnings();
            PrintFailures(result, replay);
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

    private List<ReportLine> LinesOf(FailureReport report, string prefix) =>
        new ReportLayout(report) { Prefix = prefix, IsVerbose = IsVerbose }.Lines();

    private FailureOverview? Overview(LabResult result)
    {
        FailureReport[] lost = [.. result.Tests.Where(test => test.Verdict != TestVerdict.Passed && test.Trials > 0).Select(Report)];
        if (lost.Length == 0) return null;
        var first = new FailureOverview(lost).First;
        int shown = Array.FindIndex(lost, report => report.Scenario == _early?.Scenario);
        if (_early is not null && shown >= 0)
        {
            first = _early with { Count = lost[shown].Count };
            lost[shown] = first;
        }

        return new FailureOverview(lost) { First = first };
    }

    private void PrintFailures(LabResult result, Func<TrialOrder, TrialResult>? replay)
    {
        // Scenarios without lost points come first, so that the report ends with the failure to fix next.
        foreach (var test in result.Tests.Where(test => test.Verdict == TestVerdict.Passed && test.Failures.Count > 0))
            Print($"{test.Name.Replace('_', ' ')} ({test.Part}): {Rate(test)}: {test.Failures[0].Reason}");
        if (Overview(result) is not { } overview) return;
        var first = overview.First;
        bool wasShown = first.Scenario == _early?.Scenario;
        // A secret seed must not get into a file.
        if (request.Secret is not null) first = Explained(first, replay);
        else if (!wasShown) first = first.Show(catalog, request.Submission, ScenarioOf(first), Traced(first, replay));

        var lines = LinesOf(first, FailureOverview.StartHere);
        if (wasShown && IsTerminal) lines = [.. lines.Take(LinesOfReminder), new("  ", $"{first.Count}. Its whole report is above.")];
        console.Print(lines);
        Print("");
        if (IsVerbose) PrintOtherBugs(overview, replay);
        else if (overview.Others() is [_, ..] others) PrintBlock(others.Prepend("Then:").Select(console.Fit));
    }

    private void PrintOtherBugs(FailureOverview overview, Func<TrialOrder, TrialResult>? replay)
    {
        foreach (var (index, alike) in overview.OtherBugs().Index())
        {
            bool hasEvidence = index + 1 < FailureCause.BugsMax;
            console.Print(LinesOf(hasEvidence ? Explained(alike.First(), replay) : alike.First(), "Then: "));
            if (alike.Count() > 1) Print($"  the same in {Quantity.Count(alike.Count() - 1, "other scenario")}");
            Print("");
        }
    }

    private FailureReport Explained(FailureReport report, Func<TrialOrder, TrialResult>? replay) =>
        Traced(report, replay) is { Verdict: Verdict.Failed } traced ? report.Explained(ScenarioOf(report), traced) : report;

    private static TrialResult? Traced(FailureReport report, Func<TrialOrder, TrialResult>? replay) =>
        report.OrderForPicture() is { } order ? replay?.Invoke(order) : null;

    private Scenario ScenarioOf(FailureReport report) => request.Scenarios.First(scenario => scenario.Name == report.Scenario);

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
