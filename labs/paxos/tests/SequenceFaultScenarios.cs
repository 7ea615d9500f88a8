namespace Labs.PaxosLab.Tests;

/// <summary>Part B: many instances, while links and servers fail.</summary>
public sealed class SequenceFaultScenarios
{
    private static readonly EffectKind?[] Kinds = [EffectKind.Reply, EffectKind.Save, EffectKind.Send, null];

    /// <summary>Fifty instances that are started at the same time are all decided although one message in ten is lost in each
    /// direction.</summary>
    /// <remarks>Usual bugs: those of the same scenario without losses; a server that missed a decision never learns it.</remarks>
    [Scenario(Part = "B")]
    public async Task Fifty_concurrent_instances_on_an_unreliable_network(SequenceCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        cluster.Profile = cluster.Unreliable;
        var sequences = cluster.Next(50);
        foreach (var sequence in sequences)
            await cluster.StartAsync(cluster.Servers, sequence);
        foreach (var sequence in sequences)
            await cluster.DecidesAsync(Rules.DecisionAfterFaults, cluster.Servers, sequence, "a decision on an unreliable network");
    }

    /// <summary>If a proposer crashes or is cut off during an instance, later instances are still decided, and the open one is decided when
    /// another server starts it.</summary>
    /// <remarks>Usual bugs: an instance waits for another one; a proposer that can't finish an instance blocks all others on its
    /// server.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public async Task An_unfinished_instance_does_not_delay_others(SequenceCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        for (var round = 0; round < 6; round++)
        {
            var random = cluster.RandomFor(round);
            var servers = cluster.Shuffled(random);
            var hole = cluster.Next();
            if (random.Next(2) == 0)
                cluster.Partition([servers[0], servers[1]], [servers[2], servers[3], servers[4]]);
            else
                servers[0].CrashAt(EffectKind.Send, random.Next(1, 9), Boundary.After);
            await cluster.StartAsync([servers[0]], hole);
            await cluster.PassAsync(5.Milliseconds());
            for (var i = 0; i < 3; i++)
                await cluster.AgreeAsync(random, [servers[2], servers[3], servers[4]]);
            await cluster.StartAsync([servers[3]], hole);
            await cluster.DecidesAsync([servers[3]], hole);
            await cluster.ConvergeAllAsync();
        }
    }

    /// <summary>Instances are decided only where servers are connected with a majority, and all servers learn them when the network is
    /// repaired.</summary>
    /// <remarks>Usual bugs: a proposer gives up; two groups of servers decide without a majority; a proposer takes the promises of one
    /// instance for promises of the next.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public async Task Only_a_majority_decides(SequenceCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        cluster.World.Announce("the proposer of two instances is cut off during the third, and then proposes there, too");
        await MissOneAsync(cluster);
        for (var round = 0; round < 4; round++)
        {
            var random = cluster.RandomFor(round);
            var servers = cluster.Shuffled(random);
            var sequence = cluster.Next();
            cluster.World.Announce("five servers are split into three minorities, and two servers propose");
            cluster.Partition([servers[0], servers[1]], [servers[2], servers[3]], [servers[4]]);
            await cluster.StartAsync([servers[0], servers[2]], sequence);
            await cluster.StaysUndecidedAsync(Durations.NoDecision, sequence);

            cluster.World.Announce("the partition changes: three servers form a majority, and the other two are each alone");
            cluster.Partition([servers[0]], [servers[1], servers[2], servers[3]], [servers[4]]);
            await cluster.DecidesAsync([servers[2]], sequence);
            var later = await cluster.AgreeAsync(random, [servers[1], servers[2], servers[3]]);
            await cluster.StartAsync([servers[4]], later);
            await cluster.PassAsync(50.Milliseconds());
            await cluster.ConvergeAllAsync();
        }
    }

    /// <summary>Each instance gets only one value although one server switches twenty times between two groups that both propose.</summary>
    /// <remarks>Only the group with this server has a majority. Usual bug: the server forgets its promises or accepted values when it
    /// switches.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public Task A_server_that_switches_sides_changes_no_value(SequenceCluster cluster) =>
        SwitchSidesAsync(cluster, cluster.Reliable);

    /// <summary>Each instance gets only one value, as in the previous scenario, on a network that loses and delays messages.</summary>
    [Scenario(Part = "B", Servers = 5)]
    public Task A_server_that_switches_sides_changes_no_value_on_an_unreliable_network(SequenceCluster cluster) =>
        SwitchSidesAsync(cluster, cluster.Unreliable);

    /// <summary>All instances are decided after a time in which the network was split in a new way every tenth of a second.</summary>
    [Scenario(Part = "B", Servers = 5)]
    public Task Every_instance_is_decided_although_partitions_change(SequenceCluster cluster) =>
        RepartitionAsync(cluster, cluster.Reliable);

    /// <summary>All instances are decided after the same splits on a network that loses and delays messages.</summary>
    [Scenario(Part = "B", Servers = 5)]
    public Task Every_instance_is_decided_although_partitions_change_and_messages_are_lost(SequenceCluster cluster) =>
        RepartitionAsync(cluster, cluster.Unreliable);

    /// <summary>All servers agree on every instance while bare majorities take turns, some servers crash, and three instances are always
    /// open.</summary>
    /// <remarks>Usual bugs: those of the same scenario in part A, and any state that two instances share.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public async Task Alternating_majorities_agree_on_every_instance(SequenceCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        var open = cluster.Next(3).ToArray();
        for (var turn = 0; turn < 100; turn++)
        {
            var random = cluster.RandomFor(turn);
            await Rotation.TurnAsync(cluster, random, open[random.Next(3)]);
            if (turn % 8 == 7)
                open[random.Next(3)] = cluster.Next();
        }

        await cluster.ConvergeAllAsync();
    }

    /// <summary>Servers that crash at any effect keep their promises, accepted values and decisions of all instances under way.</summary>
    /// <remarks>Usual bugs: saving one instance overwrites another; a restarted server doesn't load everything that it saved.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.8.0")]
    public async Task Servers_that_crash_at_any_step_keep_every_instance(SequenceCluster cluster)
    {
        cluster.DemandSaves();
        cluster.World.Announce("two proposers share an acceptor, which restarts after its second reply; their phase 2 arrives late");
        // Random crashes hardly ever hit a promise that matters. Part A has checked those of instance 0.
        await DecreeCrashScenarios.CrashAfterAPromiseAsync(cluster, cluster.RandomFor(-1), cluster.Next(2)[1]);
        await cluster.ConvergeAllAsync();
        cluster.World.Announce("servers propose in many instances, while some crash at a random step and restart");
        for (var round = 0; round < 20; round++)
        {
            var random = cluster.RandomFor(round);
            foreach (var victim in cluster.Draw(random, random.Next(1, 3)))
            {
                victim.CrashAt(
                    Kinds[random.Next(Kinds.Length)], random.Next(1, 12), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            }

            foreach (var sequence in cluster.Next(2))
                await cluster.StartAsync(cluster.Draw(random, random.Next(1, 4)), sequence, isNeeded: false);
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 30.Milliseconds()));
            foreach (var server in cluster.Servers)
                server.Node.CancelPlannedCrash();
            cluster.RestartAll();
        }

        await cluster.ConvergeAllAsync();
    }

    /// <summary>All decisions survive when all servers crash together several times.</summary>
    [Scenario(Part = "B", Servers = 5)]
    public async Task Every_instance_survives_crashes_of_all_servers(SequenceCluster cluster)
    {
        cluster.DemandSaves();
        await cluster.PassAsync(10.Milliseconds());
        for (var round = 0; round < 8; round++)
        {
            var random = cluster.RandomFor(round);
            var up = cluster.Draw(random, 3);
            foreach (var server in up)
                server.Restart();
            await cluster.PassAsync(1.Milliseconds());
            foreach (var sequence in cluster.Next(3))
                await cluster.StartAsync(up.Take(random.Next(1, 4)), sequence, isNeeded: false);
            for (var again = 0; again < 3; again++)
                await cluster.StartAsync(up.Take(1), random.Next(3 * (round + 1)), isNeeded: false);
            await cluster.PassAsync(random.Between(TimeSpan.Zero, random.Next(2) == 0 ? 4.Milliseconds() : 60.Milliseconds()));
            cluster.CrashAll();
        }

        await cluster.ConvergeAllAsync();
    }

    /// <summary>All servers know all decisions after a random mix of all faults.</summary>
    [Scenario(Part = "B", Servers = 5)]
    public async Task The_sequence_survives_a_storm(SequenceCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        var faults = cluster.Faults();
        for (var strike = 1; strike <= 40; strike++)
        {
            await faults.InjectAsync(cluster.RandomFor(strike));
            var random = cluster.RandomFor(-strike);
            var newest = strike % 3 == 0 ? cluster.Next() : Math.Max(0, (strike / 3) - random.Next(3));
            await cluster.StartAsync(cluster.Draw(random, random.Next(1, 4)), newest, isNeeded: false);
        }

        await cluster.ConvergeAllAsync();
    }

    // The proposer of the first instances misses the next decision, and proposes in that instance, too. In nearly all designs, the last
    // server has the highest ballots.
    private static async Task MissOneAsync(SequenceCluster cluster)
    {
        var random = cluster.RandomFor(-1);
        var late = cluster.Servers[^1];
        var others = cluster.Except(late);
        for (var i = 0; i < 2; i++)
            await cluster.AgreeAsync(random, [late]);
        cluster.ConnectOnly(others[0], others[1], others[2]);
        var missed = await cluster.AgreeAsync(random, [others[0]]);
        cluster.ConnectOnly(late, others[2], others[3]);
        await cluster.StartAsync([late], missed);
        await cluster.DecidesAsync([late], missed);
        await cluster.ConvergeAllAsync();
    }

    private static async Task SwitchSidesAsync(SequenceCluster cluster, NetworkProfile weather)
    {
        await cluster.PassAsync(10.Milliseconds());
        cluster.Profile = weather;
        for (var turn = 0; turn < 20; turn++)
        {
            var random = cluster.RandomFor(turn);
            var sequence = cluster.Next();
            var (one, other) = (cluster.Servers.Take(2).ToList(), cluster.Servers.Skip(3).ToList());
            var both = cluster.Servers[2];
            cluster.Partition([.. one, both], other);
            await cluster.StartAsync([one[random.Next(2)]], sequence, isNeeded: false);
            await cluster.StartAsync([other[random.Next(2)]], sequence, isNeeded: false);
            await cluster.PassAsync(random.Next(2) == 0
                ? random.Between(TimeSpan.Zero, 3.Milliseconds())
                : random.Between(TimeSpan.Zero, 100.Milliseconds()));
            if (random.Next(3) == 0)
            {
                both.Crash();
                both.Restart();
            }

            cluster.Partition(one, [both, .. other]);
            await cluster.StartAsync([other[random.Next(2)]], sequence, isNeeded: false);
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 50.Milliseconds()));
        }

        await cluster.ConvergeAllAsync();
    }

    private static async Task RepartitionAsync(SequenceCluster cluster, NetworkProfile weather)
    {
        await cluster.PassAsync(10.Milliseconds());
        cluster.Profile = weather;
        for (var turn = 0; turn < 25; turn++)
        {
            var random = cluster.RandomFor(turn);
            var sides = cluster.Servers.GroupBy(_ => random.Next(3)).Select(side => (IReadOnlyList<PaxosServer>)[.. side]).ToArray();
            cluster.Partition(sides);
            foreach (var sequence in cluster.Next(random.Next(0, 3)))
                await cluster.StartAsync(cluster.Draw(random, random.Next(1, 6)), sequence, isNeeded: false);
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 200.Milliseconds()));
        }

        await cluster.ConvergeAllAsync();
    }
}
