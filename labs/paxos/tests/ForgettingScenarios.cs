namespace Labs.PaxosLab.Tests;

/// <summary>Part B: all servers forget an instance, forever, when every service is done with it.</summary>
public sealed class ForgettingScenarios
{
    private enum Absence
    {
        ManyInstances,
        LongTime,
        Brief,
    }

    /// <summary>Min is exactly one more than the lowest Done of all servers.</summary>
    /// <remarks>Usual bugs: a server uses only its own service's Done; Min is the lowest Done, and not one more; a server ignores the Done
    /// in messages from others.</remarks>
    [Scenario(Part = "B", Servers = 6)]
    public async Task Min_rises_when_all_services_are_done(SequenceCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        var random = cluster.RandomFor(0);
        foreach (var server in cluster.Servers)
            Rules.Min.Check(server.Min == 0, $"no server is done with any instance, but Min of {server} is {server.Min} instead of 0");
        for (var round = 0; round < 3; round++)
        {
            var last = 0;
            for (var i = 0; i < 6; i++)
                last = await cluster.AgreeAsync(random, cluster.Servers);
            var min = int.MaxValue;
            foreach (var server in cluster.Servers)
            {
                var done = last - random.Next(4);
                min = Math.Min(min, done + 1);
                await server.DoneAsync(done);
                // Done with an earlier instance changes nothing.
                await server.DoneAsync(done - 2);
            }

            await cluster.GossipAsync();
            await cluster.MinIsAsync(min);
        }
    }

    /// <summary>While one server is cut off or down, the others don't forget instances that it may still need (2015: 'Min cannot
    /// advance').</summary>
    /// <remarks>Usual bugs: the lowest Done ignores a server that has not been heard yet, or can't be heard now; a server keeps only a
    /// limited number of instances.</remarks>
    [Scenario(Part = "B")]
    public async Task Min_waits_for_a_server_that_cannot_be_reached(SequenceCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        Absence[] absences = [Absence.ManyInstances, Absence.LongTime, Absence.Brief];
        foreach (var (round, absence) in absences.Index())
        {
            var random = cluster.RandomFor(round);
            var absent = cluster.Draw(random, 1)[0];
            var others = cluster.Except(absent);
            var min = absent.Min;
            if (random.Next(2) == 0)
                cluster.ConnectOnly([.. others]);
            else
                absent.Crash();

            cluster.World.Announce(StoryOf(absence));
            var last = 0;
            // However many they are, none may be lost.
            for (var i = 0; i < (absence == Absence.ManyInstances ? 120 : 5); i++)
                last = await cluster.AgreeAsync(random, others);
            foreach (var server in others)
                await server.DoneAsync(last);
            // However long the server is away, it may return.
            if (absence == Absence.LongTime)
                await cluster.PassAsync(70.Seconds());
            var newest = last;
            for (var i = 0; i < 4; i++)
                newest = await cluster.AgreeAsync(random, others);
            foreach (var server in others)
            {
                Rules.Min.Check(
                    server.Min == min || cluster.World.IsFaultSuppressed,
                    $"Min of {server} is {server.Min}, but {absent} is not done with instance {min}");
            }

            foreach (var server in others)
                await server.DoneAsync(newest);
            await cluster.ConvergeAllAsync();
            cluster.World.Announce("the server that was away calls Done, too; then each server proposes in a new instance");
            // No instance is left on this server, but it has heard of them.
            await absent.DoneAsync(newest);
            foreach (var server in cluster.Servers)
            {
                Rules.Max.Check(server.Max == newest, $"Max of {server} is {server.Max}, but it has heard of instance {newest}");
            }

            await cluster.GossipAsync();
            await cluster.MinIsAsync(newest + 1);
        }
    }

