namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Checks that an append which was lost in an asynchronous failover stays lost when the old primary takes over again.</summary>
/// <remarks>
/// <para>An asynchronous primary answers a client first, and sends the operation to its backup later: without faults, within
/// <see cref="Durations.Lag"/>. The view service assigns both roles in a <i>view</i>, and promotes a backup only after the primary has
/// <i>acknowledged</i> that view.</para>
/// <para>Primary A is cut off, and answers an append that never reaches its backup B. B takes over, and A returns as B's backup. Then B
/// crashes, so A is the primary again, with a third server C as its backup. Finally A crashes, and C takes over. A submission fails if A
/// keeps its old data, or sends its old queue of unsent operations to C.</para>
/// <para>C must already be idle when B crashes. Otherwise A would spend some time as a primary without a backup, in which a timer could
/// empty the old queue and hide the bug.</para>
/// </remarks>
internal static class ReturningPrimary
{
    /// <summary>Runs these view changes in a new service.</summary>
    public static async Task RunAsync(PbCluster cluster)
    {
        var service = cluster.NewService(ReplicationMode.Asynchronous);
        var clients = await service.StartAsync(servers: 2, clients: 2);
        var (staleClient, currentClient) = (clients[0], clients[1]);
        // SettleAsync waits until both servers of a view have the data. A is oldPrimary, and B is successor.
        var firstView = await service.SettleAsync();
        var (oldPrimary, successor) = (service.Node(firstView.Primary), service.Node(firstView.Backup));
        await cluster.PassAsync(Durations.Lag);

        // Raise the time limit for each client operation, so that a client can find a new primary.
        cluster.PatienceRule = Rules.Failover;
        // A and B each execute one append that the other doesn't see, so comparing their operation counts won't show that they differ.
        service.Cut(oldPrimary, [service.ViewService, successor, currentClient.Node]);
        service.Cut(staleClient.Node, successor);
        await staleClient.AppendAsync("k", "[lost]");
        var viewWithoutBackup = await service.ViewAsync("the backup to become the primary", now => now.Primary == firstView.Backup);
        await service.AcknowledgedAsync(viewWithoutBackup);
        await currentClient.AppendAsync("k", "[kept]");
        // A returns as B's backup.
        cluster.EndFaults();
        var swappedView = await service.ViewAsync("a new backup", now => now.Backup is not null);
        await service.AcknowledgedAsync(swappedView);

        // C joins as an idle server. Then A takes over from B, and C from A.
        service.AddServers(1);
        await FailOverAsync();
        await FailOverAsync();

        async Task FailOverAsync()
        {
            var view = await service.SettleAsync();
            await cluster.PassAsync(Durations.Lag);
            service.Node(view.Primary).Crash();
            await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
            // Fails the trial unless the value is exactly "[kept]". With "hole", the report cites the rule that lost writes never reappear.
            await currentClient.GetsAsync("k", "[kept]", "hole");
        }
    }
}
