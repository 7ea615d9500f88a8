namespace Labs.KvServerLab.Tests;

/// <summary>Part A: server and clerk on a network that loses no messages.</summary>
/// <remarks>Every scenario also checks that the operations of all clients together are linearizable.</remarks>
public sealed class ReliableScenarios
{
    // The lower 32 bits of this version are 0.
    private const long FarAhead = 1L << 32;

    private static readonly string[] OddValues =
        ["second", " a|b,c:d;e/f\\g\"h'i=j&k%l#m\t", "\r\n\0", "null", "Größe \u00e9 \ud83d\ude00", "{\"value\":1}"];

    // These keys are similar, but all different.
    private static readonly string[] LikeKeys = ["key", "Key", " key", "key ", "key\t", "ke", "keyy", "kéy"];

    /// <summary>The server executes a put only if its version equals the key's. Version 0 creates the key, and each executed put adds
    /// 1.</summary>
    /// <remarks>Usual bugs: the server doesn't compare versions, or accepts newer ones; a refused put still changes something; any version
    /// creates a missing key; a version is cut to 32 bits; a put of the same value doesn't increase the version.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.5.0")]
    public async Task A_put_needs_the_right_version(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(2);
        for (var round = 0; round < 10; round++)
        {
            var random = cluster.RandomFor(round);
            var (one, other) = random.Next(2) == 0 ? (clients[0], clients[1]) : (clients[1], clients[0]);
            var key = $"key {random.Next()}";
            var ahead = random.NextInt64(2, 1000);

            await one.FindsNoKeyAsync(key);
            await one.PutsAsync(key, "too early", 1, PutResult.NoKey);
            await one.PutsAsync(key, "too early", ahead, PutResult.NoKey);
            await other.PutsAsync(key, "far too early", FarAhead, PutResult.NoKey);
            await other.FindsNoKeyAsync(key);

            await one.PutsAsync(key, "first", 0, PutResult.Ok);
            await other.GetsAsync(key, "first", 1);
            await one.PutsAsync(key, "first", 0, PutResult.VersionMismatch);
            await other.PutsAsync(key, "again", 0, PutResult.VersionMismatch);
            await other.PutsAsync(key, "ahead", ahead, PutResult.VersionMismatch);
            await one.PutsAsync(key, "far ahead", FarAhead + 1, PutResult.VersionMismatch);
            await one.GetsAsync(key, "first", 1);

            await other.PutsAsync(key, "second", 1, PutResult.Ok);
            await one.GetsAsync(key, "second", 2);
            await one.PutsAsync(key, "behind", 1, PutResult.VersionMismatch);
            await one.PutsAsync(key, "third", 2, PutResult.Ok);
            await other.PutsAsync(key, "again", 0, PutResult.VersionMismatch);
            await other.GetsAsync(key, "third", 3);
            await other.PutsAsync(key, "fourth", 3, PutResult.Ok);
            await one.GetsAsync(key, "fourth", 4);
            await one.PutsAsync(key, "fourth", 4, PutResult.Ok);
            await other.GetsAsync(key, "fourth", 5);
        }

        cluster.CheckHistory();
    }

    /// <summary>Each key has a separate version, which no put to another key changes.</summary>
    /// <remarks>Usual bugs: all keys share one version; a put to one key changes another key's version.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.5.0")]
    public async Task Each_key_has_its_own_version(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(3);
        var random = cluster.RandomFor(0);
        var versions = new long[8];
        for (var step = 0; step < 120; step++)
        {
            var key = random.Next(versions.Length);
            await cluster.Draw(random).PutsAsync($"key {key}", $"{key}.{step}", versions[key]++, PutResult.Ok);
            var asked = random.Next(versions.Length);
            var reply = await cluster.Draw(random).GetAsync($"key {asked}");
            Rules.RightAnswer.Check(
                reply.Version == versions[asked],
                $"\"key {asked}\" was put {versions[asked]} times, but its version is {reply.Version}");
        }

        foreach (var client in clients)
            await client.GetsAsync("greeting", (await clients[0].GetAsync("greeting")).Value, 1);

        cluster.CheckHistory();
    }

