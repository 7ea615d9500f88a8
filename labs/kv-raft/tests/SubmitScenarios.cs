namespace Labs.KvRaftLab.Tests;

/// <summary>Part A: checks that a command submitted to the leader goes through Raft to the state machine of every server, and that the
/// machine's answer goes back to whoever submitted it.</summary>
/// <remarks>
/// <para>A <i>caller</i> is one call of the student's <c>SubmitAsync</c>. It waits until its command's log index is applied. The hard case
/// is a change of leader. For example, a leader puts command X at index 7, and is cut off. Its successor commits Y at index 7. The caller
/// of X must neither get Y's answer nor wait forever. Instead, the old leader must <i>release</i> it, by returning null within a second of
/// being reconnected. A command is <i>over</i> once its call has returned, with an answer or with null, or its server has crashed.</para>
/// <para>Every scenario has three servers, and by default a message takes at most 0.5 ms. Throughout, <see cref="MachineCluster"/> checks
/// that all machines execute the same commands in the same order, that no command is executed twice, and that each caller gets the answer
/// to its own command. A wait for a result fails the trial if it takes too long, and its string arguments only label the report.</para>
/// <para>A changed wait can silently remove a staged race. "6.5840" names the corresponding test in MIT's course of that number.</para>
/// </remarks>
public sealed class SubmitScenarios
{
    // The variants of LeadAgainAsync. A deposed leader is elected again while its old callers may still wait. What is at their log indexes?
    // - Committed: another leader's entries, which the server commits and applies.
    // - PromisedAgain: the commands of new callers, to whom Propose has returned some of the same indexes.
    // - Unused: mostly nothing, because no new command arrives.
    private enum OldIndexes { Committed, PromisedAgain, Unused }

    /// <summary>Every server executes each command, and the server that got the command returns the machine's answer.</summary>
    /// <remarks>6.5840: TestBasic4A. Usual bugs: only the leader's machine executes commands; the leader answers before the command is
    /// committed; a server that doesn't lead answers instead of returning null.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.5.0")]
    public async Task Commands_return_the_answers_of_the_machine(MachineCluster cluster)
    {
        await cluster.AgreeAsync(cluster.Servers); // Gets one command answered, and executed by all these servers.
        var leader = await cluster.LeaderAsync();
        cluster.World.Announce("the leader gets ten commands, one after the other, without faults");
        for (var i = 0; i < 10; i++)
        {
            await cluster.AnsweredAsync(cluster.Submit(leader), "an answer without faults");
            await cluster.ExecutedAsync(cluster.Servers); // Waits until all machines have caught up.
        }

        cluster.World.Announce("each follower gets a command");
        foreach (var follower in cluster.Except(leader))
        {
            var command = cluster.Submit(follower);
            await cluster.OverAsync([command], Rules.Release, "a server that does not lead");
            Rules.OwnAnswer.Check(command.Answer is null, $"{follower} is not the leader, but answered \"{command.Answer}\"");
        }
    }

    /// <summary>Fifty commands that are submitted at the same time are each executed once, and all answered within the limit, even if a
    /// round trip between servers takes 30 ms.</summary>
    /// <remarks>6.5840: TestConcurrent4A. Usual bugs: only one caller can wait at a time; the server replicates one command at a time; it
    /// registers a caller after the command was applied; it mixes up the order of the answers.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.5.0")]
    public async Task Concurrent_commands_are_executed_once_each(MachineCluster cluster)
    {
        await cluster.AgreeAsync(cluster.Servers);
        var leader = await cluster.LeaderAsync();
        for (var round = 0; round < 2; round++)
        {
            var executedBefore = cluster.Executed;
            var commands = cluster.Submit(leader, commands: 50);
            await cluster.UntilAsync(Rules.Answer, "the answers to fifty commands", "the leader", () => cluster.AreOver(commands));
            foreach (var command in commands)
                await cluster.AnsweredAsync(command, "an answer without faults");
            Rules.SameCommands.Check(
                cluster.Executed == executedBefore + commands.Count,
                $"{commands.Count} commands were answered, but the machines executed {cluster.Executed - executedBefore}");
            await cluster.ExecutedAsync(cluster.Servers);
            // The second round runs with a round trip of about 30 ms.
            cluster.SlowDown(14.Milliseconds(), 16.Milliseconds());
        }
    }

