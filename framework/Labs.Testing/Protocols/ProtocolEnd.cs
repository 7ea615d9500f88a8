using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Demands what must hold eventually, and the budgets. It is created when the last fault has ended.</summary>
/// <remarks>A goal can hold by chance before the servers have settled. So it may break again until its limit, and must then last.</remarks>
/// <param name="protocol">The protocol.</param>
/// <param name="cut">A cut that stays, and has its own goals; null if the network works.</param>
internal sealed class ProtocolEnd(ProtocolDeclaration protocol, Reachability? cut = null)
{
    private const int PollsPerTimeout = 5;
    private const int StableTimeouts = 10;
    private const int HealthyTimeouts = 20;
    private const int SilentTimeouts = 240;

    private readonly World _world = protocol.Cluster.World;
    private readonly ProtocolProperties _properties = protocol.Properties;
    private readonly IReadOnlyList<Goal> _goals = GoalsOf(protocol, cut);
    private readonly TimeSpan _start = protocol.Cluster.World.Now;
    private readonly HashSet<Goal> _unmet = [];
    private TimeSpan _lastUnmet = protocol.Cluster.World.Now;
    private int _checkedEvents;
    private bool _isWatching;

    /// <summary>Whether the limits count from requests that came late in the cut, and not from its beginning.</summary>
    public bool FollowsLateRequests { get; init; }

    /// <summary>The announcement that ends when the goals have held; null if there is none.</summary>
    public IDisposable? Story { get; init; }

    /// <summary>Waits until all goals have held for a while.</summary>
    public Task SettleAsync() => SettleAsync(_start);

    /// <summary>Waits until all goals have held for a while after their limits.</summary>
    public Task OutlastLimitsAsync()
    {
        var longest = _goals.Select(goal => goal.Rule.Limit).DefaultIfEmpty(protocol.ProgressLimit).Max();
        return SettleAsync(_start + longest + (StableTimeouts * protocol.Timeout));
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
        // A trial without faults goes on, to find even a slow heartbeat.
        if (_properties.Faults?.Allowed == Harm.None && budgets.Exists(budget => budget.Rule.Limit == 0))
        {
            var silence = SilentTimeouts * protocol.Timeout;
            _world.Kernel.ExtraTime += silence.Ticks;
            await protocol.Cluster.PassAsync(silence);
        }

        foreach (var (budget, before) in budgets.Zip(totals))
            CheckWhileIdle(budget, budget.Total() - before, _world.Now - begin);
    }

    /// <summary>Checks the budgets of a whole trial without faults.</summary>
    public void CheckBudgetsPerRequest()
    {
        // The word "request" would be read as a message.
        string requests = TraceText.List([.. protocol.Requests.Select(request => $"'{request.Name}'")], "or");
        foreach (var budget in _properties.Budgets.Where(budget => !budget.IsPerSecond && protocol.RequestCount > 0))
            Check(budget, (long)Math.Ceiling((decimal)budget.Total() / protocol.RequestCount), $"in all for each {requests}");
    }

    private static IReadOnlyList<Goal> GoalsOf(ProtocolDeclaration protocol, Reachability? cut) =>
        cut is null ? protocol.Goals : protocol.Properties.CutGoals.ConvertAll(goal => goal.During(cut));

    private async Task SettleAsync(TimeSpan earliest)
    {
        using var story = Story;
        _world.Kernel.ExtraTime += 2 * (_properties.RecoveryTime + protocol.ProgressLimit + (HealthyTimeouts * protocol.Timeout)).Ticks;
        string awaited = cut is null ? "what must hold eventually" : "what must hold while the cut lasts";
        var usualLimit = _properties.RecoveryTime - protocol.Cluster.Grace;
        using var wait = protocol.Cluster.BeginWait(awaited, usualLimit, timedOut: null);
        _unmet.UnionWith(_goals);
        _world.AddInvariant(_ => CheckAfterChange());
        await WatchUntilAsync(earliest);
    }

    // An average is rounded down, because a periodic message may fall into the time once more. But a budget of zero allows nothing.
    private void CheckWhileIdle(Budget budget, long used, TimeSpan time)
    {
        if (budget.Rule.Limit == 0)
            Check(budget, used, "while the servers were idle");
        else
            Check(budget, used * TimeSpan.TicksPerSecond / time.Ticks, "per second");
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
                _world.Kernel.Progress.Completions++;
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
            var lastChange = protocol.Recorder.LastChanges.GetValueOrDefault(server.Id);
            cut?.WasSinceRead = false;
            var breach = _properties.Run(goal.Rule, lastChange, () => goal.Check(server.Id));
            // A check that sorts work into before and during the cut can't judge work that the cut has interrupted.
            if (breach is null || cut is { InterruptsWork: true, WasSinceRead: true })
                continue;
            if (_world.Now - _start >= goal.Rule.Limit + protocol.Cluster.Grace)
                throw Failure(goal, server, breach);
            _unmet.Add(goal);
            _lastUnmet = _world.Now;
            return;
        }

        if (_unmet.Contains(goal) && protocol.Cluster.Grace == TimeSpan.Zero)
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
