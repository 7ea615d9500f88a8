namespace Labs.PaxosLab.Tests;

/// <summary>Tests the basic cases of agreeing on one value (single-decree Paxos, part A), and how much time and how many calls that
/// takes.</summary>
/// <remarks>
/// <para>A scenario has three servers unless its attribute says otherwise. Most scenarios repeat a round like this:</para>
/// <list type="number">
/// <item>Give the servers 10 ms to boot, and perhaps crash some or cut them off.</item>
/// <item>Let some servers propose (<c>StartAsync</c>). The 0 in such calls is the number of the only Paxos instance in part A.</item>
/// <item>Wait until the servers know the decision (<c>DecidesAsync</c>). The trial fails if that takes too long.</item>
/// <item>If there were faults, end them, and make the remaining servers learn the decision too (<c>ConvergeAsync</c>).</item>
/// <item>Replace the servers with fresh ones (<c>Renew</c>), because an instance is decided only once.</item>
/// </list>
/// <para>Safety needs no assertions here: after every event, the cluster checks that at most one value is decided, and that some server
/// proposed it. The "2.4" in a summary is a section of Lamport's <i>Paxos Made Simple</i>.</para>
/// </remarks>
public sealed class DecreeScenarios
{
    private enum Links
    {
        Fast,
        Slow,
    }

    /// <summary>One server proposes a value, and all servers learn it with few messages.</summary>
    /// <remarks>Usual bugs: only the proposer learns the decision; an acceptor handles its own server's proposal as if another server had
    /// sent it.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.5.0")]
    public async Task The_value_of_a_single_proposer_is_chosen(PaxosCluster cluster)
    {
        for (var round = 0; round < 5; round++)
        {
            var proposer = cluster.Shuffled(cluster.RandomFor(round))[0];
            var (value, callsBefore) = (cluster.NextValue(), cluster.Network.Calls);
            await cluster.PassAsync(10.Milliseconds());
            await proposer.StartAsync(0, value);
            await cluster.DecidesAsync(cluster.Servers);
            // Also count calls that are made shortly after the decision.
            await cluster.PassAsync(100.Milliseconds());
            // Check fails the trial if the calls exceed the rule's budget. That budget is per server, so Times multiplies it.
            Rules.SingleProposerCalls.Times(cluster.Servers.Count).Check(
                cluster.World, cluster.Network.Calls - callsBefore, "calls for a value without a competing proposal");
            cluster.Renew();
        }
    }

    /// <summary>The empty string is chosen like any other value, and stays chosen.</summary>
    /// <remarks>Usual bug: an empty value counts as no decision, or as no vote.</remarks>
    [Scenario(Part = "A", AddedIn = "1.5.0")]
    public async Task A_value_can_be_empty(PaxosCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        var servers = cluster.Shuffled(cluster.RandomFor(round: 0));
        // The goal is that a single vote for "" is the only trace of the chosen value:
        // 1. While servers[2] is down, servers[0] proposes "", which is chosen with its own vote and that of servers[1].
        // 2. servers[1] crashes right after its second reply (normally the promise, then the vote), so it never learns the decision.
        // 3. servers[0], the only server that may know the decision, crashes too.
        // 4. The other two restart, and servers[2] proposes another value. It must find the vote of servers[1], and decide "".
        servers[2].Crash();
        servers[1].CrashAt(EffectKind.Reply, ordinal: 2, Boundary.After);
        await servers[0].StartAsync(0, "");
        // This wait doesn't fail at its limit, because the proposer needn't have decided by then.
        await cluster.PassUntilAsync(100.Milliseconds(), () => servers[0].HasDecided(0));
        servers[0].Crash();
        // Another design may not have sent a second reply. The scheduled crash must not hit the next proposal.
        servers[1].Node.CancelPlannedCrash();
        servers[1].Restart();
        servers[2].Restart();
        await servers[2].StartAsync(0, cluster.NextValue());
        await cluster.DecidesAsync([servers[2]]);
        await cluster.ConvergeAsync();
    }

    /// <summary>A group of one server decides, because the server is a majority of its group.</summary>
    /// <remarks>Usual bug: the server waits for replies of others before it counts its own.</remarks>
    [Scenario(Part = "A", Servers = 1)]
    public async Task A_single_server_decides(PaxosCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        await cluster.StartAsync(cluster.Servers);
        await cluster.DecidesAsync(cluster.Servers);
        // ConvergeAsync restarts the server, which must come to the same decision.
        cluster.CrashAll();
        await cluster.ConvergeAsync();
    }

