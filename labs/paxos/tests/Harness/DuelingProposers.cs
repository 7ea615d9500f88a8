namespace Labs.PaxosLab.Tests;

/// <summary>Demonstrates the livelock of Paxos: an adversary that loses no message, but chooses the delays so that two proposers keep
/// preempting each other's ballots.</summary>
/// <remarks>
/// <para>Phase 1 (prepare) is delivered quickly. Phase 2 (accept) is held back until the rival has had time for a phase 1 with a higher
/// ballot, and is then refused. To achieve that, time is divided into <i>slots</i> of 350 ms. Proposer A's phase 2 arrives 10 ms into an
/// even slot, and proposer B's 10 ms into an odd slot:</para>
/// <code>
/// slot 0, at    0 ms: A gets its promises. Its phase 2 is held back until 710 ms.
/// slot 1, at  370 ms: B gets promises for a higher ballot. Its phase 2 is held back until 1060 ms.
/// slot 2, at  710 ms: A is refused, pauses, and gets promises for a higher ballot. Its phase 2 is held back until 1410 ms.
/// slot 3, at 1060 ms: B is refused, and does the same.
/// </code>
/// <para>Students design their own messages, so the adversary can't read them. It polls each proposer's count of calls every millisecond.
/// Calls that follow a phase 1 within about one round trip are taken for phase 2.</para>
/// <para>Wrong timing fails no trial: it only ends the duel early.</para>
/// </remarks>
internal sealed class DuelingProposers
{
    // A refused proposer has one slot to pause and to run phase 1 again, before its rival's phase 2 arrives. So this must exceed the
    // longest pause that the README suggests, 320 ms, plus a quick round trip.
    private static readonly TimeSpan SlotLength = 350.Milliseconds();

    // The one-way delay of every message that is not held back.
    private static readonly TimeSpan Quick = 5.Milliseconds();

    // A quick round trip, plus a margin. A proposer that stays silent for this long after phase 1 is assumed to have been refused.
    private static readonly TimeSpan ReplyWindow = 12.Milliseconds();

    private readonly PaxosCluster _cluster;
    private readonly Proposer[] _proposers;

    /// <param name="cluster">The cluster of three servers.</param>
    /// <param name="servers">The same servers: first the two that compete, then the third one.</param>
    public DuelingProposers(PaxosCluster cluster, IReadOnlyList<PaxosServer> servers)
    {
        _cluster = cluster;
        _proposers = [new Proposer(servers[0], slotParity: 0), new Proposer(servers[1], slotParity: 1)];
    }

    /// <summary>Lets the two servers propose, and controls their delays until a value is decided or the time is over.</summary>
    /// <remarks>A decision is no failure, because a correct solution with other timing can beat this adversary.</remarks>
    public async Task RunAsync(TimeSpan time)
    {
        foreach (var server in _cluster.Servers)
            Delay(server, Quick);

        var start = _cluster.World.Now;
        await _cluster.StartAsync([_proposers[0].Server]);
        while (_cluster.World.Now - start < time && _cluster.Decided() is null)
        {
            // Start B early in slot 1, while A's phase 2 is still being held back. The exact offset of 20 ms is arbitrary.
            if (!_proposers[1].HasBegun && _cluster.World.Now - start >= SlotLength + 20.Milliseconds())
            {
                _proposers[1].HasBegun = true;
                await _cluster.StartAsync([_proposers[1].Server]);
            }

            foreach (var proposer in _proposers)
                AdjustDelay(proposer, _cluster.World.Now - start);
            await _cluster.PassAsync(1.Milliseconds());
        }

        var preempted = _proposers.Sum(proposer => proposer.Phase2Count);
        _cluster.World.Tell(_cluster.Decided() is null
            ? $"the adversary has kept the two proposers from deciding for {time.TotalSeconds} s; {preempted} promised ballots were preempted"
            : "a decision despite the adversary");
    }

    // Follows a proposer through its phases; 'now' counts from the start of the duel. A delay affects only messages that are sent later, so
    // it is always set one phase ahead:
    // 1. The proposer has sent phase 1: slow its links down, ready for phase 2.
    // 2. It has sent phase 2, or has stayed silent because it was refused: make its links quick again, ready for the next phase 1.
    private void AdjustDelay(Proposer proposer, TimeSpan now)
    {
        var hasSent = proposer.Server.Node.Calls != proposer.Calls;
        proposer.Calls = proposer.Server.Node.Calls;
        if (hasSent && proposer.Phase1SentAt is null)
        {
            proposer.Phase1SentAt = now;
            Delay(proposer.Server, NextArrival(now, proposer.Turn) - now);
        }
        else if (proposer.Phase1SentAt is { } phase1SentAt && (hasSent || now - phase1SentAt > ReplyWindow))
        {
            proposer.Phase1SentAt = null;
            proposer.Phase2Count += hasSent ? 1 : 0;
            Delay(proposer.Server, Quick);
        }
    }

    // Sets the delay of all messages from this server to the others, including its replies as an acceptor.
    private void Delay(PaxosServer server, TimeSpan latency)
    {
        foreach (var other in _cluster.Except(server))
            _cluster.Network.SetLatency(server.Node, other.Node, latency, latency);
    }

    // Returns the start of the slot in which a phase 2 should arrive. A whole slot of the rival must come first, so that the rival has time
    // to preempt this ballot. For A, which has the even slots, a phase 1 in slot 0 gives slot 2, and one in slot 1 or 2 gives slot 4.
    private static TimeSpan NextArrival(TimeSpan now, int slotParity)
    {
        var slot = (int)(now / SlotLength) + 1;
        if (slot % 2 == slotParity)
            slot += 2;
        else
            slot++;
        return slot * SlotLength;
    }

    private sealed class Proposer(PaxosServer server, int slotParity)
    {
        public PaxosServer Server => server;

        /// <summary>The parity of its slots: 0 if the proposer's phase 2 arrives in even slots, and 1 if it arrives in odd slots.</summary>
        public int Turn => slotParity;

        /// <summary>The number of calls that the server had sent at the last poll.</summary>
        public long Calls { get; set; }

        /// <summary>The time at which the proposer sent phase 1; null unless the adversary expects phase 2 next.</summary>
        public TimeSpan? Phase1SentAt { get; set; }

        /// <summary>The number of times that the proposer has sent phase 2. As long as nothing is decided, they all count as
        /// preempted.</summary>
        public int Phase2Count { get; set; }

        /// <summary>Whether the polling loop has started this proposer; unused for A, which starts before the loop.</summary>
        public bool HasBegun { get; set; }
    }
}
