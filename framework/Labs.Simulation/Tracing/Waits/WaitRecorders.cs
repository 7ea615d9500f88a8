namespace Labs.Simulation;

/// <summary>Groups the recorders of what the scenario and the nodes' code are waiting for, and adds their findings to the trace if the run
/// <i>stalls</i>, that is, fails for lack of progress.</summary>
/// <remarks>
/// <para>Nearly all waits end soon, and recording them would flood the trace. So a wait only reserves an event, which
/// <see cref="InsertAtStall"/> may insert later. For example, the scenario times out after waiting 10 s for a put. The trace then gets that
/// wait, the put's unfinished call, marked as late, and the lines at which the nodes' code is waiting.</para>
/// <para>These recorders exist only in a <i>traced</i> run, which records events for a report. That run must match the untraced one, so
/// they must never affect it.</para>
/// </remarks>
internal sealed class WaitRecorders(Kernel kernel)
{
    private const int InsertedCallsMax = 100;
    private const int InsertedCodeWaitsMax = 1000;

    private bool _hasInserted;

    /// <summary>What the scenario waits for, and which of its waits is <i>overdue</i>: the one whose timeout fails the run.</summary>
    public ScenarioWaits Scenario { get; } = new(kernel);

    /// <summary>The scenario's direct calls to nodes.</summary>
    public ScenarioCalls Calls { get; } = new(kernel);

    /// <summary>Which of the unfinished calls are <i>late</i>, that is, to blame for the stall.</summary>
    public LateCalls Late { get; } = new(kernel);

    /// <summary>The scenario's failed checks whose exceptions have not ended the run yet.</summary>
    public LateChecks Checks { get; } = new(kernel);

    /// <summary>The nodes that don't yet satisfy the condition that the scenario waits for.</summary>
    public LaggingNodes Lagging { get; } = new(kernel);

    /// <summary>The waits of the nodes' code, at awaits and for timers.</summary>
    public CodeWaits Code { get; } = new(kernel);

    /// <summary>Begins and ends a wait in <see cref="Code"/> for each await.</summary>
    public AwaitTracker Awaits { get; } = new(kernel);

    /// <summary>What an awaited task stands for, such as a reply or a lock.</summary>
    public WaitTargets Targets { get; } = new(kernel);

    /// <summary>How each timer or delay last ended.</summary>
    public TimerEnds Ends { get; } = new(kernel);

    /// <summary>Records that a deadlock, or a limit on time or work, is ending the run while the scenario is waiting.</summary>
    /// <remarks>Unless a wait is already overdue, the current wait counts as timed out. The calls that the overdue wait is for count as
    /// late.</remarks>
    public void NoteStuck()
    {
        Scenario.MarkCurrentOverdue();
        Late.BlameStuckCalls(waitBegan: Scenario.Overdue?.At, waiter: Scenario.OverdueTask ?? Scenario.MainTask);
    }

    /// <summary>Adds to the trace the scenario's failed wait, its unfinished calls, the waits of the nodes' code, and the last timers of
    /// nodes that have gone idle.</summary>
    /// <remarks>Only the first call has an effect. A final check may report a second stall, but the run keeps its first failure.</remarks>
    public void InsertAtStall()
    {
        if (_hasInserted)
            return;
        _hasInserted = true;

        var failedWait = FailedWait();
        TraceEvent[] calls = [.. Calls.PendingEvents(call => Late.IsLate(call, Scenario.OverdueTask)).Take(InsertedCallsMax)];
        // Passing the calls' activities (chains of awaits) keeps other waits at the same lines from crowding out the waits of these calls.
        var codeWaits = Code.Events(since: failedWait?.At ?? TimeSpan.Zero, activities: calls.Select(call => call.Activity));
        TraceEvent[] scenarioWaits = failedWait is null ? [] : [failedWait];
        kernel.Trace.Insert([.. calls, .. codeWaits.Take(InsertedCodeWaitsMax), .. Ends.Events(), .. scenarioWaits]);
    }

    // Returns the wait that timed out, or else the current wait, or null. If a check has failed and named the late calls itself, then the
    // current wait is unrelated to the failure, and is left out.
    private TraceEvent? FailedWait() => Scenario.Overdue ?? (Late.HasHint ? null : Scenario.CurrentWithLagging());
}
