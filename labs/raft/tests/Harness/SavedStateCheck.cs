namespace Labs.RaftLab.Tests;

/// <summary>Checks the rule <see cref="Rules.SavedState"/>. It waits only for servers whose saved state is too large.</summary>
/// <param name="cluster">The group.</param>
internal sealed class SavedStateCheck(RaftCluster cluster)
{
    /// <summary>Computes the bytes that count from the sizes of a server's saved state and of its snapshot.</summary>
    public Func<long, long, long> Count { get; init; } = (state, _) => state;

    /// <summary>The end of the failure's message.</summary>
    public Func<RaftServer, string> Advice { get; init; } = server => $"look at the last save of {server}";

    /// <summary>What happens between two looks at the disks. It must let time pass.</summary>
    public Func<Task> Meanwhile { get; init; } = () => cluster.PassAsync(1.Milliseconds());

    /// <summary>Demands that each of these servers has a small saved state at some moment within the rule's time.</summary>
    public async Task RunAsync(IReadOnlyList<RaftServer> among)
    {
        var end = cluster.World.Now + Rules.SavedStateSeconds.Seconds();
        var pending = among.ToList();
        while (true)
        {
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
