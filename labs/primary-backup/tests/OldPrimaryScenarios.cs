namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Part B: a primary that doesn't know that it was replaced.</summary>
/// <remarks>Every scenario also checks that the operations of all clients together are linearizable.</remarks>
public sealed class OldPrimaryScenarios
{
    // In this time, even the slowest server that the README allows asks 25 times.
    private static readonly TimeSpan LongSilence = 15.Seconds();

    private enum Writer
    {
        AvoidsOldPrimary,
        KeepsOldPrimaryBusy,
    }

    /// <summary>A primary that is cut off from the view service answers no client, not even a get, once its backup has become the
    /// primary.</summary>
    /// <remarks>The former backup must refuse its operations. Usual bugs: the primary answers gets from its own copy; the backup accepts
    /// operations without checking the view; a primary accepts operations from another server; a refused primary asks again without a
    /// pause.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_promoted_backup_refuses_its_old_primary(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 3, clients: 2);
        var (asker, writer) = (clients[0], clients[1]);
        Writer[] writers = [Writer.AvoidsOldPrimary, Writer.KeepsOldPrimaryBusy, Writer.AvoidsOldPrimary, Writer.KeepsOldPrimaryBusy];
        foreach (var (round, kind) in writers.Index())
        {
            var view = await service.SettleAsync();
            var old = service.Node(view.Primary);
            await asker.GetAsync("k");
            await writer.PutAsync("k", $"old {round}");
            using var story = cluster.World.Announce("the primary is cut off from the view service, but not from its backup");
            service.Cut(old, service.ViewService);
            asker.ReachOnly(old);
            cluster.Network.Cut(service.ViewService, asker.Node);
            await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
            // A backup that doesn't know the new view yet still accepts operations of the old primary, which does no harm.
            await cluster.PassAsync(3 * Pace.Ping);
            cluster.World.Announce(kind == Writer.AvoidsOldPrimary
                ? "one client reaches only the replaced primary; another, which can't reach that server, puts a value"
                : "one client reaches only the replaced primary; another, which reaches all servers, puts a value");
            if (kind == Writer.AvoidsOldPrimary)
                service.Cut(writer.Node, old);
            cluster.PatienceRule = Rules.Failover;
            await writer.PutAsync("k", $"new {round}");

            cluster.Patience = null;
            var asked = cluster.RandomFor(round).Next(3) switch
            {
                // The old primary has this value, but the new one doesn't.
                0 => asker.PutAsync("k", $"old {round}"),
                1 => asker.AppendAsync("k", $"[late {round}]"),
                _ => asker.GetAsync("k"),
            };
            var before = old.Calls;
            await service.StaysOpenAsync(asked, "its client could reach only an old primary", asker);
            Rules.ReplacedPrimaryRequests.Check(
                cluster.World, old.Calls - before, "requests from a replaced primary in 3 s, while its former backup refuses them");
            await writer.GetsAsync("k", $"new {round}", "old-primary");
            cluster.World.Announce("all links are repaired while a client waits for the replaced primary");
            cluster.EndFaults();
            await service.FinishAsync(asked);
            cluster.PatienceRule = Rules.Operation;
        }

