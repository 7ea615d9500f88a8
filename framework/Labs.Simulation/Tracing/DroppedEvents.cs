namespace Labs.Simulation;

/// <summary>A summary of the oldest events of a run, which the trace has dropped because it had reached its limit.</summary>
/// <remarks>A report shows values for each node, such as its term. An event contains only the values that it has changed. So without the
/// last values in the dropped events, the report couldn't show a node's state at the first event that is left. The summary must
/// stay small: it has one entry for each node, however many events are dropped.</remarks>
internal sealed class DroppedEvents
{
    // For each node, an event that contains all its last values. An inactive node has crashed or is paused.
    private readonly Dictionary<string, (TraceEvent Summary, bool IsInactive)> _nodes = new(StringComparer.Ordinal);

    public int Count { get; private set; }

    /// <summary>Takes the next dropped event. They must come oldest first.</summary>
    public void Add(TraceEvent dropped)
    {
        Count++;
        bool deactivates = dropped.Event is EventKind.Crash or EventKind.Pause;
        bool activates = dropped.Event is EventKind.Start or EventKind.Resume;
        if (dropped.State is null && !deactivates && !activates)
            return;
        var empty = TraceEvent.Of(dropped.At, dropped.Node, EventKind.State, "");
        var (summary, wasInactive) = _nodes.GetValueOrDefault(dropped.Node, (empty, false));
        bool isInactive = deactivates || (wasInactive && !activates);
        _nodes[dropped.Node] = (WithChangesOf(dropped, summary), isInactive);
    }

    /// <summary>Returns one event with all last values for each node that was active at the end of the dropped events.</summary>
    /// <remarks>An event of a crashed or paused node would wrongly suggest that its code was running then.</remarks>
    public List<TraceEvent> LastStates() =>
        [.. _nodes.Values.Where(node => !node.IsInactive && node.Summary.State?.Count > 0).Select(node => node.Summary)];

    private static TraceEvent WithChangesOf(TraceEvent dropped, TraceEvent summary)
    {
        var changed = dropped.State ?? [];
        var unchanged = (summary.State ?? []).Where(value => changed.All(other => other.Name != value.Name));
        // CutOff lists the nodes that this one can't reach. An event that changes it also has a state.
        return summary with { State = [.. unchanged, .. changed], CutOff = dropped.CutOff ?? summary.CutOff };
    }
}