    /// <summary>After a hundred commands, idle servers work no harder than before, and have created no snapshot.</summary>
    /// <remarks>Usual bugs: each command starts a loop that never ends; a calculation with <c>logLimit</c>, the log size at which a
    /// snapshot is due, overflows because it is <c>long.MaxValue</c> here.</remarks>
    [Scenario(Part = "A", AddedIn = "1.5.0")]
    public async Task Commands_leave_no_loops_and_no_needless_snapshots_behind(MachineCluster cluster)
    {
        await cluster.AgreeAsync(cluster.Servers);
        // A turn is one run of a server's code, such as a timer's callback. CheckIdleWorkAsync counts them again, and compares.
        var idleTurnsBefore = await cluster.CountIdleTurnsAsync();
        foreach (var command in cluster.Submit(await cluster.LeaderAsync(), commands: 100))
            await cluster.AnsweredAsync(command, "an answer without faults");
        await cluster.CheckIdleWorkAsync(idleTurnsBefore);
        cluster.CheckNoSnapshots(earlier: 0); // Counts from the start of the trial, when there were 0 snapshots.
    }

    /// <summary>A command and its answer can be any bytes, or none.</summary>
    /// <remarks>Usual bugs: an empty answer becomes null; an empty command is skipped; commands are stored as text.</remarks>
    [Scenario(Part = "A", AddedIn = "1.5.0")]
    public async Task A_command_can_be_empty_or_binary(MachineCluster cluster)
    {
        await cluster.AgreeAsync(cluster.Servers);
        var leader = await cluster.LeaderAsync();
        // A command can be empty. The machine's answer to it is empty, too, but not null.
        await cluster.AnsweredAsync(cluster.Submit(leader, ""), "an answer without faults");
        // The bytes of this command, FF and FE, are not text in UTF-8.
        await cluster.AnsweredAsync(cluster.Submit(leader, "\u00ff\u00fe"), "an answer without faults");
        await cluster.ExecutedAsync(cluster.Servers);
    }

    /// <summary>When the leader is cut off, the other servers continue with the same state, and the old leader executes all missed commands
    /// when it is back.</summary>
    /// <remarks>6.5840: TestLeaderFailure4A.</remarks>
    [Scenario(Part = "A")]
    public async Task The_next_leader_continues_with_the_same_state(MachineCluster cluster)
    {
        await cluster.AgreeAsync(cluster.Servers);
        for (var round = 0; round < 3; round++)
        {
            var leader = await cluster.LeaderAsync();
            var others = cluster.Except(leader);
            cluster.ConnectOnly(others); // Cuts off every server that is not listed.
            for (var i = 0; i < 3; i++)
                await cluster.AgreeAsync(others);
            cluster.EndFaults();
            await cluster.AgreeAsync(cluster.Servers);
        }
    }

