using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Demands what must hold eventually, and the budgets. It is created when the last fault has ended.</summary>
/// <remarks>A <i>goal</i> is a property that must hold within a time limit, at each server that has not stopped for good. It can hold by
/// chance before the servers have settled. So it may break again until its limit, and must then last. The limits count from this
/// object's creation.
/// Begin with <see cref="SettleAsync"/> or <see cref="OutlastLimitsAsync"/>. <see cref="StayHealthyAsync"/> can only follow them.</remarks>
/// <param name="cut">A cut that stays, and has its own goals; null if the network works.</param>
internal sealed class ProtocolEnd(ProtocolDeclaration protocol, Reachability? cut = null)
{
    private const int PollsPerTimeout = 5;

    // In timeouts of the protocol: how long the goals must hold, how long budgets are measured, and how much longer a trial without
    // faults measures them if one of them is zero.
    private const int StableTimeouts = 10;
    private const int HealthyTimeouts = 20;
    private const int SilentTimeouts = 240;

    private readonly World _world = protocol.Cluster.World;
    private readonly ProtocolProperties _properties = protocol.Properties;
    private readonly IReadOnlyList<Goal> _goals = GoalsOf(protocol, cut);
    private readonly TimeSpan _start = protocol.Cluster.World.Now;

    // The goals that were broken at their last check or have had none, and the last time at which any goal was found broken.
    private readonly HashSet<Goal> _unmet = [];
    private TimeSpan _lastBreachTime = protocol.Cluster.World.Now;
    private int _eventsAtLastCheck;
    private bool _isWatching;

    /// <summary>Whether the limits count from requests that came late in the cut, and not from its beginning.</summary>
    public bool FollowsLateRequests { get; init; }

    /// <summary>The announcement that ends when the goals have held; null if there is none.</summary>
    public IDisposable? Story { get; init; }

    // Only the steps of a large trial add grace to the limits.
    private bool HasGrown => protocol.Cluster.Grace > TimeSpan.Zero;

    /// <summary>Waits until all goals have held for a while, even if that is before their limits.</summary>
    public Task SettleAsync() => DemandGoalsAsync(_start);

    /// <summary>Waits until all goals have held for a while after their limits.</summary>
    public Task OutlastLimitsAsync()
    {
        var longest = _goals.Select(goal => goal.Rule.Limit).DefaultIfEmpty(protocol.ProgressLimit).Max();
        return DemandGoalsAsync(_start + longest + (StableTimeouts * protocol.Timeout));
    }

