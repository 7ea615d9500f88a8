using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Decides whether a command has enough trials to justify worker processes that start slowly, but run each trial faster.</summary>
/// <remarks>Those workers compile .NET's base library anew instead of using its precompiled code (see <see cref="WorkerProcess"/>). That
/// changes stack traces, which a submission can observe. A grade must be repeatable on any machine, so the choice must depend neither on
/// the number of workers nor on a measured time.</remarks>
internal static class WorkerWarmUp
{
    // The processor time of all trials together above which the faster trials make up for the slower start. It assumes two workers.
    private static readonly TimeSpan BreakEvenTime = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan DefaultTrialCost = TimeSpan.FromMilliseconds(6);

    /// <summary>Whether the slow start pays off for this many trials, judging by the lab's <see cref="Lab.TrialCost"/>.</summary>
    /// <remarks>That cost is not measured here. It is the reference solution's mean time for a trial, from <c>lab.json</c>.</remarks>
    public static bool PaysOff(Lab lab, int trials) => trials >= BreakEvenTime / (lab.TrialCost ?? DefaultTrialCost);
}
