using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Demands what must hold eventually, and the budgets. It is created when the last fault has ended.</summary>
/// <remarks>This class decides for how long a <see cref="GoalWatch"/> checks the goals. Begin with <see cref="SettleAsync"/> or
/// <see cref="OutlastLimitsAsync"/>. <see cref="StayHealthyAsync"/> can only follow them.</remarks>
internal sealed class ProtocolEnd(ProtocolDeclaration protocol, Reachability? cut = null, bool followsLateRequests = false)
{
    // In timeouts of the protocol: how long budgets are measured, and how much longer a trial without faults measures a budget of zero.
    private const int HealthyTimeouts = 20;
    private const int SilentTimeouts = 240;

    private readonly World _world = protocol.Cluster.World;
    private readonly ProtocolProperties _properties = protocol.Properties;
    private readonly GoalWatch _watch = new(protocol, cut, followsLateRequests);

    /// <summary>The announcement that ends when the goals have held; null if there is none.</summary>
    public IDisposable? Story { get; init; }

    /// <summary>Waits until all goals have held for a while, even if that is before their limits.</summary>
    public Task SettleAsync() => DemandGoalsAsync(_watch.Start);

    /// <summary>Waits until all goals have held for a while after their limits.</summary>
    public Task OutlastLimitsAsync()
    {
        var longest = _watch.Goals.Select(goal => goal.Rule.Limit).DefaultIfEmpty(protocol.ProgressLimit).Max();
        return DemandGoalsAsync(_watch.Start + longest + _watch.StableTime);
    }

    /// <summary>Goes on past all limits, to find a goal that breaks only now and then, and checks the budgets of idle servers.</summary>
    public async Task StayHealthyAsync()
    {
        // A large trial has no budgets, and its limits are far away.
        if (protocol.HasGrown)
            return;

        // The recovery time is the longest limit of any property. Only after it do the servers count as idle.
        await _watch.WatchUntilAsync(_watch.Start + _properties.RecoveryTime);

        var budgets = _properties.Budgets.FindAll(budget => budget.IsPerSecond && _properties.IsHealthy(Harm.None));
        var totals = budgets.ConvertAll(budget => budget.Total());
        var begin = _world.Now;
        await _watch.WatchUntilAsync(begin + (HealthyTimeouts * protocol.Timeout));

        // A trial without faults goes on, to find even a slow heartbeat.
        if (_properties.Faults?.Allowed == Harm.None && budgets.Exists(budget => budget.Rule.Limit == 0))
        {
            var silence = SilentTimeouts * protocol.Timeout;
            _world.Kernel.ExtraTime += silence.Ticks;
            await protocol.Cluster.PassAsync(silence);
        }

        foreach (var (budget, before) in budgets.Zip(totals))
            BudgetChecks.WhileIdle(protocol, budget, budget.Total() - before, _world.Now - begin);
    }

    private async Task DemandGoalsAsync(TimeSpan earliestEnd)
    {
        using var story = Story;
        // The scenario's own time limit must not end this wait, or a later StayHealthyAsync. So it grows by twice their estimated time.
        var estimate = _properties.RecoveryTime + protocol.ProgressLimit + (HealthyTimeouts * protocol.Timeout);
        _world.Kernel.ExtraTime += 2 * estimate.Ticks;

        string awaited = cut is null ? "what must hold eventually" : "what must hold while the cut lasts";
        var usualLimit = _properties.RecoveryTime - protocol.Cluster.Grace;
        using var wait = protocol.Cluster.BeginWait(awaited, usualLimit, timedOut: null);
        _watch.Begin();
        await _watch.WatchUntilAsync(earliestEnd);
    }
}
