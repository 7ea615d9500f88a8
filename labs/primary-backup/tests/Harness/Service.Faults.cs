namespace Labs.PrimaryBackupLab.Tests;

/// <content>
/// <para>Injects random faults without destroying the only copy of the data. Servers have no disk, and only two have the data: the primary
/// and the backup, which a view service names in its current <i>view</i>. Suppose that the primary crashes while the backup's pings are
/// lost. The view service may drop the backup first, and then even a correct service stops for good.</para>
/// <para>So a long scenario keeps server crashes apart from all other faults, by repeating these steps:</para>
/// <list type="number">
/// <item><see cref="CrashOneAsync"/> crashes a server on a healthy network, and waits until the view service has dropped it.</item>
/// <item>The injector from <see cref="Faults"/> causes other faults, which pile up.</item>
/// <item>The cluster's <c>EndFaults</c> undoes them all, and restarts the crashed server.</item>
/// </list>
/// </content>
public sealed partial class Service
{
    /// <summary>Creates an injector for a random mix of network faults, pauses, clock drift and client crashes.</summary>
    /// <remarks>Each call of the injector causes one fault or repair, and never crashes a server. The service needs a client besides the
    /// <see cref="Operator"/>, because only the other clients are crashed.</remarks>
    public FaultInjector Faults()
    {
        // Every trial can heal cut and slow links, and uses a random subset of the kinds of fault. CutOneWay is listed twice to make it
        // more likely. The subset is drawn in the order of the list, so editing the list changes the trials of existing seeds.
        return new FaultInjector(
            Cluster,
            Cluster.RandomFor(0),
            always: [_ => Cluster.Network.Heal()],
            kinds:
            [
                CutOffSome, CutOneWay, CutOneWay, random => RandomServerOrViewService(random).PauseOrResume(),
                DriftClocks, SlowDown, ChangeNetwork, CrashOrRestartClient
            ]);

        void CutOffSome(Random random)
        {
            foreach (var server in Servers.Where(_ => random.Next(3) == 0))
                Cluster.Network.Isolate(server);
        }

        void CutOneWay(Random random)
        {
            var (from, to) = (RandomServerOrViewService(random), RandomServerOrViewService(random));
            if (from != to)
                Cluster.Network.Cut(from, to);
        }

        void DriftClocks(Random random)
        {
            // The drift is in parts per million, so up to 5 % either way.
            foreach (var node in Servers.Append(ViewService))
                node.SetClockDrift(random.Next(-50_000, 50_001));
        }

        void SlowDown(Random random)
        {
            var minLatency = random.Between(0.Milliseconds(), 300.Milliseconds());
            var (from, to) = (RandomServerOrViewService(random), RandomServerOrViewService(random));
            if (from != to)
                Cluster.Network.SetLatency(from, to, minLatency, minLatency + random.Between(0.Milliseconds(), 300.Milliseconds()));
        }

        // Unreliable loses one message in ten. LabrpcSilent (after labrpc, the network of MIT's labs) does too, but a caller learns of the
        // loss only when its call times out.
        void ChangeNetwork(Random random) => Cluster.Profile = random.Next(4) switch
        {
            0 => Cluster.Reliable,
            1 => Cluster.Unreliable,
            2 => NetworkProfile.LabrpcSilent,
            _ => Networks.TwiceAndLate,
        };

        void CrashOrRestartClient(Random random)
        {
            // Spare client 0, the Operator, through which the harness sends its own operations.
            var client = Clients[random.Next(1, Clients.Count)];
            if (client.IsUp)
                client.Crash();
            else
                client.Restart();
        }

        // All are equally likely: a choice of 0 is the view service, and a choice of n is the nth server.
        SimulatedNode RandomServerOrViewService(Random random) =>
            random.Next(Servers.Count + 1) is > 0 and var choice ? Servers[choice - 1] : ViewService;
    }

    /// <summary>Waits until the primary and the backup both have the data, crashes one of them, and waits until it has left the
    /// view.</summary>
    /// <remarks>Call this only while there are no other faults. The crash comes either at once or in the middle of the server's work, at
    /// one of its next few <i>effects</i>, such as sending a message. If the server has too few effects meanwhile, it doesn't
    /// crash.</remarks>
    public async Task CrashOneAsync(Random random)
    {
        var view = await SettleAsync();
        var victim = Node(random.Next(2) == 0 ? view.Primary : view.Backup);
        // CrashAtEffect only plans the crash, just before or after the nth effect from now.
        if (random.Next(2) == 0)
            victim.Crash();
        else
            _ = victim.CrashAtEffect(kind: null, ordinal: random.Next(1, 6), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
        await Cluster.PassAsync(random.Between(200.Milliseconds(), 2.Seconds()));
        // A planned crash that has not happened yet must not happen later, amid other faults.
        victim.CancelPlannedCrash();
        if (victim.IsUp)
            return;
        var victimId = view.Primary is { } primary && Node(primary) == victim ? view.Primary : view.Backup;
        await RemovedAsync(victimId);
    }

    /// <summary>Waits until a crashed server has left the view. Only then may the network lose or delay pings.</summary>
    /// <remarks>Otherwise the surviving server's pings could go missing, and the view service could remove the survivor first. The survivor
    /// has the only copy of the data, so even a correct service would stop for good. The wait has a long limit, because delayed pings can
    /// make the crashed server look alive.</remarks>
    internal Task<View> RemovedAsync(ServerId? dead) =>
        ViewAsync("a view without the server that crashed", now => now.Primary != dead && now.Backup != dead, within: Durations.LateView);
}
