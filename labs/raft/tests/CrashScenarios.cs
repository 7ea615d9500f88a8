namespace Labs.RaftLab.Tests;

/// <summary>Part C: crashes just before or after a server saves, sends, replies or applies (the paper's figure 2, 'persistent state', and
/// section 5.5).</summary>
/// <remarks>Every scenario also checks each command that a server applies: after each start, indexes rise one by one, and all servers apply
/// the same command at an index, also across restarts. A probe explains failures by figure 3.</remarks>
public sealed class CrashScenarios
{
    private static readonly EffectKind?[] Kinds = [EffectKind.Reply, EffectKind.Save, EffectKind.Send, EffectKind.Callback, null];

    private enum Crash
    {
        Anywhere,
        AnywhereWithCopies,

        // The follower's second save may be for the copy of a request.
        AtSecondSave,
    }

    /// <summary>A server that crashes while it appends a command still has everything that it confirmed before the crash (figure 2,
    /// 'updated on stable storage before responding to RPCs').</summary>
    /// <remarks>Only two servers have the command, and the other one is then cut off. Usual bugs: a follower replies before it saves; a
    /// leader sends an entry, or counts its own copy, before it saves; a server saves only the term and the vote; when a request comes
    /// twice, a follower removes the entries, saves, and then appends them again.</remarks>
    [Scenario(Part = "C")]
    public async Task A_server_that_crashes_around_an_append_keeps_what_it_confirmed(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        for (var round = 0; round < 16; round++)
        {
            var random = cluster.RandomFor(round);
            var leader = await cluster.LeaderAsync(Rules.Election);
            var (follower, absent) = random.Next(2) == 0
                ? (cluster.Except(leader)[0], cluster.Except(leader)[1])
                : (cluster.Except(leader)[1], cluster.Except(leader)[0]);
            var crash = CrashIn(round);
            using var story = cluster.World.Announce(StoryOf(crash));
            cluster.Isolate(absent);
            await cluster.PassAsync(Waits.InFlight);
            if (crash != Crash.Anywhere)
                cluster.Profile = Networks.TwiceAtOnce;

            var victim = crash != Crash.AtSecondSave && random.Next(3) == 0 ? leader : follower;
            if (crash == Crash.AtSecondSave)
                victim.CrashAt(EffectKind.Save, 2, Boundary.After);
            else
                victim.CrashAt(Kinds[random.Next(Kinds.Length)], random.Next(1, 4), random.Next(3) == 0 ? Boundary.Before : Boundary.After);
            await cluster.ProposeToLeadersAsync([leader], random.Next(1, 3));
            await cluster.PassUntilAsync(300.Milliseconds(), () => !victim.IsUp);
            // Messages that it has just sent still arrive, and may be counted.
            await cluster.PassAsync(2.Milliseconds());

            victim.Node.CancelPlannedCrash();
            victim.Restart();
            cluster.ConnectOnly([victim, absent]);
            await cluster.AgreeAsync([victim, absent]);
            cluster.EndFaults();
        }

        await cluster.ConvergeAsync();
    }

    /// <summary>Committed commands survive when all servers crash together, again and again, often in the middle of a command (5.4,
    /// 5.5).</summary>
    /// <remarks>Usual bugs: a restarted server applies all entries of its log, committed or not; it continues where it stopped applying
    /// before the crash, although its service has lost its state.</remarks>
    [Scenario(Part = "C", Servers = 5)]
    public async Task Committed_commands_survive_crashes_of_all_servers(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        for (var round = 0; round < 15; round++)
        {
            var random = cluster.RandomFor(round);
            if (random.Next(3) == 0)
                await cluster.AgreeAsync([.. cluster.Servers.Where(server => server.IsUp)]);
            else
                await cluster.PassAsync(random.Between(300.Milliseconds(), 900.Milliseconds()));
            await cluster.ProposeToLeadersAsync(random.Next(1, 4));
            await cluster.PassAsync(random.Between(TimeSpan.Zero, random.Next(2) == 0 ? 3.Milliseconds() : 150.Milliseconds()));
            cluster.CrashAll();
            await cluster.PassAsync(random.Between(1.Milliseconds(), 100.Milliseconds()));
            foreach (var server in cluster.Draw(random, random.Next(cluster.Majority, 6)))
                server.Restart();
        }

        await cluster.ConvergeAsync();
    }

    /// <summary>Messages that a server sent before it crashed and restarted do no harm when they arrive (5.1, 5.3).</summary>
    /// <remarks>Usual bugs: an old AppendEntries removes newer entries; a restarted server uses an old term again, so its earlier messages
    /// look new.</remarks>
    [Scenario(Part = "C", Servers = 5, ChangedIn = "1.8.0")]
    public async Task Messages_from_before_a_restart_do_no_harm(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        cluster.World.Announce("messages arrive twice or late, while leaders and other servers crash and restart");
        for (var round = 0; round < 20; round++)
        {
            var random = cluster.RandomFor(round);
            cluster.Profile = cluster.Reliable.WithDuplicatesAndLateMessages(random.Next(200, 600));
            await cluster.ProposeToLeadersAsync(random.Next(1, 4));
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 200.Milliseconds()));
            foreach (var server in cluster.Servers.Where(server => server.Leads || random.Next(5) == 0))
            {
                server.Crash();
                server.Restart();
            }

            await cluster.PassAsync(random.Between(50.Milliseconds(), 900.Milliseconds()));
        }

        await cluster.ConvergeAsync();
        await Demand.OldEntriesRefusedAsync(cluster, withRestart: true);
        await Demand.PersistenceAsync(cluster);
    }

    /// <summary>All servers agree on one log while bare majorities take turns and servers crash, often in the middle of their work (5.4,
    /// 5.5).</summary>
    /// <remarks>Usual bugs: those of the same scenario in part B, and any state that is saved too late or not at all.</remarks>
    [Scenario(Part = "C", Servers = 5)]
    public async Task Alternating_majorities_that_crash_agree_on_one_log(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        var rotation = new Rotation(cluster, withCrashes: true);
        for (var round = 0; round < 50; round++)
            await rotation.TurnAsync(round);
        await cluster.ConvergeAsync();
    }

    /// <summary>All servers agree within seconds after a random mix of cut links, one-way cuts, crashes, pauses, drifting clocks and a bad
    /// network (5.3 to 5.6).</summary>
    [Scenario(Part = "C", Servers = 5, ChangedIn = "1.8.0")]
    public async Task Logs_survive_a_storm(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        cluster.World.Announce("leaders get commands during a random mix of faults");
        var faults = cluster.Faults();
        for (var round = 1; round <= 40; round++)
        {
            await faults.InjectAsync(cluster.RandomFor(round));
            await cluster.ProposeToLeadersAsync(cluster.RandomFor(-round).Next(3));
        }

        cluster.World.Announce("all faults end, and the last late messages arrive");
        cluster.EndFaults();
        await cluster.PassAsync(Waits.LateMessages);
        await cluster.ConvergeAsync();
        await Demand.PersistenceAsync(cluster);
    }

    private static Crash CrashIn(int round)
    {
        if (round >= 12)
            return Crash.AtSecondSave;
        return round % 2 == 0 ? Crash.Anywhere : Crash.AnywhereWithCopies;
    }

    private static string StoryOf(Crash crash) => crash switch
    {
        Crash.Anywhere => "two servers get commands; one of them may crash, and then meets only the third server",
        Crash.AnywhereWithCopies => "two servers get commands, and requests arrive twice; one may crash, and then meets only the third",
        _ => "requests arrive twice; a follower crashes if it saves twice, and then meets only the server that was cut off",
    };
}
