namespace Labs.PrimaryBackupLab.Tests;

/// <summary>A transfer of more keys than fit into a usual message, during which a client changes old keys and creates new ones.</summary>
internal static class LargeTransfer
{
    private const int Keys = 300;

    // A ping is shorter than this, and a chunk of the data is longer.
    private const int ChunkBytesMin = 200;

    // Even a primary that sends one key after the other needs only three seconds.
    private static readonly TimeSpan Way = 5.Milliseconds();

    /// <summary>Runs the transfer in a new service, and checks that the new backup takes over with all keys.</summary>
    public static async Task RunAsync(PbCluster cluster, ReplicationMode mode)
    {
        cluster.EndFaults();
        var service = cluster.NewService(mode);
        var client = (await service.StartAsync(servers: 1, clients: 1))[0];
        var values = new Dictionary<string, string>();
        for (var number = 0; number < Keys; number++)
            await AppendAsync(2 * number, "[before]");

        service.AddServers(1);
        var (primary, backup) = (service.Servers[0], service.Servers[1]);
        cluster.Network.SetLatency(primary, backup, Way, Way + 1.Milliseconds());
        cluster.Network.SetLatency(backup, primary, Way, Way + 1.Milliseconds());
        cluster.PatienceRule = Rules.Failover;
        var transfer = cluster.RunAsync(() => PassTransferAsync(service));
        var random = cluster.World.RandomFor("large transfer");
        // Odd numbers are new keys. They lie between the old ones, so some are before the primary's place in the data, and some behind it.
        for (var write = 1; !transfer.IsCompleted; write++)
        {
            await AppendAsync(random.Next(2 * Keys), Appends.Text(client.Id, write));
            await cluster.PassAsync(Way);
        }

        await transfer;
        cluster.EndFaults();
        var view = await service.SettleAsync();
        // An asynchronous primary answers before its backup has the data.
        var isAsynchronous = mode == ReplicationMode.Asynchronous;
        if (isAsynchronous)
            await cluster.PassAsync(Rules.Settled.Limit);
        service.Node(view.Primary).Crash();
        await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
        foreach (var (key, value) in values)
            await client.GetsAsync(key, value, isAsynchronous ? "hole" : "lost");

        Task AppendAsync(int number, string text)
        {
            var key = $"key {number:000}";
            values[key] = values.GetValueOrDefault(key, "") + text;
            return client.AppendAsync(key, text);
        }
    }

    /// <summary>Passes the keys of a new service through two transfers. One loses its first chunk, and the other the reply to it.</summary>
    public static async Task LoseMessagesAsync(PbCluster cluster)
    {
        cluster.EndFaults();
        var service = cluster.NewService();
        var client = (await service.StartAsync(servers: 1, clients: 1))[0];
        string[] keys = [.. Enumerable.Range(0, Keys).Select(number => $"key {number:000}")];
        foreach (var key in keys)
            await client.PutAsync(key, "kept");

        await HandOverAsync(service, losesReply: false);
        await HandOverAsync(service, losesReply: true);
        cluster.PatienceRule = Rules.Failover;
        foreach (var key in keys)
            await client.GetsAsync(key, "kept", "lost");
    }

    private static async Task HandOverAsync(Service service, bool losesReply)
    {
        var cluster = service.Cluster;
        await service.SettleAsync(hasBackup: false);
        service.AddServers(1);
        var (primary, backup) = (service.Servers[^2], service.Servers[^1]);
        var (from, to) = losesReply ? (backup, primary) : (primary, backup);
        cluster.Network.Cut(from, to);
        await PassUntilChunkAsync(cluster, primary);
        cluster.Network.Heal();
        var view = await service.SettleAsync();
        service.Node(view.Primary).Crash();
        await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
    }

    // If a transfer begins with a short message, no chunk follows while the link is cut.
    private static async Task PassUntilChunkAsync(PbCluster cluster, SimulatedNode primary)
    {
        var end = cluster.World.Now + Rules.Settled.Limit;
        long sent = 0;
        while (sent < ChunkBytesMin && cluster.World.Now < end)
        {
            long before = primary.Bytes;
            await cluster.PassAsync(Way);
            sent = primary.Bytes - before;
        }

        // The chunk arrives, and the backup replies.
        await cluster.PassAsync(1.Milliseconds());
    }

    // The transfer begins when the primary learns of the view, which takes a ping interval.
    private static async Task PassTransferAsync(Service service)
    {
        await service.ViewAsync("a new backup", now => now.Backup is not null);
        await service.Cluster.PassAsync(3 * Pace.Ping);
    }
}
