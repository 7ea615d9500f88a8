namespace Labs.PaxosLab.Tests;

/// <summary>Tests that Paxos still chooses only one value when servers crash just before or after they save, send or reply (part
/// A).</summary>
/// <remarks>
/// <para>In each <i>ballot</i>, a proposer asks a majority for promises (phase 1), and then for votes for a value (phase 2). An acceptor
/// must keep its promises and votes across a restart: see 2.2 and 2.5 of Lamport's <i>Paxos Made Simple</i>. So the scenarios restart a
/// server, and let a later ballot depend on what the server remembers. For example:</para>
/// <list type="number">
/// <item>Servers 0 and 1 vote for A, and server 0 decides A. Server 2 is cut off.</item>
/// <item>Server 1 crashes and restarts, and is then connected only to server 2.</item>
/// <item>Server 2 proposes B. If server 1 has forgotten its vote, server 2 decides B.</item>
/// </list>
/// <para>The main assertion is implicit: after every event, the cluster checks that no two different values are decided. So after a change
/// to a delay, a scenario may still pass but no longer catch its bug.</para>
/// </remarks>
public sealed class DecreeCrashScenarios
{
    // The actions of a server at which a crash can be scheduled; null means any kind. Keep the order: an acceptor crashes at one of the
    // first two (Reply or Save), and a proposer at one of the last three (Save, Send or any).
    private static readonly EffectKind?[] Kinds = [EffectKind.Reply, EffectKind.Save, EffectKind.Send, null];

    /// <summary>An acceptor that crashes just before or after it replies keeps the promises and accepted values that its replies
    /// reported.</summary>
    /// <remarks>After the restart, the acceptor is connected only to a server that missed the first ballot, so only the acceptor can report
    /// that ballot's value. In a final round, it is asked to accept a ballot that is older than its promise. Usual bugs: the acceptor
    /// replies before it saves; it saves only the promise, or only the accepted value.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.8.0")]
    public async Task An_acceptor_that_crashes_around_its_reply_keeps_its_promises(PaxosCluster cluster)
    {
        // Also check that a majority has saved something to disk before each decision.
        cluster.DemandSaves();
        for (var round = 0; round < 10; round++)
        {
            cluster.World.Announce("a proposer reaches only one other acceptor, which is set to crash at a save or a reply");
            var random = cluster.RandomFor(round);
            var servers = cluster.Shuffled(random);
            await cluster.PassAsync(10.Milliseconds()); // Lets the servers boot.
            // servers[0] proposes, servers[1] is the acceptor that crashes, and servers[2] hears nothing for now.
            cluster.ConnectOnly(servers[0], servers[1]);
            // Schedule a crash just before or after the first or second reply or save from now: normally that of the promise or the vote.
            servers[1].CrashAt(
                Kinds[random.Next(2)], random.Next(1, 3), random.Next(3) == 0 ? Boundary.Before : Boundary.After);
            await cluster.StartAsync([servers[0]]); // Proposes a new value, without waiting for a decision.
            // An undisturbed ballot takes up to 2 ms. The limits of such waits are generous guesses, and reaching one is no failure.
            await cluster.PassUntilAsync(50.Milliseconds(), () => !servers[1].IsUp || servers[0].HasDecided(sequence: 0));
            // Let the acceptor's last replies arrive, because the proposer may count them.
            await cluster.PassAsync(Durations.InFlight);
            // If the acceptor is still up, crash it now. This also cancels the scheduled crash.
            servers[1].Crash();
            servers[1].Restart();
            cluster.World.Announce("an acceptor has restarted after one proposal, and reaches only the third server, which proposes");
            cluster.ConnectOnly(servers[1], servers[2]);
            await cluster.PassAsync(1.Milliseconds());
            await cluster.StartAsync([servers[2]]);
            await cluster.DecidesAsync([servers[2]]);
            await cluster.ConvergeAsync(); // Ends all faults, makes undecided servers propose, and waits until all know the decision.
            cluster.Renew(); // The next round gets a fresh group of servers.
        }

        cluster.World.Announce("two proposers share an acceptor, which restarts after its second reply; their phase 2 arrives late");
        await CrashAfterAPromiseAsync(cluster, cluster.RandomFor(10));
        await cluster.ConvergeAsync();
    }

