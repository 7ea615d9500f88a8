namespace Labs.Simulation;

/// <summary>The event loop of a run: it takes the next event, moves virtual time to it, runs it, and checks the outcome.</summary>
/// <remarks>
/// <para>An <i>event</i> (<see cref="Work"/>) is a callback that is due at a virtual time, such as a timer, or the code after an await. Its
/// <i>owner</i> is the <see cref="Incarnation"/> for which it runs. The execution of an event is a <i>turn</i>. Turns run one at a time and
/// take no virtual time. Of simultaneous events, the one with the lowest priority number runs first. If the numbers are equal, the event
/// that was queued first wins.</para>
/// <para>The loop tells the kernel's limits and recorders about each turn. The recorders behind <c>?.</c> exist only in a traced
/// run.</para>
/// <para>A seed must always give the same turns, traced or not. So a change must keep the order of events, and nothing that a recorder
/// does may affect them.</para>
/// </remarks>
internal sealed class EventLoop(Kernel kernel)
{
    private readonly EventQueue _queue = new();
    private readonly Breakpoint? _breakpoint = kernel.Options.Stop is { } stop ? new Breakpoint(stop) : null;
    private int _nestedLoops;

    // The node whose own code has run in this turn. Only its state can have changed, so only that node is checked.
    private SimulatedNode? _changedNode;

    /// <summary>The virtual time, in ticks of 100 ns.</summary>
    public long Now { get; private set; }

    /// <summary>The number of events that have run.</summary>
    public long Events { get; private set; }

    /// <summary>The incarnation whose code runs now; null while the simulator's code runs.</summary>
    /// <remarks>It is also null in an invariant, except while the invariant reads a server (<see cref="Enter"/>).</remarks>
    public Incarnation? Current { get; private set; }

    /// <summary>Whether a call of <see cref="RunUntil"/> is on the stack.</summary>
    public bool IsInNestedLoop => _nestedLoops > 0;

    /// <summary>Runs events until the run is over.</summary>
    public void RunEvents()
    {
        // If a crashed node's code loops endlessly, its thread is blocked in mid-turn, and a new thread calls this method again.
        Current = null;
        while (!kernel.IsOver)
        {
            if (!_queue.TryDequeue(out var work, out long time))
            {
                kernel.Progress.FailAtDeadlock();
                return;
            }

            // Canceled timers and the events of crashed nodes stay in the queue until their time.
            if (work.IsObsolete)
                continue;
            if (time > Now)
                MoveTime(time);
            if (!kernel.IsOver)
                RunTurn(work);
        }
    }

    public void Enqueue(long time, ulong priority, Work work)
    {
        // The segment tells the trace what has caused the event. An event that is queued again after a pause already has one.
        if (kernel.IsTraced && work.Segment == CauseTracker.NoSegment)
            work = work with { Segment = kernel.Trace.Causes.Segment };
        _queue.Enqueue(time, priority, work);
    }

    /// <summary>Whether any event of an incarnation is queued, such as a timer or the end of a call.</summary>
    public bool HasWorkOf(Incarnation owner) => _queue.Any(work => work.Owner == owner && !work.IsObsolete);

    /// <summary>Runs a callback for its owner, within the current turn. An exception that escapes from it is the owner's failure.</summary>
    /// <param name="owner">The owner; null for the simulator's own callbacks, such as the arrival of a message.</param>
    /// <param name="runsNodeCode">Whether it runs the owner's code, instead of only completing a task that this code awaits.</param>
    public void Execute(Incarnation? owner, SendOrPostCallback run, object? state, bool runsNodeCode)
    {
        if (runsNodeCode)
            BeforeCodeOf(owner!);
        // The values of an AsyncLocal must not leak from one turn into the next.
        ExecutionContext.Restore(kernel.Thread.InitialContext);
        var outer = Current;
        Current = owner;
        // If code completes a task, .NET resumes its awaiters at once, but only those that began to wait in the current context. So each
        // callback gets a new context. Every awaiter is then queued as an event, and the seed decides when it runs.
        SynchronizationContext.SetSynchronizationContext(owner is null ? null : new TurnContext(owner));
        if (owner is not null)
            owner.Node.Turns++;
        try
        {
            run(state);
        }
        catch (Exception error) when (owner is not null)
        {
            owner.Exceptions.Report(error, "an activity");
        }
        finally
        {
            Current = outer;
            SynchronizationContext.SetSynchronizationContext(null);
        }
    }

