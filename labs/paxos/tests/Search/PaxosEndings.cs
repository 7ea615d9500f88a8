namespace Labs.PaxosLab.Tests;

/// <summary>The further endings of the search in parts A and B.</summary>
/// <param name="cluster">The servers.</param>
/// <param name="sequence">The checks of part B; <see langword="null"/> in part A.</param>
internal sealed class PaxosEndings(PaxosCluster cluster, SequenceWatch? sequence)
{
    private readonly List<(PaxosServer Server, int Life, int Instance)> _starts = [];

    /// <summary>Defines the endings in which the handout promises progress.</summary>
    public void Define(SearchEndings endings)
    {
        List<SimulatedNode> nodes = [.. cluster.Servers.Select(server => server.Node)];
        endings.Quiet(PaxosOdds.QuietEnding, QuietAsync);
        endings.WithoutMinority(
            sequence is null ? PaxosOdds.EndingWithoutMinority : PaxosOdds.SequenceEndingWithoutMinority,
            nodes,
            away => nodes.Count - away.Count >= cluster.Majority,
            away => DecideAsync(Rules.DecisionAfterFaults, Without(away), "the decisions of the connected majority"));
        if (nodes.Count >= 3)
            endings.OverBadLinks(PaxosOdds.EndingOverBadLinks, nodes, Durations.SlowLink, BadLinksAsync);
        // In part A, the only instance is decided by then, so no limit is left to check.
        if (cluster is SequenceCluster group)
            endings.HealthyAgain(PaxosOdds.HealthyEnding, () => HealthyAsync(group));
    }

    /// <summary>Records that a service starts an instance, in which its server must propose until it restarts.</summary>
    public void NoteStart(PaxosServer server, int instance)
    {
        if (server.IsUp)
            _starts.Add((server, server.Node.Incarnation, instance));
    }

    /// <summary>Checks the limits for slow and lossy links, after the usual end of part B.</summary>
    public async Task CheckTimesAsync()
    {
        var group = (SequenceCluster)cluster;
        await CalmDownAsync(group);
        await SequenceLimits.CheckTimesAsync(group);
    }

    private static Task CalmDownAsync(SequenceCluster group)
    {
        group.SkipBegun();
        return group.PassAsync(Durations.CalmDown);
    }

    private static async Task HealthyAsync(SequenceCluster group)
    {
        await CalmDownAsync(group);
        await group.AgreeAsync(group.RandomFor(0), group.Servers);
        // The handout limits the calls only for three servers.
        if (group.Servers.Count != 3)
            return;
        await SequenceLimits.CheckCallsAsync(group);
        await SequenceLimits.CheckMaxAsync(group, group.Draw(group.RandomFor(1), 1)[0], group.Next());
    }

    private List<PaxosServer> Without(IEnumerable<SimulatedNode> away) =>
        [.. cluster.Servers.Where(server => !away.Contains(server.Node))];

    private bool Lacks(PaxosServer server, int instance) =>
        sequence?.Needs(server, instance) != false && server.Status(instance) is null or { Fate: Fate.Pending };

    private async Task QuietAsync()
    {
        await cluster.PassAsync(Durations.InFlight);
        await UntilKnownAsync(
            Rules.DecisionAfterFaults,
            "the started instances to be decided without another call of Start",
            [.. _starts.Where(start => start.Life == start.Server.Node.Incarnation).Select(start => (start.Server, start.Instance))]);
        // The limit for the saved state allows for the few instances that three servers need to tell each other their Done.
        if (sequence is not null && cluster.Servers.Count <= 3)
            await sequence.ForgetAllAsync();
    }

    private async Task BadLinksAsync(SimulatedNode node)
    {
        await DecideAsync(Rules.DecisionAfterFaults, Without([node]), "the decisions of the majority that has good links");
        await DecideAsync(Rules.LastingFaults, cluster.Servers, "the decisions of a server with bad links");
    }

    private async Task DecideAsync(TimeRule rule, IReadOnlyList<PaxosServer> servers, string what)
    {
        await cluster.PassAsync(Durations.InFlight);
        List<(PaxosServer Server, int Instance)> open =
        [
            .. from instance in cluster.DecisionLog.Begun.DefaultIfEmpty(0)
               from server in servers
               where Lacks(server, instance)
               select (server, instance),
        ];
        foreach (var (server, instance) in open)
            await cluster.StartAsync([server], instance);
        await UntilKnownAsync(rule, what, open);
    }

    private Task UntilKnownAsync(TimeRule rule, string what, List<(PaxosServer Server, int Instance)> open)
    {
        open.RemoveAll(one => !Lacks(one.Server, one.Instance));
        var of = cluster.Name([.. cluster.Servers.Where(server => open.Exists(one => one.Server == server))]);
        return cluster.UntilAsync(rule, what, of, () => open.GroupBy(one => one.Instance, one => one.Server)
            .All(instance => cluster.AllHave(instance, server => !Lacks(server, instance.Key), ShownState.NameOf(instance.Key))));
    }
}
