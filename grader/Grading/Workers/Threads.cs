using System.Runtime.ExceptionServices;

namespace Labs.Grader.Grading;

/// <summary>Threads of the grader that wait for workers.</summary>
internal static class Threads
{
    /// <summary>Does some work for each item of a sequence, which may be endless. The items are begun in their order.</summary>
    /// <remarks>The first error cancels the other threads and is thrown.</remarks>
    /// <param name="items">The items. Only one thread at a time reads them.</param>
    /// <param name="jobs">The largest number of threads.</param>
    /// <param name="work">The work, which gets an item and the thread's number, from 0.</param>
    /// <exception cref="OperationCanceledException">The work was canceled.</exception>
    public static void ForEach<T>(IEnumerable<T> items, int jobs, Action<T, int, CancellationToken> work, CancellationToken cancel)
    {
        var turn = new Lock();
        using var next = items.GetEnumerator();
        Run(items.TryGetNonEnumeratedCount(out int count) ? Math.Min(jobs, count) : jobs, Work, cancel);

        void Work(int threadIndex, CancellationToken stop)
        {
            while (!stop.IsCancellationRequested)
            {
                T item;
                lock (turn)
                {
                    if (!next.MoveNext()) return;
                    item = next.Current;
                }

                work(item, threadIndex, stop);
            }
        }
    }

    /// <summary>Runs the same function on several threads, and waits for all of them.</summary>
    /// <remarks>The first error cancels the others and is thrown.</remarks>
    /// <param name="work">The function, which gets the thread's number, from 0.</param>
    /// <exception cref="OperationCanceledException">The work was canceled.</exception>
    public static void Run(int count, Action<int, CancellationToken> work, CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        ExceptionDispatchInfo? first = null;
        Thread[] threads =
        [
            .. Enumerable.Range(0, count).Select(index => new Thread(() => Guarded(index)) { IsBackground = true, Name = "trials" }),
        ];
        foreach (var thread in threads) thread.Start();
        foreach (var thread in threads) thread.Join();
        cancel.ThrowIfCancellationRequested();
        first?.Throw();

        void Guarded(int threadIndex)
        {
            try
            {
                work(threadIndex, stop.Token);
            }
            catch (Exception error)
            {
                Interlocked.CompareExchange(ref first, ExceptionDispatchInfo.Capture(error), null);
                stop.Cancel();
            }
        }
    }
}
