namespace Labs.ShardKvLab.Tests;

/// <summary>Helps to explain a failed trial, by noticing when two groups of servers serve the same shard.</summary>
/// <remarks>It reads <see cref="IShardProbe"/>, an optional interface through which a student's server lists its shards. The check is
/// registered with <c>World.AddExplanation</c>, so a broken rule here doesn't fail the trial. The finding is kept, and if another check
/// fails, as after a wrong answer, the report begins with it.</remarks>
internal sealed class OwnerWatch(IReadOnlyList<Group> groups)
{
    // For each group, the server that has applied most of the group's log, with its log index and the shards that it served there. Lagging
    // servers are ignored, because they may still list a shard that their group has given away.
    private readonly Dictionary<Group, (Server By, int Index, IReadOnlyList<int> Shards)> _served = [];

    // Only a traced run fills this.
    private ServingTimes Times => field ??= new ServingTimes();

    /// <summary>Updates the record of a node's group after the node's code has run, and compares it with the other groups.</summary>
    public void Check(SimulatedNode node)
    {
        var group = groups.FirstOrDefault(group => group.Servers.Any(server => server.Node == node));
        if (group?.Servers[node.Id] is not { } server)
            return;
        bool isAhead = server.AppliedIndex > _served.GetValueOrDefault(group).Index;
        bool isTraced = node.CurrentEvent != 0;
        // Inspect returns null if the server is down, or doesn't implement the probe.
        if (!(isAhead || isTraced) || node.Inspect<IShardProbe, IReadOnlyList<int>>(probe => probe.ServedShards) is not { } served)
            return;
        if (isTraced)
            Times.Update(server, served);
        if (!isAhead)
            return;

        _served[group] = (server, server.AppliedIndex, served);
        foreach (var (other, (rival, _, shards)) in _served.Where(entry => entry.Key != group))
        {
            if (served.Intersect(shards).ToArray() is not [int shard, ..])
                continue;
            Times.Show(rival, shard);
            Times.Show(server, shard);
            throw Rules.OneOwner.Broken($"{group} and {other} both serve shard {shard}, on {server.Node.Address} and {rival.Node.Address}");
        }
    }
}