    /// <summary>A leader without a majority answers none of a hundred commands. When it is back, it returns null to all callers within a
    /// second, and no server executes the commands.</summary>
    /// <remarks>6.5840: TestLeaderPartition4A. Usual bugs: the server executes a command when it is submitted; it releases callers only
    /// after a long wait, or when an entry is applied at their index; a caller gets the answer to any command that is applied
    /// there.</remarks>
    [Scenario(Part = "A")]
    public async Task A_leader_without_a_majority_answers_no_caller(MachineCluster cluster)
    {
        await cluster.AgreeAsync(cluster.Servers);
        var leader = await cluster.LeaderAsync();
        var others = cluster.Except(leader);
        cluster.World.Announce("a leader with 100 commands is cut off for minutes, and the other servers go on without it");
        cluster.ConnectOnly(others);
        await cluster.PassAsync(Limits.InFlight); // Lets the messages from before the cut arrive.

        var commands = cluster.Submit(leader, commands: 100);
        for (var i = 0; i < 5; i++)
            await cluster.AgreeAsync(others);
        // Wait longer than the timeouts that solutions usually put into SubmitAsync, which must have none.
        await cluster.PassAsync(Limits.LongWait);
        // A server might give up on its callers after an even longer timeout. Let minutes pass with all servers paused: such a timeout
        // still expires, but no heartbeats have to be simulated.
        foreach (var server in cluster.Servers)
            server.Node.Pause();
        await cluster.PassAsync(300.Seconds());
        foreach (var server in cluster.Servers)
            server.Node.Resume();
        await cluster.PassAsync(Limits.InFlight);
        await cluster.LeaderAsync(others);
        CheckUnanswered(commands);
        // As long as the old leader still leads, its callers must be waiting. (Some Rafts step down when they hear from no majority.)
        if (leader.Leads && commands.FirstOrDefault(command => command.IsOver) is { } released)
            MachineCluster.NoteWrongResult(released); // Makes the report of the next check point to the student's line that returned.
        Rules.KeepsCallers.Check(
            !leader.Leads || commands.All(command => !command.IsOver),
            $"{leader} is still the leader, but told a waiting caller that it is not");

        cluster.World.Announce("the leader that was cut off with 100 commands is connected again");
        cluster.EndFaults();
        await cluster.OverAsync(commands, Rules.Release, "the leader that was cut off");
        CheckUnanswered(commands);
        await cluster.AgreeAsync(cluster.Servers);
        var executed = commands.FirstOrDefault(cluster.IsExecuted);
        Rules.SameCommands.Check(executed is null, $"{executed?.Text} was executed, but its leader had no majority");
    }

    /// <summary>A deposed leader returns null to all its callers within a second, even if no entry is ever applied at their
    /// indexes.</summary>
    /// <remarks>
    /// <para>6.5840: TestShutdown4A demands that no caller waits forever. Here, a crash also ends the server's calls, so only servers that
    /// lose their leadership matter.</para>
    /// <para>Usual bugs:</para>
    /// <list type="bullet">
    /// <item>A server releases callers only when another entry is applied at their index.</item>
    /// <item>It checks regularly whether it leads, but not whether the term is the same.</item>
    /// <item>When <c>Propose</c> returns an index again, the new caller overwrites the old caller, who then waits forever. Or the old
    /// caller's cleanup removes the new caller.</item>
    /// <item>A server answers a caller whenever it leads and applies an entry at the caller's index.</item>
    /// </list>
    /// </remarks>
    [Scenario(Part = "A", ChangedIn = "1.18.0")]
    public async Task A_deposed_leader_answers_its_waiting_callers(MachineCluster cluster)
    {
        await cluster.AgreeAsync(cluster.Servers);
        // First, the deposed leader comes back as a follower. No new command is submitted, so the log doesn't grow to its callers' indexes.
        for (var round = 0; round < 3; round++)
        {
            var leader = await cluster.LeaderAsync();
            // Announce names the phase in failure reports. With "using", the name ends with the block instead of at the next Announce.
            using var phase = cluster.World.Announce("a leader is cut off with 20 commands, and returns when the others have a new leader");
            cluster.ConnectOnly(cluster.Except(leader));
            await cluster.PassAsync(Limits.InFlight);
            var commands = cluster.Submit(leader, commands: 20);
            await cluster.LeaderAsync(cluster.Except(leader));
            cluster.EndFaults();
            await cluster.OverAsync(commands, Rules.Release, "the leader that was cut off");
            CheckUnanswered(commands);
        }

        // Then the deposed leader is elected again, twice for each variant. A different round gives each call different random numbers.
        var cases = Enum.GetValues<OldIndexes>();
        foreach (var (i, indexes) in cases.Concat(cases).Index())
            await LeadAgainAsync(cluster, indexes, round: 3 + i);
        await cluster.AgreeAsync(cluster.Servers);
        // A run may use the tests' model of Raft instead of the student's Raft. Only the model can hold an election that takes no time.
        if (cluster.IsOnModel)
            await LeadAgainAtOnceAsync(cluster);
    }

