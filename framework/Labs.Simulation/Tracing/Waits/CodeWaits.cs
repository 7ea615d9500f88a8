namespace Labs.Simulation;

/// <summary>Keeps the waits of the nodes' code, so that the report of a stall can say which lines are waiting, and for what.</summary>
/// <remarks><see cref="AwaitTracker"/> adds a wait for an await, and <see cref="TimerTracker"/> one for a timer. No wait is in the trace
/// unless the run stalls and <see cref="ReportedWaits"/> chooses it.</remarks>
internal sealed class CodeWaits(Kernel kernel)
{
    private readonly HashSet<CodeWait> _open = [];
    private readonly ReportedWaits _reported = new();

    /// <summary>The running node; null if there is none, or if its code runs only because the suite reads a probe.</summary>
    public Incarnation? RecordedNode => kernel.Checks.IsObserving ? null : kernel.RunningNode;

    private TimeSpan Now => TimeSpan.FromTicks(kernel.Now);

    /// <summary>Reserves an event of a line, which enters the trace only with a reported wait.</summary>
    public TraceEvent Reserve(Incarnation node, SourceLine line, EventKind kind, string text = "") =>
        kernel.Trace.Reserve(TraceEvent.Of(Now, node.Node.Address, kind, text) with { Incarnation = node.Node.Incarnation, Source = line });

    public void Add(CodeWait wait) => _open.Add(wait);

    /// <summary>Removes an open wait, so that it is never reported.</summary>
    public void Forget(CodeWait wait) => _open.Remove(wait);

    /// <summary>Ends a wait, which may still be reported if it was long.</summary>
    public void End(CodeWait wait)
    {
        _open.Remove(wait);
        wait.Lasted = Now - wait.Begin.At;
        wait.For.Request?.Resumed = Now;
        if (wait.IsForDelay)
            wait.ClockRemark = kernel.Current?.Node.Clock.RemarkOnDelay(wait.Begin.At);
        _reported.AddEnded(wait);
    }

    /// <inheritdoc cref="ReportedWaits.Events"/>
    public IEnumerable<TraceEvent> Events(TimeSpan since, IEnumerable<int> activities) =>
        _reported.Events(_open.Where(wait => wait.Node.IsAlive), since, Now, activities);
}