    /// <summary>Keys and values can be empty, or contain any characters. Keys that differ only in case or in spaces are different
    /// keys.</summary>
    /// <remarks>Usual bugs: an empty value counts as a missing key; a separator in a value breaks the format of a command or a
    /// table.</remarks>
    [Scenario(Part = "A", AddedIn = "1.5.0")]
    public async Task Keys_and_values_can_be_any_strings(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(2);
        var (one, other) = (clients[0], clients[1]);
        foreach (var key in LikeKeys.Append("").Append("Schlüssel \u00e9\n"))
        {
            await one.FindsNoKeyAsync(key);
            var version = 0;
            foreach (var value in OddValues.Prepend("").Append(""))
            {
                await one.PutsAsync(key, value, version, PutResult.Ok);
                version++;
                await other.PutsAsync(key, "again", 0, PutResult.VersionMismatch);
                await other.GetsAsync(key, value, version);
            }
        }

        cluster.CheckHistory();
    }

    /// <summary>Of all puts with the same version, the server executes exactly one, so a key's final version is the number of puts that
    /// returned Ok.</summary>
    /// <remarks>Usual bug: the server compares the version, awaits something, and then writes, although another put was executed
    /// meanwhile.</remarks>
    [Scenario(Part = "A")]
    public async Task Only_one_put_with_the_same_version_succeeds(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(10);
        var load = new KvWorkload(cluster, "k") { GetsInTen = 0 };
        load.Start(clients);
        await cluster.PassAsync(1.Seconds());
        await cluster.PassUntilAsync(Limits.SlowWork, () => load.Oks >= 100);
        await load.FinishAsync();

        var end = await clients[0].GetAsync("k");
        Rules.RefusalIsFinal.Check(end.Version == load.Oks, $"{load.Oks} puts returned Ok, but the key has version {end.Version}");

        cluster.CheckHistory();
    }

    /// <summary>A get sees every put that returned Ok before the get began, from any client and over any link.</summary>
    /// <remarks>Usual bugs: a clerk keeps values and answers from memory; a clerk requests values in advance.</remarks>
    [Scenario(Part = "A")]
    public async Task A_get_sees_every_put_that_has_returned(KvCluster cluster)
    {
        cluster.PatienceRule = Rules.SlowOperation;
        var clients = await cluster.StartAsync(6);
        // On a slow link, a clerk may time out and send again, so its puts can return Maybe.
        cluster.ExpectFaultsWithin(Rules.SlowOperation);
        foreach (var client in clients)
        {
            var random = cluster.RandomFor(client.Id);
            var slow = random.Between(1.Milliseconds(), 400.Milliseconds());
            client.SlowDown(slow, slow * 2);
        }

        var load = new KvWorkload(cluster, "a", "b", "c") { GetsInTen = 5, PauseMax = 100.Milliseconds() };
        load.Start(clients);
        await cluster.PassAsync(20.Seconds());
        await cluster.PassUntilAsync(Limits.SlowWork, () => load.Oks + load.Maybes >= 5);
        await load.FinishAsync();

        cluster.CheckHistory();
    }

    /// <summary>If a client makes many calls to one clerk at the same time, each call gets its own answer.</summary>
    /// <remarks>Usual bugs: a clerk keeps the pending request in a field; it makes a call wait for another one; it sends two equal puts as
    /// one request, and returns Ok for both; it refuses one of them before the other was executed; it answers a get with the older result
    /// of an earlier get.</remarks>
    [Scenario(Part = "A")]
    public async Task Calls_of_one_clerk_can_overlap(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(2);
        clients[0].SlowDown(5.Milliseconds(), 50.Milliseconds());
        for (var round = 0; round < 10; round++)
        {
            cluster.World.Announce("one clerk makes many puts at once, and then many gets; another client gets the keys, too");
            var keys = Enumerable.Range(0, 20).Select(number => $"{round}.{number}").ToList();
            await Task.WhenAll(keys.Select(key => clients[0].PutsAsync(key, $"of {key}", 0, PutResult.Ok)));
            await Task.WhenAll(keys.Select(key => clients[0].GetsAsync(key, $"of {key}", 1)));
            await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => clients[0].GetsAsync(keys[0], $"of {keys[0]}", 1)));
            foreach (var key in keys.Take(3))
                await clients[1].GetsAsync(key, $"of {key}", 1);

