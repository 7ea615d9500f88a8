using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Checks the goals of a protocol while time passes, and fails the trial if one is broken after its limit.</summary>
/// <remarks>A <i>goal</i> is a property that must hold within a time limit, at each server that has not stopped for good. It can hold by
/// chance before the servers have settled. So it may break again until its limit, and must then last.</remarks>
/// <param name="cut">A cut that stays, whose goals replace the usual ones; null if the network works.</param>
/// <param name="followsLateRequests">Whether the limits count from requests that came late in the cut, and not from its beginning.</param>
internal sealed class GoalWatch(ProtocolDeclaration protocol, Reachability? cut, bool followsLateRequests)
{
    private const int PollsPerTimeout = 5;
    private const int StableTimeouts = 10;

    private readonly World _world = protocol.Cluster.World;

    // The goals that were broken at their last check or have had none, and the last time at which any goal was found broken.
    private readonly HashSet<Goal> _unmet = [];
    private TimeSpan _lastBreachTime = protocol.Cluster.World.Now;
    private int _eventsAtLastCheck;
    private bool _isWatching;

    public IReadOnlyList<Goal> Goals { get; } =
        cut is { } lasting ? protocol.Properties.CutGoals.ConvertAll(goal => goal.During(lasting)) : protocol.Goals;

    /// <summary>The time from which the limits count.</summary>
    public TimeSpan Start { get; } = protocol.Cluster.World.Now;

    /// <summary>The time for which all goals must have held before a watch ends.</summary>
    public TimeSpan StableTime => StableTimeouts * protocol.Timeout;

    private TimeSpan Elapsed => _world.Now - Start;

    /// <summary>Prepares the first <see cref="WatchUntilAsync"/>.</summary>
    public void Begin()
    {
        _unmet.UnionWith(Goals);
        _world.AddInvariant(_ => RecheckMetGoalsAfterChange());
    }

    /// <summary>Polls the goals until the earliest end has come, and none has been broken for <see cref="StableTime"/>.</summary>
    public async Task WatchUntilAsync(TimeSpan earliestEnd)
    {
        _isWatching = true;
        while (!IsOver())
        {
            await protocol.Cluster.PassAsync(protocol.Timeout / PollsPerTimeout);
            foreach (var server in protocol.Servers.Nodes)
                protocol.Recorder.ReadViews(server);
            RecheckMetGoalsAfterChange();
            // A check may read more than the logs, so all of them run once more at the end.
            foreach (var goal in Goals.Where(goal => _unmet.Contains(goal) || IsOver()))
                CheckGoal(goal);
            // AnswerWatch fails a large trial that does much work without a completion. So a poll with all goals met counts as one.
            if (_unmet.Count == 0)
                _world.Kernel.Progress.Completions++;
        }

        _isWatching = false;

        bool IsOver() => _world.Now >= earliestEnd && _world.Now - _lastBreachTime >= StableTime;
    }

    // A goal that holds may break for only an instant. One that doesn't hold yet can wait for the next poll.
    private void RecheckMetGoalsAfterChange()
    {
        if (!_isWatching || _eventsAtLastCheck == protocol.Recorder.Count)
            return;
        _eventsAtLastCheck = protocol.Recorder.Count;
        foreach (var goal in Goals.Where(goal => !_unmet.Contains(goal)))
            CheckGoal(goal);
    }

    // Updates whether a goal is unmet. It throws if the goal is broken after its limit.
    private void CheckGoal(Goal goal)
    {
        foreach (var server in protocol.Servers.Nodes.Where(server => !server.HasStopped))
        {
            var lastChange = protocol.Recorder.LastChanges.GetValueOrDefault(server.Id);
            if (protocol.Properties.Run(goal.Rule, lastChange, () => goal.Check(server.Id)) is not { } breach)
                continue;
            if (Elapsed >= goal.Rule.Limit + protocol.Cluster.Grace)
                throw Failure(goal, server, breach);
            _unmet.Add(goal);
            _lastBreachTime = _world.Now;
            return;
        }

        // The goal holds at all servers. If it has only just begun to, the run notes how much of its limit that took.
        if (_unmet.Contains(goal) && !protocol.HasGrown)
            _world.NoteMargin(goal.Rule.Id, Elapsed, goal.Rule.ApplyIn(_world));
        _unmet.Remove(goal);
    }

    private Exception Failure(Goal goal, SimulatedNode server, BreachException breach)
    {
        if (_world.IsFaultSuppressed)
            return new InconclusiveException("the failure may depend on a fault that was left out");
        var cause = breach.Because ?? protocol.Recorder.LastChanges.GetValueOrDefault(server.Id);
        _world.Kernel.Waits?.Lagging.NoteDemand(server, cause?.Traced ?? 0);
        _world.Kernel.Trace.Causes.BeginSegment(cause?.Traced ?? 0);
        string time = TraceText.Seconds(TimeSpan.FromMilliseconds(Elapsed.Ticks / TimeSpan.TicksPerMillisecond));
        string wrong = _unmet.Contains(goal) ? breach.Message : $"the rule no longer holds: {breach.Message}";
        string lasted = followsLateRequests ? $"{time} since the last request" : time;
        string situation = cut is null
            ? $"server {server.Id} has had {time} without new faults or requests"
            : $"the cut has lasted for {lasted}, and server {server.Id} reaches {cut.Describe(server.Id)}";
        return goal.Rule.Broken($"{situation}, but {wrong}{ProtocolProperties.Cite(cause)}");
    }
}
