using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Lets virtual time pass, and checks that conditions such as "all servers name the same leader" come true in time and then stay
/// true.</summary>
/// <remarks>
/// <para>Such a condition is a <i>goal</i>. It can hold by chance before the servers have settled, so it may become false again until its
/// time limit. For example, with a limit of 2 s and a <see cref="StableTime"/> of 1 s:</para>
/// <list type="number">
/// <item>At first the goal is false, and is polled. At 0.3 s it holds, so from then on it is rechecked after every new event.</item>
/// <item>At 0.5 s an event makes it false, and polling resumes. At 2 s or later, this would have failed the trial.</item>
/// <item>From 0.6 s it holds again. At about 1.6 s it has been stable for long enough, and the watch may end.</item>
/// </list>
/// <para>Ending before the limit is intended. To catch a later lapse, pass a later <c>earliestEnd</c> to
/// <see cref="WatchUntilAsync"/>.</para>
/// <para>Create the watch right after the last fault or request, because the limits count from then. Call <see cref="Begin"/> once, and
/// then <see cref="WatchUntilAsync"/> any number of times. A lapse that begins and ends between two such calls goes unnoticed. Check a
/// change with <c>ProtocolTests</c> and <c>PropertyKindTests</c>.</para>
/// </remarks>
/// <param name="cut">The network partition that is in force, or null. During a cut, the lab's goals for cuts replace its usual
/// ones.</param>
/// <param name="followsLateRequests">True if the limits count from requests made during the cut, instead of from the start of the cut. It
/// affects only the wording of a failure.</param>
internal sealed class GoalWatch(ProtocolDeclaration protocol, Reachability? cut, bool followsLateRequests)
{
    // The watch measures time in units of protocol.Timeout, after which a typical solution gives up on another node. Goals must hold for
    // several timeouts, which gives the solution's own timers a chance to break them.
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
        while (!HasWatchedLongEnough())
        {
            await protocol.Cluster.PassAsync(protocol.Timeout / PollsPerTimeout);
            // ReadViews records an event if a value that the server exposes, such as its leader, has changed. Such a value can depend on
            // the clock, and so change even though no server's code has run.
            foreach (var server in protocol.Servers.Nodes)
                protocol.Recorder.ReadViews(server);
            RecheckMetGoalsAfterChange();
            // Poll the unmet goals. If the watch is about to end, check the met goals too, because a goal may depend on more than the
            // recorded events. The filter is evaluated anew for each goal: once a check fails, the watch goes on, and the other met goals
            // are skipped.
            foreach (var goal in Goals.Where(goal => _unmet.Contains(goal) || HasWatchedLongEnough()))
                CheckGoal(goal);
            // Servers that meet all goals are not stuck, even if they complete no operations. Count the poll as progress, or else
            // LivelockWatch could fail a stress test for working without any result.
            if (_unmet.Count == 0)
                _world.Kernel.Progress.Completions++;
        }

        _isWatching = false;

        bool HasWatchedLongEnough() => _world.Now >= earliestEnd && _world.Now - _lastBreachTime >= StableTime;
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
            // FindBreach returns null if the goal holds at this server. If the lab's check itself has a bug, the error message cites
            // lastChange.
            var lastChange = protocol.Recorder.LastChanges.GetValueOrDefault(server.Id);
            if (protocol.Properties.FindBreach(goal.Rule, lastChange, () => goal.Check(server.Id)) is not { } breach)
                continue;
            if (Elapsed >= goal.Rule.Limit + protocol.Cluster.Grace)
                throw BlameAndCreateFailure(goal, server, breach);
            _unmet.Add(goal);
            _lastBreachTime = _world.Now;
            return;
        }

        // The goal holds at all servers. If it has just become true, record how much of its limit that took, so that the lab's author can
        // see how tight the limit is. Skip a stress test (Grace > 0), whose extra time would make the figure misleading.
        if (_unmet.Contains(goal) && !protocol.HasGracePeriod)
            // ApplyIn returns Rule.Limit. It also tells the framework's own tests, which compare all applied limits with a stored list.
            _world.NoteMargin(goal.Rule.Id, Elapsed, goal.Rule.ApplyIn(_world));
        _unmet.Remove(goal);
    }

    private Exception BlameAndCreateFailure(Goal goal, SimulatedNode server, BreachException breach)
    {
        // To simplify a failed trial, the framework reruns it without some faults. The goal may rely on one of them, so give no verdict.
        if (_world.IsFaultSuppressed)
            return new InconclusiveException("the failure may depend on a fault that was left out");
        // The cause is the event that the check has named, such as a broadcast that wasn't delivered, or else the last change of a value
        // that the server exposes.
        var cause = breach.Because ?? protocol.Recorder.LastChanges.GetValueOrDefault(server.Id);
        // Only the failure report uses these two calls. The first says which server failed to react, and to which event (0 for none). The
        // second makes the trace name that event as the cause of the failure.
        _world.Kernel.WaitRecorders?.Lagging.BlameUnmetDemand(server, cause?.TraceEventNumber ?? 0);
        _world.Kernel.Trace.Causes.BeginSegment(cause?.TraceEventNumber ?? 0);
        // Seconds would print every digit, so round down to whole milliseconds.
        string time = TraceText.Seconds(TimeSpan.FromMilliseconds(Elapsed.Ticks / TimeSpan.TicksPerMillisecond));
        string problem = _unmet.Contains(goal) ? breach.Message : $"the rule no longer holds: {breach.Message}";
        string lasted = followsLateRequests ? $"{time} since the last request" : time;
        string situation = cut is null
            ? $"server {server.Id} has had {time} without new faults or requests"
            : $"the cut has lasted for {lasted}, and server {server.Id} reaches {cut.Describe(server.Id)}";
        return goal.Rule.Broken($"{situation}, but {problem}{ProtocolProperties.Cite(cause)}");
    }
}
