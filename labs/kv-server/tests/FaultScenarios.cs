namespace Labs.KvServerLab.Tests;

/// <summary>Part B: tests the server and the clerk (its client library) with duplicated, late and slow messages, client crashes and pauses,
/// first separately and then all together.</summary>
/// <remarks>
/// <para>A put names the version that it replaces (0 creates the key), and is refused if the key has another version. A clerk that has
/// resent a put may return Maybe: the put may or may not have been executed.</para>
/// <para><c>StartAsync(n)</c> starts n clients, and creates the key "greeting". Call <c>ExpectFaults</c> before the first fault: it permits
/// Maybe, and lifts the time limit of each operation. <c>ExpectFaultsWithin</c> sets a new limit instead.</para>
/// <para>Most scenarios inject faults while a <see cref="KvWorkload"/> gets and puts a few shared keys in the background.
/// <c>PassUntilAsync</c> gives a slow solution extra time for enough successful puts (<c>Oks</c>), and never fails. <c>FinishAsync</c>
/// fails unless the pending operations return in time. Each result is checked when it returns, and <c>CheckHistory</c> checks that all
/// operations together are linearizable.</para>
/// </remarks>
public sealed class FaultScenarios
{
    /// <summary>The server executes a put only once, even if its request arrives twice, seconds apart.</summary>
    /// <remarks>Usual bug: the server doesn't compare versions, so the second copy of a request overwrites newer values.</remarks>
    [Scenario(Part = "B")]
    public async Task A_duplicated_request_is_executed_once(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(5);
        cluster.ExpectFaultsWithin(Rules.UnreliableOperation);
        // This network loses some messages, and delivers others a second time, one to three seconds later.
        cluster.Profile = Networks.Twice;
        var load = new KvWorkload(cluster, "a", "b") { PauseMax = 50.Milliseconds() };
        load.Start(clients);
        await cluster.PassAsync(15.Seconds());
        await cluster.PassUntilAsync(Limits.SlowWork, () => load.Oks >= 20);
        await load.FinishAsync();

        cluster.CheckHistory();
    }

    /// <summary>An old put changes nothing if it arrives half a minute late, long after its client has sent it again.</summary>
    /// <remarks>Usual bugs: a clerk takes an old reply for the answer to a later request; the server lets an old put overwrite a newer
    /// one.</remarks>
    [Scenario(Part = "B")]
    public async Task Very_late_messages_change_nothing(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(5);
        cluster.ExpectFaults();
        // This network loses some messages, and delays others by up to 25 s. The wait of 30 s below must be longer than that.
        cluster.Profile = Networks.Late;
        var load = new KvWorkload(cluster, "a", "b") { PauseMax = 500.Milliseconds() };
        load.Start(clients);
        await cluster.PassAsync(120.Seconds());
        cluster.EndFaults();
        await load.FinishAsync();
        // Let the last delayed requests arrive, and then read, so that the history shows any damage they have done.
        await cluster.PassAsync(30.Seconds());
        foreach (var client in clients)
            await client.GetAsync("a");

        cluster.CheckHistory();
    }

    /// <summary>A clerk gets its answers over a slow link, on which a reply can take four seconds, and doesn't trust a refusal that its own
    /// resend may have caused.</summary>
    /// <remarks>
    /// <para>A clerk may resend a put while it still waits for the first reply. The second request can then overtake the first, so the
    /// first request is refused although the put was executed.</para>
    /// <para>Usual bugs: the call's timeout is shorter than the round trip, perhaps only for resends, so the clerk resends forever and
    /// ignores every reply; a refusal of the first request counts as certain, even if the clerk has sent another.</para>
    /// </remarks>
    [Scenario(Part = "B")]
    public async Task A_clerk_waits_for_slow_replies(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(3);
        cluster.ExpectFaultsWithin(Rules.SlowOperation);
        cluster.World.Announce("three clients get and put values; two have slow links, and one of those makes many calls at once");
        // These are ranges of one-way delays. The lab promises students that a slow link takes at most 2 s each way.
        clients[0].SlowDown(1500.Milliseconds(), 2000.Milliseconds());
        clients[1].SlowDown(100.Milliseconds(), 2000.Milliseconds());
        // GetsInTen is the number of steps in ten that only get the key, and don't put it.
        var load = new KvWorkload(cluster, "a") { PauseMax = 100.Milliseconds(), GetsInTen = 5 };
        load.Start(clients);
        // The delays of client 1 vary widely, so its requests can overtake each other.
        var soleWriterPuts = Task.WhenAll(Enumerable.Range(0, 10).Select(key => PutAsSoleWriterAsync(clients[1], $"alone {key}")));
        // Each of these gets must keep the limit of SlowOperation, so a clerk must not make them wait for each other.
        var simultaneousGets = Task.WhenAll(Enumerable.Range(0, 100).Select(_ => clients[1].GetAsync("greeting")));
        await cluster.PassAsync(60.Seconds());
        await load.FinishAsync();
        await soleWriterPuts;
        await simultaneousGets;

        cluster.World.Announce("a slow link loses the first requests of a get and a put, and stays slow");
        // Without Patience, the next two operations have no time limit of their own. FinishAsync limits them once the link is back.
        cluster.Patience = null;
        clients[0].CutRequests();
        var get = clients[0].GetAsync("greeting");
        var put = clients[0].PutAsync("late", "value", 0);
        await cluster.PassAsync(cluster.RandomFor(0).Between(50.Milliseconds(), 500.Milliseconds()));
        clients[0].Reconnect();
        await cluster.FinishAsync(get, put);

        cluster.CheckHistory();
    }

