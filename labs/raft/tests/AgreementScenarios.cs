namespace Labs.RaftLab.Tests;

/// <summary>Tests that Raft servers execute the same commands in the same order, and only while a majority of them is connected (part B, in
/// which no server crashes).</summary>
/// <remarks>
/// <para>A typical scenario cuts off a follower, has the other two servers apply some commands, and reconnects the follower. It then calls
/// <c>AgreeAsync</c>, which proposes new commands until all servers apply one, and fails the trial if that takes too long. Commands are
/// applied in order, so this shows that the follower has caught up. No assertion compares the logs: in the background, the cluster checks
/// that all servers apply the same command at each index, without gaps or repeats.</para>
/// <para><c>Announce</c> only labels the steps that follow, for the failure report. The label lasts until the next one or, with
/// <c>using</c>, at most until the end of the block. Numbers such as 5.3 are sections of the Raft paper, and "6.5840" is MIT's course,
/// whose tests are the model for these. There are three servers by default.</para>
/// <para>A cut doesn't stop messages in flight, so wait for <c>Waits.InFlight</c> before you rely on it.</para>
/// </remarks>
public sealed class AgreementScenarios
{
    // So many entries that a leader which backs up by one entry per heartbeat exceeds the time limit for agreement.
    private const int LongBacklog = 120;

    /// <summary>All servers apply each command promptly, at the indexes 1, 2, 3 and so on (5.3).</summary>
    /// <remarks>6.5840: TestBasicAgree3B. Usual bugs: Raft adds its own entries to the log; indexes begin at 0; a command waits for several
    /// heartbeats; followers learn that a command is committed only with the next command.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.8.0")]
    public async Task All_servers_apply_commands_in_the_order_of_their_indexes(RaftCluster cluster)
    {
        var leader = await cluster.LeaderAsync(Rules.Election);
        string[] commands = [.. Enumerable.Range(0, 20).Select(_ => cluster.NextCommand())];
        cluster.World.Announce("the leader gets 20 commands, one after the other, without faults");
        for (var index = 1; index <= commands.Length; index++)
        {
            var proposal = await leader.ProposeAsync(commands[index - 1]);
            Rules.Proposals.Check(
                proposal is { } at && at.Index == index,
                $"Propose returned {proposal?.ToString() ?? "null"} for command number {index} of a group without faults");
            await cluster.CommittedAsync(proposal!, Rules.Commit, cluster.Servers);
        }

        cluster.World.Announce("the leader gets ten commands at once, without faults");
        await cluster.CommittedAsync(await cluster.ProposeAsync(leader, commands: 10), Rules.Commit, cluster.Servers);
    }

    /// <summary>The bytes that replicate commands stay within a small multiple of the commands' size (5.3).</summary>
    /// <remarks>6.5840: TestRPCBytes3B. The budget allows more than one copy for each follower, because a heartbeat may resend a command
    /// that is still in flight. Usual bug: the leader sends the whole log each time.</remarks>
    [Scenario(Part = "B")]
    public async Task A_command_is_sent_to_each_follower_once(RaftCluster cluster)
    {
        const int commands = 10, size = 5000;
        await cluster.AgreeAsync();
        var leader = await cluster.LeaderAsync(Rules.Election);
        var bytesBefore = cluster.Network.Bytes;
        for (var i = 0; i < commands; i++)
        {
            var proposal = await leader.ProposeAsync(cluster.NextCommand(size)) ?? throw cluster.NotTaken(leader);
            await cluster.CommittedAsync(proposal, Rules.Commit, cluster.Servers);
        }

        Rules.CommandBytes.Check(cluster.World, cluster.Network.Bytes - bytesBefore, "bytes to replicate 10 commands of 5,000 bytes on 3 servers");
    }

    /// <summary>A leader commits commands while it reaches one of its two followers, but nothing while it reaches neither (5.3).</summary>
    /// <remarks>6.5840: TestFollowerFailure3B. Usual bugs: the leader waits for all followers; it counts one follower's replies twice; it
    /// counts <see langword="null"/> as a reply.</remarks>
    [Scenario(Part = "B")]
    public async Task A_leader_needs_one_follower_of_two_but_not_both(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        var leader = await cluster.LeaderAsync(Rules.Election);
        var followers = cluster.Except(leader);
        cluster.World.Announce("the leader gets commands while one of its two followers is cut off");
        cluster.Isolate(followers[0]);
        for (var i = 0; i < 5; i++)
        {
            var proposal = await cluster.ProposeAsync(leader);
            await cluster.CommittedAsync(proposal, Rules.Commit, [leader, followers[1]]);
        }

        cluster.World.Announce("the leader gets commands while both followers are cut off");
        cluster.Isolate(followers[1]);
        await cluster.PassAsync(Waits.InFlight);
        var withoutMajority = await cluster.ProposeAsync(leader, commands: 3);
        await cluster.StaysUncommittedAsync(withoutMajority, Waits.NoCommit);
        await cluster.ConvergeAsync(); // Ends all faults, and demands that all servers apply a new command.
    }