    /// <summary>Goes on past all limits, to find a goal that breaks only now and then, and checks the budgets of idle servers.</summary>
    public async Task StayHealthyAsync()
    {
        // A large trial has no budgets, and its limits are far away.
        if (HasGrown)
            return;
        // The recovery time is the longest limit of any property. Only after it do the servers count as idle.
        await WatchUntilAsync(_start + _properties.RecoveryTime);
        var budgets = _properties.Budgets.FindAll(budget => budget.IsPerSecond && _properties.IsHealthy(Harm.None));
        var totals = budgets.ConvertAll(budget => budget.Total());
        var begin = _world.Now;
        await WatchUntilAsync(begin + (HealthyTimeouts * protocol.Timeout));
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

    private static IReadOnlyList<Goal> GoalsOf(ProtocolDeclaration protocol, Reachability? cut) =>
        cut is null ? protocol.Goals : protocol.Properties.CutGoals.ConvertAll(goal => goal.During(cut));

    private async Task DemandGoalsAsync(TimeSpan earliestEnd)
    {
        using var story = Story;
        // The scenario's own time limit must not end this wait, or a later StayHealthyAsync. So it grows by twice their estimated time.
        var estimate = _properties.RecoveryTime + protocol.ProgressLimit + (HealthyTimeouts * protocol.Timeout);
        _world.Kernel.ExtraTime += 2 * estimate.Ticks;
        string awaited = cut is null ? "what must hold eventually" : "what must hold while the cut lasts";
        var usualLimit = _properties.RecoveryTime - protocol.Cluster.Grace;
        using var wait = protocol.Cluster.BeginWait(awaited, usualLimit, timedOut: null);
        _unmet.UnionWith(_goals);
        _world.AddInvariant(_ => RecheckMetGoalsAfterChange());
        await WatchUntilAsync(earliestEnd);
    }

    // Polls the goals until the earliest end has come, and no goal has been broken for StableTimeouts.
    private async Task WatchUntilAsync(TimeSpan earliestEnd)
    {
        _isWatching = true;
        while (!IsOver())
        {
            await protocol.Cluster.PassAsync(protocol.Timeout / PollsPerTimeout);
            foreach (var server in protocol.Servers.Nodes)
                protocol.Recorder.ReadViews(server);
            RecheckMetGoalsAfterChange();
            // A check may read more than the logs, so all of them run once more at the end.
            foreach (var goal in _goals.Where(goal => _unmet.Contains(goal) || IsOver()))
                CheckGoal(goal);
            // AnswerWatch fails a large trial that does much work without a completion. So a poll with all goals met counts as one.
            if (_unmet.Count == 0)
                _world.Kernel.Progress.Completions++;
        }

        _isWatching = false;

        bool IsOver() => _world.Now >= earliestEnd && _world.Now - _lastBreachTime >= StableTimeouts * protocol.Timeout;
    }

    // A goal that holds may break for only an instant. One that doesn't hold yet can wait for the next poll.
    private void RecheckMetGoalsAfterChange()
    {
        if (!_isWatching || _eventsAtLastCheck == protocol.Recorder.Count)
            return;
        _eventsAtLastCheck = protocol.Recorder.Count;
        foreach (var goal in _goals.Where(goal => !_unmet.Contains(goal)))
            CheckGoal(goal);
    }

    // Updates whether a goal is unmet. It throws if the goal is broken after its limit.
    private void CheckGoal(Goal goal)
    {
        foreach (var server in protocol.Servers.Nodes.Where(server => !server.HasStopped))
        {
            var lastChange = protocol.Recorder.LastChanges.GetValueOrDefault(server.Id);
            // The getter of the cut's Since sets this again if the lab's check reads it.
            cut?.WasSinceRead = false;
            var breach = _properties.Run(goal.Rule, lastChange, () => goal.Check(server.Id));
            // A check that sorts work into before and during the cut can't judge work that the cut has interrupted.
            if (breach is null || cut is { InterruptsWork: true, WasSinceRead: true })
                continue;
            if (_world.Now - _start >= goal.Rule.Limit + protocol.Cluster.Grace)
                throw Failure(goal, server, breach);
            _unmet.Add(goal);
            _lastBreachTime = _world.Now;
            return;
        }

        // The goal holds at all servers. If it has only just begun to, the run notes how much of its limit that took.
        if (_unmet.Contains(goal) && !HasGrown)
            _world.NoteMargin(goal.Rule.Id, _world.Now - _start, goal.Rule.ApplyIn(_world));
        _unmet.Remove(goal);
    }

    private Exception Failure(Goal goal, SimulatedNode server, BreachException breach)
    {
        if (_world.IsFaultSuppressed)
            return new InconclusiveException("the failure may depend on a fault that was left out");
        var cause = breach.Because ?? protocol.Recorder.LastChanges.GetValueOrDefault(server.Id);
        _world.Kernel.Waits?.NoteDemand(server, cause?.Traced ?? 0);
        _world.Kernel.Trace.Causes.BeginSegment(cause?.Traced ?? 0);
        string time = TraceText.Seconds(TimeSpan.FromMilliseconds((_world.Now - _start).Ticks / TimeSpan.TicksPerMillisecond));
        string wrong = _unmet.Contains(goal) ? breach.Message : $"the rule no longer holds: {breach.Message}";
        string lasted = FollowsLateRequests ? $"{time} since the last request" : time;
        string situation = cut is null
            ? $"server {server.Id} has had {time} without new faults or requests"
            : $"the cut has lasted for {lasted}, and server {server.Id} reaches {cut.Describe(server.Id)}";
        return goal.Rule.Broken($"{situation}, but {wrong}{ProtocolProperties.Cite(cause)}");
    }
}
