namespace Labs.RaftLab.Tests;

/// <summary>Tests that a Raft server saves its state in time, by crashing it in the middle of its work, such as just before or after it
/// saves, sends, replies or applies (part C; 'persistent state' in the paper's figure 2).</summary>
/// <remarks>
/// <para>Most assertions are implicit. The cluster checks every command that a server applies: after each start, indexes rise one by one,
/// and all servers apply the same command at an index, also across restarts. So if a committed command is lost, the trial fails as soon as
/// a new command is applied at its index. If the submission implements <c>IRaftProbe</c>, a failure report also shows which invariant of
/// the paper's figure 3 broke first.</para>
/// <para><c>AgreeAsync</c> proposes new commands until the given servers (by default, all) apply one, and <c>ConvergeAsync</c> ends all
/// faults and then does the same. Both fail the trial if that takes too long, whereas <c>PassUntilAsync</c> just gives up.
/// <c>ProposeToLeadersAsync</c> gives a number of commands to each server that believes it leads, and doesn't wait for their
/// commit.</para>
/// <para>Numbers such as 5.3 are sections of the Raft paper.</para>
/// </remarks>
public sealed class CrashScenarios
{
    // The kinds of action at which a crash can be planned. Callback is a call to the service, such as Apply, and null means any kind.
    private static readonly EffectKind?[] CrashKinds = [EffectKind.Reply, EffectKind.Save, EffectKind.Send, EffectKind.Callback, null];

    private enum Crash
    {
        // The leader or the follower crashes just before or after a randomly chosen action.
        Anywhere,

        // The same, while every request arrives twice.
        AnywhereWithCopies,

        // Every request arrives twice, and the follower crashes right after its second save. A faulty follower handles the duplicate by
        // removing the entries, saving, and appending them again. The crash then leaves it without entries that it has confirmed.
        AtSecondSave,
    }

    /// <summary>A server that crashes while it appends a command still has everything that it confirmed before the crash (figure 2,
    /// 'updated on stable storage before responding to RPCs').</summary>
    /// <remarks>Only two servers have the command, and the one that doesn't crash is then cut off. Usual bugs: a follower replies before it
    /// saves; a leader sends an entry, or counts its own copy, before it saves; a server saves only the term and the vote; when a request
    /// comes twice, a follower removes the entries, saves, and then appends them again.</remarks>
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
            var mode = CrashModeOf(round);
            using var story = cluster.World.Announce(AnnouncementOf(mode));
            cluster.Isolate(absent);
            await cluster.PassAsync(Waits.InFlight);
            if (mode != Crash.Anywhere)
                cluster.Profile = Networks.TwiceAtOnce; // The duplicate comes within 5 ms, possibly while the original is being saved.

            // CrashAt(kind, n, boundary) plans a crash just before or after the victim's n-th action of that kind from now on. That action
            // may never happen.
            var victim = mode != Crash.AtSecondSave && random.Next(3) == 0 ? leader : follower;
            if (mode == Crash.AtSecondSave)
                victim.CrashAt(EffectKind.Save, 2, Boundary.After);
            else
                victim.CrashAt(
                    CrashKinds[random.Next(CrashKinds.Length)], random.Next(1, 4), random.Next(3) == 0 ? Boundary.Before : Boundary.After);
            await cluster.ProposeToLeadersAsync([leader], random.Next(1, 3));
            // A leader may send the commands only with its next heartbeat, which the README allows to be 200 ms away.
            await cluster.PassUntilAsync(300.Milliseconds(), () => !victim.IsUp);
            // Messages that the victim sent just before its crash still arrive, and may make the leader commit the command.
            await cluster.PassAsync(2.Milliseconds());

            // The absent server never got the command. So if the command was committed, the victim must still have it. If the victim has
            // not crashed, Restart does nothing. ConnectOnly also ends the absent server's isolation.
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
            // Either require a commit, or just wait for a time in which an election may or may not finish.
            if (random.Next(3) == 0)
                await cluster.AgreeAsync([.. cluster.Servers.Where(server => server.IsUp)]);
            else
                await cluster.PassAsync(random.Between(300.Milliseconds(), 900.Milliseconds()));
            await cluster.ProposeToLeadersAsync(random.Next(1, 4));
            // The short wait aims the crash at the middle of the replication. The long wait often lets the commands commit first.
            await cluster.PassAsync(random.Between(TimeSpan.Zero, random.Next(2) == 0 ? 3.Milliseconds() : 150.Milliseconds()));
            cluster.CrashAll();
            await cluster.PassAsync(random.Between(1.Milliseconds(), 100.Milliseconds()));
            // Restart three to five randomly chosen servers.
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
            // The argument is the chance, per thousand messages, of a duplicate and of a long delay.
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
        // Random delays may miss the critical case, so stage it: an old leader's entry arrives after its index has been committed.
        await Demand.OldEntriesRefusedAsync(cluster, withRestart: true);
        // A server that saves nothing could pass so far, so finish with a crash of all servers.
        await Demand.PersistenceAsync(cluster);
    }

    /// <summary>All servers agree on one log while the connected majority (usually just three of five servers) keeps changing, and servers
    /// crash, often in the middle of their work (5.4, 5.5).</summary>
    /// <remarks>Usual bugs: those of <c>Alternating_majorities_agree_on_one_log</c> in part B, and any state that is saved too late or not
    /// at all.</remarks>
    [Scenario(Part = "C", Servers = 5)]
    public async Task Alternating_majorities_that_crash_agree_on_one_log(RaftCluster cluster)
    {
        await cluster.AgreeAsync();
        // Each turn connects another set of servers, may crash or restart some, proposes commands, and waits for up to 1.5 s.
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
            await faults.InjectAsync(cluster.RandomFor(round)); // Injects or repairs a fault, and then lets time pass.
            // RandomFor has one sequence for each key. Key 0 has chosen the mix of faults, and the negative keys keep the number of
            // commands independent of the fault.
            await cluster.ProposeToLeadersAsync(cluster.RandomFor(-round).Next(3));
        }

        cluster.World.Announce("all faults end, and the last late messages arrive");
        cluster.EndFaults();
        await cluster.PassAsync(Waits.LateMessages);
        await cluster.ConvergeAsync();
        await Demand.PersistenceAsync(cluster);
    }

    private static Crash CrashModeOf(int round)
    {
        if (round >= 12)
            return Crash.AtSecondSave;
        return round % 2 == 0 ? Crash.Anywhere : Crash.AnywhereWithCopies;
    }

    private static string AnnouncementOf(Crash mode) => mode switch
    {
        Crash.Anywhere => "two servers get commands; one of them may crash, and then meets only the third server",
        Crash.AnywhereWithCopies => "two servers get commands, and requests arrive twice; one may crash, and then meets only the third",
        _ => "requests arrive twice; a follower crashes if it saves twice, and then meets only the server that was cut off",
    };
}
