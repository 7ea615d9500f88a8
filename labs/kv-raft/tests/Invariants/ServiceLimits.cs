namespace Labs.KvRaftLab.Tests;

/// <summary>Checks that the service keeps its limits for time and messages again, after the faults of a search.</summary>
/// <param name="cluster">The service, without faults and pending operations.</param>
internal sealed class ServiceLimits(KvCluster cluster)
{
    private const string Key = "healthy";
    private const int Gets = 50;
    private const int PutsMin = 10;
    private const int PutsMax = 200;

    private static readonly TimeSpan Outage = 3.Seconds();

    private KvClient Client => cluster.Clients[0];

    /// <summary>Checks the limits without faults, and then those for single faults.</summary>
    public async Task CheckAsync()
    {
        // The limits are for a group. A single server may commit only at its next heartbeat.
        if (cluster.Servers.Count == 1)
            return;
        foreach (var server in cluster.Servers)
            server.ApplyDelay = TimeSpan.Zero;
        await cluster.PassAsync(Limits.LateMessages);
        await cluster.LeaderAsync();
        // The clerk has to find the leader first.
        await Client.GetAsync(Key);
        cluster.PatienceRule = Rules.Operation;
        await CheckPutsAsync();
        await CheckGetsAsync();
        cluster.Patience = null;
        // A clerk that pauses after each server needs more time in a larger group, and one that pauses after each round more requests.
        if (cluster.Servers.Count == 3)
        {
            await CheckRejoinAsync();
            await CheckOldLeaderAsync();
            await CheckPausesAsync();
        }

        cluster.PatienceRule = Rules.AfterFaults;
    }

    // A solution that is fast enough for its first puts is spared the others.
    private async Task CheckPutsAsync()
    {
        var start = cluster.World.Now;
        for (var puts = 0; puts < PutsMax && (puts < PutsMin || Milliseconds() * PutsMax > Rules.PutTime.Limit * puts); puts++)
            await Client.PutAsync(Key, $"{puts}", puts);
        Rules.PutTime.Check(cluster.World, Milliseconds(), "ms for 200 puts, one after the other", "check what a put waits for");

        long Milliseconds() => (long)(cluster.World.Now - start).TotalMilliseconds;
    }

    private async Task CheckGetsAsync()
    {
        var (calls, committed) = (Client.Node.Calls, cluster.LastCommitted);
        for (var i = 0; i < Gets; i++)
            await Client.GetAsync(Key);
        Rules.RequestsToLeader.Check(cluster.World, Client.Node.Calls - calls, "requests from one clerk for 50 operations");
        if (cluster.OffersReads)
            Rules.EntriesForGets.Check(cluster.World, cluster.LastCommitted - committed, "entries for 50 gets", "use the read index");
    }

    private async Task CheckRejoinAsync()
    {
        Client.ReachOnly();
        var get = Client.GetAsync(Key);
        await cluster.PassAsync(Outage);
        Rules.NeedsMajority.Check(
            !get.IsCompleted, $"a get returned, but its client could reach no server: {cluster.History.LastAnswer(Client)}");
        cluster.EndFaults();
        await cluster.RejoinAsync("one client", get);
    }

    // The time counts from the end of the election, because a correct Raft may sometimes need most of it.
    private async Task CheckOldLeaderAsync()
    {
        var others = cluster.Except(await cluster.LeaderAsync());
        cluster.ConnectOnly(others);
        var get = Client.GetAsync(Key);
        await cluster.LeaderAsync(others);
        await cluster.WithinAsync(Rules.Rerouted, "an operation after its leader was cut off", "one client", get);
    }

    private async Task CheckPausesAsync()
    {
        cluster.CrashAll();
        cluster.RestartAll();
        cluster.ConnectOnly([cluster.Servers[0]]);
        var calls = Client.Node.Calls;
        var get = Client.GetAsync(Key);
        await cluster.PassAsync(Outage);
        Rules.RequestsWithoutLeader.Check(cluster.World, Client.Node.Calls - calls, "requests from one clerk in 3 s without a leader");
        cluster.EndFaults();
        await cluster.ReturnAsync("one client", get);
    }
}
