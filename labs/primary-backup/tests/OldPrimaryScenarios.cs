namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Part B: checks that a primary which was replaced without knowing it can't return stale values or accept writes (a split
/// brain).</summary>
/// <remarks>
/// <para>A view service names the primary and the backup in numbered <i>views</i>, and replaces a server whose pings stop. That server may
/// only be cut off, and still get requests. So a primary may answer only after its backup has <i>confirmed</i> the operation. The tests use
/// the fact that a client's <i>clerk</i> (client library) remembers the primary, and keeps retrying. Most go like this:</para>
/// <list type="number">
/// <item>Primary A and backup B both have k = "old" (<c>SettleAsync</c>). An operation lets each clerk find A.</item>
/// <item>A is cut off from the view service, which promotes B. The client <c>writer</c> puts k = "new" there.</item>
/// <item>The client <c>staleClient</c> reaches only A, and gets k. A could only answer "old", so the get must stay unanswered, or
/// <i>open</i>. <c>StaysOpenAsync</c> checks that for 3 s.</item>
/// <item>All faults end, and the get must now return (<c>FinishAsync</c>).</item>
/// <item><see cref="Service.ConcludeAsync"/> crashes two primaries in turn, reads every key, and checks that all results were
/// linearizable.</item>
/// </list>
/// <para>The stale client must get no reply from the view service, or its clerk would leave A. It is enough to cut that one direction
/// (<c>Network.Cut</c>); cutting both (<c>service.Cut</c>) has the same effect on the clerk.</para>
/// <para>Set <c>Patience = null</c> before an operation that must stay open, or the time limit for operations fails even a correct
/// solution. Setting <c>PatienceRule</c> brings a limit back.</para>
/// </remarks>
public sealed class OldPrimaryScenarios
{
    // Long enough to expose a primary that gives up on its backup after several attempts: even with the longest timeout and pause that the
    // README allows, a server asks 25 times in this period.
    private static readonly TimeSpan LongSilence = 15.Seconds();

    // Whether the writer is cut off from the old primary. Its clerk remembers that server, and tries it first. So without the cut, a
    // request stays pending there, and the old primary has to cope with it.
    private enum Writer
    {
        AvoidsOldPrimary,
        KeepsOldPrimaryBusy,
    }

    /// <summary>A primary that is cut off from the view service answers no client, not even a get, once its backup has become the
    /// primary.</summary>
    /// <remarks>The two servers can still reach each other, so the former backup must refuse what the old primary forwards. Usual bugs:
    /// <list type="bullet">
    /// <item>The primary answers gets from its own copy.</item>
    /// <item>The backup accepts operations without checking the view.</item>
    /// <item>A primary accepts operations from another server.</item>
    /// <item>A refused primary asks again without a pause.</item>
    /// </list>
    /// </remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_promoted_backup_refuses_its_old_primary(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 3, clients: 2);
        var (staleClient, writer) = (clients[0], clients[1]);
        Writer[] writerKinds = [Writer.AvoidsOldPrimary, Writer.KeepsOldPrimaryBusy, Writer.AvoidsOldPrimary, Writer.KeepsOldPrimaryBusy];
        foreach (var (round, kind) in writerKinds.Index())
        {
            var view = await service.SettleAsync();
            var oldPrimary = service.Node(view.Primary);
            await staleClient.GetAsync("k");
            await writer.PutAsync("k", $"old {round}");
            // Announce only names the current phase, for failure reports.
            using var phase = cluster.World.Announce("the primary is cut off from the view service, but not from its backup");
            service.Cut(oldPrimary, service.ViewService);
            staleClient.ReachOnly(oldPrimary);
            cluster.Network.Cut(service.ViewService, staleClient.Node);
            await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
            // Give the backup time to learn the new view. Until then, it may still accept the old primary's operations, which does no harm.
            await cluster.PassAsync(3 * Pace.Ping);
            cluster.World.Announce(kind == Writer.AvoidsOldPrimary
                ? "one client reaches only the replaced primary; another, which can't reach that server, puts a value"
                : "one client reaches only the replaced primary; another, which reaches all servers, puts a value");
            if (kind == Writer.AvoidsOldPrimary)
                service.Cut(writer.Node, oldPrimary);
            cluster.PatienceRule = Rules.Failover;
            await writer.PutAsync("k", $"new {round}");

            cluster.Patience = null;
            var pending = cluster.RandomFor(round).Next(3) switch
            {
                // This put looks like a no-op to the old primary, which has that value already. But the new primary has another value.
                0 => staleClient.PutAsync("k", $"old {round}"),
                1 => staleClient.AppendAsync("k", $"[late {round}]"),
                _ => staleClient.GetAsync("k"),
            };
            var callsBefore = oldPrimary.Calls;
            await service.StaysOpenAsync(pending, "its client could reach only an old primary", staleClient);
            Rules.ReplacedPrimaryRequests.Check(
                cluster.World,
                oldPrimary.Calls - callsBefore,
                "requests from a replaced primary in 3 s, while its former backup refuses them");
            // GetsAsync fails the trial unless it gets this value. Its last argument names the section of FAILURES.md for the report.
            await writer.GetsAsync("k", $"new {round}", "old-primary");
            cluster.World.Announce("all links are repaired while a client waits for the replaced primary");
            cluster.EndFaults();
            await service.FinishAsync(pending);
            cluster.PatienceRule = Rules.Operation;
        }