        await service.ConcludeAsync();
    }

    /// <summary>A get that arrives late at a replaced primary doesn't return an old value.</summary>
    /// <remarks>Usual bug: the primary answers a get without asking its backup.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_late_get_at_an_old_primary_returns_no_old_value(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 2, clients: 3);
        var (asker, writer) = (clients[0], clients[1]);
        for (var round = 0; round < 3; round++)
        {
            var view = await service.SettleAsync();
            var (old, successor) = (service.Node(view.Primary), service.Node(view.Backup));
            await asker.GetAsync("k");
            await writer.PutAsync("k", $"old {round}");
            using var story = cluster.World.Announce("a get takes seconds to reach the primary, which loses the view service meanwhile");
            // The clerk's first request takes two or three seconds, and the clerk can reach no other server.
            var delayMin = 2.Seconds();
            var earliestArrival = cluster.World.Now + delayMin;
            cluster.Network.SetLatency(asker.Node, old, delayMin, 3.Seconds());
            service.Cut(asker.Node, successor, service.ViewService);
            cluster.Patience = null;
            var get = asker.GetAsync("k");
            await cluster.PassAsync(cluster.RandomFor(round).Between(1.Milliseconds(), 20.Milliseconds()));
            service.Cut(old, service.ViewService);
            if (cluster.RandomFor(round).Next(2) == 0)
                service.Cut(old, successor);
            await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
            // Its request would keep the old primary busy, and the get would wait behind it.
            service.Cut(writer.Node, old);
            cluster.PatienceRule = Rules.Failover;
            await writer.PutAsync("k", $"new {round}");
            cluster.Patience = null;
            await WatchDelayedGetAsync(service, asker, get, earliestArrival);
            cluster.World.Announce("all links are repaired while a get waits for the replaced primary");
            cluster.EndFaults();
            await service.FinishAsync(get);
            cluster.PatienceRule = Rules.Operation;
        }

        await AskDuringAConfirmationAsync(cluster, service, clients);
        await service.ConcludeAsync();
    }

    // The new primary has just answered, so it refuses its consent from now on. If the failover was slow, the get may have arrived earlier,
    // and the old primary may rightly answer it.
    private static async Task WatchDelayedGetAsync(Service service, KvClient asker, Task get, TimeSpan earliestArrival)
    {
        var arrivesAfterFailover = service.Cluster.World.Now <= earliestArrival;
        await service.Cluster.PassAsync(Durations.NoAnswer);
        if (arrivesAfterFailover)
            service.CheckOpen(get, "its client could reach only an old primary", asker);
    }

    // The former backup's last confirmation reaches the old primary only after the next write. It says nothing about a get that begins
    // meanwhile.
    private static async Task AskDuringAConfirmationAsync(PbCluster cluster, Service service, IReadOnlyList<KvClient> clients)
    {
        var (asker, writer, busy) = (clients[0], clients[1], clients[2]);
        var appends = new Appends(service, "busy");
        for (var round = 0; round < 3; round++)
        {
            var view = await service.SettleAsync();
            var (old, successor) = (service.Node(view.Primary), service.Node(view.Backup));
            await asker.PutAsync("k", $"before {round}");
            using var story = cluster.World.Announce("a busy primary, whose backup replies slowly, is cut off from the view service");
            cluster.Network.SetLatency(successor, old, 80.Milliseconds(), 90.Milliseconds());
            service.Cut(old, service.ViewService);
            asker.ReachOnly(old);
            cluster.Network.Cut(service.ViewService, asker.Node);
            cluster.Patience = null;
            var isOver = false;
            var load = cluster.RunAsync(async () =>
            {
                while (!isOver)
                {
                    await appends.NextAsync(busy);
                    await cluster.PassAsync(1.Milliseconds());
                }
            });
            await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
            // After its restart, the client asks the view service first, so it doesn't wait for the old primary.
            writer.Crash();
            writer.Restart();
            cluster.PatienceRule = Rules.Failover;
            await writer.PutAsync("k", $"after {round}");
            isOver = true;
            cluster.Patience = null;
            cluster.World.Announce("right after a put at the new primary, a client asks the old one, whose backup replies slowly");
            var late = asker.GetAsync("k");
            await service.StaysOpenAsync(late, "its client could reach only an old primary", asker);
            cluster.World.Announce("all links are repaired while a get waits for the replaced primary");
            cluster.EndFaults();
            await service.FinishAsync(late, load);
            cluster.PatienceRule = Rules.Operation;
        }
    }

    /// <summary>A primary that is cut off completes no operation, even if its former backup has crashed, or has restarted and can be
    /// reached again.</summary>
    /// <remarks>Usual bugs: a primary that can't reach its backup assumes that the backup is dead, although the view service hasn't said
    /// so; a server that is idle, or the backup of another primary, confirms the old primary's operations.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_primary_that_is_cut_off_completes_no_operation(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 3, clients: 3);
        var (asker, writer, latecomer) = (clients[0], clients[1], clients[2]);
        var offset = cluster.RandomFor(0).Next(2);
        OperationKind[] firstOperations = [OperationKind.Get, OperationKind.Append, OperationKind.Get];
        foreach (var (round, firstOperation) in firstOperations.Index())
        {
            var view = await service.SettleAsync();
            var (first, second) = (service.Node(view.Primary), service.Node(view.Backup));
            await asker.AppendAsync("k", $"[a{round}]");
            await latecomer.GetAsync("k");
            using var story = cluster.World.Announce("a client asks a primary that is cut off from all servers and the view service");
            service.Cut(first, [service.ViewService, .. service.Except(first)]);
            foreach (var client in new[] { asker, latecomer })
            {
                client.ReachOnly(first);
                cluster.Network.Cut(service.ViewService, client.Node);
            }

            cluster.Patience = null;
            var asked = firstOperation == OperationKind.Get ? asker.GetAsync("k") : asker.AppendAsync("k", $"[late{round}]");
            var next = await service.ViewAsync(
                "the second server as primary, and the third as backup",
                now => now.Primary == view.Backup && now.Backup is { } backup && service.Node(backup) != first);
            cluster.PatienceRule = Rules.Failover;
            await writer.AppendAsync("k", $"[b{round}]");
            await cluster.PassAsync(3 * Pace.Ping);
            cluster.World.Announce("the first primary is still cut off, and its former backup, now the primary, crashes");
            second.Crash();
            await service.ViewAsync("the third server to become the primary", now => now.Primary == next.Backup);
            await writer.AppendAsync("k", $"[c{round}]");
            var missesViews = (round + offset) % 2 == 0;
            cluster.World.Announce(missesViews
                ? "clients ask a replaced primary whose former backup has restarted, and can't reach the view service"
                : "clients ask a replaced primary whose former backup has restarted, and can be reached again");
            if (missesViews)
                service.Cut(second, service.ViewService);
            second.Start();
            cluster.Network.Join(first, second);
            cluster.Network.Join(second, first);
            await cluster.PassAsync(10.Milliseconds());
            cluster.Patience = null;
            var last = firstOperation == OperationKind.Get ? latecomer.AppendAsync("k", $"[last{round}]") : latecomer.GetAsync("k");
            await service.StaysOpenAsync(
                Task.WhenAny(asked, last), "its client could reach only a primary that was cut off and replaced", asker, latecomer);
            cluster.World.Announce("all links are repaired while two clients wait for the replaced primary");
            cluster.EndFaults();
            await service.FinishAsync(asked, last);
            cluster.PatienceRule = Rules.Operation;
        }

        await service.ConcludeAsync();
    }

    /// <summary>A server that knows that it isn't the primary answers no client, even if the client can reach no other server.</summary>
    /// <remarks>The client remembers it as the primary, but it has become the backup and was then cut off. Usual bug: a backup answers gets
    /// because it has all data.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_backup_answers_no_client(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 2, clients: 2);
        var (asker, writer) = (clients[0], clients[1]);
        for (var round = 0; round < 3; round++)
        {
            var view = await service.SettleAsync();
            var (old, successor) = (service.Node(view.Primary), service.Node(view.Backup));
            await asker.AppendAsync("k", $"[a{round}]");
            using var story = cluster.World.Announce("the primary is cut off from the view service, and returns once it is replaced");
            service.Cut(old, service.ViewService);
            await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
            cluster.EndFaults();
            await service.SettleAsync();
            cluster.World.Announce("the former primary, now the backup, is cut off, and one client reaches only that server");
            // The server is the backup now and knows it, but doesn't learn that it is removed from the view.
            service.Cut(old, [service.ViewService, successor]);
            asker.ReachOnly(old);
            service.Cut(asker.Node, service.ViewService);
            await service.ViewAsync("a primary without a backup", now => now.Primary == view.Backup && now.Backup is null);
            cluster.PatienceRule = Rules.Failover;
            await writer.AppendAsync("k", $"[b{round}]");
            cluster.Patience = null;
            var asked = cluster.RandomFor(round).Next(3) == 0 ? asker.AppendAsync("k", $"[late{round}]") : asker.GetAsync("k");
            await service.StaysOpenAsync(asked, "its client could reach only a backup that was removed from the view", asker);
            cluster.World.Announce("all links are repaired while a client waits for the removed backup");
            cluster.EndFaults();
            await service.FinishAsync(asked);
            cluster.PatienceRule = Rules.Operation;
        }

        await service.ConcludeAsync();
    }

    /// <summary>A primary that can't reach its backup answers no client until the link is repaired, although the view doesn't
    /// change. After the repair, both servers have the waiting appends in the same order.</summary>
    /// <remarks>Both servers can reach the view service. Usual bugs: the primary takes a missing reply for a confirmation; it decides by
    /// itself to continue without a backup; it gives up on an operation that the backup may have executed.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.13.0")]
    public async Task A_primary_that_cannot_reach_its_backup_answers_no_client(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 2, clients: 3);
        for (var round = 0; round < 4; round++)
        {
            var random = cluster.RandomFor(round);
            var view = await service.SettleAsync();
            var (primary, backup) = (service.Node(view.Primary), service.Node(view.Backup));
            using var story = cluster.World.Announce("three clients ask while the link between primary and backup is cut");
            switch (random.Next(3))
            {
                case 0:
                    cluster.Network.Cut(primary, backup);
                    break;
                case 1:
                    cluster.Network.Cut(backup, primary);
                    break;
                default:
                    service.Cut(primary, backup);
                    break;
            }

            cluster.Patience = null;
            Task[] asked = [clients[0].GetAsync("k"), clients[1].PutAsync("k", $"{round}"), clients[2].AppendAsync("k", $"[{round}]")];
            // However long the backup is silent, only the view service decides that it is dead.
            if (round == 0)
                await cluster.PassAsync(LongSilence);
            await service.StaysOpenAsync(Task.WhenAny(asked), "the primary can't know whether its backup has it", clients);
            var crashes = random.Next(2) == 0;
            cluster.World.Announce(crashes
                ? "while three clients wait, the primary crashes and restarts, and its link to the backup is repaired"
                : "while three clients wait, the link between primary and backup is repaired");
            if (crashes)
                primary.Crash();
            cluster.EndFaults();
            await service.FinishAsync(asked);
            cluster.PatienceRule = Rules.Operation;
        }

        cluster.World.Announce("the backup's replies to an append are lost; after the repair, another client appends first");
        await OvertakeUnconfirmedAppendAsync(cluster, service, clients[1], clients[2]);
        await service.ConcludeAsync();
    }

    /// <summary>A primary that is paused, replaced and resumed does no harm, even if it was in the middle of a request.</summary>
    /// <remarks>Usual bugs: after an await, the server doesn't check again what it knew before; it answers the requests that have arrived
    /// meanwhile without its backup's consent.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.8.0")]
    public async Task A_replaced_primary_that_resumes_does_no_harm(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 3, clients: 4);
        cluster.Patience = null;
        var load = new KvWorkload(service, "a", "b") { PauseMax = 50.Milliseconds() };
        cluster.World.Announce("the primary is paused and resumed, six times, while four clients work");
        load.Start(clients);
        for (var round = 0; round < 6; round++)
        {
            var random = cluster.RandomFor(round);
            var view = await service.SettleAsync();
            var primary = service.Node(view.Primary);
            primary.Pause();
            await cluster.PassAsync(random.Between(300.Milliseconds(), 3.Seconds()));
            primary.Resume();
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 300.Milliseconds()));
        }

        await load.FinishAsync();
        cluster.World.Announce("a paused primary is replaced, and resumes with a waiting get, cut off from the view service");
        await AskDuringAPauseAsync(cluster, service, asker: clients[0], writer: clients[1]);
        await service.ConcludeAsync();
    }

    // A primary that resumes usually learns the new view at once. This one can't, and finds a get that began after a newer put.
    private static async Task AskDuringAPauseAsync(PbCluster cluster, Service service, KvClient asker, KvClient writer)
    {
        var view = await service.SettleAsync();
        var old = service.Node(view.Primary);
        cluster.PatienceRule = Rules.Failover;
        await asker.PutAsync("paused", "old");
        old.Pause();
        service.Cut(old, service.ViewService, writer.Node);
        asker.ReachOnly(old);
        cluster.Network.Cut(service.ViewService, asker.Node);
        await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
        await writer.PutAsync("paused", "new");

        cluster.Patience = null;
        var get = asker.GetAsync("paused");
        await cluster.PassAsync(10.Milliseconds());
        old.Resume();
        await service.StaysOpenAsync(get, "its client could reach only a primary that was paused and replaced", asker);
        cluster.World.Announce("all links are repaired while a get waits for the replaced primary");
        cluster.EndFaults();
        await service.FinishAsync(get);
    }

    // The backup executes an append, but can't confirm it. Another append arrives before the first client asks again.
    private static async Task OvertakeUnconfirmedAppendAsync(PbCluster cluster, Service service, KvClient early, KvClient late)
    {
        cluster.Patience = null;
        var view = await service.SettleAsync();
        // Both clerks learn who the primary is.
        await service.FinishAsync(early.GetAsync("k"), late.GetAsync("k"));
        cluster.Network.Cut(service.Node(view.Backup), service.Node(view.Primary));
        var first = early.AppendAsync("k", "[first]");
        await cluster.PassAsync(Rules.Operation.Limit);
        early.Node.Pause();
        await cluster.PassAsync(LongSilence);

        cluster.Network.Heal();
        var second = late.AppendAsync("k", "[second]");
        await cluster.PassUntilAsync(Rules.Failover.Limit, () => second.IsCompleted);
        cluster.EndFaults();
        await service.FinishAsync(first, second);
        // This get shows the primary's order. Those after the next failover show the backup's.
        await service.FinishAsync(late.GetAsync("k"));
    }
}
