namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Part C: checks asynchronous replication, in which the primary server answers a client before its backup has the
/// operation.</summary>
/// <remarks>
/// <para>Suppose that a client appends 1, 2 and 3, gets three answers, and the primary crashes at once. The backup may take over with
/// "123", "12", "1" or nothing, but never with "13" or "122". If a second (<c>Durations.Lag</c>) passes without faults before the crash,
/// only "123" is right. The first three scenarios run the same steps in both modes, and <i>require</i> the differences: faster answers,
/// lost writes and stale reads. The others check the guarantees that remain.</para>
/// <para>Servers ping a view service every 100 ms. It replies with the <i>view</i>, its choice of a primary and a backup, and replaces a
/// server after 500 ms of silence. It promotes a backup only if the primary has <i>acknowledged</i> the view, which means that the backup
/// has the data. So a crash before that stops even a correct service forever: wait for the acknowledgement first, usually with
/// <c>SettleAsync</c>. Waits of a few ping intervals give the servers time to learn or acknowledge a view.</para>
/// <para>Each client operation fails the trial if it exceeds the time limit that was in force when it began. <c>PatienceRule</c> sets that
/// limit to one from the README, and <c>Patience = null</c> removes it. The later assignment wins.</para>
/// </remarks>
public sealed class AsynchronousScenarios
{
    private static readonly TimeSpan OneWayDelay = Durations.SlowLink;

    /// <summary>An asynchronous append is faster than a synchronous one by the round trip to the backup.</summary>
    /// <remarks>Each message between primary and backup takes 45 ms. Usual bugs: the asynchronous primary waits for its backup; the
    /// synchronous primary doesn't wait, or has a timeout that is too short for a slow link.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.9.0")]
    public async Task Asynchronous_answers_save_a_round_trip(PbCluster cluster)
    {
        var averageAppendTimes = new List<TimeSpan>();
        foreach (var mode in new[] { ReplicationMode.Synchronous, ReplicationMode.Asynchronous })
        {
            using var phase = cluster.World.Announce($"{In(mode)}, a client appends while the link to the backup is slow");
            var service = cluster.NewService(mode);
            var client = (await service.StartAsync(servers: 2, clients: 1))[0];
            var view = await service.SettleAsync();
            var (primary, backup) = (service.Node(view.Primary), service.Node(view.Backup));
            cluster.Network.SetLatency(primary, backup, OneWayDelay, OneWayDelay + 1.Milliseconds());
            cluster.Network.SetLatency(backup, primary, OneWayDelay, OneWayDelay + 1.Milliseconds());
            // This get lets the client's library (the clerk) find the primary before the measurement starts.
            await client.GetAsync("k");
            var start = cluster.World.Now;
            for (var number = 1; number <= 20; number++)
                await client.AppendAsync("k", Appends.Text(client.Id, number));
            averageAppendTimes.Add((cluster.World.Now - start) / 20);
            // CheckAppends demands each append exactly once, in order. ConcludeAsync crashes two primaries in turn, reads every key after
            // each crash, and checks that all operations were linearizable.
            service.CheckAppends("k", await client.GetAsync("k"));
            await service.ConcludeAsync();
        }

        var (synchronous, asynchronous) = (averageAppendTimes[0], averageAppendTimes[1]);
        cluster.World.Note($"an append takes {synchronous.TotalMilliseconds:0.0} ms synchronously and {asynchronous.TotalMilliseconds:0.0} ms asynchronously");
        // Consent is the rule that a synchronous primary answers only after its backup has confirmed the operation.
        Rules.Consent.Check(
            synchronous >= 2 * OneWayDelay,
            $"a synchronous append returned after {synchronous.TotalMilliseconds:0.0} ms, but a round trip to the backup takes {2 * OneWayDelay.TotalMilliseconds} ms");
        Rules.FastAppend.Check(
            cluster.World,
            (long)asynchronous.TotalMicroseconds,
            "microseconds for an asynchronous append",
            "check what an append waits for");
    }

