namespace Labs.KvServerLab.Tests;

/// <summary>Part B: requests and replies are lost, so the clerk (the client library) must resend, and must report honestly what it knows
/// about a put.</summary>
/// <remarks>
/// <para>A put names the version that it replaces (0 creates the key), and is refused if the key has another version. That makes a resend
/// safe, but its refusal ambiguous:</para>
/// <list type="number">
/// <item>A clerk puts "x" with version 1. The server executes the put, so the key has version 2, but the reply is lost.</item>
/// <item>The clerk resends the put, and is refused.</item>
/// <item>It would see the same if its request had been lost and another client had written the key. So it returns Maybe.</item>
/// </list>
/// <para>The cluster fails the trial if an operation exceeds the time limit that was set when the operation began. Before it starts an
/// operation that can't get a reply, a scenario must therefore lift the limit (<c>Patience = null</c>). It then sets a limit for later
/// operations (<c>PatienceRule</c>), repairs the link, and gives the stuck operation a deadline (<c>FinishAsync</c>).</para>
/// </remarks>
public sealed class RetryScenarios
{
    // The networks on which a client is cut off, and for how long at least. On Labrpc, the client's calls fail after a short delay; on
    // LabrpcSilent, only by their timeout; and on Prompt, immediately.
    private static readonly (NetworkProfile Network, TimeSpan Time)[] Outages =
        [(NetworkProfile.Labrpc, 240.Seconds()), (NetworkProfile.LabrpcSilent, 240.Seconds()), (Networks.Prompt, 10.Seconds())];

    // On the lossy network, a clerk resends about one put in five. So a correct clerk practically never returns Maybe this often in a row.
    private const int MaybesInARow = 30;

    /// <summary>A put returns Maybe if its reply was lost and the resend finds another version, because the clerk can't tell whether its
    /// own put or that of another client changed the version.</summary>
    /// <remarks>Usual bugs of a clerk: returning VersionMismatch although the put was executed; guessing Ok; giving up without an answer;
    /// returning Maybe for all later puts after one resend.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.9.0")]
    public async Task A_put_whose_reply_was_lost_returns_maybe(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 2);
        cluster.ExpectFaultsWithin(Rules.Operation); // Allows Maybe, and sets the time limit of each operation.
        for (var round = 0; round < 6; round++)
        {
            var random = cluster.RandomFor(round);
            var (cutOff, other) = random.Next(2) == 0 ? (clients[0], clients[1]) : (clients[1], clients[0]);
            var key = $"key {round}";
            // Unlike PutAsync and GetAsync, PutsAsync and GetsAsync are assertions: any other result fails the trial.
            await other.PutsAsync(key, "before", version: 0, expected: PutResult.Ok);

            using var phase = cluster.World.Announce("the replies to a client's put are lost for a while, and another client uses the key");
            // Requests still reach the server, so the put is executed. The other client polls the key until it sees that.
            cutOff.CutReplies();
            cluster.Patience = null;
            var put = cutOff.PutAsync(key, "blind", version: 1);
            var arrival = WaitForVersion2Async(cluster, other, key);
            // This affects only the failure report: if the wait for arrival times out, the report shows the put's messages.
            cluster.World.NotePromise(arrival, put);
            // Allow time for three operations: the put, a get that just misses it, and the next get.
            var threeOperations = Rules.Operation.Plus(2 * Rules.Operation.Limit);
            await cluster.WithinAsync(threeOperations, "the put to arrive", $"{cutOff}, round {round}", arrival);
            cluster.PatienceRule = Rules.Operation;
            // Sometimes the value is overwritten, so that not even reading the key would tell the clerk what became of its put.
            if (random.Next(2) == 0)
                await other.PutsAsync(key, "over it", version: 2, expected: PutResult.Ok);
            await CheckStaysPendingAsync(cluster, put, random.Between(0.Seconds(), 15.Seconds()), cutOff);

            // The next resend gets a reply: the key no longer has the put's version.
            cutOff.Reconnect();
            await cluster.FinishAsync(put);
            var result = await put;
            Rules.Maybe.Check(
                result == PutResult.Maybe,
                $"{cutOff} returned {result} instead of Maybe, although its first reply was lost and its retry found another version");
            cluster.World.Announce("after a put whose reply was lost, the client puts with an old version, without faults");
            await cutOff.PutsAsync(key, "stale", version: 0, expected: PutResult.VersionMismatch);
        }

