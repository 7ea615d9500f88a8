using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;
using Spectre.Console;

namespace Labs.Grader.Grading;

/// <summary>Prints the result of <c>grade</c> for a student: the points, one failure to fix first, an overview of the others, and a
/// summary.</summary>
/// <remarks>
/// <para>A grade can take minutes, so it may show one failure while the trials still run. A terminal then looks like this:</para>
/// <code>
/// First failure: A put needs the right version (part A)     PrintEarly
///   (reason, timeline of events, commands)
/// The grade goes on. Press Ctrl-C to stop here.
/// (points of each part, warnings)                           Print, after all trials
/// Start here: A put needs the right version (part A)
///   (reason)
///   3 of 20 trials failed. Its whole report is above.
/// Then:
///   (the other failures in brief)
/// (advice, notes, summary)
/// </code>
/// <para>The failure to fix first gets its full report only once. A log gets only the title and reason early, and the full report under
/// "Start here". Without an early failure, the full report is under "Start here" in a terminal, too. For the final report,
/// <see cref="OverviewOf"/> chooses the failure, and <see cref="LinesOfFirstFailure"/> chooses its form.</para>
/// <para><see cref="PrintEarly"/> runs at most once, on a worker's thread. The workers' threads are joined before <see cref="Print"/> or
/// <see cref="PrintInterrupted"/> is called, so the fields need no lock.</para>
/// <para>If later output pushes "Start here" off the screen, its title and reason are repeated before the summary. That depends on a count
/// of rows, so everything after the failure must go through <see cref="PrintRows"/>. Check a change with <c>FirstFailureTests</c>,
/// <c>GradeScreenTests</c> and <c>GradeTests</c>.</para>
/// </remarks>
/// <param name="catalog">The repository in which to write the <i>picture</i> of a failure, an HTML diagram of its run.</param>
internal sealed class GradeReport(IAnsiConsole console, LabCatalog catalog, GradeRequest request, GradeDetail detail)
{
    private const int WarningsMax = 2;
    private const int VerboseWarningsMax = 5;

    // The rows to reserve at the bottom of the screen for the summary and the shell's prompt.
    private const int RowsAtEnd = 6;

    // Whether the scenarios are tests that the student has written, which give no points.
    private readonly bool _areOwnTests = request.Scenarios is [{ IsMine: true }, ..];

    // The number of trials that each scenario gets unless it ends early.
    private readonly Dictionary<string, int> _plannedTrials =
        request.Scenarios.ToDictionary(scenario => scenario.Name, request.TrialsOf);

    // Says how reports write paths and commands. Without a RepositoryRoot nothing is saved, so a secret seed can't get into any file.
    private readonly ReportDestination _destination =
        request.Submission.InTerminal(catalog) with { RepositoryRoot = request.Secret is null ? catalog.Root : null };

    // The failure that PrintEarly has shown, with its timeline; null if none was shown early.
    private ShownFailure? _earlyFailure;

    // The lines to repeat if they scroll off, with a count of the rows printed since. It has no lines until PrintFailures sets it.
    private Reminder _reminder = new([]);

    /// <summary>Warnings that say how the repository differs from the course's handout, or what the course lacks.</summary>
    public IReadOnlyList<string> Edits { get; init; } = [];

    private bool IsVerbose => detail == GradeDetail.Verbose;

    private bool IsTerminal => console.Profile.Out.IsTerminal;

