namespace Labs.PaxosLab.Tests;

/// <summary>Checks, at the end of some random Paxos tests, that the servers reach decisions even without help from the test.</summary>
/// <remarks>
/// <para>A trial of <see cref="PaxosSearch"/> normally ends by repairing all faults, and letting each server propose again wherever it
/// lacks a decision. This <i>usual end</i> can hide a bug. For example, a proposer gives up after three failed ballots, and the new
/// proposal gets it going again. So some trials add a stricter check, an <i>ending</i>. After the random steps, a trial goes on like
/// this:</para>
/// <list type="number">
/// <item>All faults are repaired.</item>
/// <item>At most one of three endings runs: nobody proposes again, or a minority stays unavailable, or one server's links stay bad.
/// <see cref="SearchEndings"/> picks the ending, injects its faults, and calls the check in this class.</item>
/// <item>The usual end runs. In some trials of part B, <c>PaxosSearch.FinishAsync</c> then calls <see cref="CheckTimeLimitsAsync"/>.</item>
/// <item>In some trials of part B, <see cref="HealthyAsync"/> checks that the group is as efficient as before the faults.</item>
/// </list>
/// <para>An ending may demand only what the README promises. Reordering the endings in <see cref="Define"/> changes which ending a seed
/// gets.</para>
/// </remarks>
/// <param name="sequenceWatch">Tracks which instances (slots of the log) each server's application has released by calling <c>Done</c>;
/// <see langword="null"/> in part A, which has only instance 0.</param>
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
            canSpare: absent => nodes.Count - absent.Count >= cluster.Majority,
            check: absent => ProposeAndDecideAsync(Rules.DecisionAfterFaults, Without(absent), "the decisions of the connected majority"));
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
        // A random server proposes in a new instance, and the other servers' Max must count it before it is decided.
        await SequenceLimits.CheckMaxAsync(group, proposer: group.Draw(group.RandomFor(1), count: 1)[0], unused: group.Next());
    }

    private List<PaxosServer> Without(IEnumerable<SimulatedNode> absent) =>
        [.. cluster.Servers.Where(server => !absent.Contains(server.Node))];

    // Whether a server still has to learn a decision. Both conditions must hold:
    // - The server's application has not released the instance. In part A, Needs gives null, which counts as needed.
    // - The server is down (Status gives null), or the instance is pending there.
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
        // Release all instances, and check that the saved states shrink. To spread the news, each server proposes in further instances,
        // which stay on disk. The size limit leaves room for the further instances of only three servers.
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
            .All(serversOfInstance => cluster.AllHave(
                serversOfInstance,
                server => !LacksDecision(server, serversOfInstance.Key),
                ShownState.NameOfInstance(serversOfInstance.Key))));
    }
}
