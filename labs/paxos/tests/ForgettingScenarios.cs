namespace Labs.PaxosLab.Tests;

/// <summary>Tests that Paxos servers discard old decisions, permanently, once nobody needs them, and never earlier (part B).</summary>
/// <remarks>
/// <para>An <i>instance</i> is one numbered Paxos decision. The scenario plays each server's service, which calls <c>Done(n)</c> when it no
/// longer needs the instances up to n. A server's <c>Min</c> is the first instance that it has not forgotten. With three servers (the
/// default), a typical round goes like this:</para>
/// <list type="number">
/// <item>The servers decide instances 0 to 9, one with each call of <c>AgreeAsync</c>.</item>
/// <item>The services call Done with 5, 7 and 9. Min may still be 0, because these values may wait for ordinary Paxos messages.</item>
/// <item>Each server proposes in a new instance, only to cause such messages (<c>GossipAsync</c>).</item>
/// <item>Min must now become 6 everywhere, one more than the lowest Done (<c>MinIsAsync</c>).</item>
/// </list>
/// <para><c>ForgetAsync(n)</c> does steps 2 to 4 with the same n for all servers. After every event, the cluster also checks that Min never
/// decreases or passes an instance that a service needs, and that no instance gets two values.</para>
/// <para>Never expect Min to rise without step 3, or correct solutions fail.</para>
/// </remarks>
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
        var random = cluster.RandomFor(round: 0);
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

    /// <summary>While one server is cut off or down, the others don't forget instances that it may still need.</summary>
    /// <remarks>MIT's lab of 2015 puts this as 'Min cannot advance'. Usual bugs: the lowest Done ignores a server that has not been heard
    /// from yet, or can't be reached now; a server keeps only a limited number of instances.</remarks>
    [Scenario(Part = "B")]
    public async Task Min_waits_for_a_server_that_cannot_be_reached(SequenceCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        Absence[] absences = [Absence.ManyInstances, Absence.LongTime, Absence.Brief];
        foreach (var (round, absence) in absences.Index())
        {
            var random = cluster.RandomFor(round);
            var absent = cluster.Draw(random, count: 1)[0];
            var others = cluster.Except(absent);
            // The absent server won't call Done while it is away, so Min must stay at this value.
            var min = absent.Min;
            if (random.Next(2) == 0)
                cluster.ConnectOnly([.. others]);
            else
                absent.Crash();

            cluster.World.Announce(Describe(absence));
            var lastBeforeDone = 0;
            // The others must keep every instance that the absent server misses. The large number exposes a cap on the kept instances.
            for (var i = 0; i < (absence == Absence.ManyInstances ? 120 : 5); i++)
                lastBeforeDone = await cluster.AgreeAsync(random, others);
            foreach (var server in others)
                await server.DoneAsync(lastBeforeDone);
            // The long wait exposes servers that give up on the absent one after a timeout.
            if (absence == Absence.LongTime)
                await cluster.PassAsync(70.Seconds());
            // More instances spread the Done values among the connected servers. Min must still not move.
            var newest = lastBeforeDone;
            for (var i = 0; i < 4; i++)
                newest = await cluster.AgreeAsync(random, others);
            foreach (var server in others)
            {
                Rules.Min.Check(
                    // Shrinking (minimizing) a failed trial may have suppressed the fault, and then the server was never absent.
                    server.Min == min || cluster.World.IsFaultSuppressed,
                    $"Min of {server} is {server.Min}, but {absent} is not done with instance {min}");
            }

            foreach (var server in others)
                await server.DoneAsync(newest);
            // End the fault, and make the returned server learn all the decisions that it has missed.
            await cluster.ConvergeAllAsync();
            cluster.World.Announce("the server that was away calls Done, too; then each server proposes in a new instance");
            // This last Done lets the returned server forget every instance. Max, the highest instance heard of, must still count them.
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
        var random = cluster.RandomFor(round: 0);
        for (var round = 0; round < 5; round++)
        {
            var last = 0;
            // Many short values expose a leak of a few bytes per instance, such as the instance's number.
            for (var i = 0; i < 40; i++)
                await cluster.AgreeAsync(random, cluster.Servers);
            // A long value is larger than Rules.SavedState allows, so keeping even one of them fails the check.
            for (var i = 0; i < 6; i++)
            {
                last = cluster.Next();
                await cluster.Draw(random, count: 1)[0].StartAsync(last, cluster.NextValue(letters: 2000));
                await cluster.DecidesAsync(cluster.Servers, last);
            }

            await cluster.ForgetAsync(last);
            // CheckMemory fails if a server's saved state exceeds Rules.SavedState. That rule allows a second for removing the instances.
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
        // With no servers listed, this cuts every link between servers, so the first server's proposals keep failing. It may still be
        // retrying when the instances are forgotten.
        cluster.ConnectOnly();
        foreach (var open in cluster.Next(count: 50))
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
            var callsBefore = cluster.Network.Calls;
            for (var sequence = last - 7; sequence <= last; sequence++)
            {
                foreach (var server in cluster.Servers)
                    await server.StartAsync(sequence, cluster.NextValue(letters: 2000));
            }

            // The README states the budget of calls for these 100 ms.
            await cluster.PassAsync(100.Milliseconds());
            Rules.FinishedInstanceCalls.Check(
                cluster.World, cluster.Network.Calls - callsBefore, "calls for forgotten instances", cluster.DescribeForgetting());
            cluster.CheckMemory();
        }
    }

    /// <summary>When servers crash around a call of Done, or around a message that reports one, Min never goes back, forgotten instances
    /// stay forgotten, and the others are still there.</summary>
    /// <remarks>Usual bugs: a server saves no Done values, only its own Done, or only Min; a server raises Min before it has saved the Done
    /// values that allow it.</remarks>
    [Scenario(Part = "B")]
    public async Task Forgotten_instances_stay_forgotten_after_restarts(SequenceCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        for (var round = 0; round < 4; round++)
        {
            var random = cluster.RandomFor(round);
            cluster.World.Announce("all servers call Done, the last just before it replies to a proposer, which then restarts");
            await CrashAfterLearningLastDoneAsync(cluster, cluster.Shuffled(random), random);
            cluster.World.Announce("the servers agree on four instances, call Done and propose again; then some or all crash");
            var last = 0;
            for (var i = 0; i < 4; i++)
                last = await cluster.AgreeAsync(random, cluster.Servers);
            // Up to two servers are set to crash just before or after one of their next five saves, while Done is called and spread.
            foreach (var server in cluster.Draw(random, random.Next(0, 3)))
                server.CrashAt(EffectKind.Save, random.Next(1, 6), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            foreach (var server in cluster.Servers)
                await server.DoneAsync(last - random.Next(2));
            // Spread the Done values. No check relies on these proposals (isNeeded), so shrinking a failed trial may drop them.
            foreach (var server in cluster.Servers)
                await cluster.StartAsync([server], cluster.Next(), isNeeded: false);
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 20.Milliseconds()));
            foreach (var server in random.Next(2) == 0 ? cluster.Servers : cluster.Draw(random, count: 1))
                server.Crash();

            await cluster.PassAsync(10.Milliseconds());
            cluster.World.Announce("servers that crashed around a call of Done restart, and old instances are started again");
            cluster.RestartAll();
            await cluster.PassAsync(1.Milliseconds());
            // Propose new values in the latest instances, of which some may be forgotten. None of them may get a second value.
            for (var sequence = Math.Max(0, last - 6); sequence <= last; sequence++)
                await cluster.StartAsync(cluster.Draw(random, count: 1), sequence, isNeeded: false);
            await cluster.ConvergeAllAsync();
            cluster.World.Announce("after the restarts, all servers call Done again, and propose in new instances");
            // A crash may have come before Done was saved, so the services repeat it.
            await cluster.ForgetAsync(last);
        }

        cluster.World.Announce("after one more instance, two servers call Done; then all restart, and the third calls Done");
        // All servers restart before the last of them calls Done. The others don't repeat Done, so Min rises only if their calls were
        // saved.
        await cluster.ForgetAsync(await cluster.AgreeAsync(cluster.RandomFor(round: 4), cluster.Servers), restarts: true);
    }

    /// <summary>Servers forget instances correctly although messages are lost, late or duplicated, and some of them are about forgotten
    /// instances.</summary>
    /// <remarks>Usual bugs: a late message creates a forgotten instance again; an old message sets Min back.</remarks>
    [Scenario(Part = "B")]
    public async Task Instances_are_forgotten_on_an_unreliable_network(SequenceCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        var random = cluster.RandomFor(round: 0);
        // Besides losing messages, either delay most replies by up to 2.2 s, or duplicate and delay messages with a chance of 300 in 1,000.
        cluster.Profile = random.Next(2) == 0
            ? cluster.Unreliable.WithLongReordering()
            : cluster.Unreliable.WithDuplicatesAndLateMessages(perMille: 300);
        var last = 0;
        for (var i = 0; i < 25; i++)
        {
            last = cluster.Next();
            foreach (var server in cluster.Draw(random, random.Next(1, 4)))
                await server.StartAsync(last, cluster.NextValue(letters: 1000), isNeeded: false);
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 150.Milliseconds()));
            foreach (var server in cluster.Servers)
            {
                // Like a real service, call Done only for the gapless prefix of instances that this server has decided or forgotten. -1
                // means that the prefix is empty.
                var done = Enumerable.Range(0, last + 1)
                    .TakeWhile(sequence => server.Status(sequence) is { Fate: not Fate.Pending })
                    .LastOrDefault(-1);
                if (done >= 0 && random.Next(2) == 0)
                    await server.DoneAsync(done);
            }
        }

        await cluster.ConvergeAllAsync();
        await cluster.ForgetAsync(last);
        // Let the last delayed messages arrive. They must not bring a forgotten instance back.
        await cluster.PassAsync(Durations.LateMessages);
        cluster.CheckMemory();
    }

    private static string Describe(Absence absence) => absence switch
    {
        Absence.ManyInstances => "one server is away while the others agree on over a hundred instances, and call Done",
        Absence.LongTime => "one server is away for over a minute, while the others agree on instances, and call Done",
        _ => "one server is away while the others agree on a few instances, and call Done",
    };

    // Tests that a raised Min survives a crash even if nothing else causes a save. The proposer, servers[0], learns the last missing Done
    // from a reply that arrives after the decision, and then crashes.
    private static async Task CrashAfterLearningLastDoneAsync(SequenceCluster cluster, PaxosServer[] servers, Random random)
    {
        var last = await cluster.AgreeAsync(random, cluster.Servers);
        await servers[0].DoneAsync(last);
        await servers[1].DoneAsync(last);
        // The proposer decides with servers[1], in two round trips of at most 1 ms each. Its requests to servers[2] must take longer.
        cluster.Network.SetLatency(servers[0].Node, servers[2].Node, 3.Milliseconds(), 3.Milliseconds());
        var sequence = cluster.Next();
        await cluster.StartAsync([servers[0]], sequence);
        await cluster.DecidesAsync([servers[0]], sequence);
        // The replies to those requests now carry the last Done. The wait lets them arrive.
        await servers[2].DoneAsync(last);
        await cluster.PassAsync(20.Milliseconds());
        servers[0].Crash();
        // EndFaults restarts the proposer. The cluster's own check then fails if its Min has gone back.
        cluster.EndFaults();
        await cluster.PassAsync(5.Milliseconds());
    }
}