    /// <summary>Prints a failure while the other trials are still running.</summary>
    /// <param name="replay">Runs a trial again, traced.</param>
    public void PrintEarly(FailedTrial failed, Func<TrialRequest, TrialResult> replay)
    {
        // The scenario is still running, so make a provisional result from this one trial, numbered 0. Blank the report's sentence "N of M
        // trials failed" (Count), because those numbers aren't known yet.
        var test = Scoring.Combine(failed.Scenario, [(0, failed.Result)], request.Submission.Commands);
        _earlyFailure = Explain(ReportOf(test) with { Count = "" }, replay);
        // This saves the picture, saves the trial for a debugger and the next grade, and adds the picture's path and the shrink command to
        // the report. So it must come before Lines.
        _earlyFailure.MarkAsFirstToFix();
        var lines = _earlyFailure.Lines(prefix: "First failure: ", IsVerbose);
        string goesOn = IsTerminal ? "The grade goes on. Press Ctrl-C to stop here." : "The grade goes on, and ends with the whole report.";
        console.PrintAboveBar(["", .. console.Rows(IsTerminal ? lines : Reminder.TitleAndReason(lines)), "", goesOn]);
    }

    /// <summary>Prints the failures that were found before an interruption. It prints no points, because the trials that haven't run could
    /// still change them.</summary>
    public void PrintInterrupted(LabResult result)
    {
        result = WithoutUnwrittenParts(result);
        if (detail != GradeDetail.Quiet)
        {
            PrintText("");
            PrintWarnings();
            // The short form needs no reminder, because only one line follows it.
            if (_earlyFailure is not null && IsTerminal) PrintLines(Shortened(_earlyFailure.Lines(FailureOverview.StartHere)));
            else PrintFailures(result, replay: null);
            RemindIfScrolledOff();
        }

        PrintText($"Interrupted: {result.Tests.Sum(test => test.Trials):N0} trials were run; this is not a grade.");
    }

    /// <summary>Prints the result.</summary>
    /// <param name="replay">Runs a trial again, traced.</param>
    public void Print(LabResult result, Func<TrialRequest, TrialResult> replay)
    {
        result = WithoutUnwrittenParts(result);
        // With --due, the command line doesn't name the lab's parts that were graded, so the summary does.
        var summary = new GradeSummary(result, _areOwnTests) { NamesParts = request.IsOnlyDue };
        if (detail != GradeDetail.Quiet)
        {
            PrintPoints(result);
            PrintWarnings();
            PrintFailures(result, replay);
            PrintAdvice(result);
            foreach (string note in result.Notes) PrintText($"Note: {request.Submission.ToTerminalPaths(PlainText.Line(note))}");
            PrintMissingSandbox(ProcessSandbox.Expected & ~result.Sandbox);
            PrintScenariosEndedEarly(result);
            RemindIfScrolledOff();
        }

        // The normal report is meant to fit one screen, so it gets short lines. --quiet and --verbose get one long line with the times.
        if (detail != GradeDetail.Normal) PrintText(summary.Line());
        else foreach (string line in summary.ShortLines()) PrintText(line);
    }

    // Replaces the optional scenarios whose code is not written yet with a note. The student's own tests have no points either, and so look
    // optional, but they must stay.
    private LabResult WithoutUnwrittenParts(LabResult result) => _areOwnTests ? result : result.WithoutUnwrittenOptional;

    private void PrintPoints(LabResult result)
    {
        var tables = new GradeTables(request.Suite.Suite.Lab, result, _areOwnTests);
        if (IsVerbose)
        {
            console.Write(tables.Scenarios());
            return;
        }

        PrintText("");
        var lines = tables.PartLines();
        foreach (var line in lines) console.Write(line);
        if (lines.Count > 0) PrintText("");
    }

    private void PrintWarnings()
    {
        PrintBlock(WarningLines.FormatShort(request.Submission, IsVerbose ? VerboseWarningsMax : WarningsMax));
        PrintBlock(Edits);
    }

    // Prints the findings that cost no points.
    private void PrintAdvice(LabResult result)
    {
        // The formatter looks up scenarios in the suite, which lacks the student's own tests.
        var suite = request.Suite.Suite with { Scenarios = request.Scenarios };
        var commands = request.Submission.Commands.InTerminal(catalog);
        foreach (var block in new AdviceFormatter(suite, request.SeedOf) { PathFor = _destination.PathFor }.BlocksFor(result.Tests))
            PrintLines(block.WithReplayCommand((scenario, seed) => commands.ReplayTrial(scenario.Name, seed)));
    }

