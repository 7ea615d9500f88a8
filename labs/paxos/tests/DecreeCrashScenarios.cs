namespace Labs.PaxosLab.Tests;

/// <summary>Part A: crashes just before or after a server saves, sends or replies. An acceptor must keep its promises after a restart (2.2,
/// the end; 2.5, 'stable storage').</summary>
public sealed class DecreeCrashScenarios
{
    private static readonly EffectKind?[] Kinds = [EffectKind.Reply, EffectKind.Save, EffectKind.Send, null];

    /// <summary>An acceptor that crashes just before or after it replies keeps the promises and accepted values that its replies
    /// reported.</summary>
    /// <remarks>After the restart, the acceptor is connected only to a server that knows nothing. In the last round, it is asked to accept
    /// an older ballot. Usual bugs: the acceptor replies before it saves; it saves only the promise, or only the accepted value.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.8.0")]
    public async Task An_acceptor_that_crashes_around_its_reply_keeps_its_promises(PaxosCluster cluster)
    {
        cluster.DemandSaves();
        for (var round = 0; round < 10; round++)
        {
            cluster.World.Announce("a proposer reaches only one other acceptor, which is set to crash at a save or a reply");
            var random = cluster.RandomFor(round);
            var servers = cluster.Shuffled(random);
            await cluster.PassAsync(10.Milliseconds());
            cluster.ConnectOnly(servers[0], servers[1]);
            servers[1].CrashAt(
                Kinds[random.Next(2)], random.Next(1, 3), random.Next(3) == 0 ? Boundary.Before : Boundary.After);
            await cluster.StartAsync([servers[0]]);
            await cluster.PassUntilAsync(50.Milliseconds(), () => !servers[1].IsUp || servers[0].HasDecided(0));
            // Replies that it has just sent still arrive, and may be counted.
            await cluster.PassAsync(Durations.InFlight);
            servers[1].Crash();
            servers[1].Restart();
            cluster.World.Announce("an acceptor has restarted after one proposal, and reaches only the third server, which proposes");
            cluster.ConnectOnly(servers[1], servers[2]);
            await cluster.PassAsync(1.Milliseconds());
            await cluster.StartAsync([servers[2]]);
            await cluster.DecidesAsync([servers[2]]);
            await cluster.ConvergeAsync();
            cluster.Renew();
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
            for (var life = 0; life < 4; life++)
            {
                cluster.ConnectOnly([servers[0], .. servers.Skip(1).OrderBy(_ => random.Next()).Take(2)]);
                servers[0].CrashAt(
                    Kinds[random.Next(1, Kinds.Length)], random.Next(1, 13), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
                await cluster.StartAsync([servers[0]], 0, isNeeded: false);
                await cluster.PassUntilAsync(20.Milliseconds(), () => !servers[0].IsUp);
                await cluster.PassAsync(random.Between(TimeSpan.Zero, 2.Milliseconds()));
                servers[0].Node.CancelPlannedCrash();
                servers[0].Restart();
                await cluster.PassAsync(100.Microseconds());
            }

            cluster.ConnectOnly([.. servers.Skip(1).OrderBy(_ => random.Next()).Take(3)]);
            await cluster.StartAsync(servers.Skip(1), 0, isNeeded: false);
            await cluster.PassAsync(30.Milliseconds());
            await cluster.ConvergeAsync();
            cluster.Renew();
        }
    }

    /// <summary>A proposer that restarts doesn't use one of its ballots again for another value (2.5).</summary>
    /// <remarks>In the first ballot, two servers accept a value. Then the proposer's own acceptor promises higher ballots, so if the first
    /// one is repeated, it refuses, and doesn't report that value. Usual bug: a server keeps its ballot counter only in memory.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task A_ballot_is_not_used_again_after_a_restart(PaxosCluster cluster)
    {
        cluster.DemandSaves();
        for (var round = 0; round < 4; round++)
        {
            var servers = cluster.Shuffled(cluster.RandomFor(round));
            var (proposer, voter) = (servers[0], servers[1]);
            await cluster.PassAsync(10.Milliseconds());
            var ballot = new SplitBallot(cluster);
            await ballot.ProposeAsync(proposer, promising: [voter, servers[2]], voting: [voter], 1.Milliseconds());
            // The proposer tries higher ballots, but reaches no other server.
            await cluster.PassAsync(1.Seconds());
            proposer.Crash();
            proposer.Restart();
            await cluster.PassAsync(1.Milliseconds());
            await ballot.ProposeAsync(proposer, promising: servers[2..], voting: servers[2..], 1.Milliseconds());
            await cluster.PassAsync(Durations.InFlight);
            // If two values have the same ballot, it depends on the order of the promises which one is proposed next.
            cluster.ConnectOnly(voter, servers[2], servers[3]);
            var next = round % 2 == 0 ? voter : servers[2];
            await cluster.StartAsync([next]);
            await cluster.DecidesAsync([next]);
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
                var up = cluster.Draw(random, 3);
                foreach (var server in up)
                    server.Restart();
                await cluster.PassAsync(100.Microseconds());
                await cluster.StartAsync(up.Take(random.Next(1, 4)), 0, isNeeded: false);
                await cluster.PassAsync(random.Between(TimeSpan.Zero, random.Next(2) == 0 ? 4.Milliseconds() : 60.Milliseconds()));
                cluster.CrashAll();
            }

            await cluster.ConvergeAsync();
            cluster.Renew();
        }
    }

    // The acceptor promises two ballots, and crashes right after the second reply. Then it is asked to accept both, the older one first.
    internal static async Task CrashAfterAPromiseAsync(PaxosCluster cluster, Random random, int sequence = 0)
    {
        var late = 20.Milliseconds();
        var (older, newer, others) = DecreeOrderScenarios.Proposers(cluster, random);
        var acceptor = others[0];
        await cluster.PassAsync(10.Milliseconds());
        var ballot = new SplitBallot(cluster, sequence);
        await ballot.ProposeAsync(older, promising: others, voting: others, late);
        acceptor.CrashAt(EffectKind.Reply, 1, Boundary.After);
        var proposal = cluster.RunAsync(() => ballot.ProposeAsync(newer, promising: others, voting: others, late));
        // It replies after a millisecond, and must be up again when the second phase is sent.
        await cluster.PassAsync(1200.Microseconds());
        acceptor.Node.CancelPlannedCrash();
        acceptor.Restart();
        await proposal;
        await cluster.PassAsync(late + 10.Milliseconds());
    }
}
