namespace Labs.RaftLab.Tests;

/// <summary>Part C: committed commands survive crashes (the paper's figure 2, 'persistent state', and sections 5.4 and 5.5).</summary>
/// <remarks>Every scenario also checks each command that a server applies: after each start, indexes rise one by one, and all servers apply
/// the same command at an index, also across restarts. A probe explains failures by figure 3.</remarks>
public sealed class PersistenceScenarios
{
    /// <summary>The log continues after restarts of all servers, of the leader, and of a follower (figure 2).</summary>
    /// <remarks>6.5840: TestPersist13C. Usual bugs: a server doesn't save its log, or doesn't load it; it expects the commit index to be
    /// saved; a leader sends followers what they lack only when it gets another command.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.5.0")]
    public async Task Logs_survive_restarts(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        for (var round = 0; round < 2; round++)
        {
            using var story = cluster.World.Announce("all servers crash and restart");
            cluster.CrashAll();
            cluster.RestartAll();
            await cluster.AgreeAsync();

            var leader = await cluster.LeaderAsync(Rules.Election);
            cluster.World.Announce("the leader crashes, and restarts at once");
            leader.Crash();
            leader.Restart();
            await cluster.AgreeAsync();

            leader = await cluster.LeaderAsync(Rules.Election);
            cluster.World.Announce("the leader crashes, and restarts when the others have committed a command");
            leader.Crash();
            await cluster.AgreeAsync(cluster.Except(leader));
            leader.Restart();
            await cluster.AgreeAsync();

            var follower = cluster.Except(await cluster.LeaderAsync(Rules.Election))[cluster.RandomFor(round).Next(2)];
            cluster.World.Announce("a follower crashes, misses a command, and restarts many seconds later");
            follower.Crash();
            var missed = await cluster.AgreeAsync(cluster.Except(follower));
            // The leader tries many times to send the command, and no other command follows.
            await cluster.PassAsync(round == 0 ? 5.Seconds() : 30.Seconds());
            follower.Restart();
            await cluster.CommittedAsync(missed, Rules.CatchUp, cluster.Servers, "a restarted server to apply a command that it missed");
            await cluster.AgreeAsync();
            cluster.World.Announce("a follower is down and misses three commands; it restarts when the leader crashes");
            await CatchUpWithoutCommandAsync(cluster);
        }

        cluster.World.Announce("a follower is down and misses a command; it restarts after the next election, and replies slowly");
        await RefuseHeartbeatsAsync(cluster);
    }

    /// <summary>All servers restart, so none of them knows what is committed. One lacks a command, but must not get the whole
    /// log.</summary>
    /// <remarks>Usual bug: after a mismatch, the leader goes back to a commit index.</remarks>
    [Scenario(Part = "C", AddedIn = "1.5.0")]
    public async Task After_restarts_a_follower_gets_only_the_entries_that_it_lacks(RaftCluster cluster)
    {
        const int size = 3000;
        await cluster.AgreeAsync();
        var leader = await cluster.LeaderAsync(Rules.Election);
        for (var i = 0; i < 6; i++)
            await cluster.ProposeAsync(leader, cluster.NextCommand(size));
        await cluster.AgreeAsync();
        var late = cluster.Except(leader)[0];
        late.Crash();
        await cluster.AgreeAsync(cluster.Except(late));
        cluster.CrashAll();
        cluster.RestartAll();
        var before = cluster.Network.Bytes;
        await cluster.AgreeAsync();
        Rules.CatchUpBytes.Check(cluster.World, cluster.Network.Bytes - before, "bytes to catch up with one command after restarts");
    }

    /// <summary>A group of one server elects itself, commits commands, and still has them all after a restart (5.2, 5.3, figure
    /// 2).</summary>
    /// <remarks>Usual bugs: a server counts votes and copies only when a reply arrives; it saves only before it sends messages; it commits
    /// inside Propose, and applies a command twice if its service proposes another one from inside Apply.</remarks>
    [Scenario(Part = "C", Servers = 1)]
    public async Task A_single_server_keeps_what_it_committed(RaftCluster cluster)
    {
        for (var life = 0; life < 4; life++)
        {
            var leader = await cluster.LeaderAsync(Rules.Election);
            await cluster.CommittedAsync(await cluster.ProposeAsync(leader, 3), Rules.Commit, cluster.Servers);
            await cluster.ProposeInsideApplyAsync(leader);
            leader.Crash();
            leader.Restart();
        }

        await cluster.ConvergeAsync();
    }

