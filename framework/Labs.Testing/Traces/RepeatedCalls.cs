using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds calls that only repeat the previous one, such as heartbeats without news. They have the same request, server and reply,
/// and change no state.</summary>
public static class RepeatedCalls
{
    private static readonly string[] Answered = ["send", "receive", "reply", "answer"];

    /// <summary>Returns the numbers of the events of these calls.</summary>
    public static IReadOnlySet<int> In(IReadOnlyList<TraceEvent> trace)
    {
        ArgumentNullException.ThrowIfNull(trace);
        var repeated = new HashSet<int>();
        var last = new Dictionary<(string Caller, string? Peer, string? Type), (ulong Request, ulong Reply)?>();
        foreach (var call in trace.Where(happened => happened is { Call: > 0, Peer: not null }).GroupBy(happened => happened.Call))
        {
            TraceEvent[] events = [.. call];
            var link = (events[0].Node, events[0].Peer, events[0].Type);
            (ulong, ulong)? content = events.Select(happened => happened.Kind).SequenceEqual(Answered)
                ? (events[0].Content, events[2].Content)
                : null;
            if (content is not null && last.GetValueOrDefault(link) == content && events.All(happened => happened.State is null))
                repeated.UnionWith(events.Select(happened => happened.Id));
            last[link] = content;
        }

        return repeated;
    }
}