    /// <summary>In asynchronous mode, an answered append is lost if the primary crashes before its backup has it; in synchronous mode,
    /// nothing is lost.</summary>
    /// <remarks>The scenario passes only if the asynchronous append is really lost, and the earlier appends are not. Usual bug: the
    /// asynchronous primary waits for its backup before it answers.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.9.0")]
    public async Task An_asynchronous_primary_can_lose_answered_appends(PbCluster cluster)
    {
        foreach (var mode in new[] { ReplicationMode.Asynchronous, ReplicationMode.Synchronous })
        {
            cluster.World.Announce($"{In(mode)}, a client appends while the primary has a backup");
            var random = cluster.RandomFor(0);
            var service = cluster.NewService(mode);
            var clients = await service.StartAsync(servers: 3, clients: 2);
            var (writer, reader) = (clients[0], clients[1]);
            for (var number = random.Next(1, 5); number > 0; number--)
                await writer.AppendAsync("before", Appends.Text(writer.Id, number));
            var view = await service.SettleAsync();
            var (primary, backup) = (service.Node(view.Primary), service.Node(view.Backup));
            var valueBefore = await writer.GetAsync("before");
            await cluster.PassAsync(Durations.Lag + random.Between(TimeSpan.Zero, 200.Milliseconds()));
            cluster.World.Announce($"{In(mode)}, a client appends while the primary can't reach its backup");
            // Network.Cut cuts only this direction, whereas service.Cut cuts both.
            cluster.Network.Cut(primary, backup);
            var isAsynchronous = mode == ReplicationMode.Asynchronous;
            cluster.PatienceRule = isAsynchronous ? Rules.Operation : null;
            var write = writer.AppendAsync("k", Appends.Text(writer.Id, 1));
            // An asynchronous primary must answer promptly. A synchronous primary must not answer: StaysOpenAsync waits for some seconds,
            // and fails the trial if the append returns. That client retries after the crash.
            if (isAsynchronous)
                await write;
            else
                await service.StaysOpenAsync(write, "the backup does not have the data", writer);
            cluster.World.Announce($"{In(mode)}, the primary crashes after an append that couldn't reach its backup");
            primary.Crash();
            await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
            cluster.Patience = null;
            await service.FinishAsync(write);
            cluster.PatienceRule = Rules.Failover;
            var value = await reader.GetAsync("k");
            if (!isAsynchronous)
            {
                service.CheckAppends("k", value);
                service.CheckHistory();
                continue;
            }

            // The answered append must be lost, so the history must not be linearizable. The string picks the hints in FAILURES.md.
            Rules.OnlyLatestLost.WithHints("nothing-lost").Check(
                value.Length == 0 && !service.IsLinearizable(),
                $"the new primary returns \"{value}\", although the old primary could not have sent it that append");
            // The earlier appends must survive: GetsAsync fails the trial on any other value. Its anchor picks the hints, too. "hole" is
            // for a failover that loses or revives the wrong operations, and "lost" for an answered write that is missing.
            await reader.GetsAsync("before", valueBefore, anchor: "hole");
        }
    }

