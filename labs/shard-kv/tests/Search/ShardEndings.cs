namespace Labs.ShardKvLab.Tests;

/// <summary>The checks with which some trials of the search end, besides the usual end.</summary>
/// <param name="cluster">The cluster.</param>
/// <param name="history">The operations of the clients.</param>
/// <param name="changes">The changes of the configuration.</param>
/// <param name="make">Lets the first controller make a change.</param>
internal sealed class ShardEndings(ShardCluster cluster, KeyHistory history, ChangeHistory changes, Func<Change, Task> make)
{
    // A move can take only a few milliseconds, and a get should find its shard frozen.
    private static readonly TimeSpan BetweenGets = TimeSpan.FromMicroseconds(300);

    /// <summary>Checks that a client gets an answer although some faults stay. All changes must be complete.</summary>
    public Task GetAsync(TimeRule rule, string what, Client client) =>
        GetAsync(rule, what, client, history.Keys.FirstOrDefault() ?? ShardCluster.Keys[0]);

    /// <summary>Checks the limits of a service without faults: a shard moves away and back, and a group loses its leader.</summary>
    public async Task CheckHealthyAsync()
    {
        // No plan uses these keys, so they have no old locks.
        string[] keys = [.. Enumerable.Range(0, 1000).Select(i => $"last {i}").DistinctBy(Shards.Of)];
        var (client, key) = (cluster.Clients[0], keys[0]);
        foreach (var group in cluster.Groups.Take(2).Where(group => !changes.IsMember(group)))
            await ChangeAsync(new Change.Join(group));
        var first = OwnerOf(key);
        var second = cluster.Groups.First(group => group != first);
        await cluster.PassUntilAsync(Rules.Election.Limit, () => first.Leader is not null && second.Leader is not null);
        await FindAsync(client, key);

        var move = cluster.RunAsync(() => ChangeAsync(new Change.Move(Shards.Of(key), second)));
        for (var pause = BetweenGets; !move.IsCompleted; pause += BetweenGets)
        {
            await cluster.PassAsync(pause);
            await GetAsync(Rules.Operation, "a get of a shard that moves", client, key);
        }

        await MoveToDownGroupAsync(key, first, Array.Find(keys, other => other != key && OwnerOf(other) == second));
        if (first.Servers.Count > 1)
            await LoseLeaderAsync(client, key);
        history.Check();
    }

    private async Task MoveToDownGroupAsync(string key, Group down, string? staying)
    {
        var (client, owner) = (cluster.Clients[0], OwnerOf(key));
        await FindAsync(client, staying ?? key);
        down.CrashAll();
        var move = cluster.RunAsync(() => make(new Change.Move(Shards.Of(key), down)));
        await cluster.PassAsync(100.Milliseconds());
        if (staying is not null)
            await GetAsync(Rules.UndisturbedOperation, "a get of a shard that stays", client, staying);

        // The limit leaves out a third group.
        long before = Calls();
        var get = cluster.RunAsync(() => history.GetAsync(client, key));
        await cluster.PassAsync(Limits.NoAnswer);
        Rules.CallsOfWaiting.Check(cluster.World, Calls() - before, "requests of a client and a group while a shard can't arrive");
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
