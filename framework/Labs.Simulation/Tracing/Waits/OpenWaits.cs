namespace Labs.Simulation;

/// <summary>Holds the recorders of what the scenario and the nodes' code are waiting for, and adds their events to a stalled run.</summary>
/// <remarks>Nearly all waits end soon, and would only fill the trace. So a wait only reserves its event, which is inserted if the run fails
/// for lack of progress. For example, the scenario waits 10 s for a put, in vain. The trace then gets that wait, the put's open call,
/// marked as late, and the lines at which the nodes' code is waiting.</remarks>
internal sealed class OpenWaits(Kernel kernel)
{
    private const int InsertedCallsMax = 100;
    private const int InsertedCodeWaitsMax = 1000;

    private bool _hasInserted;

    public ScenarioWaits Scenario { get; } = new(kernel);

    public ScenarioCalls Calls { get; } = new(kernel);

    public LateCalls Late { get; } = new(kernel);

    public LaggingNodes Lagging { get; } = new(kernel);

    public CodeWaits Code { get; } = new(kernel);

    public AwaitTracker Awaits { get; } = new(kernel);

    public WaitTargets Targets { get; } = new(kernel);

    public TimerEnds Ends { get; } = new(kernel);

    /// <summary>Records that a limit of the run ends it, and not a check. The late calls are those for which the scenario waits.</summary>
    public void NoteStuck()
    {
        Scenario.TimeOutCurrent();
        Late.NoteStuck(waitBegan: Scenario.Overdue?.At, waiter: Scenario.OverdueTask ?? Scenario.MainTask);
    }

    /// <summary>Adds the scenario's wait to the trace, with its calls that have not returned, and the waits of the nodes' code.</summary>
    /// <remarks>Only the first call does so. A final check may fail for lack of progress, too, but the run keeps its first end.</remarks>
    public void InsertAtStall()
    {
        if (_hasInserted)
            return;
        _hasInserted = true;

        var failedWait = FailedWait();
        TraceEvent[] calls = [.. Calls.PendingEvents(call => Late.IsLate(call, Scenario.OverdueTask)).Take(InsertedCallsMax)];
        var codeWaits = Code.Events(since: failedWait?.At ?? TimeSpan.Zero, calls.Select(call => call.Activity));
        TraceEvent[] scenarioWaits = failedWait is null ? [] : [failedWait];
        kernel.Trace.Insert([.. calls, .. codeWaits.Take(InsertedCodeWaitsMax), .. Ends.Events(), .. scenarioWaits]);
    }

    // The wait that has run out, or else the current one. But a check that names its late calls has nothing to do with the current wait.
    private TraceEvent? FailedWait() => Scenario.Overdue ?? (Late.HasHint ? null : Scenario.CurrentWithLagging());
}
