namespace Labs.KvRaftLab.Tests;

/// <summary>Part B: checks that clients of the replicated key/value service see one copy of the data, first without faults and then with
/// partitions, restarts and lost messages.</summary>
/// <remarks>
/// <para>A scripted scenario has this shape. Each client runs the student's client library, the <i>clerk</i>.</para>
/// <code>
/// var client = (await cluster.StartAsync(clients: 1))[0];
/// await client.PutAsync("k", "a", version: 0);       // Accepts any result that fits the operations so far.
/// await client.PutsAsync("k", "b", 1, PutResult.Ok); // With an s, it is an assertion: "the client puts b, and gets Ok".
/// await client.GetsAsync("k", "b", version: 2);      // Likewise.
/// await cluster.ConcludeAsync();                     // Reads all keys after each of two leader crashes, and checks linearizability.
/// </code>
/// <para>The other scenarios are a <see cref="StressRun"/>, which has the same ending. Its clients (by default five, on two keys) do random
/// operations under faults, up to <c>PauseMax</c> apart. The faults last five seconds, or longer until the clients have completed
/// <c>Least</c> operations. Each <c>Least</c> is a heuristic, and tends to be lower under harsher faults: a higher value proves more, but
/// may fail a slow, correct solution. It must not exceed what the text of <see cref="Rules.UnderFaults"/> promises to students.</para>
/// <para>"6.5840:" names the matching test in that MIT course.</para>
/// </remarks>
public sealed class ServiceScenarios
{
    // A version whose lower 32 bits are 0, so a service that truncates versions to an int mistakes it for 0.
    private const long VersionBeyond32Bits = 1L << 32;

    // The lowest version for a put that is meant to be too far ahead. Keys in A_put_needs_the_right_version end at version 5. With a lower
    // version, the key could catch up, and a late copy of the refused put could then rightly be executed.
    private const long UnreachedVersion = 6;

    // Every ASCII character, to collide with whichever separator a solution uses. Each is doubled, to cover separators such as "||".
    internal static readonly string Ascii = string.Concat(Enumerable.Range(0, 128).Select(code => new string((char)code, 2)));

    // Values that tend to break a home-made encoding. The longest has more than 255 bytes, so its length doesn't fit in one byte.
    private static readonly string[] OddValues =
        [" a|b,c:d;e/f\\g\"h'i=j&k%l#m\t", "\r\n\0", "null", "Größe \u00e9 \ud83d\ude00" + Ascii, "{\"value\":1}"];

    /// <summary>The service executes a put only if the put's version equals the key's current version. Version 0 creates the key, and each
    /// executed put adds 1 to the version.</summary>
    /// <remarks>6.5840: TestBasic4B. Usual bugs: the service doesn't compare versions; a refused put still changes something; any version
    /// creates a missing key; a version is truncated to 32 bits; the service mistakes a put for an identical put of another
    /// client.</remarks>
    [Scenario(Part = "B", Servers = 5, ChangedIn = "1.10.0")]
    public async Task A_put_needs_the_right_version(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 2);
        for (var round = 0; round < 5; round++)
        {
            // Announce only names the current phase, for the report of a failure.
            cluster.World.Announce("two clients take turns to get a key, and to put it with right and wrong versions");
            var random = cluster.RandomFor(round);
            var (one, other) = random.Next(2) == 0 ? (clients[0], clients[1]) : (clients[1], clients[0]);
            var key = $"key {random.Next()}";
            await one.FindsNoKeyAsync(key);

            await one.PutsAsync(key, "too early", Math.Max(UnreachedVersion, random.NextInt64(1, 1000)), PutResult.NoKey);
            await one.PutsAsync(key, "far too early", VersionBeyond32Bits, PutResult.NoKey);
            await other.FindsNoKeyAsync(key);

            // Once the key exists, only its current version is accepted. Repeating the successful put is a new operation, and must fail.
            await one.PutsAsync(key, "first", 0, PutResult.Ok);
            await one.PutsAsync(key, "first", 0, PutResult.VersionMismatch);
            await other.PutsAsync(key, "first", 0, PutResult.VersionMismatch);
            await other.GetsAsync(key, "first", 1);
            await other.PutsAsync(key, "again", 0, PutResult.VersionMismatch);
            await one.PutsAsync(key, "ahead", Math.Max(UnreachedVersion, random.NextInt64(2, 1000)), PutResult.VersionMismatch);
            await one.PutsAsync(key, "far ahead", VersionBeyond32Bits + 1, PutResult.VersionMismatch);
            await other.PutsAsync(key, "second", 1, PutResult.Ok);
            await one.GetsAsync(key, "second", 2);
            await one.PutsAsync(key, "behind", 1, PutResult.VersionMismatch);
            await one.PutsAsync(key, "third", 2, PutResult.Ok);
            await one.PutsAsync(key, "again", 0, PutResult.VersionMismatch);
            await other.GetsAsync(key, "third", 3);

            // A put raises the version even if the value stays the same.
            await other.PutsAsync(key, "third", 3, PutResult.Ok);
            await one.GetsAsync(key, "third", 4);
            cluster.World.Announce("two clients put the same value with the same version at the same time");
            await RaceIdenticalPutsAsync(one, other, key, version: 4);
        }

