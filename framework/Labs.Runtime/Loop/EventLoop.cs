using System.Diagnostics;
using System.Runtime;

namespace Labs.Runtime;

/// <summary>Runs the code of all nodes in a real process on one thread, so that the student's code needs no locks, as in the
/// simulator.</summary>
/// <remarks>A <i>turn</i> is one callback of a node, typically its code from one <c>await</c> to the next. The loop works in <i>rounds</i>:
/// it runs all work that is ready, in order, and then calls <paramref name="endRound"/>, which sends the resulting messages. This lets one
/// system call send many messages. Work that is posted during a round waits for the next round.</remarks>
/// <param name="endRound">Runs on the loop's thread after each round.</param>
/// <param name="ended">Runs on the loop's thread when the loop has stopped.</param>
internal sealed class EventLoop(Action endRound, Action ended)
{
    // Longer delays are capped at this, about three years. No run lasts so long, and the due time in Stopwatch ticks still fits a long.
    private const double DelaySecondsMax = 1e8;

    // Guards _posted, _isWaiting and _isStopped. No other state is written by other threads once the loop runs.
    private readonly object _gate = new();

    // Delayed work, ordered by its due time as a Stopwatch timestamp, and among equal times by the order in which it was posted.
    private readonly PriorityQueue<DelayedWork, (long Due, long Number)> _alarms = new();

    // Any thread adds to _posted, while the loop drains _ready without holding the lock. The queues are swapped before each round.
    private Queue<Work> _posted = new();
    private Queue<Work> _ready = new();

    private Thread? _thread;
    private long _nextAlarmNumber;
    private bool _isWaiting;
    private bool _isStopped;

    /// <summary>Whether the caller runs on the loop's thread.</summary>
    public bool IsOnLoopThread => Thread.CurrentThread == _thread;

    /// <summary>The node whose code is running; <see langword="null"/> between turns.</summary>
    public RealNode? CurrentNode { get; private set; }

    /// <summary>The number of turns that have begun.</summary>
    /// <remarks>The <see cref="Watchdog"/> polls this and <see cref="CurrentNode"/> from another thread, and aborts the loop if one turn
    /// lasts too long.</remarks>
    public long Turns { get; private set; }

    /// <summary>Starts the thread.</summary>
    /// <param name="abort">Cancelling it throws a <see cref="ThreadAbortException"/> into whatever code is running on the thread, which
    /// breaks an endless loop and reveals its stack. The process may be damaged after that, and should only report the failure.</param>
    public void Start(CancellationToken abort)
    {
        _thread = new Thread(() => RunUntilStopped(abort)) { IsBackground = true, Name = "nodes" };
        _thread.Start();
    }

    /// <summary>Starts a round, even if nothing is ready.</summary>
    /// <remarks>Any thread can call this method.</remarks>
    public void Wake() => Post(new Work(Owner: null, static _ => { }, State: null));

