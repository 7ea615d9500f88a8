namespace Labs.ShardKvLab.Tests;

/// <summary>Extra checks of progress and cost (<i>endings</i>) that some trials of the randomized search run after their random
/// steps.</summary>
/// <remarks>
/// <para>The main one is <see cref="CheckHealthyAsync"/>. Faults can leave a service correct, but slow or wasteful. So once all faults are
/// repaired, it stages a few fixed situations, and applies the README's limits for a run without faults, which <see cref="Rules"/>
/// holds.</para>
/// <para>Groups of servers own the shards. To move a shard, a controller freezes it at the old owner, installs it at the new one, and
/// deletes the old copy. Operations on that shard wait meanwhile. A transaction locks its keys, and if its client crashes, other clients
/// must release these <i>old locks</i>.</para>
/// <para>The cluster's <c>WithinAsync</c>, <c>ChangedAsync</c> (for changes) and <c>FinishAsync</c> (for operations, with a generous limit)
/// wait for a task, and fail the trial on a timeout. <c>PassAsync</c> and <c>PassUntilAsync</c> only let time pass. <c>RunAsync</c> starts
/// work in the background.</para>
/// </remarks>
/// <param name="history">Runs the clients' operations and checks their results. It gives each put the key's highest known version.</param>
/// <param name="changes">Knows the current configuration.</param>
/// <param name="makeChange">Lets the first controller make a change of the configuration.</param>
internal sealed class ShardEndings(
    ShardCluster cluster, KeyHistory history, ChangeHistory changes, bool hasTransactions, Func<Change, Task> makeChange)
{
    // The pause between the gets during a move starts at this value, and grows by it. It is tiny because a move can be over in a few
    // milliseconds, and some get should arrive while the shard is frozen.
    private static readonly TimeSpan GetPauseIncrement = TimeSpan.FromMicroseconds(300);

    // The keys that the trial had used before CheckHealthyAsync began.
    private HashSet<string> _usedKeys = [];

    /// <summary>Checks that a client's get returns within a rule's limit, although some faults remain. All changes of the configuration
    /// must be complete.</summary>
    public Task GetAsync(TimeRule rule, string what, Client client) =>
        GetAsync(rule, what, client, history.Keys.FirstOrDefault() ?? ShardCluster.Keys[0]);

    /// <summary>Checks the limits for a service without faults, while a shard moves away and back. Depending on the trial, it goes on to
    /// old locks, the loss of a leader, or the cost of a move.</summary>
    public async Task CheckHealthyAsync()
    {
        _usedKeys = [.. history.Keys];
        string[] keys = NewKeys("last");
        var (client, key) = (cluster.Clients[0], keys[0]);
        foreach (var group in cluster.Groups.Take(2).Where(group => !changes.IsMember(group)))
            await ChangeAsync(new Change.Join(group));
        var first = OwnerOf(key);
        var second = cluster.Groups.First(group => group != first);
        await cluster.PassUntilAsync(Rules.Election.Limit, () => first.Leader is not null && second.Leader is not null);
        await WarmUpAsync(client, key);
        await cluster.WithinAsync(Rules.Operation, "a put while nothing is wrong", $"{client}", history.PutAsync(client, new(key, "last")));

        // Move the key's shard to the second group, and keep reading the key. A get may have to wait for the move. So the watch enforces
        // the usual limit only from the move's return, and the limit around each get allows for the whole move.
        var move = cluster.RunAsync(() => ChangeAsync(new Change.Move(Shards.Of(key), second)));
        using (var watch = new OperationWatch(cluster, Rules.Operation))
        {
            watch.AllowFor(move);
            for (var pause = GetPauseIncrement; !move.IsCompleted; pause += GetPauseIncrement)
            {
                await cluster.PassAsync(pause);
                await GetAsync(Rules.Operation.Plus(Rules.Change.Limit), "a get of a shard that moves", client, key);
            }
        }

        // Move the shard back, while its first owner is down.
        await MoveToDownGroupAsync(key, first, Array.Find(keys, other => other != key && OwnerOf(other) == second));
        if (hasTransactions)
            await CheckOldLockAsync(client, cluster.Clients[1]);
        // Only a group of several servers can replace a lost leader.
        if (first.Servers.Count > 1)
            await LoseLeaderAsync(client, key);
        else if (!hasTransactions)
            await CheckCostOfMoveAsync(client, first, second);
        history.Check();
    }

    // Returns one key of each shard, and the same keys for the same name. The random steps have not used them, so they have no old locks.
    // The 1000 candidates only have to be enough to hash to every shard.
    private string[] NewKeys(string name) =>
        [.. Enumerable.Range(0, 1000).Select(i => $"{name} {i}").Where(key => !_usedKeys.Contains(key)).DistinctBy(Shards.Of)];

    // Checks how many requests a move takes, and that the old owner frees the disk space of the shards that it gave away. First, "old"
    // becomes the only group. Then "joining" takes six of the twelve shards, with four long values in each. The old owner ends up with two
    // long values in each of its own six shards. The disk limit has room for these 12 values, but not also for the 24 that have moved.
    private async Task CheckCostOfMoveAsync(Client client, Group old, Group joining)
    {
        foreach (var other in cluster.Groups.Where(group => group != old))
            await ChangeAsync(new Change.Leave(other));
        // This only predicts the configuration after the join, so that the keys can be chosen beforehand.
        var (node, owners) = (old.Servers[0].Node, changes.LatestConfiguration.With(joining.Contract).Owners);
        long diskBefore = node.PersistedSize + node.SnapshotSize;
        await PutLongAsync(joining, "a", "b", "c", "d");
        var (calls, start) = (cluster.Network.Calls, cluster.World.Now);
        await ChangeAsync(new Change.Join(joining));
        Rules.CallsOfMoveIn(cluster.World.Now - start)
            .Check(cluster.World, cluster.Network.Calls - calls, "requests to move 6 shards between single servers");

        // Write the 12 values twice, so that the old owner takes a snapshot without the keys that have moved.
        await PutLongAsync(old, "a", "b", "a", "b");
        await cluster.PassAsync(Rules.DiskSeconds.Seconds());
        Rules.DiskAfterMove.CheckDisk(
            node,
            (state, snapshot) => Math.Max(0, state + snapshot - diskBefore),
            "more bytes on the disk of a server that serves 12 more values of 1,000 bytes",
            $"look at the last save of {old.Servers[0]}");

        // For each name, puts a value of 1,000 bytes in each shard that the group owns after the join.
        async Task PutLongAsync(Group owner, params string[] names)
        {
            foreach (string key in names.SelectMany(NewKeys).Where(key => owners[Shards.Of(key)] == owner.Id))
                await cluster.FinishAsync($"{client}", history.PutAsync(client, new(key, new string('x', 1000))));
        }
    }

    // Checks that a client soon gets past the locks of a crashed client, without flooding the groups. The crash comes right after the first
    // message of a transaction with one key in each group. One message can't reach two groups, so the transaction can't have been decided.
    // If one group owns all shards, only an uncontended transaction is checked.
    private async Task CheckOldLockAsync(Client client, Client crashing)
    {
        // Each array has one key from each group that owns shards.
        string[] uncontended = [.. NewKeys("alone").DistinctBy(OwnerOf)], locked = [.. NewKeys("locked").DistinctBy(OwnerOf)];
        foreach (string key in locked)
        {
            await WarmUpAsync(client, key);
            await WarmUpAsync(crashing, key);
        }

        await TransactAsync("an uncontended transaction", client, uncontended);
        if (locked.Length == 1)
            return;
        crashing.CrashAt(EffectKind.Send, 1, Boundary.After);
        await ControllerScenarios.UnlessItCrashesAsync(PutAllAsync(crashing, locked, mayFail: true));
        var (calls, start) = (client.Node.Calls, cluster.World.Now);
        // UseLockedAsync fails the trial unless the work finishes within Rules.OldLocks. The limit on requests is per started second.
        await TransactionScenarios.UseLockedAsync(cluster, client, UseAsync());
        Rules.CallsForLocks.Times(1 + (long)(cluster.World.Now - start).TotalSeconds)
            .Check(cluster.World, client.Node.Calls - calls, "requests from a client that waits for locked keys");
        crashing.Restart();

        // Gets and transactions must each be able to release old locks, so only half of the trials begin with gets.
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

    // With mayFail, the history accepts a result of false even if all versions were right and no other client conflicted.
    private Task<bool> PutAllAsync(Client client, string[] keys, bool mayFail) =>
        history.PutAllAsync(client, keys.Select(key => new PlannedPut(key, "all")), () => mayFail);

    // Moves a key's shard to a group that is down, so that the move is stuck. Other shards must still be served promptly, and a client that
    // waits for the moving shard must not flood the network. "staying" is a key in another shard of the current owner; null if there is
    // none.
    private async Task MoveToDownGroupAsync(string key, Group down, string? staying)
    {
        var (client, owner) = (cluster.Clients[0], OwnerOf(key));
        await WarmUpAsync(client, staying ?? key);
        down.CrashAll();
        var move = cluster.RunAsync(() => makeChange(new Change.Move(Shards.Of(key), down)));
        // Give the move time to freeze the shard and get stuck.
        await cluster.PassAsync(100.Milliseconds());
        if (staying is not null)
            await GetAsync(Rules.UndisturbedOperation, "a get of a shard that is not moving", client, staying);
        if (staying is not null && hasTransactions)
            await TransactAsync("a transaction on a shard that is not moving", client, [staying]);

        // Watch a get of the moving shard for the time that the rule's limit is stated for (Limits.NoAnswer). Count only the requests of
        // the client and the current owner, because the limit doesn't allow for the traffic of a third group.
        long before = Calls();
        var get = cluster.RunAsync(() => history.GetAsync(client, key));
        await cluster.PassAsync(Limits.NoAnswer);
        Rules.CallsOfWaiting.Check(cluster.World, Calls() - before, "requests from a client and a group while a shard can't arrive");
        down.RestartAll();
        await cluster.ChangedAsync("a move to a group that was down", move);
        await cluster.FinishAsync($"{client}", get);

        long Calls() => client.Node.Calls + owner.Servers.Sum(server => server.Node.Calls);
    }

    // Cuts off a leader from its group. Clients still reach it, but it can't commit anything, so the client must find the new leader.
    private async Task LoseLeaderAsync(Client client, string key)
    {
        var group = OwnerOf(key);
        await WarmUpAsync(client, key);
        if (group.Leader is not { } leader)
            return;
        group.ConnectOnly(group.Except(leader));
        await GetAsync(Rules.Rerouted, "a get whose group has lost its leader", client, key);
    }

    // Lets a client learn the key's group and that group's leader, so that later limits need not allow for finding them. It takes two gets,
    // because a client may forget the leaders when it reads a new configuration.
    private async Task WarmUpAsync(Client client, string key)
    {
        for (int round = 0; round < 2; round++)
            await GetAsync(Rules.AfterFaults, "a get that finds its group", client, key);
    }

    private Task GetAsync(TimeRule rule, string what, Client client, string key) =>
        cluster.WithinAsync(rule, what, $"{client} gets {StepWord.Text.Write(key)}", history.GetAsync(client, key));

    private Task ChangeAsync(Change change) => cluster.ChangedAsync($"{change}", makeChange(change));

    // Owners holds the number of each shard's group, which counts from 1.
    private Group OwnerOf(string key) => cluster.Groups[changes.LatestConfiguration.Owners[Shards.Of(key)] - 1];
}