    /// <summary>The next leader continues the same log, but only while a majority is connected (5.2, 5.3).</summary>
    /// <remarks>6.5840: TestLeaderFailure3B. Usual bug: a new leader still uses nextIndex and matchIndex of an earlier
    /// leadership.</remarks>
    [Scenario(Part = "B")]
    public async Task The_next_leader_continues_the_same_log(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        for (var round = 0; round < 3; round++)
        {
            var first = await cluster.LeaderAsync(Rules.Election);
            using var phase = cluster.World.Announce("the leader is cut off, and the other two servers get commands");
            cluster.Isolate(first);
            await cluster.AgreeAsync(cluster.Except(first));
            await cluster.AgreeAsync(cluster.Except(first));

            var second = await cluster.LeaderAsync(Rules.Election, cluster.Except(first));
            cluster.World.Announce("the next leader is cut off, too, so no server reaches another");
            cluster.Isolate(second);
            await cluster.PassAsync(Waits.InFlight);
            // If a replay with another number of servers leaves a majority connected, this ends the trial as inconclusive.
            cluster.RequireMinority(cluster.Servers);
            var committedBefore = cluster.LastCommitted;
            await cluster.ProposeToLeadersAsync();
            await cluster.PassAsync(Waits.NoCommit);
            cluster.CheckNothingAppliedAfter(committedBefore, "although no majority was connected");
            await cluster.ConvergeAsync();
        }
    }

    /// <summary>A follower that was cut off gets the commands that it missed (5.3).</summary>
    /// <remarks>6.5840: TestFailAgree3B. Usual bugs: the leader doesn't resend entries that were lost; the returning follower deposes the
    /// leader, and no other server is elected; the leader sends no heartbeats while commands arrive.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.8.0")]
    public async Task A_follower_that_was_cut_off_catches_up(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        for (var round = 0; round < 3; round++)
        {
            var leader = await cluster.LeaderAsync(Rules.Election);
            var follower = cluster.Except(leader)[cluster.RandomFor(round).Next(2)];
            using var phase = cluster.World.Announce("a follower is cut off while the others get commands, and then returns");
            cluster.Isolate(follower);
            for (var i = 0; i < 4; i++)
                await cluster.AgreeAsync(cluster.Except(follower));
            await cluster.PassAsync(1.Seconds());
            var missed = await cluster.AgreeAsync(cluster.Except(follower));

            cluster.Reconnect(follower);
            // In the last round, the follower must catch up without a new command that prompts the leader to send.
            if (round == 2)
                await cluster.CommittedAsync(missed, Rules.CatchUp, cluster.Servers, "a follower to apply the commands that it missed");
            await cluster.AgreeAsync();
            await cluster.AgreeAsync();
        }

        // A follower that misses just one request must catch up, too, and without an election.
        await LoseOneRequestAsync(cluster);
    }

