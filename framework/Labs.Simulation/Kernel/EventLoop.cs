namespace Labs.Simulation;

/// <summary>The event loop of a run: it takes the next event, moves virtual time to it, runs it, and checks the outcome.</summary>
/// <remarks>
/// <para>An <i>event</i> (<see cref="QueuedEvent"/>) is a callback that is due at a virtual time, such as a timer, or the code after an
/// await. Its <i>owner</i> is the <see cref="Incarnation"/> (a node from one start until its crash) for which it runs. The execution of an
/// event is a <i>turn</i>. Turns run one at a time and take no virtual time. Among simultaneous events, the lowest priority number runs
/// first, and ties run in the order in which they were queued.</para>
/// <para>The loop tells the kernel's limits and recorders about each turn. The recorders that are called with <c>?.</c> exist only in a
/// <i>traced</i> run, which repeats a seed to collect the details for a report.</para>
/// <para>A seed must always give the same turns, traced or not. So a change must keep the order of events, and nothing that a recorder does
/// may affect them.</para>
/// </remarks>
internal sealed class EventLoop(Kernel kernel)
{
    private readonly EventQueue _queue = new();

    // Stops a debugger just before a chosen turn; null in an ordinary run.
    private readonly Breakpoint? _breakpoint = kernel.Options.Stop is { } stop ? new Breakpoint(stop) : null;

    private int _nestedLoops;

    // The node whose own code has run in this turn, or null. No other node's state can have changed, so only this node is checked.
    private SimulatedNode? _changedNode;

    /// <summary>The virtual time, in ticks of 100 ns.</summary>
    public long Now { get; private set; }

    /// <summary>The number of events that have run.</summary>
    public long Events { get; private set; }

    /// <summary>The incarnation whose code is running; null while the simulator's own code runs.</summary>
    /// <remarks>It is also null while an invariant (a scenario's check that runs after each turn) is running, except while the invariant
    /// reads a server (<see cref="Enter"/>).</remarks>
    public Incarnation? Current { get; private set; }

    /// <summary>Whether a call of <see cref="RunUntil"/> is on the stack.</summary>
    public bool IsInNestedLoop => _nestedLoops > 0;

    /// <summary>Runs events until the run is over.</summary>
    public void RunEvents()
    {
        // If a crashed node's code loops endlessly, KernelThread blocks its thread in mid-turn, and calls this method again on a new
        // thread. Current is then still set from the abandoned turn.
        Current = null;
        while (!kernel.IsOver)
        {
            if (!_queue.TryDequeue(out var work, out long time))
            {
                // The scenario is still waiting, but nothing can happen anymore.
                kernel.Progress.FailAtDeadlock();
                return;
            }

            // Canceled timers and the events of crashed nodes stay in the queue until their time.
            if (work.IsObsolete)
                continue;
            if (time > Now)
                AdvanceTime(time);
            if (!kernel.IsOver)
                RunTurn(work);
        }
    }

    /// <summary>Queues an event for an absolute virtual time, in ticks.</summary>
    public void Enqueue(long time, ulong priority, QueuedEvent work)
    {
        // Remember which stretch of code (segment) is queuing the event, so that the trace can show the event's cause. An event that is
        // queued again after its node's pause already has a segment, and keeps it.
        if (kernel.IsTraced && work.Segment == CauseTracker.NoSegment)
            work = work with { Segment = kernel.Trace.Causes.Segment };
        _queue.Enqueue(time, priority, work);
    }

    /// <summary>Whether any event of an incarnation is queued, such as a timer or the end of a call.</summary>
    public bool HasWorkOf(Incarnation owner) => _queue.Any(work => work.Owner == owner && !work.IsObsolete);

    /// <summary>Runs a callback as its owner's code, within the current turn.</summary>
    /// <remarks>An exception that escapes fails the run, unless the owner has crashed. Without an owner, the exception propagates. Calls
    /// can be nested: the arrival of a message has no owner, and runs the target's handler through this method.</remarks>
    /// <param name="owner">The owner; null for the simulator's own callbacks, such as the arrival of a message.</param>
    /// <param name="runsNodeCode">Whether the callback runs the owner's code, instead of only completing a task that it awaits.</param>
    public void Execute(Incarnation? owner, SendOrPostCallback run, object? state, bool runsNodeCode)
    {
        if (runsNodeCode)
            BeforeNodeCodeRuns(owner!);
        // The values of an AsyncLocal must not leak from one turn into the next.
        ExecutionContext.Restore(kernel.Thread.InitialContext);
        var outer = Current;
        Current = owner;
        // When a task completes, .NET runs an awaiter inline if the awaiter began to wait in the current context. Otherwise it posts the
        // awaiter to its context, and a TurnContext queues it as an event. A new context for each callback thus lets the seed decide when
        // each awaiter runs.
        SynchronizationContext.SetSynchronizationContext(owner is null ? null : new TurnContext(owner));
        if (owner is not null)
            owner.Node.Turns++;
        try
        {
            run(state);
        }
        catch (Exception error) when (owner is not null)
        {
            owner.Exceptions.FailRun(error, from: "an activity");
        }
        finally
        {
            Current = outer;
            SynchronizationContext.SetSynchronizationContext(null);
        }
    }

    /// <summary>Attributes the code that runs next to the given incarnation, for example while an invariant reads a server.</summary>
    /// <returns>The previous owner and context, which the caller must restore with <see cref="Leave"/>.</returns>
    public (Incarnation? Owner, SynchronizationContext? Context) Enter(Incarnation owner, TurnContext context)
    {
        var outer = (Current, SynchronizationContext.Current);
        Current = owner;
        SynchronizationContext.SetSynchronizationContext(context);
        return outer;
    }

