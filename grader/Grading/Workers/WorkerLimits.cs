using Labs.Simulation;

namespace Labs.Grader.Grading;

/// <summary>The limits at which the grader kills a trial.</summary>
/// <param name="Time">The processor time, which is also the limit for waiting without using any.</param>
/// <param name="Memory">The heap's size, in bytes.</param>
internal sealed record WorkerLimits(TimeSpan Time, long Memory)
{
    /// <summary>The default heap size, with which the whole process stays below 512 MB.</summary>
    public const long DefaultMemory = 400L * 1024 * 1024;

    public static readonly TimeSpan DefaultTime = TimeLimits.Trial;

    public static readonly WorkerLimits Default = new(DefaultTime, DefaultMemory);

    /// <summary>The time limit for all trials of a submission together.</summary>
    public TimeSpan TotalTime { get; init; } = TimeBudget.Unlimited;

    /// <summary>Twice these limits, for the retry of a trial that was killed at a limit.</summary>
    public WorkerLimits Twice => new(Time * 2, Memory * 2);
}
