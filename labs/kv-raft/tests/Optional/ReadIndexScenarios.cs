namespace Labs.KvRaftLab.Tests;

/// <summary>Part D: the service answers gets without writing to Raft's log, and still never returns a stale value (section 6.4 of Ongaro's
/// dissertation).</summary>
/// <remarks>
/// <para>For each get, a server asks Raft for a <i>read index</i>. Once its state machine has reached that index, it may answer from its
/// own copy of the data. The service gets a Raft with this feature only if a scenario sets <c>OffersReads</c>, before its first
/// wait.</para>
/// <para>Every history is checked for linearizability, as in part B. A solution of part B would pass that check, so every scenario but the
/// search also checks that gets use read indexes instead of the log.</para>
/// </remarks>
public sealed class ReadIndexScenarios
{
    /// <summary>Gets add nothing to the log, except one for a new leader that has committed nothing yet.</summary>
    /// <remarks>Usual bug: if Raft returns no read index, the server says that it doesn't lead. But a new leader has no read index until it
    /// has committed an entry, so without a put, no get is ever answered.</remarks>
    [Scenario(Part = "D", Needs = typeof(IReadIndexServer), ChangedIn = "1.8.0")]
    public async Task Gets_add_nothing_to_the_log(KvCluster cluster)
    {
        cluster.OffersReads = true;
        var client = (await cluster.StartAsync(1))[0];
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
            using var story = cluster.World.Announce("the followers' services lag by seconds; the leader crashes between a put and a get");
            // The put is committed and answered, but the followers' services get each entry from their Raft only seconds later.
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
    /// <remarks>Usual bugs: the server reads its copy although Raft has returned null; a get shares the call of an earlier one.</remarks>
    [Scenario(Part = "D", Needs = typeof(IReadIndexServer), Servers = 5, ChangedIn = "1.13.0")]
    public async Task A_deposed_leader_answers_no_get_by_read_index(KvCluster cluster)
    {
        cluster.OffersReads = true;
        await new ServiceFaultScenarios().A_deposed_leader_answers_no_get(cluster);
        await CheckGetsUseReadIndexAsync(cluster);
    }

    /// <summary>Clients see one copy of the data while messages are lost, the network splits, and all servers restart from
    /// snapshots.</summary>
    [Scenario(Part = "D", Needs = typeof(IReadIndexServer), Servers = 5, ChangedIn = "1.8.0")]
    public async Task Clients_see_one_copy_by_read_index_through_all_faults(KvCluster cluster)
    {
        // LogLimit is the size of Raft's saved state, in bytes, at which a snapshot is due. "Least" is the number of operations that must
        // complete under the faults.
        (cluster.OffersReads, cluster.LogLimit) = (true, 1000);
        await new StressRun(cluster) { IsUnreliable = true, HasPartitions = true, HasRestarts = true, Least = 10 }.RunAsync();
        await CheckGetsUseReadIndexAsync(cluster);
    }

    /// <summary>The search of part B, with read indexes. Some of its trials have leases, snapshots, or services that lag.</summary>
    [Scenario(Part = "D", Needs = typeof(IReadIndexServer), ServersFrom = [3, 3, 3, 3, 3, 3, 3, 5, 4, 1])]
    public async Task Search_in_gets_by_read_index(KvCluster cluster)
    {
        // Each trial picks its configuration. A log limit of long.MaxValue means no snapshots, and a limit of 1 means one after every
        // entry.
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
        using var story = cluster.World.Announce("a client gets the same key 50 times, without faults", line: 0);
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
