using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Runs the final phase of a protocol's trial, which checks the liveness properties (the <i>goals</i>) and the limits on what idle
/// servers may use (the per-second <i>budgets</i>).</summary>
/// <remarks>A <see cref="GoalWatch"/> checks the goals, and this class decides for how long. The time limits count from construction, so
/// create it right after the last fault or request. Then call either <see cref="SettleAsync"/> or <see cref="OutlastLimitsAsync"/>, and
/// optionally <see cref="StayHealthyAsync"/> after that.</remarks>
/// <param name="cut">A partition that stays, during which the <c>WhileCut</c> goals are checked; null if the network is whole.</param>
/// <param name="followsLateRequests">Whether this phase follows requests made late in the partition. A failure then says so.</param>
internal sealed class ProtocolFinalChecks(ProtocolDeclaration protocol, Reachability? cut = null, bool followsLateRequests = false)
{
    // In multiples of the protocol's timeout: how long budgets are measured, and how much longer a trial without faults measures if a
    // budget is zero.
    private const int HealthyTimeouts = 20;
    private const int SilentTimeouts = 240;

    private readonly World _world = protocol.Cluster.World;
    private readonly ProtocolProperties _properties = protocol.Properties;
    private readonly GoalWatch _watch = new(protocol, cut, followsLateRequests);

    /// <summary>The phase that the caller has announced for the failure report, if any. It ends when the goals have held.</summary>
    public IDisposable? Announcement { get; init; }

    /// <summary>Waits until all goals have held for a while, which may be well before their time limits.</summary>
    public Task SettleAsync() => DemandGoalsAsync(_watch.Start);

    /// <summary>Waits until the longest time limit has passed, and all goals have held for a while after it.</summary>
    public Task OutlastLimitsAsync()
    {
        var longestLimit = _watch.Goals.Select(goal => goal.Rule.Limit).DefaultIfEmpty(protocol.ProgressLimit).Max();
        return DemandGoalsAsync(_watch.Start + longestLimit + _watch.StableTime);
    }

    /// <summary>Keeps watching past all time limits, to catch a goal that fails intermittently, and checks the per-second
    /// budgets.</summary>
    public async Task StayHealthyAsync()
    {
        // In a large trial (a stress test), budgets don't apply, and the time limits are too long to wait out.
        if (protocol.HasGracePeriod)
            return;

        // The servers count as idle only after the recovery time, which is the longest time limit of any property.
        await _watch.WatchUntilAsync(_watch.Start + _properties.RecoveryTime);

        // Budgets apply only while nothing is wrong. For example, they don't apply once a server has stopped for good.
        var budgets = _properties.Budgets.FindAll(budget => budget.IsPerSecond && _properties.IsHealthy(Harm.None));
        var totalsBefore = budgets.ConvertAll(budget => budget.Total());
        var begin = _world.Now;
        await _watch.WatchUntilAsync(begin + (HealthyTimeouts * protocol.Timeout));

        // A budget of zero demands silence. A trial without faults listens much longer, to catch even a slow heartbeat.
        if (_properties.Faults?.Allowed == Harm.None && budgets.Exists(budget => budget.Rule.Limit == 0))
        {
            var silence = SilentTimeouts * protocol.Timeout;
            _world.Kernel.ExtraTime += silence.Ticks;
            await protocol.Cluster.PassAsync(silence);
        }

        foreach (var (budget, before) in budgets.Zip(totalsBefore))
            BudgetChecks.CheckIdleRate(protocol, budget, budget.Total() - before, _world.Now - begin);
    }

    private async Task DemandGoalsAsync(TimeSpan earliestEnd)
    {
        using var story = Announcement;
        // The scenario's overall time limit must not cut short this wait or a later StayHealthyAsync. Add twice their estimated duration.
        var estimate = _properties.RecoveryTime + protocol.ProgressLimit + (HealthyTimeouts * protocol.Timeout);
        _world.Kernel.ExtraTime += 2 * estimate.Ticks;

        string awaited = cut is null ? "what must hold eventually" : "what must hold while the cut lasts";
        // BeginWait takes the limit without a large trial's grace period. It needs no timeout error: the watch fails the trial itself.
        var usualLimit = _properties.RecoveryTime - protocol.Cluster.Grace;
        using var wait = protocol.Cluster.BeginWait(awaited, usualLimit, timedOut: null);
        _watch.Begin();
        await _watch.WatchUntilAsync(earliestEnd);
    }
}
