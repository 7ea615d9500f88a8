namespace Labs.KvServerLab.Tests;

/// <summary>Part A: tests the server and the clerk (its client library) on a network that loses no messages.</summary>
/// <remarks>
/// <para><c>StartAsync(n)</c> starts n clients. Unlike <c>PutAsync</c> and <c>GetAsync</c>, these calls fail the trial on an unexpected
/// result: <c>PutsAsync(key, value, version, expectedResult)</c>, <c>GetsAsync(key, expectedValue, expectedVersion)</c> and
/// <c>FindsNoKeyAsync(key)</c>. Every operation also has a time limit, and its result is checked against the earlier ones.
/// <c>CheckHistory</c> checks that all operations together are linearizable.</para>
/// <para>A <see cref="KvWorkload"/> gets and puts keys in the background, and counts the puts that return Ok or Maybe.
/// <c>PassUntilAsync</c> gives a slow solution extra time to do enough of that work, and never fails.</para>
/// </remarks>
public sealed class ReliableScenarios
{
    // Code that cuts a version to 32 bits mistakes this version for 0.
    private const long VersionBeyond32Bits = 1L << 32;

    // Values that break homemade message formats: separators, quotes, control characters, non-ASCII text and JSON.
    private static readonly string[] OddValues =
        ["second", " a|b,c:d;e/f\\g\"h'i=j&k%l#m\t", "\r\n\0", "null", "Größe \u00e9 \ud83d\ude00", "{\"value\":1}"];

    // Different keys that collide if a solution trims, shortens or normalizes them, or ignores case.
    private static readonly string[] SimilarKeys = ["key", "Key", " key", "key ", "key\t", "ke", "keyy", "kéy"];

    /// <summary>The server executes a put only if its version equals the key's, which is 0 for a missing key and grows by 1 with each
    /// executed put.</summary>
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

            // While the key is missing, a put with any version but 0 is refused, and creates nothing.
            await one.FindsNoKeyAsync(key);
            await one.PutsAsync(key, "too early", 1, PutResult.NoKey);
            await one.PutsAsync(key, "too early", ahead, PutResult.NoKey);
            await other.PutsAsync(key, "far too early", VersionBeyond32Bits, PutResult.NoKey);
            await other.FindsNoKeyAsync(key);

            // Version 0 creates the key. After that, both older and newer versions are refused, and change nothing.
            await one.PutsAsync(key, "first", 0, PutResult.Ok);
            await other.GetsAsync(key, "first", 1);
            await one.PutsAsync(key, "first", 0, PutResult.VersionMismatch);
            await other.PutsAsync(key, "again", 0, PutResult.VersionMismatch);
            await other.PutsAsync(key, "ahead", ahead, PutResult.VersionMismatch);
            await one.PutsAsync(key, "far ahead", VersionBeyond32Bits + 1, PutResult.VersionMismatch);
            await one.GetsAsync(key, "first", 1);

