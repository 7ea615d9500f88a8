using Labs.Simulation;

namespace Labs.Grader.Questions;

/// <summary>Finds the repetitive calls that a quiz can leave out of a node's table of events, so that heartbeats and retries don't fill the
/// page.</summary>
/// <remarks>
/// <para>Of five identical heartbeats with identical replies, for example, only the first and the last are kept. Calls are compared within
/// a <i>link</i>: the calls with the same direction, peer and request type, in order of time.</para>
/// <para>A call is redundant if it equals both of its neighbors on its link, and nothing new has happened at the node between the previous
/// call's reply and its own.</para>
/// </remarks>
internal static class RedundantCalls
{
    /// <summary>Given one node's events in order, returns the events of the redundant calls.</summary>
    public static HashSet<TraceEvent> FindIn(List<TraceEvent> events)
    {
        // Only message events have a Peer. A request and its reply have the same Call number.
        var calls = events.Where(happened => happened.Peer is not null)
            .GroupBy(happened => happened.Call, (_, ends) => new Exchange([.. ends]));
        // The request's Event, Send or Receive, is the call's direction.
        var links = calls.GroupBy(call => (call.Request.Event, call.Request.Peer, call.Request.Type), (_, link) => link.ToList()).ToList();
        var repeated = links.SelectMany(link => link.Zip(link.Skip(1)))
            .Where(pair => pair.First.IsSameAs(pair.Second))
            .SelectMany(pair => pair.Second.Events).ToHashSet();
        // Every event counts as new unless its call merely repeats the previous call on its link.
        var newEvents = events.FindAll(happened => !repeated.Contains(happened));
        // Judge the middle call of each three in a row. Ids number the events in order of time.
        return links.SelectMany(link => link.Zip(link.Skip(1), link.Skip(2)))
            .Where(three => three.First.IsSameAs(three.Second) && three.Second.IsSameAs(three.Third))
            .Where(three => !newEvents.Exists(happened => happened.Id > three.First.Reply.Id && happened.Id < three.Second.Reply.Id))
            .SelectMany(three => three.Second.Events).ToHashSet();
    }

    // One call as the node sees it, whether as the caller or as the receiver: the request, and then the reply if there is one.
    private sealed record Exchange(List<TraceEvent> Events)
    {
        public TraceEvent Request => Events[0];

        public TraceEvent Reply => Events[1];

        // Value is a message's text. Calls are the same only if they have a reply, so Reply is safe to read after a match.
        public bool IsSameAs(Exchange other) =>
            Events is [_, { Value: not null }] && Events.Select(end => end.Value).SequenceEqual(other.Events.Select(end => end.Value));
    }
}
