namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Part B: checks that a key/value store on two servers, a primary and a backup, executes each get, put and append exactly once
/// and in the same order on both, even if messages are lost.</summary>
/// <remarks>
/// <para>A view service assigns the two roles, and each assignment is a numbered <i>view</i>. The primary copies all its data to a new
/// backup (the <i>transfer</i>), and then <i>acknowledges</i> the view. A <i>clerk</i> is the client library, which retries each operation
/// until it returns.</para>
/// <para>The tests can't look inside a backup, so a typical scenario makes it take over:</para>
/// <list type="number">
/// <item>Start a <c>service</c>: the view service, servers and clients. The <c>cluster</c> is the simulated network and time around
/// it.</item>
/// <item>Write something, such as "k" = "1".</item>
/// <item>Wait for an acknowledged view (<c>SettleAsync</c>), and crash the primary. Never crash it earlier: servers have no disk, so even a
/// correct service would stop for good.</item>
/// <item>Read "k" from the former backup, and check that all operations were linearizable (<c>CheckHistory</c>).</item>
/// </list>
/// <para><see cref="Service.ConcludeAsync"/> does steps 3 and 4 for every key, with two crashes in a row.</para>
/// <para>Each operation has the time limit of the <c>PatienceRule</c> under which it began, at first 1 s (<c>Rules.Operation</c>). Choose a
/// more generous rule before any operation that a fault can delay. <c>LimitSeconds</c> raises the limit on a trial's virtual time.</para>
/// </remarks>
public sealed class ServiceScenarios
{
    /// <summary>A single server executes gets, puts and appends correctly.</summary>
    /// <remarks>Usual bugs: a get of a missing key returns null; an append to a missing key is lost; the first primary waits for a
    /// backup.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task A_single_server_serves_clients(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 1, clients: 2);
        // Unlike GetAsync, GetsAsync fails the trial unless it gets the given value.
        await clients[0].GetsAsync("a", "");
        await clients[0].PutAsync("a", "1");
        await clients[1].AppendAsync("a", "2");
        await clients[0].GetsAsync("a", "12");
        await clients[0].AppendAsync("b", "3");
        await clients[1].GetsAsync("b", "3");
        // The same client appends the same text again. This is a new operation, and must not be mistaken for a retry.
        await clients[0].AppendAsync("b", "3");
        await clients[1].GetsAsync("b", "33");
        service.CheckHistory();
    }

    /// <summary>A client that asks before any server has started gets its answer from the first primary.</summary>
    /// <remarks>Usual bug: the clerk expects each view to have a primary, but view 0 has none.</remarks>
    [Scenario(Part = "B", AddedIn = "1.5.0")]
    public async Task A_client_can_ask_before_there_is_a_primary(PbCluster cluster)
    {
        var service = cluster.NewService();
        // With asksEarly, StartAsync begins a get before it starts the servers, and fails the trial unless that get returns.
        await service.StartAsync(servers: 2, clients: 1, asksEarly: true);
        service.CheckHistory();
    }

    /// <summary>Keys and values can be empty, keys can differ only in case, and a client's clock can be set back.</summary>
    /// <remarks>Usual bugs: a put of an empty value is treated as a get; the clerk numbers its operations by the time of day.</remarks>
    [Scenario(Part = "B", AddedIn = "1.5.0")]
    public async Task Keys_and_values_can_be_any_strings_and_clocks_can_jump(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 1, clients: 2);
        await clients[0].PutAsync("a", "1");
        // The client's next operation is newer than its last one, whatever time its clock shows.
        clients[0].Node.JumpClock(-3600.Seconds());
        await clients[0].AppendAsync("A", "2");
        await clients[1].GetsAsync("A", "2");
        await clients[1].PutAsync("a", "");
        await clients[0].GetsAsync("a", "");
        await clients[0].AppendAsync("", "empty");
        await clients[1].GetsAsync("", "empty");
        service.CheckHistory();
    }

    /// <summary>A new backup gets all existing data, and can take over with it when the primary crashes.</summary>
    /// <remarks>Usual bugs:
    /// <list type="bullet">
    /// <item>A new backup gets only new operations.</item>
    /// <item>A new backup gets the data only with the next operation.</item>
    /// <item>The primary's pause between retries grows without limit.</item>
    /// <item>The primary remembers what its previous backup confirmed, and so sees nothing to send or to acknowledge.</item>
    /// </list>
    /// </remarks>
    [Scenario(Part = "B", LimitSeconds = 1200, ChangedIn = "1.19.0")]
    public async Task A_new_backup_gets_all_data(PbCluster cluster)
    {
        var service = cluster.NewService();
        var client = (await service.StartAsync(servers: 1, clients: 1))[0];
        cluster.World.Announce("in each of three rounds, a client writes, a new backup joins, and the primary crashes");
        // Each round begins and ends with a single live server, so the data survives only if every transfer is complete.
        for (var round = 0; round < 3; round++)
        {
            var random = cluster.RandomFor(round);
            for (var key = 0; key < 5; key++)
                await client.AppendAsync($"key {key}", $"[{round}]");
            service.AddServers(1);
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 300.Milliseconds()));
            cluster.PatienceRule = Rules.Failover;
            // This put may come before, during or after the transfer.
            await client.PutAsync("while it comes", $"{round}");
            var view = await service.SettleAsync();
            service.Node(view.Primary).Crash();
            // Each key must hold "[0][1]..." up to this round. The anchor is the section of FAILURES.md to which a failure links.
            for (var key = 0; key < 5; key++)
                await client.GetsAsync(
                    $"key {key}", string.Concat(Enumerable.Range(0, round + 1).Select(n => $"[{n}]")), anchor: "lost");
            await client.GetsAsync("while it comes", $"{round}", anchor: "lost");
            cluster.PatienceRule = Rules.Operation;
        }

        cluster.World.Announce("a new backup joins while no client sends anything; then the primary crashes");
        service.AddServers(1);
        // SettleAsync is avoided here, because it sends a put, which could prompt the primary to transfer the data.
        var lastView = await service.ViewAsync("a new backup", now => now.Backup is not null);
        // A typical primary finishes the transfer in this time. AcknowledgedAsync keeps waiting for a slower one.
        await cluster.PassAsync(2.Seconds());
        await service.AcknowledgedAsync(lastView);
        service.Node(lastView.Primary).Crash();
        cluster.PatienceRule = Rules.Failover;
        await client.GetsAsync("while it comes", "2", anchor: "lost");

        cluster.World.Announce("a new backup is cut off from the primary for 50 s; after the repair, the primary crashes");
        await CutOffNewBackupAsync(cluster, service);
        await client.GetsAsync("while it comes", "2", anchor: "lost");

        // Repeat the check without client traffic for other view changes: the backup is replaced, restarts, or leaves and returns.
        await new SilentViewChanges(service, client).RunAsync();
        service.CheckHistory();
    }

    // However long the primary has failed to reach a new backup, it must send the data soon after the link is repaired. This ends by
    // crashing the primary, so that the caller can check what the backup got.
    private static async Task CutOffNewBackupAsync(PbCluster cluster, Service service)
    {
        var view = await service.ViewAsync("a primary without a backup", now => now.Backup is null);
        service.AddServers(1);
        service.Cut(service.Node(view.Primary), service.Servers[service.Servers.Count - 1]);
        await service.ViewAsync("a new backup", now => now.Backup is not null);
        // After this long, a primary that doubles its pause between retries can sleep past the limit of Rules.Settled.
        await cluster.PassAsync(50.Seconds());
        cluster.Network.Heal();
        await cluster.PassAsync(Rules.Settled.Limit);
        service.Node(view.Primary).Crash();
    }

    /// <summary>Clerks contact the view service only if something is wrong, and servers only to ping it.</summary>
    /// <remarks>Usual bugs: the clerk asks for the view before each operation; a server does the same, to make sure that it is still the
    /// primary; a server tries forever to send its data to the backup of an old view.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.9.0")]
    public async Task The_view_service_gets_few_requests(PbCluster cluster)
    {
        var service = cluster.NewService();
        var client = (await service.StartAsync(servers: 3, clients: 1))[0];
        cluster.World.Announce("in each of five rounds, the backup crashes, and so does the next before the primary can reach it");
        // First create transfers that can never finish. In each round:
        // 1. The primary is cut off from the idle third server.
        // 2. The backup crashes, so the idle server becomes the next backup.
        // 3. The next backup crashes, too, without ever having heard from the primary.
        // A retry loop that outlives such a view adds to the requests that are counted below.
        for (var round = 0; round < 5; round++)
        {
            var oldView = await service.SettleAsync();
            var (primary, backup) = (service.Node(oldView.Primary), service.Node(oldView.Backup));
            service.Cut(primary, service.Servers.Except([primary, backup]));
            backup.Crash();
            var next = await service.ViewAsync("another server as the backup", now => now.Backup is { } other && other != oldView.Backup);
            // Within two ping intervals, the primary learns the view from the reply to a ping, and can begin the transfer.
            await cluster.PassAsync(2 * Pace.Ping);
            service.Node(next.Backup).Crash();
            // Repairs the links, and restarts both crashed servers.
            cluster.EndFaults();
        }

        cluster.World.Announce("requests are counted without faults: first while no client asks, then during 100 operations");
        // Fails if the client, a server or the view service exceeds its budget in the README.
        await ServiceLimits.CheckRequestsAsync(service, client);
        service.CheckHistory();
    }

    /// <summary>Each of a hundred appends is executed only once although messages are lost.</summary>
    /// <remarks>Usual bugs: a server executes a repeated request again; the clerk gives up; a lost reply of the backup stops the primary
    /// forever.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task An_append_is_executed_once_however_often_it_is_sent(PbCluster cluster)
    {
        var service = cluster.NewService();
        var client = (await service.StartAsync(servers: 2, clients: 1))[0];
        cluster.Profile = cluster.Unreliable;
        cluster.PatienceRule = Rules.UnreliableOperation;
        var appends = new Appends(service, "k");
        for (var number = 1; number <= 100; number++)
            await appends.NextAsync(client);
        // NextAsync appends a unique text each time. CheckAppends demands each text exactly once, and each client's texts in order.
        service.CheckAppends("k", await client.GetAsync("k"));
        await service.ConcludeAsync();
    }

    /// <summary>Primary and backup have the same values after several clients have written the same keys at the same time.</summary>
    /// <remarks>Usual bug: the backup executes concurrent operations in a different order than the primary.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public async Task Primary_and_backup_execute_operations_in_the_same_order(PbCluster cluster)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 2, clients: 5);
        for (var round = 0; round < 3; round++)
        {
            var view = await service.SettleAsync();
            // Messages from the primary to its backup may overtake each other.
            cluster.Network.SetLatency(service.Node(view.Primary), service.Node(view.Backup), 1.Milliseconds(), 30.Milliseconds());
            // In the background, the clients keep doing random gets, puts and appends on these keys.
            var load = new KvWorkload(service, "a", "b") { PauseMax = 10.Milliseconds() };
            load.Start(clients);
            await cluster.PassAsync(2.Seconds());
            await load.FinishAsync();
            await service.ConcludeAsync();
        }
    }

    /// <summary>After 90 concurrent appends to one key, both the primary and its backup have each appended text exactly once, and each
    /// client's texts in order.</summary>
    /// <remarks>Usual bugs: the backup executes the appends in a different order; an append is implemented as a get and a put, so another
    /// operation can come between them.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.5.0")]
    public Task Concurrent_appends_are_all_there(PbCluster cluster) => AppendConcurrentlyAsync(cluster, isUnreliable: false);

    /// <summary>The value contains each of 90 concurrent appends exactly once although messages are lost.</summary>
    /// <remarks>Usual bugs: a server executes a repeated request again; the backup executes the appends in a different order; the primary
    /// executes an operation that its backup didn't get.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.9.0")]
    public Task Concurrent_appends_are_all_there_on_an_unreliable_network(PbCluster cluster) =>
        AppendConcurrentlyAsync(cluster, isUnreliable: true);

    private static async Task AppendConcurrentlyAsync(PbCluster cluster, bool isUnreliable)
    {
        var service = cluster.NewService();
        var clients = await service.StartAsync(servers: 2, clients: 3);
        cluster.PatienceRule = isUnreliable ? Rules.UnreliableOperation : Rules.Operation;
        if (isUnreliable)
            cluster.Profile = cluster.Unreliable;
        cluster.World.Announce(isUnreliable
            ? "three clients append to one key at the same time, on an unreliable network"
            : "three clients append to one key at the same time");
        var appends = new Appends(service, "k");
        await Task.WhenAll(clients.Select(client => cluster.RunAsync(async () =>
        {
            for (var number = 1; number <= 30; number++)
                await appends.NextAsync(client);
        })));
        var value = await clients[0].GetAsync("k");
        service.CheckAppends("k", value);

        cluster.World.Announce("after 90 concurrent appends, the primary crashes on a reliable network, and a client reads the key");
        cluster.EndFaults();
        var view = await service.SettleAsync();
        service.Node(view.Primary).Crash();
        cluster.PatienceRule = Rules.Failover;
        await clients[1].GetsAsync("k", value, anchor: "lost");
        service.CheckHistory();
    }
}
