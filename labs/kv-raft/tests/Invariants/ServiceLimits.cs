namespace Labs.KvRaftLab.Tests;

/// <summary>Checks that the key/value service is still fast, and sends few requests, after it has been through the faults of a randomized
/// test.</summary>
/// <remarks>
/// <para>Faults can do lasting damage that no wrong answer reveals. For example, the <i>clerk</i> (the student's client library) may double
/// its pause after each lost reply, and never reset it. So this class measures the lab's limits again, with a client that has lived through
/// the faults. The checks run in this order:</para>
/// <list type="number">
/// <item>The speed of puts, and the cost of gets. These need a healthy group, and a clerk that knows the leader.</item>
/// <item>Recovery after the client was cut off. This check repairs its own fault.</item>
/// <item>Recovery after the leader was cut off. This needs a healthy group, and leaves the old leader cut off.</item>
/// <item>The rate of retries without a leader. Keep this last: it restarts all servers, which clears any damage in their memory.</item>
/// </list>
/// <para>Every wait for a leader or an answer fails the trial if it takes too long.</para>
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
        // Let the clerk find the leader before the measurements begin.
        await Client.GetAsync(Key);
        cluster.PatienceRule = Rules.Operation; // From now on, each operation has the short time limit of a healthy group.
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

        // Restore the time limit per operation that the search had set before these checks.
        cluster.PatienceRule = Rules.AfterFaults;
    }

    // The rule allows 6,660 ms for 200 puts, but a fast service needn't do them all. If the first 10 take at most 333 ms, it is on pace, so
    // the loop stops and the check passes. Only a service that stays behind that pace does all 200.
    private async Task CheckPutsAsync()
    {
        var start = cluster.World.Now;
        // The last comparison is "elapsed / puts > limit / PutsMax" without the divisions: the average put is still too slow.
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
        // Keep LastAnswer inside the message, which Check builds only on failure. Calling it marks that answer as wrong in the report.
        Rules.NeedsMajority.Check(
            !get.IsCompleted, $"a get returned, but its client could reach no server: {cluster.History.LastAnswer(Client)}");
        cluster.EndFaults();
        await cluster.RejoinAsync("one client", get); // The short limit of Rules.Rejoined, because the group still has its leader.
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
        // ConnectOnly isolates every server that isn't listed, so listing just one isolates them all. The client still reaches each server.
        cluster.ConnectOnly([cluster.Servers[0]]);
        var callsBefore = Client.Node.Calls;
        var get = Client.GetAsync(Key);
        await cluster.PassAsync(Outage);
        Rules.RequestsWithoutLeader.Check(
            cluster.World, Client.Node.Calls - callsBefore, "requests from one clerk in 3 s without a leader");
        cluster.EndFaults();
        await cluster.ReturnAsync("one client", get); // The long limit of Rules.AfterFaults, because an election must come first.
    }
}