        cluster.World.Announce("one client gets and puts values for five seconds, without faults");
        var load = new KvWorkload(cluster) { PauseMax = 80.Milliseconds() };
        load.Start([clients[0]]);
        await cluster.PassAsync(5.Seconds());
        await cluster.ConcludeAsync(load);
    }

    /// <summary>Keys and values can be empty, or contain any characters. Keys that differ only in case or in spaces are different
    /// keys.</summary>
    /// <remarks>Usual bugs: an empty value counts as a missing key; a separator in a value breaks the format of a command or a
    /// table.</remarks>
    [Scenario(Part = "B", AddedIn = "1.5.0")]
    public async Task Keys_and_values_can_be_any_strings(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 2);
        var (one, other) = (clients[0], clients[1]);
        foreach (var key in new[] { "", "Schlüssel \u00e9\n", new string('k', 300), "like" })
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

        foreach (var similar in new[] { "Like", " like", "like ", "lik", "likes" })
            await other.FindsNoKeyAsync(similar);
        await cluster.ConcludeAsync();
    }

    /// <summary>Two hundred consecutive puts of one client take at most 33 ms each on average.</summary>
    /// <remarks>6.5840: TestSpeed4B. The limit is a third of the usual heartbeat interval of 100 ms. Usual bugs: a command waits for Raft's
    /// next heartbeat; the server polls to see whether a command has been applied; the clerk asks another server before the
    /// leader.</remarks>
    [Scenario(Part = "B")]
    public async Task An_operation_takes_a_third_of_a_heartbeat(KvCluster cluster)
    {
        var client = (await cluster.StartAsync(clients: 1))[0];
        var start = cluster.World.Now;
        for (var version = 0; version < 200; version++)
            await client.PutsAsync("k", $"{version}", version, PutResult.Ok);
        Rules.PutTime.Check(
            cluster.World,
            (long)(cluster.World.Now - start).TotalMilliseconds,
            "ms for 200 puts, one after the other",
            "check what a put waits for");
        await cluster.ConcludeAsync();
    }

    /// <summary>Five clients that share two keys see one copy of the data.</summary>
    /// <remarks>6.5840: TestConcurrent4B.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public Task Clients_that_share_keys_see_one_copy(KvCluster cluster) => new StressRun(cluster) { Least = 40 }.RunAsync();

    /// <summary>Fifty clients that get or put a value at the same time don't wait for each other, even if a round trip between servers
    /// takes 30 ms.</summary>
    /// <remarks>Handled one at a time, fifty operations would take 1.5 s, which exceeds the time limit of an operation
    /// (<see cref="Rules.Operation"/>). Usual bug: a server's handler holds a lock while it waits for the answer, even if the lock is only
    /// for puts, or only for one key.</remarks>
    [Scenario(Part = "B")]
    public async Task Clients_do_not_wait_for_each_other(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 50);
        cluster.SlowDown(14.Milliseconds(), 16.Milliseconds()); // The delay of each message between servers.
        for (var round = 0; round < 3; round++)
        {
            await Task.WhenAll(clients.Select(client => client.GetAsync("greeting"))); // StartAsync has put this key.
            // Exactly one of these puts succeeds, so the key's version always equals the round.
            await Task.WhenAll(clients.Select(client => client.PutAsync("k", $"{client.Id}.{round}", round)));
        }
        await cluster.ConcludeAsync();
    }

    /// <summary>Clients that share keys see one copy of the data although messages are lost.</summary>
    /// <remarks>6.5840: TestUnreliable4B. Usual bugs: after a lost reply, the clerk returns the version mismatch of the repeated request;
    /// the service executes a repeated request again.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public Task Clients_see_one_copy_on_an_unreliable_network(KvCluster cluster) =>
        new StressRun(cluster) { IsUnreliable = true, Least = 25 }.RunAsync();

    /// <summary>Clients that can reach only two of the five servers get no answer until the partition ends, and then get it within three
    /// seconds.</summary>
    /// <remarks>6.5840: TestOnePartition4B, which doesn't wait for the get. The old leader is one of the two servers. Usual bugs: a server
    /// answers a get, or refuses a put, from its own copy of the data; the clerk gives up and returns Maybe; a deposed leader doesn't
    /// release its callers.</remarks>
    [Scenario(Part = "B", Servers = 5, ChangedIn = "1.8.0")]
    public async Task A_minority_completes_no_operation(KvCluster cluster)
    {
        var clients = await cluster.StartAsync(clients: 4);
        await clients[0].PutsAsync("k", "before", 0, PutResult.Ok);
        var leader = await cluster.LeaderAsync();
        var minority = new[] { leader, cluster.Except(leader)[cluster.RandomFor(0).Next(4)] };
        var majority = cluster.Except(minority);
        cluster.World.Announce("the leader, one follower and three clients are cut off from the other servers and their client");
        cluster.Partition(minority, majority);
        // In a replay with fewer servers, these two may be a majority. RequireMinority then ends the trial as inconclusive.
        cluster.RequireMinority(minority);
        // Partition cuts only links between servers, so confine each client to its side. Then let the messages in flight arrive.
        clients[0].ReachOnly(minority);
        clients[1].ReachOnly(minority);
        clients[2].ReachOnly(majority);
        clients[3].ReachOnly(minority);
        await cluster.PassAsync(Limits.InFlight);

        // 1. Start two operations on the minority's side. They must block, so lift the time limit that each operation gets when it starts.
        cluster.Patience = null;
        var get = clients[0].GetAsync("k");
        var put = clients[1].PutAsync("other", "by a minority", 0);
        // 2. The majority must elect a leader and answer, so its operations get a time limit again: that of this rule.
        cluster.PatienceRule = Rules.AfterFaults;
        var found = await clients[2].GetAsync("k");
        // 3. Make the old leader's copy stale. The number of puts matters only in that it must match the "+ 10" below. Before these puts,
        //    the old copy is still up to date, and a lease may prove that. So a get that has returned by now is no error.
        var getReturnedEarly = get.IsCompleted;
        for (var i = 0; i < 10; i++)
            await clients[2].PutAsync("k", $"after {i}", found.Version + i);
        // 4. From here on, any answer from the minority is an error. If the get has returned early, try again with a new one.
        cluster.Patience = null;
        if (getReturnedEarly)
            get = clients[0].GetAsync("k");
        // This put has the key's true version. An old leader that consults its stale copy would refuse it.
        var upToDatePut = clients[3].PutAsync("k", "newest", found.Version + 10);
        await cluster.PassAsync(Limits.NoAnswer); // Time in which a wrong answer could arrive.
        Rules.NeedsMajority.Check(!get.IsCompleted, $"a get returned, but its client could reach only a minority: {cluster.History.LastAnswer(clients[0])}");
        Rules.NeedsMajority.Check(!put.IsCompleted, $"a put returned, but its client could reach only a minority: {cluster.History.LastAnswer(clients[1])}");
        Rules.NeedsMajority.Check(!upToDatePut.IsCompleted, $"a put returned, but its client could reach only a minority: {cluster.History.LastAnswer(clients[3])}");

        cluster.World.Announce("the partition ends while three clients wait for their answers");
        cluster.EndFaults();
        // Wait for the three operations. The limit allows for an election if the old leader has stepped down.
        await cluster.RejoinAsync("three clients", Task.WhenAll(get, put, upToDatePut), leader);
        await cluster.ConcludeAsync();
    }

    /// <summary>A client gets answers while the servers are split into two random groups, with a new split every second.</summary>
    /// <remarks>6.5840: TestManyPartitionsOneClient4B.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public Task A_client_gets_answers_while_partitions_change(KvCluster cluster) =>
        new StressRun(cluster) { Clients = 1, HasPartitions = true, PauseMax = 60.Milliseconds(), Least = 5 }.RunAsync();

    /// <summary>Five clients see one copy of the data while the servers are split into two random groups, with a new split every
    /// second.</summary>
    /// <remarks>6.5840: TestManyPartitionsManyClients4B. Before the random splits, the <c>Opening</c> sends a get to a leader that was cut
    /// off and replaced, because random faults seldom provoke such a stale read.</remarks>
    [Scenario(Part = "B", Servers = 5, ChangedIn = "1.8.0")]
    public Task Clients_see_one_copy_while_partitions_change(KvCluster cluster) =>
        new StressRun(cluster) { Opening = ReplacedLeader.CutOffAsync, HasPartitions = true, Least = 15 }.RunAsync();

    /// <summary>A client gets answers although all servers crash and restart every second.</summary>
    /// <remarks>6.5840: TestPersistOneClient4B.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public Task A_client_gets_answers_while_all_servers_restart(KvCluster cluster) =>
        new StressRun(cluster) { Clients = 1, HasRestarts = true, PauseMax = 60.Milliseconds(), Least = 5 }.RunAsync();

    /// <summary>Five clients see one copy of the data although all servers crash and restart every second.</summary>
    /// <remarks>6.5840: TestPersistConcurrent4B.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public Task Clients_see_one_copy_while_all_servers_restart(KvCluster cluster) =>
        new StressRun(cluster) { HasRestarts = true, Least = 15 }.RunAsync();

    /// <summary>Clients see one copy of the data although all servers restart every second and messages are lost.</summary>
    /// <remarks>6.5840: TestPersistConcurrentUnreliable4B.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public Task Clients_see_one_copy_through_restarts_on_an_unreliable_network(KvCluster cluster) =>
        new StressRun(cluster) { HasRestarts = true, IsUnreliable = true, Least = 10 }.RunAsync();

    /// <summary>Clients see one copy of the data through restarts and partitions at the same time.</summary>
    /// <remarks>6.5840: TestPersistPartition4B.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public Task Clients_see_one_copy_through_restarts_and_partitions(KvCluster cluster) =>
        new StressRun(cluster) { HasRestarts = true, HasPartitions = true, Least = 5 }.RunAsync();

    /// <summary>Clients see one copy of the data through restarts, partitions and lost messages at the same time.</summary>
    /// <remarks>6.5840: TestPersistPartitionUnreliable4B.</remarks>
    [Scenario(Part = "B", Servers = 5)]
    public Task Clients_see_one_copy_through_all_faults(KvCluster cluster) =>
        new StressRun(cluster) { HasRestarts = true, HasPartitions = true, IsUnreliable = true, Least = 2 }.RunAsync();

    /// <summary>Fifteen clients of seven servers see one copy of many keys through restarts, partitions and lost messages.</summary>
    /// <remarks>6.5840: TestPersistPartitionUnreliableLinearizable4B.</remarks>
    [Scenario(Part = "B", Servers = 7)]
    public Task Fifteen_clients_see_one_copy_through_all_faults(KvCluster cluster) => new StressRun(cluster)
    {
        Clients = 15,
        Keys = 20,
        PauseMax = 400.Milliseconds(),
        HasRestarts = true,
        HasPartitions = true,
        IsUnreliable = true,
        Least = 5,
    }.RunAsync();

    // The two puts look the same, but they are separate operations, so exactly one of them must return Ok.
    private static async Task RaceIdenticalPutsAsync(KvClient one, KvClient other, string key, long version)
    {
        var results = await Task.WhenAll(one.PutAsync(key, "equal", version), other.PutAsync(key, "equal", version));
        Rules.OneValue.Check(
            results.Count(result => result == PutResult.Ok) == 1,
            $"{one} and {other} put \"equal\" in \"{key}\" with version {version} at the same time, and were told {results[0]} and {results[1]}");
    }
}
