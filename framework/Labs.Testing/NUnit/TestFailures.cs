using Labs.Simulation;
using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace Labs.Testing;

/// <summary>Decides how much to say about each failed test in a run of <c>dotnet test</c>, and sets the tests' results.</summary>
/// <remarks>
/// <para>One bug often fails dozens of scenarios. A <i>full</i> report reruns the trial with tracing and draws an HTML diagram, which takes
/// time and fills the screen. So each failure goes through these steps:</para>
/// <list type="number">
/// <item>Make a cheap, <i>untraced</i> report from the original run, just to compare causes.</item>
/// <item>If a failure with the same cause already has a full report, give the test a short message, such as "Fails like X."</item>
/// <item>Otherwise give it a full report, or just its headline if the limit of full reports has been reached.</item>
/// </list>
/// <para>The run's summary points to one failure as the <i>first to fix</i>, usually from the lab's earliest failing part. It needs a full
/// report, so it is exempt from the limit. A later failure can take its place. Check an edit with <c>RunOutputTests</c> and
/// <c>ScenarioTests</c>.</para>
/// </remarks>
/// <param name="place">Says how reports write paths and commands, and where they save their files.</param>
internal sealed class TestFailures(ReportDestination place, LimitedReplay replay)
{
    // One bug can break many of the lab's rules, and so look like many causes. Without a limit, the student would wait for a rerun of each.
    // A failure that only shows that code isn't written yet (IsUnwritten) needs no rerun, so it doesn't count toward the limit.
    private const int FullReportsMax = 4;

    // Both lists hold untraced reports, so that their items can be compared. The first has every failure, and the second only those whose
    // test also got a full report.
    private readonly List<FailureReport> _allFailures = [];
    private readonly List<FailureReport> _reportedInFull = [];

    /// <summary>The full report of the failure to fix first; null if no test has failed.</summary>
    public FailureReport? First { get; private set; }

    /// <summary>The untraced report of each failed scenario.</summary>
    public IReadOnlyList<FailureReport> All => _allFailures;

    /// <summary>Fails a test under a debugger, where the report is already made and there is no summary for which to record it.</summary>
    public static void Fail(TestResult test, FailureReport report) =>
        test.SetResult(ResultState.Failure, MessageOf(new ReportLayout(report).Lines()), StackTraceOf(report, clue: null));

    /// <summary>Returns a few lines for the summary about the failures other than <see cref="First"/>.</summary>
    public List<ReportLine> DescribeOthers() => First is null
        ? []
        : new FailureOverview(_allFailures) { First = _allFailures.First(untraced => untraced.Scenario == First.Scenario) }.OtherLines();

    /// <summary>Fails the test of a scenario that couldn't run, because a class that it needs from the submission is missing or
    /// unusable.</summary>
    public void Add(Scenario scenario, SubjectException error, TestResult test)
    {
        // A report is made from a trial's result. No trial has run, so make up a result.
        var failure = Failure.Of(FailureKind.Exception, error.Violation, TimeSpan.Zero);
        var report = FailureReport.Of(scenario, TrialResult.WithoutRun(seed: 0, failure));
        if (IsFirstToFix(report))
            First = report;
        _allFailures.Add(report);
        _reportedInFull.Add(report);
        test.SetResult(ResultState.Failure, error.Message);
    }

    /// <summary>Records a scenario whose trials didn't pass, and gives its test either a full report or a short message.</summary>
    public void Add(FailedTest failed, TestResult test)
    {
        var untraced = failed.Report() with { PathFor = place.PathFor };
        _allFailures.Add(untraced);
        var sameCause = _reportedInFull.Find(earlier => HaveSameCause(earlier, untraced));
        bool hasRoom = untraced.IsUnwritten || _reportedInFull.Count(earlier => !earlier.IsUnwritten) < FullReportsMax;
        if (sameCause is null && (hasRoom || IsFirstToFix(untraced)))
            ReportInFull(failed, untraced, test);
        else
            ReportShortMessage(failed, untraced, sameCause, test);
    }

