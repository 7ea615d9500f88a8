namespace Labs.ShardKvLab.Tests;

/// <summary>A workload whose clients append to lists until it is stopped, mostly to several at once, and sometimes to one with a
/// put.</summary>
internal sealed class TransactionWorkload(ShardCluster cluster, TransactionLog log) : Workload<Client>(cluster)
{
    /// <summary>The keys that the clients share.</summary>
    public required IReadOnlyList<string> Keys { get; init; }

    protected override async Task StepAsync(Client client, Random random)
    {
        string[] keys = [.. Keys];
        random.Shuffle(keys);
        string[] chosen = keys[..random.Next(2, 5)];
        var appended = chosen.Where(_ => random.Next(2) == 0).ToHashSet();
        var (isAlone, pause) = (random.Next(5) == 0, random.Between(0.Milliseconds(), 120.Milliseconds()));
        if (!ShouldInclude(client, $"uses {string.Join(", ", chosen)}"))
            return;
        if (isAlone)
            await log.AppendAsync(client, await log.ReadAsync(client, chosen[0]));
        else
            await log.TransactAsync(client, chosen, appended.Contains);
        Done++;
        await cluster.PassAsync(pause);
    }

    protected override Task PauseAsync(Random random) => cluster.PassAsync(1.Milliseconds());
}
