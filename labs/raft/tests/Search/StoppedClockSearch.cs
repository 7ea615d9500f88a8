namespace Labs.RaftLab.Tests;

/// <summary>The base class of the Raft searches (randomized tests) that control exactly who times out and who hears from whom.</summary>
/// <remarks>
/// <para>Many Raft bugs need a precise order of elections and messages, which running timers rarely produce, and which the next heartbeat
/// would repair. So these searches stop all clocks and hold all messages. Things happen only through steps such as "server 0 times out, and
/// reaches server 2" (see <see cref="RaftSteps"/>). A trial's steps are recorded as its <i>plan</i>, which can be replayed.</para>
/// <para>The safety rules are checked throughout. Progress is demanded only after the plan, when the clocks run again. A subclass generates
/// the steps in <c>Draw</c>, and demands progress in <c>FinishAsync</c>. The probabilities in <see cref="Odds"/> are in percent.</para>
/// </remarks>
internal abstract class StoppedClockSearch : PlanSearch
{
    private protected readonly RaftCluster _cluster;
    private protected readonly IReadOnlyList<RaftServer> _all;
    private protected readonly RaftSteps _steps;

    /// <param name="part">The letter of the lab's part. It decides whether commands, crashes and snapshots occur.</param>
    protected StoppedClockSearch(RaftCluster cluster, char part)
        : base(cluster)
    {
        (_cluster, _all) = (cluster, cluster.Servers);
        // The final checks may run a scripted scenario, and some of those propose extra commands to force a snapshot. Turn that off unless
        // a step asks for it, because the extra commands would change the runs of saved plans.
        cluster.DemandsSnapshots = false;
        // A call to a server that is down fails almost at once.
        cluster.Profile = cluster.Reliable with { NoRouteDelay = new(TimeSpan.Zero, TimeSpan.FromMicroseconds(500)) };
        StopClocks();
        Scale.RepetitionsMax = Odds.Trial.RepetitionsMax;
        _steps = new RaftSteps(cluster, part, Steps, Messages, Time);
        Faults.Allow(Harm.Messages | Harm.Cut | Harm.Pause | (_steps.HasCrashes ? Harm.Crash : Harm.None), _all);
        // Allow has declared the kinds of fault, and Permits vetoes single faults. Cut links and paused servers are only for the final
        // checks. While the clocks are stopped, a server hears nothing anyway unless a step reaches it.
        Faults.Permits = (harm, _, _) => harm is not (Harm.Cut or Harm.Pause) || !Time.AreClocksStopped;
    }

    /// <summary>Defines the <i>endings</i>, the extra checks that some trials run after their plan.</summary>
    /// <remarks>They demand progress while a minority stays unavailable, without any new command (<c>Quiet</c>), or while one server's
    /// links stay slow or lossy. <c>HealthyAgain</c> demands that the recovered group is as fast, and sends as few messages, as a fresh
    /// group. These endings suit only a group whose members never change.</remarks>
    /// <param name="checks">The scripted scenarios from which <c>HealthyAgain</c> may pick one to run.</param>
    /// <param name="healthyPercent">The share of the trials that end with <c>HealthyAgain</c>.</param>
    protected void DefineEndings(IReadOnlyList<HealthyCheck> checks, int healthyPercent)
    {
        SimulatedNode[] nodes = [.. _all.Select(server => server.Node)];
        // The first lambda says whether these servers may stay away, and the second is the check.
        Endings.WithoutMinority(
            Odds.Ending.WithoutMinority,
            nodes,
            away => _all.Count - away.Count >= _cluster.Majority,
            away => DemandProgressAsync([.. _all.Where(server => !away.Contains(server.Node))]));
        Endings.HealthyAgain(healthyPercent, () => EndChecks.CheckHealthyAsync(_cluster, _steps.HasCommands, checks));
        if (!_steps.HasCommands)
            return;
        Endings.Quiet(Odds.Ending.Quiet, () => EndChecks.CheckCatchUpAsync(_cluster));
        Endings.OverBadLinks(Odds.Ending.BadLinksPercent, nodes, EndChecks.SlowLink, node =>
            EndChecks.CheckBadLinksAsync(_cluster, _all.First(server => server.Node == node), _steps.HasSnapshots));
    }

    /// <summary>Demands progress of the given servers: they must apply a new command or, in part A, agree on a leader.</summary>
    protected virtual Task DemandProgressAsync(IReadOnlyList<RaftServer> among) =>
        _steps.HasCommands ? _cluster.AgreeAsync(among) : _cluster.LeaderAsync(Rules.LongElection, among);
}