    /// <summary>All servers decide the same value although a proposer crashes while it sends, and then proposes another value.</summary>
    /// <remarks>Usual bugs: after a restart, the proposer uses an old ballot again for another value; it doesn't save that it accepted its
    /// own proposal.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task A_proposer_that_crashes_while_it_sends_leaves_one_value(PaxosCluster cluster)
    {
        cluster.DemandSaves();
        for (var round = 0; round < 8; round++)
        {
            var random = cluster.RandomFor(round);
            var servers = cluster.Shuffled(random);
            await cluster.PassAsync(10.Milliseconds());
            // The proposer keeps crashing and proposing new values, each time to two random acceptors.
            for (var attempt = 0; attempt < 4; attempt++)
            {
                cluster.ConnectOnly([servers[0], .. servers.Skip(1).OrderBy(_ => random.Next()).Take(2)]);
                // Twelve effects cover the requests of a usual ballot: four each for phase 1, phase 2 and the decision.
                servers[0].CrashAt(
                    Kinds[random.Next(1, Kinds.Length)], random.Next(1, 13), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
                // No check relies on this proposal (isNeeded), so it may be dropped when a failed trial is shrunk to its essentials.
                await cluster.StartAsync([servers[0]], sequence: 0, isNeeded: false);
                await cluster.PassUntilAsync(20.Milliseconds(), () => !servers[0].IsUp);
                await cluster.PassAsync(random.Between(TimeSpan.Zero, 2.Milliseconds()));
                // If the proposer never reached that effect, it stays up, and the crash must not hit it later.
                servers[0].Node.CancelPlannedCrash();
                servers[0].Restart();
                await cluster.PassAsync(100.Microseconds());
            }

            // A majority without the proposer now has to make sense of the votes that these attempts left behind.
            cluster.ConnectOnly([.. servers.Skip(1).OrderBy(_ => random.Next()).Take(3)]);
            await cluster.StartAsync(servers.Skip(1), sequence: 0, isNeeded: false);
            await cluster.PassAsync(30.Milliseconds()); // Time for several ballots. No decision is demanded yet.
            await cluster.ConvergeAsync();
            cluster.Renew();
        }
    }

    /// <summary>A proposer that restarts doesn't use one of its ballots again for another value (2.5).</summary>
    /// <remarks>A proposer that reuses a ballot gets two values decided, as follows. First, the proposer and one voter accept A in ballot
    /// 1. Second, the proposer is cut off, tries higher ballots, and promises them itself. Third, it restarts and offers B in ballot 1. Its
    /// own acceptor refuses that old ballot, so nobody reports A, and the other three servers choose B. Last, another proposer finds votes
    /// for both A and B in ballot 1, and may adopt A. Usual bug: a server keeps its ballot counter only in memory.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task A_ballot_is_not_used_again_after_a_restart(PaxosCluster cluster)
    {
        cluster.DemandSaves();
        for (var round = 0; round < 4; round++)
        {
            var servers = cluster.Shuffled(cluster.RandomFor(round));
            var (proposer, voter) = (servers[0], servers[1]);
            await cluster.PassAsync(10.Milliseconds());
            // A SplitBallot's phase 1 reaches only the 'promising' servers, and its phase 2 only the 'voting' servers, after the given
            // delay. ProposeAsync returns while phase 2 is in flight, and leaves the proposer's outgoing links cut.
            var ballot = new SplitBallot(cluster);
            await ballot.ProposeAsync(proposer, promising: [voter, servers[2]], voting: [voter], delay: 1.Milliseconds());
            // The proposer tries higher ballots, but reaches no other server.
            await cluster.PassAsync(1.Seconds());
            proposer.Crash();
            proposer.Restart();
            await cluster.PassAsync(1.Milliseconds());
            // The restarted proposer offers a new value to the three servers that have not voted.
            await ballot.ProposeAsync(proposer, promising: servers[2..], voting: servers[2..], delay: 1.Milliseconds());
            await cluster.PassAsync(Durations.InFlight);
            // Connect voters of both values. If both votes have the same ballot, the next proposer may adopt either value, depending on the
            // order of the promises. So the rounds alternate between a proposer from each side.
            cluster.ConnectOnly(voter, servers[2], servers[3]);
            var nextProposer = round % 2 == 0 ? voter : servers[2];
            await cluster.StartAsync([nextProposer]);
            await cluster.DecidesAsync([nextProposer]);
            await cluster.ConvergeAsync();
            cluster.Renew();
        }
    }

    /// <summary>A decision survives when all servers crash together, often in the middle of a ballot, and any majority of them
    /// restarts.</summary>
    /// <remarks>Usual bugs: a server keeps promises or accepted values only in memory; it saves a value without its ballot.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task A_decision_survives_a_crash_of_all_servers(PaxosCluster cluster)
    {
        cluster.DemandSaves();
        for (var round = 0; round < 5; round++)
        {
            await cluster.PassAsync(10.Milliseconds());
            for (var crash = 0; crash < 4; crash++)
            {
                var random = cluster.RandomFor((10 * round) + crash);
                // After the first crash, only this majority runs.
                var up = cluster.Draw(random, 3);
                foreach (var server in up)
                    server.Restart();
                await cluster.PassAsync(100.Microseconds());
                await cluster.StartAsync(up.Take(random.Next(1, 4)), sequence: 0, isNeeded: false);
                // An undisturbed ballot takes up to 2 ms, so the short wait often interrupts one, and the long wait usually lets it finish.
                await cluster.PassAsync(random.Between(TimeSpan.Zero, random.Next(2) == 0 ? 4.Milliseconds() : 60.Milliseconds()));
                cluster.CrashAll();
            }

            await cluster.ConvergeAsync();
            cluster.Renew();
        }
    }

    // For three servers. One acceptor promises two ballots, and crashes right after the second promise. The delayed accept requests of both
    // ballots then arrive, the older one first. If the acceptor has forgotten the newer promise, both values are chosen.
    internal static async Task CrashAfterAPromiseAsync(PaxosCluster cluster, Random random, int sequence = 0)
    {
        var phase2Delay = 20.Milliseconds(); // Must outlast the phase 1 of both ballots, and the restart.
        // Proposers picks two servers such that older's first ballot should be lower than newer's.
        var (older, newer, others) = DecreeOrderScenarios.Proposers(cluster, random);
        var acceptor = others[0];
        await cluster.PassAsync(10.Milliseconds());
        var ballot = new SplitBallot(cluster, sequence);
        await ballot.ProposeAsync(older, promising: others, voting: others, phase2Delay);
        acceptor.CrashAt(EffectKind.Reply, 1, Boundary.After);
        var proposal = cluster.RunAsync(() => ballot.ProposeAsync(newer, promising: others, voting: others, phase2Delay));
        // The proposal runs in the background, and SplitBallot makes each message take 1 ms. Counted from now:
        // 1. At 1 ms, the acceptor promises the newer ballot, and crashes.
        // 2. At 1.2 ms, it restarts. The exact time doesn't matter, as long as it lies between steps 1 and 3.
        // 3. At 2 ms, the proposer gets the promise, and sends phase 2.
        await cluster.PassAsync(1200.Microseconds());
        acceptor.Node.CancelPlannedCrash();
        acceptor.Restart();
        await proposal;
        // Let both accept requests arrive. The caller has to end the faults.
        await cluster.PassAsync(phase2Delay + 10.Milliseconds());
    }
}
