namespace Labs.PaxosLab.Tests;

/// <summary>The extra checks of progress, called <i>endings</i>, with which some trials of the randomized test <see cref="PaxosSearch"/>
/// finish.</summary>
/// <remarks>
/// <para>At the <i>usual end</i> of a trial, all faults are repaired, and each server proposes again in the Paxos instances whose decision
/// it lacks. That can hide a liveness bug, such as a proposer that gives up, or one that needs replies from all servers. An ending demands
/// more, but only what the handout promises.</para>
/// <para><see cref="SearchEndings"/> chooses the endings, injects their faults, and calls the checks below. After a trial's random steps
/// come the repair, at most one of <c>Quiet</c>, <c>WithoutMinority</c> and <c>OverBadLinks</c>, the usual end, and perhaps
/// <c>HealthyAgain</c>.</para>
/// <para>In part B, a server is told <c>Done</c> when its service no longer needs an instance. Once all servers have been told so, they
/// forget the instance.</para>
/// </remarks>
/// <param name="sequenceWatch">Tracks the calls of <c>Done</c> in part B; <see langword="null"/> in part A, which has only instance
/// 0.</param>
internal sealed class PaxosEndings(PaxosCluster cluster, SequenceWatch? sequenceWatch)
{
    private readonly List<(PaxosServer Server, int Incarnation, int Instance)> _starts = [];

    /// <summary>Defines the endings in which the handout promises progress.</summary>
    public void Define(SearchEndings endings)
    {
        List<SimulatedNode> nodes = [.. cluster.Servers.Select(server => server.Node)];
        endings.Quiet(PaxosOdds.QuietEndingPercent, QuietAsync);
        endings.WithoutMinority(
            sequenceWatch is null ? PaxosOdds.NoMinorityEndingPercent : PaxosOdds.SequenceNoMinorityEndingPercent,
            nodes,
            absent => nodes.Count - absent.Count >= cluster.Majority,
            absent => ProposeAndDecideAsync(Rules.DecisionAfterFaults, Without(absent), "the decisions of the connected majority"));
        if (nodes.Count >= 3)
            endings.OverBadLinks(PaxosOdds.BadLinksEndingPercent, nodes, Durations.SlowLink, BadLinksAsync);
        // Only part B has this ending, because it needs new instances to measure.
        if (cluster is SequenceCluster group)
            endings.HealthyAgain(PaxosOdds.HealthyEndingPercent, () => HealthyAsync(group));
    }

    /// <summary>Records a call of <c>Start</c>. The server must then keep proposing until it knows the decision, unless it
    /// restarts.</summary>
    public void RecordStart(PaxosServer server, int instance)
    {
        if (server.IsUp)
            _starts.Add((server, server.Node.Incarnation, instance));
    }

    /// <summary>Checks the limits for slow and lossy links, after the usual end of part B.</summary>
    public async Task CheckTimeLimitsAsync()
    {
        var group = (SequenceCluster)cluster;
        await CalmDownAsync(group);
        await SequenceLimits.CheckDecisionTimesAsync(group);
    }

    // Prepares for measurements: moves on to unused instance numbers, and waits until all earlier calls have returned.
    private static Task CalmDownAsync(SequenceCluster group)
    {
        group.SkipBegunInstances();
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

    // Whether a server still has to learn a decision: its service still needs the instance, and the server is undecided or down (null).
    private bool LacksDecision(PaxosServer server, int instance) =>
        sequenceWatch?.Needs(server, instance) != false && server.Status(instance) is null or { Fate: Fate.Pending };

    // Nobody calls Start again, so the proposers that have not restarted must reach their decisions on their own.
    private async Task QuietAsync()
    {
        await cluster.PassAsync(Durations.InFlight);
        await UntilKnownAsync(
            Rules.DecisionAfterFaults,
            "the started instances to be decided without another call of Start",
            [.. _starts.Where(start => start.Incarnation == start.Server.Node.Incarnation)
                .Select(start => (start.Server, start.Instance))]);
        // ForgetAllAsync tells all servers Done, and checks that their saved state shrinks. To spread the Done values, it lets each server
        // propose in further instances, which stay saved. The limit on the size has room for those of only three servers.
        if (sequenceWatch is not null && cluster.Servers.Count <= 3)
            await sequenceWatch.ForgetAllAsync();
    }

    // The other servers must decide in the usual time. The server with the bad links gets a longer limit, which is only advice: missing it
    // costs no points.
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
            .. from instance in cluster.DecisionLog.BegunInstances.DefaultIfEmpty(0)
               from server in servers
               where LacksDecision(server, instance)
               select (server, instance),
        ];
        foreach (var (server, instance) in awaited)
            await cluster.StartAsync([server], instance);
        await UntilKnownAsync(rule, what, awaited);
    }

    // Waits until each listed server knows the decision of its instance, and fails the trial if that exceeds the rule's limit. AllHave is
    // like All, but also tells the failure report which servers are late, and which part of their state to show.
    private Task UntilKnownAsync(TimeRule rule, string what, List<(PaxosServer Server, int Instance)> awaited)
    {
        awaited.RemoveAll(pair => !LacksDecision(pair.Server, pair.Instance));
        var serverNames = cluster.Name([.. cluster.Servers.Where(server => awaited.Exists(pair => pair.Server == server))]);
        return cluster.UntilAsync(rule, what, serverNames, () => awaited.GroupBy(pair => pair.Instance, pair => pair.Server)
            .All(instance =>
                cluster.AllHave(instance, server => !LacksDecision(server, instance.Key), ShownState.NameOfInstance(instance.Key))));
    }
}
