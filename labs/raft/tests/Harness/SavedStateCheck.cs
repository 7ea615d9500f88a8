namespace Labs.RaftLab.Tests;

/// <summary>Checks that snapshots keep the saved logs short, as <see cref="Rules.SavedState"/> demands.</summary>
/// <remarks>The rule limits the bytes of a server's <i>saved state</i>: its term, vote and log, which are stored apart from its snapshot. A
/// server need not save its shortened log at once, and new commands make the log grow again, so a single measurement would be unfair. This
/// class polls the disks instead, and a server passes as soon as it is seen within the limit. No time passes if all servers already
/// are.</remarks>
internal sealed class SavedStateCheck(RaftCluster cluster)
{
    /// <summary>Computes the number of bytes to compare with the limit, from the sizes of a server's saved state and of its snapshot. By
    /// default, the snapshot doesn't count.</summary>
    public Func<long, long, long> Count { get; init; } = (state, _) => state;

    /// <summary>Returns the hint that ends the failure's message.</summary>
    public Func<RaftServer, string> Advice { get; init; } = server => $"look at the last save of {server}";

    /// <summary>Runs between two polls, for example to keep proposing commands. It must let virtual time pass, or the check never
    /// ends.</summary>
    public Func<Task> Meanwhile { get; init; } = () => cluster.PassAsync(1.Milliseconds());

    /// <summary>Demands that each of these servers has a small saved state at some moment within the rule's time.</summary>
    public async Task RunAsync(IReadOnlyList<RaftServer> among)
    {
        var end = cluster.World.Now + Rules.SavedStateSeconds.Seconds();
        var pending = among.ToList();
        while (true)
        {
            // CheckDisk fails the trial if the server is over the limit. So call it only once the server would pass, or the time is up.
            foreach (var server in pending.FindAll(server => Size(server) <= Rules.SavedState.Limit || cluster.World.Now >= end))
            {
                Rules.SavedState.CheckDisk(server.Node, Count, "bytes of saved state", Advice(server));
                pending.Remove(server);
            }

            if (pending.Count == 0)
                return;
            await Meanwhile();
        }
    }

    private long Size(RaftServer server) => Count(server.Node.PersistedSize, server.Node.SnapshotSize);
}
