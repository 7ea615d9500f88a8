namespace Labs.Simulation;

/// <summary>Remembers how the last timer or delay of each line has ended, in a traced run.</summary>
/// <remarks>Timers end all the time. So an end becomes an event only after a timeout, on a node that has nothing left to wake it.</remarks>
internal sealed class TimerEnds(Kernel kernel)
{
    private const int EndsOfNodeMax = 4;

    // The line is the one that has created the timer, or that awaits the delay.
    private readonly Dictionary<(Incarnation Node, SourceLine Line), TraceEvent> _ends = [];

    /// <summary>Records that the running node has set a timer that a line has created.</summary>
    public void Set(SourceLine created)
    {
        if (kernel.Current is { } node)
            _ends.Remove((node, created));
    }

    /// <summary>Records that the running node has stopped such a timer, at a line that may be unknown.</summary>
    public void Stop(SourceLine created, SourceLine? line) =>
        Add(created, line, EventVariant.StoppedTimer, "stops a timer, and never sets it again");

    /// <summary>Records that such a timer has fired, and the line that had set it.</summary>
    public void Fire(SourceLine created, SourceLine? line, TimeSpan begin) =>
        Add(created, line, EventVariant.LastTimer, "a timer fires, and is never set again" + ClockRemark(begin));

    public void EndDelay(SourceLine line, TimeSpan begin) =>
        Add(line, line, EventVariant.LastTimer, "continues after a delay, and never waits at that line again" + ClockRemark(begin));

    /// <summary>Returns the last ends on the nodes that have no timer or delay running.</summary>
    public IEnumerable<TraceEvent> Events() => _ends.GroupBy(end => end.Key.Node, end => end.Value)
        .Where(ends => IsIdle(ends.Key))
        .SelectMany(ends => ends.OrderBy(end => end.Variant == EventVariant.StoppedTimer).ThenBy(end => end.Id).TakeLast(EndsOfNodeMax))
        .OrderBy(end => end.Id);

    private string? ClockRemark(TimeSpan begin) => kernel.Current?.Node.Clock.RemarkOnDelay(begin);

    // Only the queue knows all timers, such as those of a cancellation or of a call. A pause and a stopped clock keep them elsewhere.
    private bool IsIdle(Incarnation node) =>
        node is { IsAlive: true, Node: { IsHalted: false, Clock.Stopped: null } } && !kernel.EventLoop.HasWorkOf(node);

    private void Add(SourceLine key, SourceLine? line, EventVariant variant, string text)
    {
        if (kernel.RunningNode is not { } node)
            return;
        var end = TraceEvent.Of(TimeSpan.FromTicks(kernel.Now), node.Node.Address, EventKind.Note, text);
        _ends[(node, key)] = kernel.Trace.Reserve(end with { Variant = variant, Source = line });
    }
}
