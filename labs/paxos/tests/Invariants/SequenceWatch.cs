namespace Labs.PaxosLab.Tests;

/// <summary>Checks, in part B's randomized test, that Paxos servers notice new instances, and eventually forget those that nobody
/// needs.</summary>
/// <remarks>
/// <para>Each <i>instance</i> decides one value, and <c>sequence</c> is its number. A server's <c>Max</c> is the highest instance that it
/// has heard of, and its <c>Min</c> is the first that it has not forgotten. The cluster's invariants catch a Max or Min that is too high or
/// that decreases. This class catches one that stays too low. For example:</para>
/// <list type="number">
/// <item>The test plays the services of three servers, and calls <see cref="DoneAsync"/> with 5, 7 and 9: each service no longer needs the
/// instances up to that number.</item>
/// <item>At the end, <see cref="ConcludeAsync"/> lets each server propose in a new instance. A correct server needn't send extra messages
/// to spread its Done value, so only this traffic is sure to spread it.</item>
/// <item>Min must then become 6 on every server, one more than the lowest Done.</item>
/// </list>
/// <para>Every call of Done must be recorded in <c>_highestDone</c>, or step 3 expects the wrong Min.</para>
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

    /// <summary>Whether a server's service still needs an instance, which means that it has not called <c>Done</c> for it.</summary>
    /// <remarks>After that call, the other servers may have forgotten the instance, so the server can't be expected to learn its
    /// decision.</remarks>
    public bool Needs(PaxosServer server, int sequence) =>
        !_highestDone.TryGetValue(server, out var done) || sequence > done.Sequence;

    /// <summary>Calls <c>Done</c> on all servers for all instances, even for those whose decision a server has missed, and checks that the
    /// servers remove them from their saved state and no longer work on them.</summary>
    public async Task ForgetAllAsync()
    {
        // These are started again at the end, once they are forgotten. Eight is an arbitrary sample; the README allows up to twenty.
        var recentInstances = _cluster.DecisionLog.BegunInstances.TakeLast(8).ToList();
        // 1. A service may call Done only for instances that its server has heard of. So each server proposes in a new instance, above all
        //    that the trial has used. The lowest Max then covers all the old instances.
        _cluster.SkipBegunInstances();
        await _cluster.GossipAsync();
        await _cluster.PassAsync(Durations.InFlight);
        var last = _cluster.Servers.Min(server => server.Max) ?? -1;
        // 2. Call Done on every server, and wait for Min to rise. ForgetAsync bypasses this class's DoneAsync, so record its calls here.
        foreach (var server in _cluster.Servers)
            _highestDone[server] = (server.Node.Incarnation, last);
        // With restarts, all servers restart before the last Done, so Min rises only if the earlier calls were saved.
        await _cluster.ForgetAsync(last, restarts: _cluster.RandomFor(round: 0).Next(2) == 0);
        // 3. Check that the saved state is small. The README allows one second for removing the instances.
        await _cluster.PassAsync(1.Seconds());
        _cluster.CheckMemory();

        // 4. Once all earlier remote calls have returned, start the forgotten instances again. The README allows almost no remote calls in
        //    the next 100 ms.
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
        // Both Converge methods end all faults, let the servers that lack a decision propose, and wait until all know it. If the trial has
        // proposed nothing, as can happen when a failed trial is minimized, ConvergeAsync demands a decision in instance 0.
        if (_cluster.DecisionLog.BegunInstances.Count == 0)
            await _cluster.ConvergeAsync();
        await _cluster.ConvergeAllAsync();
        var last = _cluster.DecisionLog.BegunInstances.Max;
        // A restart may lower Max, so check only the servers that have never restarted.
        foreach (var server in _cluster.Servers.Where(server => server.Node.Incarnation == 1 && server.HasDecided(last)))
            ExpectMaxAtLeast(server, last, "it knows the decision of");
        // Min can't rise until every service has called Done.
        if (_highestDone.Count < _cluster.Servers.Count)
            return;

        // A server that has restarted since its highest Done may have crashed before it saved that call, so repeat the call.
        foreach (var server in _cluster.Servers.Where(server => _highestDone[server].Incarnation != server.Node.Incarnation))
            await server.DoneAsync(_highestDone[server].Sequence);
        _cluster.SkipBegunInstances();
        await _cluster.GossipAsync();
        await _cluster.MinIsAsync(_highestDone.Values.Min(done => done.Sequence) + 1);
    }

    // The condition is negated so that it also holds for a server that is down, whose Max is null.
    private static void ExpectMaxAtLeast(PaxosServer server, int least, string why) =>
        Rules.Max.Check(!(server.Max < least), $"Max of {server} is {server.Max}, but {why} instance {least}");
}