    /// <summary>Two of four or five servers agree on nothing, and when the others are back, no index is skipped (5.3).</summary>
    /// <remarks>6.5840: TestFailNoAgree3B. Usual bugs: a server needs a majority of the servers that answer, instead of a majority of all;
    /// it takes half of an even group for a majority; the longer the others are unreachable, the more requests the leader sends to
    /// them.</remarks>
    [Scenario(Part = "B", ServersFrom = [5, 4, 4], ChangedIn = "1.8.0")]
    public async Task A_minority_agrees_on_nothing(RaftCluster cluster)
    {
        // The seed picks the number of servers from ServersFrom, so two trials in three have four.
        await cluster.AgreeAsync();
        for (var round = 0; round < 2; round++)
        {
            var leader = await cluster.LeaderAsync(Rules.Election);
            var cutOff = cluster.Except(leader).Skip(1).ToList();
            using var phase = cluster.World.Announce("the leader gets commands while it reaches only one follower");
            cluster.Isolate(cutOff);
            await cluster.PassAsync(Waits.InFlight);
            var withoutMajority = await cluster.ProposeAsync(leader, commands: 3);
            await cluster.StaysUncommittedAsync(withoutMajority, Waits.NoCommit);

            var committed = cluster.LastCommitted;
            cluster.World.Announce("the servers that were cut off return, and more commands follow");
            cluster.Reconnect(cutOff);
            // With four servers, a majority is three. The two returning servers can't get a third vote, because the other two have longer
            // logs. Their failed elections cost time, so use the longer limit.
            var next = await cluster.ProposeAsync(await cluster.LeaderAsync(Rules.LongElection));
            // Depending on who leads, the three uncommitted entries were either all dropped or all kept.
            Rules.Proposals.Check(
                next.Index == committed + 1 || next.Index == committed + 4,
                $"a command got index {next.Index}, but the log had {committed} committed entries and at most 3 uncommitted ones");
            await cluster.AgreeAsync();
        }

        // Retries to unreachable followers must not pile up. So count the requests only after the outage has lasted for 30 s. The rule
        // states its limit for 8 s.
        var lastLeader = await cluster.LeaderAsync(Rules.Election);
        cluster.World.Announce("three followers are cut off for 38 s, without new commands");
        cluster.Isolate(cluster.Except(lastLeader).TakeLast(3));
        await cluster.PassAsync(30.Seconds());
        var callsBefore = cluster.Network.Calls;
        await cluster.PassAsync(8.Seconds());
        Rules.StalledRequests.Check(cluster.World, cluster.Network.Calls - callsBefore, "requests in 8 s without agreement");
        await cluster.ConvergeAsync();
    }

    /// <summary>Commands that are proposed at the same time are all committed, each at a different index, even if two are equal
    /// (5.3).</summary>
    /// <remarks>6.5840: TestConcurrentStarts3B. Usual bugs: while several requests to a follower are under way, an older reply sets its
    /// matchIndex back; a leader takes a command that equals the previous one for a copy; nothing is applied as long as new commands
    /// arrive.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task Concurrent_commands_are_all_committed(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        for (var round = 0; round < 5; round++)
        {
            var leader = await cluster.LeaderAsync(Rules.Election);
            using var phase = cluster.World.Announce("the leader gets ten commands at once, of which the last two are equal");
            var commands = Enumerable.Range(0, 9).Select(_ => cluster.NextCommand()).ToList();
            var pendingProposals = commands.Append(commands[^1]).Select(command => leader.ProposeAsync(command)).ToList();
            foreach (var task in pendingProposals)
            {
                var proposal = await task;
                Rules.Proposals.Check(proposal is not null, $"{leader} was the leader, but its Propose returned null");
                await cluster.CommittedAsync(proposal!, Rules.Commit, cluster.Servers);
            }
        }