    // To save time, a grade may stop running a scenario that has already lost its points. This says so, and how to run all trials.
    private void PrintScenariosEndedEarly(LabResult result)
    {
        int ended = result.Tests.Count(test => PlannedTrials.HasEndedAsLost(test, _plannedTrials[test.Name]));
        if (!request.EndsLostScenarios || ended == 0) return;
        string count = ended == 1 ? "counts" : "count";
        PrintText($"{Quantity.Count(ended, "failed scenario")} ended early, and {count} as lost. --trials N runs all N.");
    }

    private void PrintBlock(IEnumerable<string> lines)
    {
        string[] all = [.. lines];
        foreach (string line in all) PrintText(line);
        if (all.Length > 0) PrintText("");
    }

    private void PrintMissingSandbox(SandboxFeatures missing)
    {
        if (missing == SandboxFeatures.None) return;
        string text = $"This system lacks parts of the sandbox: {SandboxFeatureNames.Of(missing)}. This matters only if you grade other people's code.";
        foreach (string line in ReportLine.WrapProse(text)) PrintText(line);
    }

    // Groups the failed and inconclusive scenarios by their bug, and picks the failure to fix first. Returns null if there are none.
    private FailureOverview? OverviewOf(LabResult result)
    {
        var tests = result.Tests.Where(test => test.Verdict != TestVerdict.Passed && test.Trials > 0);
        FailureReport[] notPassed = [.. tests.Select(test => _destination.Adapt(ScenarioOf(test.Name), ReportOf(test)))];
        if (notPassed.Length == 0) return null;
        // Begin with the early failure if its scenario didn't pass. Otherwise begin with the bug that the report files put first.
        int earlyIndex = Array.FindIndex(notPassed, report => report.Scenario == _earlyFailure?.Report.Scenario);
        if (_earlyFailure is null || earlyIndex < 0)
        {
            string first = BugOrder.ListBugs(result.Tests)[0].Test.Name;
            return new FailureOverview(notPassed) { First = notPassed.First(report => report.Scenario == first) };
        }

        // A scenario may have failed in several ways. Group it by the trial that the student has already seen, but with the final count of
        // failed trials.
        notPassed[earlyIndex] = _earlyFailure.Report with { Count = notPassed[earlyIndex].Count };
        return new FailureOverview(notPassed) { First = notPassed[earlyIndex] };
    }

    // If 'replay' is null, no trial is run again, so the reports made here have no timeline of events.
    private void PrintFailures(LabResult result, Func<TrialRequest, TrialResult>? replay)
    {
        // Scenarios that passed in spite of a few failures come first, so that the failure to fix is nearer to the end of the output.
        foreach (var test in result.Tests.Where(test => test.Verdict == TestVerdict.Passed && test.Failures.Count > 0))
            PrintText($"{test.Name.Replace('_', ' ')} ({test.Part}): {DescribeRate(test)}: {ReportOf(test).Headline}");
        if (OverviewOf(result) is not { } overview) return;
        var first = LinesOfFirstFailure(TestOf(overview.First, result), replay);
        _reminder = new Reminder(Shortened(first));
        PrintLines(first);
        // The first group holds the first failure itself, and the scenarios that fail because of the same bug.
        if (IsVerbose) PrintCountWithSameBug(overview.GroupByBug()[0].Length - 1);
        PrintText("");
        if (IsVerbose) PrintOtherBugs(overview, result, replay);
        else if (overview.DescribeOthers() is [_, ..] others) PrintBlock(others.Prepend("Then:").Select(console.Wrap));
    }

    // Returns the full report of the failure to fix first, or only its short form if a terminal has already shown it early. The overview's
    // reports have no timelines, so this either replays a trial or takes the timeline from _earlyFailure.
    private List<ReportLine> LinesOfFirstFailure(TestResult test, Func<TrialRequest, TrialResult>? replay)
    {
        if (_earlyFailure is null || _earlyFailure.Report.Scenario != test.Name)
        {
            var shown = Explain(ReportOf(test), replay);
            shown.MarkAsFirstToFix();
            return shown.Lines(FailureOverview.StartHere, IsVerbose);
        }

        var lines = _earlyFailure.Lines(prefix: FailureOverview.StartHere, IsVerbose, count: DescribeRate(test));
        return IsTerminal ? Shortened(lines, $"{DescribeRate(test)}. ") : lines;
    }

