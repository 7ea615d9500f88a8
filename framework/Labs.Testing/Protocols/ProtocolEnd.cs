using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Demands what must hold eventually, and the budgets. It is created when the last fault has ended.</summary>
/// <remarks>A goal can hold by chance before the servers have settled. So it may break again until its limit, and must then last.</remarks>
internal sealed class ProtocolEnd(ProtocolDeclaration protocol)
{
    private const int PollsPerTimeout = 5;
    private const int StableTimeouts = 10;
    private const int HealthyTimeouts = 20;

    private readonly World _world = protocol.Cluster.World;
    private readonly ProtocolProperties _properties = protocol.Properties;
    private readonly IReadOnlyList<Goal> _goals = protocol.Goals;
    private readonly TimeSpan _start = protocol.Cluster.World.Now;
    private readonly HashSet<Goal> _unmet = [];
    private TimeSpan _lastUnmet = protocol.Cluster.World.Now;
    private int _checkedEvents;
    private bool _isWatching;

    /// <summary>Waits until all goals have held for a while.</summary>
    public async Task SettleAsync()
    {
        _world.Kernel.ExtraTime += 2 * (_properties.RecoveryTime + protocol.ProgressLimit + (HealthyTimeouts * protocol.Timeout)).Ticks;
        var usualLimit = _properties.RecoveryTime - protocol.Cluster.Grace;
        using var wait = protocol.Cluster.BeginWait("what must hold eventually", usualLimit, timedOut: null);
        _unmet.UnionWith(_goals);
        _world.AddInvariant(_ => CheckAfterChange());
        await WatchUntilAsync(_start);
    }

    /// <summary>Goes on past all limits, to find a goal that breaks only now and then, and checks the budgets of idle servers.</summary>
    public async Task StayHealthyAsync()
    {
        // A large trial has no budgets, and its limits are far away.
        if (protocol.Cluster.Grace > TimeSpan.Zero)
            return;
        await WatchUntilAsync(_start + _properties.RecoveryTime);
        var budgets = _properties.Budgets.FindAll(budget => budget.IsPerSecond && _properties.IsHealthy(Harm.None));
        var totals = budgets.ConvertAll(budget => budget.Total());
        var begin = _world.Now;
        await WatchUntilAsync(begin + (HealthyTimeouts * protocol.Timeout));
        foreach (var (budget, before) in budgets.Zip(totals))
            Check(budget, (budget.Total() - before) * TimeSpan.TicksPerSecond / (_world.Now - begin).Ticks, "per second");
    }

    /// <summary>Checks the budgets of a whole trial without faults.</summary>
    public void CheckBudgetsPerRequest()
    {
        foreach (var budget in _properties.Budgets.Where(budget => !budget.IsPerSecond && protocol.RequestCount > 0))
            Check(budget, (long)Math.Ceiling((decimal)budget.Total() / protocol.RequestCount), "per request");
    }

    private void Check(Budget budget, long used, string per)
    {
        _properties.Applied.Add(budget.Rule.Id);
        budget.Rule.Check(_world, used, $"{budget.Unit} {per}");
    }

    private async Task WatchUntilAsync(TimeSpan earliest)
    {
        _isWatching = true;
        while (!IsOver())
        {
            await protocol.Cluster.PassAsync(protocol.Timeout / PollsPerTimeout);
            foreach (var server in protocol.Servers.Nodes)
                protocol.Recorder.ReadViews(server);
            CheckAfterChange();
            // A check may read more than the logs, so all of them run once more at the end.
            foreach (var goal in _goals.Where(goal => _unmet.Contains(goal) || IsOver()))
                Check(goal);
            // The work of servers that keep all goals is not work without an answer.
            if (_unmet.Count == 0)
                _world.Kernel.Answers++;
        }

        _isWatching = false;

        bool IsOver() => _world.Now >= earliest && _world.Now - _lastUnmet >= StableTimeouts * protocol.Timeout;
    }

    // A goal that holds may break for only an instant. One that doesn't hold yet can wait for the next poll.
    private void CheckAfterChange()
    {
        if (!_isWatching || _checkedEvents == protocol.Recorder.Count)
            return;
        _checkedEvents = protocol.Recorder.Count;
        foreach (var goal in _goals.Where(goal => !_unmet.Contains(goal)))
            Check(goal);
    }

    private void Check(Goal goal)
    {
        foreach (var server in protocol.Servers.Nodes.Where(server => !server.HasStopped))
        {
            var breach = _properties.Run(goal.Rule, () => goal.Check(server.Id));
            if (breach is null)
                continue;
            if (_world.Now - _start >= goal.Rule.Limit + protocol.Cluster.Grace)
                throw Failure(goal, server, breach);
            _unmet.Add(goal);
            _lastUnmet = _world.Now;
            return;
        }

        if (_unmet.Contains(goal) && protocol.Cluster.Grace == TimeSpan.Zero)
            _world.NoteMargin(goal.Rule.Id, _world.Now - _start, goal.Rule.Limit);
        _unmet.Remove(goal);
    }

    private Exception Failure(Goal goal, SimulatedNode server, BreachException breach)
    {
        if (_world.IsFaultSuppressed)
            return new InconclusiveException("the failure may depend on a fault that was left out");
        var cause = breach.Because ?? protocol.Recorder.LastChanges.GetValueOrDefault(server.Id);
        _world.Kernel.Waits?.NoteDemand(server, cause?.Traced ?? 0);
        _world.Kernel.Trace.BeginPart(cause?.Traced ?? 0);
        string time = TraceText.Seconds(TimeSpan.FromMilliseconds((_world.Now - _start).Ticks / TimeSpan.TicksPerMillisecond));
        string wrong = _unmet.Contains(goal) ? breach.Message : $"the rule no longer holds: {breach.Message}";
        return goal.Rule.Broken($"server {server.Id} has had {time} without new faults or requests, but {wrong}{ProtocolProperties.Cite(cause)}");
    }
}
