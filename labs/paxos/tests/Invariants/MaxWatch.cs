namespace Labs.PaxosLab.Tests;

/// <summary>Checks after each event of part B that Max doesn't go back, and names no instance beyond those that were started.</summary>
internal sealed class MaxWatch(SequenceCluster cluster)
{
    // A renewed group has other servers under the same numbers.
    private readonly (PaxosServer? Server, int Life, int Max)[] _seen = new (PaxosServer?, int, int)[cluster.Servers.Count];

    public void Check(SimulatedNode node)
    {
        var server = cluster.Servers[node.Id];
        if (!node.IsRunning || server.Paxos is null || server.Max is not { } max)
            return;
        var before = _seen[node.Id];
        if (before == (server, node.Incarnation, max))
            return;

        _seen[node.Id] = (server, node.Incarnation, max);
        Rules.Max.Check(
            before.Server != server || before.Life != node.Incarnation || max > before.Max,
            $"Max of {server} went back from {before.Max} to {max} without a restart");
        var begun = cluster.DecisionLog.Begun;
        var highest = begun.Count == 0 ? -1 : begun.Max;
        Rules.Max.Check(max <= highest, $"Max of {server} is {max}, but no service has started such a high instance");
    }
}
