namespace Labs.PaxosLab.Tests;

/// <summary>Checks Max during a search in part B, and Min and the saved state at its end.</summary>
internal sealed class SequenceWatch
{
    private readonly SequenceCluster _cluster;
    private readonly Dictionary<PaxosServer, (int Life, int Sequence)> _done = [];

    public SequenceWatch(SequenceCluster cluster) => _cluster = cluster;

    /// <summary>Starts an instance, of which the server has heard from then on.</summary>
    public static async Task StartAsync(PaxosServer server, int sequence, string value)
    {
        var (life, isNew) = (server.Node.Incarnation, server.Status(sequence) is { Fate: Fate.Pending });
        await server.StartAsync(sequence, value);
        if (isNew && server.Node.Incarnation == life && sequence >= server.Min)
            ExpectMax(server, sequence, "its service has started");
    }

    /// <summary>Calls Done, and remembers each server's highest call.</summary>
    public Task DoneAsync(PaxosServer server, int sequence)
    {
        if (!_done.TryGetValue(server, out var done) || sequence > done.Sequence)
            _done[server] = (server.Node.Incarnation, sequence);
        return server.DoneAsync(sequence);
    }

    /// <summary>Whether a server's service still needs an instance. If not, the others may already have forgotten it.</summary>
    public bool Needs(PaxosServer server, int sequence) => !_done.TryGetValue(server, out var done) || sequence > done.Sequence;

    /// <summary>Lets all services be done with all instances, even with those whose decision they have missed, and checks that the servers
    /// free them.</summary>
    public async Task ForgetAllAsync()
    {
        var old = _cluster.DecisionLog.Begun.TakeLast(8).ToList();
        // A service can only be done with instances that its server has heard of, so each server first proposes in a higher one.
        _cluster.SkipBegun();
        await _cluster.GossipAsync();
        await _cluster.PassAsync(Durations.InFlight);
        var last = _cluster.Servers.Min(server => server.Max) ?? -1;
        foreach (var server in _cluster.Servers)
            _done[server] = (server.Node.Incarnation, last);
        await _cluster.ForgetAsync(last, restarts: _cluster.RandomFor(0).Next(2) == 0);
        await _cluster.PassAsync(1.Seconds());
        _cluster.CheckMemory();

        await _cluster.PassAsync(Durations.CalmDown);
        var before = _cluster.Network.Calls;
        foreach (var sequence in old)
            await _cluster.StartAsync(_cluster.Servers, sequence);
        await _cluster.PassAsync(100.Milliseconds());
        Rules.FinishedInstanceCalls.Check(
            _cluster.World, _cluster.Network.Calls - before, "calls for forgotten instances", _cluster.DescribeForgetting());
    }

    /// <summary>Waits until all servers know all decisions, and have the Min that the calls of Done demand.</summary>
    public async Task ConcludeAsync()
    {
        // A plan without proposals must show a decision, too.
        if (_cluster.DecisionLog.Begun.Count == 0)
            await _cluster.ConvergeAsync();
        await _cluster.ConvergeAllAsync();
        var last = _cluster.DecisionLog.Begun.Max;
        foreach (var server in _cluster.Servers.Where(server => server.Node.Incarnation == 1 && server.HasDecided(last)))
            ExpectMax(server, last, "it knows the decision of");
        if (_done.Count < _cluster.Servers.Count)
            return;

        // A crash may have come before Done was saved, so these services repeat it.
        foreach (var server in _cluster.Servers.Where(server => _done[server].Life != server.Node.Incarnation))
            await server.DoneAsync(_done[server].Sequence);
        _cluster.SkipBegun();
        await _cluster.GossipAsync();
        await _cluster.MinIsAsync(_done.Values.Min(done => done.Sequence) + 1);
    }

    private static void ExpectMax(PaxosServer server, int least, string why) =>
        Rules.Max.Check(!(server.Max < least), $"Max of {server} is {server.Max}, but {why} instance {least}");
}
