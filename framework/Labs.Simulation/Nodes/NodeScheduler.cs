namespace Labs.Simulation;

/// <summary>Puts the events of one node into the kernel's queue: its timers and delays, and the code after each await.</summary>
/// <remarks>
/// <para>The events belong to an <see cref="Incarnation"/>, one life of the node. After a crash, the kernel skips the incarnation's queued
/// events, and this class queues no new ones, so the crashed code never continues.</para>
/// <para>The incarnation's <see cref="NodeGuard"/> is consulted before an event is queued. <c>CheckMayAct</c> returns false after a crash.
/// On a thread outside the simulation it returns false too, and fails the run of a live node. <c>FailIfInspected</c> fails the run during
/// an <i>inspection</i>, in which the scenario is only reading the node's state.</para>
/// <para>Each queued event takes the next number from the node's sequence of random priorities, which order events at the same virtual
/// time. So queuing one event more or less shifts all later priorities of the node, and old seeds would no longer reproduce their
/// runs.</para>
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
        bool mayAct = owner.Guard.CheckMayAct();
        if (!mayAct)
            return;
        owner.Guard.FailIfInspected("it resumed a task");
        // Returns the event unchanged, unless the code resumes because a remote call got no reply and returned null. In that case the event
        // is wrapped, so that a report can explain an exception that the null causes.
        var work = owner.Exceptions.WatchIfReplyIsMissing(new QueuedEvent(owner, run, state, RunsNodeCode: true));
        Kernel.EventLoop.Enqueue(Kernel.Now, priorities.Next(), work);
    }

    /// <summary>Queues an event for an absolute virtual time, regardless of the node's own clock.</summary>
    /// <param name="time">The time, in ticks.</param>
    /// <param name="alarm">The callback. If it is canceled, the event stays in the queue, but is skipped.</param>
    /// <param name="runsNodeCode">Whether the event runs the node's code, as a timer's callback does, instead of only completing a task. If
    /// so, invariants are checked afterwards.</param>
    public void Schedule(long time, CancelableCallback alarm, bool runsNodeCode = false)
    {
        bool mayAct = owner.Guard.CheckMayAct();
        if (!mayAct)
            return;
        owner.Guard.FailIfInspected("it set a timer");
        Kernel.EventLoop.Enqueue(time, priorities.Next(), new QueuedEvent(owner, CancelableCallback.Fire, alarm, runsNodeCode));
    }

    /// <summary>Like <see cref="Schedule"/>, but after a number of ticks on the node's own clock, which may run fast or slow.</summary>
    public void SetTimer(long ticks, CancelableCallback alarm, bool runsNodeCode = false)
    {
        // A scenario can stop the node's clock, which then holds new timers until the scenario advances it. During an inspection, treat the
        // clock as running, so that the timer goes to Schedule, which fails the run.
        var stoppedClock = owner.Guard.IsInspected ? null : owner.Node.Clock.StoppedClock;
        if (stoppedClock is null)
        {
            Schedule(owner.Node.Clock.WorldTimeAfter(ticks), alarm, runsNodeCode);
            return;
        }

        bool mayAct = owner.Guard.CheckMayAct();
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
        // If the run gets stuck, this lets the report say what the task is waiting for. WaitRecorders is null unless Labs is repeating the
        // run for a report.
        Kernel.WaitRecorders?.Targets.SetDescription(done.Task, EventVariant.ForDelay, $"a delay of {time.TotalSeconds:0.###} s");
        if (cancel.CanBeCanceled)
            StartCancelableDelay(done, ticks, cancel);
        else
            StartDelay(new CancelableCallback(static done => ((TaskCompletionSource)done!).TrySetResult(), done), ticks);
        return done.Task;
    }

    private void StartDelay(CancelableCallback alarm, long ticks)
    {
        SetTimer(ticks, alarm);
        // This lets a report also say when a pending delay would have ended.
        Kernel.WaitRecorders?.Targets.SetAlarm(alarm, ticks);
    }

    // Whichever comes first, the timer or the cancellation, removes the other.
    private void StartCancelableDelay(TaskCompletionSource done, long ticks, CancellationToken cancel)
    {
        CancellationTokenRegistration registration = default;
        var alarm = new CancelableCallback(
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
