using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Ends a test of a group of servers: checks that they recover in time once the faults are over, and use few resources when
/// idle.</summary>
/// <remarks>
/// <para>A <i>goal</i>, such as "all servers name the same leader", may be false until its time limit, and must hold from then on. A
/// <see cref="GoalWatch"/> lets virtual time pass and enforces that. This class decides how long to watch. The limits count from
/// construction, so create an instance right after the last fault or request.</para>
/// <para>Suppose that the only goal has a limit of 8 s and holds from 1 s on, and that the protocol's timeout is 500 ms:</para>
/// <list type="number">
/// <item>Call exactly one of two methods. <see cref="SettleAsync"/> returns at about 6 s, when the goal has held for ten timeouts
/// (<see cref="GoalWatch.StableTime"/>). <see cref="OutlastLimitsAsync"/> returns at 13 s, ten timeouts after the limit.</item>
/// <item>Optionally, call <see cref="StayHealthyAsync"/>. After SettleAsync, it watches until 8 s. It then measures the idle servers for 10
/// s, and compares the result with the per-second <i>budgets</i>, which limit costs such as messages.</item>
/// </list>
/// <para>Check a change with <c>ProtocolTests</c>, <c>PropertyKindTests</c> (budgets) and <c>MembershipTests</c> (partitions).</para>
/// </remarks>
/// <param name="cut">A network partition that stays in place; null if the network is whole. With a partition, the goals that the lab has
/// declared with <c>WhileCut</c> replace the usual ones.</param>
/// <param name="followsLateRequests">Whether the limits count from requests made during the partition, instead of from its start. This
/// affects only the wording of a failure.</param>
internal sealed class ProtocolFinalChecks(ProtocolDeclaration protocol, Reachability? cut = null, bool followsLateRequests = false)
{
    // How long the budgets are measured, in multiples of the protocol's timeout.
    private const int MeasuredTimeouts = 20;

    // How much longer a trial without faults measures a budget of zero, in the same unit. A heartbeat whose period is longer than the whole
    // measurement can go unnoticed.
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
        // Skip a stress test. Budgets don't apply to it, and its extended time limits are too long to wait out.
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
            // The wait must not count against the scenario's overall time limit. Goals aren't watched during it; only safety checks still
            // run.
            _world.Kernel.ExtraTime += silence.Ticks;
            await protocol.Cluster.PassAsync(silence);
        }

        foreach (var (budget, before) in budgets.Zip(totalsBefore))
            BudgetChecks.CheckIdleRate(protocol, budget, budget.Total() - before, _world.Now - begin);
    }

    // Watches until earliestEnd, and beyond that if the goals have not yet held for StableTime.
    private async Task DemandGoalsAsync(TimeSpan earliestEnd)
    {
        using var announcement = Announcement;
        // Extend the scenario's overall time limit, so that it can't cut short this wait or a later StayHealthyAsync. The estimate is
        // rough, and is doubled to be safe.
        var estimate = _properties.RecoveryTime + protocol.ProgressLimit + (MeasuredTimeouts * protocol.Timeout);
        _world.Kernel.ExtraTime += 2 * estimate.Ticks;

        string awaited = cut is null ? "what must hold eventually" : "what must hold while the cut lasts";
        // Tell the cluster what the scenario is waiting for. It expects the limit without a stress test's extra time (Grace), which
        // RecoveryTime includes. The watch enforces the limits itself, so timedOut is null.
        var usualLimit = _properties.RecoveryTime - protocol.Cluster.Grace;
        using var wait = protocol.Cluster.BeginWait(awaited, usualLimit, timedOut: null);
        _watch.Begin();
        await _watch.WatchUntilAsync(earliestEnd);
    }
}
