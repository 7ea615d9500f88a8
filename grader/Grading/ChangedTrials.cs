using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Tells which scenarios of a result file may run different trials today than in the release that wrote the file.</summary>
/// <param name="release">The file's release.</param>
internal sealed class ChangedTrials(string release, Suite suite)
{
    /// <summary>Whether a scenario's seeds may give other runs today, so that only its verdict can be compared.</summary>
    public bool MayDiffer(TestResult stored, TestResult now) =>
        HasScenarioChanged(stored)
        || HasRepairedLinksLater(now)
        || HasLongerLoop(stored, release)
        || MayBreakLoosenedRule(stored, release, suite.Rules);

    /// <summary>Before 1.16.0, a student's own grade could end a scenario after three failed trials, even if it tolerates them.</summary>
    public bool MayHaveEndedByOldRule(TestResult stored) =>
        Release.IsBefore(release, "1.16.0") && stored is { Verdict: TestVerdict.Failed, Trials: 3, Failed: 3 };

    /// <summary>Whether a release may have failed a trial of this scenario at a check that is more patient in this one.</summary>
    /// <remarks>A result lists only the first failures, so each later one may have broken any rule.</remarks>
    internal static bool MayBreakLoosenedRule(TestResult stored, string release, IEnumerable<Rule> rules) => rules
        .Where(rule => Release.IsBefore(release, rule.LoosenedIn))
        .Any(rule => stored.Failed > stored.Failures.Count || stored.Failures.Any(failure => failure.Rule == rule.Id));

    /// <summary>Whether a release has stopped an endless loop of this scenario later than this one does.</summary>
    internal static bool HasLongerLoop(TestResult stored, string release) =>
        Release.IsBefore(release, Release.SameLoopLimitsSince)
        && stored.Failures.Any(failure => failure.Kind == FailureReport.Word(FailureKind.BusyLoop));

    // DrawnSince is the release since which the scenario's seeds give today's trials.
    private bool HasScenarioChanged(TestResult stored) => Release.IsBefore(release, suite.Find(stored.Name)?.DrawnSince);

    // Some searches repair their bad links earlier than they did in older releases. Only today's run shows whether this is one of them.
    private bool HasRepairedLinksLater(TestResult now) =>
        now.HasRepairedLinksEarly && Release.IsBefore(release, Release.SameLinkRepairsSince);
}
