namespace Labs.KvRaftLab.Tests;

/// <summary>Part D: the service answers gets without writing to Raft's log, and still never returns a stale value (section 6.4 of Ongaro's
/// dissertation).</summary>
/// <remarks>
/// <para>For each get, a server asks Raft for a <i>read index</i>. Once its state machine has reached that index, it may answer from its
/// own copy of the data. Raft has this feature only if a scenario sets <c>OffersReads</c> before its first await, at which the servers
/// start.</para>
/// <para><c>StartAsync(n)</c> starts n clients, and <c>PatienceRule</c> is the time limit of each later operation. <c>ConcludeAsync</c>
/// ends all faults, rereads every key after crashing the leader, and checks the history for linearizability. A solution of part B would
/// pass that check, so every scenario but the search also checks that gets use read indexes instead of the log.</para>
/// <para><c>Needs</c> skips a scenario for submissions without this optional part.</para>
/// </remarks>
public sealed class ReadIndexScenarios
{
    /// <summary>Gets add no entries to the log, except that a new leader may have to commit one entry first.</summary>
    /// <remarks>Usual bug: if Raft returns no read index, the server says that it doesn't lead. But a new leader has no read index until it
    /// has committed an entry, so without a put, no get is ever answered.</remarks>
    [Scenario(Part = "D", Needs = typeof(IReadIndexServer), ChangedIn = "1.8.0")]
    public async Task Gets_add_nothing_to_the_log(KvCluster cluster)
    {
        cluster.OffersReads = true;
        var client = (await cluster.StartAsync(1))[0];
        // Version 0 creates the key. Unlike PutAsync, PutsAsync fails the trial unless the put returns the given result.
        await client.PutsAsync("k", "v", 0, PutResult.Ok);
        // In the first round, the leader has committed the put. In the second, all servers have restarted, and the new leader has been
        // given no command in its term.
        for (var round = 0; round < 2; round++)
        {
            await CheckGetsUseReadIndexAsync(cluster);
            cluster.PatienceRule = Rules.AfterFaults;
            cluster.CrashAll();
            cluster.RestartAll();
            await cluster.LeaderAsync();
        }

        await cluster.ConcludeAsync();
    }

    /// <summary>A get waits until the server's own copy has reached the read index.</summary>
    /// <remarks>The followers' services lag by seconds, and then one of them leads. Usual bug: the server reads as soon as it has the
    /// index.</remarks>
    [Scenario(Part = "D", Needs = typeof(IReadIndexServer), ChangedIn = "1.8.0")]
    public async Task A_get_waits_until_its_index_is_applied(KvCluster cluster)
    {
        cluster.OffersReads = true;
        var client = (await cluster.StartAsync(1))[0];
        cluster.PatienceRule = Rules.WithoutMinority;
        for (var version = 0; version < 2; version++)
        {
            var leader = await cluster.LeaderAsync();
            using var phase = cluster.World.Announce("the followers' services lag by seconds; the leader crashes between a put and a get");
            // The put is committed and answered, but the followers' services get each entry from their Raft only after ApplyDelay. The
            // delay has to outlast the election below, or the new leader's service would have caught up before the get reaches it.
            foreach (var server in cluster.Servers)
                server.ApplyDelay = server == leader ? TimeSpan.Zero : 4.Seconds();
            await client.PutAsync("k", $"value {version}", version);
            // One of the followers takes over. Its Raft has the put, but its service doesn't yet, and the get must not return the old
            // state.
            leader.Crash();
            var get = client.GetAsync("k");
            await cluster.PassAsync(4.Seconds());
            // The lag ends, and the get must return while the old leader is still down.
            foreach (var server in cluster.Servers)
                server.ApplyDelay = TimeSpan.Zero;
            await cluster.WithinAsync(Rules.AfterFaults, "a get while the old leader is down", "one client", get);
            leader.Restart();
        }

        await cluster.ConcludeAsync();
        await CheckGetsUseReadIndexAsync(cluster);
    }

