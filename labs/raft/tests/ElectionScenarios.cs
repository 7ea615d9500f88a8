namespace Labs.RaftLab.Tests;

/// <summary>Part A: servers elect a leader when they need one, and only then (the paper's section 5.2).</summary>
/// <remarks>After every event, every scenario also checks that no term has two leaders, that each leader was elected, and that no server's
/// term goes back while that server stays up.</remarks>
public sealed class ElectionScenarios
{
    /// <summary>A group elects a leader, and keeps it as long as there are no faults (5.2).</summary>
    /// <remarks>Usual bugs: all servers time out at the same moment and split the vote forever; the leader sends too few heartbeats, so
    /// followers start needless elections.</remarks>
    [Scenario(Part = "A")]
    public async Task A_leader_is_elected_and_keeps_its_term(RaftCluster cluster)
    {
        var leader = await cluster.LeaderAsync(Rules.Election);
        await cluster.KeepsLeadingAsync(leader, 5.Seconds(), cluster.Servers);
    }

    /// <summary>A leader that is cut off is replaced, and steps down when it returns; without a majority, no server is elected (5.2,
    /// 5.4).</summary>
    /// <remarks>Usual bugs: the old leader doesn't step down; a server counts votes that it did not get; election timeouts grow without a
    /// limit while there is no majority.</remarks>
    [Scenario(Part = "A")]
    public async Task A_new_leader_is_elected_when_the_old_one_is_cut_off(RaftCluster cluster)
    {
        var first = await cluster.LeaderAsync(Rules.Election);
        var firstTerm = first.Term;
        cluster.World.Announce("the leader is cut off");
        cluster.Isolate(first);
        var second = await cluster.LeaderAsync(Rules.Election, cluster.Except(first));

        cluster.World.Announce("the old leader returns after the others have elected a new one");
        cluster.Reconnect(first);
        await cluster.StepsDownAsync(first, firstTerm);
        second = await cluster.LeaderAsync(Rules.Election);

        var other = cluster.Except(second)[0];
        cluster.World.Announce("no server reaches another for 40 s");
        cluster.Isolate(second, other);
        await cluster.PassAsync(Waits.InFlight);
        await cluster.HasNoLeaderAsync(40.Seconds(), cluster.Servers);

        cluster.World.Announce("after 40 s without a majority, two servers are connected again, and then the third");
        cluster.ConnectOnly(cluster.Except(second));
        await cluster.LeaderAsync(Rules.Election, cluster.Except(second));
        cluster.Reconnect(second);
        await cluster.LeaderAsync(Rules.Election);
    }

    /// <summary>Any four of seven servers elect a leader within the limit (5.2).</summary>
    /// <remarks>Usual bugs: calls to servers that don't answer delay the calls to others; the range of the timeouts is too narrow, so votes
    /// split repeatedly.</remarks>
    [Scenario(Part = "A", Servers = 7)]
    public async Task Any_four_of_seven_servers_elect_a_leader(RaftCluster cluster)
    {
        await cluster.LeaderAsync(Rules.Election);
        for (var round = 0; round < 10; round++)
        {
            var lost = cluster.Draw(cluster.RandomFor(round), 3);
            cluster.Isolate(lost);
            await cluster.LeaderAsync(Rules.Election, cluster.Except(lost));
            cluster.Reconnect(lost);
        }

        await cluster.LeaderAsync(Rules.Election);
    }

    /// <summary>Each bare majority that stays connected elects a leader, although majorities often change in the middle of an election
    /// (5.2, 5.4).</summary>
    /// <remarks>Usual bugs: a candidate still counts votes of an earlier election; a server votes twice in a term; a candidate doesn't
    /// become a follower when it hears from the leader of its term.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task Alternating_majorities_elect_leaders(RaftCluster cluster)
    {
        await cluster.LeaderAsync(Rules.Election);
        for (var round = 0; round < 30; round++)
        {
            var random = cluster.RandomFor(round);
            var majority = cluster.Draw(random, cluster.Majority);
            cluster.ConnectOnly(majority);
            if (random.Next(3) == 0)
                await cluster.LeaderAsync(Rules.Election, majority);
            else
                await cluster.PassAsync(random.Between(50.Milliseconds(), 900.Milliseconds()));
        }

        cluster.EndFaults();
        await cluster.LeaderAsync(Rules.Election);
    }

    /// <summary>Two of five servers never elect a leader, however long they are alone, but the other three do (5.2).</summary>
    /// <remarks>Usual bugs: a candidate needs a majority of the servers that answer, instead of a majority of all; the majority is off by
    /// one; votes of the previous election are added; a candidate repeats its request, and counts both replies of one voter.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task A_minority_never_elects_a_leader(RaftCluster cluster)
    {
        for (var round = 0; round < 3; round++)
        {
            var leader = await cluster.LeaderAsync(Rules.Election);
            var other = cluster.Except(leader)[cluster.RandomFor(round).Next(4)];
            IReadOnlyList<RaftServer> minority = [leader, other];
            var majority = cluster.Except(minority);
            using var story = cluster.World.Announce("the leader and one follower are separated from the other three servers");
            cluster.Partition(minority, majority);
            await cluster.PassAsync(Waits.InFlight);
            await cluster.HasNoLeaderAsync(3.Seconds(), minority);
            await cluster.LeaderAsync(Rules.Election, majority);

            cluster.World.Announce("the five servers are split into two pairs with slow links, and a single server");
            cluster.Partition(minority, [majority[0]], [majority[1], majority[2]]);
            // Replies arrive during the election, but often after the request was repeated.
            SlowDown(cluster, leader, other);
            SlowDown(cluster, majority[1], majority[2]);
            await cluster.PassAsync(Waits.InFlight);
            await cluster.HasNoLeaderAsync(3.Seconds(), cluster.Servers);
            cluster.EndFaults();
        }

        await cluster.LeaderAsync(Rules.Election);
    }

