namespace Labs.Simulation;

/// <summary>Finds the events that a full trace misses least: those of a run that has long been sending the same messages.</summary>
/// <remarks>Such a run is stuck, and the reason is before the repetitions.</remarks>
internal static class Repetitions
{
    private const int EventsOfSample = 2000;
    private const int RequestsOfFloodMin = 20;
    private const int RequestsPerSecondMax = 200;

    /// <summary>Whether the last events show a node that repeats one request far more often than any heartbeat.</summary>
    public static bool AreAtEndOf(List<TraceEvent> events)
    {
        var sample = events.TakeLast(EventsOfSample).ToList();
        long allowed = (sample[^1].At - sample[0].At).Ticks * RequestsPerSecondMax / TimeSpan.TicksPerSecond;
        var counts = sample.Where(sent => sent.Event == EventKind.Send).CountBy(sent => (sent.Node, sent.Peer, sent.Content));
        return counts.Any(count => count.Value > Math.Max(allowed, RequestsOfFloodMin));
    }

    /// <summary>Removes the repetitions at the end of a list of events, except their first and last rounds.</summary>
    /// <param name="events">The events.</param>
    /// <returns>The place of the gap, and the number of removed events; 0 if there are too few repetitions to make room.</returns>
    public static (int Index, int Count) RemoveFrom(List<TraceEvent> events)
    {
        int margin = Math.Max(1, events.Count / 20);
        var (first, end) = (StartOfRepetitions(events) + margin, events.Count - margin);
        // An earlier gap has a later number than its neighbours.
        while (first < end && events[first].Variant == EventVariant.Gap)
            first++;
        if (first >= end)
            return (0, 0);
        var (firstId, endId) = (events[first].Id, events[end].Id);
        return events.Count(IsRepetition) < events.Count / 4 ? (0, 0) : (first, events.RemoveAll(IsRepetition));

        // A call is removed as a whole, so that none seems to lack its reply.
        bool IsRepetition(TraceEvent happened) => happened.State is null && (happened.Peer is not null
            ? happened.Call >= firstId && happened.Call < endId
            : happened.Event is EventKind.Save or EventKind.Log or EventKind.Call or EventKind.Enter or EventKind.Exit
                && happened.Id >= firstId && happened.Id < endId);
    }

    // Returns the earliest place after which at most one message in a hundred is new.
    private static int StartOfRepetitions(List<TraceEvent> events)
    {
        var known = new HashSet<(string, string?, ulong)>();
        (int Index, bool IsNew)[] messages =
        [
            .. events.Index().Where(one => one.Item.Event is EventKind.Send or EventKind.Reply)
                .Select(one => (one.Index, known.Add((one.Item.Node, one.Item.Peer, one.Item.Content)))),
        ];
        var (start, news) = (events.Count, 0);
        for (int i = messages.Length - 1; i >= 0; i--)
        {
            news += messages[i].IsNew ? 1 : 0;
            if (news * 100 <= messages.Length - i)
                start = messages[i].Index;
        }

        return start;
    }
}
