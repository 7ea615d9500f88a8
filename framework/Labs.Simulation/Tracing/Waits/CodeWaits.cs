namespace Labs.Simulation;

/// <summary>Keeps the waits of the nodes' code, so that a report can say which lines are waiting, and for what.</summary>
/// <remarks><see cref="AwaitTracker"/> adds the waits at awaits, and <see cref="TimerTracker"/> the waits for timers. Recording them all
/// would flood the trace. So a wait enters the trace only if the run fails for lack of progress and <see cref="ReportedWaits"/> selects
/// it.</remarks>
internal sealed class CodeWaits(Kernel kernel)
{
    private readonly HashSet<CodeWait> _open = [];
    private readonly ReportedWaits _reported = new();

    /// <summary>The node whose waits should be recorded at this moment; null if no node's code is running, or if it runs only because its
    /// state is being observed (<see cref="InvariantRunner.IsObserving"/>).</summary>
    public Incarnation? RecordedNode => kernel.Checks.IsObserving ? null : kernel.RunningNode;

    private TimeSpan Now => TimeSpan.FromTicks(kernel.Now);

    /// <summary>Creates an event for a source line, with its number and its cause, but doesn't add it to the trace.</summary>
    public TraceEvent Reserve(Incarnation node, SourceLine line, EventKind kind, string text = "") =>
        kernel.Trace.ReserveEvent(
            TraceEvent.Of(Now, node.Node.Address, kind, text) with { Incarnation = node.Node.Incarnation, Source = line });

    public void Add(CodeWait wait) => _open.Add(wait);

    /// <summary>Removes an open wait, so that it is never reported.</summary>
    public void Forget(CodeWait wait) => _open.Remove(wait);

    /// <summary>Ends a wait, which may still be reported if it was long.</summary>
    public void End(CodeWait wait)
    {
        _open.Remove(wait);
        wait.Lasted = Now - wait.Begin.At;
        // Only a wait for a lock has a request. Its end marks the moment at which the lock changed hands.
        wait.Target.Request?.Resumed = Now;
        if (wait.IsForDelay)
            wait.ClockRemark = kernel.Current?.Node.Clock.ExplainShortDelay(wait.Begin.At);
        _reported.AddEnded(wait);
    }

    /// <summary>Returns the events of the waits that may explain a stall. The open waits of crashed nodes are left out.</summary>
    /// <param name="since">The time at which the stall began.</param>
    /// <param name="activities">The chains of awaits whose open waits must not be crowded out by other waits at the same line.</param>
    public IEnumerable<TraceEvent> Events(TimeSpan since, IEnumerable<int> activities) =>
        _reported.Events(_open.Where(wait => wait.Node.IsAlive), since, Now, activities);
}