            cluster.World.Announce("one clerk makes the same put twice at once, and gets the key when one of them returns");
            await PutTwiceAtOnceAsync(clients[0], $"{round}.equal");
            cluster.World.Announce("one clerk begins a get before another client's put, and a second get after it");
            await GetBeforeAndAfterAPutAsync(cluster, $"{round}.0", cluster.RandomFor(round).Between(20.Milliseconds(), 50.Milliseconds()));
        }

        cluster.CheckHistory();
    }

    /// <summary>A thousand puts of a thousand bytes, each by a new clerk, cost a thousand requests and few additional bytes.</summary>
    /// <remarks>Usual bugs: a clerk asks for the version before it puts; the reply to a put contains the value; a clerk sends a request
    /// again without need.</remarks>
    [Scenario(Part = "A")]
    public async Task A_thousand_clerks_cost_a_thousand_requests(KvCluster cluster)
    {
        const int Each = 50;
        var clients = await cluster.StartAsync(20);
        var (calls, bytes) = (cluster.Network.Calls, cluster.Network.Bytes);
        var value = new string('v', 1000 - 8);
        cluster.World.Announce("1,000 new clerks each put a value of 1,000 bytes");
        await Task.WhenAll(clients.SelectMany(client => Enumerable.Range(0, Each).Select(async number =>
        {
            var result = await client.PutByNewClerkAsync($"{client.Id}.{number}", $"{value}{client.Id:00}.{number:00000}", 0);
            Rules.RightAnswer.Check(result == PutResult.Ok, $"{client} created a key, but was told {result} instead of Ok");
        })));
        // A clerk may have forgotten to stop a timer that sends again.
        await cluster.PassAsync(15.Seconds());
        Rules.OneRequest.Times(clients.Count * Each).Check(cluster.World, cluster.Network.Calls - calls, "requests for 1,000 puts");
        Rules.PutBytes.Times(clients.Count * Each).Check(
            cluster.World, cluster.Network.Bytes - bytes, "bytes for 1,000 puts of 1,000 bytes");

        cluster.World.Announce("20 clients each put a value of 1,000 bytes with an old version");
        bytes = cluster.Network.Bytes;
        foreach (var client in clients)
            await client.PutsAsync($"{client.Id}.7", $"{value} refused", 0, PutResult.VersionMismatch);
        Rules.PutBytes.Times(clients.Count).Check(cluster.World, cluster.Network.Bytes - bytes, "bytes for 20 refused puts of 1,000 bytes");

        cluster.World.Announce("20 clients each get one key");
        calls = cluster.Network.Calls;
        foreach (var client in clients)
            await client.GetsAsync($"{client.Id}.7", $"{value}{client.Id:00}.00007", 1);
        await cluster.PassAsync(15.Seconds());
        Rules.OneRequest.Times(clients.Count).Check(cluster.World, cluster.Network.Calls - calls, "requests for 20 gets");

        cluster.World.Announce("20 clients each put a short value with an old version");
        calls = cluster.Network.Calls;
        foreach (var client in clients)
            await client.PutsAsync($"{client.Id}.7", "refused", 0, PutResult.VersionMismatch);
        Rules.OneRequest.Times(clients.Count).Check(cluster.World, cluster.Network.Calls - calls, "requests for 20 refused puts");

        cluster.CheckHistory();
    }

    private static async Task PutTwiceAtOnceAsync(KvClient client, string key)
    {
        Task<PutResult>[] puts = [client.PutAsync(key, "equal", 0), client.PutAsync(key, "equal", 0)];
        await Task.WhenAny(puts);
        // One put has returned. Even if it was refused, the key has the value now.
        await client.GetsAsync(key, "equal", 1);
        var results = await Task.WhenAll(puts);
        Rules.RefusalIsFinal.Check(
            results.Count(result => result == PutResult.Ok) == 1,
            $"{client} put \"equal\" in \"{key}\" with version 0 twice at the same time, and was told {results[0]} and {results[1]}");
    }

    // When the other client puts, the server has mostly answered the first get, and the reply is still under way.
    private static async Task GetBeforeAndAfterAPutAsync(KvCluster cluster, string key, TimeSpan between)
    {
        var early = cluster.Clients[0].GetAsync(key);
        await cluster.PassAsync(between);
        await cluster.Clients[1].PutsAsync(key, "newer", 1, PutResult.Ok);
        await cluster.Clients[0].GetsAsync(key, "newer", 2);
        await early;
    }
}