        cluster.CheckHistory(); // All operations together must be linearizable.
    }

    /// <summary>If the request of a put was lost, the clerk sends it again and returns that request's result, or Maybe if another client
    /// has changed the version first.</summary>
    /// <remarks>Usual bugs of a clerk: returning Maybe after every resend, whatever the answer; assuming that the lost request was
    /// executed; giving up.</remarks>
    [Scenario(Part = "B")]
    public async Task A_put_whose_request_was_lost_is_sent_again(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 2);
        cluster.ExpectFaultsWithin(Rules.Operation);
        for (var round = 0; round < 8; round++)
        {
            var random = cluster.RandomFor(round);
            var (cutOff, other) = random.Next(2) == 0 ? (clients[0], clients[1]) : (clients[1], clients[0]);
            var (key, isOvertaken, keyExists) = ($"key {round}", random.Next(2) == 0, random.Next(3) > 0);
            if (keyExists)
                await other.PutsAsync(key, "before", version: 0, expected: PutResult.Ok);
            var version = keyExists ? 1 : 0;

            using var phase = cluster.World.Announce(isOvertaken
                ? "the requests of two puts are lost for a while, and another client puts one of the keys first"
                : "the requests of two puts are lost for a while, and no other client puts their keys");
            // Neither put reaches the server for now. The second put names a key that never exists, so its answer is certain.
            cutOff.CutRequests();
            cluster.Patience = null;
            var put = cutOff.PutAsync(key, "blind", version);
            var putOfMissingKey = cutOff.PutAsync($"no {key}", "blind", version: 1);
            cluster.PatienceRule = Rules.Operation;
            await CheckStaysPendingAsync(cluster, put, random.Between(0.Seconds(), 15.Seconds()), cutOff);
            if (isOvertaken)
                await other.PutsAsync(key, "faster", version, PutResult.Ok);
            await CheckStaysPendingAsync(cluster, put, random.Between(0.Seconds(), 1.Seconds()), cutOff);

            cutOff.Reconnect();
            await cluster.FinishAsync(put, putOfMissingKey);
            // If no other client wrote the key, the put must return Ok. If the put was overtaken, it may return Maybe or VersionMismatch.
            // VersionMismatch is honest if the clerk has read the key, and found another client's value at the next version.
            var result = await put;
            if (!isOvertaken || result != PutResult.VersionMismatch)
                CheckResentPut(
                    result, isOvertaken ? PutResult.Maybe : PutResult.Ok, isOvertaken ? "found another version" : "was executed", cutOff);
            CheckResentPut(await putOfMissingKey, PutResult.NoKey, "found no such key, so none of them was executed", cutOff);
            await other.GetsAsync(key, isOvertaken ? "faster" : "blind", version + 1);
        }

        cluster.CheckHistory();
    }

    /// <summary>Each put is executed only once, however often the clerk sends it, while eight puts at a time run on an unreliable
    /// network.</summary>
    /// <remarks>Usual bugs: the server executes a repeated request again; the clerk takes a missing answer for a refusal, or for success;
    /// overlapping puts share one field that says whether a put was resent; each operation leaves a timer behind.</remarks>
    [Scenario(Part = "B")]
    public async Task A_put_is_executed_once_however_often_it_is_sent(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 2);
        cluster.ExpectFaultsWithin(Rules.UnreliableOperation);
        cluster.Profile = cluster.Unreliable;
        string[] keys = ["a", "b", "c", "d"];
        cluster.World.Announce("one clerk puts a key with right and old versions while messages are lost");
        // Each key needs its own random sequence. The four keys below use RandomFor(0) to RandomFor(3), so this one takes the next.
        await CheckPutsExecuteOnceAsync(cluster, "first", puts: 20, cluster.RandomFor(keys.Length));
        // Count how often the nodes' code runs while they are idle. StaysIdleAsync fails if that count has grown much after the 200 puts
        // below, which means that finished puts leave timers running.
        var idle = await cluster.CountIdleTurnsAsync();
        cluster.World.Announce("one clerk puts four keys at once, with right and old versions, while messages are lost");
        await Task.WhenAll(keys.Select((key, i) => CheckPutsExecuteOnceAsync(cluster, key, 200 / keys.Length, cluster.RandomFor(i))));
        await cluster.StaysIdleAsync(idle);

        cluster.CheckHistory();
    }

    /// <summary>A clerk repeats its requests, with pauses, until the server answers, even if no message gets through for four
    /// minutes.</summary>
    /// <remarks>
    /// <para>Usual bugs of a clerk: giving up after some attempts, or after a minute; resending without pauses, or with pauses that grow
    /// without a limit; taking a missing answer for a missing key; returning a remembered value; resending after the answer has come;
    /// measuring time by a clock that can be set back.</para>
    /// <para><c>LimitSeconds</c> caps the trial's virtual time, and must leave room for all <see cref="Outages"/>, each up to a quarter
    /// longer.</para>
    /// </remarks>
    [Scenario(Part = "B", LimitSeconds = 900)]
    public async Task A_clerk_repeats_its_request_until_it_gets_a_reply(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 2);
        cluster.ExpectFaultsWithin(Rules.Operation);
        var random = cluster.RandomFor(0);
        foreach (var (round, (network, time)) in Outages.Index())
        {
            await clients[1].PutsAsync($"key {round}", "before", version: 0, expected: PutResult.Ok);
            // From now on, the clerk knows a value, but must not return it again without a new reply.
            await clients[0].GetsAsync($"key {round}", "before", version: 1);
            using var phase = cluster.World.Announce(network == Networks.Prompt
                ? "a client with a get and a put is cut off for seconds, and its calls fail immediately"
                : "a client with a get and a put is cut off for minutes");
            cluster.Profile = network;
            cluster.Network.Isolate(clients[0].Node);
            cluster.Patience = null;
            var calls = clients[0].Node.Calls;
            var get = clients[0].GetAsync($"key {round}");
            var put = clients[0].PutAsync($"key {round}", "after", version: 1);
            var outageLength = random.Between(time, time + (time / 4));
            await CheckStaysPendingAsync(cluster, Task.WhenAny(get, put), outageLength, clients[0]);
            // The rule's limit is for 30 s, or for 10 s in the short outage, in which calls fail immediately. Scale it to the actual
            // length: an outage of 270 s is nine such periods, so it gets eight times the limit in addition.
            var limitPeriodTicks = Math.Min(time.Ticks, 30.Seconds().Ticks);
            var extraRequests = Rules.RequestsWhileCutOff.Limit * (outageLength.Ticks - limitPeriodTicks) / limitPeriodTicks;
            Rules.RequestsWhileCutOff.Plus(extraRequests).Check(
                cluster.World, clients[0].Node.Calls - calls, "requests for two unanswered operations");

            cluster.World.Announce("a client that was cut off is connected again, with its clock set back, and makes more calls");
            cluster.Profile = cluster.Reliable;
            // Setting the time of day back an hour must not delay the next resend.
            clients[0].Node.JumpClock(-3600.Seconds());
            clients[0].Reconnect();
            // The two old operations may still be waiting for a timeout. New operations must not queue behind them.
            cluster.PatienceRule = Rules.Operation;
            await clients[0].PutsAsync($"key {round}", "outdated", version: 0, expected: PutResult.VersionMismatch);
            await clients[0].GetAsync($"key {round}");
            await cluster.FinishAsync(get, put);
            cluster.PatienceRule = Rules.Operation; // Redundant: FinishAsync leaves the limit as it is.
            CheckResentPut(await put, PutResult.Ok, "was done", clients[0]);
            await clients[1].GetsAsync($"key {round}", "after", version: 2);
        }

        cluster.World.Announce("all operations have returned, and the clients are idle for half a minute");
        await cluster.PassAsync(15.Seconds());
        // Rules.Quiet gives clients the 15 s above to stop sending. After that, it allows no request.
        var before = cluster.Network.Calls;
        await cluster.PassAsync(15.Seconds());
        Rules.Quiet.Check(cluster.World, cluster.Network.Calls - before, "requests in 15 s without an operation");

        cluster.CheckHistory();
    }

    /// <summary>Ten clients share a key although messages are lost in both directions.</summary>
    /// <remarks>This finds the bugs of the previous scenarios in combinations that those scenarios don't produce.</remarks>
    [Scenario(Part = "B")]
    public async Task Many_clients_share_a_key_on_an_unreliable_network(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 10);
        cluster.ExpectFaultsWithin(Rules.UnreliableOperation);
        cluster.Profile = cluster.Unreliable;
        // In the background, each client keeps getting the key, and eight times in ten then puts it. PassUntilAsync gives a slow solution
        // extra time for enough successful puts, and never fails.
        var load = new KvWorkload(cluster, "k") { GetsInTen = 2 };
        load.Start(clients);
        await cluster.PassAsync(5.Seconds());
        await cluster.PassUntilAsync(Limits.SlowWork, () => load.Oks >= 20);
        await load.FinishAsync();

        cluster.Profile = cluster.Reliable;
        // Each Ok added exactly 1 to the version, and each Maybe added 0 or 1.
        var end = await clients[0].GetAsync("k");
        Rules.RefusalIsFinal.Check(
            end.Version >= load.Oks && end.Version <= load.Oks + load.Maybes,
            $"{load.Oks} puts returned Ok and {load.Maybes} returned Maybe, but the key has version {end.Version}");

        cluster.CheckHistory();
    }

    /// <summary>A clerk notices by a timeout that a message was lost, because the network doesn't report losses.</summary>
    /// <remarks>Usual bug: a clerk waits forever for the reply to its first request.</remarks>
    [Scenario(Part = "B")]
    public async Task Lost_messages_are_noticed_by_a_timeout(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 5);
        cluster.ExpectFaults();
        cluster.Profile = NetworkProfile.LabrpcSilent;
        var load = new KvWorkload(cluster, "a", "b") { PauseMax = 200.Milliseconds() };
        load.Start(clients);
        await cluster.PassAsync(60.Seconds());
        cluster.EndFaults();
        await load.FinishAsync();

        cluster.CheckHistory();
    }

    /// <summary>Has client 0 put a series of values in a key that nobody else writes, and checks that each put is executed exactly once,
    /// even if it returns Maybe.</summary>
    private static async Task CheckPutsExecuteOnceAsync(KvCluster cluster, string key, int puts, Random random)
    {
        var clients = cluster.Clients;
        for (var version = 0; version < puts; version++)
        {
            // A put with an outdated version overlaps the real put. The clerk must not apply what it learns about one of them to the other.
            var pause = random.Between(0.Milliseconds(), 60.Milliseconds());
            var outdatedPut = version == 0 ? Task.CompletedTask : PutOutdatedAsync(version - 1, pause);
            var result = await clients[0].PutAsync(key, $"{version}", version);
            for (var maybes = 1; result == PutResult.Maybe; maybes++)
            {
                Rules.Maybe.Check(maybes < MaybesInARow, $"{MaybesInARow} puts in a row returned Maybe");

                // Nobody else writes this key, so the put that returned Maybe was executed. Confirm that with a second put of the same
                // version. If it is refused, count the original put as Ok, which ends the loop. If it returns Maybe too, try again.
                result = await clients[0].PutAsync(key, $"{version} again", version);
                Rules.RightAnswer.Check(
                    result is PutResult.VersionMismatch or PutResult.Maybe,
                    $"version {version} of \"{key}\" was replaced, but a second put with this version returned {result}");
                result = result == PutResult.VersionMismatch ? PutResult.Ok : result;
            }

            Rules.Maybe.Check(
                result == PutResult.Ok,
                $"a put with the current version {version} returned {result}, but only {clients[0]} writes");
            await clients[version % 2].GetsAsync(key, $"{version}", version + 1);
            await outdatedPut;
        }

        async Task PutOutdatedAsync(long version, TimeSpan pause)
        {
            await cluster.PassAsync(pause);
            var result = await clients[0].PutAsync(key, "outdated", version);
            Rules.RightAnswer.Check(
                result is PutResult.VersionMismatch or PutResult.Maybe,
                $"version {version} of \"{key}\" was replaced, but a later put with this version returned {result}");
        }
    }

    // Checks the result of a put whose first requests were lost. "why" says what happened to the resend, for the failure's message.
    private static void CheckResentPut(PutResult result, PutResult expected, string why, KvClient client) => Rules.Maybe.Check(
        result == expected,
        $"the first requests of {client} were lost and a later one {why}, but the clerk returned {result} instead of {expected}");

    private static async Task WaitForVersion2Async(KvCluster cluster, KvClient watcher, string key)
    {
        while ((await watcher.GetAsync(key)).Version < 2)
            await cluster.PassAsync(5.Milliseconds());
    }

    /// <summary>Lets time pass, and fails the trial if the operation has returned, although no reply could reach its client.</summary>
    private static async Task CheckStaysPendingAsync(KvCluster cluster, Task operation, TimeSpan time, KvClient client)
    {
        await cluster.PassAsync(time);
        Rules.NeedsReply.Check(
            !operation.IsCompleted,
            $"an operation of {client} returned although no reply could reach it: {cluster.History.LastAnswer(client)}");
    }
}
