using Labs.Simulation;

namespace Labs.Grader.Grading;

/// <summary>The limits of time and memory at which the grader kills the worker process that runs a trial.</summary>
/// <param name="Time">The processor time of one trial. The same limit applies to the wall-clock time for which a trial may stay
/// idle.</param>
/// <param name="Memory">The size of the worker's heap, in bytes.</param>
internal sealed record WorkerLimits(TimeSpan Time, long Memory)
{
    /// <summary>The default heap size, with which the whole process stays below 512 MB.</summary>
    public const long DefaultMemory = 400L * 1024 * 1024;

    public static readonly TimeSpan DefaultTime = TimeLimits.Trial;

    public static readonly WorkerLimits Default = new(DefaultTime, DefaultMemory);

    /// <summary>The time limit for all trials of a submission together.</summary>
    public TimeSpan TotalTime { get; init; } = TimeBudget.Unlimited;

    /// <summary>Twice the limits of one trial, for the retry of a trial that was killed.</summary>
    /// <remarks><see cref="TotalTime"/> is not copied. A retry is charged to the same budget as the first run.</remarks>
    public WorkerLimits Twice => new(Time * 2, Memory * 2);
}
