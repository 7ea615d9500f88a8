namespace Labs.PaxosLab.Tests;

/// <summary>Runs clients for several rounds with faults, until enough operations are done. Then it ends the faults, and checks that all
/// clients get answers.</summary>
/// <remarks>The number of operations in a given time of faults depends on luck. So the faults continue, less and less often, until the
/// required number is reached, and only a solution that takes far too long fails.</remarks>
internal sealed class StressRun(KvCluster cluster)
{
    // After this time, the pauses between the faults become longer and longer, if the clients have done too little. A server that keeps
    // decisions only in memory learns them all again after each restart, and may call Done only once a second.
    private static readonly TimeSpan UsualLength = 5.Seconds();

    /// <summary>The number of clients.</summary>
    public int Clients { get; init; } = 4;

    /// <summary>The number of keys that the clients share.</summary>
    public int Keys { get; init; } = 2;

    /// <summary>The longest pause between two operations of a client.</summary>
    public TimeSpan PauseMax { get; init; } = 100.Milliseconds();

    /// <summary>The minimum number of rounds.</summary>
    public int Rounds { get; init; } = 6;

    /// <summary>The number of operations that must be completed before the faults end.</summary>
    public int Least { get; init; } = (int)Rules.WorkDuringFaults.Limit;

    /// <summary>Whether an append loses its answer before the first round. The faults of the rounds don't always cause a retry.</summary>
    public bool ForcesRetry { get; init; }

    /// <summary>Injects the faults of one round, and returns at its end.</summary>
    public required Func<Random, Task> Round { get; init; }

    /// <summary>Runs the clients and the faults.</summary>
    public async Task RunAsync()
    {
        var clients = await cluster.StartAsync(Clients);
        cluster.Patience = null;
        if (ForcesRetry)
            await RetryAsync(clients[0]);
        var load = new KvWorkload(cluster) { Keys = Keys, PauseMax = PauseMax };
        load.Start(clients);
        var start = cluster.World.Now;
        for (var round = 1; round <= Rounds || (load.Done < Least && cluster.World.Now - start < Durations.Faults); round++)
        {
            await Round(cluster.RandomFor(round));
            var late = cluster.World.Now - start - UsualLength;
            if (load.Done < Least && late > TimeSpan.Zero)
                await cluster.PassAsync(late / 5);
        }

        var rule = Rules.WorkDuringFaults;
        rule.Plus(Least - rule.Limit).Check(cluster.World, load.Done, "operations completed during the faults");
        cluster.World.NoteMargin("enough operations to complete during the faults", cluster.World.Now - start, Durations.Faults);
        await cluster.ConcludeAsync(load);
    }

    private async Task RetryAsync(KvClient client)
    {
        using var story = cluster.World.Announce("a client appends, and all replies to it are lost for 100 ms");
        foreach (var server in cluster.Servers)
            cluster.Network.Cut(server.Node, client.Node);
        var append = client.AppendAsync("retried", "once;");
        await cluster.PassAsync(100.Milliseconds());
        cluster.Network.Heal();
        await cluster.ReturnAsync(append);
    }
}
