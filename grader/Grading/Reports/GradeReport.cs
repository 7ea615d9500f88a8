using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;
using Spectre.Console;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Grading;

/// <summary>Prints the progress of a grading, then a table, the failures and a summary.</summary>
/// <param name="console">The console to print on.</param>
/// <param name="catalog">The repository in which to write the picture of a failure.</param>
/// <param name="request">The submission and the options.</param>
/// <param name="isQuiet">Whether to print only the summary.</param>
internal sealed class GradeReport(IAnsiConsole console, LabCatalog catalog, GradeRequest request, bool isQuiet)
{
    private const int WarningsMax = 5;
    private const int FewTrials = 10;

    // A student's own tests give no points, and are not optional parts.
    private readonly bool _isMine = request.Scenarios is [{ IsMine: true }, ..];

    private readonly Dictionary<string, int> _planned =
        request.Scenarios.ToDictionary(scenario => scenario.Name, request.TrialsOf);

    private readonly Dictionary<string, int> _run = request.Scenarios.ToDictionary(scenario => scenario.Name, _ => 0);
    private readonly Dictionary<string, int> _bad = request.Scenarios.ToDictionary(scenario => scenario.Name, _ => 0);
    private ProgressTask? _progress;

    /// <summary>The lines that say in what the repository differs from the course's handout.</summary>
    public IReadOnlyList<string> Edits { get; init; } = [];

    /// <summary>Updates the progress when a trial ends; the result is null for a repetition.</summary>
    public void Finished(Scenario scenario, TrialResult? result)
    {
        _progress?.Increment(1);
        if (result is null || FailureReport.IsLeftOut(scenario, result) || OptionalPart.IsMissing(result)) return;
        if (result.Verdict != Verdict.Passed) _bad[scenario.Name]++;
        if (_progress is not null)
            _progress.Description = $"Part {scenario.Part}, {Count(_bad.Values.Sum(), "failure")}";
        else if (++_run[scenario.Name] == _planned[scenario.Name] && !isQuiet)
            Print($"{scenario.Title}: {(_bad[scenario.Name] == 0 ? "passed" : $"{_bad[scenario.Name]} of {_run[scenario.Name]} trials not passed")}");
    }

    /// <summary>Shows the progress of a grading.</summary>
    /// <param name="trials">The number of trials.</param>
    /// <param name="run">The grading.</param>
    public void Watch(int trials, Action run)
    {
        if (!isQuiet)
        {
            Print(
                $"Grading {request.Submission.Name} for {request.Suite.Suite.Lab.Name}: {Count(request.Scenarios.Count, "scenario")}, "
                + $"base seed {Seeds.Format(request.BaseSeed)}, {Count(request.Jobs, "trial")} at a time"
                + (request.Suite.CourseRelease is { } release
                    ? $". Course release {PlainText.Line(release, most: 100)}, on release {Release.Current} of Labs."
                    : "."));
        }

        console.Watch(isQuiet, "Starting workers", trials, bar =>
        {
            _progress = bar;
            run();
        });
    }

    /// <summary>Prints the result.</summary>
    /// <param name="result">The result.</param>
    /// <param name="isComplete">Whether all trials were run.</param>
    /// <param name="traced">The trial of <see cref="TrialToShow"/>; null if it was not run.</param>
    public void Print(LabResult result, bool isComplete, TrialResult? traced = null)
    {
        result = Shown(result);
        if (!isQuiet)
        {
            console.Write(Table(result));
            PrintWarnings();
            PrintEdits();
            PrintFailures(result, traced);
            foreach (string line in Advice.Lines(result, DemandOf, ReplayOf)) Print(line);
            PrintEarlyEnds(result);
            foreach (string note in result.Notes) Print($"Note: {request.Submission.FromHere(PlainText.Line(note))}");
            PrintMissing(ProcessSandbox.Expected & ~result.Sandbox);
        }

        Print(isComplete ? Summary(result) : $"Interrupted: {result.Tests.Sum(test => test.Trials):N0} trials were run; this is not a grade.");
    }

