namespace Labs.KvRaftLab.Tests;

/// <summary>Sets a trap for stale reads: a get reaches a replaced leader just after its successor has acknowledged a newer put.</summary>
/// <remarks>
/// <para>The old leader still has the old value, and may still believe that it leads. Random faults seldom produce this situation, because
/// all clients wait at the old leader and then move on together. So here one client is confined to each side of the partition.</para>
/// <para>There is no assertion here: the cluster records every operation, and fails the trial for a stale result. The cluster must have two
/// idle clients and no faults, and is left without faults and without a time limit for operations.</para>
/// </remarks>
internal static class ReplacedLeader
{
    private const string Key = "replaced";

    /// <summary>Sets the trap for a leader that keeps running while it is cut off.</summary>
    public static Task CutOffAsync(KvCluster cluster) => SetTrapAsync(cluster, isPaused: false);

    /// <summary>Sets the trap for a leader that is also paused. When it resumes, the get is waiting, and nothing has told the leader about
    /// its successor.</summary>
    public static Task PauseAsync(KvCluster cluster) => SetTrapAsync(cluster, isPaused: true);

    private static async Task SetTrapAsync(KvCluster cluster, bool isPaused)
    {
        var (reader, writer) = (cluster.Clients[0], cluster.Clients[1]);
        // A put's last argument is the version that it replaces; 0 creates the key.
        await reader.PutAsync(Key, "old", 0);
        var leader = await cluster.LeaderAsync();
        var others = cluster.Except(leader);
        using var phase = cluster.World.Announce(isPaused
            ? "a leader is cut off, paused and replaced; when it resumes, a client asks it for a key"
            : "a leader is cut off and replaced; a client asks it for a key that has a newer value");
        // ConnectOnly cuts only links between servers, so the clients are confined separately.
        cluster.ConnectOnly(others);
        reader.ReachOnly(leader);
        writer.ReachOnly(others);
        if (isPaused)
            leader.Node.Pause();

        // PatienceRule and Patience set the time limit of operations that begin from now on. The put has to wait for an election, so it
        // gets a generous limit. The get has none, because a correct service can't answer it until the partition ends.
        cluster.PatienceRule = Rules.WithoutMinority;
        await writer.PutAsync(Key, "new", 1);
        cluster.Patience = null;
        var get = reader.GetAsync(Key);
        // Let the get reach the old leader, and then leave time for a stale answer to come back. Any message arrives within InFlight.
        await cluster.PassAsync(10.Milliseconds());
        if (leader.Node.IsPaused)
            leader.Node.Resume();
        await cluster.PassAsync(Limits.InFlight);

        cluster.World.Announce("the replaced leader and the client that has asked it are connected to the others again");
        cluster.EndFaults();
        // Fails the trial unless the get now returns in time. "one client" is for the message of that failure.
        await cluster.ReturnAsync("one client", get);
    }
}
