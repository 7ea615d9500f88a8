namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Tests the state transfer from a primary to a new backup with so many keys that a submission may split it into chunks.</summary>
/// <remarks>
/// <para>When a second server starts, the view service makes it the backup in a new <i>view</i>. The primary learns of this from the reply
/// to its next ping, and copies all data to the backup. <c>SettleAsync</c> waits until such a transfer is complete.</para>
/// <para>A chunked transfer has bugs of its own: it can miss a key that is written meanwhile, skip a lost chunk, or count a resent chunk
/// twice. Students design their own messages, so the tests can't recognize a chunk by its type, and go by timing and size instead.</para>
/// <para>The tests check the backup's data by crashing the primary, and reading every key with <c>GetsAsync</c>, which fails the trial
/// unless it gets the given value. Its last argument, "lost" or "hole", only selects the rule and the hints that the report cites.</para>
/// </remarks>
internal static class LargeTransfer
{
    private const int Keys = 300;

    // Tells a chunk from other traffic: a ping is smaller than this, and a chunk is larger.
    private const int ChunkBytesMin = 200;

    // The one-way delay between primary and backup, and also the interval at which the tests write or poll. It is short enough that even a
    // primary which sends one key per round trip is done in about three seconds.
    private static readonly TimeSpan LinkDelay = 5.Milliseconds();

    /// <summary>Starts a new service, and lets a client change and create keys during a transfer. Checks that the backup takes over with
    /// all of them.</summary>
    public static async Task RunAsync(PbCluster cluster, ReplicationMode mode)
    {
        cluster.EndFaults();
        var service = cluster.NewService(mode);
        var client = (await service.StartAsync(servers: 1, clients: 1))[0];
        var expected = new Dictionary<string, string>();
        for (var number = 0; number < Keys; number++)
            await AppendAsync(2 * number, "[before]");

        service.AddServers(1);
        var (primary, backup) = (service.Servers[0], service.Servers[1]);
        cluster.Network.SetLatency(primary, backup, LinkDelay, LinkDelay + 1.Milliseconds());
        cluster.Network.SetLatency(backup, primary, LinkDelay, LinkDelay + 1.Milliseconds());
        // Raise the time limit for each client operation, because an append may have to wait for the whole transfer.
        cluster.PatienceRule = Rules.Failover;
        var writingPeriod = cluster.RunAsync(() => WaitUntilTransferIsUnderWayAsync(service));
        var random = cluster.World.RandomFor("large transfer");
        // Even numbers are the existing keys, and odd numbers are new keys that sort between them. So writes land both in the part of the
        // data that the primary has already sent and in the part that is still to come.
        for (var write = 1; !writingPeriod.IsCompleted; write++)
        {
            await AppendAsync(random.Next(2 * Keys), Appends.Text(client.Id, write));
            await cluster.PassAsync(LinkDelay);
        }

        await writingPeriod;
        cluster.EndFaults();
        var view = await service.SettleAsync();
        // An asynchronous primary answers before its backup has an operation, so wait as long as the README allows for catching up.
        var isAsynchronous = mode == ReplicationMode.Asynchronous;
        if (isAsynchronous)
            await cluster.PassAsync(Rules.Settled.Limit);
        service.Node(view.Primary).Crash();
        await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
        foreach (var (key, value) in expected)
            await client.GetsAsync(key, value, isAsynchronous ? "hole" : "lost");

        Task AppendAsync(int number, string text)
        {
            var key = $"key {number:000}";
            expected[key] = expected.GetValueOrDefault(key, "") + text;
            return client.AppendAsync(key, text);
        }
    }

    /// <summary>Starts a new service, and passes its keys through two transfers in a row. The first transfer loses its first chunk, and the
    /// second loses the reply to its first chunk.</summary>
    public static async Task LoseMessagesAsync(PbCluster cluster)
    {
        cluster.EndFaults();
        var service = cluster.NewService();
        var client = (await service.StartAsync(servers: 1, clients: 1))[0];
        string[] keys = [.. Enumerable.Range(0, Keys).Select(number => $"key {number:000}")];
        foreach (var key in keys)
            await client.PutAsync(key, "kept");

        await TransferWithLossAndFailOverAsync(service, losesReply: false);
        await TransferWithLossAndFailOverAsync(service, losesReply: true);
        cluster.PatienceRule = Rules.Failover;
        foreach (var key in keys)
            await client.GetsAsync(key, "kept", "lost");
    }

    // Gives the only live server a backup. The link between them is cut in one direction until the first chunk has been sent. Then the
    // transfer completes and the primary crashes, which again leaves one live server: the one that was added last.
    private static async Task TransferWithLossAndFailOverAsync(Service service, bool losesReply)
    {
        var cluster = service.Cluster;
        await service.SettleAsync(hasBackup: false);
        service.AddServers(1);
        var (primary, backup) = (service.Servers[^2], service.Servers[^1]);
        var (from, to) = losesReply ? (backup, primary) : (primary, backup);
        cluster.Network.Cut(from, to);
        await WaitForFirstChunkAsync(cluster, primary);
        cluster.Network.Heal();
        var view = await service.SettleAsync();
        service.Node(view.Primary).Crash();
        await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
    }

    // Waits until the primary sends a chunk's worth of bytes within one polling interval (Bytes counts all that a node has sent). Giving up
    // is no failure: a correct transfer may begin with a short handshake, and then no chunk follows while the link is cut.
    private static async Task WaitForFirstChunkAsync(PbCluster cluster, SimulatedNode primary)
    {
        var end = cluster.World.Now + Rules.Settled.Limit;
        long bytesSent = 0;
        while (bytesSent < ChunkBytesMin && cluster.World.Now < end)
        {
            long before = primary.Bytes;
            await cluster.PassAsync(LinkDelay);
            bytesSent = primary.Bytes - before;
        }

        // Let the chunk and its reply travel before the caller repairs the link. On the reliable network, each takes at most 0.5 ms.
        await cluster.PassAsync(1.Milliseconds());
    }

    // The transfer begins when the primary learns of the new view, which takes up to one ping interval. This waits a little longer, but not
    // for the end of a slow transfer.
    private static async Task WaitUntilTransferIsUnderWayAsync(Service service)
    {
        await service.ViewAsync("a new backup", now => now.Backup is not null);
        await service.Cluster.PassAsync(3 * Pace.Ping);
    }
}