    // The message of a test whose cause has been reported already. It is empty if the results go only to a console, where dozens of such
    // messages would push the full report off the screen. The summary still counts these tests.
    private static string ReferenceTo(FailureReport sameCause) => TestRunOutput.IsOnlyPrinted ? "" : $"Fails like {sameCause.Scenario}.";

    private static bool HaveSameCause(FailureReport one, FailureReport other) =>
        one.IsUnwritten ? one.Reason == other.Reason : FailureOverview.AreAlike(one, other);

    private static string MessageOf(List<ReportLine> lines)
    {
        // The terminal logger has already used most of the first row for the test's name, so begin on a new row.
        if (TestRunOutput.HasTerminalLogger)
            return string.Join('\n', lines.SelectMany(LoggerRows.WrapLine).Prepend(""));
        // Wrap only the lines whose prefix (Head) is a label or a time, and so is longer than a plain indent of two spaces. The failure's
        // reason has just that indent. It must stay on one line, because editors show that line in their lists of tests.
        return string.Join('\n', lines.SelectMany(line => line.Head.Length > 2 ? line.Wrap(LoggerRows.Width) : [line.ToString()]));
    }

    // Editors turn the frames of a test's stack trace into links. If Details is a stack trace with a line of the student's code, which
    // CodePlace.In finds, keep only the student's frames. Otherwise, invent a frame for the clue, the line that most likely has the bug.
    private static string? StackTraceOf(FailureReport report, SourceLine? clue)
    {
        if (CodePlace.In(report.Details) is not null)
            return string.Join('\n', report.Details.Split('\n').Where(StudentFrames.IsStudentFrame));
        return clue is null ? null : $"   at Clue.WasSeenHere() in {clue.File}:line {clue.Line}";
    }

    // Whether a new failure outranks those reported in full so far. FailureOverview decides, so that the summary and the tests agree.
    private bool IsFirstToFix(FailureReport untraced) =>
        new FailureOverview([.. _reportedInFull, untraced]).First.Scenario == untraced.Scenario;

    // sameCause is the earlier failure with the same cause. It is null if the cause is new, but the limit of full reports has been reached.
    // Missing code fails only the first test that needs it. The other tests are marked as ignored, so that one missing method counts as one
    // failure.
    private void ReportShortMessage(FailedTest failed, FailureReport untraced, FailureReport? sameCause, TestResult test)
    {
        // Save the trial even without a full report, so that the student can debug this test.
        ShownFailure.Of(failed.Scenario, untraced, replay: null, place).SaveForDebugger(picture: null, isLast: false);
        if (sameCause is null)
            test.SetResult(
                ResultState.Failure, MessageOf([new("", untraced.Headline), new("", "Run this test alone for its whole report.")]));
        else if (untraced.IsUnwritten)
            test.SetResult(ResultState.Ignored, $"Needs {CodePlace.In(untraced.Details)?.Method ?? "missing code"}.");
        else
            test.SetResult(ResultState.Failure, ReferenceTo(sameCause));
    }

    private void ReportInFull(FailedTest failed, FailureReport untraced, TestResult test)
    {
        // Rerun the trial that was picked for the report (failed.Shown), if a trace could explain anything.
        var explained = ShownFailure.Of(failed.Scenario, untraced, () => replay.Run(failed.Scenario, failed.Shown), place);
        bool isFirstToFix = IsFirstToFix(untraced);
        string? picture = explained.SavePicture();
        // Without a scenario, commands such as `labs shrink` act on the "last" failure. Make that the failure to which the summary points.
        explained.SaveForDebugger(picture, isLast: isFirstToFix);
        if (picture is not null)
            TestContext.AddTestAttachment(Path.Combine(place.RepositoryRoot!, picture), "The run as a picture");
        test.SetResult(ResultState.Failure, MessageOf(explained.Lines()), StackTraceOf(explained.Report, explained.ClueLine()));
        _reportedInFull.Add(untraced);
        if (isFirstToFix)
            First = explained.Report with { ShrinkCommand = explained.ShrinkCommand };
    }
}