    private static List<ReportLine> Shortened(List<ReportLine> report, string rate = "") =>
        [.. Reminder.TitleAndReason(report), new("  ", $"{rate}Its whole report is above.")];

    // The reason of the first failure must still be visible when the command ends.
    private void RemindIfScrolledOff()
    {
        if (IsTerminal && _reminder.ScrollsOff(console, RowsAtEnd)) PrintLines(_reminder.Lines);
    }

    private void PrintOtherBugs(FailureOverview overview, LabResult result, Func<TrialRequest, TrialResult>? replay)
    {
        foreach (var (index, sameBug) in overview.OtherBugs().Index())
        {
            // Only the first few bugs are replayed for a timeline. The "+ 1" counts the first bug, which has already been printed.
            bool getsTimeline = index + 1 < FailureGroup.ExplainedMax;
            var shown = Explain(ReportOf(TestOf(sameBug.First(), result)), getsTimeline ? replay : null);
            PrintLines(shown.Lines(prefix: "Then: ", IsVerbose));
            PrintCountWithSameBug(sameBug.Count() - 1);
            PrintText("");
        }
    }

    private void PrintCountWithSameBug(int others)
    {
        if (others > 0) PrintText($"  the same in {Quantity.Count(others, "other scenario")}");
    }

    // Replays the failed trial with tracing, to add a timeline of events to its report. The replay is skipped if 'replay' is null, or if
    // the events could explain nothing, as after a hang.
    private ShownFailure Explain(FailureReport graded, Func<TrialRequest, TrialResult>? replay)
    {
        var trial = TrialRequest.ForReport(graded.Scenario, graded.Seed);
        return ShownFailure.Of(ScenarioOf(graded.Scenario), graded, replay is null ? null : () => replay(trial), _destination);
    }

    private static TestResult TestOf(FailureReport report, LabResult result) => result.Tests.First(test => test.Name == report.Scenario);

    private Scenario ScenarioOf(string name) => request.Scenarios.First(scenario => scenario.Name == name);

    // Creates the report, without a timeline, of the failed trial that represents a scenario.
    private FailureReport ReportOf(TestResult test) =>
        FailureExplainer.ReportOn(request.Suite.Suite, test, BugOrder.FailureOf(test)) with { Count = DescribeRate(test) };

    // A line is a logical line of text, and a row is one piece of it after wrapping to the terminal's width.
    private void PrintText(string line) => PrintRows(console.Wrap(line).Split(Environment.NewLine));

    private void PrintLines(IEnumerable<ReportLine> lines) => PrintRows(console.Rows(lines));

    private void PrintRows(IEnumerable<string> rows)
    {
        foreach (string row in rows)
        {
            console.PrintWrapped(row);
            // The terminal wraps a row that is wider than its window.
            _reminder.AddRows(1 + ((row.Length - 1) / Math.Max(1, console.Profile.Width)));
        }
    }

    // A trial is "not checked" if it neither passed nor failed. A scenario's tolerance lets it pass in spite of a few bad trials.
    private string DescribeRate(TestResult test)
    {
        string rate = test.Failed == 0
            ? $"{test.Inconclusive:N0} of {test.Trials:N0} trials were not checked"
            : $"{test.Failed:N0} of {test.Trials:N0} trials failed";
        if (test.Verdict == TestVerdict.Passed) rate += "; within its tolerance";
        int left = _plannedTrials[test.Name] - test.Trials;
        if (left == 1) return $"{rate} (the other one was not run)";
        return left == 0 ? rate : $"{rate} (the other {left:N0} were not run)";
    }
}
