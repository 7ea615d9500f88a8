using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Runs a trial in two processes: as it was graded, and traced. The results must be the same.</summary>
internal static class TrialReplay
{
    /// <summary>Runs both requests at the same time.</summary>
    /// <param name="asTraced">The same trial, with all that a report needs.</param>
    /// <returns>The two results. A trial that was killed at a limit has no events, so then both are that of the first request.</returns>
    public static (TrialResult Graded, TrialResult Traced) Run(
        WorkerJob job, TrialRequest asGraded, TrialRequest asTraced, CancellationToken cancel)
    {
        using var pool = new WorkerPool(size: 2, WorkerLimits.Default);
        TrialResult[] first = [.. pool.RunInOrder(job, [asGraded, asTraced], cancel)];
        cancel.ThrowIfCancellationRequested();

        // A retry may use twice the memory, so these run one after the other.
        var graded = pool.Retries.RetryIfKilled(first[0], job, asGraded, cancel);
        var traced = KilledOrDied.Is(graded) ? graded : pool.Retries.RecordLessIfOverLimit(first[1], job, asTraced, cancel);
        return (graded, traced);
    }
}