    /// <summary>The saved state stays small, however many long values are decided and forgotten.</summary>
    /// <remarks>Usual bugs: a server marks instances as forgotten but keeps them; it removes accepted values from memory but not from its
    /// disk; the state grows by a few bytes for each instance.</remarks>
    [Scenario(Part = "B")]
    public async Task Forgotten_instances_free_memory(SequenceCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        var random = cluster.RandomFor(0);
        for (var round = 0; round < 5; round++)
        {
            var last = 0;
            // Not even the numbers of forgotten instances may be left.
            for (var i = 0; i < 40; i++)
                await cluster.AgreeAsync(random, cluster.Servers);
            for (var i = 0; i < 6; i++)
            {
                last = cluster.Next();
                await cluster.Draw(random, 1)[0].StartAsync(last, cluster.NextValue(letters: 2000));
                await cluster.DecidesAsync(cluster.Servers, last);
            }

            await cluster.ForgetAsync(last);
            // A server may remove the instances a moment later.
            await cluster.PassAsync(1.Seconds());
            cluster.CheckMemory();
        }
    }

    /// <summary>Starting a forgotten instance again does nothing, and sends no messages.</summary>
    /// <remarks>Usual bugs: Start doesn't check Min; a message about a forgotten instance creates it again; a proposer doesn't notice that
    /// its instance was forgotten.</remarks>
    [Scenario(Part = "B")]
    public async Task A_forgotten_instance_does_not_start_again(SequenceCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        cluster.World.Announce("a server proposes in fifty instances while it can reach no other");
        // The first server still proposes in these instances when they are forgotten.
        cluster.ConnectOnly();
        foreach (var open in cluster.Next(50))
            await cluster.StartAsync([cluster.Servers[0]], open);
        await cluster.PassAsync(1.Seconds());
        cluster.EndFaults();
        for (var round = 0; round < 4; round++)
        {
            cluster.World.Announce("all servers are connected, agree on eight instances, call Done, and propose in new ones");
            var random = cluster.RandomFor(round);
            var last = 0;
            for (var i = 0; i < 8; i++)
                last = await cluster.AgreeAsync(random, cluster.Servers);
            await cluster.ForgetAsync(last);
            await cluster.PassAsync(1.Seconds());
            cluster.World.Announce("all servers get a call of Start for eight instances that they have forgotten");
            var before = cluster.Network.Calls;
            for (var sequence = last - 7; sequence <= last; sequence++)
            {
                foreach (var server in cluster.Servers)
                    await server.StartAsync(sequence, cluster.NextValue(letters: 2000));
            }

            await cluster.PassAsync(100.Milliseconds());
            Rules.FinishedInstanceCalls.Check(
                cluster.World, cluster.Network.Calls - before, "calls for forgotten instances", cluster.DescribeForgetting());
            cluster.CheckMemory();
        }
    }

    /// <summary>When servers crash around a call of Done, or around a message that reports one, Min never goes back, forgotten instances
    /// stay forgotten, and the others are still there.</summary>
    /// <remarks>Usual bugs: a server doesn't save Done, or saves only its own, or only Min; it saves Done before the state that belongs to
    /// it.</remarks>
    [Scenario(Part = "B")]
    public async Task Forgotten_instances_stay_forgotten_after_restarts(SequenceCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        for (var round = 0; round < 4; round++)
        {
            var random = cluster.RandomFor(round);
            cluster.World.Announce("all servers call Done, the last just before it replies to a proposer, which then restarts");
            await CrashAfterTheLastAnswerAsync(cluster, cluster.Shuffled(random), random);
            cluster.World.Announce("the servers agree on four instances, call Done and propose again; then some or all crash");
            var last = 0;
            for (var i = 0; i < 4; i++)
                last = await cluster.AgreeAsync(random, cluster.Servers);
            foreach (var server in cluster.Draw(random, random.Next(0, 3)))
                server.CrashAt(EffectKind.Save, random.Next(1, 6), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            foreach (var server in cluster.Servers)
                await server.DoneAsync(last - random.Next(2));
            foreach (var server in cluster.Servers)
                await cluster.StartAsync([server], cluster.Next(), isNeeded: false);
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 20.Milliseconds()));
            foreach (var server in random.Next(2) == 0 ? cluster.Servers : cluster.Draw(random, 1))
                server.Crash();

            await cluster.PassAsync(10.Milliseconds());
            cluster.World.Announce("servers that crashed around a call of Done restart, and old instances are started again");
            cluster.RestartAll();
            await cluster.PassAsync(1.Milliseconds());
            for (var sequence = Math.Max(0, last - 6); sequence <= last; sequence++)
                await cluster.StartAsync(cluster.Draw(random, 1), sequence, isNeeded: false);
            await cluster.ConvergeAllAsync();
            cluster.World.Announce("after the restarts, all servers call Done again, and propose in new instances");
            // A crash may have come before Done was saved, so the services repeat it.
            await cluster.ForgetAsync(last);
        }