        await service.ConcludeAsync();
    }

    /// <summary>A get that arrives late at a replaced primary doesn't return an old value.</summary>
    /// <remarks>The get is sent while the server is still the primary, but is delayed until after the failover. Usual bug: the primary
    /// answers a get without asking its backup.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_late_get_at_an_old_primary_returns_no_old_value(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 2, clients: 3);
        var (staleClient, writer) = (clients[0], clients[1]);
        for (var round = 0; round < 3; round++)
        {
            var view = await service.SettleAsync();
            var (oldPrimary, successor) = (service.Node(view.Primary), service.Node(view.Backup));
            await staleClient.GetAsync("k");
            await writer.PutAsync("k", $"old {round}");
            using var phase = cluster.World.Announce("a get takes seconds to reach the primary, which loses the view service meanwhile");
            // The clerk's first request takes two or three seconds, and the clerk can reach no other server.
            var delayMin = 2.Seconds();
            var earliestArrival = cluster.World.Now + delayMin;
            cluster.Network.SetLatency(staleClient.Node, oldPrimary, delayMin, 3.Seconds());
            service.Cut(staleClient.Node, successor, service.ViewService);
            cluster.Patience = null;
            var get = staleClient.GetAsync("k");
            await cluster.PassAsync(cluster.RandomFor(round).Between(1.Milliseconds(), 20.Milliseconds()));
            service.Cut(oldPrimary, service.ViewService);
            // Each call of RandomFor restarts the round's sequence, so this choice is not independent of the wait above.
            if (cluster.RandomFor(round).Next(2) == 0)
                service.Cut(oldPrimary, successor);
            await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
            // Keep the writer away from the old primary. Its put would keep that server busy, and the delayed get would just queue behind
            // it.
            service.Cut(writer.Node, oldPrimary);
            cluster.PatienceRule = Rules.Failover;
            await writer.PutAsync("k", $"new {round}");
            cluster.Patience = null;
            await CheckDelayedGetAsync(service, staleClient, get, earliestArrival);
            cluster.World.Announce("all links are repaired while a get waits for the replaced primary");
            cluster.EndFaults();
            await service.FinishAsync(get);
            cluster.PatienceRule = Rules.Operation;
        }

        await GetDuringSlowConfirmationAsync(cluster, service, clients);
        await service.ConcludeAsync();
    }

    // Checks that the delayed get stays unanswered. Call it right after the new primary has answered a put, since from then on that server
    // confirms nothing for the old primary. There are two cases:
    // - The put has returned by earliestArrival, as it usually does. The get reaches the old primary after the put, and must stay open.
    // - The failover was slower. The get may have arrived while the old primary could still rightly answer it, so nothing is checked.
    private static async Task CheckDelayedGetAsync(Service service, KvClient staleClient, Task get, TimeSpan earliestArrival)
    {
        var isGetStillInFlight = service.Cluster.World.Now <= earliestArrival;
        await service.Cluster.PassAsync(Durations.NoAnswer);
        if (isGetStillInFlight)
            service.CheckOpen(get, "its client could reach only an old primary", staleClient);
    }

    // Catches a primary that answers a get with the confirmation of an earlier operation:
    // 1. A third client keeps the old primary busy with appends, and the backup's confirmations are slow.
    // 2. While a confirmation is in flight, the backup is promoted and executes the writer's put.
    // 3. The stale client's get reaches the old primary.
    // 4. The confirmation arrives. It is older than the put, so an answer to the get that relies on it would be outdated.
    private static async Task GetDuringSlowConfirmationAsync(PbCluster cluster, Service service, IReadOnlyList<KvClient> clients)
    {
        var (staleClient, writer, busyClient) = (clients[0], clients[1], clients[2]);
        var appends = new Appends(service, "busy");
        for (var round = 0; round < 3; round++)
        {
            var view = await service.SettleAsync();
            var (oldPrimary, successor) = (service.Node(view.Primary), service.Node(view.Backup));
            await staleClient.PutAsync("k", $"before {round}");
            using var phase = cluster.World.Announce("a busy primary, whose backup replies slowly, is cut off from the view service");
            // Keep confirmations in flight for long, but within the 100 ms that the README gives for a reply on a slow link.
            cluster.Network.SetLatency(successor, oldPrimary, 80.Milliseconds(), 90.Milliseconds());
            service.Cut(oldPrimary, service.ViewService);
            staleClient.ReachOnly(oldPrimary);
            cluster.Network.Cut(service.ViewService, staleClient.Node);
            cluster.Patience = null;
            var isOver = false;
            var load = cluster.RunAsync(async () =>
            {
                while (!isOver)
                {
                    await appends.NextAsync(busyClient);
                    await cluster.PassAsync(1.Milliseconds());
                }
            });
            await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
            // A restart makes the writer's clerk forget the old primary, so its put goes to the new one without first waiting for a
            // timeout.
            writer.Crash();
            writer.Restart();
            cluster.PatienceRule = Rules.Failover;
            await writer.PutAsync("k", $"after {round}");
            isOver = true;
            cluster.Patience = null;
            cluster.World.Announce("right after a put at the new primary, a client asks the old one, whose backup replies slowly");
            var lateGet = staleClient.GetAsync("k");
            await service.StaysOpenAsync(lateGet, "its client could reach only an old primary", staleClient);
            cluster.World.Announce("all links are repaired while a get waits for the replaced primary");
            cluster.EndFaults();
            await service.FinishAsync(lateGet, load);
            cluster.PatienceRule = Rules.Operation;
        }
    }

    /// <summary>A primary that is cut off completes no operation, even if its former backup has crashed, or has restarted and can be
    /// reached again.</summary>
    /// <remarks>Each round uses three servers:
    /// <list type="number">
    /// <item>The first primary is cut off from the other servers and the view service. One client sends it an operation.</item>
    /// <item>Its backup becomes the second primary, and then crashes. The third server takes over.</item>
    /// <item>The crashed server restarts empty, and the first primary can reach it again. Another client asks the first primary.</item>
    /// <item>Neither client may get an answer until all links are repaired.</item>
    /// </list>
    /// Usual bugs: a primary that can't reach its backup assumes that the backup is dead, although the view service hasn't said so; a
    /// server that is idle, or the backup of another primary, confirms the old primary's operations.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_primary_that_is_cut_off_completes_no_operation(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 3, clients: 3);
        var (staleClient, writer, latecomer) = (clients[0], clients[1], clients[2]);
        // The rounds alternate between two variants of the restart. This picks the variant of round 0, so that each variant is tried with
        // each kind of operation.
        var variantOffset = cluster.RandomFor(0).Next(2);
        OperationKind[] firstOperations = [OperationKind.Get, OperationKind.Append, OperationKind.Get];
        foreach (var (round, firstOperation) in firstOperations.Index())
        {
            var view = await service.SettleAsync();
            var (firstPrimary, secondPrimary) = (service.Node(view.Primary), service.Node(view.Backup));
            await staleClient.AppendAsync("k", $"[a{round}]");
            // The latecomer's clerk learns who the primary is now. Its next operation comes two failovers later, and still goes there.
            await latecomer.GetAsync("k");
            using var phase = cluster.World.Announce("a client asks a primary that is cut off from all servers and the view service");
            service.Cut(firstPrimary, [service.ViewService, .. service.Except(firstPrimary)]);
            foreach (var client in new[] { staleClient, latecomer })
            {
                client.ReachOnly(firstPrimary);
                cluster.Network.Cut(service.ViewService, client.Node);
            }

            cluster.Patience = null;
            var pending = firstOperation == OperationKind.Get ? staleClient.GetAsync("k") : staleClient.AppendAsync("k", $"[late{round}]");
            var nextView = await service.ViewAsync(
                "the second server as primary, and the third as backup",
                now => now.Primary == view.Backup && now.Backup is { } backup && service.Node(backup) != firstPrimary);
            cluster.PatienceRule = Rules.Failover;
            await writer.AppendAsync("k", $"[b{round}]");
            // Give the second primary time to acknowledge its view by a ping. Without that, its backup would never be promoted.
            await cluster.PassAsync(3 * Pace.Ping);
            cluster.World.Announce("the first primary is still cut off, and its former backup, now the primary, crashes");
            secondPrimary.Crash();
            await service.ViewAsync("the third server to become the primary", now => now.Primary == nextView.Backup);
            await writer.AppendAsync("k", $"[c{round}]");
            // In alternate rounds, the restarted server never learns a view, or becomes the third server's backup. Either way, it must not
            // confirm anything for the first primary.
            var missesViews = (round + variantOffset) % 2 == 0;
            cluster.World.Announce(missesViews
                ? "clients ask a replaced primary whose former backup has restarted, and can't reach the view service"
                : "clients ask a replaced primary whose former backup has restarted, and can be reached again");
            if (missesViews)
                service.Cut(secondPrimary, service.ViewService);
            secondPrimary.Start();
            cluster.Network.Join(firstPrimary, secondPrimary);
            cluster.Network.Join(secondPrimary, firstPrimary);
            await cluster.PassAsync(10.Milliseconds());
            cluster.Patience = null;
            var secondPending = firstOperation == OperationKind.Get
                ? latecomer.AppendAsync("k", $"[last{round}]")
                : latecomer.GetAsync("k");
            await service.StaysOpenAsync(
                Task.WhenAny(pending, secondPending),
                "its client could reach only a primary that was cut off and replaced",
                staleClient,
                latecomer);
            cluster.World.Announce("all links are repaired while two clients wait for the replaced primary");
            cluster.EndFaults();
            await service.FinishAsync(pending, secondPending);
            cluster.PatienceRule = Rules.Operation;
        }

        await service.ConcludeAsync();
    }

    /// <summary>A server that knows that it isn't the primary answers no client, even if the client can reach no other server.</summary>
    /// <remarks>The client remembers the server as the primary, but the server has since become the backup, and was then cut off. Usual
    /// bug: a backup answers gets because it has all the data.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_backup_answers_no_client(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 2, clients: 2);
        var (staleClient, writer) = (clients[0], clients[1]);
        for (var round = 0; round < 3; round++)
        {
            var view = await service.SettleAsync();
            var (oldPrimary, successor) = (service.Node(view.Primary), service.Node(view.Backup));
            await staleClient.AppendAsync("k", $"[a{round}]");
            using var phase = cluster.World.Announce("the primary is cut off from the view service, and returns once it is replaced");
            service.Cut(oldPrimary, service.ViewService);
            await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
            cluster.EndFaults();
            await service.SettleAsync();
            cluster.World.Announce("the former primary, now the backup, is cut off, and one client reaches only that server");
            // The old primary knows that it is the backup, but won't learn that it is removed from the view, so its data becomes stale.
            service.Cut(oldPrimary, [service.ViewService, successor]);
            staleClient.ReachOnly(oldPrimary);
            service.Cut(staleClient.Node, service.ViewService);
            await service.ViewAsync("a primary without a backup", now => now.Primary == view.Backup && now.Backup is null);
            cluster.PatienceRule = Rules.Failover;
            await writer.AppendAsync("k", $"[b{round}]");
            cluster.Patience = null;
            var pending = cluster.RandomFor(round).Next(3) == 0
                ? staleClient.AppendAsync("k", $"[late{round}]")
                : staleClient.GetAsync("k");
            await service.StaysOpenAsync(pending, "its client could reach only a backup that was removed from the view", staleClient);
            cluster.World.Announce("all links are repaired while a client waits for the removed backup");
            cluster.EndFaults();
            await service.FinishAsync(pending);
            cluster.PatienceRule = Rules.Operation;
        }

        await service.ConcludeAsync();
    }

    /// <summary>A primary that can't reach its backup answers no client until the link is repaired. Afterwards, both servers have executed
    /// the waiting appends in the same order.</summary>
    /// <remarks>Both servers can reach the view service, so the view doesn't change. Usual bugs:
    /// <list type="bullet">
    /// <item>The primary takes a missing reply for a confirmation.</item>
    /// <item>The primary decides by itself to continue without a backup.</item>
    /// <item>The primary gives up on an operation that the backup may have executed.</item>
    /// </list>
    /// </remarks>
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
            using var phase = cluster.World.Announce("three clients ask while the link between primary and backup is cut");
            // Lose the primary's messages, the backup's, or both. The primary can't tell these cases apart.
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
            Task[] pending = [clients[0].GetAsync("k"), clients[1].PutAsync("k", $"{round}"), clients[2].AppendAsync("k", $"[{round}]")];
            // However long the backup is silent, only the view service may declare it dead.
            if (round == 0)
                await cluster.PassAsync(LongSilence);
            await service.StaysOpenAsync(Task.WhenAny(pending), "the primary can't know whether its backup has it", clients);
            var crashes = random.Next(2) == 0;
            cluster.World.Announce(crashes
                ? "while three clients wait, the primary crashes and restarts, and its link to the backup is repaired"
                : "while three clients wait, the link between primary and backup is repaired");
            if (crashes)
                primary.Crash();
            cluster.EndFaults();
            await service.FinishAsync(pending);
            cluster.PatienceRule = Rules.Operation;
        }

        cluster.World.Announce("the backup's replies to an append are lost; after the repair, another client appends first");
        await OvertakeUnconfirmedAppendAsync(cluster, service, clients[1], clients[2]);
        await service.ConcludeAsync();
    }

    /// <summary>A primary that is paused, replaced and resumed does no harm, even if it was in the middle of a request.</summary>
    /// <remarks>Usual bugs: the server doesn't check its view and role again after an await; it answers the requests that arrived during
    /// the pause without its backup's consent.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.8.0")]
    public async Task A_replaced_primary_that_resumes_does_no_harm(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 3, clients: 4);
        cluster.Patience = null;
        // In the background, the clients keep doing random gets, puts and appends on these keys.
        var load = new KvWorkload(service, "a", "b") { PauseMax = 50.Milliseconds() };
        cluster.World.Announce("the primary is paused and resumed, six times, while four clients work");
        load.Start(clients);
        for (var round = 0; round < 6; round++)
        {
            var random = cluster.RandomFor(round);
            var view = await service.SettleAsync();
            var primary = service.Node(view.Primary);
            // Most of these pauses exceed the 500 ms after which the primary counts as dead, and is replaced.
            primary.Pause();
            await cluster.PassAsync(random.Between(300.Milliseconds(), 3.Seconds()));
            primary.Resume();
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 300.Milliseconds()));
        }

        await load.FinishAsync();
        cluster.World.Announce("a paused primary is replaced, and resumes with a waiting get, cut off from the view service");
        await GetFromPausedPrimaryAsync(cluster, service, staleClient: clients[0], writer: clients[1]);
        await service.ConcludeAsync();
    }

    // A primary that resumes usually learns the new view at once, which can hide a bug. Here it is cut off from the view service, and wakes
    // up to a get that began after a put at the new primary.
    private static async Task GetFromPausedPrimaryAsync(PbCluster cluster, Service service, KvClient staleClient, KvClient writer)
    {
        var view = await service.SettleAsync();
        var oldPrimary = service.Node(view.Primary);
        cluster.PatienceRule = Rules.Failover;
        await staleClient.PutAsync("paused", "old");
        oldPrimary.Pause();
        service.Cut(oldPrimary, service.ViewService, writer.Node);
        staleClient.ReachOnly(oldPrimary);
        cluster.Network.Cut(service.ViewService, staleClient.Node);
        await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
        await writer.PutAsync("paused", "new");

        cluster.Patience = null;
        var get = staleClient.GetAsync("paused");
        // Let the get reach the paused server.
        await cluster.PassAsync(10.Milliseconds());
        oldPrimary.Resume();
        await service.StaysOpenAsync(get, "its client could reach only a primary that was paused and replaced", staleClient);
        cluster.World.Announce("all links are repaired while a get waits for the replaced primary");
        cluster.EndFaults();
        await service.FinishAsync(get);
    }

    // The backup executes an append, but its confirmations are lost. After the repair, a second append arrives before the first is resent.
    // A primary that has given up on the first append executes the two in a different order than its backup.
    private static async Task OvertakeUnconfirmedAppendAsync(
        PbCluster cluster, Service service, KvClient firstClient, KvClient secondClient)
    {
        cluster.Patience = null;
        var view = await service.SettleAsync();
        // Both clerks learn who the primary is.
        await service.FinishAsync(firstClient.GetAsync("k"), secondClient.GetAsync("k"));
        cluster.Network.Cut(service.Node(view.Backup), service.Node(view.Primary));
        var firstAppend = firstClient.AppendAsync("k", "[first]");
        // An operation normally ends within this time, so afterwards the backup has executed the append.
        await cluster.PassAsync(Rules.Operation.Limit);
        // Keep the first client from resending, and give the primary ample time to give up.
        firstClient.Node.Pause();
        await cluster.PassAsync(LongSilence);

        // Heal repairs only the links. The first client stays paused until EndFaults, so that the second append gets ahead.
        cluster.Network.Heal();
        var secondAppend = secondClient.AppendAsync("k", "[second]");
        await cluster.PassUntilAsync(Rules.Failover.Limit, () => secondAppend.IsCompleted);
        cluster.EndFaults();
        await service.FinishAsync(firstAppend, secondAppend);
        // This get records the primary's order. The caller then crashes the primary, and reads the backup's order.
        await service.FinishAsync(secondClient.GetAsync("k"));
    }
}
