namespace Labs.ShardKvLab.Tests;

/// <summary>Explains wrong answers by the state that probes show: no two groups serve the same shard.</summary>
internal sealed class OwnerWatch(IReadOnlyList<Group> groups)
{
    // For each group, what the server that has executed most of the log serves. The others are behind.
    private readonly Dictionary<Group, (int Index, IReadOnlyList<int> Shards)> _served = [];

    public void Check(SimulatedNode node)
    {
        var group = groups.FirstOrDefault(group => group.Servers.Any(server => server.Node == node));
        if (group?.Servers[node.Id] is not { } server || server.AppliedIndex <= _served.GetValueOrDefault(group).Index)
            return;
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
