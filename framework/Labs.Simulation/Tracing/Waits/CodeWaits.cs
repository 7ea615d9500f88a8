namespace Labs.Simulation;

/// <summary>Keeps the nodes' waits at awaits and for timers, so that a report can say which lines are waiting, and for what.</summary>
/// <remarks>Recording every wait would flood the trace. So a wait only reserves an event when it begins. That event enters the trace if the
/// run <i>stalls</i> (fails for lack of progress) and <see cref="ReportedWaits"/> selects the wait.</remarks>
internal sealed class CodeWaits(Kernel kernel)
{
    private readonly HashSet<CodeWait> _open = [];
    private readonly ReportedWaits _reported = new();

    /// <summary>The node whose waits should be recorded at this moment; null if no node's code is running, or if it runs only because its
    /// state is being read for a report (<see cref="InvariantRunner.IsObserving"/>).</summary>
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
        // Only a wait for a lock has a Request, its entry in the lock's queue. Resumed tells a report when the lock changed hands.
        wait.Target.Request?.Resumed = Now;
        // A scenario can change the speed of a node's clock, which makes a delay look too short. The remark explains that in the report.
        if (wait.IsForDelay)
            wait.ClockRemark = kernel.Current?.Node.Clock.ExplainShortDelay(wait.Begin.At);
        _reported.AddEnded(wait);
    }

    /// <summary>Returns the events of the waits that may explain a stall. The open waits of crashed nodes are left out.</summary>
    /// <param name="since">The time at which the stall began.</param>
    /// <param name="activities">The numbers of the activities (chains of awaits) that matter to the report. Only a few waits are reported
    /// for each line, and the open waits of these activities are not crowded out by others.</param>
    public IEnumerable<TraceEvent> Events(TimeSpan since, IEnumerable<int> activities) =>
        _reported.Events(_open.Where(wait => wait.Node.IsAlive), since, Now, activities);
}
