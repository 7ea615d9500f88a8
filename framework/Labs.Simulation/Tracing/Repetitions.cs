namespace Labs.Simulation;

/// <summary>Makes room in a long trace by removing its least informative part: a tail in which nodes keep sending the same
/// messages.</summary>
/// <remarks>
/// <para>Such a run is stuck, and the reason lies before the repetitions, so dropping the oldest events would lose it. For example, a
/// leader sends the same rejected entries 50,000 times. The first and the last of those calls are kept, and those in between are removed. A
/// message is a repetition if an earlier one had the same sender (<c>Node</c>), receiver (<c>Peer</c>) and hash (<c>Content</c>).</para>
/// <para>The thresholds affect only what a report can show, and never the run.</para>
/// </remarks>
internal static class Repetitions
{
    // A request is a flood if, in a sample of the latest events, it exceeds both this count and this rate per virtual second. The rate must
    // stay above that of heartbeats. The count matters if the sample covers almost no time, so that the rate allows next to nothing.
    private const int FloodSampleSize = 2000;
    private const int FloodCountThreshold = 20;
    private const int FloodRatePerSecond = 200;

    // A twentieth of the list is kept at each end of the repetitions, and a removal must free at least a quarter of the list.
    private const int MarginDivisor = 20;
    private const int RemovedMinDivisor = 4;

    // A tail of the trace still counts as repetitive if at most one in this many of its messages is new.
    private const int MessagesPerNewOne = 100;

    /// <summary>Whether the list ends in a flood: a node repeats one request far more often than any heartbeat would.</summary>
    public static bool EndsInFlood(List<TraceEvent> events)
    {
        var sample = events.TakeLast(FloodSampleSize).ToList();
        long allowed = (sample[^1].At - sample[0].At).Ticks * FloodRatePerSecond / TimeSpan.TicksPerSecond;
        var counts = sample.Where(sent => sent.Event == EventKind.Send).CountBy(sent => (sent.Node, sent.Peer, sent.Content));
        return counts.Any(count => count.Value > Math.Max(allowed, FloodCountThreshold));
    }

    /// <summary>Removes the repetitive tail of a list of events, except for a margin at each end of that tail.</summary>
    /// <returns>The index at which events were removed, and their number; (0, 0) if there are too few repetitions to be worth it.</returns>
    public static (int Index, int Count) RemoveFrom(List<TraceEvent> events)
    {
        int margin = Math.Max(1, events.Count / MarginDivisor);
        var (first, end) = (StartOfRepetitions(events) + margin, events.Count - margin);
        // The range is one of event numbers (Id), and not of indexes. Numbers mostly grow along the list. But the marker left by an earlier
        // removal (a gap) has a higher number than its neighbours, so it can't be the start of the range.
        while (first < end && events[first].Variant == EventVariant.Gap)
            first++;
        if (first >= end)
            return (0, 0);
        var (firstId, endId) = (events[first].Id, events[end].Id);
        if (events.Count(IsRemovable) < events.Count / RemovedMinDivisor)
            return (0, 0);
        int removed = events.RemoveAll(IsRemovable);
        return (first, removed);

        bool IsInRange(int number) => number >= firstId && number < endId;

        bool IsRemovable(TraceEvent happened)
        {
            bool changesState = happened.State is not null;
            if (changesState)
                return false;
            // Judge a message by its Call property, the number of the event that sent its request. A remote call is then kept or removed as
            // a whole, and no request seems to lack its reply.
            bool isMessage = happened.Peer is not null;
            return isMessage ? IsInRange(happened.Call) : IsRoutine(happened.Event) && IsInRange(happened.Id);
        }
    }

    // The kinds of events that accompany repeated messages. Call, Enter and Exit are about local method calls between a node and the tests.
    // Other kinds, such as crashes, are kept even among the repetitions.
    private static bool IsRoutine(EventKind kind) =>
        kind is EventKind.Save or EventKind.Log or EventKind.Call or EventKind.Enter or EventKind.Exit;

    // Returns the index at which the longest repetitive tail begins, or the length of the list if no tail is repetitive.
    private static int StartOfRepetitions(List<TraceEvent> events)
    {
        var seen = new HashSet<(string, string?, ulong)>();
        List<(int Index, bool IsNew)> messages = [];
        foreach (var (index, sent) in events.Index().Where(entry => entry.Item.Event is EventKind.Send or EventKind.Reply))
        {
            bool isNew = seen.Add((sent.Node, sent.Peer, sent.Content));
            messages.Add((index, isNew));
        }

        // Don't stop at the first tail with too many new messages, because a longer tail may have a small enough share again.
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