    /// <summary>After a restart of all servers, each machine has its old state, because Raft applies every command again.</summary>
    /// <remarks>6.5840: TestRestartReplay4A. Usual bugs: new callers get the answers to replayed commands; the server saves more than
    /// Raft's state; it refuses callers if too many are waiting.</remarks>
    [Scenario(Part = "A")]
    public async Task The_machine_is_rebuilt_after_a_restart(MachineCluster cluster)
    {
        await cluster.AgreeAsync(cluster.Servers);
        for (var round = 0; round < 2; round++)
        {
            var leader = await cluster.LeaderAsync();
            foreach (var command in cluster.Submit(leader, commands: 200))
                await cluster.AnsweredAsync(command, "the answers to two hundred commands");
            cluster.CrashAll();
            cluster.RestartAll();
            await cluster.AgreeAsync(cluster.Servers);
        }
    }

    /// <summary>Commands that are under way when all servers crash are later executed once by all servers, or never.</summary>
    /// <remarks>6.5840: TestRestartSubmit4A.</remarks>
    [Scenario(Part = "A")]
    public async Task Commands_under_way_at_a_crash_are_executed_once_or_never(MachineCluster cluster)
    {
        await cluster.AgreeAsync(cluster.Servers);
        for (var round = 0; round < 3; round++)
        {
            var leader = await cluster.LeaderAsync();
            var random = cluster.RandomFor(round);
            var commands = cluster.Submit(leader, commands: 100);
            // Crash so soon that the commands may be anywhere between proposed and answered.
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 4.Milliseconds()));
            cluster.CrashAll();
            await cluster.OverAsync(commands, Rules.Release, "a group that is down");
            cluster.RestartAll();
            await cluster.AgreeAsync(cluster.Servers);
        }
    }

    // Catches a service that detects a lost leadership only by polling "do I still lead?". If the leader is deposed and elected again
    // between two polls, both polls say yes. But the term has changed and the callers' entries are gone, so the callers must be released.
    private static async Task LeadAgainAsync(MachineCluster cluster, OldIndexes indexes, int round)
    {
        // 1. Cut the first leader off, and give it commands that it can never commit.
        var first = await cluster.LeaderAsync();
        var others = cluster.Except(first);
        using var phase = cluster.World.Announce("a leader with waiting callers is cut off, paused and replaced; then it returns");
        cluster.ConnectOnly(others);
        await cluster.PassAsync(Limits.InFlight);
        var oldCommands = cluster.Submit(first, cluster.RandomFor(round).Next(5, 20));
        await cluster.PassAsync(2.Milliseconds()); // Lets the calls begin before the pause.

        // 2. Replace the first leader while it is paused. The pause also aligns its polls with the remaining steps. A poller must poll at
        //    least once per release limit, so after a pause that long, a poll is due. That poll runs on resuming, while the server is still
        //    cut off and believes that it leads. This leaves a whole polling period for steps 3 and 4.
        first.Node.Pause();
        await cluster.PassAsync(Rules.Release.Limit);
        var second = await cluster.LeaderAsync(others);
        await cluster.AnsweredAsync(cluster.Submit(second), "an answer while the old leader is cut off");
        first.Node.Resume();
        await cluster.PassAsync(1.Milliseconds());

        // 3. Reconnect the first leader, and wait until its uncommitted entries are overwritten. If the first leader has stepped down by
        //    itself, it may start an election that deposes the second leader, so stop waiting in that case too.
        cluster.EndFaults();
        await cluster.UntilAsync(
            Rules.Agreement, "a server to catch up", $"{first}", () => first.LastApplied == second.LastApplied || !second.Leads);

        cluster.World.Announce(indexes switch
        {
            OldIndexes.Committed => "a deposed leader is back; its successor gets many commands and crashes; the next leader gets more",
            OldIndexes.PromisedAgain => "a deposed leader is back, and its successor crashes; the next one gets commands, with a slow link",
            _ => "a deposed leader is back, and its successor crashes; the next leader gets no command",
        });
        // 4. Make the first leader win the next election. Cut the link between the second leader and the third server, so that only the
        //    first leader gets the last entries. The third server's log is then too short to win.
        cluster.Separate(second, cluster.Except(first, second)[0]);
        // For Committed, fill all indexes of the old callers. The command that was answered in step 2 has already filled one.
        cluster.Submit(second, indexes == OldIndexes.Committed ? oldCommands.Count - 1 : 1);
        await cluster.PassAsync(3.Milliseconds()); // Enough to deliver the entries, but usually not the news of their commit.
        second.Crash();
        // Usually, next is the first leader. That isn't asserted, because a correct Raft may elect the third server if step 3 deposed the
        // second leader. The checks below hold for either winner.
        var next = await cluster.LeaderAsync(cluster.Except(second));
        // 5. The old callers must get null, and the new callers must return too. For PromisedAgain, delay the third server's
        //    acknowledgements, so that the new callers are still waiting when the old callers are released.
        if (indexes == OldIndexes.PromisedAgain)
            cluster.SlowDown(cluster.Except(second, next)[0], Rules.Release.Limit, Rules.Release.Limit);
        var newCommands = cluster.Submit(next, indexes == OldIndexes.Unused ? 0 : oldCommands.Count);
        await cluster.OverAsync(oldCommands, Rules.Release, "the leader that was cut off");
        CheckUnanswered(oldCommands);
        cluster.EndFaults();
        await cluster.OverAsync(newCommands, Rules.Agreement, $"the new callers of {next}");
    }

    // The same trap as LeadAgainAsync, for a service that polls very often. A real Raft needs an election timeout to lead again, and such a
    // service notices that gap. But Raft's contract promises no gap. On the tests' model of Raft, the first leader is deposed, loses its
    // entries, leads again, and reuses their indexes for new callers, all at one instant. So no poll can come in between.
    private static async Task LeadAgainAtOnceAsync(MachineCluster cluster)
    {
        const int Callers = 3;
        // 1. Cut the first leader off, give it commands that it can never commit, and let the others elect a second leader.
        var first = await cluster.LeaderAsync();
        var others = cluster.Except(first);
        using var phase = cluster.World.Announce("a leader with waiting callers is cut off and replaced");
        cluster.ConnectOnly(others);
        await cluster.PassAsync(Limits.InFlight);
        var oldCommands = cluster.Submit(first, Callers);
        var second = await cluster.LeaderAsync(others);

        cluster.World.Announce("a deposed leader hears of its successor, leads again at once, and gets new commands");
        // 2. Replace the partition: isolate the second leader, and then open only the direction from it to the first leader.
        cluster.ConnectOnly(cluster.Except(second));
        cluster.Network.Join(second.Node, first.Node);
        // 3. The second leader sends an entry (an "offer") that overwrites the old commands. The moment it arrives, the model makes the
        //    first leader win an election. The entry is not yet committed, so the service sees no Apply that could warn it.
        var election = cluster.LeadAfterNextOfferAsync(first);
        cluster.Submit(second);
        // The test itself stages the election, so the trial goes on even if it doesn't happen in time.
        await Task.WhenAny(election, cluster.PassAsync(Rules.Election.Limit));
        // 4. New callers reuse the indexes, and all callers must return. The cluster itself rejects an answer to someone else's command.
        var newCommands = cluster.Submit(first, Callers);
        cluster.EndFaults();
        await cluster.OverAsync(oldCommands, Rules.Release, "the leader that was cut off");
        await cluster.OverAsync(newCommands, Rules.Agreement, $"the new callers of {first}");
        await cluster.AgreeAsync(cluster.Servers);
    }

    // These commands went to a leader without a majority, so each must either still be waiting or have returned null.
    private static void CheckUnanswered(IReadOnlyList<Command> commands)
    {
        var answered = commands.FirstOrDefault(command => command.Answer is not null);
        Rules.OwnAnswer.Check(
            answered is null, $"{answered?.Server} could not reach a majority, but answered \"{answered?.Answer}\" to {answered?.Text}");
    }
}
