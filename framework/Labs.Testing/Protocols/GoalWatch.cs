using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Checks a protocol's liveness properties (its <i>goals</i>) while virtual time passes, and fails the trial if a goal is false
/// after its time limit.</summary>
/// <remarks>
/// <para>A goal, such as "all servers name the same leader", must come to hold at every server that has not stopped for good. It can hold
/// by chance before the servers have settled, so it may become false again until its limit. From then on it must stay true.</para>
/// <para>Goals that are false are polled. Goals that are true are rechecked whenever a log grows, to catch even a brief lapse.</para>
/// </remarks>
/// <param name="cut">The partition that is in force, whose <c>WhileCut</c> goals replace the usual ones; null if the network is
/// whole.</param>
/// <param name="followsLateRequests">Whether this watch starts after requests made late in the partition, instead of at the partition's
/// start. It affects only the wording of a failure.</param>
internal sealed class GoalWatch(ProtocolDeclaration protocol, Reachability? cut, bool followsLateRequests)
{
    private const int PollsPerTimeout = 5;
    private const int StableTimeouts = 10;

    private readonly World _world = protocol.Cluster.World;

    // The goals that failed their last check or have not been checked yet, and the last time at which any goal failed a check.
    private readonly HashSet<Goal> _unmet = [];
    private TimeSpan _lastBreachTime = protocol.Cluster.World.Now;

    private int _eventsAtLastCheck;
    private bool _isWatching;

    public IReadOnlyList<Goal> Goals { get; } =
        cut is { } lasting ? protocol.Properties.CutGoals.ConvertAll(goal => goal.During(lasting)) : protocol.Goals;

    /// <summary>The time from which the limits count.</summary>
    public TimeSpan Start { get; } = protocol.Cluster.World.Now;

    /// <summary>How long all goals must hold without interruption before a watch can end.</summary>
    public TimeSpan StableTime => StableTimeouts * protocol.Timeout;

    private TimeSpan Elapsed => _world.Now - Start;

    /// <summary>Must be called once, before the first <see cref="WatchUntilAsync"/>.</summary>
    public void Begin()
    {
        _unmet.UnionWith(Goals);
        _world.AddInvariant(_ => RecheckMetGoalsAfterChange());
    }

    /// <summary>Lets time pass and checks the goals, until they have all held for <see cref="StableTime"/> and the virtual time is at least
    /// <paramref name="earliestEnd"/>.</summary>
    public async Task WatchUntilAsync(TimeSpan earliestEnd)
    {
        _isWatching = true;
        while (!IsOver())
        {
            await protocol.Cluster.PassAsync(protocol.Timeout / PollsPerTimeout);
            // A view (a value that a server exposes) can depend on the clock, and so change even though no server's code has run.
            foreach (var server in protocol.Servers.Nodes)
                protocol.Recorder.ReadViews(server);
            RecheckMetGoalsAfterChange();
            // The last poll checks the met goals too, because a check may depend on more than the logs.
            foreach (var goal in Goals.Where(goal => _unmet.Contains(goal) || IsOver()))
                CheckGoal(goal);
            // AnswerWatch fails a large trial (a stress test) that works for long without completing anything. Servers that keep all goals
            // met are not stuck, so such a poll counts as a completion.
            if (_unmet.Count == 0)
                _world.Kernel.Progress.Completions++;
        }

        _isWatching = false;

        bool IsOver() => _world.Now >= earliestEnd && _world.Now - _lastBreachTime >= StableTime;
    }

    // A met goal may be false for only an instant, which polling would miss. An unmet goal can wait for the next poll.
    private void RecheckMetGoalsAfterChange()
    {
        if (!_isWatching || _eventsAtLastCheck == protocol.Recorder.Count)
            return;
        _eventsAtLastCheck = protocol.Recorder.Count;
        foreach (var goal in Goals.Where(goal => !_unmet.Contains(goal)))
            CheckGoal(goal);
    }

    // Updates _unmet. Throws if the goal is false after its limit, which a large trial extends by Grace.
    private void CheckGoal(Goal goal)
    {
        foreach (var server in protocol.Servers.Nodes.Where(server => !server.HasStopped))
        {
            var lastChange = protocol.Recorder.LastChanges.GetValueOrDefault(server.Id);
            if (protocol.Properties.FindBreach(goal.Rule, lastChange, () => goal.Check(server.Id)) is not { } breach)
                continue;
            if (Elapsed >= goal.Rule.Limit + protocol.Cluster.Grace)
                throw Failure(goal, server, breach);
            _unmet.Add(goal);
            _lastBreachTime = _world.Now;
            return;
        }

        // The goal holds at all servers. If it has just become true, record how much of the limit that took, so the lab's author can see
        // how tight the limit is. A large trial has extra time, so its figure would mislead.
        if (_unmet.Contains(goal) && !protocol.HasGracePeriod)
            _world.NoteMargin(goal.Rule.Id, Elapsed, goal.Rule.ApplyIn(_world));
        _unmet.Remove(goal);
    }

    private Exception Failure(Goal goal, SimulatedNode server, BreachException breach)
    {
        // A fault of the scenario can be left out, as during shrinking, and the goal may rely on that fault.
        if (_world.IsFaultSuppressed)
            return new InconclusiveException("the failure may depend on a fault that was left out");
        // Point the failure report at the server that lags, and at the event behind the demand. 0 stands for no event.
        var cause = breach.Because ?? protocol.Recorder.LastChanges.GetValueOrDefault(server.Id);
        _world.Kernel.WaitRecorders?.Lagging.BlameUnmetDemand(server, cause?.TraceEventNumber ?? 0);
        _world.Kernel.Trace.Causes.BeginSegment(cause?.TraceEventNumber ?? 0);
        string time = TraceText.Seconds(TimeSpan.FromMilliseconds(Elapsed.Ticks / TimeSpan.TicksPerMillisecond));
        string problem = _unmet.Contains(goal) ? breach.Message : $"the rule no longer holds: {breach.Message}";
        string lasted = followsLateRequests ? $"{time} since the last request" : time;
        string situation = cut is null
            ? $"server {server.Id} has had {time} without new faults or requests"
            : $"the cut has lasted for {lasted}, and server {server.Id} reaches {cut.Describe(server.Id)}";
        return goal.Rule.Broken($"{situation}, but {problem}{ProtocolProperties.Cite(cause)}");
    }
}
