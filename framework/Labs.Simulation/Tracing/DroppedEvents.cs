namespace Labs.Simulation;

/// <summary>Preserves each node's last known state when a full trace drops its oldest events.</summary>
/// <remarks>A report shows a few state values for each node, such as its term. An event's <c>State</c> has only the values that the event
/// changed, and is null if it changed none. So dropping events would leave the report without a starting state. This class therefore folds
/// the dropped changes into one synthetic event per node, its <i>summary</i>. Memory must not grow with the number of dropped
/// events.</remarks>
internal sealed class DroppedEvents
{
    // By node address: the summary with the latest of each state value, and whether the node is crashed or paused.
    private readonly Dictionary<string, (TraceEvent Summary, bool IsInactive)> _nodes = new(StringComparer.Ordinal);

    public int Count { get; private set; }

    /// <summary>Folds a dropped event into its node's summary. Events must be added oldest first.</summary>
    public void Add(TraceEvent dropped)
    {
        Count++;
        bool deactivates = dropped.Event is EventKind.Crash or EventKind.Pause;
        bool activates = dropped.Event is EventKind.Start or EventKind.Resume;
        if (dropped.State is null && !deactivates && !activates)
            return;
        var empty = TraceEvent.Of(dropped.At, dropped.Node, EventKind.State, text: "");
        var (summary, wasInactive) = _nodes.GetValueOrDefault(dropped.Node, (empty, false));
        bool isInactive = deactivates || (wasInactive && !activates);
        _nodes[dropped.Node] = (WithChangesOf(dropped, summary), isInactive);
    }

    /// <summary>Returns the summary of each node that has state values and was active at the end of the dropped events.</summary>
    /// <remarks>Crashed and paused nodes are left out, because an event of theirs would wrongly suggest that their code was
    /// running.</remarks>
    public List<TraceEvent> LastStates() =>
        [.. _nodes.Values.Where(node => !node.IsInactive && node.Summary.State?.Count > 0).Select(node => node.Summary)];

    private static TraceEvent WithChangesOf(TraceEvent dropped, TraceEvent summary)
    {
        var changed = dropped.State ?? [];
        var unchanged = (summary.State ?? []).Where(value => changed.All(other => other.Name != value.Name));
        // CutOff lists the peers from which this node is cut off, and is null if unchanged. Add need not test it, because an event that
        // sets CutOff always sets State too.
        return summary with { State = [.. unchanged, .. changed], CutOff = dropped.CutOff ?? summary.CutOff };
    }
}
