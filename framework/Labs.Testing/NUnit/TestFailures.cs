using Labs.Simulation;
using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace Labs.Testing;

/// <summary>The failures of one <c>dotnet test</c>. Each bug gets one report, one replay and one picture.</summary>
internal sealed class TestFailures(ReportPlace place, LimitedReplay replay)
{
    // One bug can break many rules, and each replay makes the student wait.
    private const int ReportsMax = 4;

    // These reports are brief, which means made without a replay, so that all of them can be compared. The first list has each
    // failure, and the second only those whose test got a whole report.
    private readonly List<FailureReport> _allFailures = [];
    private readonly List<FailureReport> _reportedInFull = [];

    /// <summary>The whole report of the failure to fix first; null if no test has failed.</summary>
    public FailureReport? First { get; private set; }

    /// <summary>The report of an untraced run for each failed scenario.</summary>
    public IReadOnlyList<FailureReport> All => _allFailures;

    /// <summary>Fails a test with the whole report of an untraced run.</summary>
    public static void Fail(TestResult test, FailureReport report) =>
        test.SetResult(ResultState.Failure, MessageOf(new ReportLayout(report).Lines()), StackTraceOf(report, clue: null));

    /// <summary>Returns a few lines about the failures other than the first.</summary>
    public List<ReportLine> Others() => First is null
        ? []
        : new FailureOverview(_allFailures) { First = _allFailures.First(brief => brief.Scenario == First.Scenario) }.OtherLines();

    /// <summary>Fails the test of a scenario that lacks a usable class of the submission.</summary>
    public void Add(Scenario scenario, SubjectException error, TestResult test)
    {
        var violation = new Violation(error.Message);
        if (error.IsUnwritten)
            violation = violation with { Topic = ViolationTopic.MissingClass };
        var report = FailureReport.Of(scenario, TrialResult.WithoutRun(0, Failure.Of(FailureKind.Exception, violation, TimeSpan.Zero)));
        if (IsFirstToFix(report))
            First = report;
        _allFailures.Add(report);
        _reportedInFull.Add(report);
        test.SetResult(ResultState.Failure, error.Message);
    }

    /// <summary>Gives a test its whole report, or a short message if an earlier report is enough.</summary>
    public void Add(FailedTest failed, TestResult test)
    {
        var brief = failed.Report() with { PathFor = place.PathFor };
        _allFailures.Add(brief);
        var alike = _reportedInFull.Find(earlier => HaveSameCause(earlier, brief));
        bool hasRoom = brief.IsUnwritten || _reportedInFull.Count(earlier => !earlier.IsUnwritten) < ReportsMax;
        if (alike is null && (hasRoom || IsFirstToFix(brief)))
            ReportInFull(failed, brief, test);
        else
            ReportInShort(failed, brief, alike, test);
    }

    // Any message takes a row or two in a terminal, and dozens of them would push the report far up. The summary counts these tests.
    private static string ReferenceTo(FailureReport alike) => RunNotes.IsOnlyPrinted ? "" : $"Fails like {alike.Scenario}.";

    private static bool HaveSameCause(FailureReport one, FailureReport other) =>
        one.IsUnwritten ? one.Reason == other.Reason : FailureOverview.AreAlike(one, other);

    private static string MessageOf(List<ReportLine> lines)
    {
        // This logger has used most of the first row for the test's name.
        if (RunNotes.HasTerminalLogger)
            return string.Join('\n', lines.SelectMany(LoggerRows.Of).Prepend(""));
        // The reason stays one line, because editors show it in their lists. Its head is two spaces; a label or a time is longer.
        return string.Join('\n', lines.SelectMany(line => line.Head.Length > 2 ? line.Wrap(LoggerRows.Width) : [line.ToString()]));
    }

    // Editors jump to the frames of this text. Without an exception, they get an invented frame for the line that likely has the bug.
    private static string? StackTraceOf(FailureReport report, SourceLine? clue)
    {
        if (CodePlace.In(report.Details) is not null)
            return string.Join('\n', report.Details.Split('\n').Where(StudentFrames.Has));
        return clue is null ? null : $"   at Clue.WasSeenHere() in {clue.File}:line {clue.Line}";
    }

    // The overview decides the order, so that the summary and the tests agree on it.
    private bool IsFirstToFix(FailureReport brief) =>
        new FailureOverview([.. _reportedInFull, brief]).First.Scenario == brief.Scenario;

    // alike is the earlier failure with the same cause; null if there is none, and the test only came after ReportsMax others.
    private void ReportInShort(FailedTest failed, FailureReport brief, FailureReport? alike, TestResult test)
    {
        // This writes the file from which a debugger takes the trial.
        ShownFailure.Of(failed.Scenario, brief, replay: null, place).Keep(picture: null, isLast: false);
        if (alike is null)
            test.SetResult(ResultState.Failure, MessageOf([new("", brief.Headline), new("", "Run this test alone for its whole report.")]));
        else if (brief.IsUnwritten)
            test.SetResult(ResultState.Ignored, $"Needs {CodePlace.In(brief.Details)?.Method ?? "missing code"}.");
        else
            test.SetResult(ResultState.Failure, ReferenceTo(alike));
    }

    private void ReportInFull(FailedTest failed, FailureReport brief, TestResult test)
    {
        var shown = ShownFailure.Of(failed.Scenario, brief, () => replay.Run(failed.Scenario, failed.Shown), place);
        bool isFirstToFix = IsFirstToFix(brief);
        string? picture = shown.Draw();
        shown.Keep(picture, isLast: isFirstToFix);
        if (picture is not null)
            TestContext.AddTestAttachment(Path.Combine(place.Root!, picture), "The run as a picture");
        test.SetResult(ResultState.Failure, MessageOf(shown.Lines()), StackTraceOf(shown.Report, shown.ClueLine()));
        _reportedInFull.Add(brief);
        if (isFirstToFix)
            First = shown.Report with { ShrinkCommand = shown.ShrinkCommand };
    }
}
