namespace Labs.KvRaftLab.Tests;

/// <summary>Part D: gets by read index (section 6.4 of Ongaro's dissertation).</summary>
/// <remarks>Every history is checked for linearizability, as in part B. Every staged scenario also checks that gets use read indexes
/// instead of the log.</remarks>
public sealed class ReadIndexScenarios
{
    /// <summary>Gets add nothing to the log, except one for a new leader that has committed nothing yet.</summary>
    /// <remarks>Usual bug: if Raft has no read index, the server says that it doesn't lead. Without a put, it then never gets
    /// one.</remarks>
    [Scenario(Part = "D", Needs = typeof(IReadIndexServer), ChangedIn = "1.8.0")]
    public async Task Gets_add_nothing_to_the_log(KvCluster cluster)
    {
        cluster.OffersReads = true;
        var client = (await cluster.StartAsync(1))[0];
        await client.PutsAsync("k", "v", 0, PutResult.Ok);
        for (var round = 0; round < 2; round++)
        {
            await GetByReadIndexAsync(cluster);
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
            foreach (var server in cluster.Servers)
                server.ApplyDelay = server == leader ? TimeSpan.Zero : 4.Seconds();
            await client.PutAsync("k", $"value {version}", version);
            leader.Crash();
            var get = client.GetAsync("k");
            await cluster.PassAsync(4.Seconds());
            foreach (var server in cluster.Servers)
                server.ApplyDelay = TimeSpan.Zero;
            await cluster.WithinAsync(Rules.AfterFaults, "a get while the old leader is down", "one client", get);
            leader.Restart();
        }

        await cluster.ConcludeAsync();
        await GetByReadIndexAsync(cluster);
    }

    /// <summary>A leader that is cut off from the other servers, but not from its client, never returns an old value.</summary>
    /// <remarks>Usual bugs: the server reads its copy although Raft has returned null; a get shares the call of an earlier one.</remarks>
    [Scenario(Part = "D", Needs = typeof(IReadIndexServer), Servers = 5, ChangedIn = "1.13.0")]
    public async Task A_deposed_leader_answers_no_get_by_read_index(KvCluster cluster)
    {
        cluster.OffersReads = true;
        await new ServiceFaultScenarios().A_deposed_leader_answers_no_get(cluster);
        await GetByReadIndexAsync(cluster);
    }

    /// <summary>Clients see one copy of the data while messages are lost, the network splits, and all servers restart from
    /// snapshots.</summary>
    [Scenario(Part = "D", Needs = typeof(IReadIndexServer), Servers = 5, ChangedIn = "1.8.0")]
    public async Task Clients_see_one_copy_by_read_index_through_all_faults(KvCluster cluster)
    {
        (cluster.OffersReads, cluster.LogLimit) = (true, 1000);
        await new StressRun(cluster) { IsUnreliable = true, HasPartitions = true, HasRestarts = true, Least = 10 }.RunAsync();
        await GetByReadIndexAsync(cluster);
    }

    /// <summary>The search of part B, with read indexes. Some of its trials have leases, snapshots, or services that lag.</summary>
    [Scenario(Part = "D", Needs = typeof(IReadIndexServer), ServersFrom = [3, 3, 3, 3, 3, 3, 3, 5, 4, 1])]
    public async Task Search_in_gets_by_read_index(KvCluster cluster)
    {
        var dice = new Dice(cluster.World.RandomFor("reads"));
        (cluster.OffersReads, cluster.UsesLeases, cluster.LogLimit) = (true, dice.Chance(30), dice.OneOf(long.MaxValue, 1, 400));
        await cluster.StartAsync(4);
        foreach (var server in cluster.Servers)
            server.ApplyDelay = dice.OneOf(0, 0, 5, 50).Milliseconds();
        await new ServiceSearch(cluster).RunAsync();
    }

    private static async Task GetByReadIndexAsync(KvCluster cluster)
    {
        using var story = cluster.World.Announce("a client gets the same key 50 times, without faults", line: 0);
        var committed = cluster.LastCommitted;
        var calls = ReadIndexCalls();
        for (var i = 0; i < 50; i++)
            await cluster.Clients[0].GetAsync("k");
        Rules.EntriesForGets.Check(cluster.World, cluster.LastCommitted - committed, "entries for 50 gets");
        if (ReadIndexCalls() == calls)
            throw Rules.EntriesForGets.Broken("50 gets were answered, but no server called ReadIndexAsync");

        int ReadIndexCalls() => cluster.Servers.Sum(server => server.ReadIndexCalls);
    }
}
