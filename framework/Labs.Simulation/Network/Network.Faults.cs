namespace Labs.Simulation;

/// <content>The faults that a scenario injects into links. Each public method that injects one first asks <c>Happens</c>, so that
/// shrinking can suppress it. Ending a suppressed fault changes nothing for the nodes.</content>
public sealed partial class Network
{
    /// <summary>Cuts a link in one direction.</summary>
    /// <remarks>Requests and replies from <paramref name="source"/> no longer reach <paramref name="target"/>.</remarks>
    public void Cut(SimulatedNode source, SimulatedNode target)
    {
        ArgumentNullException.ThrowIfNull(source);
        ArgumentNullException.ThrowIfNull(target);
        var happens = Happens(
            $"cut {source.Address}>{target.Address}", () => $"{source.Address} can no longer reach {target.Address}");
        LinkBetween(source, target).Cut(happens);
        if (happens)
            _world.FaultRecorder.Record(source, EventKind.Cut, $"its messages to {target.Address}");
    }

    /// <summary>Restores a link in one direction.</summary>
    public void Join(SimulatedNode source, SimulatedNode target)
    {
        ArgumentNullException.ThrowIfNull(source);
        ArgumentNullException.ThrowIfNull(target);
        LinkBetween(source, target).Join();
        _world.FaultRecorder.Record(source, EventKind.Join, $"its messages to {target.Address}");
    }

    /// <summary>Cuts a node off from all others, in both directions.</summary>
    public void Isolate(SimulatedNode node)
    {
        ArgumentNullException.ThrowIfNull(node);
        var happens = Happens($"isolate {node.Address}", () => $"{node.Address} is cut off from all others");
        foreach (var link in LinksAround(node))
            link.Cut(happens);
        if (happens)
            _world.FaultRecorder.Record(node, EventKind.Cut, "from and to all others");
    }

    /// <summary>Connects a node with all others, in both directions, even with nodes that were isolated themselves.</summary>
    public void Reconnect(SimulatedNode node)
    {
        ArgumentNullException.ThrowIfNull(node);
        foreach (var link in LinksAround(node))
            link.Join();
        _world.FaultRecorder.Record(node, EventKind.Join, "from and to all others");
    }

    /// <summary>Splits the network.</summary>
    /// <remarks>All links within a side work, and all links between two sides are cut. Links of other nodes don't change.</remarks>
    public void Partition(params IReadOnlyList<SimulatedNode>[] sides)
    {
        ArgumentNullException.ThrowIfNull(sides);
        // With only one side, all its links work again. The first side may be empty.
        var happens = Happens($"partition {Names(" ")}", () => sides.Length == 1
            ? $"all links work between {Names(", ")}"
            : $"the network splits: {Names(", ").TrimStart(' ', '|')}");
        var sideOf = sides.SelectMany((side, number) => side.Select(node => (node, number))).ToList();
        foreach (var (source, side) in sideOf)
        {
            foreach (var (target, other) in sideOf.Where(other => other.node != source))
            {
                if (side == other)
                    LinkBetween(source, target).Join();
                else
                    LinkBetween(source, target).Cut(happens);
            }
        }

        // Even a suppressed partition has restored the links within its sides, and the trace must show that.
        if (happens)
            _world.FaultRecorder.Record(null, EventKind.Partition, Names(" "));
        else
            _world.FaultRecorder.RecordCuts(Trace.NoEvent);

        string Names(string separator) =>
            string.Join(" | ", sides.Select(side => string.Join(separator, side.Select(node => node.Address))));
    }

    /// <summary>Restores every link, and resets the delays that <see cref="SetLatency"/> has set.</summary>
    public void Heal()
    {
        foreach (var link in _links.Values)
        {
            link.Join();
            link.ResetLatency();
        }

        _world.FaultRecorder.Record(null, EventKind.Heal, "every link");
    }

    /// <summary>Sets the delay of a link in one direction, which replaces the profile's delay.</summary>
    /// <remarks>The run's <see cref="Timing"/> distributes the delays over the range.</remarks>
    public void SetLatency(SimulatedNode source, SimulatedNode target, TimeSpan least, TimeSpan most)
    {
        ArgumentNullException.ThrowIfNull(source);
        ArgumentNullException.ThrowIfNull(target);
        var range = least == most ? $"{least.TotalMilliseconds} ms" : $"{least.TotalMilliseconds} to {most.TotalMilliseconds} ms";
        var happens = Happens(
            $"latency {source.Address}>{target.Address}", () => $"messages from {source.Address} to {target.Address} take {range}");
        LinkBetween(source, target).SetLatency(new(least, most), happens);
        if (happens)
            _world.FaultRecorder.Record(source, EventKind.Latency, $"{range} to {target.Address}");
    }

    /// <summary>Whether the link between two nodes works in both directions.</summary>
    public bool IsConnected(SimulatedNode one, SimulatedNode other)
    {
        ArgumentNullException.ThrowIfNull(one);
        ArgumentNullException.ThrowIfNull(other);
        return !LinkBetween(one, other).IsCut && !LinkBetween(other, one).IsCut;
    }

    /// <summary>Cuts or restores several links as one fault. It is a step of a search, so shrinking removes the whole step.</summary>
    /// <param name="node">The node at which the trace shows the fault.</param>
    internal void Change(IEnumerable<(SimulatedNode From, SimulatedNode To)> links, bool isCut, SimulatedNode node, string text)
    {
        foreach (var (from, to) in links)
        {
            if (isCut)
                LinkBetween(from, to).Cut(happens: true);
            else
                LinkBetween(from, to).Join();
        }

        _world.FaultRecorder.Record(node, isCut ? EventKind.Cut : EventKind.Join, text);
    }

    /// <summary>Lists the nodes that a node is cut off from.</summary>
    /// <remarks>An arrow marks a node that is cut off in only one direction.</remarks>
    internal List<(string Arrow, string Address)> CutFrom(SimulatedNode node) =>
    [
        .. _world.Nodes.Where(other => other != node && (IsCut(node, other) || IsCut(other, node)))
            .Select(other => (!IsCut(other, node) ? "\u2192" : !IsCut(node, other) ? "\u2190" : "", other.Address)),
    ];

    internal bool IsCut(SimulatedNode source, SimulatedNode target) =>
        _links.TryGetValue((source.Index, target.Index), out var link) && link.IsCut;

    private bool Happens(string key, Func<string> text) => Kernel.Deviations is not { } deviations || deviations.FaultHappens(key, text);

    private IEnumerable<Link> LinksAround(SimulatedNode node)
    {
        foreach (var other in _world.Nodes.Where(other => other != node))
        {
            yield return LinkBetween(node, other);
            yield return LinkBetween(other, node);
        }
    }
}
