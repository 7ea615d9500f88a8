namespace Labs.Simulation;

/// <summary>Finds the events that a full trace misses least: those of a run that has long been sending the same messages.</summary>
/// <remarks>Such a run is stuck, and the reason is before the repetitions. For example, a leader sends the same rejected entries
/// 50,000 times. The earliest and the latest of those calls stay, and the many between them are removed.</remarks>
internal static class Repetitions
{
    private const int EventsOfSample = 2000;
    private const int RequestsOfFloodMin = 20;
    private const int RequestsPerSecondMax = 200;

    // A twentieth of the list is kept at each end of the repetitions, and a removal must free at least a quarter of the list.
    private const int MarginDivisor = 20;
    private const int RemovedMinDivisor = 4;

    // Messages count as repetitions if at most one in a hundred is new.
    private const int MessagesPerNewOne = 100;

    /// <summary>Whether the last events show a node that repeats one request far more often than any heartbeat.</summary>
    public static bool AreAtEndOf(List<TraceEvent> events)
    {
        var sample = events.TakeLast(EventsOfSample).ToList();
        long allowed = (sample[^1].At - sample[0].At).Ticks * RequestsPerSecondMax / TimeSpan.TicksPerSecond;
        var counts = sample.Where(sent => sent.Event == EventKind.Send).CountBy(sent => (sent.Node, sent.Peer, sent.Content));
        return counts.Any(count => count.Value > Math.Max(allowed, RequestsOfFloodMin));
    }

    /// <summary>Removes the repetitions at the end of a list of events, except their first and last rounds.</summary>
    /// <returns>The place of the gap, and the number of removed events; 0 if there are too few repetitions to make room.</returns>
    public static (int Index, int Count) RemoveFrom(List<TraceEvent> events)
    {
        int margin = Math.Max(1, events.Count / MarginDivisor);
        var (first, end) = (StartOfRepetitions(events) + margin, events.Count - margin);
        // The range is compared by numbers below. The note of an earlier gap can't begin it, since it has a later number than its
        // neighbours.
        while (first < end && events[first].Variant == EventVariant.Gap)
            first++;
        if (first >= end)
            return (0, 0);
        var (firstId, endId) = (events[first].Id, events[end].Id);
        if (events.Count(IsRepetition) < events.Count / RemovedMinDivisor)
            return (0, 0);
        int removed = events.RemoveAll(IsRepetition);
        return (first, removed);

        bool IsInRange(int number) => number >= firstId && number < endId;

        bool IsRepetition(TraceEvent happened)
        {
            bool changesState = happened.State is not null;
            if (changesState)
                return false;
            // A message goes by the number of its request. So a call is removed as a whole, and none seems to lack its reply.
            bool isMessage = happened.Peer is not null;
            return isMessage ? IsInRange(happened.Call) : IsRoutine(happened.Event) && IsInRange(happened.Id);
        }
    }

    private static bool IsRoutine(EventKind kind) =>
        kind is EventKind.Save or EventKind.Log or EventKind.Call or EventKind.Enter or EventKind.Exit;

    // Returns the earliest index from which on the messages count as repetitions; the length of the list if there is none.
    private static int StartOfRepetitions(List<TraceEvent> events)
    {
        var known = new HashSet<(string, string?, ulong)>();
        List<(int Index, bool IsNew)> messages = [];
        foreach (var (index, sent) in events.Index().Where(entry => entry.Item.Event is EventKind.Send or EventKind.Reply))
        {
            bool isNew = known.Add((sent.Node, sent.Peer, sent.Content));
            messages.Add((index, isNew));
        }

        int start = events.Count;
        int newCount = 0;
        for (int i = messages.Count - 1; i >= 0; i--)
        {
            newCount += messages[i].IsNew ? 1 : 0;
            if (newCount * MessagesPerNewOne <= messages.Count - i)
                start = messages[i].Index;
        }

        return start;
    }
}
