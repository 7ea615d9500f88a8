namespace Labs.RaftLab.Tests;

/// <summary>Tests the basics of Raft's leader election: servers elect a leader when they need one and have a majority, keep it otherwise,
/// and send few messages (part A).</summary>
/// <remarks>
/// <para>The safety checks are implicit. After every event, the cluster checks that no term has two leaders, that each leader was elected,
/// and that no server's term goes back while that server stays up.</para>
/// <para><c>LeaderAsync</c> waits until the given servers (by default, all) agree on a leader, and fails the trial if that takes longer
/// than the rule allows. For the whole given time, <c>KeepsLeadingAsync</c> checks that the given servers stay in the leader's term, and
/// <c>HasNoLeaderAsync</c> that none of them is newly elected. Cutting a link doesn't stop messages that were already sent, so scenarios
/// wait for <c>Waits.InFlight</c> to let them arrive.</para>
/// <para>A scenario has three servers unless it sets <c>Servers</c>. Numbers such as 5.2 are sections of the Raft paper, and "6.5840" is
/// MIT's course, whose Raft tests are the model for these.</para>
/// </remarks>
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
        cluster.Isolate(second, other); // Also from each other, so all three servers are alone.
        await cluster.PassAsync(Waits.InFlight);
        // The old leader may go on believing that it leads, but nobody may be newly elected. The outage is this long to catch a server that
        // lengthens its timeout after each failed election. Such a server then misses the time limit for the election below.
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
            var cutOff = cluster.Draw(cluster.RandomFor(round), 3); // Three random servers.
            cluster.Isolate(cutOff);
            await cluster.LeaderAsync(Rules.Election, cluster.Except(cutOff));
            cluster.Reconnect(cutOff);
        }

        await cluster.LeaderAsync(Rules.Election);
    }

    /// <summary>Any three of five servers that stay connected elect a leader, although the connected set often changes in the middle of an
    /// election (5.2, 5.4).</summary>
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
            cluster.ConnectOnly(majority); // Replaces the cuts of the previous round.
            // Either require a leader, or move on after a random time, possibly in the middle of an election.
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
            using var phase = cluster.World.Announce("the leader and one follower are separated from the other three servers");
            cluster.Partition(minority, majority);
            await cluster.PassAsync(Waits.InFlight);
            await cluster.HasNoLeaderAsync(3.Seconds(), minority);
            await cluster.LeaderAsync(Rules.Election, majority);

            cluster.World.Announce("the five servers are split into two pairs with slow links, and a single server");
            cluster.Partition(minority, [majority[0]], [majority[1], majority[2]]);
            // On these slow links, a candidate may repeat its request before the reply arrives, and so get the same vote twice in one
            // election. Counting both would give a pair three votes.
            SlowDownLink(cluster, leader, other);
            SlowDownLink(cluster, majority[1], majority[2]);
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
            using var phase = cluster.World.Announce("two of the five servers are down");
            foreach (var server in dead)
                server.Crash();
            var leader = await cluster.LeaderAsync(Rules.Election, cluster.Except(dead));
            await cluster.KeepsLeadingAsync(leader, 5.Seconds(), cluster.Except(dead));
            cluster.World.Announce("the two servers that were down restart");
            cluster.RestartAll();
            await cluster.LeaderAsync(Rules.Election);
        }

        await RestartFollowerAfterLongOutageAsync(cluster);
    }

    /// <summary>Servers need few messages for an election, and few without faults, however many leaders they had before.</summary>
    /// <remarks>6.5840 allows three servers 30 requests for the first election and 60 in a quiet second. Usual bugs: heartbeats without a
    /// pause between them; a loop that asks for votes without a pause; heartbeats of earlier leaderships that never end.</remarks>
    [Scenario(Part = "A")]
    public async Task A_quiet_group_sends_few_messages(RaftCluster cluster)
    {
        cluster.World.Announce("the servers start without faults, and the requests of the first election are counted");
        var leader = await cluster.LeaderAsync(Rules.Election);
        // An election can fail by bad luck, such as a split vote, so Times multiplies the budget by the number of attempts. Network.Calls
        // counts all requests since the start of the trial, and Check fails the trial if they exceed the budget.
        var attempts = 1 + cluster.CountRepeatedElections(since: TimeSpan.Zero);
        Rules.FirstElection.Times(attempts).Check(cluster.World, cluster.Network.Calls, "requests for the first election");
        cluster.World.Announce("one leader after the other is cut off, and returns when it has a successor");
        // Change the leader often, so that any heartbeat loops that outlive a leadership add up.
        for (var round = 0; round < 16; round++)
        {
            cluster.Isolate(leader);
            await cluster.LeaderAsync(Rules.Election, cluster.Except(leader));
            cluster.Reconnect(leader);
            leader = await cluster.LeaderAsync(Rules.Election);
        }

        cluster.World.Announce("after 16 changes of the leader, requests are counted for 10 s without faults");
        var callsBefore = cluster.Network.Calls;
        await cluster.KeepsLeadingAsync(leader, 10.Seconds(), cluster.Servers);
        // The budget is per server and second: 3 servers, 10 s.
        Rules.IdleRequests.Times(3 * 10).Check(cluster.World, cluster.Network.Calls - callsBefore, "requests in 10 s without faults");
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
            var callsBefore = cluster.Network.Calls;
            await cluster.KeepsLeadingAsync(leader, 5.Seconds(), cluster.Servers);
            Rules.IdleRequests.Times(7 * 5).Check(
                cluster.World, cluster.Network.Calls - callsBefore, "requests from seven servers in 5 s without faults");
            cluster.Isolate(leader);
            await cluster.LeaderAsync(Rules.Election, cluster.Except(leader));
            cluster.Reconnect(leader);
        }
    }

    private static void SlowDownLink(RaftCluster cluster, RaftServer one, RaftServer other)
    {
        cluster.Network.SetLatency(one.Node, other.Node, 60.Milliseconds(), 120.Milliseconds());
        cluster.Network.SetLatency(other.Node, one.Node, 60.Milliseconds(), 120.Milliseconds());
    }

    // The leader must keep sending heartbeats to a follower that is down, however many calls have failed. Otherwise the follower times out
    // after its restart, and deposes the leader.
    private static async Task RestartFollowerAfterLongOutageAsync(RaftCluster cluster)
    {
        var follower = cluster.Except(await cluster.LeaderAsync(Rules.Election))[0];
        using var phase = cluster.World.Announce("a follower is down for 30 s, and then restarts");
        follower.Crash();
        await cluster.PassAsync(30.Seconds());
        var leader = await cluster.LeaderAsync(Rules.Election, cluster.Except(follower));
        follower.Restart();
        await cluster.KeepsLeadingAsync(leader, 2.Seconds(), cluster.Except(follower));
    }
}
