using Labs.Simulation;

namespace Labs.Grader.Questions;

/// <summary>Finds the calls that a node's table leaves out: of five equal heartbeats with equal replies, the middle three.</summary>
/// <remarks>A call is left out if the calls before and after it on its link are the same, and nothing new has happened since the one
/// before. A link has the calls of one direction, peer and type, in the order of time.</remarks>
internal static class RedundantCalls
{
    /// <summary>Given one node's events, returns those of the calls to leave out.</summary>
    public static HashSet<TraceEvent> In(List<TraceEvent> events)
    {
        var calls = events.Where(happened => happened.Peer is not null)
            .GroupBy(happened => happened.Call, (_, ends) => new Exchange([.. ends]));
        var links = calls.GroupBy(call => (call.Request.Event, call.Request.Peer, call.Request.Type), (_, link) => link.ToList()).ToList();
        var repeated = links.SelectMany(link => link.Zip(link.Skip(1)))
            .Where(pair => pair.First.IsSameAs(pair.Second))
            .SelectMany(pair => pair.Second.Events).ToHashSet();
        var news = events.FindAll(happened => !repeated.Contains(happened));
        return links.SelectMany(link => link.Zip(link.Skip(1), link.Skip(2)))
            .Where(three => three.First.IsSameAs(three.Second) && three.Second.IsSameAs(three.Third))
            .Where(three => !news.Exists(happened => happened.Id > three.First.Reply.Id && happened.Id < three.Second.Reply.Id))
            .SelectMany(three => three.Second.Events).ToHashSet();
    }

    // The node's events of one call, as its sender or as its receiver.
    private sealed record Exchange(List<TraceEvent> Events)
    {
        public TraceEvent Request => Events[0];

        public TraceEvent Reply => Events[1];

        // Only calls that have a reply count as the same.
        public bool IsSameAs(Exchange other) =>
            Events is [_, { Value: not null }] && Events.Select(end => end.Value).SequenceEqual(other.Events.Select(end => end.Value));
    }
}
