namespace Labs.PaxosLab.Tests;

/// <summary>The common frame of part C's stress scenarios: clients run random operations while the scenario injects rounds of faults. Then
/// the faults end, every client must get its answer, and the history must be linearizable.</summary>
/// <remarks>The clients must also complete <see cref="Least"/> operations during the faults. How many complete in a fixed time depends on
/// luck, so the run adds rounds until that number is reached, with growing pauses between them. A solution fails only if it is still short
/// of that number after <see cref="Durations.Faults"/>.</remarks>
internal sealed class StressRun(KvCluster cluster)
{
    // If the clients have completed too few operations by this time, each round is followed by a pause of a fifth of the time since then. A
    // correct server may need such pauses between faults: if it keeps decisions only in memory, it must learn them all again after each
    // restart, and it may call Done (which lets Paxos forget old decisions) only once a second.
    private static readonly TimeSpan UsualLength = 5.Seconds();

    /// <summary>The number of clients.</summary>
    public int Clients { get; init; } = 4;

    /// <summary>The number of keys that the clients share.</summary>
    public int Keys { get; init; } = 2;

    /// <summary>The longest pause between two operations of a client.</summary>
    public TimeSpan PauseMax { get; init; } = 100.Milliseconds();

    /// <summary>The minimum number of rounds.</summary>
    public int Rounds { get; init; } = 6;

    /// <summary>The number of operations that all clients together must complete before the faults end.</summary>
    public int Least { get; init; } = (int)Rules.WorkDuringFaults.Limit;

    /// <summary>Whether to drop the replies to one append before the first round, so that its clerk has to retry. The random faults of the
    /// rounds don't always cause a retry.</summary>
    public bool ForcesRetry { get; init; }

    /// <summary>Injects the faults of one round, with that round's random numbers, and completes when the round is over.</summary>
    /// <remarks>Faults that it doesn't undo stay in place.</remarks>
    public required Func<Random, Task> Round { get; init; }

    /// <summary>Runs the clients and the faults.</summary>
    public async Task RunAsync()
    {
        var clients = await cluster.StartAsync(Clients);
        // A single operation has no time limit while the faults last.
        cluster.Patience = null;
        if (ForcesRetry)
            await ForceRetryAsync(clients[0]);
        // The clients run in the background, and load.Done counts their completed operations.
        var load = new KvWorkload(cluster) { Keys = Keys, PauseMax = PauseMax };
        load.Start(clients);
        var start = cluster.World.Now;
        for (var round = 1; round <= Rounds || (load.Done < Least && cluster.World.Now - start < Durations.Faults); round++)
        {
            await Round(cluster.RandomFor(round));
            var overtime = cluster.World.Now - start - UsualLength;
            if (load.Done < Least && overtime > TimeSpan.Zero)
                await cluster.PassAsync(overtime / 5);
        }

        var rule = Rules.WorkDuringFaults;
        // Check the rule with Least in place of its usual limit.
        rule.Plus(Least - rule.Limit).Check(cluster.World, load.Done, "operations completed during the faults");
        // This records how near the trial came to the time limit, and checks nothing.
        cluster.World.NoteMargin("enough operations to complete during the faults", cluster.World.Now - start, Durations.Faults);
        await cluster.ConcludeAsync(load);
    }

    private async Task ForceRetryAsync(KvClient client)
    {
        using var story = cluster.World.Announce("a client appends, and all replies to it are lost for 100 ms");
        foreach (var server in cluster.Servers)
            cluster.Network.Cut(server.Node, client.Node);
        var append = client.AppendAsync("retried", "once;");
        await cluster.PassAsync(100.Milliseconds());
        cluster.Network.Heal();
        // Fails the trial unless the append now returns in time.
        await cluster.ReturnAsync(append);
    }
}
