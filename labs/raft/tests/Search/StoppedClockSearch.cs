namespace Labs.RaftLab.Tests;

/// <summary>A search in which all clocks stand still and all messages are held, until a step moves them. Progress is demanded only at the
/// end, when the clocks run again.</summary>
internal abstract class StoppedClockSearch : PlanSearch
{
    private protected readonly RaftCluster _cluster;
    private protected readonly IReadOnlyList<RaftServer> _all;
    private protected readonly RaftSteps _steps;

    protected StoppedClockSearch(RaftCluster cluster, char part)
        : base(cluster)
    {
        (_cluster, _all) = (cluster, cluster.Servers);
        // An ending may run a staged scenario, and a saved plan must keep its run.
        cluster.DemandsSnapshots = false;
        cluster.Profile = cluster.Reliable with { NoRouteDelay = new(TimeSpan.Zero, TimeSpan.FromMicroseconds(500)) };
        StopClocks();
        Scale.RepetitionsMax = Odds.Trial.RepetitionsMax;
        _steps = new RaftSteps(cluster, part, Steps, Messages, Time);
        Faults.Allow(Harm.Messages | Harm.Cut | Harm.Pause | (_steps.HasCrashes ? Harm.Crash : Harm.None), _all);
        // Only an ending needs cuts and pauses. Before it, a server hears nothing anyway unless a step reaches it.
        Faults.Permits = (harm, _, _) => harm is not (Harm.Cut or Harm.Pause) || !Time.AreClocksStopped;
    }

    /// <summary>Defines the endings of a group whose members never change.</summary>
    /// <param name="checks">The staged scenarios that may follow when the group is healthy again.</param>
    /// <param name="healthyPercent">The share of the trials that check the limits of a healthy group.</param>
    protected void DefineEndings(IReadOnlyList<HealthyCheck> checks, int healthyPercent)
    {
        SimulatedNode[] nodes = [.. _all.Select(server => server.Node)];
        Endings.WithoutMinority(
            Odds.Ending.WithoutMinority,
            nodes,
            away => _all.Count - away.Count >= _cluster.Majority,
            away => WorksAsync([.. _all.Where(server => !away.Contains(server.Node))]));
        Endings.HealthyAgain(healthyPercent, () => EndChecks.HealthyAsync(_cluster, _steps.HasCommands, checks));
        if (!_steps.HasCommands)
            return;
        Endings.Quiet(Odds.Ending.Quiet, () => EndChecks.QuietAsync(_cluster));
        Endings.OverBadLinks(Odds.Ending.BadLinks, nodes, EndChecks.SlowLink, node =>
            EndChecks.BadLinksAsync(_cluster, _all.First(server => server.Node == node), _steps.HasSnapshots));
    }

    /// <summary>Waits until these servers have applied a new command or, in part A, agree on a leader.</summary>
    protected virtual Task WorksAsync(IReadOnlyList<RaftServer> among) =>
        _steps.HasCommands ? _cluster.AgreeAsync(among) : _cluster.LeaderAsync(Rules.LongElection, among);
}
