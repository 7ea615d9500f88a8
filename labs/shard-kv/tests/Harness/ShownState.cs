namespace Labs.ShardKvLab.Tests;

/// <summary>The state of a server in the picture of a run: its role, and its shards if it has a probe.</summary>
internal static class ShownState
{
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
                : new("shards", server.Node.Inspect<IShardServer, string>(served => Shards(served, "")) ?? ""),
        ];
    }

    /// <summary>Lists the shards that a server serves, after a title. The result is empty if it serves none, or has no probe.</summary>
    public static string Shards(IShardServer server, string title)
    {
        try
        {
            return server is IShardProbe { ServedShards: { Count: > 0 } served } ? title + string.Join(' ', served) : "";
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
