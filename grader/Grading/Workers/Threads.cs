using System.Runtime.ExceptionServices;

namespace Labs.Grader.Grading;

/// <summary>Runs blocking work, such as waiting for worker processes, in parallel on dedicated threads.</summary>
/// <remarks>Both methods return only after all their threads have ended. The first exception cancels the token that the other threads were
/// given, and is then rethrown as it is, without an <see cref="AggregateException"/>.</remarks>
internal static class Threads
{
    /// <summary>Processes the items of a sequence, which may be endless, on several threads. The threads take the items in order.</summary>
    /// <param name="items">The items. Only one thread at a time advances the enumerator.</param>
    /// <param name="jobs">The largest number of threads.</param>
    /// <param name="work">Gets an item and the thread's index, from 0.</param>
    /// <exception cref="OperationCanceledException">The work was canceled.</exception>
    public static void ForEach<T>(IEnumerable<T> items, int jobs, Action<T, int, CancellationToken> work, CancellationToken cancel)
    {
        var enumeratorLock = new Lock();
        using var enumerator = items.GetEnumerator();
        Run(items.TryGetNonEnumeratedCount(out int count) ? Math.Min(jobs, count) : jobs, Work, cancel);

        void Work(int threadIndex, CancellationToken stop)
        {
            while (!stop.IsCancellationRequested)
            {
                T item;
                lock (enumeratorLock)
                {
                    if (!enumerator.MoveNext()) return;
                    item = enumerator.Current;
                }

                work(item, threadIndex, stop);
            }
        }
    }

    /// <summary>Runs the same function on several threads, and waits for all of them.</summary>
    /// <param name="work">Gets the thread's index, from 0.</param>
    /// <exception cref="OperationCanceledException">The work was canceled.</exception>
    public static void Run(int count, Action<int, CancellationToken> work, CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        ExceptionDispatchInfo? firstError = null;
        Thread[] threads =
        [
            .. Enumerable.Range(0, count).Select(index => new Thread(() => RunAndCatch(index)) { IsBackground = true, Name = "trials" }),
        ];
        foreach (var thread in threads) thread.Start();
        foreach (var thread in threads) thread.Join();
        cancel.ThrowIfCancellationRequested();
        firstError?.Throw();

        void RunAndCatch(int threadIndex)
        {
            try
            {
                work(threadIndex, stop.Token);
            }
            catch (Exception error)
            {
                // Store the error before canceling, or a cancellation exception of another thread could take its place.
                Interlocked.CompareExchange(ref firstError, ExceptionDispatchInfo.Capture(error), null);
                stop.Cancel();
            }
        }
    }
}
