using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The part of a run that can have influenced its failure, by Lamport's happened-before relation.</summary>
/// <remarks>Evidence outside this part can't be a cause, however suspicious it looks. For each node, the class keeps a <i>horizon</i>: the
/// latest time at which the node can have influenced the failure. For example, if server 0 fails at 5 s, and the last message that it got
/// from server 1 was sent at 3 s, then the horizons are 5 s and 3 s. The messages that server 1 got up to 3 s then give their senders a
/// horizon in the same way.</remarks>
internal sealed class CausalPast
{
    private readonly RunIndex _index;

    // Keyed by HorizonKeyOf. A node without an entry has had no influence.
    private readonly Dictionary<string, TimeSpan> _horizons = new(StringComparer.Ordinal);

    public CausalPast(FailureScene scene)
    {
        _index = scene.Index;
        foreach (string node in NodesInvolvedUntilEnd(scene))
            Extend(node, scene.FailureEvent.At);
        foreach (var happened in EventsOfFailure(scene))
            Extend(happened.Node, happened.At);
        // Go backwards, so that a horizon which a later message extends is known when the earlier arrivals are examined. Receive is the
        // arrival of a request, and Answer that of a reply. An arrival's cause is the event that sent the message.
        foreach (var arrival in _index.Events.Reverse().Where(happened => happened.Event is EventKind.Receive or EventKind.Answer))
        {
            if (Includes(arrival.Node, arrival.At) && _index.CauseOf(arrival) is { } sent)
                Extend(sent.Node, sent.At);
        }
    }

    /// <summary>Whether what a node did at a given time can have influenced the failure.</summary>
    public bool Includes(string node, TimeSpan time) => _horizons.TryGetValue(HorizonKeyOf(node), out var horizon) && time <= horizon;

    // A stall (a lack of progress) and an exceeded limit on messages have no single wrong event. So all that the nodes involved did until
    // the run failed counts. Run.Traffic lists the messages that exceeded a limit, and is null for any other failure.
    private static IEnumerable<string> NodesInvolvedUntilEnd(FailureScene scene) =>
        scene.IsStall ? scene.Nodes : scene.Run.Traffic?.Rows.Select(row => row.Sender) ?? [];

    // The events that are known to be part of the failure: the one at which the report inspects the fields, the one that triggered the
    // failure, the return of the wrong result, and those that the failed check pointed to. Only events on servers and clients count.
    private static IEnumerable<TraceEvent> EventsOfFailure(FailureScene scene)
    {
        var cited = scene.Citations.Select(citation => citation.Event);
        TraceEvent?[] events = [scene.FocusEvent, scene.OffendingEvent, scene.Operation?.End, .. cited];
        return events.OfType<TraceEvent>().Where(TracedEvents.IsAtNode);
    }

    private void Extend(string node, TimeSpan time)
    {
        if (!Includes(node, time))
            _horizons[HorizonKeyOf(node)] = time;
    }

    // If the nodes of a group, such as raft/0 and raft/1, never call each other (HasPeers is false), they still interact through the test
    // suite: through its fake log, through files, or through a history. No message shows that influence, so the group shares one horizon.
    private string HorizonKeyOf(string node) => _index.HasPeers(node) ? node : TracedEvents.GroupOf(node);
}
