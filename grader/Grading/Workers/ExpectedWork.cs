using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Decides whether a command gets the workers that start more slowly, but run each trial faster.</summary>
/// <remarks>The two kinds of worker have different stack traces, which a submission can see. So the choice depends neither on the
/// number of jobs nor on a measured time.</remarks>
internal static class ExpectedWork
{
    // After this much of a lab's stated time, two workers have made up for their slower start.
    private static readonly TimeSpan LongRun = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan UsualTrialCost = TimeSpan.FromMilliseconds(6);

    /// <summary>Whether this many trials of a lab take long enough for those workers.</summary>
    public static bool IsLong(Lab lab, int trials) => trials >= LongRun / (lab.TrialCost ?? UsualTrialCost);
}