        // After the bursts, a steady stream: commands must be applied even if the leader is never idle.
        await ProposeSteadilyAsync(cluster);
    }

    /// <summary>All servers apply a command, whatever bytes it contains.</summary>
    /// <remarks>Usual bugs: an empty command counts as none; a leader limits the size of its messages, and never sends a longer
    /// command.</remarks>
    [Scenario(Part = "B", AddedIn = "1.5.0")]
    public async Task A_command_can_be_empty_or_binary_or_long(RaftCluster cluster)
    {
        var leader = await cluster.LeaderAsync(Rules.Election);
        cluster.World.Announce("the leader gets a command of one byte, an empty one, and a binary one");
        foreach (var command in new[] { "x", "", "\0\u0001\u00FF" })
            await cluster.CommittedAsync(await cluster.ProposeAsync(leader, command), Rules.Commit, cluster.Servers);
        cluster.World.Announce("the leader gets three commands of 100,000 bytes");
        await CommitCommandsOfSizeAsync(cluster, cluster.Servers, commands: 3, size: 100_000);
    }

    /// <summary>A service can propose another command while it executes one.</summary>
    /// <remarks>Usual bug: a server enumerates its log while it applies entries.</remarks>
    [Scenario(Part = "B", AddedIn = "1.5.0")]
    public async Task A_service_can_propose_from_inside_Apply(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        for (var round = 0; round < 5; round++)
            await cluster.ProposeInsideApplyAsync(await cluster.LeaderAsync(Rules.Election));
    }

    /// <summary>When a leader returns with entries that no other server has, the entries of the new leader replace them, even if
    /// they hold the same commands (5.3, figure 7).</summary>
    /// <remarks>6.5840: TestRejoin3B. Usual bugs: a follower doesn't compare the previous entry's term; it keeps conflicting entries, or
    /// compares commands instead of terms; a longer but older log wins the election; the leader can't go back to before the first
    /// entry.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.8.0")]
    public async Task Uncommitted_entries_of_an_old_leader_are_replaced(RaftCluster cluster)
    {
        // No command is committed beforehand, so in the first round the logs conflict from their very first entry.
        for (var round = 0; round < 3; round++)
        {
            var oldLeader = await cluster.LeaderAsync(Rules.Election);
            var withSameCommands = round == 1;
            using var phase = cluster.World.Announce(withSameCommands
                ? "a leader is cut off and gets commands; its successor gets the same ones, and the two swap places"
                : "a leader is cut off and gets commands; its successor gets another one, and the two swap places");
            cluster.Isolate(oldLeader);
            await cluster.PassAsync(Waits.InFlight);
            string[] commands = [cluster.NextCommand(), cluster.NextCommand(), cluster.NextCommand()];
            foreach (var command in commands)
                await cluster.ProposeAsync(oldLeader, command);
            var successor = await cluster.LeaderAsync(Rules.Election, cluster.Except(oldLeader));
            foreach (var command in commands.Where(_ => withSameCommands))
                await cluster.ProposeAsync(successor, command);
            await cluster.AgreeAsync(cluster.Except(oldLeader));

            // The old leader returns in place of its successor, so the third server's log must replace the old leader's entries.
            cluster.ConnectOnly(cluster.Except(successor));
            await cluster.AgreeAsync(cluster.Except(successor));

            cluster.World.Announce("the successor of a replaced leader returns, so all servers are connected again");
            cluster.Reconnect(successor);
            await cluster.AgreeAsync();
        }

        // Stale entries must also be removed if the new leader has none to put in their place.
        await ReplaceLongerTailAsync(cluster);
    }

    /// <summary>Logs that differ by more than a hundred entries are equal again within seconds, several times in a row (5.3: 'the protocol
    /// can be optimized').</summary>
    /// <remarks>6.5840: TestBackup3B. Usual bugs: the leader goes back one entry per heartbeat; it sends nothing before the next
    /// command.</remarks>
    [Scenario(Part = "B", Servers = 5, ChangedIn = "1.5.0")]
    public async Task Logs_that_differ_widely_soon_agree(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        var first = await cluster.LeaderAsync(Rules.Election);
        var ally = cluster.Except(first)[0];
        var others = cluster.Except(first, ally);

        // The leader and one ally collect a long tail that they can't commit, while the other three commit different commands.
        cluster.Partition([first, ally], [.. others]);
        await cluster.ProposeAsync(first, LongBacklog);
        await CommitBacklogAsync(cluster, others);

        // A follower of the second leader, the defector, moves to the first leader's side. The defector has the newest log there, so only
        // it can be elected, and it must overwrite the first tail. Meanwhile, the second leader collects an uncommitted tail of its own,
        // which is overwritten in ConvergeAsync.
        var second = await cluster.LeaderAsync(Rules.Election, others);
        var defector = others.First(server => server != second);
        cluster.Partition([first, ally, defector], [.. cluster.Except(first, ally, defector)]);
        await cluster.PassAsync(Waits.InFlight);
        await cluster.ProposeAsync(second, LongBacklog);
        await CommitBacklogAsync(cluster, [first, ally, defector]);
        await cluster.ConvergeAsync();
    }

    /// <summary>Servers need few messages to agree, and few when there are no new commands, also under a leader that has led before
    /// (5.3).</summary>
    /// <remarks>6.5840: TestCount3B, which allows three requests for each command, and six more. Usual bugs: a message for each
    /// entry and each retry; entries that are sent again until the reply arrives; a late reply to a request of an earlier leadership, after
    /// which the leader sends requests with the old term, one after the other.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.10.0")]
    public async Task Agreement_costs_few_messages(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        var leader = await cluster.LeaderAsync(Rules.Election);
        cluster.World.Announce("the leader gets 12 commands at once, and the requests are counted");
        var (callsBefore, start) = (cluster.Network.Calls, cluster.World.Now);
        // All twelve are proposed in one event, so the leader can batch them.
        var last = await cluster.ProposeTogetherAsync(leader, commands: 12);
        await cluster.CommittedAsync(last, Rules.Commit, cluster.Servers);
        // Heartbeats go on meanwhile, so also allow as many as the leader may send to its two followers in that time.
        var heartbeatAllowance = Rules.HeartbeatsOfThree * (cluster.World.Now - start).Ticks / TimeSpan.TicksPerSecond;
        Rules.BurstRequests.Plus(heartbeatAllowance).Check(
            cluster.World, cluster.Network.Calls - callsBefore, "requests to replicate 12 commands on 3 servers");

        cluster.World.Announce("requests are counted for 5 s without commands or faults");
        callsBefore = cluster.Network.Calls;
        await cluster.KeepsLeadingAsync(leader, 5.Seconds(), cluster.Servers);
        // The budget is per server and second.
        Rules.IdleRequests.Times(3 * 5).Check(cluster.World, cluster.Network.Calls - callsBefore, "requests in 5 s without commands");

        cluster.World.Announce("a leader's messages take 3 to 4 s, so that the others can replace it; its successors get the same fault");
        await ReplaceLeadersUntilReelectedAsync(cluster, leader);
        cluster.World.Announce("requests are counted for 5 s without commands, while the last slow messages arrive");
        callsBefore = cluster.Network.Calls;
        await cluster.PassAsync(5.Seconds());
        Rules.IdleRequests.Times(3 * 5).Check(
            cluster.World, cluster.Network.Calls - callsBefore, "requests in 5 s without commands, after a leader's messages had been slow");
    }

    // Tries to make a leader get replies to requests that it sent in an earlier term:
    // 1. Its messages are delayed by 3 to 4 s, so the other two servers elect a successor. Then the delay ends for new messages.
    // 2. Each successor is deposed in the same way, until the original leader is reelected or its delayed requests are due.
    private static async Task ReplaceLeadersUntilReelectedAsync(RaftCluster cluster, RaftServer original)
    {
        var leader = original;
        var earliestArrival = cluster.World.Now + 3.Seconds();
        do
        {
            cluster.SlowDown(leader, 3.Seconds(), 4.Seconds());
            var term = cluster.LastLedTerm;
            try
            {
                await cluster.AgreeAsync(cluster.Except(leader));
            }
            catch (FailureException) when (leader.Leads && cluster.Servers.All(server => server.Term == term))
            {
                // AgreeAsync has timed out because the slow leader still leads and nobody has started an election. That is no bug: the
                // delayed heartbeats still arrive, after a single gap. A correct follower can miss that gap if it sleeps for a whole
                // timeout, and only then checks whether any heartbeat came.
                cluster.World.Note("the followers have kept their slow leader");
            }

            cluster.EndFaults();
            leader = await cluster.LeaderAsync(Rules.Election);
        }
        while (leader != original && cluster.World.Now < earliestArrival);
    }

    /// <summary>A new leader sends a follower only the few commands that it lacks, and not the whole log (5.3).</summary>
    /// <remarks>The leader may go back one entry at a time, which sends the missing entries a few times. Usual bug: nextIndex goes back to
    /// the beginning of the log.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_follower_gets_only_the_entries_that_it_lacks(RaftCluster cluster)
    {
        // The initial commands alone exceed the byte budget, so resending the whole log fails the check.
        const int size = 300, initialCommands = 60, missedCommands = 3;
        await CommitCommandsOfSizeAsync(cluster, cluster.Servers, initialCommands, size);
        for (var round = 0; round < 3; round++)
        {
            var leader = await cluster.LeaderAsync(Rules.Election);
            var follower = cluster.Except(leader)[cluster.RandomFor(round).Next(2)];
            cluster.Isolate(follower);
            await CommitCommandsOfSizeAsync(cluster, cluster.Except(follower), missedCommands, size);

            // Pause the leader instead of cutting it off, because it would keep sending the missing entries, and those bytes would count.
            // Of the other two servers, only the one with all entries can be elected.
            leader.Node.Pause();
            cluster.Reconnect(follower);
            var bytesBefore = cluster.Network.Bytes;
            await cluster.AgreeAsync(cluster.Except(leader));
            Rules.CatchUpBytes.Check(cluster.World, cluster.Network.Bytes - bytesBefore, "bytes to catch up with 3 commands of 300 bytes");
            cluster.EndFaults();
            await cluster.AgreeAsync();
        }
    }

    private static async Task CommitCommandsOfSizeAsync(RaftCluster cluster, IReadOnlyList<RaftServer> among, int commands, int size)
    {
        var leader = await cluster.LeaderAsync(Rules.Election, among);
        Proposal? last = null;
        for (var i = 0; i < commands; i++)
            last = await leader.ProposeAsync(cluster.NextCommand(size));
        if (last is null)
            throw cluster.NotTaken(leader);
        await cluster.CommittedAsync(last, Rules.CatchUp, among, $"all servers to apply commands of {size} bytes");
    }

    // The request with one command is lost on its way to a follower, and more commands follow. The leader may wait seconds for the reply to
    // the lost request, but the follower must hear from the leader before it times out.
    private static async Task LoseOneRequestAsync(RaftCluster cluster)
    {
        var leader = await cluster.LeaderAsync(Rules.Election);
        var follower = cluster.Except(leader)[0];
        using var phase = cluster.World.Announce("a follower is cut off for 10 ms as the leader gets a command; more commands follow");
        cluster.Isolate(follower);
        await cluster.ProposeToLeadersAsync([leader], commands: 1);
        await cluster.PassAsync(10.Milliseconds());
        cluster.Reconnect(follower);
        var proposing = cluster.RunAsync(async () =>
        {
            for (var i = 0; i < 40; i++)
            {
                await cluster.ProposeToLeadersAsync([leader], commands: 1);
                await cluster.PassAsync(25.Milliseconds());
            }
        });
        await cluster.KeepsLeadingAsync(leader, 1.Seconds(), cluster.Servers);
        await proposing;
        await cluster.AgreeAsync();
    }

    // New commands arrive faster than replies, so the leader is never idle. The stream must last longer than Rules.Commit allows (1 s), so
    // that the first command has to be applied while commands are still arriving.
    private static async Task ProposeSteadilyAsync(RaftCluster cluster)
    {
        var leader = await cluster.LeaderAsync(Rules.Election);
        using var phase = cluster.World.Announce("the leader gets a command every 10 ms, while each message takes 20 to 30 ms");
        cluster.SlowDown(20.Milliseconds(), 30.Milliseconds());
        var first = await cluster.ProposeAsync(leader);
        var proposing = cluster.RunAsync(async () =>
        {
            for (var i = 0; i < 120; i++)
            {
                await cluster.PassAsync(10.Milliseconds());
                await cluster.ProposeToLeadersAsync([leader], commands: 1);
            }
        });
        await cluster.CommittedAsync(first, Rules.Commit, cluster.Servers, "a command to be applied while more keep arriving");
        await proposing;
        await cluster.ConvergeAsync();
    }

    private static async Task CommitBacklogAsync(RaftCluster cluster, IReadOnlyList<RaftServer> majority)
    {
        await cluster.AgreeAsync(majority);
        var leader = await cluster.LeaderAsync(Rules.Election, majority);
        var last = await cluster.ProposeAsync(leader, LongBacklog);
        await cluster.CommittedAsync(last, Rules.CatchUp, majority, $"all servers to apply {LongBacklog} commands");
    }

    // Catches a server that overwrites conflicting entries, but keeps the stale entries after them:
    // 1. The old leader is cut off, and gets eight commands that it can't commit. The other two servers elect a successor.
    // 2. The old leader meets only its successor, and they commit a command. The successor's entries overwrite only a few of the eight.
    // 3. The old leader meets only the third server, which lacks that command, and so must not be elected. But votes go by the term of the
    //    last entry. If the old leader's log still ends in a stale entry, it votes for the third server, and the command is lost.
    private static async Task ReplaceLongerTailAsync(RaftCluster cluster)
    {
        var oldLeader = await cluster.LeaderAsync(Rules.Election);
        using var phase = cluster.World.Announce(
            "a leader is cut off and gets eight commands; it then meets only its successor, and then only the third server");
        cluster.Isolate(oldLeader);
        await cluster.ProposeToLeadersAsync([oldLeader], commands: 8);
        await cluster.AgreeAsync(cluster.Except(oldLeader));
        var successor = await cluster.LeaderAsync(Rules.Election, cluster.Except(oldLeader));
        cluster.ConnectOnly(oldLeader, successor);
        await cluster.AgreeAsync([oldLeader, successor]);
        cluster.ConnectOnly(cluster.Except(successor));
        await cluster.AgreeAsync(cluster.Except(successor));
        await cluster.ConvergeAsync();
    }
}
