namespace Labs.KvRaftLab.Tests;

/// <summary>Part A under crashes, partitions and lost messages: each caller of <c>SubmitAsync</c> gets the answer to its own command or
/// null, and no command is executed twice.</summary>
/// <remarks>
/// <para>The danger is that a command can lose its place in the Raft log while its caller waits:</para>
/// <list type="number">
/// <item>Leader A is cut off, and puts command x at index 5, which it can't commit.</item>
/// <item>The others elect B, which commits command y at index 5.</item>
/// <item>A is connected again, and executes y. The caller of x must get null, and not the answer to y.</item>
/// </list>
/// <para>The cluster checks every answer and every execution, so a scenario only stages such a situation and then demands progress. It
/// opens by getting one command answered without faults (<c>AnswerAsync</c>), or also executed on all servers (<c>AgreeAsync</c>). There
/// are three servers unless its attribute says otherwise. Numbers such as (5.3) are sections of the Raft paper.</para>
/// </remarks>
public sealed class SubmitFaultScenarios
{
    /// <summary>No caller gets the answer to another caller's command when a leader's entries are replaced.</summary>
    /// <remarks>The replacing entries can be from a newer term or, as in the paper's figure 8, from an older one. Usual bug: a server finds
    /// a waiting caller by index alone, and either ignores the entry's term or checks only whether the term is newer.</remarks>
    [Scenario(Part = "A")]
    public async Task An_answer_goes_to_the_caller_of_its_command(MachineCluster cluster)
    {
        await cluster.AgreeAsync(cluster.Servers);
        for (var round = 0; round < 4; round++)
        {
            var random = cluster.RandomFor(round);
            var leader = await cluster.LeaderAsync();
            var others = cluster.Except(leader);
            // Names the phase for failure reports. The name lasts until the next Announce or, with "using", until the block ends.
            using var phase = cluster.World.Announce(
                "a leader is cut off and replaced; both leaders get commands, and are then connected again");
            cluster.ConnectOnly(others); // Cuts off every server that is not listed.
            await cluster.PassAsync(Limits.InFlight); // Lets the messages from before the cut arrive.
            // Both leaders put commands at the same indexes, but only the new leader can commit them. Submit doesn't wait for the calls.
            var lost = cluster.Submit(leader, commands: random.Next(1, 10));
            var successor = await cluster.LeaderAsync(others);
            var kept = cluster.Submit(successor, commands: random.Next(1, 10));
            cluster.EndFaults();
            // Each call must return, even if only with null. Rules.Agreement is a time limit that leaves room for elections, and "of" names
            // the servers in the message of a timeout.
            await cluster.OverAsync([.. lost, .. kept], Rules.Agreement, of: "both leaders");
            await cluster.AgreeAsync(cluster.Servers);
        }

        // Now the reverse: entries of an older term win. The round numbers continue, so that each round has its own random numbers.
        for (var round = 4; round < 6; round++)
            await OlderEntriesWinAsync(cluster, cluster.RandomFor(round));
    }