    /// <summary>Ends the loop after the current round. Work that is queued for a later round never runs.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            _isStopped = true;
            Monitor.Pulse(_gate);
        }
    }

    /// <summary>Queues work.</summary>
    /// <remarks>Any thread can call this method.</remarks>
    public void Post(Work work)
    {
        lock (_gate)
        {
            _posted.Enqueue(work);
            if (_isWaiting)
                Monitor.Pulse(_gate);
        }
    }

    /// <summary>Queues work to run after a delay.</summary>
    /// <remarks>Only the loop's own thread can call this method.</remarks>
    public DelayedWork PostAfter(TimeSpan delay, Work work)
    {
        var alarm = new DelayedWork(work);
        long ticks = (long)(Math.Min(delay.TotalSeconds, DelaySecondsMax) * Stopwatch.Frequency);
        _alarms.Enqueue(alarm, (Stopwatch.GetTimestamp() + ticks, _nextAlarmNumber++));
        return alarm;
    }

    private void RunUntilStopped(CancellationToken abort)
    {
        try
        {
#pragma warning disable SYSLIB0046 // An abort is dangerous only if the process continues, and this one ends.
            ControlledExecution.Run(Run, abort);
#pragma warning restore SYSLIB0046
        }
        catch (OperationCanceledException)
        {
            // The watchdog has aborted the thread. The failure is reported by the node that was running, or else by ended().
        }

        ended();
    }

    private void Run()
    {
        while (WaitForReadyWork())
        {
            while (_ready.TryDequeue(out var work))
                Run(work);
            endRound();
        }
    }

    /// <summary>Blocks until there is work for a round, and puts that work into the ready queue.</summary>
    /// <returns>False if the loop has been stopped.</returns>
    private bool WaitForReadyWork()
    {
        lock (_gate)
        {
            while (true)
            {
                if (_isStopped)
                    return false;
                // _ready is empty at this point, so the swap takes all posted work and leaves an empty queue behind.
                (_ready, _posted) = (_posted, _ready);
                int waitMilliseconds = TakeDueAlarms();
                if (_ready.Count > 0)
                    return true;
                _isWaiting = true;
                Monitor.Wait(_gate, waitMilliseconds);
                _isWaiting = false;
            }
        }
    }

    /// <summary>Moves the work of due alarms to the ready queue.</summary>
    /// <returns>The milliseconds until the next alarm, rounded up; <see cref="Timeout.Infinite"/> if there is none.</returns>
    private int TakeDueAlarms()
    {
        long now = Stopwatch.GetTimestamp();
        while (_alarms.TryPeek(out var alarm, out var order))
        {
            if (alarm.Work is { } work)
            {
                if (order.Due > now)
                    return (int)Math.Min(int.MaxValue, ((order.Due - now) / (Stopwatch.Frequency / 1000)) + 1);
                // Queue the alarm and not its work, so that an earlier turn of the same round can still cancel it.
                _ready.Enqueue(new Work(work.Owner, static due => ((DelayedWork)due!).Run(), alarm));
            }

            _alarms.Dequeue();
        }

        return Timeout.Infinite;
    }

    private void Run(Work work)
    {
        if (work.Owner is not { } node)
        {
            work.Run(work.State);
            return;
        }

        // IsAlive is false once the process has begun to shut down, as after the failure of any node.
        if (!node.IsAlive)
            return;
        Turns++;
        CurrentNode = node;
        // The context brings the node's awaits back to this loop. It must be a new object for each turn. Otherwise, when this turn
        // completes a task that an earlier turn awaits, .NET would run the awaiting code inline, in the middle of this turn.
        SynchronizationContext.SetSynchronizationContext(new RealTurnContext(node));
        try
        {
            work.Run(work.State);
        }
        catch (Exception error)
        {
            // This records the failure for the report, and stops all nodes of the process.
            node.FailWithException(error, from: "a callback");
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(null);
            CurrentNode = null;
        }
    }
}

/// <summary>A callback that the event loop runs.</summary>
/// <param name="Owner">The node whose code runs; <see langword="null"/> for the runtime's own work, which doesn't count as a turn, and
/// whose exceptions the loop doesn't catch.</param>
internal readonly record struct Work(RealNode? Owner, SendOrPostCallback Run, object? State);

/// <summary>An alarm: work that is due at a later time and can be cancelled until it runs.</summary>
internal sealed class DelayedWork(Work work)
{
    /// <summary>The work; <see langword="null"/> once it is cancelled.</summary>
    public Work? Work { get; private set; } = work;

    /// <summary>Cancels the work.</summary>
    /// <remarks>The alarm stays in the loop's queue until it reaches the front, but no longer keeps the callback's objects alive.</remarks>
    public void Cancel() => Work = null;

    /// <summary>Runs the work, unless an earlier turn of the same round has cancelled it.</summary>
    public void Run() => Work?.Run(Work.Value.State);
}
