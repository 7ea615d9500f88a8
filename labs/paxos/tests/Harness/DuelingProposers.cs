namespace Labs.PaxosLab.Tests;

/// <summary>An adversary that loses no message, but chooses the delay of each one, so that two proposers repeatedly interrupt each other
/// between their two phases.</summary>
/// <remarks>
/// The adversary doesn't read messages. It sees only which server sends, and when: if a proposer sends as soon as the replies can have
/// arrived, that is its second phase. A first phase reaches the other servers immediately, a second phase only after the next first phase
/// of the other proposer. To achieve that, the second phases of the two proposers arrive in turn, at fixed times.
/// </remarks>
internal sealed class DuelingProposers
{
    // This leaves a refused proposer enough time to return with a higher ballot before the other's second phase arrives.
    private static readonly TimeSpan Step = 350.Milliseconds();

    private static readonly TimeSpan Quick = 5.Milliseconds();

    // A round trip to another server, and a little more.
    private static readonly TimeSpan Answered = 12.Milliseconds();

    private readonly PaxosCluster _cluster;
    private readonly Proposer[] _proposers;

    /// <param name="cluster">The cluster of three servers.</param>
    /// <param name="servers">The same servers: first the two that compete, then the third one.</param>
    public DuelingProposers(PaxosCluster cluster, IReadOnlyList<PaxosServer> servers)
    {
        _cluster = cluster;
        _proposers = [new Proposer(servers[0], 0), new Proposer(servers[1], 1)];
    }

    /// <summary>Lets the two servers propose, and controls their messages for some time.</summary>
    public async Task RunAsync(TimeSpan time)
    {
        foreach (var server in _cluster.Servers)
            Delay(server, Quick);

        var start = _cluster.World.Now;
        await _cluster.StartAsync([_proposers[0].Server]);
        while (_cluster.World.Now - start < time && _cluster.Decided() is null)
        {
            // The second proposer begins while the second phase of the first one is under way.
            if (!_proposers[1].HasBegun && _cluster.World.Now - start >= Step + 20.Milliseconds())
            {
                _proposers[1].HasBegun = true;
                await _cluster.StartAsync([_proposers[1].Server]);
            }

            foreach (var proposer in _proposers)
                Watch(proposer, _cluster.World.Now - start);
            await _cluster.PassAsync(1.Milliseconds());
        }

        var overtaken = _proposers.Sum(proposer => proposer.Overtaken);
        _cluster.World.Tell(_cluster.Decided() is null
            ? $"the adversary has kept the two proposers from deciding for {time.TotalSeconds} s; {overtaken} promised ballots were preempted"
            : "a decision despite the adversary");
    }

    // A message's delay is set before the message is sent. So after a first phase, the next messages are slowed down. If none follow when
    // the replies have arrived, the replies were refusals, and the next messages are another first phase.
    private void Watch(Proposer proposer, TimeSpan now)
    {
        var hasSent = proposer.Server.Node.Calls != proposer.Calls;
        proposer.Calls = proposer.Server.Node.Calls;
        if (hasSent && proposer.Asked is null)
        {
            proposer.Asked = now;
            Delay(proposer.Server, ArrivalAfter(now, proposer.Turn) - now);
        }
        else if (proposer.Asked is { } asked && (hasSent || now - asked > Answered))
        {
            proposer.Asked = null;
            proposer.Overtaken += hasSent ? 1 : 0;
            Delay(proposer.Server, Quick);
        }
    }

    private void Delay(PaxosServer server, TimeSpan latency)
    {
        foreach (var other in _cluster.Except(server))
            _cluster.Network.SetLatency(server.Node, other.Node, latency, latency);
    }

    // Returns this proposer's first arrival time that leaves the other one a time before it.
    private static TimeSpan ArrivalAfter(TimeSpan now, int turn)
    {
        var step = (int)(now / Step) + 1;
        if (step % 2 == turn)
            step += 2;
        else
            step++;
        return step * Step;
    }

    private sealed class Proposer(PaxosServer server, int turn)
    {
        public PaxosServer Server => server;

        public int Turn => turn;

        public long Calls { get; set; }

        /// <summary>The time at which the proposer sent a first phase, while its replies are under way.</summary>
        public TimeSpan? Asked { get; set; }

        /// <summary>The number of second phases that the proposer has sent.</summary>
        public int Overtaken { get; set; }

        public bool HasBegun { get; set; }
    }
}