    private LabResult Shown(LabResult result) => _isMine ? result : result.Shown;

    private void PrintWarnings()
    {
        foreach (string line in WarningLines.Of(request.Submission, WarningsMax)) Print(line);
        if (request.Submission.Warnings.Count > 0) Print("");
    }

    private void PrintEdits()
    {
        foreach (string line in Edits) Print(line);
        if (Edits.Count > 0) Print("");
    }

    private void PrintEarlyEnds(LabResult result)
    {
        string[] counts =
            [.. result.Tests.Where(test => test.EndedEarly > 0).Select(test => $"{test.EndedEarly:N0} of {test.Name.Replace('_', ' ')}")];
        if (counts.Length == 0) return;
        Print(
            $"Trials that ended early: {string.Join(", ", counts)}. Such a trial was large, or broke a rule of advice. "
            + "It passed, because its answers up to then were right.");
    }

    private void PrintMissing(SandboxFeatures missing)
    {
        if (missing == SandboxFeatures.None) return;
        Print($"This system lacks parts of the sandbox: {SandboxFeatureNames.Of(missing)}. This matters only if you grade other people's code.");
    }

    private Table Table(LabResult result)
    {
        bool hasUndecided = result.Tests.Any(test => test.Inconclusive > 0);
        var table = new Table().Border(TableBorder.Simple).AddColumn("Scenario");
        string[] titles = ["Points", "Trials", "Failed", .. hasUndecided ? ["Undecided"] : Array.Empty<string>(), "Virtual s", "RPCs"];
        foreach (string title in titles.Skip(_isMine ? 1 : 0))
            table.AddColumn(new TableColumn(title).RightAligned().NoWrap());
        foreach (var test in _isMine ? result.Tests : [])
            AddRow(Color(test), test.Name.Replace('_', ' '), [test]);
        foreach (var part in _isMine ? [] : request.Suite.Suite.Lab.Parts)
        {
            TestResult[] tests = [.. result.Tests.Where(test => test.Part == part.Name)];
            if (tests.Length == 0) continue;
            string remark = tests.All(IsMissing) ? " (not written yet)" : tests.All(test => test.Points == 0) ? " (optional)" : "";
            AddRow("bold", $"{part.Name}: {part.Title}{remark}", tests);
            foreach (var test in tests.Where(test => !IsMissing(test)))
                AddRow(Color(test), test.Name.Replace('_', ' '), [test]);
        }

        AddRow("bold", "All", result.Tests);
        return table;

        void AddRow(string style, string name, IReadOnlyList<TestResult> tests)
        {
            string[] cells =
            [
                name,
                .. _isMine ? Array.Empty<string>() : [$"{tests.Sum(test => test.Score)}/{tests.Sum(test => test.Points)}"],
                $"{tests.Sum(test => test.Trials):N0}",
                $"{tests.Sum(test => test.Failed):N0}",
                .. hasUndecided ? [$"{tests.Sum(test => test.Inconclusive):N0}"] : Array.Empty<string>(),
                $"{tests.Sum(test => test.VirtualTime.Ticks) / TimeSpan.TicksPerSecond:N0}",
                $"{tests.Sum(test => test.Rpcs):N0}",
            ];
            table.AddRow([.. cells.Select(cell => new Markup($"[{style}]{Markup.Escape(cell)}[/]"))]);
        }
    }

    private static bool IsMissing(TestResult test) => test.Failures is [{ Topic: nameof(ViolationTopic.MissingPart) }, ..];

    private static string Color(TestResult test) => test.Verdict switch
    {
        TestVerdict.Passed when test.Failed == 0 => "green",
        TestVerdict.Failed => "red",
        _ => "yellow",
    };

