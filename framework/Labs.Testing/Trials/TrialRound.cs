using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Runs trials of a <see cref="TrialBatch"/> on a fixed number of threads, beginning with the first that has no result.</summary>
/// <param name="endTrial">The index of the first seed that this round doesn't run.</param>
internal sealed class TrialRound(IReadOnlyList<ulong> seeds, Func<ulong, TrialResult> run, BatchResults results, int threads, int endTrial)
{
    private static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(500);

    // This lock guards the results and all fields. A thread runs its trial outside the lock.
    private readonly object _gate = new();

    // A thread that is not listed has ended or was abandoned, and must not touch the results.
    private readonly List<TrialThread> _liveThreads = [];
    private int _nextTrial = results.RecountUntilGap();

    /// <summary>Whether a result was dropped because its trial met a limit of the host, which another thread may have caused.</summary>
    /// <remarks>No trial begins after that. A round with one thread drops nothing.</remarks>
    public bool HasDroppedResult { get; private set; }

    /// <summary>Runs the trials. The calling thread only watches for those that hang.</summary>
    public void Run(TimeSpan hangLimit)
    {
        lock (_gate)
        {
            for (int i = 0; i < threads; i++)
                StartThread();
            while (_liveThreads.Count > 0)
            {
                bool hasThreadEnded = Monitor.Wait(_gate, WatchInterval);
                if (!hasThreadEnded)
                    ReplaceHungThreads(hangLimit);
            }
        }
    }

    private void StartThread()
    {
        var thread = new TrialThread();
        _liveThreads.Add(thread);
        new Thread(() => Work(thread)) { IsBackground = true, Name = "trials" }.UnsafeStart();
    }

    private void Work(TrialThread thread)
    {
        while (TakeNextTrial(thread) is { } trial)
        {
            try
            {
                EndTrial(thread, trial, run(seeds[trial]), error: null);
            }
            catch (Exception error)
            {
                EndTrial(thread, trial, result: null, error);
            }
        }
    }

    // Returns the index of the trial's seed; null if the thread must end.
    private int? TakeNextTrial(TrialThread thread)
    {
        lock (_gate)
        {
            if (!_liveThreads.Contains(thread))
                return null;
            bool mustStop = results.FirstError is not null || HasDroppedResult || results.HasEnough() || _nextTrial >= endTrial;
            if (mustStop)
            {
                _liveThreads.Remove(thread);
                Monitor.Pulse(_gate);
                return null;
            }

            thread.Trial = _nextTrial++;
            thread.Age = TimeSpan.Zero;
            return thread.Trial;
        }
    }

    // A trial ends with either a result or an error.
    private void EndTrial(TrialThread thread, int trial, TrialResult? result, Exception? error)
    {
        lock (_gate)
        {
            if (!_liveThreads.Contains(thread))
                return;
            bool hasMetHostLimit = result is null ? error is OutOfMemoryException : TrialBatch.HasMetHostLimit(result);
            if (hasMetHostLimit && threads > 1)
                HasDroppedResult = true;
            else if (result is null)
                results.FirstError ??= error;
            else
                results.Add(trial, result);
        }
    }

    // Threads can't be killed, so one that hangs is abandoned.
    private void ReplaceHungThreads(TimeSpan hangLimit)
    {
        foreach (var thread in _liveThreads.ToArray())
        {
            // A clock would also count the time in which the process was stopped, or the computer slept.
            thread.Age += WatchInterval;
            if (thread.Age <= hangLimit || thread.Trial is not { } trial)
                continue;
            _liveThreads.Remove(thread);
            results.Add(trial, Hung(seeds[trial], hangLimit));
            StartThread();
        }
    }

    private static TrialResult Hung(ulong seed, TimeSpan hangLimit)
    {
        var failure = new Failure(
            FailureKind.Hang,
            $"was still running after {TraceText.Seconds(hangLimit)} of real time: it blocks its thread, or a call of the base library "
                + "doesn't return; run only this trial in a debugger",
            TimeSpan.Zero);
        return TrialResult.WithoutRun(seed, failure);
    }

    private sealed class TrialThread
    {
        /// <summary>The index of its trial's seed; null before its first trial.</summary>
        public int? Trial { get; set; }

        /// <summary>The time for which the trial has been running.</summary>
        public TimeSpan Age { get; set; }
    }
}
