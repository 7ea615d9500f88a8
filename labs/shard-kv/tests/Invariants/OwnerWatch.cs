namespace Labs.ShardKvLab.Tests;

/// <summary>Helps to explain a failed trial, by noticing when two groups of servers serve the same shard.</summary>
/// <remarks>It reads <see cref="IShardProbe"/>, an optional interface through which a student's server lists its shards. The check is
/// registered with <c>World.AddExplanation</c>, so a broken rule here doesn't fail the trial. The finding is kept, and if another check
/// fails, as after a wrong answer, the report begins with it.</remarks>
internal sealed class OwnerWatch(IReadOnlyList<Group> groups)
{
    // For each group, the shards served by the server that has applied most of the group's log, and that server's log index. Lagging
    // servers are ignored, because they may still list a shard that their group has given away.
    private readonly Dictionary<Group, (int Index, IReadOnlyList<int> Shards)> _served = [];

    /// <summary>Updates the record of a node's group after the node's code has run, and compares it with the other groups.</summary>
    public void Check(SimulatedNode node)
    {
        var group = groups.FirstOrDefault(group => group.Servers.Any(server => server.Node == node));
        if (group?.Servers[node.Id] is not { } server || server.AppliedIndex <= _served.GetValueOrDefault(group).Index)
            return;
        // Inspect returns null if the server is down, or doesn't implement the probe.
        if (node.Inspect<IShardProbe, IReadOnlyList<int>>(probe => probe.ServedShards) is not { } served)
            return;

        _served[group] = (server.AppliedIndex, served);
        foreach (var (other, (_, shards)) in _served.Where(entry => entry.Key != group))
        {
            int[] common = [.. served.Intersect(shards)];
            Rules.OneOwner.Check(common.Length == 0, $"{group} and {other} both serve shard {common.FirstOrDefault()}");
        }
    }
}
