namespace Labs.PaxosLab.Tests;

/// <summary>Tests that a group of Paxos servers agrees on a whole sequence of values while links and servers fail (part B).</summary>
/// <remarks>
/// <para>Each value is chosen in its own <i>instance</i> of Paxos, whose number is <c>sequence</c>. Trouble in one instance must neither
/// block nor corrupt another. A typical scenario goes like this:</para>
/// <list type="number">
/// <item>It lets 10 ms pass, so that the servers have booted before the first fault.</item>
/// <item>In each round, it injects faults, takes new instance numbers (<c>Next</c>), and lets servers propose there
/// (<c>StartAsync</c>).</item>
/// <item>It ends with <c>ConvergeAllAsync</c>: all faults end, servers propose wherever they lack a decision, and all must learn all
/// decisions in time.</item>
/// </list>
/// <para>The main assertion is implicit: after every event, the cluster checks that no instance gets two values.</para>
/// <para>A failed trial is simplified by leaving out faults and proposals, so pass <c>isNeeded: false</c> only for a proposal that no check
/// relies on. Each round takes its random numbers from <c>RandomFor(round)</c>, so that a change in one round doesn't shift those of the
/// others; negative keys give further sequences.</para>
/// </remarks>
public sealed class SequenceFaultScenarios
{
    // The effects (actions of a server) at which a crash can be scheduled; null means any kind.
    private static readonly EffectKind?[] Kinds = [EffectKind.Reply, EffectKind.Save, EffectKind.Send, null];

