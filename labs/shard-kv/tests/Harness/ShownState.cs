namespace Labs.ShardKvLab.Tests;

/// <summary>Supplies the state that reports and diagrams show for a server: its Raft role, its term, and the shards that it
/// serves.</summary>
/// <remarks>The shards come from <see cref="IShardProbe"/>, an optional debugging interface. A student's server may not implement it, or
/// may still throw <see cref="NotImplementedException"/> from it, and neither may fail the run.</remarks>
internal static class ShownState
{
    /// <summary>Returns the values to show, or null if the server is down or has not started its Raft.</summary>
    public static IEnumerable<StateValue>? Of(Server server)
    {
        if (server.Status is not { } status)
            return null;
        return
        [
            new("role", status.IsLeader ? "leader" : "follower", status.IsLeader ? StateRole.Leads : StateRole.Follows),
            new("term", $"{status.Term}", StateRole.Epoch),
            server.Node.Inspect<IShardServer, bool>(LacksProbe)
                ? StateValue.MissingProbe(nameof(IShardProbe))
                : new("shards", server.Node.Inspect<IShardServer, string>(shardServer => Shards(shardServer, "")) ?? ""),
        ];
    }

    /// <summary>Formats the shards that a server serves as <paramref name="prefix"/> followed by their numbers. The result is empty if the
    /// server serves none, or has no probe.</summary>
    public static string Shards(IShardServer server, string prefix)
    {
        try
        {
            return server is IShardProbe { ServedShards: { Count: > 0 } served } ? prefix + string.Join(' ', served) : "";
        }
        catch (NotImplementedException)
        {
            // The student has not written the probe yet.
            return "";
        }
    }

    private static bool LacksProbe(IShardServer server)
    {
        try
        {
            return (server as IShardProbe)?.ServedShards is null;
        }
        catch (NotImplementedException)
        {
            return true;
        }
    }
}