    /// <summary>Three of five servers elect and keep a leader while the other two are down and calls to them don't return (5.1,
    /// 5.2). A follower that returns after a long time doesn't depose the leader.</summary>
    /// <remarks>Usual bugs: a leader calls one peer after the other, so a dead one delays the heartbeats to all that follow; a leader gives
    /// up on a server that was down for long, which then deposes it.</remarks>
    [Scenario(Part = "A", Servers = 5, ChangedIn = "1.7.0")]
    public async Task Two_dead_servers_do_not_delay_the_other_three(RaftCluster cluster)
    {
        for (var round = 0; round < 3; round++)
        {
            var dead = cluster.Draw(cluster.RandomFor(round), 2);
            using var story = cluster.World.Announce("two of the five servers are down");
            foreach (var server in dead)
                server.Crash();
            var leader = await cluster.LeaderAsync(Rules.Election, cluster.Except(dead));
            await cluster.KeepsLeadingAsync(leader, 5.Seconds(), cluster.Except(dead));
            cluster.World.Announce("the two servers that were down restart");
            cluster.RestartAll();
            await cluster.LeaderAsync(Rules.Election);
        }

        await ReturnAfterLongAsync(cluster);
    }

    /// <summary>Servers need few messages for an election, and few without faults, however many leaders they had before.</summary>
    /// <remarks>6.5840 allows three servers 30 requests for the first election and 60 in a quiet second. Usual bugs: heartbeats without a
    /// pause between them; a loop that asks for votes without a pause; heartbeats of earlier leaderships that never end.</remarks>
    [Scenario(Part = "A")]
    public async Task A_quiet_group_sends_few_messages(RaftCluster cluster)
    {
        cluster.World.Announce("the servers start without faults, and the requests of the first election are counted");
        var leader = await cluster.LeaderAsync(Rules.Election);
        var attempts = 1 + cluster.CountRepeatedElections(since: TimeSpan.Zero);
        Rules.FirstElection.Times(attempts).Check(cluster.World, cluster.Network.Calls, "requests for the first election");
        cluster.World.Announce("one leader after the other is cut off, and returns when it has a successor");
        for (var round = 0; round < 16; round++)
        {
            cluster.Isolate(leader);
            await cluster.LeaderAsync(Rules.Election, cluster.Except(leader));
            cluster.Reconnect(leader);
            leader = await cluster.LeaderAsync(Rules.Election);
        }

        cluster.World.Announce("after 16 changes of the leader, requests are counted for 10 s without faults");
        var before = cluster.Network.Calls;
        await cluster.KeepsLeadingAsync(leader, 10.Seconds(), cluster.Servers);
        Rules.IdleRequests.Times(3 * 10).Check(cluster.World, cluster.Network.Calls - before, "requests in 10 s without faults");
    }

    /// <summary>A candidate that gets more votes than it needs still sends only one series of heartbeats (5.2).</summary>
    /// <remarks>6.5840 allows 20 requests a second for each server. Usual bug: each vote beyond the majority makes the candidate a leader
    /// again, and starts more heartbeats.</remarks>
    [Scenario(Part = "A", Servers = 7)]
    public async Task A_quiet_group_of_seven_sends_few_messages(RaftCluster cluster)
    {
        for (var round = 0; round < 3; round++)
        {
            var leader = await cluster.LeaderAsync(Rules.Election);
            var before = cluster.Network.Calls;
            await cluster.KeepsLeadingAsync(leader, 5.Seconds(), cluster.Servers);
            Rules.IdleRequests.Times(7 * 5).Check(
                cluster.World, cluster.Network.Calls - before, "requests from seven servers in 5 s without faults");
            cluster.Isolate(leader);
            await cluster.LeaderAsync(Rules.Election, cluster.Except(leader));
            cluster.Reconnect(leader);
        }
    }

    private static void SlowDown(RaftCluster cluster, RaftServer one, RaftServer other)
    {
        cluster.Network.SetLatency(one.Node, other.Node, 60.Milliseconds(), 120.Milliseconds());
        cluster.Network.SetLatency(other.Node, one.Node, 60.Milliseconds(), 120.Milliseconds());
    }

    // However many calls have failed, a server that returns must hear its leader before it times out.
    private static async Task ReturnAfterLongAsync(RaftCluster cluster)
    {
        var follower = cluster.Except(await cluster.LeaderAsync(Rules.Election))[0];
        using var story = cluster.World.Announce("a follower is down for 30 s, and then restarts");
        follower.Crash();
        await cluster.PassAsync(30.Seconds());
        var leader = await cluster.LeaderAsync(Rules.Election, cluster.Except(follower));
        follower.Restart();
        await cluster.KeepsLeadingAsync(leader, 2.Seconds(), cluster.Except(follower));
    }
}
