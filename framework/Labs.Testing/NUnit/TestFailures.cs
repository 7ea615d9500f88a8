using Labs.Simulation;
using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace Labs.Testing;

/// <summary>Decides how much to say about each failed test in a run of <c>dotnet test</c>, and sets the tests' results.</summary>
/// <remarks>
/// <para>One bug often fails dozens of scenarios. A <i>full</i> report reruns the trial with tracing, and draws a <i>picture</i> (an HTML
/// diagram), which takes time and fills the screen. So only the first failure with each cause gets a full report, up to a limit. The other
/// tests get a short message.</para>
/// <para>To recognize equal causes without a rerun, each failure first gets a <i>brief</i> report, made from the original run alone. A
/// report is <i>unwritten</i> if it only shows that the student hasn't written some code yet.</para>
/// <para>One failure is the <i>first to fix</i>, to which the run's summary points. <see cref="FailureOverview"/> picks it, usually from
/// the lab's earliest failing part. A failure that is added later can take its place.</para>
/// </remarks>
/// <param name="place">Says how reports write paths and commands, and where they save their files.</param>
internal sealed class TestFailures(ReportDestination place, LimitedReplay replay)
{
    // One bug can break many of the lab's rules, and so look like many causes. Without a limit, the student would wait for a rerun of each.
    // The limit doesn't apply to unwritten code, which needs no rerun, or to the failure to fix first.
    private const int FullReportsMax = 4;

    // Both lists hold brief reports, so that their items can be compared. The first has every failure, and the second only those whose test
    // also got a full report.
    private readonly List<FailureReport> _allFailures = [];
    private readonly List<FailureReport> _reportedInFull = [];

    /// <summary>The full report of the failure to fix first; null if no test has failed.</summary>
    public FailureReport? First { get; private set; }

    /// <summary>The brief report of each failed scenario.</summary>
    public IReadOnlyList<FailureReport> All => _allFailures;

    /// <summary>Fails a test with the given report as its message, without a rerun, and without recording the failure.</summary>
    public static void Fail(TestResult test, FailureReport report) =>
        test.SetResult(ResultState.Failure, MessageOf(new ReportLayout(report).Lines()), StackTraceOf(report, clue: null));

    /// <summary>Returns a few lines for the summary about the failures other than <see cref="First"/>.</summary>
    public List<ReportLine> DescribeOthers() => First is null
        ? []
        : new FailureOverview(_allFailures) { First = _allFailures.First(brief => brief.Scenario == First.Scenario) }.OtherLines();

    /// <summary>Fails the test of a scenario that couldn't run, because a class that it needs from the submission is missing or
    /// unusable.</summary>
    public void Add(Scenario scenario, SubjectException error, TestResult test)
    {
        var violation = new Violation(error.Message);
        if (error.IsUnwritten)
            violation = violation with { Topic = ViolationTopic.MissingClass };
        // A report is made from a trial's result. No trial has run, so make up a result.
        var report =
            FailureReport.Of(scenario, TrialResult.WithoutRun(seed: 0, Failure.Of(FailureKind.Exception, violation, TimeSpan.Zero)));
        if (IsFirstToFix(report))
            First = report;
        _allFailures.Add(report);
        _reportedInFull.Add(report);
        test.SetResult(ResultState.Failure, error.Message);
    }

    /// <summary>Records a scenario whose trials didn't pass, and gives its test either a full report or a short message.</summary>
    public void Add(FailedTest failed, TestResult test)
    {
        var brief = failed.Report() with { PathFor = place.PathFor };
        _allFailures.Add(brief);
        var sameCause = _reportedInFull.Find(earlier => HaveSameCause(earlier, brief));
        bool hasRoom = brief.IsUnwritten || _reportedInFull.Count(earlier => !earlier.IsUnwritten) < FullReportsMax;
        if (sameCause is null && (hasRoom || IsFirstToFix(brief)))
            ReportInFull(failed, brief, test);
        else
            ReportInShort(failed, brief, sameCause, test);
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
        // Wrap only the lines that begin with a label or a time, whose Head (the prefix before the text) is longer than two columns. The
        // failure's reason has a Head of two spaces. It must stay on one line, because editors show that line in their lists of tests.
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
    private bool IsFirstToFix(FailureReport brief) =>
        new FailureOverview([.. _reportedInFull, brief]).First.Scenario == brief.Scenario;

    // sameCause is the earlier failure with the same cause. It is null if the cause is new, but the limit of full reports has been reached.
    private void ReportInShort(FailedTest failed, FailureReport brief, FailureReport? sameCause, TestResult test)
    {
        // Save the trial even without a full report, so that the student can debug this test.
        ShownFailure.Of(failed.Scenario, brief, replay: null, place).SaveForDebugger(picture: null, isLast: false);
        if (sameCause is null)
            test.SetResult(ResultState.Failure, MessageOf([new("", brief.Headline), new("", "Run this test alone for its whole report.")]));
        else if (brief.IsUnwritten)
            test.SetResult(ResultState.Ignored, $"Needs {CodePlace.In(brief.Details)?.Method ?? "missing code"}.");
        else
            test.SetResult(ResultState.Failure, ReferenceTo(sameCause));
    }

    private void ReportInFull(FailedTest failed, FailureReport brief, TestResult test)
    {
        // failed.Shown is the trial picked for the report. ShownFailure.Of reruns it if a trace could explain anything.
        var shown = ShownFailure.Of(failed.Scenario, brief, () => replay.Run(failed.Scenario, failed.Shown), place);
        bool isFirstToFix = IsFirstToFix(brief);
        string? picture = shown.SavePicture();
        // Commands such as `labs shrink` act on the failure that was saved with isLast, unless they are given a scenario.
        shown.SaveForDebugger(picture, isLast: isFirstToFix);
        if (picture is not null)
            TestContext.AddTestAttachment(Path.Combine(place.RepositoryRoot!, picture), "The run as a picture");
        test.SetResult(ResultState.Failure, MessageOf(shown.Lines()), StackTraceOf(shown.Report, shown.ClueLine()));
        _reportedInFull.Add(brief);
        if (isFirstToFix)
            First = shown.Report with { ShrinkCommand = shown.ShrinkCommand };
    }
}
