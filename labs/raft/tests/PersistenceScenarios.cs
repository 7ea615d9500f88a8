namespace Labs.RaftLab.Tests;

/// <summary>Tests that committed commands survive when Raft's servers crash, and restart with only what they have saved (part C).</summary>
/// <remarks>
/// <para>The scenarios never read a server's disk. They make a loss visible by committing another command:</para>
/// <list type="number">
/// <item><c>AgreeAsync</c> proposes c1, and waits until the servers (by default, all) have applied it, say at index 1.</item>
/// <item>The servers crash and restart. A faulty solution comes back with an empty log.</item>
/// <item>The next <c>AgreeAsync</c> then puts c2 at index 1. The cluster remembers what any server has ever applied at each index, so it
/// fails the trial as soon as c2 is applied.</item>
/// </list>
/// <para>So a scenario needs few assertions, but a restart proves little unless a new command follows it. A wait also fails the trial if it
/// exceeds its time limit in <see cref="Rules"/>. There are three servers, unless a scenario's attribute says otherwise.</para>
/// <para>Numbers such as 5.3 refer to the Raft paper. "6.5840" is MIT's course, whose Raft tests are the model for these.</para>
/// </remarks>
public sealed class PersistenceScenarios
{
    /// <summary>The log continues after restarts of all servers, of the leader, and of a follower (figure 2).</summary>
    /// <remarks>A restarted follower must also catch up without a new command, and must not depose the leader if its replies are slow.
    /// 6.5840: TestPersist13C. Usual bugs: a server doesn't save its log, or doesn't load it; it expects the commit index to be saved; a
    /// leader sends followers what they lack only when it gets another command.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.5.0")]
    public async Task Logs_survive_restarts(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        for (var round = 0; round < 2; round++)
        {
            // Announce names the current phase for a failure report. Each call replaces the previous phase. One "using" is enough: it
            // ends whichever phase is current at the end of the round.
            using var phase = cluster.World.Announce("all servers crash and restart");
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
            // During this long outage, the leader's attempts to send the command keep failing. It must not give up, because no new command
            // will prompt it to send again.
            await cluster.PassAsync(round == 0 ? 5.Seconds() : 30.Seconds());
            follower.Restart();
            await cluster.CommittedAsync(missed, Rules.CatchUp, cluster.Servers, "a restarted server to apply a command that it missed");
            await cluster.AgreeAsync();
            cluster.World.Announce("a follower is down and misses three commands; it restarts when the leader crashes");
            await CatchUpWithoutCommandAsync(cluster);
        }

        cluster.World.Announce("a follower is down and misses a command; it restarts after the next election, and replies slowly");
        await RestartLaggingFollowerAsync(cluster);
    }

    /// <summary>A follower that lacks one command is not sent the whole log, even after all servers have restarted and so have forgotten
    /// what is committed.</summary>
    /// <remarks>Usual bug: when a follower's log doesn't match, the leader resends everything after the commit index, which is 0 after a
    /// restart.</remarks>
    [Scenario(Part = "C", AddedIn = "1.5.0")]
    public async Task After_restarts_a_follower_gets_only_the_entries_that_it_lacks(RaftCluster cluster)
    {
        // The size of a command in bytes. Six such commands must exceed Rules.CatchUpBytes, so that resending the whole log fails the
        // check.
        const int size = 3000;
        await cluster.AgreeAsync();
        var leader = await cluster.LeaderAsync(Rules.Election);
        for (var i = 0; i < 6; i++)
            await cluster.ProposeAsync(leader, cluster.NextCommand(size));
        await cluster.AgreeAsync();
        var lagging = cluster.Except(leader)[0];
        lagging.Crash();
        await cluster.AgreeAsync(cluster.Except(lagging));
        cluster.CrashAll();
        cluster.RestartAll();
        var bytesBefore = cluster.Network.Bytes;
        await cluster.AgreeAsync();
        Rules.CatchUpBytes.Check(cluster.World, cluster.Network.Bytes - bytesBefore, "bytes to catch up with one command after restarts");
    }

