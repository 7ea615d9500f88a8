using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Replays a trial twice, in separate processes: untraced, as a grade runs it, and traced, to get its events.</summary>
/// <remarks>Tracing must not change a run, but it can, for example if the student's logging has side effects. With both results, the caller
/// can report the verdict of the untraced run, and check that the events belong to the same run.</remarks>
internal static class TrialReplay
{
    /// <summary>Runs both requests at the same time.</summary>
    /// <param name="asTraced">The same trial, with the options that record everything a report needs.</param>
    /// <returns>The two results. If the untraced run was killed at a limit or its process died, there are no events to show, and its result
    /// is returned twice.</returns>
    public static (TrialResult Graded, TrialResult Traced) Run(
        WorkerJob job, TrialRequest asGraded, TrialRequest asTraced, CancellationToken cancel)
    {
        using var pool = new WorkerPool(size: 2, WorkerLimits.Default);
        TrialResult[] firstRuns = [.. pool.RunInOrder(job, [asGraded, asTraced], cancel)];
        cancel.ThrowIfCancellationRequested();

        // A run that was killed at a limit may get a retry. The graded run's retry may use twice the memory, so the retries don't run in
        // parallel. The traced run's retry keeps its limits, and records less instead.
        var graded = pool.Retries.RetryIfKilled(firstRuns[0], job, asGraded, cancel);
        var traced = AbortedTrials.IsAborted(graded) ? graded : pool.Retries.RecordLessIfOverLimit(firstRuns[1], job, asTraced, cancel);
        return (graded, traced);
    }
}
