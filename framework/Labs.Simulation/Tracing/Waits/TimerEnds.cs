namespace Labs.Simulation;

/// <summary>Remembers how each source line's last timer or delay ended, to explain a run that fails because a node has gone idle.</summary>
/// <remarks>For example, a server stops its election timer and never sets it again. Timers end all the time, and that is normally harmless.
/// So an end only reserves a trace event. That event enters the trace if the run fails for lack of progress and the node has nothing left
/// to wake it, which is why the texts can say "never again".</remarks>
internal sealed class TimerEnds(Kernel kernel)
{
    private const int EndsPerNodeMax = 4;

    // The last end of each timer and delay, for each incarnation (one life of a node, until it crashes). A timer is identified by the line
    // that created it, and a delay by the line that awaits it.
    private readonly Dictionary<(Incarnation Node, SourceLine Line), TraceEvent> _ends = [];

    /// <summary>Forgets a timer's last end, because the running node has set the timer again.</summary>
    public void Set(SourceLine created)
    {
        if (kernel.Current is { } node)
            _ends.Remove((node, created));
    }

    /// <summary>Records that the running node has stopped a timer.</summary>
    /// <param name="line">The line that stopped it; null if it is unknown.</param>
    public void Stop(SourceLine created, SourceLine? line) =>
        Add(created, line, EventVariant.StoppedTimer, "stops a timer, and never sets it again");

    /// <summary>Records that a timer has fired.</summary>
    /// <param name="line">The line that had set it; null if it is unknown.</param>
    /// <param name="begin">The virtual time at which it was set.</param>
    public void Fire(SourceLine created, SourceLine? line, TimeSpan begin) =>
        Add(created, line, EventVariant.LastTimer, "a timer fires, and is never set again" + ClockRemark(begin));

    public void EndDelay(SourceLine line, TimeSpan begin) =>
        Add(line, line, EventVariant.LastTimer, "continues after a delay, and never waits at that line again" + ClockRemark(begin));

    /// <summary>Returns the last few ends on each idle node, preferring timers that were stopped to those that expired.</summary>
    public IEnumerable<TraceEvent> Events() => _ends.GroupBy(end => end.Key.Node, end => end.Value)
        .Where(ends => IsIdle(ends.Key))
        .SelectMany(ends => ends.OrderBy(end => end.Variant == EventVariant.StoppedTimer).ThenBy(end => end.Id).TakeLast(EndsPerNodeMax))
        .OrderBy(end => end.Id);

    // Returns a clause saying that a change of the clock's speed may have ended the timer early; null or empty if there is no such change.
    private string? ClockRemark(TimeSpan begin) => kernel.Current?.Node.Clock.ExplainShortDelay(begin);

    // A live node is idle if it has no queued event. Only the event queue knows all timers, including those of cancellations and of remote
    // calls. A node that is paused (IsHalted), or whose clock is stopped, doesn't count as idle, because its timers are then held outside
    // the queue.
    private bool IsIdle(Incarnation node) =>
        node is { IsAlive: true, Node: { IsHalted: false, Clock.StoppedClock: null } } && !kernel.EventLoop.HasWorkOf(node);

    private void Add(SourceLine identity, SourceLine? line, EventVariant variant, string text)
    {
        if (kernel.RunningNode is not { } node)
            return;
        var end = TraceEvent.Of(TimeSpan.FromTicks(kernel.Now), node.Node.Address, EventKind.Note, text);
        _ends[(node, identity)] = kernel.Trace.ReserveEvent(end with { Variant = variant, Source = line });
    }
}
