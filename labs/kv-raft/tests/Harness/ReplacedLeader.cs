namespace Labs.KvRaftLab.Tests;

/// <summary>A get that reaches a replaced leader right after its successor has answered a put. Random faults seldom lead to this, because
/// all clients wait at the old leader, and leave it together.</summary>
/// <remarks>The history checks the get's answer. The service needs two idle clients, and no faults.</remarks>
internal static class ReplacedLeader
{
    private const string Key = "replaced";

    /// <summary>Replaces a leader that keeps running.</summary>
    public static Task CutOffAsync(KvCluster cluster) => AskAsync(cluster, isPaused: false);

    /// <summary>Replaces a paused leader, which finds the get when it resumes, but no message of its successor.</summary>
    public static Task PauseAsync(KvCluster cluster) => AskAsync(cluster, isPaused: true);

    private static async Task AskAsync(KvCluster cluster, bool isPaused)
    {
        var (asker, writer) = (cluster.Clients[0], cluster.Clients[1]);
        await asker.PutAsync(Key, "old", 0);
        var leader = await cluster.LeaderAsync();
        var others = cluster.Except(leader);
        using var story = cluster.World.Announce(isPaused
            ? "a leader is cut off, paused and replaced; when it resumes, a client asks it for a key"
            : "a leader is cut off and replaced; a client asks it for a key that has a newer value");
        cluster.ConnectOnly(others);
        asker.ReachOnly(leader);
        writer.ReachOnly(others);
        if (isPaused)
            leader.Node.Pause();

        cluster.PatienceRule = Rules.WithoutMinority;
        await writer.PutAsync(Key, "new", 1);
        cluster.Patience = null;
        var get = asker.GetAsync(Key);
        await cluster.PassAsync(10.Milliseconds());
        if (leader.Node.IsPaused)
            leader.Node.Resume();
        await cluster.PassAsync(Limits.InFlight);

        cluster.World.Announce("the replaced leader and the client that has asked it are connected to the others again");
        cluster.EndFaults();
        await cluster.ReturnAsync("one client", get);
    }
}