    /// <summary>A primary that doesn't know that it was replaced returns old values in asynchronous mode, and doesn't answer in synchronous
    /// mode.</summary>
    /// <remarks>Usual bug: the primary asks its backup before each get in asynchronous mode, too, so gets are not faster.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.9.0")]
    public async Task An_asynchronous_old_primary_returns_old_values(PbCluster cluster)
    {
        foreach (var mode in new[] { ReplicationMode.Asynchronous, ReplicationMode.Synchronous })
        {
            cluster.World.Announce($"{In(mode)}, one client puts a value, and another gets it");
            var random = cluster.RandomFor(0);
            var service = cluster.NewService(mode);
            var clients = await service.StartAsync(servers: 3, clients: 2);
            var (staleClient, writer) = (clients[0], clients[1]);
            await writer.PutAsync("k", "old");
            var view = await service.SettleAsync();
            await staleClient.GetsAsync("k", "old");
            await cluster.PassAsync(Durations.Lag);
            var oldPrimary = service.Node(view.Primary);
            cluster.World.Announce($"{In(mode)}, the primary loses the view service, and one client reaches only that server");
            // ReachOnly limits only the servers that a client reaches. So also cut the view service's replies to the stale client, which
            // must never hear of the new primary.
            service.Cut(oldPrimary, service.ViewService);
            staleClient.ReachOnly(oldPrimary);
            cluster.Network.Cut(service.ViewService, staleClient.Node);
            // In asynchronous mode, no other server may tell the old primary that it was replaced. In synchronous mode, the old primary
            // must not answer, whether its backup refuses or is unreachable, so try both.
            if (mode == ReplicationMode.Asynchronous)
                service.Cut(oldPrimary, service.Except(oldPrimary));
            else if (random.Next(2) == 0)
                service.Cut(oldPrimary, service.Node(view.Backup));
            await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
            writer.ReachOnly(service.Node(view.Backup));
            cluster.PatienceRule = Rules.Failover;
            await writer.GetsAsync("k", "old", anchor: mode == ReplicationMode.Asynchronous ? "hole" : "lost");
            await writer.PutAsync("k", "new");
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 500.Milliseconds()));
            if (mode == ReplicationMode.Asynchronous)
            {
                // However long the old primary hears from no other server, it must keep answering.
                await cluster.PassAsync(10.Seconds());
                cluster.PatienceRule = Rules.Operation;
                var value = await staleClient.GetAsync("k");
                Rules.OnlyLatestLost.WithHints("nothing-lost").Check(
                    value == "old" && !service.IsLinearizable(),
                    $"a deposed primary returned \"{value}\", but it can only have \"old\"");
                cluster.World.Announce("in asynchronous mode, all links are repaired, and the old primary's client asks again");
                cluster.EndFaults();
                // Give the old primary time to learn that it is idle. From then on, it must refuse clients.
                await cluster.PassAsync(3 * Pace.Ping);
                cluster.PatienceRule = Rules.Failover;
                await staleClient.GetsAsync("k", "new", anchor: "old-primary");
                continue;
            }