    /// <summary>If all servers propose at the same time, they choose one of their values within the limits of time and messages
    /// (2.4).</summary>
    /// <remarks>Usual bugs: a refused proposer tries again immediately, or never; a proposer decides its own value.</remarks>
    [Scenario(Part = "A")]
    public async Task One_of_many_proposed_values_is_chosen(PaxosCluster cluster)
    {
        for (var round = 0; round < 8; round++)
        {
            await cluster.PassAsync(10.Milliseconds());
            var callsBefore = cluster.Network.Calls;
            var valuesDiffer = round % 2 == 0;
            // Announce tells failure reports what the scenario is doing. With "using", the text is withdrawn at the end of the block.
            using var phase = cluster.World.Announce(valuesDiffer
                ? "all three servers propose different values at the same time"
                : "all three servers propose the same value at the same time");
            if (valuesDiffer)
            {
                await cluster.StartAsync(cluster.Servers);
            }
            else
            {
                var value = cluster.NextValue();
                foreach (var server in cluster.Servers)
                    await server.StartAsync(0, value);
            }

            await cluster.DecidesAsync(cluster.Servers);
            Rules.ThreeProposersCalls.Times(cluster.Servers.Count).Check(
                cluster.World, cluster.Network.Calls - callsBefore, "calls for one value with three competing proposers");
            cluster.Renew();
        }
    }

    /// <summary>Nine servers that propose at the same time choose one of their values within the limit of messages (2.4).</summary>
    /// <remarks>Usual bug: a refused proposer tries again immediately, or after a pause that is too short for any proposer to
    /// succeed.</remarks>
    [Scenario(Part = "A", Servers = 9)]
    public async Task Nine_competing_proposers_decide(PaxosCluster cluster)
    {
        var calls = 0L;
        for (var round = 0; round < 5; round++)
        {
            await cluster.PassAsync(10.Milliseconds());
            var callsBefore = cluster.Network.Calls;
            await cluster.StartAsync(cluster.Servers);
            await cluster.DecidesAsync(cluster.Servers);
            calls += cluster.Network.Calls - callsBefore;
            cluster.Renew();
        }

        // This budget is for the total of five rounds, so it must change with their number.
        Rules.NineProposersCalls.Check(cluster.World, calls, "calls for five values with nine competing proposers");
    }

    /// <summary>Any three of five servers decide while the other two are down or cut off.</summary>
    /// <remarks>Usual bugs: a proposer needs the promises of all acceptors; a call without a reply ends the attempt for good; the timeout
    /// of a call is too short for slow links.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task A_majority_needs_no_other_server(PaxosCluster cluster)
    {
        Links[] speedOfRound = [Links.Fast, Links.Fast, Links.Fast, Links.Fast, Links.Slow];
        foreach (var (round, speed) in speedOfRound.Index())
        {
            var random = cluster.RandomFor(round);
            var majority = cluster.Draw(random, count: 3);
            await cluster.PassAsync(10.Milliseconds());
            var isCutOff = random.Next(2) == 0;
            if (isCutOff)
            {
                cluster.ConnectOnly(majority);
            }
            else
            {
                foreach (var server in cluster.Except(majority))
                    server.Crash();
            }

            var absent = isCutOff ? "cut off" : "down";
            using var phase = cluster.World.Announce(speed == Links.Slow
                ? $"two of five servers are {absent}, and one of the others proposes; each reply takes 80 ms"
                : $"two of five servers are {absent}, and up to three of the others propose");
            // The slow round tests the timeouts of calls, so it has a single proposer. The README tells students that a reply can take up
            // to 100 ms, so each direction must stay below 50 ms.
            if (speed == Links.Slow)
                cluster.SlowDown(40.Milliseconds(), 41.Milliseconds());
            await cluster.StartAsync(majority.Take(speed == Links.Slow ? 1 : random.Next(1, 4)));
            await cluster.DecidesAsync(majority);
            await cluster.ConvergeAsync();
            cluster.Renew();
        }
    }

    /// <summary>Three of five servers decide quickly although messages from and to the other two take seconds.</summary>
    /// <remarks>Usual bug: a proposer uses Task.WhenAll to wait for all replies.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task A_slow_minority_does_not_slow_decisions_down(PaxosCluster cluster)
    {
        for (var round = 0; round < 4; round++)
        {
            var random = cluster.RandomFor(round);
            var fastServers = cluster.Draw(random, count: 3);
            await cluster.PassAsync(10.Milliseconds());
            cluster.SlowDownAllBut(fastServers);
            await cluster.StartAsync([fastServers[random.Next(3)]]);
            await cluster.DecidesAsync(Rules.SlowMinority, fastServers, sequence: 0, "a decision while a minority is slow");
            await cluster.ConvergeAsync();
            cluster.Renew();
        }
    }
}
