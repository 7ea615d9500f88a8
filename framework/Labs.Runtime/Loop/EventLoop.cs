using System.Diagnostics;
using System.Runtime;

namespace Labs.Runtime;

/// <summary>The thread on which all nodes of a process run.</summary>
/// <remarks>It works in rounds. In a round, all turns that are ready run one after the other, and then <paramref name="endRound"/> sends
/// their messages. So one system call sends many messages.</remarks>
/// <param name="endRound">Runs on the loop's thread after each round.</param>
/// <param name="ended">Runs on the loop's thread when the loop has stopped.</param>
internal sealed class EventLoop(Action endRound, Action ended)
{
    // No run lasts this long, and the calculations stay within 64 bits.
    private const double SecondsMax = 1e8;

    private readonly object _gate = new();
    private readonly PriorityQueue<CancelableEvent, (long Due, long Number)> _alarms = new();
    private Queue<Work> _arriving = new();
    private Queue<Work> _ready = new();
    private Thread? _thread;
    private long _alarmsSet;
    private bool _isWaiting;
    private bool _isStopped;

    /// <summary>Whether the caller runs on the loop's thread.</summary>
    public bool IsCurrent => Thread.CurrentThread == _thread;

    /// <summary>The node whose turn it is.</summary>
    public RealNode? Current { get; private set; }

    /// <summary>The number of turns that have begun.</summary>
    public long Turns { get; private set; }

    /// <summary>Starts the thread.</summary>
    /// <param name="abort">Throws a <see cref="ThreadAbortException"/> into the code that blocks the thread, which shows the code's stack.
    /// After that, the process may be damaged, and should only report the failure.</param>
    public void Start(CancellationToken abort)
    {
        _thread = new Thread(() => RunUntilStopped(abort)) { IsBackground = true, Name = "nodes" };
        _thread.Start();
    }

    /// <summary>Starts a round, even if nothing is ready.</summary>
    /// <remarks>Any thread can call this method.</remarks>
    public void Wake() => Post(new Work(null, static _ => { }, null));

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
            _arriving.Enqueue(work);
            if (_isWaiting)
                Monitor.Pulse(_gate);
        }
    }

    /// <summary>Queues work for later.</summary>
    /// <remarks>Only the loop's own thread can call this method.</remarks>
    public CancelableEvent PostAfter(TimeSpan delay, Work work)
    {
        var alarm = new CancelableEvent(work);
        long ticks = (long)(Math.Min(delay.TotalSeconds, SecondsMax) * Stopwatch.Frequency);
        _alarms.Enqueue(alarm, (Stopwatch.GetTimestamp() + ticks, _alarmsSet++));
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
            // The node whose turn it was has failed.
        }

        ended();
    }

    private void Run()
    {
        while (TakeReady())
        {
            while (_ready.TryDequeue(out var work))
                Run(work);
            endRound();
        }
    }

    /// <summary>Waits until something is ready.</summary>
    /// <returns>Whether the loop continues.</returns>
    private bool TakeReady()
    {
        lock (_gate)
        {
            while (true)
            {
                if (_isStopped)
                    return false;
                (_ready, _arriving) = (_arriving, _ready);
                int wait = TakeDueAlarms();
                if (_ready.Count > 0)
                    return true;
                _isWaiting = true;
                Monitor.Wait(_gate, wait);
                _isWaiting = false;
            }
        }
    }

    /// <summary>Moves the work of due alarms to the ready queue.</summary>
    /// <returns>The time until the next alarm in milliseconds; -1 if there is none.</returns>
    private int TakeDueAlarms()
    {
        long now = Stopwatch.GetTimestamp();
        while (_alarms.TryPeek(out var alarm, out var order))
        {
            if (alarm.Work is { } work)
            {
                if (order.Due > now)
                    return (int)Math.Min(int.MaxValue, ((order.Due - now) / (Stopwatch.Frequency / 1000)) + 1);
                _ready.Enqueue(new Work(work.Owner, static due => ((CancelableEvent)due!).Run(), alarm));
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

        if (!node.IsAlive)
            return;
        Turns++;
        Current = node;
        SynchronizationContext.SetSynchronizationContext(new RealTurnContext(node));
        try
        {
            work.Run(work.State);
        }
        catch (Exception error)
        {
            node.Escaped(error, "a callback");
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(null);
            Current = null;
        }
    }
}

/// <summary>A callback that the event loop runs.</summary>
/// <param name="Owner">The node whose code runs; <see langword="null"/> for the host's own work.</param>
internal readonly record struct Work(RealNode? Owner, SendOrPostCallback Run, object? State);

/// <summary>Work that is due at a later time and can be cancelled.</summary>
internal sealed class CancelableEvent(Work work)
{
    /// <summary>The work; <see langword="null"/> once it is cancelled.</summary>
    public Work? Work { get; private set; } = work;

    /// <summary>Cancels the work.</summary>
    /// <remarks>The alarm stays in the queue until it is due, but keeps nothing alive.</remarks>
    public void Cancel() => Work = null;

    /// <summary>Runs the work, unless an earlier turn of the same round has cancelled it.</summary>
    public void Run() => Work?.Run(Work.Value.State);
}
