namespace Labs.PaxosLab.Tests;

/// <summary>Checks after each event of part B that Max doesn't go back, and names no instance beyond those that were started.</summary>
internal sealed class MaxWatch(SequenceCluster cluster)
{
    private readonly (int Life, int Max)[] _seen = new (int, int)[cluster.Servers.Count];

    public void Check(SimulatedNode node)
    {
        var server = cluster.Servers[node.Id];
        if (!node.IsRunning || server.Paxos is null || server.Max is not { } max)
            return;
        var before = _seen[node.Id];
        if (before == (node.Incarnation, max))
            return;

        _seen[node.Id] = (node.Incarnation, max);
        Rules.Max.Check(
            before.Life != node.Incarnation || max > before.Max,
            $"Max of {server} went back from {before.Max} to {max} without a restart");
        var begun = cluster.DecisionLog.Begun;
        var highest = begun.Count == 0 ? -1 : begun.Max;
        Rules.Max.Check(max <= highest, $"Max of {server} is {max}, but no service has started such a high instance");
    }
}