    /// <summary>Fifty instances that are started at the same time are all decided although one message in ten is lost in each
    /// direction.</summary>
    /// <remarks>Usual bugs: those of <c>Fifty_concurrent_instances_are_all_decided</c>; a server that missed a decision never learns
    /// it.</remarks>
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
            var unfinished = cluster.Next();
            // The proposer, servers[0], is either in a minority or crashes after one of its next eight requests. Eight covers both phases
            // of a ballot, with four other servers.
            if (random.Next(2) == 0)
                cluster.Partition([servers[0], servers[1]], [servers[2], servers[3], servers[4]]);
            else
                servers[0].CrashAt(EffectKind.Send, random.Next(1, 9), Boundary.After);
            await cluster.StartAsync([servers[0]], unfinished);
            await cluster.PassAsync(5.Milliseconds());
            // The last three servers decide later instances first, and then fill the gap. AgreeAsync lets one of them propose in a new
            // instance, and waits until all three know the decision.
            for (var i = 0; i < 3; i++)
                await cluster.AgreeAsync(random, [servers[2], servers[3], servers[4]]);
            await cluster.StartAsync([servers[3]], unfinished);
            await cluster.DecidesAsync([servers[3]], unfinished);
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
        await ProposeInMissedInstanceAsync(cluster);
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
            // servers[2] must still be retrying its proposal, and now has a majority.
            await cluster.DecidesAsync([servers[2]], sequence);
            var later = await cluster.AgreeAsync(random, [servers[1], servers[2], servers[3]]);
            // An isolated server proposes in an instance that is already decided. It must end up with the same value.
            await cluster.StartAsync([servers[4]], later);
            await cluster.PassAsync(50.Milliseconds());
            await cluster.ConvergeAllAsync();
        }
    }

    /// <summary>Each instance gets only one value although one server switches twenty times between two groups that both propose.</summary>
    /// <remarks>Only the group that currently includes this server has a majority. Usual bug: the server, which sometimes restarts as it
    /// switches, forgets its promises or accepted values.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public Task A_server_that_switches_sides_changes_no_value(SequenceCluster cluster) =>
        SwitchSidesAsync(cluster, cluster.Reliable);

    /// <summary>Each instance gets only one value, as in the previous scenario, on a network that loses and delays messages.</summary>
    [Scenario(Part = "B", Servers = 5)]
    public Task A_server_that_switches_sides_changes_no_value_on_an_unreliable_network(SequenceCluster cluster) =>
        SwitchSidesAsync(cluster, cluster.Unreliable);

    /// <summary>All instances are decided after a period in which the network was repartitioned about every tenth of a second.</summary>
    [Scenario(Part = "B", Servers = 5)]
    public Task Every_instance_is_decided_although_partitions_change(SequenceCluster cluster) =>
        RepartitionAsync(cluster, cluster.Reliable);

    /// <summary>All instances are decided after frequent repartitions, as in the previous scenario, on a network that loses and delays
    /// messages.</summary>
    [Scenario(Part = "B", Servers = 5)]
    public Task Every_instance_is_decided_although_partitions_change_and_messages_are_lost(SequenceCluster cluster) =>
        RepartitionAsync(cluster, cluster.Unreliable);

    /// <summary>All servers agree on every instance while bare majorities take turns, some servers crash, and three instances are always
    /// open.</summary>
    /// <remarks>Usual bugs: those of <c>Alternating_majorities_choose_one_value</c> in part A, and any state that two instances
    /// share.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public async Task Alternating_majorities_agree_on_every_instance(SequenceCluster cluster)
    {
        await cluster.PassAsync(10.Milliseconds());
        var open = cluster.Next(3).ToArray();
        for (var round = 0; round < 100; round++)
        {
            var random = cluster.RandomFor(round);
            // Connect a random bare majority, crash some of its servers, and propose in one of the three instances.
            await Rotation.TurnAsync(cluster, random, open[random.Next(3)]);
            // Now and then, replace one of the three, which may be decided by now, with a new instance.
            if (round % 8 == 7)
                open[random.Next(3)] = cluster.Next();
        }

        await cluster.ConvergeAllAsync();
    }

    /// <summary>Servers that crash at any effect keep their promises, accepted values and decisions of all instances under way.</summary>
    /// <remarks>Usual bugs: saving one instance overwrites another; a restarted server doesn't load everything that it saved.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.8.0")]
    public async Task Servers_that_crash_at_any_step_keep_every_instance(SequenceCluster cluster)
    {
        // Also check that a majority has saved something to disk before each decision.
        cluster.DemandSaves();
        cluster.World.Announce("two proposers share an acceptor, which restarts after its second reply; their phase 2 arrives late");
        // Random crashes hardly ever hit a promise that matters, so script such a crash first: an acceptor that forgets its promise lets
        // two values be chosen. Next(2) allocates instances 0 and 1, and the helper gets instance 1, because part A has already covered
        // instance 0.
        await DecreeCrashScenarios.CrashAfterAPromiseAsync(cluster, cluster.RandomFor(-1), sequence: cluster.Next(2)[1]);
        await cluster.ConvergeAllAsync();
        cluster.World.Announce("servers propose in many instances, while some crash at a random step and restart");
        for (var round = 0; round < 20; round++)
        {
            var random = cluster.RandomFor(round);
            foreach (var victim in cluster.Draw(random, count: random.Next(1, 3)))
            {
                // Schedule a crash just before or after one of the victim's next eleven effects of a random kind.
                victim.CrashAt(
                    Kinds[random.Next(Kinds.Length)], random.Next(1, 12), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            }

            foreach (var sequence in cluster.Next(2))
                await cluster.StartAsync(cluster.Draw(random, count: random.Next(1, 4)), sequence, isNeeded: false);
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 30.Milliseconds()));
            // A victim may not have reached its effect. Its crash must not carry over into the next round.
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
            // After the first crash, only this majority runs. The wait below lets it boot.
            var up = cluster.Draw(random, count: 3);
            foreach (var server in up)
                server.Restart();
            await cluster.PassAsync(1.Milliseconds());
            foreach (var sequence in cluster.Next(3))
                await cluster.StartAsync(up.Take(random.Next(1, 4)), sequence, isNeeded: false);
            // Also propose new values in random instances of this and earlier rounds, whose decisions must not change.
            for (var again = 0; again < 3; again++)
                await cluster.StartAsync(up.Take(1), random.Next(3 * (round + 1)), isNeeded: false);
            // An undisturbed ballot takes up to 2 ms, so the short wait often interrupts one, and the long wait usually lets it finish.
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
        // Faults picks this trial's kinds of fault. InjectAsync injects one fault or repair, and lets up to 400 ms pass.
        var faults = cluster.Faults();
        for (var fault = 1; fault <= 40; fault++)
        {
            await faults.InjectAsync(cluster.RandomFor(fault));
            var random = cluster.RandomFor(-fault);
            // Proposals should compete, so they stay within a window that moves up by one at every third fault. For example, fault 9
            // allocates instance 2. Faults 10 and 11 each pick one of the instances 1 to 3, and fault 12 allocates instance 3.
            var sequence = fault % 3 == 0 ? cluster.Next() : Math.Max(0, (fault / 3) - random.Next(3));
            await cluster.StartAsync(cluster.Draw(random, count: random.Next(1, 4)), sequence, isNeeded: false);
        }

        await cluster.ConvergeAllAsync();
    }

    // Tests that promises for earlier instances don't let a proposer overwrite a later one:
    // 1. The proposer gets two instances decided. It is the last server, because that has the highest ballots in nearly all designs.
    // 2. The proposer is cut off, and three other servers decide a third instance.
    // 3. The proposer joins a majority in which only others[2] can have voted for that value, and proposes in the third instance too.
    private static async Task ProposeInMissedInstanceAsync(SequenceCluster cluster)
    {
        var random = cluster.RandomFor(-1);
        var proposer = cluster.Servers[^1];
        var others = cluster.Except(proposer);
        for (var i = 0; i < 2; i++)
            await cluster.AgreeAsync(random, [proposer]);
        cluster.ConnectOnly(others[0], others[1], others[2]);
        var missed = await cluster.AgreeAsync(random, [others[0]]);
        cluster.ConnectOnly(proposer, others[2], others[3]);
        await cluster.StartAsync([proposer], missed);
        await cluster.DecidesAsync([proposer], missed);
        await cluster.ConvergeAllAsync();
    }

    private static async Task SwitchSidesAsync(SequenceCluster cluster, NetworkProfile profile)
    {
        await cluster.PassAsync(10.Milliseconds());
        cluster.Profile = profile;
        for (var round = 0; round < 20; round++)
        {
            var random = cluster.RandomFor(round);
            var sequence = cluster.Next();
            var (left, right) = (cluster.Servers.Take(2).ToList(), cluster.Servers.Skip(3).ToList());
            var switcher = cluster.Servers[2];
            // Both sides propose, but only the left side has a majority. A short wait tends to interrupt its ballot.
            cluster.Partition([.. left, switcher], right);
            await cluster.StartAsync([left[random.Next(2)]], sequence, isNeeded: false);
            await cluster.StartAsync([right[random.Next(2)]], sequence, isNeeded: false);
            await cluster.PassAsync(random.Next(2) == 0
                ? random.Between(TimeSpan.Zero, 3.Milliseconds())
                : random.Between(TimeSpan.Zero, 100.Milliseconds()));
            if (random.Next(3) == 0)
            {
                switcher.Crash();
                switcher.Restart();
            }

            // Now the right side has the majority, and can learn only from the switcher what the left side may have chosen.
            cluster.Partition(left, [switcher, .. right]);
            await cluster.StartAsync([right[random.Next(2)]], sequence, isNeeded: false);
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 50.Milliseconds()));
        }

        await cluster.ConvergeAllAsync();
    }

    private static async Task RepartitionAsync(SequenceCluster cluster, NetworkProfile profile)
    {
        await cluster.PassAsync(10.Milliseconds());
        cluster.Profile = profile;
        for (var round = 0; round < 25; round++)
        {
            var random = cluster.RandomFor(round);
            // Put each server on one of up to three sides, so there may be no majority at all.
            var sides = cluster.Servers.GroupBy(_ => random.Next(3)).Select(side => (IReadOnlyList<PaxosServer>)[.. side]).ToArray();
            cluster.Partition(sides);
            foreach (var sequence in cluster.Next(random.Next(0, 3)))
                await cluster.StartAsync(cluster.Draw(random, count: random.Next(1, 6)), sequence, isNeeded: false);
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 200.Milliseconds()));
        }

        await cluster.ConvergeAllAsync();
    }
}