    /// <summary>Lets the code that runs next count as another incarnation's, for example while an invariant reads a server.</summary>
    /// <returns>The previous owner and context, for <see cref="Leave"/>.</returns>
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
    /// <remarks>A scenario that generates its actions at random waits in this way, so that its actions are plain methods, and its
    /// waits add no events. No server's code may be on the stack.</remarks>
    /// <param name="end">The time. The events that are due exactly then still run.</param>
    /// <param name="isDone">A condition that ends the wait earlier. It is checked whenever virtual time is about to move.</param>
    /// <exception cref="OperationCanceledException">The run is over.</exception>
    public void RunUntil(long end, Func<bool>? isDone = null)
    {
        var outer = (Current, SynchronizationContext.Current);
        _nestedLoops++;
        while (!kernel.IsOver)
        {
            // If no event is due by the end, 'next' is just after it. Time then moves to the end, and no event runs.
            long next = Math.Min(_queue.NextTime, end + 1);
            if (next > Now)
            {
                if (Now >= end || isDone?.Invoke() == true)
                    break;
                MoveTime(Math.Min(next, end));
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

    private void MoveTime(long time)
    {
        if (time > kernel.TimeLimit)
        {
            Now = kernel.TimeLimit;
            kernel.Progress.FailAtTimeLimit();
            return;
        }

        // The limits for one instant of virtual time begin anew.
        kernel.LoopLimits.BeginInstant(ticks: time - Now);
        Now = time;
        kernel.WorkLimits.BeginInstant(kernel);
    }

    private void RunTurn(in Work work)
    {
        // A paused node queues its events again when it resumes.
        if (work.Owner is { Node.IsHalted: true } paused)
        {
            paused.Node.Defer(work);
            return;
        }

        BeginTurn(work);
        Execute(work.Owner, work.Run, work.State, work.RunsNodeCode);
        // A thread that was blocked in an endless loop is released after the run, only to empty its stack. It must not run checks.
        if (kernel.IsOver && ParkedThread.Unwinding is not null)
            return;
        RecordEndOfTurn();
        CheckAfterTurn(work.Owner, _changedNode);
        _changedNode = null;
    }

    private void BeginTurn(in Work work)
    {
        Events++;
        kernel.Trace.BeginTurn(Now, work);
        kernel.Lines?.BeginTurn();
        kernel.Fields?.BeginTurn();
        kernel.LoopLimits.BeginTurn();
    }

    private void BeforeCodeOf(Incarnation owner)
    {
        kernel.Trace.NoteCodeRuns(owner.Node.Address);
        _breakpoint?.StopIfDue(owner);
        // The scenario runs as a node, too, but invariants are about the submission's nodes.
        if (!owner.IsTester)
            _changedNode = owner.Node;
    }

    private void RecordEndOfTurn()
    {
        kernel.Printed?.EndLine();
        if (kernel.IsTraced && _changedNode is not null)
            kernel.Checks.RecordState(_changedNode);
    }

    // At most one branch ends the run, so their order decides which reason a student sees. A broken simulation comes before
    // a broken invariant, because it makes the invariant meaningless.
    private void CheckAfterTurn(Incarnation? owner, SimulatedNode? changed)
    {
        // Probes show a server's state, to explain a failure. They run even if the turn has failed, as the cause may be visible only now.
        if (changed is not null)
            kernel.Checks.Probe(changed);
        if (kernel.PendingFailures.ToReport is { } pending)
        {
            kernel.Judge.Fail(pending.Kind, pending.Reason);
            return;
        }

        string? endlessLoop = kernel.LoopLimits.CountEvent(owner);
        if (endlessLoop is not null)
            kernel.Judge.FailInLoopOfEvents(endlessLoop);
        else if (!kernel.IsOver && kernel.WorkLimits.ExceededTotal(Events) is { } tooMuchWork)
            kernel.Judge.FailAtTotal(tooMuchWork);
        else if (kernel.Options.Cancel.IsCancellationRequested)
            kernel.Judge.Stop(new RunEnd.Undecided("the run was cancelled", IsAtLimit: true));
        else if (changed is not null)
            kernel.Checks.CheckInvariants(changed);
    }
}
