using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Runs the final phase of a protocol's trial, which checks the liveness properties (the <i>goals</i>) and the limits on what idle
/// servers may use (the per-second <i>budgets</i>).</summary>
/// <remarks>
/// <para>A goal, such as "all servers name the same leader", may be false until its time limit, and must hold from then on. A
/// <see cref="GoalWatch"/> lets virtual time pass, and fails the trial if a goal is false after its limit. This class decides how long to
/// watch.</para>
/// <para>The time limits count from construction, so create an instance right after the last fault or request. Then call either
/// <see cref="SettleAsync"/> or <see cref="OutlastLimitsAsync"/>, and optionally <see cref="StayHealthyAsync"/> after that.</para>
/// </remarks>
/// <param name="cut">A network partition that stays in place; null if the network is whole. With a partition, the goals that the lab has
/// declared with <c>WhileCut</c> replace the usual ones.</param>
/// <param name="followsLateRequests">Whether the limits count from requests made during the partition, instead of from its start. This
/// affects only the wording of a failure.</param>
internal sealed class ProtocolFinalChecks(ProtocolDeclaration protocol, Reachability? cut = null, bool followsLateRequests = false)
{
    // How long the budgets are measured, in multiples of the protocol's timeout.
    private const int MeasuredTimeouts = 20;

    // How much longer a trial without faults measures a budget of zero, in the same unit. A heartbeat with a longer period than both
    // together can go unnoticed.
    private const int SilentTimeouts = 240;

    private readonly World _world = protocol.Cluster.World;
    private readonly ProtocolProperties _properties = protocol.Properties;
    private readonly GoalWatch _watch = new(protocol, cut, followsLateRequests);

    /// <summary>The caller's label for this phase, which a failure report quotes; it is disposed once the goals have held.</summary>
    public IDisposable? Announcement { get; init; }

    /// <summary>Waits until all goals have held without a break for <see cref="GoalWatch.StableTime"/>, which may be well before their time
    /// limits.</summary>
    public Task SettleAsync() => DemandGoalsAsync(_watch.Start);

    /// <summary>Like <see cref="SettleAsync"/>, but goes on until at least <see cref="GoalWatch.StableTime"/> after the longest
    /// limit.</summary>
    public Task OutlastLimitsAsync()
    {
        var longestLimit = _watch.Goals.Select(goal => goal.Rule.Limit).DefaultIfEmpty(protocol.ProgressLimit).Max();
        return DemandGoalsAsync(_watch.Start + longestLimit + _watch.StableTime);
    }

    /// <summary>Keeps watching past all time limits, to catch a goal that fails intermittently, and checks the per-second
    /// budgets.</summary>
    public async Task StayHealthyAsync()
    {
        // A grace period marks a stress test. There, budgets don't apply, and the extended time limits are too long to wait out.
        if (protocol.HasGracePeriod)
            return;

        // The servers count as idle only after the recovery time, which is the longest time limit of any property.
        await _watch.WatchUntilAsync(_watch.Start + _properties.RecoveryTime);

        // Budgets apply only if no fault is recent or lasting. For example, they don't apply once a server has stopped for good.
        var budgets = _properties.Budgets.FindAll(budget => budget.IsPerSecond && _properties.IsHealthy(Harm.None));
        var totalsBefore = budgets.ConvertAll(budget => budget.Total());
        var begin = _world.Now;
        await _watch.WatchUntilAsync(begin + (MeasuredTimeouts * protocol.Timeout));

        // A budget of zero demands silence. A trial without faults listens much longer, to catch even a slow heartbeat.
        if (_properties.Faults?.Allowed == Harm.None && budgets.Exists(budget => budget.Rule.Limit == 0))
        {
            var silence = SilentTimeouts * protocol.Timeout;
            // Raise the scenario's overall limit on virtual time by as much.
            _world.Kernel.ExtraTime += silence.Ticks;
            await protocol.Cluster.PassAsync(silence);
        }

        foreach (var (budget, before) in budgets.Zip(totalsBefore))
            BudgetChecks.CheckIdleRate(protocol, budget, budget.Total() - before, _world.Now - begin);
    }

    private async Task DemandGoalsAsync(TimeSpan earliestEnd)
    {
        using var announcement = Announcement;
        // The scenario's overall time limit must not cut short this wait or a later StayHealthyAsync. Add twice their estimated duration.
        var estimate = _properties.RecoveryTime + protocol.ProgressLimit + (MeasuredTimeouts * protocol.Timeout);
        _world.Kernel.ExtraTime += 2 * estimate.Ticks;

        string awaited = cut is null ? "what must hold eventually" : "what must hold while the cut lasts";
        // BeginWait only registers what the scenario is waiting for, and wants the limit without a stress test's grace period. It needs no
        // exception for a timeout, because the watch fails the trial itself.
        var usualLimit = _properties.RecoveryTime - protocol.Cluster.Grace;
        using var wait = protocol.Cluster.BeginWait(awaited, usualLimit, timedOut: null);
        _watch.Begin();
        await _watch.WatchUntilAsync(earliestEnd);
    }
}