            // In synchronous mode, the old primary can't get its backup's consent, so the get must wait for the repair.
            cluster.Patience = null;
            var get = staleClient.GetAsync("k");
            await service.StaysOpenAsync(get, "its client could reach only an old primary", staleClient);
            cluster.World.Announce("in synchronous mode, all links are repaired while the old primary's client waits for a get");
            cluster.EndFaults();
            await service.FinishAsync(get);
            service.CheckHistory();
        }
    }

    /// <summary>If an asynchronous primary crashes, only its latest appends can be lost: the new primary has a prefix of the appends,
    /// without a gap or a duplicate.</summary>
    /// <remarks>
    /// <para>In each round, a client appends while messages to the backup are reordered, and sometimes lost. Then the primary crashes,
    /// often before the last appends have arrived, and sometimes after another server has replaced the backup.</para>
    /// <para>Usual bugs: messages to the backup arrive in the wrong order; the primary doesn't resend a lost message, and sends the next
    /// one; the backup executes a repeated message again; a new backup gets all the data, and then operations that the data already
    /// includes; the backup gets operations without their request numbers, or only the last operation for each key, or nothing until the
    /// clients pause.</para>
    /// <para>Three staged cases follow: a retry at the new primary, a crash before the first backup has the data, and crashes under
    /// load.</para>
    /// </remarks>
    [Scenario(Part = "C", ChangedIn = "1.13.0")]
    public async Task Only_the_last_appends_can_be_lost(PbCluster cluster)
    {
        var service = cluster.NewService(ReplicationMode.Asynchronous);
        var client = (await service.StartAsync(servers: 3, clients: 1))[0];
        var (number, hasCheckedARound) = (0, false);
        for (var round = 0; round < 4; round++)
        {
            var random = cluster.RandomFor(round);
            var key = $"key {round}";
            cluster.EndFaults();
            var view = await service.SettleAsync();
            var (primary, backup) = (service.Node(view.Primary), service.Node(view.Backup));
            cluster.Network.SetLatency(primary, backup, 1.Milliseconds(), 60.Milliseconds());
            var isUnreliable = random.Next(2) == 0;
            using var phase = cluster.World.Announce(isUnreliable
                ? "a client appends on an unreliable network, and messages to the backup can overtake each other"
                : "a client appends while messages to the backup can overtake each other");
            if (isUnreliable)
                cluster.Profile = cluster.Unreliable;
            cluster.PatienceRule = Rules.UnreliableOperation;
            var firstNumber = number + 1;
            var count = random.Next(5, 25);
            for (var append = 0; append < count; append++)
                await client.AppendAsync(key, Appends.Text(client.Id, ++number));
            if (isUnreliable)
            {
                cluster.World.Announce("after a client's appends, the losses end, and the primary is cut off from its backup");
                var afterLosses = await EndLossesAsync(service, view);
                // The view service may have missed so many pings that it has replaced a server.
                if (afterLosses != view)
                    continue;
            }

            // Sometimes replace the backup first, so that the successor gets the appends through a state transfer.
            if (random.Next(3) == 0)
            {
                cluster.World.Announce("the backup crashes after a client's appends, so that the idle server can replace it");
                backup.Crash();
                // Wait longer than Pace.Death, so that the backup counts as dead.
                await cluster.PassAsync(random.Between(700.Milliseconds(), 1.Seconds()));
                // No server can succeed the primary until it has sent the next backup the data, and has acknowledged that view.
                await WaitForAnotherBackupAsync(service, view.Backup);
                await cluster.PassAsync(5 * Pace.Ping);
            }

            var viewAtCrash = await service.ViewAsync();
            // Check this round only if the primary is still the same, and has a live backup to succeed it.
            if (viewAtCrash.Primary != view.Primary || viewAtCrash.Backup is null || !service.Node(viewAtCrash.Backup).IsUp)
                continue;
            hasCheckedARound = true;
            await service.AcknowledgedAsync(viewAtCrash);
            cluster.World.Announce("the primary crashes after a client's appends, and the client reads them at its successor");
            primary.Crash();
            await service.ViewAsync("the backup to become the primary", now => now.Primary == viewAtCrash.Backup);
            cluster.PatienceRule = Rules.Failover;
            var actual = await client.GetAsync(key);
            var allAppends = string.Concat(Enumerable.Range(firstNumber, count).Select(n => Appends.Text(client.Id, n)));
            Rules.OnlyLatestLost.Check(
                allAppends.StartsWith(actual, StringComparison.Ordinal),
                $"after a failover, the appends of {client} have a gap, a repetition or a wrong order: "
                + $"\"{key}\" is {TraceText.Difference(actual, allAppends)}");
        }

        if (!hasCheckedARound)
            throw new InconclusiveException("an unexpected server was the primary in every round");
        // Each of these further cases runs on a new service.
        cluster.World.Announce("the answer to an append is lost, and its client can ask again only after the primary's crash");
        await AsynchronousFailovers.RepeatAtTheNextPrimaryAsync(cluster);
        cluster.World.Announce("a client appends while the primary is cut off from its first backup; then the primary crashes");
        await AsynchronousFailovers.CrashBeforeTransferAsync(cluster);
        await AsynchronousFailovers.CrashUnderLoadAsync(cluster);
    }

    // Makes the network reliable again, and returns the view once pings have got through. If a server crashed while the survivor's pings
    // were still missing, the view service could remove the survivor, which has the only copy of the data. The cut keeps the backup from
    // catching up during this wait, so that the last appends can still be lost.
    private static async Task<View> EndLossesAsync(Service service, View view)
    {
        service.Cut(service.Node(view.Primary), service.Node(view.Backup));
        service.Cluster.Profile = service.Cluster.Reliable;
        await service.Cluster.PassAsync(3 * Pace.Ping);
        return await service.ViewAsync();
    }

    /// <summary>Appends that only a replaced primary had are lost, and don't come back when that server becomes the backup and then the
    /// primary again.</summary>
    /// <remarks>
    /// <para>In each round, server A begins as the primary, and B as its backup:</para>
    /// <list type="number">
    /// <item>A is cut off. It answers the writer's writes, and executes the retrier's append, whose answer is lost. B gets none of
    /// these.</item>
    /// <item>B takes over, and A returns as its backup. The writes of step 1 must be gone.</item>
    /// <item>B crashes, so A takes over again. The writes must still be gone.</item>
    /// <item>The retrier asks again. A must execute the append like a new operation.</item>
    /// <item>A crashes and restarts at once, so B takes over, and the roles are swapped for the next round.</item>
    /// </list>
    /// <para>A last case checks that a returning primary doesn't pass a lost append on to a third server.</para>
    /// <para>Usual bugs: a server that becomes the primary again sends messages that were left over from its earlier time as primary; a
    /// former primary keeps its own data, or its clients' request numbers, when it becomes the backup.</para>
    /// </remarks>
    [Scenario(Part = "C", ChangedIn = "1.13.0")]
    public async Task Lost_appends_do_not_come_back(PbCluster cluster)
    {
        var service = cluster.NewService(ReplicationMode.Asynchronous);
        var clients = await service.StartAsync(servers: 2, clients: 3);
        var (writer, reader, retrier) = (clients[0], clients[1], clients[2]);
        var number = 0;
        // A client may have to find the new primary first.
        cluster.PatienceRule = Rules.Failover;
        for (var round = 0; round < 2; round++)
        {
            cluster.World.Announce("both servers are up and connected, and a client appends to a new key");
            var key = $"key {round}";
            var view = await service.SettleAsync();
            var (oldPrimary, successor) = (service.Node(view.Primary), service.Node(view.Backup));
            var kept = Appends.Text(writer.Id, ++number);
            await writer.AppendAsync(key, kept);
            // This get lets the retrier find the primary now, so that its append below goes straight there.
            await retrier.GetAsync(key);
            await cluster.PassAsync(Durations.Lag);

            cluster.World.Announce("clients write at a primary that is cut off from its backup and the view service");
            service.Cut(oldPrimary, [service.ViewService, successor]);
            writer.ReachOnly(oldPrimary);
            service.Cut(writer.Node, service.ViewService);
            // The retrier's append reaches the old primary within the 10 ms, but the reply is lost. Then the retrier is cut off, so that it
            // can't retry.
            cluster.Network.Cut(oldPrimary, retrier.Node);
            cluster.Patience = null;
            var retriedAppend = retrier.AppendAsync($"repeated {round}", "once");
            await cluster.PassAsync(10.Milliseconds());
            service.Cut(retrier.Node, [service.ViewService, .. service.Servers]);
            cluster.PatienceRule = Rules.Failover;
            for (var remaining = cluster.RandomFor(round).Next(1, 5); remaining > 0; remaining--)
                await writer.AppendAsync(key, Appends.Text(writer.Id, ++number));
            // Only the old primary ever has this key. The key survives if that server merges a state transfer into its old data.
            await writer.PutAsync($"lost {round}", "lost");
            await service.ViewAsync("the backup to become the primary", now => now.Primary == view.Backup);
            // Give the backup time to learn the new view. Until then, it would rightly accept the old primary's remaining messages.
            await cluster.PassAsync(3 * Pace.Ping);
            cluster.World.Announce("a replaced primary, whose last writes reached no backup, is connected again");
            cluster.EndFaults();
            // The retrier stays cut off until the old primary has taken over again.
            service.Cut(retrier.Node, [service.ViewService, .. service.Servers]);
            await service.SettleAsync();
            await reader.GetsAsync(key, kept, anchor: "hole");

            cluster.World.Announce("the second primary crashes and restarts, so the first takes over again, and a client reads");
            successor.Crash();
            await service.ViewAsync("the first primary to take over again", now => now.Primary == view.Primary);
            successor.Start();
            await service.SettleAsync();
            await reader.GetsAsync(key, kept, anchor: "hole");
            await reader.GetsAsync($"lost {round}", "", anchor: "hole");
            cluster.World.Announce("a client whose append reached the primary while that was cut off can now ask again");
            // The first primary once executed this append, but the effect was lost, so it must not dismiss the retry as a duplicate.
            cluster.EndFaults();
            await service.FinishAsync(retriedAppend);
            await reader.GetsAsync($"repeated {round}", "once", anchor: "lost");
            cluster.World.Announce("the primary crashes and restarts at once, and a client reads");
            // The reader's clerk first asks the restarted server, which is empty, and must not answer.
            oldPrimary.Crash();
            oldPrimary.Start();
            await reader.GetsAsync(key, kept, anchor: "hole");
            cluster.EndFaults();
        }

        cluster.World.Announce("a cut-off primary gets an append, and returns as the backup; then two primaries crash in turn");
        await ReturningPrimary.RunAsync(cluster);
    }

    /// <summary>As long as the primary stays the same, operations are linearizable in asynchronous mode, too.</summary>
    /// <remarks>
    /// <para>Each round replaces the backup while clients work. Three staged cases follow, in which the backup must catch up in time for a
    /// failover: after a long cut, over a slow link, and during a large transfer.</para>
    /// <para>Usual bugs: the backup executes a repeated message again; it is not brought up to date; operations during the transfer never
    /// reach a new backup; the primary keeps waiting for a dead backup; it drops operations if too many of them wait for its backup; a
    /// server doesn't wait long enough for the reply to a ping.</para>
    /// </remarks>
    [Scenario(Part = "C", ChangedIn = "1.18.0")]
    public async Task Nothing_is_lost_while_the_primary_stays_the_same(PbCluster cluster)
    {
        var hasCheckedARound = false;
        for (var round = 0; round < 3; round++)
        {
            var random = cluster.RandomFor(round);
            var service = cluster.NewService(ReplicationMode.Asynchronous);
            var clients = await service.StartAsync(servers: 3, clients: 3);
            var view = await service.SettleAsync();
            cluster.World.Announce("three clients work, and the backup crashes while a third server is idle");
            cluster.Patience = null;
            // Both workloads keep their clients busy in the background, with random operations on the given keys.
            var load = new KvWorkload(service, "a", "b") { PauseMax = 30.Milliseconds() };
            // This key gets only appends, because a put would hide missing ones.
            var appends = new KvWorkload(service, "c") { PauseMax = 30.Milliseconds(), IsOnlyAppends = true };
            load.Start(clients.Skip(1));
            appends.Start(clients.Take(1));
            await cluster.PassAsync(random.Between(300.Milliseconds(), 1.Seconds()));
            var (primary, backup) = (service.Node(view.Primary), service.Node(view.Backup));
            backup.Crash();
            // Either messages are lost, or the next backup gets the data slowly, while clients continue.
            if (random.Next(2) == 0)
            {
                // Losses may begin only when the dead backup has left the view, or lost pings could get the primary removed first.
                await service.RemovedAsync(view.Backup);
                cluster.World.Announce("clients work on an unreliable network after the backup has crashed");
                cluster.Profile = cluster.Unreliable;
            }
            else
            {
                cluster.World.Announce("the backup has crashed, and clients work while the link to the next one is slow");
                cluster.Network.SetLatency(primary, service.Except(primary, backup)[0], OneWayDelay, OneWayDelay + 1.Milliseconds());
            }

            await cluster.PassAsync(random.Between(1.Seconds(), 2.Seconds()));
            cluster.World.Announce("the crashed backup restarts, the network is repaired, and the clients finish");
            cluster.EndFaults();
            await load.FinishAsync();
            await appends.FinishAsync();
            // After faults, the primary is allowed this much time to send everything that its backup lacks.
            await cluster.PassAsync(Rules.Settled.Limit);

            // If lost pings got the primary replaced, operations may rightly be lost, so this round proves nothing.
            if ((await service.ViewAsync()).Primary != view.Primary)
                continue;
            hasCheckedARound = true;
            await service.ConcludeAsync();
        }

        if (!hasCheckedARound)
            throw new InconclusiveException("the primary was replaced in every round");
        // Each of these further cases runs on a new service.
        cluster.World.Announce("a client appends 600 times while the backup is cut off; after the repair, the primary crashes");
        await AsynchronousFailovers.AppendWithoutTheBackupAsync(cluster);
        cluster.World.Announce("after 300 appends, a first backup joins, and the servers' links are slow; then the primary crashes");
        await AsynchronousFailovers.AppendBeforeTheBackupAsync(cluster);
        cluster.World.Announce("a client appends while a new backup gets 300 keys; then the primary crashes");
        await LargeTransfer.RunAsync(cluster, ReplicationMode.Asynchronous);
    }

    private static string In(ReplicationMode mode) => mode == ReplicationMode.Synchronous ? "in synchronous mode" : "in asynchronous mode";

    // Waits for a view with a different backup, which takes longer if the view service looks for dead servers only now and then. If the
    // rule's time limit passes first, this returns without failing.
    private static async Task WaitForAnotherBackupAsync(Service service, ServerId? backup)
    {
        var world = service.Cluster.World;
        for (var end = world.Now + Rules.NextViewAfterStep.Limit; world.Now < end; await service.Cluster.PassAsync(Pace.Ping))
        {
            if ((await service.ViewAsync()).Backup is { } currentBackup && currentBackup != backup)
                return;
        }
    }
}
