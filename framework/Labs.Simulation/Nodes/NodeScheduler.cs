namespace Labs.Simulation;

/// <summary>Puts the events of one node into the kernel's queue: its timers and delays, and the code after each await.</summary>
/// <remarks>
/// <para>The events belong to an <see cref="Incarnation"/>. After a crash, the kernel skips its queued
/// events, and this class queues no new ones, so the crashed code never continues.</para>
/// <para>Each queued event draws a priority, which orders it among the events of the same virtual time. The draws are numbered. So one
/// event more or less changes all later priorities of the node, and old seeds would then no longer give their runs.</para>
/// </remarks>
internal sealed class NodeScheduler(Incarnation owner, EventPriorities priorities)
{
    public EventPriorities Priorities => priorities;

    private Kernel Kernel => owner.Kernel;

    /// <summary>Queues a piece of the node's code, such as the code after an await, for the current virtual time.</summary>
    public void Post(SendOrPostCallback run, object? state)
    {
        // .NET's finalizer thread may post into a run that ended long ago, which must not count as leaving the simulation.
        if (Kernel.IsOver)
            return;
        bool mayAct = owner.Guard.Admits();
        if (!mayAct)
            return;
        owner.Guard.FailIfInspected("it resumed a task");
        var work = owner.Exceptions.WatchIfReplyIsMissing(new Work(owner, run, state, RunsNodeCode: true));
        Kernel.EventLoop.Enqueue(Kernel.Now, priorities.Next(), work);
    }

    /// <summary>Queues an event for a virtual time.</summary>
    /// <param name="time">The time, in ticks.</param>
    /// <param name="runsNodeCode">Whether it runs the node's code, as a timer's callback does, instead of only completing a task.</param>
    public void Schedule(long time, CancelableEvent alarm, bool runsNodeCode = false)
    {
        bool mayAct = owner.Guard.Admits();
        if (!mayAct)
            return;
        owner.Guard.FailIfInspected("it set a timer");
        Kernel.EventLoop.Enqueue(time, priorities.Next(), new Work(owner, CancelableEvent.Fire, alarm, runsNodeCode));
    }

    /// <summary>Like <see cref="Schedule"/>, but after a number of ticks on the node's own clock, which may run fast or slow.</summary>
    public void SetTimer(long ticks, CancelableEvent alarm, bool runsNodeCode = false)
    {
        // A scenario can stop a clock, which then keeps the timers until the scenario moves it. But a timer that is set while the scenario
        // only reads the node is a mistake, and goes to Schedule to be reported.
        var stoppedClock = owner.Guard.IsInspected ? null : owner.Node.Clock.Stopped;
        if (stoppedClock is null)
        {
            Schedule(owner.Node.Clock.WorldTimeAfter(ticks), alarm, runsNodeCode);
            return;
        }

        bool mayAct = owner.Guard.Admits();
        if (mayAct)
            stoppedClock.Add(owner, ticks, alarm, runsNodeCode);
    }

    /// <summary>Returns a task that completes after a time on the node's own clock.</summary>
    public Task Delay(TimeSpan time, CancellationToken cancel)
    {
        if (cancel.IsCancellationRequested)
            return Task.FromCanceled(cancel);
        var done = new TaskCompletionSource();
        // Even a delay of zero or less takes a tick, so that a loop around it lets virtual time pass.
        long ticks = Math.Max(1, time.Ticks);
        // If the run gets stuck, its report can then say what this task waits for.
        Kernel.Waits?.Targets.Describe(done.Task, EventVariant.ForDelay, $"a delay of {time.TotalSeconds:0.###} s");
        if (cancel.CanBeCanceled)
            StartCancelableDelay(done, ticks, cancel);
        else
            StartDelay(new CancelableEvent(static done => ((TaskCompletionSource)done!).TrySetResult(), done), ticks);
        return done.Task;
    }

    private void StartDelay(CancelableEvent alarm, long ticks)
    {
        SetTimer(ticks, alarm);
        // A report also says when the delay would have ended.
        Kernel.Waits?.Targets.SetAlarm(alarm, ticks);
    }

    // Whichever comes first, the timer or the cancellation, removes the other.
    private void StartCancelableDelay(TaskCompletionSource done, long ticks, CancellationToken cancel)
    {
        CancellationTokenRegistration registration = default;
        var alarm = new CancelableEvent(
            _ =>
            {
                registration.Dispose();
                done.TrySetResult();
            },
            null);
        StartDelay(alarm, ticks);
        registration = cancel.Register(() =>
        {
            alarm.Cancel();
            done.TrySetCanceled(cancel);
        });
    }
}
