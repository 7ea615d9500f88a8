namespace Labs.PaxosLab.Tests;

/// <summary>Checks, in the search of part B, that servers keep track of Paxos instances and forget those that nobody needs.</summary>
/// <remarks>
/// <para>A server's <c>Max</c> is the highest instance that it has heard of. Its <i>service</i>, played here by the test, calls <c>Done</c>
/// to say that it no longer needs the instances up to some number. Once all services have done so, the servers must raise their <c>Min</c>,
/// and forget the instances below it.</para>
/// <para>The checks after each event catch a <c>Max</c> or <c>Min</c> that is too high or that decreases. This class catches values that
/// stay too low. It knows which <c>Min</c> to expect only if the search calls <c>Done</c> through it. Servers need no extra messages to
/// spread their <c>Done</c> values, so before <c>Min</c> is checked, <c>GossipAsync</c> lets each server propose in a new instance.</para>
/// </remarks>
internal sealed class SequenceWatch
{
    private readonly SequenceCluster _cluster;

    // Each server's highest call of Done, and the incarnation that got the call. There is no entry before the first call.
    private readonly Dictionary<PaxosServer, (int Incarnation, int Sequence)> _highestDone = [];

    public SequenceWatch(SequenceCluster cluster) => _cluster = cluster;

    /// <summary>Starts an instance on a server, and checks that the server's <c>Max</c> then includes it.</summary>
    public static async Task StartAsync(PaxosServer server, int sequence, string value)
    {
        var (incarnation, wasPending) = (server.Node.Incarnation, server.Status(sequence) is { Fate: Fate.Pending });
        await server.StartAsync(sequence, value);
        // Skip the check if Start had nothing to do, or if the server has restarted or forgotten the instance in the meantime.
        if (wasPending && server.Node.Incarnation == incarnation && sequence >= server.Min)
            ExpectMaxAtLeast(server, sequence, "its service has started");
    }

    /// <summary>Calls Done, and remembers each server's highest call.</summary>
    public Task DoneAsync(PaxosServer server, int sequence)
    {
        if (!_highestDone.TryGetValue(server, out var done) || sequence > done.Sequence)
            _highestDone[server] = (server.Node.Incarnation, sequence);
        return server.DoneAsync(sequence);
    }

    /// <summary>Whether a server's service has not yet called <c>Done</c> for an instance. After that call, the other servers may have
    /// forgotten the instance, so the server can't be expected to learn its decision.</summary>
    public bool Needs(PaxosServer server, int sequence) =>
        !_highestDone.TryGetValue(server, out var done) || sequence > done.Sequence;

    /// <summary>Calls <c>Done</c> on all servers for all instances, even for those whose decision a server has missed, and checks that the
    /// servers remove them from their saved state and no longer work on them.</summary>
    public async Task ForgetAllAsync()
    {
        var recentInstances = _cluster.DecisionLog.Begun.TakeLast(8).ToList();
        // A service may call Done only for instances that its server has heard of, so each server first proposes in a new, higher one.
        _cluster.SkipBegun();
        await _cluster.GossipAsync();
        await _cluster.PassAsync(Durations.InFlight);
        var last = _cluster.Servers.Min(server => server.Max) ?? -1;
        foreach (var server in _cluster.Servers)
            _highestDone[server] = (server.Node.Incarnation, last);
        await _cluster.ForgetAsync(last, restarts: _cluster.RandomFor(0).Next(2) == 0);
        await _cluster.PassAsync(1.Seconds());
        _cluster.CheckMemory();

        // Once all earlier calls have returned, start some forgotten instances again. That must cause almost no calls.
        await _cluster.PassAsync(Durations.CalmDown);
        var callsBefore = _cluster.Network.Calls;
        foreach (var sequence in recentInstances)
            await _cluster.StartAsync(_cluster.Servers, sequence);
        await _cluster.PassAsync(100.Milliseconds());
        Rules.FinishedInstanceCalls.Check(
            _cluster.World, _cluster.Network.Calls - callsBefore, "calls for forgotten instances", _cluster.DescribeForgetting());
    }

    /// <summary>Ends a trial: waits until all servers know all decisions, and then checks their <c>Max</c> and <c>Min</c>.</summary>
    public async Task ConcludeAsync()
    {
        // If the trial has proposed nothing, as can happen after shrinking, demand a decision in instance 0.
        if (_cluster.DecisionLog.Begun.Count == 0)
            await _cluster.ConvergeAsync();
        await _cluster.ConvergeAllAsync();
        var last = _cluster.DecisionLog.Begun.Max;
        // A restart may lower Max, so check only the servers that have never restarted.
        foreach (var server in _cluster.Servers.Where(server => server.Node.Incarnation == 1 && server.HasDecided(last)))
            ExpectMaxAtLeast(server, last, "it knows the decision of");
        // Min can't rise until every service has called Done.
        if (_highestDone.Count < _cluster.Servers.Count)
            return;

        // A server that has restarted since its highest Done may have crashed before it saved that call, so repeat the call.
        foreach (var server in _cluster.Servers.Where(server => _highestDone[server].Incarnation != server.Node.Incarnation))
            await server.DoneAsync(_highestDone[server].Sequence);
        _cluster.SkipBegun();
        await _cluster.GossipAsync();
        await _cluster.MinIsAsync(_highestDone.Values.Min(done => done.Sequence) + 1);
    }

    // The condition is negated so that it also holds for a server that is down, whose Max is null.
    private static void ExpectMaxAtLeast(PaxosServer server, int least, string why) =>
        Rules.Max.Check(!(server.Max < least), $"Max of {server} is {server.Max}, but {why} instance {least}");
}
