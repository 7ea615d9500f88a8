namespace Labs.ShardKvLab.Tests;

/// <summary>Background traffic for the transaction scenarios: clients compete for a few shared keys until the workload is
/// stopped.</summary>
/// <remarks>Each key holds a list of numbers, from which <see cref="TransactionLog"/> can work out the order of all writes. Most steps read
/// several lists, and append to a random subset of them in one transaction. The other steps append to a single list with a plain put, so
/// that puts run into locks too.</remarks>
internal sealed class TransactionWorkload(ShardCluster cluster, TransactionLog log) : Workload<Client>(cluster)
{
    /// <summary>The keys that the clients share. There must be at least four.</summary>
    public required IReadOnlyList<string> Keys { get; init; }

    protected override async Task StepAsync(Client client, Random random)
    {
        string[] keys = [.. Keys];
        random.Shuffle(keys);
        string[] chosen = keys[..random.Next(2, 5)];
        var appended = chosen.Where(_ => random.Next(2) == 0).ToHashSet();
        var (isPlainPut, pause) = (random.Next(5) == 0, random.Between(0.Milliseconds(), 120.Milliseconds()));
        // Shrinking a failure may leave this step out. All random choices come before this line, so that later steps stay the same.
        if (!ShouldInclude(client, $"uses {string.Join(", ", chosen)}"))
            return;
        if (isPlainPut)
            await log.AppendAsync(client, await log.ReadAsync(client, chosen[0]));
        else
            await log.TransactAsync(client, chosen, appended.Contains);
        Done++;
        await cluster.PassAsync(pause);
    }

    // Makes time advance even if a step was left out, or ended in a crash.
    protected override Task PauseAsync(Random random) => cluster.PassAsync(1.Milliseconds());
}