            // Each put with the current version adds 1, even if it writes the same value again.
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
            // Draw picks a random client.
            await cluster.Draw(random).PutsAsync($"key {key}", $"{key}.{step}", versions[key]++, PutResult.Ok);
            var keyToRead = random.Next(versions.Length);
            var reply = await cluster.Draw(random).GetAsync($"key {keyToRead}");
            Rules.RightAnswer.Check(
                reply.Version == versions[keyToRead],
                $"\"key {keyToRead}\" was put {versions[keyToRead]} times, but its version is {reply.Version}");
        }

        // The key that StartAsync created was never put again, so it must still have version 1.
        foreach (var client in clients)
            await client.GetsAsync("greeting", (await clients[0].GetAsync("greeting")).Value, 1);

        cluster.CheckHistory();
    }

    /// <summary>Keys and values can be empty or contain any characters, and keys that differ only in case or in spaces are
    /// distinct.</summary>
    /// <remarks>Usual bugs: an empty value counts as a missing key; a separator in a value breaks the format of a command or a
    /// table.</remarks>
    [Scenario(Part = "A", AddedIn = "1.5.0")]
    public async Task Keys_and_values_can_be_any_strings(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(2);
        var (one, other) = (clients[0], clients[1]);
        foreach (var key in SimilarKeys.Append("").Append("Schlüssel \u00e9\n"))
        {
            await one.FindsNoKeyAsync(key);
            var version = 0;
            foreach (var value in OddValues.Prepend("").Append(""))
            {
                await one.PutsAsync(key, value, version, PutResult.Ok);
                version++;
                // The key exists even if its value is empty, so it can't be created again.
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
        // With GetsInTen = 0, every get is followed by a put, usually with the version just read. So many puts compete for each version.
        var load = new KvWorkload(cluster, "k") { GetsInTen = 0 };
        load.Start(clients);
        await cluster.PassAsync(1.Seconds());
        await cluster.PassUntilAsync(Limits.SlowWork, () => load.Oks >= 100);
        await load.FinishAsync();

        var final = await clients[0].GetAsync("k");
        Rules.RefusalIsFinal.Check(final.Version == load.Oks, $"{load.Oks} puts returned Ok, but the key has version {final.Version}");

        cluster.CheckHistory();
    }

    /// <summary>A get sees every put that returned Ok before the get began, from any client and over any link.</summary>
    /// <remarks>Usual bugs: a clerk keeps values and answers from memory; a clerk requests values in advance.</remarks>
    [Scenario(Part = "A")]
    public async Task A_get_sees_every_put_that_has_returned(KvCluster cluster)
    {
        // PatienceRule is the time limit of each later operation.
        cluster.PatienceRule = Rules.SlowOperation;
        var clients = await cluster.StartAsync(6);
        // Permit the result Maybe ("the put may or may not have been executed"), because on a slow link, a clerk may time out and resend.
        cluster.ExpectFaultsWithin(Rules.SlowOperation);
        foreach (var client in clients)
        {
            // Each client's link gets its own speed, so fast clients change the keys while replies to slow clients are under way.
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
    /// <remarks>Usual bugs of a clerk: keeping the pending request in a field; making one call wait for another; sending two equal puts as
    /// one request, and returning Ok for both; refusing one of two equal puts before the other was executed; answering a get with the
    /// result of an earlier get.</remarks>
    [Scenario(Part = "A")]
    public async Task Calls_of_one_clerk_can_overlap(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(2);
        // One-way delays of 5 to 50 ms keep the calls of client 0 under way together, and let them overtake each other.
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
            await PutTwiceAtOnceAsync(cluster.History, clients[0], $"{round}.equal");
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
        const int PutsPerClient = 50;
        var clients = await cluster.StartAsync(20);
        var (calls, bytes) = (cluster.Network.Calls, cluster.Network.Bytes);
        // Each put appends 8 characters that make its value unique.
        var value = new string('v', 1000 - 8);
        cluster.World.Announce("1,000 new clerks each put a value of 1,000 bytes");
        await Task.WhenAll(clients.SelectMany(client => Enumerable.Range(0, PutsPerClient).Select(async number =>
        {
            var result = await client.PutByNewClerkAsync($"{client.Id}.{number}", $"{value}{client.Id:00}.{number:00000}", 0);
            Rules.RightAnswer.Check(result == PutResult.Ok, $"{client} created a key, but was told {result} instead of Ok");
        })));
        // Wait before counting, to include requests from a resend timer that a clerk forgot to stop.
        await cluster.PassAsync(15.Seconds());
        // These rules are budgets for one operation. Times scales a budget, and Check fails the trial if the amount exceeds it.
        Rules.OneRequest.Times(clients.Count * PutsPerClient).Check(
            cluster.World, cluster.Network.Calls - calls, "requests for 1,000 puts");
        Rules.PutBytes.Times(clients.Count * PutsPerClient).Check(
            cluster.World, cluster.Network.Bytes - bytes, "bytes for 1,000 puts of 1,000 bytes");

        // The remaining phases reuse the key of each client's put number 7, which now has version 1.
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

    private static async Task PutTwiceAtOnceAsync(VersionedHistory history, KvClient client, string key)
    {
        Task<PutResult>[] puts = [client.PutAsync(key, "equal", 0), client.PutAsync(key, "equal", 0)];
        await Task.WhenAny(puts);
        // One put has returned. If it was refused, the other put must already have been executed, so the key has the value either way.
        await client.GetsAsync(key, "equal", 1);
        var results = await Task.WhenAll(puts);
        bool isOneOk = results.Count(result => result == PutResult.Ok) == 1;
        if (!isOneOk)
            history.NoteWrong(history.Operations.Where(put => put.Key == key && put.Version == 0));
        Rules.RefusalIsFinal.Check(
            isOneOk,
            $"{client} put \"equal\" in \"{key}\" with version 0 twice at the same time, and was told {results[0]} and {results[1]}");
    }

    // Client 0, whose link is slow, begins a get. Client 1 then puts, usually while the reply with the old value is still under way. A
    // second get of client 0 must see the new value, so it can't share the reply to the first get.
    private static async Task GetBeforeAndAfterAPutAsync(KvCluster cluster, string key, TimeSpan delayBeforePut)
    {
        var earlyGet = cluster.Clients[0].GetAsync(key);
        await cluster.PassAsync(delayBeforePut);
        await cluster.Clients[1].PutsAsync(key, "newer", 1, PutResult.Ok);
        await cluster.Clients[0].GetsAsync(key, "newer", 2);
        await earlyGet;
    }
}
