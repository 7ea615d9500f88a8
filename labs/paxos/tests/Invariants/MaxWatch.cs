namespace Labs.PaxosLab.Tests;

/// <summary>Checks a server's <c>Max</c>, the highest Paxos instance that it has heard of, after each event in part B.</summary>
/// <remarks><c>Max</c> must not decrease unless the server restarts, and must not exceed the highest instance that was started on any
/// server.</remarks>
internal sealed class MaxWatch(SequenceCluster cluster)
{
    // The last Max of each server, indexed by node id. A scenario can replace the whole group with new servers that have the same ids, so
    // each entry also says which server it belongs to. The incarnation grows with each restart.
    private readonly (PaxosServer? Server, int Incarnation, int Max)[] _lastSeen = new (PaxosServer?, int, int)[cluster.Servers.Count];

    /// <summary>Checks the server whose code has just run, and fails the trial if its <c>Max</c> is wrong.</summary>
    public void Check(SimulatedNode node)
    {
        var server = cluster.Servers[node.Id];
        if (!node.IsRunning || server.Paxos is null || server.Max is not { } max)
            return;
        var before = _lastSeen[node.Id];
        if (before == (server, node.Incarnation, max))
            return;

        _lastSeen[node.Id] = (server, node.Incarnation, max);
        Rules.Max.Check(
            // An unchanged Max has returned above, so the Max of the same incarnation must have grown.
            before.Server != server || before.Incarnation != node.Incarnation || max > before.Max,
            $"Max of {server} went back from {before.Max} to {max} without a restart");
        var begun = cluster.DecisionLog.BegunInstances;
        var highestStarted = begun.Count == 0 ? -1 : begun.Max;
        Rules.Max.Check(max <= highestStarted, $"Max of {server} is {max}, but no service has started such a high instance");
    }
}
