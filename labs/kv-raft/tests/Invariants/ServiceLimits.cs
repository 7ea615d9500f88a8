namespace Labs.KvRaftLab.Tests;

/// <summary>Checks that the key/value service is as fast and frugal after the faults of a search (a randomized test) as it must be without
/// any faults.</summary>
/// <remarks>
/// <para>Faults can do lasting damage that no wrong answer reveals, in a server or in a clerk (the submission's client library). So this
/// class measures the lab's limits on time and requests again, with a client that has lived through the search. The order of the checks
/// matters, because each starts from the state that the previous one has left.</para>
/// <para>The cluster's waits, such as <c>WithinAsync</c> and <c>RejoinAsync</c>, fail the trial if they take too long. The cluster checks
/// the result of every operation itself. <c>Node.Calls</c> counts the requests that a node has sent.</para>
/// </remarks>
/// <param name="cluster">The service. All faults must have ended, and no operation may be pending.</param>
internal sealed class ServiceLimits(KvCluster cluster)
{
    // The key must not exist yet, because each put names the version that it replaces, and they count from 0.
    private const string Key = "healthy";
    // The rules and the failure messages state Gets, PutsMax and Outage, so these can't be changed here alone.
    private const int Gets = 50;
    private const int PutsMin = 10;
    private const int PutsMax = 200;

    private static readonly TimeSpan Outage = 3.Seconds();

    private KvClient Client => cluster.Clients[0];

    /// <summary>Checks the limits that hold without faults, and then those for recovering from a single fault.</summary>
    public async Task CheckAsync()
    {
        // The limits don't apply to a single server, which may commit only at its next heartbeat.
        if (cluster.Servers.Count == 1)
            return;
        // The scenario may have slowed down the delivery of committed entries to the service. End that, and let delayed messages arrive.
        foreach (var server in cluster.Servers)
            server.ApplyDelay = TimeSpan.Zero;
        await cluster.PassAsync(Limits.LateMessages);
        await cluster.LeaderAsync();
        // Let the clerk find the leader before the measurements begin. From then on, each operation has the short time limit of a healthy
        // group (PatienceRule).
        await Client.GetAsync(Key);
        cluster.PatienceRule = Rules.Operation;
        await CheckPutsAsync();
        await CheckGetsAsync();
        // The next checks block an operation on purpose, so operations have no time limit of their own.
        cluster.Patience = null;
        // These limits are fair only for three servers. In a larger group, a clerk that pauses after each server needs more time, and a
        // clerk that pauses after each round sends more requests.
        if (cluster.Servers.Count == 3)
        {
            await CheckRejoinAsync();
            await CheckOldLeaderAsync();
            await CheckRetryRateAsync();
        }

        cluster.PatienceRule = Rules.AfterFaults;
    }

    // The limit is for PutsMax puts in a row. The loop stops early, though not before PutsMin puts, once the average time per put is within
    // that limit.
    private async Task CheckPutsAsync()
    {
        var start = cluster.World.Now;
        for (var puts = 0; puts < PutsMax && (puts < PutsMin || ElapsedMs() * PutsMax > Rules.PutTime.Limit * puts); puts++)
            await Client.PutAsync(Key, $"{puts}", puts);
        Rules.PutTime.Check(cluster.World, ElapsedMs(), "ms for 200 puts, one after the other", "check what a put waits for");

        long ElapsedMs() => (long)(cluster.World.Now - start).TotalMilliseconds;
    }

    // The clerk must remember the leader. If Raft offers read indexes (the optional part D), gets must also stay out of Raft's log.
    private async Task CheckGetsAsync()
    {
        var (callsBefore, committedBefore) = (Client.Node.Calls, cluster.LastCommitted);
        for (var i = 0; i < Gets; i++)
            await Client.GetAsync(Key);
        Rules.RequestsToLeader.Check(cluster.World, Client.Node.Calls - callsBefore, "requests from one clerk for 50 operations");
        if (cluster.OffersReads)
            Rules.EntriesForGets.Check(cluster.World, cluster.LastCommitted - committedBefore, "entries for 50 gets", "use the read index");
    }

    // A client that reaches no server for a while must keep trying, and get its answer soon after it is connected again.
    private async Task CheckRejoinAsync()
    {
        // With no arguments, this cuts the client off from all servers.
        Client.ReachOnly();
        var get = Client.GetAsync(Key);
        await cluster.PassAsync(Outage);
        // LastAnswer also marks that answer as wrong in the report. It is safe here only because Check builds its message only on failure.
        Rules.NeedsMajority.Check(
            !get.IsCompleted, $"a get returned, but its client could reach no server: {cluster.History.LastAnswer(Client)}");
        cluster.EndFaults();
        await cluster.RejoinAsync("one client", get);
    }

    // The leader is cut off from the other servers, but not from the client, whose clerk must move on to the new leader. The time counts
    // from the end of the election, because a correct Raft may sometimes need most of the limit to elect a leader.
    private async Task CheckOldLeaderAsync()
    {
        var others = cluster.Except(await cluster.LeaderAsync());
        cluster.ConnectOnly(others);
        var get = Client.GetAsync(Key);
        await cluster.LeaderAsync(others);
        await cluster.WithinAsync(Rules.Rerouted, "an operation after its leader was cut off", "one client", get);
    }

    // While there is no leader, the clerk must pause between its attempts. The restart makes all servers followers, and they can't elect a
    // leader while each is isolated.
    private async Task CheckRetryRateAsync()
    {
        cluster.CrashAll();
        cluster.RestartAll();
        // A group of one: no two servers are connected, but the client still reaches them all.
        cluster.ConnectOnly([cluster.Servers[0]]);
        var callsBefore = Client.Node.Calls;
        var get = Client.GetAsync(Key);
        await cluster.PassAsync(Outage);
        Rules.RequestsWithoutLeader.Check(
            cluster.World, Client.Node.Calls - callsBefore, "requests from one clerk in 3 s without a leader");
        cluster.EndFaults();
        await cluster.ReturnAsync("one client", get);
    }
}
