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

    // The base class repeats this for each client, with random numbers of its own. If the client crashes, the step is abandoned.
    protected override async Task StepAsync(Client client, Random random)
    {
        string[] keys = [.. Keys];
        random.Shuffle(keys);
        string[] chosen = keys[..random.Next(2, 5)];
        var appended = chosen.Where(_ => random.Next(2) == 0).ToHashSet();
        var (isPlainPut, pause) = (random.Next(5) == 0, random.Between(0.Milliseconds(), 120.Milliseconds()));
        // ShouldInclude is false only if a failed trial is rerun without this step, to find a smaller failure. Keep all random choices
        // above this line, so that the later steps stay the same in such a rerun.
        if (!ShouldInclude(client, $"uses {string.Join(", ", chosen)}"))
            return;
        if (isPlainPut)
            await log.AppendAsync(client, await log.ReadAsync(client, chosen[0]));
        else
            await log.TransactAsync(client, chosen, appended.Contains);
        Done++;
        await cluster.PassAsync(pause);
    }

    // Runs after every step. It makes time advance even if the step was left out, or ended in a crash.
    protected override Task PauseAsync(Random random) => cluster.PassAsync(1.Milliseconds());
}