    /// <summary>A leader that is cut off from the other servers, but not from its client, never returns an old value.</summary>
    /// <remarks>Usual bugs: the server reads its copy although Raft has returned null instead of a read index; a get shares the
    /// <c>ReadIndexAsync</c> call of an earlier get.</remarks>
    [Scenario(Part = "D", Needs = typeof(IReadIndexServer), Servers = 5, ChangedIn = "1.13.0")]
    public async Task A_deposed_leader_answers_no_get_by_read_index(KvCluster cluster)
    {
        cluster.OffersReads = true;
        // Runs the whole scenario of part B, which also starts the clients and checks the history.
        await new ServiceFaultScenarios().A_deposed_leader_answers_no_get(cluster);
        await CheckGetsUseReadIndexAsync(cluster);
    }

    /// <summary>Clients see one copy of the data while messages are lost, the network splits, and all servers restart from
    /// snapshots.</summary>
    [Scenario(Part = "D", Needs = typeof(IReadIndexServer), Servers = 5, ChangedIn = "1.8.0")]
    public async Task Clients_see_one_copy_by_read_index_through_all_faults(KvCluster cluster)
    {
        // LogLimit is the size of Raft's saved state, in bytes, at which a snapshot is due.
        (cluster.OffersReads, cluster.LogLimit) = (true, 1000);
        // StressRun starts clients, injects these faults, and checks the history. Least is the number of operations that must complete
        // under the faults.
        await new StressRun(cluster) { IsUnreliable = true, HasPartitions = true, HasRestarts = true, Least = 10 }.RunAsync();
        await CheckGetsUseReadIndexAsync(cluster);
    }

    /// <summary>The search (randomized test) of part B, with read indexes, and in some trials with leases, snapshots, or services that
    /// lag.</summary>
    /// <remarks>Each trial picks its number of servers from <c>ServersFrom</c>, where a repeated number is more likely.</remarks>
    [Scenario(Part = "D", Needs = typeof(IReadIndexServer), ServersFrom = [3, 3, 3, 3, 3, 3, 3, 5, 4, 1])]
    public async Task Search_in_gets_by_read_index(KvCluster cluster)
    {
        // Leases let a leader return a read index without asking a majority. A log limit of long.MaxValue means no snapshots, and a limit
        // of 1 means a snapshot after every entry.
        var dice = new Dice(cluster.World.RandomFor("reads"));
        (cluster.OffersReads, cluster.UsesLeases, cluster.LogLimit) = (true, dice.Chance(30), dice.OneOf(long.MaxValue, 1, 400));
        await cluster.StartAsync(4);
        foreach (var server in cluster.Servers)
            server.ApplyDelay = dice.OneOf(0, 0, 5, 50).Milliseconds();
        await new ServiceSearch(cluster).RunAsync();
    }

    // Checks that a series of gets adds hardly any entries to the log, and that the servers ask Raft for read indexes instead.
    private static async Task CheckGetsUseReadIndexAsync(KvCluster cluster)
    {
        // Names the phase for a failure report. With line 0, the report points to the calling scenario instead of this helper.
        using var phase = cluster.World.Announce("a client gets the same key 50 times, without faults", line: 0);
        var committedBefore = cluster.LastCommitted;
        var callsBefore = ReadIndexCalls();
        for (var i = 0; i < 50; i++)
            await cluster.Clients[0].GetAsync("k");
        Rules.EntriesForGets.Check(cluster.World, cluster.LastCommitted - committedBefore, "entries for 50 gets");
        if (ReadIndexCalls() == callsBefore)
            throw Rules.EntriesForGets.Broken("50 gets were answered, but no server called ReadIndexAsync");

        int ReadIndexCalls() => cluster.Servers.Sum(server => server.ReadIndexCalls);
    }
}