        cluster.World.Announce("after one more instance, two servers call Done; then all restart, and the third calls Done");
        await cluster.ForgetAsync(await cluster.AgreeAsync(cluster.RandomFor(4), cluster.Servers), restarts: true);
    }

    /// <summary>Servers forget instances correctly although messages are lost, late or duplicated, and some of them are about forgotten
    /// instances.</summary>
    /// <remarks>Usual bugs: a late message creates a forgotten instance again; an old message sets Min back.</remarks>
    [Scenario(Part = "B")]
    public async Task Instances_are_forgotten_on_an_unreliable_network(SequenceCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        var random = cluster.RandomFor(0);
        cluster.Profile = random.Next(2) == 0
            ? cluster.Unreliable.WithLongReordering()
            : cluster.Unreliable.WithDuplicatesAndLateMessages(300);
        var last = 0;
        for (var i = 0; i < 25; i++)
        {
            last = cluster.Next();
            foreach (var server in cluster.Draw(random, random.Next(1, 4)))
                await server.StartAsync(last, cluster.NextValue(letters: 1000), isNeeded: false);
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 150.Milliseconds()));
            foreach (var server in cluster.Servers)
            {
                // A service is done with all instances whose results it knows without a gap.
                var done = Enumerable.Range(0, last + 1)
                    .TakeWhile(sequence => server.Status(sequence) is { Fate: not Fate.Pending })
                    .LastOrDefault(-1);
                if (done >= 0 && random.Next(2) == 0)
                    await server.DoneAsync(done);
            }
        }

        await cluster.ConvergeAllAsync();
        await cluster.ForgetAsync(last);
        await cluster.PassAsync(Durations.LateMessages);
        cluster.CheckMemory();
    }

    private static string StoryOf(Absence absence) => absence switch
    {
        Absence.ManyInstances => "one server is away while the others agree on over a hundred instances, and call Done",
        Absence.LongTime => "one server is away for over a minute, while the others agree on instances, and call Done",
        _ => "one server is away while the others agree on a few instances, and call Done",
    };

    // A proposer learns the last Done from the last reply that it gets, and then has no other reason to save.
    private static async Task CrashAfterTheLastAnswerAsync(SequenceCluster cluster, PaxosServer[] servers, Random random)
    {
        var last = await cluster.AgreeAsync(random, cluster.Servers);
        await servers[0].DoneAsync(last);
        await servers[1].DoneAsync(last);
        cluster.Network.SetLatency(servers[0].Node, servers[2].Node, 3.Milliseconds(), 3.Milliseconds());
        var sequence = cluster.Next();
        await cluster.StartAsync([servers[0]], sequence);
        await cluster.DecidesAsync([servers[0]], sequence);
        await servers[2].DoneAsync(last);
        await cluster.PassAsync(20.Milliseconds());
        servers[0].Crash();
        cluster.EndFaults();
        await cluster.PassAsync(5.Milliseconds());
    }
}
