using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Runs the trials of <c>labs search</c> in parallel worker processes, until a result ends the search.</summary>
/// <remarks>The failure that is found must not depend on the number of workers or on their speed. So trials are numbered as they are handed
/// out. After a failure, no more are handed out, but those under way are finished, and the failure with the lowest number wins.</remarks>
/// <param name="job">The compiled submission and the lab's suite.</param>
/// <param name="jobs">The number of workers.</param>
/// <param name="isLong">Whether the search is long enough to pay for workers that start more slowly, but run faster.</param>
/// <param name="end">Canceled when the time is up, or when the user stops the search.</param>
internal sealed class SearchWorkers(WorkerJob job, int jobs, bool isLong, CancellationToken end) : IDisposable
{
    private readonly WorkerPool _pool = new(jobs, WorkerLimits.Default, isLong);

    /// <summary>Whether the time is up, or the user has stopped the search.</summary>
    public bool HasEnded => end.IsCancellationRequested;

    /// <summary>Runs one trial for each item of a sequence, which may be endless.</summary>
    /// <param name="isFine">Records a result, and returns whether the search may continue. Results arrive in any order. One lock covers
    /// these calls and the enumeration of the items, so the two can share state.</param>
    /// <returns>The earliest item of the sequence that was not fine, with its result; null if there was none.</returns>
    public (T Item, TrialResult Result)? Run<T>(IEnumerable<T> items, Func<T, TrialRequest> requestOf, Func<T, TrialResult, bool> isFine)
    {
        var gate = new Lock();
        using var enumerator = items.GetEnumerator();
        (long Number, T Item, TrialResult Result)? earliestFailure = null;
        long taken = 0;
        try
        {
            // Runs Work on one thread for each worker, and waits for all of them.
            Threads.Run(jobs, Work, end);
        }
        catch (OperationCanceledException) when (HasEnded)
        {
            // This is a normal end of a search. Return what has been found so far.
        }

        return earliestFailure is var (_, item, result) ? (item, result) : null;

        void Work(int workerIndex, CancellationToken stop)
        {
            while (TakeNext() is var (number, current))
            {
                // Blocks until the trial has ended. A trial whose process is killed at a limit of time or memory is retried.
                var currentResult = _pool.RunWithRetry(workerIndex, job, requestOf(current), stop);
                lock (gate)
                {
                    // Keep this failure unless an earlier item has failed. "<" is false while earliestFailure is null.
                    if (!isFine(current, currentResult) && !(earliestFailure?.Number < number))
                        earliestFailure = (number, current, currentResult);
                }
            }
        }

        (long, T)? TakeNext()
        {
            lock (gate) return earliestFailure is null && !HasEnded && enumerator.MoveNext() ? (taken++, enumerator.Current) : null;
        }
    }

    public void Dispose() => _pool.Dispose();
}

/// <summary>The run that ended a search because it failed or was inconclusive. <paramref name="Attempt"/> is the input that repeats
/// it.</summary>
internal sealed record FoundFailure(Scenario Scenario, Attempt Attempt, TrialResult Result);