    /// <summary>Committed commands survive when majorities of five servers take turns and share only one server (5.4.1).</summary>
    /// <remarks>6.5840: TestPersist23C. Usual bugs: a server doesn't save its term, so an old term gets a second leader; a restarted server
    /// with an older log wins the election.</remarks>
    [Scenario(Part = "C", Servers = 5)]
    public async Task Majorities_that_share_one_server_share_the_log(RaftCluster cluster)
    {
        for (var round = 0; round < 5; round++)
        {
            await cluster.AgreeAsync();
            var leader = await cluster.LeaderAsync(Rules.Election);
            var order = Enumerable.Range(1, 4).Select(i => cluster.Servers[(leader.Id + i) % 5]).ToList();
            order[0].Crash();
            order[1].Crash();
            await cluster.AgreeAsync([leader, order[2], order[3]]);

            leader.Crash();
            order[2].Crash();
            order[3].Crash();
            order[0].Restart();
            order[1].Restart();
            await cluster.PassAsync(1.Seconds());
            order[2].Restart();
            await cluster.AgreeAsync([order[0], order[1], order[2]]);
            cluster.RestartAll();
        }

        await cluster.AgreeAsync();
    }

    /// <summary>A leader that restarts still has the commands that it committed, and copies them to a follower that was cut off
    /// (5.4.1).</summary>
    /// <remarks>6.5840: TestPersist33C. Usual bugs: the leader sends an entry before it has saved it; the follower with the older log is
    /// elected.</remarks>
    [Scenario(Part = "C")]
    public async Task A_leader_that_restarts_still_has_what_it_committed(RaftCluster cluster)
    {
        for (var round = 0; round < 4; round++)
        {
            await cluster.AgreeAsync();
            var leader = await cluster.LeaderAsync(Rules.Election);
            var (left, right) = (cluster.Except(leader)[0], cluster.Except(leader)[1]);
            cluster.Isolate(right);
            await cluster.AgreeAsync([leader, left]);

            leader.Crash();
            left.Crash();
            cluster.Reconnect(right);
            leader.Restart();
            await cluster.AgreeAsync([leader, right]);
            left.Restart();
        }

        await cluster.ConvergeAsync();
    }

    /// <summary>All servers agree on one log although leaders crash soon after their election, mostly in the middle of a command
    /// (5.4.2).</summary>
    /// <remarks>6.5840: TestFigure83C, with fewer rounds in a trial and many trials. Usual bug: a server saves its state too
    /// late.</remarks>
    [Scenario(Part = "C", Servers = 5, ChangedIn = "1.8.0")]
    public async Task Leaders_that_crash_during_a_command_leave_one_log(RaftCluster cluster)
    {
        cluster.DemandCopies(onDisk: true);
        await cluster.AgreeAsync();
        cluster.World.Announce("leaders get commands, and often crash within milliseconds");
        for (var round = 0; round < 250; round++)
        {
            var random = cluster.RandomFor(round);
            await cluster.ProposeToLeadersAsync();
            await cluster.PassAsync(random.Next(10) == 0
                ? random.Between(TimeSpan.Zero, 500.Milliseconds())
                : random.Between(TimeSpan.Zero, 13.Milliseconds()));
            foreach (var leader in cluster.Servers.Where(server => server.Leads && random.Next(4) > 0))
                leader.Crash();
            var down = cluster.Servers.Where(server => !server.IsUp).ToList();
            if (down.Count > 2)
                down[random.Next(down.Count)].Restart();
        }

        await cluster.ConvergeAsync();
        await Demand.PersistenceAsync(cluster);
    }

    /// <summary>Concurrent commands are committed although one message in ten is lost in each direction (5.3: 'retries'). They survive a
    /// crash of all servers, and a leader keeps its term when a follower's replies are lost for a moment.</summary>
    /// <remarks>6.5840: TestUnreliableAgree3C. Usual bugs: a lost reply ends the replication to that follower; a reply of <see
    /// langword="null"/> sets nextIndex back.</remarks>
    [Scenario(Part = "C", Servers = 5, ChangedIn = "1.8.0")]
    public async Task Commands_are_committed_on_an_unreliable_network(RaftCluster cluster)
    {
        cluster.World.Announce("five clients propose commands at once, while the network loses messages");
        cluster.Profile = cluster.Unreliable;
        for (var round = 0; round < 12; round++)
        {
            // Four clients run at once, and each waits until one server has applied its command. A fifth must finish before the next round.
            var clients = Enumerable.Range(0, 4).Select(_ => cluster.AgreeAsync(cluster.Servers, by: 1)).ToList();
            await cluster.AgreeAsync(cluster.Servers, by: 1);
            foreach (var client in clients)
                await client;
        }

        await cluster.ConvergeAsync();
        await Demand.PersistenceAsync(cluster);
        cluster.World.Announce("the leader gets a command, and one follower's replies are lost for 150 ms");
        await LoseRepliesAsync(cluster);
    }

