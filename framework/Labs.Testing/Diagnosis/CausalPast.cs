using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The part of a run that can have influenced its failure: all that happened before it at its nodes, and all that happened at
/// other nodes before they sent a message that leads there.</summary>
internal sealed class CausalPast
{
    private readonly RunIndex _index;

    // For each place, the last time from which something has led to the failure.
    private readonly Dictionary<string, TimeSpan> _horizons = new(StringComparer.Ordinal);

    public CausalPast(FailureScene scene)
    {
        _index = scene.Index;
        foreach (string node in NodesAtEnd(scene))
            Extend(node, scene.FailureEvent.At);
        foreach (var happened in EventsOfFailure(scene))
            Extend(happened.Node, happened.At);
        foreach (var arrival in _index.Events.Reverse().Where(happened => happened.Event is EventKind.Receive or EventKind.Answer))
        {
            if (Has(arrival.Node, arrival.At) && _index.CauseOf(arrival) is { } sent)
                Extend(sent.Node, sent.At);
        }
    }

    public bool Has(string node, TimeSpan time) => _horizons.TryGetValue(PlaceOf(node), out var horizon) && time <= horizon;

    // A stall and a budget have no single event. All that their nodes have done up to the end counts.
    private static IEnumerable<string> NodesAtEnd(FailureScene scene) =>
        scene.IsStall ? scene.Nodes : scene.Run.Traffic?.Rows.Select(row => row.Sender) ?? [];

    private static IEnumerable<TraceEvent> EventsOfFailure(FailureScene scene)
    {
        var cited = scene.Citations.Select(citation => citation.Event);
        TraceEvent?[] events = [scene.FocusEvent, scene.OffendingEvent, scene.Operation?.End, .. cited];
        return events.OfType<TraceEvent>().Where(TracedEvents.IsAtNode);
    }

    private void Extend(string node, TimeSpan time)
    {
        if (!Has(node, time))
            _horizons[PlaceOf(node)] = time;
    }

    // Nodes that don't call each other are connected by the suite: by its model of a log, by files, or by a history. They count as one.
    private string PlaceOf(string node) => _index.HasPeers(node) ? node : TracedEvents.GroupOf(node);
}