    /// <summary>If a client crashes during a put, the put is executed once or not at all, and the other clients aren't disturbed.</summary>
    /// <remarks>Usual bug: the numbers that tell requests apart begin again after a restart.</remarks>
    [Scenario(Part = "B")]
    public async Task The_put_of_a_crashed_client_is_executed_once_or_never(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(5);
        cluster.ExpectFaults();
        cluster.Profile = cluster.Unreliable;
        var load = new KvWorkload(cluster, "a", "b") { PauseMax = 20.Milliseconds(), GetsInTen = 1 };
        load.Start(clients);
        for (var round = 0; round < 30; round++)
        {
            var random = cluster.RandomFor(round);
            // A random client crashes, either now, or just before or after it sends one of its next five requests.
            var victim = cluster.Draw(random);
            if (random.Next(3) == 0)
                victim.Node.Crash();
            else
                victim.CrashAt(EffectKind.Send, random.Next(1, 6), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            await cluster.PassAsync(random.Between(50.Milliseconds(), 600.Milliseconds()));
            foreach (var client in clients.Where(_ => random.Next(2) == 0))
                client.Restart();
        }

        cluster.EndFaults();
        await cluster.PassUntilAsync(Limits.SlowWork, () => load.Oks >= 20);
        await load.FinishAsync();

        cluster.CheckHistory();
    }

    /// <summary>Clients and the server continue correctly after pauses of several seconds, and with clocks that run at different
    /// speeds.</summary>
    /// <remarks>Usual bug: the code draws conclusions from the time that has passed.</remarks>
    [Scenario(Part = "B")]
    public async Task Paused_clients_and_servers_resume_correctly(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(4);
        cluster.ExpectFaults();
        var load = new KvWorkload(cluster, "a", "b") { PauseMax = 150.Milliseconds() };
        load.Start(clients);
        // Each round lets the clients' clocks drift by up to 10 % (the unit is parts per million), and pauses the server or a random
        // client. Some pauses outlast the default timeout of a call, which is 10 s.
        for (var round = 0; round < 12; round++)
        {
            var random = cluster.RandomFor(round);
            var node = random.Next(3) == 0 ? cluster.Server : cluster.Draw(random).Node;
            foreach (var client in clients)
                client.Node.SetClockDrift(random.Next(-100_000, 100_001));
            node.Pause();
            await cluster.PassAsync(random.Between(10.Milliseconds(), random.Next(2) == 0 ? 500.Milliseconds() : 15.Seconds()));
            node.Resume();
            await cluster.PassAsync(random.Between(10.Milliseconds(), 300.Milliseconds()));
        }

        cluster.EndFaults();
        await cluster.PassUntilAsync(Limits.SlowWork, () => load.Oks >= 20);
        await load.FinishAsync();

        cluster.CheckHistory();
    }

    /// <summary>Every client is served promptly after a random mix of cut links, one-way cuts, crashes of clients, pauses, drifting clocks
    /// and bad networks.</summary>
    [Scenario(Part = "B")]
    public async Task The_service_survives_a_storm(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(6);
        cluster.ExpectFaults();
        var load = new KvWorkload(cluster, "a", "b", "c") { PauseMax = 100.Milliseconds() };
        load.Start(clients);
        // Each InjectAsync injects or repairs one random fault, and lets some time pass. The server never crashes, because it has no disk.
        var faults = cluster.Faults();
        cluster.World.Announce("six clients get and put values while random faults come and go");
        for (var round = 1; round <= 40; round++)
            await faults.InjectAsync(cluster.RandomFor(round));

        cluster.World.Announce("all faults end; the pending operations must return, and then each client puts a new key");
        cluster.EndFaults();
        await load.FinishAsync();
        // The time limit of a fast link applies again. PutsAsync and GetsAsync also fail unless they get the result in their last
        // arguments.
        cluster.PatienceRule = Rules.Operation;
        foreach (var client in clients)
        {
            await client.PutsAsync($"after {client.Id}", "the storm", 0, PutResult.Ok);
            await clients[0].GetsAsync($"after {client.Id}", "the storm", 1);
        }

        cluster.CheckHistory();
    }

    // Nobody else writes this key, and each put has the current version. So every put is executed, and none may be reported as refused.
    private static async Task PutAsSoleWriterAsync(KvClient client, string key)
    {
        for (var version = 0; version < 10; version++)
        {
            var result = await client.PutAsync(key, $"{version}", version);
            Rules.Maybe.Check(
                result is PutResult.Ok or PutResult.Maybe,
                $"a put with the current version {version} returned {result}, but only {client} writes \"{key}\"");
        }
    }
}
