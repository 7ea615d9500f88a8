using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Checks a protocol's liveness properties (its <i>goals</i>) while virtual time passes, and fails the trial if a goal is false
/// after its time limit.</summary>
/// <remarks>
/// <para>A goal, such as "all servers name the same leader", must come to hold at every server that has not stopped for good. It can hold
/// by chance before the servers have settled, so it may become false again until its limit. From then on it must stay true.</para>
/// <para>Goals are mostly conditions on the events that <c>protocol.Recorder</c> records. Goals that are false are polled. Goals that are
/// true are rechecked after each new event, to catch even a brief lapse.</para>
/// <para>Create the watch right after the last fault or request, because the limits count from then. Call <see cref="Begin"/> once, and
/// then <see cref="WatchUntilAsync"/> any number of times. Each call continues from the state that the previous call left.</para>
/// </remarks>
/// <param name="cut">The network partition that is in force; null if there is none. A lab has separate goals for a partition
/// (<c>CutGoals</c>), which then replace the usual goals.</param>
/// <param name="followsLateRequests">True if the partition began earlier, and this watch starts because the servers have just been given
/// more requests. It affects only the wording of a failure.</param>
internal sealed class GoalWatch(ProtocolDeclaration protocol, Reachability? cut, bool followsLateRequests)
{
    // Both refer to protocol.Timeout, the time after which a typical solution gives up on another node. Goals must hold for several
    // timeouts, which gives the solution's own timers a chance to break them.
    private const int PollsPerTimeout = 5;
    private const int StableTimeouts = 10;

    private readonly World _world = protocol.Cluster.World;

    // The goals that failed their last check or have not been checked yet, and the last time at which any goal failed a check.
    private readonly HashSet<Goal> _unmet = [];
    private TimeSpan _lastBreachTime = protocol.Cluster.World.Now;

    private int _eventsAtLastCheck;
    private bool _isWatching;

    public IReadOnlyList<Goal> Goals { get; } =
        cut is { } partition ? protocol.Properties.CutGoals.ConvertAll(goal => goal.During(partition)) : protocol.Goals;

    /// <summary>The time from which the limits count.</summary>
    public TimeSpan Start { get; } = protocol.Cluster.World.Now;

    /// <summary>How long all goals must hold without interruption before a watch can end.</summary>
    public TimeSpan StableTime => StableTimeouts * protocol.Timeout;

    private TimeSpan Elapsed => _world.Now - Start;

    public void Begin()
    {
        _unmet.UnionWith(Goals);
        // An invariant runs each time that a node's code has run. It stays registered, so _isWatching disables it outside WatchUntilAsync.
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
            // ReadViews records an event if a value that the server exposes, such as its leader, has changed. Such a value can depend on
            // the clock, and so change even though no server's code has run.
            foreach (var server in protocol.Servers.Nodes)
                protocol.Recorder.ReadViews(server);
            RecheckMetGoalsAfterChange();
            // If the watch is about to end, check the met goals too, because a goal may depend on more than the recorded events. A breach
            // makes IsOver false again, so the watch goes on.
            foreach (var goal in Goals.Where(goal => _unmet.Contains(goal) || IsOver()))
                CheckGoal(goal);
            // LivelockWatch fails a stress test that keeps working while this counter stands still. Servers that meet all goals are not
            // stuck, so count the poll as progress.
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

    // Updates _unmet. Throws if the goal is false after its limit plus Grace, the extra time that a stress test gets.
    private void CheckGoal(Goal goal)
    {
        foreach (var server in protocol.Servers.Nodes.Where(server => !server.HasStopped))
        {
            // FindBreach runs the check, and returns null if it holds. It needs lastChange only for the message if the check has a bug.
            var lastChange = protocol.Recorder.LastChanges.GetValueOrDefault(server.Id);
            if (protocol.Properties.FindBreach(goal.Rule, lastChange, () => goal.Check(server.Id)) is not { } breach)
                continue;
            if (Elapsed >= goal.Rule.Limit + protocol.Cluster.Grace)
                throw BlameAndCreateFailure(goal, server, breach);
            _unmet.Add(goal);
            _lastBreachTime = _world.Now;
            return;
        }

        // The goal holds at all servers. If it has just become true, record how much of the limit that took, so the lab's author can see
        // how tight the limit is. A stress test has extra time, so its figure would mislead. ApplyIn returns Rule.Limit, and reports it to
        // Labs' own tests.
        if (_unmet.Contains(goal) && !protocol.HasGracePeriod)
            _world.NoteMargin(goal.Rule.Id, Elapsed, goal.Rule.ApplyIn(_world));
        _unmet.Remove(goal);
    }

    private Exception BlameAndCreateFailure(Goal goal, SimulatedNode server, BreachException breach)
    {
        // To simplify a failed trial, Labs reruns it with some faults suppressed. The goal may rely on such a fault, so give no verdict.
        if (_world.IsFaultSuppressed)
            return new InconclusiveException("the failure may depend on a fault that was left out");
        // The cause is the event that the check has named, such as a broadcast that wasn't delivered, or else the last change of a value
        // that the server exposes.
        var cause = breach.Because ?? protocol.Recorder.LastChanges.GetValueOrDefault(server.Id);
        // These two calls only guide the failure report, to the lagging server and to the cause in the trace. 0 stands for no event.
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
