using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Runs trials of a <see cref="TrialBatch"/> on a fixed number of threads, and acts as a watchdog for trials that hang.</summary>
/// <remarks>
/// <para>A trial is identified by its index in <c>seeds</c>. The round begins with the first trial that has no result yet. Each thread
/// repeatedly takes the next trial, runs it, and adds its result to <c>results</c>, which all rounds of the batch share.</para>
/// <para>.NET can't kill a thread. So a trial that hangs is recorded as failed, and its thread is abandoned and replaced. An abandoned
/// thread may wake up at any later time, so a thread must check that it is still in <c>_liveThreads</c> before it touches shared
/// state.</para>
/// </remarks>
/// <param name="endTrial">The index of the first trial that this round doesn't run.</param>
internal sealed class TrialRound(IReadOnlyList<ulong> seeds, Func<ulong, TrialResult> run, BatchResults results, int threads, int endTrial)
{
    private static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(500);

    // This lock guards the results and all fields. A thread runs its trial outside the lock.
    private readonly object _gate = new();

    // A thread that is not listed has ended or was abandoned, and must not touch the results.
    private readonly List<TrialThread> _liveThreads = [];

    // Resume at the first trial without a result. This call also makes "results" stop counting later trials, which will be run again.
    private int _nextTrial = results.RecountUntilGap();

    /// <summary>Whether a result was discarded because its trial ran short of memory or real time, which a trial on another thread may have
    /// caused.</summary>
    /// <remarks>The round starts no more trials after that, and leaves the discarded trial to a later round. A round with one thread
    /// discards nothing.</remarks>
    public bool HasDroppedResult { get; private set; }

    /// <summary>Runs the trials, and returns when all threads have ended or been abandoned. The calling thread is the watchdog.</summary>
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
        // UnsafeStart keeps the caller's execution context, with its AsyncLocal values, out of the trials.
        new Thread(() => Work(thread)) { IsBackground = true, Name = "trials" }.UnsafeStart();
    }

    private void Work(TrialThread thread)
    {
        while (TakeNextTrial(thread) is { } trial)
        {
            try
            {
                RecordOutcome(thread, trial, run(seeds[trial]), error: null);
            }
            catch (Exception error)
            {
                RecordOutcome(thread, trial, result: null, error);
            }
        }
    }

    // Returns the index of the thread's next trial, or null if the thread must end.
    private int? TakeNextTrial(TrialThread thread)
    {
        lock (_gate)
        {
            if (!_liveThreads.Contains(thread))
                return null;
            // CanStopEarly holds once the scenario can no longer pass, and there are enough failures for a report.
            bool mustStop = results.FirstError is not null || HasDroppedResult || results.CanStopEarly() || _nextTrial >= endTrial;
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

    // Exactly one of "result" and "error" is null. An error is an exception that the trial threw instead of returning a result.
    private void RecordOutcome(TrialThread thread, int trial, TrialResult? result, Exception? error)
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

    // Called each time a whole WatchInterval has passed without a thread ending. Interrupted waits aren't counted, so a trial may run
    // somewhat longer than hangLimit.
    private void ReplaceHungThreads(TimeSpan hangLimit)
    {
        foreach (var thread in _liveThreads.ToArray())
        {
            // Count intervals instead of reading a clock, which would include the time that the process was stopped or the computer slept.
            thread.Age += WatchInterval;
            if (thread.Age <= hangLimit || thread.Trial is not { } trial)
                continue;
            _liveThreads.Remove(thread);
            results.Add(trial, HungResult(seeds[trial], hangLimit));
            StartThread();
        }
    }

    private static TrialResult HungResult(ulong seed, TimeSpan hangLimit)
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
        /// <summary>The index of the thread's current trial; null before it has taken one.</summary>
        public int? Trial { get; set; }

        /// <summary>Roughly how long the current trial has been running, as counted by the watchdog.</summary>
        public TimeSpan Age { get; set; }
    }
}
