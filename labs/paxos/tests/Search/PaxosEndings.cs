namespace Labs.PaxosLab.Tests;

/// <summary>The extra checks of progress, called <i>endings</i>, with which some trials of <see cref="PaxosSearch"/> finish.</summary>
/// <remarks>
/// <para>At the <i>usual end</i> of a trial, all faults are repaired, and each server proposes again in the Paxos instances whose decision
/// it lacks. That can hide a liveness bug, such as a proposer that gives up, or one that needs replies from all servers. An ending demands
/// more: decisions without a new proposal, without a minority, or over bad links. <see cref="SearchEndings"/> chooses among them, and
/// injects their faults.</para>
/// <para>An ending may demand only what the handout promises.</para>
/// </remarks>
/// <param name="sequence">Knows which instances are still needed in part B; <see langword="null"/> in part A, which has only instance
/// 0.</param>
internal sealed class PaxosEndings(PaxosCluster cluster, SequenceWatch? sequence)
{
    private readonly List<(PaxosServer Server, int Incarnation, int Instance)> _starts = [];

    /// <summary>Defines the endings in which the handout promises progress.</summary>
    public void Define(SearchEndings endings)
    {
        List<SimulatedNode> nodes = [.. cluster.Servers.Select(server => server.Node)];
        endings.Quiet(PaxosOdds.QuietEnding, QuietAsync);
        endings.WithoutMinority(
            sequence is null ? PaxosOdds.EndingWithoutMinority : PaxosOdds.SequenceEndingWithoutMinority,
            nodes,
            absent => nodes.Count - absent.Count >= cluster.Majority,
            absent => ProposeAndDecideAsync(Rules.DecisionAfterFaults, Without(absent), "the decisions of the connected majority"));
        if (nodes.Count >= 3)
            endings.OverBadLinks(PaxosOdds.EndingOverBadLinks, nodes, Durations.SlowLink, BadLinksAsync);
        // In part A, the only instance is decided by then, so no limit is left to check.
        if (cluster is SequenceCluster group)
            endings.HealthyAgain(PaxosOdds.HealthyEnding, () => HealthyAsync(group));
    }

    /// <summary>Records a call of <c>Start</c>. The server must then keep proposing until it knows the decision, unless it
    /// restarts.</summary>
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

    // Prepares for measurements: moves on to unused instance numbers, and waits until all earlier calls have returned.
    private static Task CalmDownAsync(SequenceCluster group)
    {
        group.SkipBegun();
        return group.PassAsync(Durations.CalmDown);
    }

    // Runs after the usual end. The faults must have left no lasting damage, such as long pauses or messages that are resent forever.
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

    private List<PaxosServer> Without(IEnumerable<SimulatedNode> absent) =>
        [.. cluster.Servers.Where(server => !absent.Contains(server.Node))];

    // Whether a server still has to learn a decision. It needn't once it has been told Done for the instance. The status is null while the
    // server is down.
    private bool LacksDecision(PaxosServer server, int instance) =>
        sequence?.Needs(server, instance) != false && server.Status(instance) is null or { Fate: Fate.Pending };

    // Nobody calls Start again, so the proposers that have not restarted must reach their decisions on their own.
    private async Task QuietAsync()
    {
        await cluster.PassAsync(Durations.InFlight);
        await UntilKnownAsync(
            Rules.DecisionAfterFaults,
            "the started instances to be decided without another call of Start",
            [.. _starts.Where(start => start.Incarnation == start.Server.Node.Incarnation)
                .Select(start => (start.Server, start.Instance))]);
        // To spread the Done values, each server proposes in further instances, which stay in the saved state. The limit on its size allows
        // for those of three servers, but not for more.
        if (sequence is not null && cluster.Servers.Count <= 3)
            await sequence.ForgetAllAsync();
    }

    // The server with the bad links is held only to LastingFaults, a longer limit that costs no points.
    private async Task BadLinksAsync(SimulatedNode node)
    {
        await ProposeAndDecideAsync(Rules.DecisionAfterFaults, Without([node]), "the decisions of the majority that has good links");
        await ProposeAndDecideAsync(Rules.LastingFaults, cluster.Servers, "the decisions of a server with bad links");
    }

    // Lets these servers propose in each instance whose decision they lack, and waits until they know the decisions. If the trial has begun
    // no instance, it uses instance 0.
    private async Task ProposeAndDecideAsync(TimeRule rule, IReadOnlyList<PaxosServer> servers, string what)
    {
        await cluster.PassAsync(Durations.InFlight);
        List<(PaxosServer Server, int Instance)> awaited =
        [
            .. from instance in cluster.DecisionLog.Begun.DefaultIfEmpty(0)
               from server in servers
               where LacksDecision(server, instance)
               select (server, instance),
        ];
        foreach (var (server, instance) in awaited)
            await cluster.StartAsync([server], instance);
        await UntilKnownAsync(rule, what, awaited);
    }

    // Waits until each listed server knows the decision of its instance. AllHave is like All, but also tells the failure report which
    // servers are late, and which part of their state to show.
    private Task UntilKnownAsync(TimeRule rule, string what, List<(PaxosServer Server, int Instance)> awaited)
    {
        awaited.RemoveAll(pair => !LacksDecision(pair.Server, pair.Instance));
        var serverNames = cluster.Name([.. cluster.Servers.Where(server => awaited.Exists(pair => pair.Server == server))]);
        return cluster.UntilAsync(rule, what, serverNames, () => awaited.GroupBy(pair => pair.Instance, pair => pair.Server)
            .All(instance => cluster.AllHave(instance, server => !LacksDecision(server, instance.Key), ShownState.NameOf(instance.Key))));
    }
}
