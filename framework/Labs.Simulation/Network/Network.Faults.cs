namespace Labs.Simulation;

/// <content>The methods with which a scenario cuts, slows down and restores the one-way links between nodes. A change affects only the
/// messages that are sent afterwards.
/// <para>To shrink a failure, Labs repeats the run with some faults suppressed. So each public method that injects a fault must first ask
/// <c>Happens</c>. A suppressed fault is still passed to the link, which notes it but keeps working, and is left out of the trace. Ending a
/// suppressed fault changes nothing for the nodes.</para>
/// <para>Old seeds and saved failures must keep producing the same runs. So for an existing fault, don't change the key that is passed to
/// <c>Happens</c>, because keys are stored in files. And don't add, remove or reorder calls of <c>FaultRecorder.Record</c>, which writes to
/// the trace and also changes the hash by which runs are compared. The text of such a call may change.</para></content>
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
        LinkBetween(source, target).Restore();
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
            link.Restore();
        _world.FaultRecorder.Record(node, EventKind.Join, "from and to all others");
    }

    /// <summary>Splits the network into sides that can't reach each other.</summary>
    /// <remarks>Links within a side are restored, and links between sides are cut. Links of other nodes don't change.</remarks>
    public void Partition(params IReadOnlyList<SimulatedNode>[] sides)
    {
        ArgumentNullException.ThrowIfNull(sides);
        // A single side cuts nothing and only restores links, so it gets its own description. TrimStart removes the separator that an empty
        // first side would leave at the front.
        var happens = Happens($"partition {FormatSides(" ")}", () => sides.Length == 1
            ? $"all links work between {FormatSides(", ")}"
            : $"the network splits: {FormatSides(", ").TrimStart(' ', '|')}");
        var nodesWithSides = sides.SelectMany((side, number) => side.Select(node => (node, number))).ToList();
        foreach (var (source, sourceSide) in nodesWithSides)
        {
            foreach (var (target, targetSide) in nodesWithSides.Where(other => other.node != source))
            {
                if (sourceSide == targetSide)
                    LinkBetween(source, target).Restore();
                else
                    LinkBetween(source, target).Cut(happens);
            }
        }

        // Even a suppressed partition has restored the links within its sides. RecordCuts shows those changes in the trace, without
        // recording a fault or changing the hash.
        if (happens)
            _world.FaultRecorder.Record(node: null, EventKind.Partition, FormatSides(" "));
        else
            _world.FaultRecorder.RecordCuts(cause: Trace.NoEvent);

        // For example, "raft/0 raft/1 | raft/2".
        string FormatSides(string separator) =>
            string.Join(" | ", sides.Select(side => string.Join(separator, side.Select(node => node.Address))));
    }

    /// <summary>Restores every link, and resets the delays that <see cref="SetLatency"/> has set.</summary>
    public void Heal()
    {
        foreach (var link in _links.Values)
        {
            link.Restore();
            link.ResetLatency();
        }

        _world.FaultRecorder.Record(node: null, EventKind.Heal, "every link");
    }

    /// <summary>Sets the range of delays of a link in one direction, in place of the profile's range.</summary>
    /// <remarks>The run's <see cref="Timing"/> decides how the delays are distributed within the range.</remarks>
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

    /// <summary>Cuts or restores several links as one fault, for a search (a scenario that chooses its steps at random).</summary>
    /// <remarks>This doesn't ask <c>Happens</c>, because a search is shrunk by removing whole steps.</remarks>
    /// <param name="node">The node at which the trace shows the fault.</param>
    /// <param name="text">The fault's description in the trace.</param>
    internal void ChangeLinks(IEnumerable<(SimulatedNode From, SimulatedNode To)> links, bool isCut, SimulatedNode node, string text)
    {
        foreach (var (from, to) in links)
        {
            if (isCut)
                LinkBetween(from, to).Cut(happens: true);
            else
                LinkBetween(from, to).Restore();
        }

        _world.FaultRecorder.Record(node, isCut ? EventKind.Cut : EventKind.Join, text);
    }

    /// <summary>Lists the nodes that a node is cut off from, for reports.</summary>
    /// <remarks>The arrow points right if only the node's outgoing link is cut, left if only its incoming link is cut, and is empty if both
    /// are.</remarks>
    internal List<(string Arrow, string Address)> ListCutPeers(SimulatedNode node) =>
    [
        .. _world.Nodes.Where(other => other != node && (IsCut(node, other) || IsCut(other, node)))
            .Select(other => (!IsCut(other, node) ? "\u2192" : !IsCut(node, other) ? "\u2190" : "", other.Address)),
    ];

    internal bool IsCut(SimulatedNode source, SimulatedNode target) =>
        _links.TryGetValue((source.Index, target.Index), out var link) && link.IsCut;

    // Returns whether a fault takes effect, which it always does unless shrinking has supplied a list of allowed faults (DeviationFilter).
    // The key names the fault on that list, and the text describes it in a report. The filter numbers the faults that have the same key, so
    // ask exactly once for each.
    private bool Happens(string key, Func<string> text) =>
        Kernel.DeviationFilter is not { } deviations || deviations.TryRecordFault(key, text);

    private IEnumerable<Link> LinksAround(SimulatedNode node)
    {
        foreach (var other in _world.Nodes.Where(other => other != node))
        {
            yield return LinkBetween(node, other);
            yield return LinkBetween(other, node);
        }
    }
}