    /// <summary>All servers agree on one log although leaders are cut off in the middle of a command, replies come seconds late, and each
    /// server that believes it leads accepts commands (5.3, 5.4.2).</summary>
    /// <remarks>6.5840: TestFigure8Unreliable3C, with fewer rounds in a trial and many trials. Usual bugs: a leader counts late replies as
    /// new ones; logs that differ take too long to become equal.</remarks>
    [Scenario(Part = "C", Servers = 5, ChangedIn = "1.8.0")]
    public async Task Leaders_that_are_cut_off_on_an_unreliable_network_leave_one_log(RaftCluster cluster)
    {
        cluster.Profile = cluster.Unreliable;
        await cluster.AgreeAsync(cluster.Servers, by: 1);
        cluster.World.Announce("leaders get commands and are often cut off, while the network loses messages");
        var away = new List<RaftServer>();
        for (var round = 0; round < 250; round++)
        {
            var random = cluster.RandomFor(round);
            if (round == 50)
            {
                cluster.World.Announce("leaders get commands and are often cut off, while messages are lost and replies are seconds late");
                cluster.Profile = cluster.Unreliable.WithLongReordering();
            }

            await cluster.ProposeToLeadersAsync();
            await cluster.PassAsync(random.Next(10) == 0
                ? random.Between(TimeSpan.Zero, 500.Milliseconds())
                : random.Between(TimeSpan.Zero, 13.Milliseconds()));
            away.AddRange(cluster.Servers.Where(server => server.Leads && !away.Contains(server) && random.Next(2) == 0));
            cluster.Isolate(away);
            if (away.Count > 2)
            {
                cluster.Reconnect(away[0]);
                away.RemoveAt(0);
            }
        }

        await cluster.ConvergeAsync();
        await Demand.PersistenceAsync(cluster);
    }

    /// <summary>Committed commands survive while servers are cut off, crash and restart, and three clients propose commands (5.3,
    /// 5.4).</summary>
    /// <remarks>6.5840: TestReliableChurn3C.</remarks>
    [Scenario(Part = "C", Servers = 5, ChangedIn = "1.8.0")]
    public async Task Committed_commands_survive_churn(RaftCluster cluster)
    {
        cluster.DemandCopies(onDisk: true);
        await cluster.AgreeAsync();
        cluster.World.Announce("three clients propose commands, while random servers are cut off, crash and return");
        await new Churn(cluster).RunAsync(rounds: 20);
        await cluster.ConvergeAsync();
        await Demand.PersistenceAsync(cluster);
    }

    /// <summary>Committed commands survive the same faults on an unreliable network (5.3, 5.4).</summary>
    /// <remarks>6.5840: TestUnreliableChurn3C.</remarks>
    [Scenario(Part = "C", Servers = 5, ChangedIn = "1.8.0")]
    public async Task Committed_commands_survive_churn_on_an_unreliable_network(RaftCluster cluster)
    {
        cluster.DemandCopies(onDisk: true);
        cluster.Profile = cluster.Unreliable;
        await cluster.AgreeAsync();
        cluster.World.Announce("three clients propose commands, while messages are lost and random servers are cut off, crash and return");
        await new Churn(cluster).RunAsync(rounds: 20);
        await cluster.ConvergeAsync();
        await Demand.PersistenceAsync(cluster);
    }

    // A server that was down lacks a command, and refuses the heartbeats of a new leader until the leader has received the first reply.
    // These heartbeats, too, must keep it from starting an election.
    private static async Task RefuseHeartbeatsAsync(RaftCluster cluster)
    {
        var (leader, late) = await cluster.LeaveBehindAsync();
        cluster.Network.SetLatency(late.Node, leader.Node, 700.Milliseconds(), 900.Milliseconds());
        late.Restart();
        await cluster.KeepsLeadingAsync(leader, 2.Seconds(), cluster.Except(late));
        cluster.EndFaults();
        await cluster.AgreeAsync();
    }

    // Only a server that has applied the last command can be the next leader. So it knows that the command is committed.
    private static async Task CatchUpWithoutCommandAsync(RaftCluster cluster)
    {
        var leader = await cluster.LeaderAsync(Rules.Election);
        var (next, late) = (cluster.Except(leader)[0], cluster.Except(leader)[1]);
        late.Crash();
        var last = await cluster.ProposeAsync(leader, 3);
        await cluster.CommittedAsync(last, Rules.Commit, [leader, next]);
        leader.Crash();
        late.Restart();
        await cluster.CommittedAsync(last, Rules.CatchUp, [next, late], "a restarted server to apply the earlier commands");
        leader.Restart();
        await cluster.AgreeAsync();
    }

    // The follower gets every request. The leader must go on sending, without the help of a new command or an election.
    private static async Task LoseRepliesAsync(RaftCluster cluster)
    {
        var leader = await cluster.LeaderAsync(Rules.Election);
        cluster.CutOneWay(cluster.Except(leader)[0], leader);
        var proposal = await cluster.ProposeAsync(leader);
        await cluster.PassAsync(150.Milliseconds());
        cluster.EndFaults();
        await cluster.KeepsLeadingAsync(leader, 1.Seconds(), cluster.Servers);
        await cluster.CommittedAsync(proposal, Rules.CatchUp, cluster.Servers, "all servers to apply a command after lost replies");
    }
}
