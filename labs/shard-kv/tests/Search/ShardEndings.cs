namespace Labs.ShardKvLab.Tests;

/// <summary>Checks, at the end of a randomized test, that the faults have not left the service correct but slow or wasteful.</summary>
/// <remarks>
/// <para>For example, a client may double its pause after each failure, and never reset it. Its answers stay right, so only a time limit
/// finds the bug. Once all faults are repaired, <see cref="CheckHealthyAsync"/> therefore stages these situations, and applies the README's
/// limits for a run without faults, which <see cref="Rules"/> holds:</para>
/// <list type="number">
/// <item>A client puts a new key.</item>
/// <item>The key's shard moves to another group, while the client keeps reading the key. The shard is unavailable ("frozen") for part of
/// the move.</item>
/// <item>The shard moves back, while its original owner is down at first.</item>
/// <item>With transactions: a client crashes while it holds a lock, and another client needs the key.</item>
/// <item>With groups of several servers: the key's group loses its leader. With single servers and no transactions: half of all shards
/// move, and the requests and the disk space are measured.</item>
/// </list>
/// <para>Each stage starts from the state that the previous stage leaves. Before a new stage times an operation, it should call
/// <see cref="WarmUpAsync"/>, or a correct client may spend the time on finding the leader. Only some trials run these checks.</para>
/// </remarks>
/// <param name="history">Runs the clients' operations and checks their results. It gives each put the key's highest known version.</param>
/// <param name="changes">Knows the current configuration.</param>
/// <param name="hasTransactions">Whether the test is for part D, in which clients run transactions.</param>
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

    /// <summary>Runs the five stages that are listed above.</summary>
    /// <remarks>The cluster needs at least two groups and two clients. All faults must have ended, and no operation or change of the
    /// configuration may be under way.</remarks>
    public async Task CheckHealthyAsync()
    {
        _usedKeys = [.. history.Keys];
        string[] keys = NewKeys(prefix: "last");
        var (client, key) = (cluster.Clients[0], keys[0]);
        // A shard can move only to a member of the configuration. otherGroup will be one of the first two groups, so let both join.
        foreach (var group in cluster.Groups.Take(2).Where(group => !changes.IsMember(group)))
            await ChangeAsync(new Change.Join(group));
        var originalOwner = OwnerOf(key);
        var otherGroup = cluster.Groups.First(group => group != originalOwner);
        await cluster.PassUntilAsync(Rules.Election.Limit, () => originalOwner.Leader is not null && otherGroup.Leader is not null);
        await WarmUpAsync(client, key);
        await cluster.WithinAsync(
            Rules.Operation, "a put while nothing is wrong", $"{client}", history.PutAsync(client, new(key, Value: "last")));

        // Stage 2. The move runs in the background, under its own time limit, and the loop ends when it has returned. A get may have to
        // wait for the move, so two limits apply:
        // - Counted from the get's call, it has the time for a whole move plus the time for an operation.
        // - Counted from the move's return, it has only the time for an operation. The watch enforces this.
        var move = cluster.RunAsync(() => ChangeAsync(new Change.Move(Shards.Of(key), otherGroup)));
        using (var watch = new OperationWatch(cluster, Rules.Operation))
        {
            watch.AllowFor(move);
            for (var pause = GetPauseIncrement; !move.IsCompleted; pause += GetPauseIncrement)
            {
                await cluster.PassAsync(pause);
                await GetAsync(Rules.Operation.Plus(Rules.Change.Limit), "a get of a shard that moves", client, key);
            }
        }

        // Stage 3. Afterwards, the shard is back at its original owner, and all servers are up.
        await MoveToDownGroupAsync(key, originalOwner, Array.Find(keys, other => other != key && OwnerOf(other) == otherGroup));
        if (hasTransactions)
            await CheckOldLockAsync(client, cluster.Clients[1]);
        // Only a group of several servers can replace a lost leader. The limits on a move's cost come from part A, and make no allowance
        // for what transactions keep on the disk.
        if (originalOwner.Servers.Count > 1)
            await LoseLeaderAsync(client, key);
        else if (!hasTransactions)
            await CheckCostOfMoveAsync(client, originalOwner, otherGroup);
        history.Check();
    }

    // Returns one key of each shard, and the same keys for the same prefix. The random steps have not used them, so they have no old locks.
    // The 1000 candidates only have to be enough to hash to every shard.
    private string[] NewKeys(string prefix) =>
        [.. Enumerable.Range(0, 1000).Select(i => $"{prefix} {i}").Where(key => !_usedKeys.Contains(key)).DistinctBy(Shards.Of)];

    // Checks how many requests a move takes, and that the old owner frees the disk space of the shards that it gave away:
    // 1. "old" becomes the only group, and so owns all 12 shards.
    // 2. Each of the 6 shards that are going to move gets 4 values of 1,000 bytes: 24,000 bytes in all.
    // 3. "joining" joins, and takes these shards.
    // 4. Each of the 6 remaining shards gets 2 such values: 12,000 bytes in all.
    // The old owner's disk should have grown by about 12,000 bytes, or by 36,000 if it keeps what has moved. The limit of
    // Rules.DiskAfterMove must lie well between the two.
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

        // Repeating "a" and "b" overwrites the same 12 keys. That fills the log far beyond cluster.LogLimit, so the old owner must take a
        // new snapshot, which should lack the keys that have moved. The wait gives it time to do so.
        await PutLongAsync(old, "a", "b", "a", "b");
        await cluster.PassAsync(Rules.DiskSeconds.Seconds());
        Rules.DiskAfterMove.CheckDisk(
            node,
            (state, snapshot) => Math.Max(0, state + snapshot - diskBefore),
            "more bytes on the disk of a server that serves 12 more values of 1,000 bytes",
            $"look at the last save of {old.Servers[0]}");

        // For each prefix, puts a value of 1,000 bytes in each shard that the group owns after the join.
        async Task PutLongAsync(Group owner, params string[] prefixes)
        {
            foreach (string key in prefixes.SelectMany(NewKeys).Where(key => owners[Shards.Of(key)] == owner.Id))
                await cluster.FinishAsync($"{client}", history.PutAsync(client, new(key, new string('x', 1000))));
        }
    }

    // Checks that a client soon gets past the locks of a crashed client, without flooding the groups. The crash comes right after the first
    // message of a transaction with one key in each group. That message can lock only one group's key, and a commit needs all locks, so the
    // transaction is left unfinished. If one group owns all shards, only an uncontended transaction is checked.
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

        // Count the requests while a get waits for the moving shard. The rule's budget is for a wait of Limits.NoAnswer. Count only the
        // requests of the client and the current owner, because the budget doesn't allow for the traffic of a third group.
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
