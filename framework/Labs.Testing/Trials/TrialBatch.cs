using System.Runtime.ExceptionServices;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Runs trials on several threads, in order, until too many have failed, or one never ends.</summary>
/// <remarks>The result doesn't depend on the number of threads. Trials start in order, so all trials before the last one that counts have
/// run, and later ones are ignored.</remarks>
/// <param name="seeds">The seeds of the trials.</param>
/// <param name="run">Runs the trial with a seed.</param>
/// <param name="hangLimit">The wall-clock time after which a trial is abandoned.</param>
/// <param name="rule">The rule for the verdict. No trial is skipped while the scenario can still pass.</param>
internal sealed class TrialBatch(IReadOnlyList<ulong> seeds, Func<ulong, TrialResult> run, TimeSpan hangLimit, VerdictRule rule)
{
    /// <summary>The number of trials that did not pass after which the remaining ones are skipped.</summary>
    private const int BadMax = 3;

    private static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(500);

    // While threads run, this lock guards all other fields. A thread runs its trial outside the lock.
    private readonly object _gate = new();

    // The result for each seed; null if its trial has not ended, has thrown, or must run again.
    private readonly TrialResult?[] _results = new TrialResult?[seeds.Count];
    private readonly List<TrialThread> _liveThreads = [];
    private Exception? _firstError;
    private int _nextTrial;
    private int _endTrial;
    private int _threadCount;
    private bool _hasEndlessTrial;
    private bool _mustRerunAlone;
    private TrialTally _tally = TrialTally.Empty;

    /// <summary>Whether a trial was ended for lack of memory, or a large one for lack of memory or time.</summary>
    public static bool HasMetHostLimit(TrialResult result) =>
        result.Run is { Failure.Kind: FailureKind.Memory } or { Search.EarlyEnd: EarlyEnd.HostLimit };

    /// <summary>Runs the trials.</summary>
    /// <returns>The results in order, up to the last trial that was needed.</returns>
    public List<TrialResult> Run()
    {
        // Most endless loops are in every trial, and would fill the heap on all threads at once.
        RunOn(threads: 1, end: 1);
        RunOn(Math.Min(Environment.ProcessorCount, seeds.Count - 1), seeds.Count);
        // The threads share one heap, so a trial may have lacked the memory that another one took. An endless one may still hold it.
        if (_mustRerunAlone && !_hasEndlessTrial)
            RunOn(threads: 1, seeds.Count);

        if (_firstError is not null)
            ExceptionDispatchInfo.Throw(_firstError);
        return ResetTallyTo(_results);
    }

    // Counts these results anew, in the order of their seeds, and returns those that were needed.
    private List<TrialResult> ResetTallyTo(IEnumerable<TrialResult?> results)
    {
        List<TrialResult> needed = [];
        _tally = TrialTally.Empty;
        _hasEndlessTrial = false;
        foreach (var result in results.OfType<TrialResult>())
        {
            if (HasEnough())
                break;
            needed.Add(result);
            Count(result);
        }

        return needed;
    }

    // Runs the trials from the first one without a result up to, but not including, 'end'. The calling thread only watches for hangs.
    private void RunOn(int threads, int end)
    {
        lock (_gate)
        {
            _threadCount = threads;
            _endTrial = end;
            _mustRerunAlone = false;
            _nextTrial = ResetTallyTo(_results.TakeWhile(result => result is not null)).Count;
            for (int i = 0; i < threads; i++)
                StartThread();
            while (_liveThreads.Count > 0)
            {
                if (Monitor.Wait(_gate, WatchInterval))
                    continue;
                // A clock would also count the time in which the process was stopped, or the computer slept.
                _liveThreads.ForEach(thread => thread.Age += WatchInterval);
                foreach (var overdue in _liveThreads.FindAll(thread => thread.Trial >= 0 && thread.Age > hangLimit))
                    Abandon(overdue);
            }
        }
    }

    // Whether no more trials are needed: there is enough to report, and the scenario can't pass even if all the others do.
    private bool HasEnough()
    {
        bool hasSeenEnough = _hasEndlessTrial || _tally.Failed + _tally.NotChecked >= BadMax;
        return hasSeenEnough && rule.Judge(_tally, seeds.Count - _tally.Count) != Verdict.Passed;
    }

    private void Count(TrialResult? result)
    {
        if (result is null)
            return;
        _tally = _tally.Add(result);
        _hasEndlessTrial |= result.Run.Failure?.Kind is FailureKind.BusyLoop or FailureKind.Hang or FailureKind.Memory;
    }

    private void StartThread()
    {
        var thread = new TrialThread();
        _liveThreads.Add(thread);
        new Thread(() => Work(thread)) { IsBackground = true, Name = "trials" }.UnsafeStart();
    }

    private void Work(TrialThread thread)
    {
        while (TryBeginTrial(thread))
        {
            try
            {
                End(thread, run(seeds[thread.Trial]), error: null);
            }
            catch (Exception error)
            {
                End(thread, result: null, error);
            }
        }
    }

    private bool TryBeginTrial(TrialThread thread)
    {
        lock (_gate)
        {
            if (!_liveThreads.Contains(thread))
                return false;
            if (_firstError is null && !_mustRerunAlone && !HasEnough() && _nextTrial < _endTrial)
            {
                thread.Begin(_nextTrial++);
                return true;
            }

            _liveThreads.Remove(thread);
            Monitor.Pulse(_gate);
            return false;
        }
    }

    private void End(TrialThread thread, TrialResult? result, Exception? error)
    {
        lock (_gate)
        {
            if (!_liveThreads.Contains(thread))
                return;
            bool hasMetLimit = error is OutOfMemoryException || (result is not null && HasMetHostLimit(result));
            if (hasMetLimit && _threadCount > 1)
            {
                // Another thread may have caused this. So the result is dropped, no new trial begins, and Run repeats it on one thread,
                // unless an endless trial has been found.
                _mustRerunAlone = true;
                return;
            }

            _firstError ??= error;
            _results[thread.Trial] = result;
            Count(result);
        }
    }

    /// <summary>Abandons a thread that hangs, because threads can't be killed, and starts another one.</summary>
    private void Abandon(TrialThread thread)
    {
        _liveThreads.Remove(thread);
        _results[thread.Trial] = Hung(seeds[thread.Trial]);
        Count(_results[thread.Trial]);
        StartThread();
    }

    private TrialResult Hung(ulong seed)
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
        /// <summary>The index of its trial's seed; -1 before its first trial.</summary>
        public int Trial { get; private set; } = -1;

        /// <summary>The time for which the trial has been running.</summary>
        public TimeSpan Age { get; set; }

        public void Begin(int trial) => (Trial, Age) = (trial, TimeSpan.Zero);
    }
}