    /// <summary>A group of one server elects itself, commits commands, and still has them all after a restart (5.2, 5.3, figure
    /// 2).</summary>
    /// <remarks>Usual bugs: a server checks for a majority only when a reply arrives; it saves only before it sends messages; it commits
    /// inside Propose, and applies a command twice if its service proposes another one from inside Apply.</remarks>
    [Scenario(Part = "C", Servers = 1)]
    public async Task A_single_server_keeps_what_it_committed(RaftCluster cluster)
    {
        for (var life = 0; life < 4; life++)
        {
            var leader = await cluster.LeaderAsync(Rules.Election);
            await cluster.CommittedAsync(await cluster.ProposeAsync(leader, commands: 3), Rules.Commit, cluster.Servers);
            // Test a reentrant call: while the service applies one command, it proposes a second. Both must be applied.
            await cluster.ProposeInsideApplyAsync(leader);
            leader.Crash();
            leader.Restart();
        }

        await cluster.ConvergeAsync(); // Ends all faults, and requires that all servers apply a new command.
    }

    /// <summary>Committed commands survive when two successive majorities in a group of five have only one server in common
    /// (5.4.1).</summary>
    /// <remarks>6.5840: TestPersist23C. Usual bugs: a server doesn't save its term, so an old term gets a second leader; a restarted server
    /// with an older log wins the election.</remarks>
    [Scenario(Part = "C", Servers = 5)]
    public async Task Majorities_that_share_one_server_share_the_log(RaftCluster cluster)
    {
        for (var round = 0; round < 5; round++)
        {
            await cluster.AgreeAsync();
            var leader = await cluster.LeaderAsync(Rules.Election);
            var followers = Enumerable.Range(1, 4).Select(i => cluster.Servers[(leader.Id + i) % 5]).ToList();

            // Two followers miss a command that the other three servers commit.
            followers[0].Crash();
            followers[1].Crash();
            await cluster.AgreeAsync([leader, followers[2], followers[3]]);

            // Those three crash, and the two followers that lack the command restart. For a second, they are too few to elect a leader.
            leader.Crash();
            followers[2].Crash();
            followers[3].Crash();
            followers[0].Restart();
            followers[1].Restart();
            await cluster.PassAsync(1.Seconds());

            // The server that completes their majority is the only one with the command, and has it only on its disk.
            followers[2].Restart();
            await cluster.AgreeAsync([followers[0], followers[1], followers[2]]);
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
            var (upToDate, lagging) = (cluster.Except(leader)[0], cluster.Except(leader)[1]);
            cluster.Isolate(lagging);
            await cluster.AgreeAsync([leader, upToDate]);

            // Both servers that have the command crash, and only the leader restarts. So the command survives only on the leader's disk.
            leader.Crash();
            upToDate.Crash();
            cluster.Reconnect(lagging);
            leader.Restart();
            await cluster.AgreeAsync([leader, lagging]);
            upToDate.Restart();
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
        // Random crashes can miss the moment at which a command is applied but not yet saved. So also check directly that, when a command
        // is first applied, a majority has written to disk since its proposal. This call must come before the first proposal.
        cluster.DemandCopies(onDisk: true);
        await cluster.AgreeAsync();
        cluster.World.Announce("leaders get commands, and often crash within milliseconds");
        for (var round = 0; round < 250; round++)
        {
            var random = cluster.RandomFor(round);
            await cluster.ProposeToLeadersAsync(); // One command for each server that believes it leads, if any does.
            // Most waits are so short that the crash interrupts the replication. The occasional long wait leaves time for an election. Both
            // ranges come from the test in 6.5840.
            await cluster.PassAsync(random.Next(10) == 0
                ? random.Between(TimeSpan.Zero, 500.Milliseconds())
                : random.Between(TimeSpan.Zero, 13.Milliseconds()));
            foreach (var leader in cluster.Servers.Where(server => server.Leads && random.Next(4) > 0))
                leader.Crash();
            // If a majority is down, restart one server.
            var down = cluster.Servers.Where(server => !server.IsUp).ToList();
            if (down.Count > 2)
                down[random.Next(down.Count)].Restart();
        }

        await cluster.ConvergeAsync();
        // Under random faults, a server that saves nothing could pass by luck. So restart all servers, and require agreement again.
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
            // Five clients run at once: these four, and a fifth that is awaited directly. "by: 1" is a number of servers: each client waits
            // only until any one server has applied its command.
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
        var isolated = new List<RaftServer>();
        for (var round = 0; round < 250; round++)
        {
            var random = cluster.RandomFor(round);
            if (round == 50)
            {
                cluster.World.Announce("leaders get commands and are often cut off, while messages are lost and replies are seconds late");
                cluster.Profile = cluster.Unreliable.WithLongReordering(); // Two replies in three are up to 2.2 s late.
            }

            await cluster.ProposeToLeadersAsync();
            // Most waits are so short that the cut interrupts the replication.
            await cluster.PassAsync(random.Next(10) == 0
                ? random.Between(TimeSpan.Zero, 500.Milliseconds())
                : random.Between(TimeSpan.Zero, 13.Milliseconds()));
            isolated.AddRange(cluster.Servers.Where(server => server.Leads && !isolated.Contains(server) && random.Next(2) == 0));
            cluster.Isolate(isolated);
            // If a majority is cut off, reconnect the server that has been isolated longest.
            if (isolated.Count > 2)
            {
                cluster.Reconnect(isolated[0]);
                isolated.RemoveAt(0);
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
        await new Churn(cluster).RunAsync(rounds: 20); // Runs the clients and the faults, but checks nothing itself.
        await cluster.ConvergeAsync();
        await Demand.PersistenceAsync(cluster);
    }

    /// <summary>Committed commands survive while servers are cut off, crash and restart, and the network also loses messages (5.3,
    /// 5.4).</summary>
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

    // A follower that was down lacks a command, so it has to reject a new leader's heartbeats until the leader learns what is missing. The
    // follower's replies are slow, so this lasts longer than a typical election timeout. The rejected heartbeats must still keep it from
    // starting an election.
    private static async Task RestartLaggingFollowerAsync(RaftCluster cluster)
    {
        // Crashes a follower, commits a command without it, and forces a new election. The follower is still down afterwards.
        var (leader, lagging) = await cluster.LeaveBehindAsync();
        // This delay exceeds the election timeouts that the README suggests, 300 to 600 ms.
        cluster.Network.SetLatency(lagging.Node, leader.Node, 700.Milliseconds(), 900.Milliseconds());
        lagging.Restart();
        await cluster.KeepsLeadingAsync(leader, 2.Seconds(), cluster.Except(lagging)); // Fails if the leader loses its term in that time.
        cluster.EndFaults();
        await cluster.AgreeAsync();
    }

    // A new leader must bring a restarted follower up to date although no new command is proposed:
    // 1. While lagging is down, the other two servers apply three commands.
    // 2. The leader crashes, and lagging restarts. Only nextLeader can win the election, because it has the longer log.
    // 3. A leader can't commit entries of earlier terms without a new command (5.4.2). But nextLeader has applied these in step 1, so it
    //    knows that they are committed, and must get lagging to apply them.
    private static async Task CatchUpWithoutCommandAsync(RaftCluster cluster)
    {
        var leader = await cluster.LeaderAsync(Rules.Election);
        var (nextLeader, lagging) = (cluster.Except(leader)[0], cluster.Except(leader)[1]);
        lagging.Crash();
        var last = await cluster.ProposeAsync(leader, commands: 3);
        await cluster.CommittedAsync(last, Rules.Commit, [leader, nextLeader]);
        leader.Crash();
        lagging.Restart();
        await cluster.CommittedAsync(last, Rules.CatchUp, [nextLeader, lagging], "a restarted server to apply the earlier commands");
        leader.Restart();
        await cluster.AgreeAsync();
    }

    // A follower gets every request, but its replies are lost for a moment. The leader must keep sending to that follower, without a new
    // command or an election to prompt it.
    private static async Task LoseRepliesAsync(RaftCluster cluster)
    {
        var leader = await cluster.LeaderAsync(Rules.Election);
        cluster.CutOneWay(cluster.Except(leader)[0], leader); // From the follower to the leader.
        var proposal = await cluster.ProposeAsync(leader);
        await cluster.PassAsync(150.Milliseconds()); // A heuristic: a little more than the suggested heartbeat interval, 100 ms.
        cluster.EndFaults();
        await cluster.KeepsLeadingAsync(leader, 1.Seconds(), cluster.Servers);
        await cluster.CommittedAsync(proposal, Rules.CatchUp, cluster.Servers, "all servers to apply a command after lost replies");
    }
}
