namespace Labs.KvRaftLab.Tests;

/// <summary>Part A, with more faults at once: each caller gets the answer to its own command or null, and no command is executed
/// twice.</summary>
public sealed class SubmitFaultScenarios
{
    /// <summary>No caller gets the answer to another caller's command if a leader's entries are replaced by those of its successor or, as
    /// in the paper's figure 8, of its predecessor.</summary>
    /// <remarks>Usual bug: a server finds waiting callers only by index, and doesn't compare the term, or checks only whether it is
    /// newer.</remarks>
    [Scenario(Part = "A")]
    public async Task An_answer_goes_to_the_caller_of_its_command(MachineCluster cluster)
    {
        await cluster.AgreeAsync(cluster.Servers);
        for (var round = 0; round < 4; round++)
        {
            var random = cluster.RandomFor(round);
            var leader = await cluster.LeaderAsync();
            var others = cluster.Except(leader);
            using var story = cluster.World.Announce(
                "a leader is cut off and replaced; both leaders get commands, and are then connected again");
            cluster.ConnectOnly(others);
            await cluster.PassAsync(Limits.InFlight);
            var lost = cluster.Submit(leader, random.Next(1, 10));
            var next = await cluster.LeaderAsync(others);
            var kept = cluster.Submit(next, random.Next(1, 10));
            cluster.EndFaults();
            await cluster.OverAsync([.. lost, .. kept], Rules.Agreement, "both leaders");
            await cluster.AgreeAsync(cluster.Servers);
        }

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
            var victim = random.Next(2) == 0 ? leader : cluster.Draw(random, 1)[0];
            victim.CrashAt(EffectOf(random), random.Next(1, 6), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            var commands = cluster.Submit(leader, random.Next(1, 5));
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 20.Milliseconds()));
            cluster.EndFaults();
            await cluster.OverAsync(commands, Rules.Agreement, "the leader");
            await cluster.AgreeAsync(cluster.Servers);
        }
    }

    /// <summary>Answers stay fast although two followers of four reply seconds late (5.3).</summary>
    /// <remarks>Usual bug: the server waits until all servers have executed a command.</remarks>
    [Scenario(Part = "A", Servers = 5)]
    public async Task A_slow_minority_does_not_slow_answers_down(MachineCluster cluster)
    {
        await cluster.AgreeAsync(cluster.Servers);
        for (var round = 0; round < 2; round++)
        {
            var leader = await cluster.LeaderAsync();
            var slow = cluster.Draw(cluster.RandomFor(round), 3).Where(server => server != leader).Take(2).ToList();
            cluster.RequireMajority(cluster.Except(slow));
            SlowDown(cluster, slow);
            for (var i = 0; i < 10; i++)
            {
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
        await RunAsync(cluster, 5, _ => { });
    }

    /// <summary>Five clients get only right answers while bare majorities take turns, mostly without the last leader (5.4).</summary>
    /// <remarks>Entries of old and new leaders compete for the same indexes, and a caller waits for each. Usual bugs: a caller still waits
    /// when the leadership has ended; a new caller replaces an old one at the same index, and the old one gets no answer; a server
    /// knows its commands by its own id or a counter, and not by their term, although it may have led before.</remarks>
    [Scenario(Part = "A", Servers = 5, ChangedIn = "1.12.0")]
    public async Task Alternating_majorities_give_right_answers(MachineCluster cluster)
    {
        await cluster.AnswerAsync(cluster.Servers);
        cluster.World.Announce("five clients submit commands while bare majorities take turns");
        await RunAsync(cluster, 12, random =>
        {
            cluster.ConnectBareMajority(random);
        });
        cluster.World.Announce("crashes and cut links favor one server in two elections, and it gets commands after each");
        await TwiceElectedLeader.ReplaceOwnEntriesAsync(cluster, cluster.RandomFor(0));
    }

    /// <summary>Clients get only right answers while links fail in one direction, mostly those of a leader (5.2).</summary>
    /// <remarks>Usual bugs: a leader that receives no messages from other servers still answers; one that can only receive gives its
    /// callers the answers to its successor's commands.</remarks>
    [Scenario(Part = "A", Servers = 5, ChangedIn = "1.8.0")]
    public async Task Links_that_fail_one_way_do_not_mix_up_answers(MachineCluster cluster)
    {
        await cluster.AnswerAsync(cluster.Servers);
        cluster.World.Announce("a leader is cut off with three commands, and later hears its successor before it can reply");
        await HearOnlyTheResultAsync(cluster);
        cluster.World.Announce("five clients submit commands while links fail in one direction");
        await RunAsync(cluster, 10, random =>
        {
            cluster.Network.Heal();
            var victim = cluster.Servers.FirstOrDefault(server => server.Leads && random.Next(4) > 0) ?? cluster.Draw(random, 1)[0];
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
        await RunAsync(cluster, 20, faults.Inject);
    }

    // The first leader has entries that no other server has, and the second one has different entries at the same indexes. Then the first
    // and the third server elect the first again, because its log is longer, and its entries replace the others.
    private static async Task OlderEntriesWinAsync(MachineCluster cluster, Random random)
    {
        var first = await cluster.LeaderAsync();
        using var story = cluster.World.Announce("two leaders in a row are cut off and get commands; the first returns before the second");
        cluster.ConnectOnly(cluster.Except(first));
        await cluster.PassAsync(Limits.InFlight);
        var older = cluster.Submit(first, random.Next(3, 10));
        var second = await cluster.LeaderAsync(cluster.Except(first));
        cluster.ConnectOnly([]);
        await cluster.PassAsync(Limits.InFlight);
        var newer = cluster.Submit(second, random.Next(1, 4));
        cluster.ConnectOnly(cluster.Except(second));
        await cluster.AnswerAsync(cluster.Except(second));
        cluster.EndFaults();
        await cluster.OverAsync([.. older, .. newer], Rules.Agreement, "both leaders");
        await cluster.AgreeAsync(cluster.Servers);
    }

    // A leader can't send, and hears the others only when its successor has committed entries at its callers' indexes. If it heard the
    // election, it would release its callers before that.
    private static async Task HearOnlyTheResultAsync(MachineCluster cluster)
    {
        var leader = await cluster.LeaderAsync();
        var others = cluster.Except(leader);
        cluster.ConnectOnly(others);
        await cluster.PassAsync(Limits.InFlight);
        var lost = cluster.Submit(leader, 3);
        var next = await cluster.LeaderAsync(others);
        await cluster.OverAsync(cluster.Submit(next, lost.Count), Rules.Agreement, "the next leader");

        foreach (var other in others)
            cluster.Network.Join(other.Node, leader.Node);
        await cluster.PassUntilAsync(Rules.Release.Limit, () => lost.All(command => command.IsOver));
        cluster.EndFaults();
        await cluster.OverAsync(lost, Rules.Agreement, "the leader that was cut off");
    }

    // Runs five clients with faults, each of which lasts for a while. Then it ends the faults, and waits until all clients get answers.
    private static async Task RunAsync(MachineCluster cluster, int rounds, Action<Random> strike)
    {
        var clients = new Submitters(cluster, 5);
        clients.Start();
        for (var round = 1; round <= rounds; round++)
        {
            var random = cluster.RandomFor(round);
            strike(random);
            await cluster.PassAsync(random.Between(100.Milliseconds(), 900.Milliseconds()));
        }

        using var story = cluster.World.Announce("all faults end, and five clients must get answers again", line: 0);
        cluster.EndFaults();
        await cluster.PassAsync(Limits.LateMessages);
        var before = clients.Answered;
        await cluster.UntilAsync(Rules.Agreement, "answers after the faults", "five clients", () => clients.Answered >= before + 10);
        await clients.EndAsync();
        await cluster.ConvergeAsync();
    }

    private static void SlowDown(MachineCluster cluster, IEnumerable<Server> slow)
    {
        // They receive heartbeats in time, so they start no election. Only their replies are slow.
        foreach (var server in slow.ToList())
            cluster.SlowDown(server, 2.Seconds(), 4.Seconds());
    }

    private static EffectKind? EffectOf(Random random) => random.Next(5) switch
    {
        0 => EffectKind.Send,
        1 => EffectKind.Reply,
        2 => EffectKind.Save,
        3 => EffectKind.Callback,
        _ => null,
    };
}