    /// <summary>Selects the trial to draw, which is the most important failure; null if there is none.</summary>
    public TrialOrder? TrialToShow(LabResult result) =>
        // A picture would reveal the faults of a scenario with a secret seed.
        isQuiet || request.Secret is not null ? null : Overview(Shown(result))?.First.OrderForPicture();

    private FailureOverview? Overview(LabResult result)
    {
        FailureReport[] lost = [.. result.Tests.Where(test => test.Verdict != TestVerdict.Passed && test.Trials > 0).Select(Report)];
        return lost.Length == 0 ? null : new FailureOverview(lost);
    }

    private void PrintFailures(LabResult result, TrialResult? traced)
    {
        // Scenarios without lost points come first, so that the report ends with the failure to fix next.
        foreach (var test in result.Tests.Where(test => test.Verdict == TestVerdict.Passed && test.Failed > 0))
            Print($"{test.Name.Replace('_', ' ')} ({test.Part}): {Rate(test)}: {test.Failures[0].Reason}");
        if (Overview(result) is not { } overview) return;
        var first = overview.First;
        // A secret seed must not get into a file.
        if (request.Secret is null)
            first = first.Show(catalog, request.Submission, request.Scenarios.First(one => one.Name == first.Scenario), traced);
        foreach (string line in overview.Lines(first)) Print(line);
        Print("");
    }

    // A failure that names a line of the student's code is the easiest to fix.
    private FailureReport Report(TestResult test) => test.Failures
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

    // The console's own layout would wrap long lines.
    private void Print(string line) => console.Profile.Out.Writer.WriteLine(line);

    private string Rate(TestResult test)
    {
        string rate = test.Failed == 0
            ? $"{test.Inconclusive:N0} of {test.Trials:N0} trials were inconclusive, which never counts as passed"
            : $"{test.Failed:N0} of {test.Trials:N0} trials failed";
        if (test.Verdict == TestVerdict.Passed) rate += "; within its tolerance";
        int left = _planned[test.Name] - test.Trials;
        return left == 0 ? rate : $"{rate}; the other {left:N0} were not run";
    }

    // With so few trials, the bound is above 25 %, which would sound like bad news. A lab may give only some scenarios so few.
    private static string Meaning(IReadOnlyList<TestResult> tests) => tests.Min(test => test.Trials) switch
    {
        > FewTrials and var least => $" (every scenario {FailureRate.Describe(0, least)}, with 95 % confidence)",
        _ => tests.All(test => test.Trials <= FewTrials) ? " (too few trials to find rare failures)" : "",
    };

    private string Summary(LabResult result)
    {
        int trials = result.Tests.Sum(test => test.Trials);
        int failed = result.Tests.Sum(test => test.Failed);
        int inconclusive = result.Tests.Sum(test => test.Inconclusive);
        string failures = failed == 0 ? $"no failure in {Count(trials, "trial")}" : $"{failed:N0} of {Count(trials, "trial")} failed";
        if (failed == 0 && inconclusive == 0 && trials > 0)
            failures += Meaning(result.Tests);
        if (inconclusive > 0) failures += $", {inconclusive:N0} inconclusive";
        if (!_isMine && failed + inconclusive > 0 && result.Tests.All(test => test.Points == 0 || test.Passed == test.Trials))
            failures += " (only in optional parts, which cost no points)";
        if (result.Tests.Sum(test => test.EndedEarly) is > 0 and int early) failures += $"; {Count(early, "trial")} ended early";
        string score = _isMine
            ? $"{result.Tests.Count(test => test.Verdict == TestVerdict.Passed)} of your {Count(result.Tests.Count, "test")} passed"
            : $"{result.Score} of {result.MaxScore} points";
        return $"{result.Lab}, {result.Submission}: {score}; {failures}; "
            + $"{result.VirtualTime.Ticks / TimeSpan.TicksPerSecond:N0} s of virtual time in {result.WallTime.TotalSeconds:0.0} s.";
    }
}
