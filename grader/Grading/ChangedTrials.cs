using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Tells <c>grade --verify</c> which scenarios of an old result file may run differently in this release of Labs.</summary>
/// <remarks>Verifying a result reruns its trials, and expects the same counts and trace hashes. But a release may edit a scenario, or
/// change a rule or a limit, and the same seed then gives another run. For such a scenario, <see cref="ReleaseDifferences"/> compares only
/// the verdict. That is a weaker check, so keep each condition here as narrow as possible.</remarks>
/// <param name="release">The release that wrote the file, such as <c>1.6.0</c>.</param>
/// <param name="suite">The lab's scenarios and rules as they are today.</param>
internal sealed class ChangedTrials(string release, Suite suite)
{
    /// <summary>Whether a scenario's seeds may give other runs today, so that only its verdict can be compared.</summary>
    /// <param name="stored">The scenario's result in the file.</param>
    /// <param name="now">Its result in today's rerun.</param>
    public bool MayDiffer(TestResult stored, TestResult now) =>
        HasScenarioChanged(stored)
        || HasRepairedLinksLater(now)
        || HasLongerLoop(stored, release)
        || MayBreakLoosenedRule(stored, release, suite.Rules);

    /// <summary>Whether the file's release may have stopped the scenario early, at a point where this release would go on.</summary>
    /// <remarks>Today, a scenario stops early for its failures only once it has lost its points. Before 1.16.0, a student's own grade could
    /// stop after three failed trials, even if the scenario tolerated that many. To match such a file, the rerun must have only those three
    /// trials.</remarks>
    public bool MayHaveEndedByOldRule(TestResult stored) =>
        Release.IsBefore(release, "1.16.0") && stored is { Verdict: TestVerdict.Failed, Trials: 3, Failed: 3 };

    /// <summary>Whether a stored trial may have failed by breaking a rule of the lab whose check has been relaxed since.</summary>
    /// <remarks>A result lists only a scenario's first failures. If it counts more than it lists, the others may have broken any
    /// rule.</remarks>
    internal static bool MayBreakLoosenedRule(TestResult stored, string release, IEnumerable<Rule> rules) => rules
        .Where(rule => Release.IsBefore(release, rule.LoosenedIn))
        .Any(rule => stored.Failed > stored.Failures.Count || stored.Failures.Any(failure => failure.Rule == rule.Id));

    /// <summary>Whether a stored trial had an endless loop, which its release let run for longer than this release does.</summary>
    internal static bool HasLongerLoop(TestResult stored, string release) =>
        Release.IsBefore(release, Release.SameLoopLimitsSince)
        && stored.Failures.Any(failure => failure.Kind == FailureReport.KindName(FailureKind.BusyLoop));

    // DrawnSince is the oldest release in which the scenario's seeds give today's trials. It is null if the scenario has never changed.
    private bool HasScenarioChanged(TestResult stored) => Release.IsBefore(release, suite.Find(stored.Name)?.DrawnSince);

    // A stress test repairs its faulty network links ahead of time if the nodes do much work without answering a client. Older releases
    // repaired the links later. A result file doesn't record such a repair, so only today's run can show it.
    private bool HasRepairedLinksLater(TestResult now) =>
        now.HasRepairedLinksEarly && Release.IsBefore(release, Release.SameLinkRepairsSince);
}