    public void Leave((Incarnation? Owner, SynchronizationContext? Context) outer)
    {
        Current = outer.Owner;
        SynchronizationContext.SetSynchronizationContext(outer.Context);
    }

    /// <summary>Runs a nested event loop from inside the scenario's turn, and returns at a given virtual time.</summary>
    /// <remarks>A scenario that generates its actions at random waits in this way instead of awaiting, so that its actions can be
    /// synchronous methods and its waits add no events. No server's code may be on the stack.</remarks>
    /// <param name="end">The virtual time at which to return, in ticks. Events that are due exactly then still run.</param>
    /// <param name="isDone">A condition that ends the wait earlier. It is checked whenever virtual time is about to move.</param>
    /// <exception cref="OperationCanceledException">The run is over.</exception>
    public void RunUntil(long end, Func<bool>? isDone = null)
    {
        var outer = (Current, SynchronizationContext.Current);
        _nestedLoops++;
        while (!kernel.IsOver)
        {
            // 'next' is the time of the next event, or end + 1 if no event is due by the end. In the latter case, time moves to the end,
            // and the loop stops without running an event.
            long next = Math.Min(_queue.NextTime, end + 1);
            if (next > Now)
            {
                if (Now >= end || isDone?.Invoke() == true)
                    break;
                AdvanceTime(Math.Min(next, end));
                if (kernel.IsOver || next > end)
                    break;
            }

            if (_queue.TryDequeue(out var work, out _) && !work.IsObsolete)
                RunTurn(work);
        }

        _nestedLoops--;
        Leave(outer);
        if (kernel.IsOver)
            throw new OperationCanceledException("The run is over.");
    }

    private void AdvanceTime(long time)
    {
        if (time > kernel.TimeLimit)
        {
            Now = kernel.TimeLimit;
            kernel.Progress.FailAtTimeLimit();
            return;
        }

        // Each instant (one value of virtual time) gets a fresh allowance of events and of computation, to detect endless loops.
        kernel.LoopLimits.BeginInstant(ticks: time - Now);
        Now = time;
        kernel.WorkLimits.BeginInstant(kernel);
    }

    private void RunTurn(in QueuedEvent work)
    {
        // A paused node sets its events aside, and queues them again when it resumes.
        if (work.Owner is { Node.IsHalted: true } paused)
        {
            paused.Node.Defer(work);
            return;
        }

        BeginTurn(work);
        Execute(work.Owner, work.Run, work.State, work.RunsNodeCode);
        // If this turn was stuck in an endless loop, its thread was blocked, and has been released after the run only to unwind its stack.
        // Such a thread must not run checks.
        if (kernel.IsOver && ParkedThread.Unwinding is not null)
            return;
        RecordEndOfTurn();
        CheckAfterTurn(work.Owner, _changedNode);
        _changedNode = null;
    }

    private void BeginTurn(in QueuedEvent work)
    {
        Events++;
        // Even in an untraced run, this adds the turn's time and node to the hash by which runs are compared.
        kernel.Trace.BeginTurn(Now, work);
        kernel.LineRecorders?.BeginTurn();
        kernel.FieldRecorder?.BeginTurn();
        kernel.LoopLimits.BeginTurn();
    }

    private void BeforeNodeCodeRuns(Incarnation owner)
    {
        // The trace notes the places at which a debugger can stop, and the breakpoint stops at one of them in a replay.
        kernel.Trace.NoteCodeRuns(owner.Node.Address);
        _breakpoint?.StopIfDue(owner);
        // The scenario runs as a node too (the tester), but invariants concern only the submission's nodes.
        if (!owner.IsTester)
            _changedNode = owner.Node;
    }

    private void RecordEndOfTurn()
    {
        // Finish any partial line that the submission has written to the console.
        kernel.ConsoleTee?.EndLine();
        if (kernel.IsTraced && _changedNode is not null)
            kernel.Checks.RecordState(_changedNode);
    }

    // The first failure ends the run, so the order of the checks decides which reason a student sees. The invariants come last, because
    // they are meaningless if the code has left the simulation or is looping.
    private void CheckAfterTurn(Incarnation? owner, SimulatedNode? changed)
    {
        // Probes show a server's internal state, and checking them only helps to explain a failure. They are checked even if this turn has
        // failed the run, because the cause may have become visible only now.
        if (changed is not null)
            kernel.Checks.CheckProbes(changed);
        // A pending failure could not end the run when it was detected, such as code that ran on another thread.
        if (kernel.PendingFailures.ToReport is { } pending)
        {
            kernel.Judge.Fail(pending.Kind, pending.Reason);
            return;
        }

        string? endlessLoop = kernel.LoopLimits.CountEvent(owner);
        if (endlessLoop is not null)
            kernel.Judge.FailInLoopOfEvents(endlessLoop);
        else if (!kernel.IsOver && kernel.WorkLimits.DescribeExceededLimit(Events) is { } tooMuchWork)
            kernel.Judge.FailAtWorkLimit(tooMuchWork);
        else if (kernel.Options.Cancel.IsCancellationRequested)
            kernel.Judge.Stop(new RunEnd.Undecided("the run was cancelled", IsAtLimit: true));
        else if (changed is not null)
            kernel.Checks.CheckInvariants(changed);
    }
}