    /// <summary>A command that was answered is executed exactly once, even if servers crash just before or just after a message, save or
    /// execution (the paper's section 8).</summary>
    /// <remarks>Usual bugs: a server answers before the command is committed; after a restart, it executes commands on a machine that
    /// already contains them.</remarks>
    [Scenario(Part = "A")]
    public async Task A_server_that_crashes_around_an_execution_executes_once(MachineCluster cluster)
    {
        await cluster.AgreeAsync(cluster.Servers);
        for (var round = 0; round < 10; round++)
        {
            var random = cluster.RandomFor(round);
            var leader = await cluster.LeaderAsync();
            var victim = random.Next(2) == 0 ? leader : cluster.Draw(random, count: 1)[0];
            // Plan a crash just before or after one of the victim's next five effects (externally visible actions) of some kind. EndFaults
            // restarts the victim, or cancels the crash if it hasn't happened by then.
            victim.CrashAt(PickEffectKind(random), ordinal: random.Next(1, 6), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            var commands = cluster.Submit(leader, commands: random.Next(1, 5));
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 20.Milliseconds()));
            cluster.EndFaults();
            await cluster.OverAsync(commands, Rules.Agreement, of: "the leader");
            await cluster.AgreeAsync(cluster.Servers);
        }
    }

    /// <summary>Answers stay fast although two of the four followers reply seconds late (5.3).</summary>
    /// <remarks>Usual bug: the server waits until all servers have executed a command.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task A_slow_minority_does_not_slow_answers_down(MachineCluster cluster)
    {
        await cluster.AgreeAsync(cluster.Servers);
        for (var round = 0; round < 2; round++)
        {
            var leader = await cluster.LeaderAsync();
            // Pick two followers. Three servers are drawn, because one of them may be the leader.
            var slow = cluster.Draw(cluster.RandomFor(round), count: 3).Where(server => server != leader).Take(2).ToList();
            // To simplify a failure, the trial may be rerun with fewer servers. If the fast ones are then no majority, end as inconclusive.
            cluster.RequireMajority(cluster.Except(slow));
            SlowDown(cluster, slow);
            for (var i = 0; i < 10; i++)
            {
                // This very command must be answered, without a retry, and sooner than a slow follower can reply.
                await cluster.AnsweredAsync(cluster.Submit(leader), "an answer while a minority is slow");
                await cluster.PassAsync(50.Milliseconds());
            }

            await cluster.ConvergeAsync();
        }
    }

    /// <summary>Five clients get only right answers on an unreliable network. Once it is reliable again, their commands are answered,
    /// and all machines become equal.</summary>
    [Scenario(Part = "A", Servers = 5)]
    public async Task Commands_are_answered_on_an_unreliable_network(MachineCluster cluster)
    {
        await cluster.AnswerAsync(cluster.Servers);
        cluster.Profile = cluster.Unreliable;
        cluster.World.Announce("five clients submit commands while messages are lost");
        await RunClientsUnderFaultsAsync(cluster, rounds: 5, _ => { });
    }

    /// <summary>Five clients get only right answers while the connected servers keep changing from one bare majority to another, which
    /// usually excludes the last leader (5.4).</summary>
    /// <remarks>Entries of old and new leaders compete for the same indexes, and a caller waits for each entry. Usual bugs:
    /// <list type="bullet">
    /// <item>A caller keeps waiting after its server has stopped leading.</item>
    /// <item>A new caller overwrites an old caller at the same index, whose call then never returns.</item>
    /// <item>A server recognizes its commands by its own id or a counter, which can repeat when the server leads a second time.</item>
    /// </list></remarks>
    [Scenario(Part = "A", Servers = 5, ChangedIn = "1.12.0")]
    public async Task Alternating_majorities_give_right_answers(MachineCluster cluster)
    {
        await cluster.AnswerAsync(cluster.Servers);
        cluster.World.Announce("five clients submit commands while bare majorities take turns");
        await RunClientsUnderFaultsAsync(cluster, rounds: 12, random =>
        {
            cluster.ConnectBareMajority(random);
        });
        // Stage a repeated id or counter: one server leads twice, and gets a batch of commands each time, at the same indexes. The older
        // batch is committed in the end, and the callers of the newer batch must not get its answers.
        cluster.World.Announce("crashes and cut links favor one server in two elections, and it gets commands after each");
        await TwiceElectedLeader.ReplaceOwnEntriesAsync(cluster, cluster.RandomFor(0));
    }

    /// <summary>Clients get only right answers while links fail in one direction, mostly those of a leader (5.2).</summary>
    /// <remarks>Usual bugs: a leader that receives no messages from other servers still answers; a leader that can receive but not send
    /// gives its callers the answers to its successor's commands.</remarks>
    [Scenario(Part = "A", Servers = 5, ChangedIn = "1.8.0")]
    public async Task Links_that_fail_one_way_do_not_mix_up_answers(MachineCluster cluster)
    {
        await cluster.AnswerAsync(cluster.Servers);
        cluster.World.Announce("a leader is cut off with three commands, and later hears its successor before it can reply");
        await HideElectionFromOldLeaderAsync(cluster);
        cluster.World.Announce("five clients submit commands while links fail in one direction");
        await RunClientsUnderFaultsAsync(cluster, rounds: 10, random =>
        {
            cluster.Network.Heal();
            // The victim is usually a leader. It either stops receiving from most other servers (isDeaf), or stops reaching them.
            var victim = cluster.Servers.FirstOrDefault(server => server.Leads && random.Next(4) > 0)
                ?? cluster.Draw(random, count: 1)[0];
            cluster.CutOneWay(victim, isDeaf: random.Next(2) == 0, cluster.Except(victim).Where(_ => random.Next(4) > 0));
        });
    }

    /// <summary>New commands are answered within seconds after a random mix of cut links, one-way cuts, crashes, pauses, drifting clocks
    /// and a bad network.</summary>
    [Scenario(Part = "A", Servers = 5)]
    public async Task Answers_survive_a_storm(MachineCluster cluster)
    {
        await cluster.AnswerAsync(cluster.Servers);
        var faults = cluster.Faults();
        cluster.World.Announce("five clients submit commands while random faults come and go");
        await RunClientsUnderFaultsAsync(cluster, rounds: 20, faults.Inject);
    }

    // Makes entries of an older term replace entries of a newer term. It needs exactly three servers.
    // 1. The first leader is cut off, and gets commands that it can't commit.
    // 2. The second leader is cut off too, and gets other commands at the same indexes.
    // 3. The first leader rejoins the third server, and is elected again because its log is longer than that server's.
    // 4. Its entries are committed, so the second leader's callers see an older term at their indexes.
    private static async Task OlderEntriesWinAsync(MachineCluster cluster, Random random)
    {
        var first = await cluster.LeaderAsync();
        using var phase = cluster.World.Announce("two leaders in a row are cut off and get commands; the first returns before the second");
        cluster.ConnectOnly(cluster.Except(first));
        await cluster.PassAsync(Limits.InFlight);
        var older = cluster.Submit(first, commands: random.Next(3, 10));
        var second = await cluster.LeaderAsync(cluster.Except(first));
        cluster.ConnectOnly([]);
        await cluster.PassAsync(Limits.InFlight);
        var newer = cluster.Submit(second, commands: random.Next(1, 4));
        cluster.ConnectOnly(cluster.Except(second));
        await cluster.AnswerAsync(cluster.Except(second));
        cluster.EndFaults();
        await cluster.OverAsync([.. older, .. newer], Rules.Agreement, of: "both leaders");
        await cluster.AgreeAsync(cluster.Servers);
    }

    // Cuts off a leader with waiting callers, and lets its successor commit other commands at their indexes. Then restores only the links
    // toward the old leader, which therefore learns of the new term and of those commits at about the same time. A leader that learned of
    // the new term earlier would have returned null to its callers before any wrong answer was possible.
    private static async Task HideElectionFromOldLeaderAsync(MachineCluster cluster)
    {
        var leader = await cluster.LeaderAsync();
        var others = cluster.Except(leader);
        cluster.ConnectOnly(others);
        await cluster.PassAsync(Limits.InFlight);
        var lost = cluster.Submit(leader, commands: 3);
        var successor = await cluster.LeaderAsync(others);
        await cluster.OverAsync(cluster.Submit(successor, commands: lost.Count), Rules.Agreement, of: "the next leader");

        foreach (var other in others)
            cluster.Network.Join(other.Node, leader.Node);
        // Keep the other direction cut while the old leader may still return null to its callers (Rules.Release). This wait can't fail.
        await cluster.PassUntilAsync(Rules.Release.Limit, () => lost.All(command => command.IsOver));
        cluster.EndFaults();
        await cluster.OverAsync(lost, Rules.Agreement, of: "the leader that was cut off");
    }

    // Runs five clients through several rounds, each of which injects a fault and lets it act for a random time. Then ends all faults, and
    // checks that commands are answered again and that all machines catch up.
    private static async Task RunClientsUnderFaultsAsync(MachineCluster cluster, int rounds, Action<Random> injectFault)
    {
        var clients = new Submitters(cluster, 5);
        clients.Start();
        // Rounds start at 1, which leaves RandomFor(0) to the calling scenario and to cluster.Faults().
        for (var round = 1; round <= rounds; round++)
        {
            var random = cluster.RandomFor(round);
            injectFault(random);
            await cluster.PassAsync(random.Between(100.Milliseconds(), 900.Milliseconds()));
        }

        // "line: 0" omits this source line, so that a failure report points to the calling scenario instead of this helper.
        using var phase = cluster.World.Announce("all faults end, and five clients must get answers again", line: 0);
        cluster.EndFaults();
        await cluster.PassAsync(Limits.LateMessages);
        // Count only the answers that come after the last delayed message has arrived.
        var answeredBefore = clients.Answered;
        await cluster.UntilAsync(
            Rules.Agreement, "answers after the faults", "five clients", () => clients.Answered >= answeredBefore + 10);
        await clients.EndAsync();
        await cluster.ConvergeAsync();
    }

    private static void SlowDown(MachineCluster cluster, IEnumerable<Server> slow)
    {
        // Only the messages that these servers send are slow. They still receive heartbeats in time, so they start no election.
        foreach (var server in slow.ToList())
            cluster.SlowDown(server, 2.Seconds(), 4.Seconds());
    }

    // A Callback is a call into the tests' code, such as the execution of a command. Null stands for an effect of any kind.
    private static EffectKind? PickEffectKind(Random random) => random.Next(5) switch
    {
        0 => EffectKind.Send,
        1 => EffectKind.Reply,
        2 => EffectKind.Save,
        3 => EffectKind.Callback,
        _ => null,
    };
}
