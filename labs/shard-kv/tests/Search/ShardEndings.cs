namespace Labs.ShardKvLab.Tests;

/// <summary>The checks with which some trials of the search end, besides the usual end.</summary>
/// <param name="cluster">The cluster.</param>
/// <param name="history">The operations of the clients.</param>
/// <param name="changes">The changes of the configuration.</param>
/// <param name="hasTransactions">Whether clients do transactions.</param>
/// <param name="make">Lets the first controller make a change.</param>
internal sealed class ShardEndings(
    ShardCluster cluster, KeyHistory history, ChangeHistory changes, bool hasTransactions, Func<Change, Task> make)
{
    // A move can take only a few milliseconds, and a get should find its shard frozen.
    private static readonly TimeSpan BetweenGets = TimeSpan.FromMicroseconds(300);

    private HashSet<string> _plannedKeys = [];

    /// <summary>Checks that a client gets an answer although some faults stay. All changes must be complete.</summary>
    public Task GetAsync(TimeRule rule, string what, Client client) =>
        GetAsync(rule, what, client, history.Keys.FirstOrDefault() ?? ShardCluster.Keys[0]);

    /// <summary>Checks the limits of a service without faults: a shard moves away and back, and a group loses its leader.</summary>
    public async Task CheckHealthyAsync()
    {
        _plannedKeys = [.. history.Keys];
        string[] keys = NewKeys("last");
        var (client, key) = (cluster.Clients[0], keys[0]);
        foreach (var group in cluster.Groups.Take(2).Where(group => !changes.IsMember(group)))
            await ChangeAsync(new Change.Join(group));
        var first = OwnerOf(key);
        var second = cluster.Groups.First(group => group != first);
        await cluster.PassUntilAsync(Rules.Election.Limit, () => first.Leader is not null && second.Leader is not null);
        await FindAsync(client, key);
        await cluster.WithinAsync(Rules.Operation, "a put while nothing is wrong", $"{client}", history.PutAsync(client, new(key, "last")));

        var move = cluster.RunAsync(() => ChangeAsync(new Change.Move(Shards.Of(key), second)));
        using (var watch = new OperationWatch(cluster, Rules.Operation))
        {
            watch.AllowFor(move);
            for (var pause = BetweenGets; !move.IsCompleted; pause += BetweenGets)
            {
                await cluster.PassAsync(pause);
                await GetAsync(Rules.Operation.Plus(Rules.Change.Limit), "a get of a shard that moves", client, key);
            }
        }

        await MoveToDownGroupAsync(key, first, Array.Find(keys, other => other != key && OwnerOf(other) == second));
        if (hasTransactions)
            await CheckOldLockAsync(client, cluster.Clients[1]);
        if (first.Servers.Count > 1)
            await LoseLeaderAsync(client, key);
        else if (!hasTransactions)
            await CheckCostOfMoveAsync(client, first, second);
        history.Check();
    }

    // Returns a key of each shard. The plan has not used them, so they have no old locks.
    private string[] NewKeys(string name) =>
        [.. Enumerable.Range(0, 1000).Select(i => $"{name} {i}").Where(key => !_plannedKeys.Contains(key)).DistinctBy(Shards.Of)];

    // Half of the shards move. Then the old owner has twelve long values, and twice as many have left it.
    private async Task CheckCostOfMoveAsync(Client client, Group old, Group joining)
    {
        foreach (var other in cluster.Groups.Where(group => group != old))
            await ChangeAsync(new Change.Leave(other));
        var (node, owners) = (old.Servers[0].Node, changes.Known.With(joining.Contract).Owners);
        long earlier = node.PersistedSize + node.SnapshotSize;
        await PutLongAsync(joining, "a", "b", "c", "d");
        var (calls, start) = (cluster.Network.Calls, cluster.World.Now);
        await ChangeAsync(new Change.Join(joining));
        Rules.CallsOfMoveIn(cluster.World.Now - start)
            .Check(cluster.World, cluster.Network.Calls - calls, "requests to move 6 shards between single servers");

        // The old owner takes a snapshot without the keys that have moved.
        await PutLongAsync(old, "a", "b", "a", "b");
        await cluster.PassAsync(Rules.DiskSeconds.Seconds());
        Rules.DiskAfterMove.CheckDisk(
            node,
            (state, snapshot) => Math.Max(0, state + snapshot - earlier),
            "more bytes on the disk of a server that serves 12 more values of 1,000 bytes",
            $"look at the last save of {old.Servers[0]}");

        async Task PutLongAsync(Group owner, params string[] names)
        {
            foreach (string key in names.SelectMany(NewKeys).Where(key => owners[Shards.Of(key)] == owner.Id))
                await cluster.FinishAsync($"{client}", history.PutAsync(client, new(key, new string('x', 1000))));
        }
    }

    // One message can't reach two groups, so the transaction of the client that crashes has no decision.
    private async Task CheckOldLockAsync(Client client, Client lost)
    {
        string[] alone = [.. NewKeys("alone").DistinctBy(OwnerOf)], locked = [.. NewKeys("locked").DistinctBy(OwnerOf)];
        foreach (string key in locked)
        {
            await FindAsync(client, key);
            await FindAsync(lost, key);
        }

        await TransactAsync("an uncontended transaction", client, alone);
        if (locked.Length == 1)
            return;
        lost.CrashAt(EffectKind.Send, 1, Boundary.After);
        await ControllerScenarios.UnlessItCrashesAsync(PutAllAsync(lost, locked, mayFail: true));
        var (calls, start) = (client.Node.Calls, cluster.World.Now);
        await TransactionScenarios.UseLockedAsync(cluster, client, UseAsync());
        Rules.CallsForLocks.Times(1 + (long)(cluster.World.Now - start).TotalSeconds)
            .Check(cluster.World, client.Node.Calls - calls, "requests from a client that waits for locked keys");
        lost.Restart();

        // Gets and transactions must each release old locks.
        async Task UseAsync()
        {
            foreach (string key in cluster.RandomFor(1).Next(2) == 0 ? locked : [])
                await history.GetAsync(client, key);
            while (!await PutAllAsync(client, locked, mayFail: true))
                await cluster.PassAsync(100.Milliseconds());
        }
    }

    private Task TransactAsync(string what, Client client, string[] keys) =>
        cluster.WithinAsync(Rules.Operation, what, $"{client}", PutAllAsync(client, keys, mayFail: false));

    private Task<bool> PutAllAsync(Client client, string[] keys, bool mayFail) =>
        history.PutAllAsync(client, keys.Select(key => new PlannedPut(key, "all")), () => mayFail);

    private async Task MoveToDownGroupAsync(string key, Group down, string? staying)
    {
        var (client, owner) = (cluster.Clients[0], OwnerOf(key));
        await FindAsync(client, staying ?? key);
        down.CrashAll();
        var move = cluster.RunAsync(() => make(new Change.Move(Shards.Of(key), down)));
        await cluster.PassAsync(100.Milliseconds());
        if (staying is not null)
            await GetAsync(Rules.UndisturbedOperation, "a get of a shard that is not moving", client, staying);
        if (staying is not null && hasTransactions)
            await TransactAsync("a transaction on a shard that is not moving", client, [staying]);

        // The limit leaves out a third group.
        long before = Calls();
        var get = cluster.RunAsync(() => history.GetAsync(client, key));
        await cluster.PassAsync(Limits.NoAnswer);
        Rules.CallsOfWaiting.Check(cluster.World, Calls() - before, "requests from a client and a group while a shard can't arrive");
        down.RestartAll();
        await cluster.ChangedAsync("a move to a group that was down", move);
        await cluster.FinishAsync($"{client}", get);

        long Calls() => client.Node.Calls + owner.Servers.Sum(server => server.Node.Calls);
    }

    // Clients still reach the old leader, but it can't answer.
    private async Task LoseLeaderAsync(Client client, string key)
    {
        var group = OwnerOf(key);
        await FindAsync(client, key);
        if (group.Leader is not { } leader)
            return;
        group.ConnectOnly(group.Except(leader));
        await GetAsync(Rules.Rerouted, "a get whose group has lost its leader", client, key);
    }

    // A clerk may forget the leaders when it reads a new configuration, so it asks twice.
    private async Task FindAsync(Client client, string key)
    {
        for (int round = 0; round < 2; round++)
            await GetAsync(Rules.AfterFaults, "a get that finds its group", client, key);
    }

    private Task GetAsync(TimeRule rule, string what, Client client, string key) =>
        cluster.WithinAsync(rule, what, $"{client} gets {StepWord.Text.Write(key)}", history.GetAsync(client, key));

    private Task ChangeAsync(Change change) => cluster.ChangedAsync($"{change}", make(change));

    private Group OwnerOf(string key) => cluster.Groups[changes.Known.Owners[Shards.Of(key)] - 1];
}
