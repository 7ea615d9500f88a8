namespace Labs.PrimaryBackupLab.Tests;

/// <summary>An asynchronous primary that loses an append, becomes the backup, and takes over again while a third server is idle.</summary>
/// <remarks>So it need not spend any time without a backup, in which a timer could empty its old queue.</remarks>
internal static class ReturningPrimary
{
    /// <summary>Runs these views in a new service, and checks that the append comes back at neither that server nor the third.</summary>
    public static async Task RunAsync(PbCluster cluster)
    {
        var service = cluster.NewService(ReplicationMode.Asynchronous);
        var clients = await service.StartAsync(servers: 2, clients: 2);
        var (stale, current) = (clients[0], clients[1]);
        var first = await service.SettleAsync();
        var (old, successor) = (service.Node(first.Primary), service.Node(first.Backup));
        await cluster.PassAsync(Durations.Lag);

        // Both servers execute one append, so their numbers of operations don't show that they differ.
        cluster.PatienceRule = Rules.Failover;
        service.Cut(old, [service.ViewService, successor, current.Node]);
        service.Cut(stale.Node, successor);
        await stale.AppendAsync("k", "[lost]");
        var alone = await service.ViewAsync("the backup to become the primary", now => now.Primary == first.Backup);
        await service.AcknowledgedAsync(alone);
        await current.AppendAsync("k", "[kept]");
        cluster.EndFaults();
        var swapped = await service.ViewAsync("a new backup", now => now.Backup is not null);
        await service.AcknowledgedAsync(swapped);

        service.AddServers(1);
        await FailOverAsync();
        await FailOverAsync();

        async Task FailOverAsync()
        {
            var view = await service.SettleAsync();
            await cluster.PassAsync(Durations.Lag);
            service.Node(view.Primary).Crash();
            await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
            await current.GetsAsync("k", "[kept]", "hole");
        }
    }
}
