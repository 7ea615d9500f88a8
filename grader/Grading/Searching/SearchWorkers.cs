using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Runs the trials of a search in several workers, until the first one that doesn't pass.</summary>
/// <param name="jobs">The number of workers, which doesn't affect the failure that is found.</param>
/// <param name="isLong">Whether the search is worth workers that start more slowly, but run faster.</param>
internal sealed class SearchWorkers(WorkerJob job, int jobs, bool isLong, CancellationToken end) : IDisposable
{
    private readonly WorkerPool _pool = new(jobs, WorkerLimits.Default, isLong);

    /// <summary>Whether the time is up, or the user has stopped the search.</summary>
    public bool HasEnded => end.IsCancellationRequested;

    /// <summary>Runs the items of a sequence, which may be endless.</summary>
    /// <param name="isFine">Notes a result, and returns whether the search goes on. Only one thread at a time calls it.</param>
    /// <returns>The first item of the sequence that is not fine, with its result; null if there was none.</returns>
    public (T Item, TrialResult Result)? Run<T>(IEnumerable<T> items, Func<T, TrialRequest> requestOf, Func<T, TrialResult, bool> isFine)
    {
        var turn = new Lock();
        using var next = items.GetEnumerator();
        (long Number, T Item, TrialResult Result)? first = null;
        long taken = 0;
        try
        {
            Threads.Run(jobs, Work, end);
        }
        catch (OperationCanceledException) when (HasEnded)
        {
            // What was run so far is the result.
        }

        return first is var (_, item, result) ? (item, result) : null;

        void Work(int workerIndex, CancellationToken stop)
        {
            while (Take() is var (number, one))
            {
                var ran = _pool.RunWithRetry(workerIndex, job, requestOf(one), stop);
                lock (turn)
                {
                    if (!isFine(one, ran) && !(first?.Number < number)) first = (number, one, ran);
                }
            }
        }

        (long, T)? Take()
        {
            lock (turn) return first is null && !HasEnded && next.MoveNext() ? (taken++, next.Current) : null;
        }
    }

    public void Dispose() => _pool.Dispose();
}

/// <summary>The run that has ended a search, because it didn't pass.</summary>
internal sealed record FoundFailure(Scenario Scenario, Attempt Attempt, TrialResult Result);
