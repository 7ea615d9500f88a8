namespace Labs.PrimaryBackupLab.Tests;

/// <content>Random faults for long scenarios. Only the two servers in the current <i>view</i>, the primary and its backup, have the data,
/// and the view service drops a server whose pings stop. Servers have no disk, so a crash at the wrong moment destroys the only copy of the
/// data, and stops even a correct service for good. Server crashes are therefore kept apart from all other faults.</content>
public sealed partial class Service
{
    /// <summary>Creates an injector for a random mix of network faults, pauses, clock drift and client crashes.</summary>
    /// <remarks>Each call of the injector runs one action of the mix. A fault lasts until a later action happens to undo it, so end with
    /// <c>EndFaults</c>. It never crashes a server: use <see cref="CrashOneAsync"/> for that.</remarks>
    public FaultInjector Faults()
    {
        // The mix has the first list, whose Heal repairs cut and slow links, and a random subset of the second. CutOneWay is listed twice
        // to make it more likely. RandomFor(0) chooses the subset, so reordering the list changes the trials of existing seeds.
        return new FaultInjector(
            Cluster,
            Cluster.RandomFor(0),
            [_ => Cluster.Network.Heal()],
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

        // Unreliable loses messages. LabrpcSilent does too, but a caller learns of the loss only when its call times out.
        void ChangeNetwork(Random random) => Cluster.Profile = random.Next(4) switch
        {
            0 => Cluster.Reliable,
            1 => Cluster.Unreliable,
            2 => NetworkProfile.LabrpcSilent,
            _ => Networks.TwiceAndLate,
        };

        void CrashOrRestartClient(Random random)
        {
            // Spare client 0, through which the harness sends its own operations.
            var client = Clients[random.Next(1, Clients.Count)];
            if (client.IsUp)
                client.Crash();
            else
                client.Restart();
        }

        SimulatedNode RandomServerOrViewService(Random random) =>
            random.Next(Servers.Count + 1) is > 0 and var number ? Servers[number - 1] : ViewService;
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
        // CrashAtEffect only plans the crash, just before or after the nth effect from now. Null means effects of any kind.
        if (random.Next(2) == 0)
            victim.Crash();
        else
            _ = victim.CrashAtEffect(null, random.Next(1, 6), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
        await Cluster.PassAsync(random.Between(200.Milliseconds(), 2.Seconds()));
        // A planned crash that has not happened yet must not happen later, amid other faults.
        victim.CancelPlannedCrash();
        if (victim.IsUp)
            return;
        var dead = view.Primary is { } primary && Node(primary) == victim ? view.Primary : view.Backup;
        await RemovedAsync(dead);
    }

    /// <summary>Waits until a crashed server has left the view. Only then may the network lose or delay pings.</summary>
    /// <remarks>Otherwise the surviving server's pings could go missing, and the view service could remove the survivor first. The survivor
    /// has the only copy of the data, so even a correct service would stop for good.</remarks>
    internal Task<View> RemovedAsync(ServerId? dead) =>
        ViewAsync("a view without the server that crashed", now => now.Primary != dead && now.Backup != dead, Durations.LateView);
}
