namespace Labs.PrimaryBackupLab.Tests;

/// <content>Faults of many kinds.</content>
public sealed partial class Service
{
    /// <summary>Creates a fault injector that mixes many kinds of faults. It crashes no server: see <see cref="CrashOneAsync"/>.</summary>
    public FaultInjector Faults()
    {
        return new FaultInjector(
            Cluster,
            Cluster.RandomFor(0),
            [_ => Cluster.Network.Heal()],
            [CutOffSome, CutOneWay, CutOneWay, random => Draw(random).PauseOrResume(), DriftClocks, SlowDown, ChangeNetwork, CrashAClient]);

        void CutOffSome(Random random)
        {
            foreach (var server in Servers.Where(_ => random.Next(3) == 0))
                Cluster.Network.Isolate(server);
        }

        void CutOneWay(Random random)
        {
            var (one, other) = (Draw(random), Draw(random));
            if (one != other)
                Cluster.Network.Cut(one, other);
        }

        void DriftClocks(Random random)
        {
            foreach (var node in Servers.Append(ViewService))
                node.SetClockDrift(random.Next(-50_000, 50_001));
        }

        void SlowDown(Random random)
        {
            var least = random.Between(0.Milliseconds(), 300.Milliseconds());
            var (one, other) = (Draw(random), Draw(random));
            if (one != other)
                Cluster.Network.SetLatency(one, other, least, least + random.Between(0.Milliseconds(), 300.Milliseconds()));
        }

        void ChangeNetwork(Random random) => Cluster.Profile = random.Next(4) switch
        {
            0 => Cluster.Reliable,
            1 => Cluster.Unreliable,
            2 => NetworkProfile.LabrpcSilent,
            _ => Networks.TwiceAndLate,
        };

        void CrashAClient(Random random)
        {
            var client = Clients[random.Next(1, Clients.Count)];
            if (client.IsUp)
                client.Crash();
            else
                client.Restart();
        }

        SimulatedNode Draw(Random random) => random.Next(Servers.Count + 1) is > 0 and var place ? Servers[place - 1] : ViewService;
    }

    /// <summary>Waits, without faults, until two servers have the data, and then crashes one of them, immediately or after a few
    /// effects.</summary>
    /// <remarks>At another moment, the crash could destroy the only copy of the data, and the service would have to stop forever.</remarks>
    public async Task CrashOneAsync(Random random)
    {
        var view = await SettleAsync();
        var victim = Node(random.Next(2) == 0 ? view.Primary : view.Backup);
        if (random.Next(2) == 0)
            victim.Crash();
        else
            _ = victim.CrashAtEffect(null, random.Next(1, 6), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
        await Cluster.PassAsync(random.Between(200.Milliseconds(), 2.Seconds()));
        // From here on, no server crashes.
        victim.CancelPlannedCrash();
        if (victim.IsUp)
            return;
        var dead = view.Primary is { } primary && Node(primary) == victim ? view.Primary : view.Backup;
        await RemovedAsync(dead);
    }

    /// <summary>Waits until a crashed server has left the view. Only then may the network lose or delay pings.</summary>
    /// <remarks>If the other server's pings were missing before that, the view service could remove that server first. It has the only
    /// copy of the data, so even a correct service would stop forever.</remarks>
    internal Task<View> RemovedAsync(ServerId? dead) =>
        ViewAsync("a view without the server that crashed", now => now.Primary != dead && now.Backup != dead, Durations.LateView);
}
