namespace Labs.ShardKvLab.Tests;

/// <summary>A get that reaches a frozen shard when its new owner already has a newer value.</summary>
internal static class FrozenCopy
{
    /// <summary>Moves a shard away and back, and delays its delete. A client that has missed both moves puts a value. Then a client that
    /// has missed only the return asks the frozen copy. The history checks the answer.</summary>
    /// <param name="cluster">The service, with two idle clients, and without faults.</param>
    /// <param name="controller">An idle controller.</param>
    /// <param name="home">The group that serves all shards.</param>
    /// <param name="away">A group that has not joined.</param>
    public static async Task AskAsync(ShardCluster cluster, Controller controller, Group home, Group away)
    {
        var (writer, reader) = (cluster.Clients[0], cluster.Clients[1]);
        var joined = (await controller.QueryAsync()).With(away.Contract);
        string key = ShardCluster.Keys.First(key => joined.Owners[Shards.Of(key)] == away.Id);
        cluster.PatienceRule = Rules.FirstOperation;
        var found = await writer.GetAsync(key);
        await cluster.JoinAsync(controller, away);
        await reader.GetAsync(key);

        // The controller can freeze the shard, and later install it, but can't delete it.
        cluster.Patience = null;
        CutOff(home);
        var change = controller.MoveAsync(Shards.Of(key), home);
        await cluster.PassAsync(Limits.NoAnswer);
        CutOff(away);
        await cluster.PassAsync(Limits.NoAnswer);

        var put = writer.PutAsync(key, "after the return", found.Version);
        await cluster.PassUntilAsync(Limits.NoAnswer, () => put.IsCompleted);
        var get = reader.GetAsync(key);
        await cluster.PassAsync(1.Seconds());
        cluster.EndFaults();
        await cluster.FinishAsync("a controller and two clients", change, put, get);

        void CutOff(Group group)
        {
            cluster.Network.Heal();
            foreach (var server in group.Servers)
                cluster.Network.Cut(controller.Node, server.Node);
        }
    }
}
