namespace Labs.KvRaftLab.Tests;

/// <summary>Runs clients for at least five seconds with the chosen faults, as most tests of 6.5840 do. Then it ends the faults, and checks
/// that all clients get answers.</summary>
/// <remarks>The number of operations in five seconds of faults depends on luck, because even a right solution may have no leader all that
/// time. So the faults continue, less and less often, until the required number is reached. Only a solution that takes far too long
/// fails.</remarks>
internal sealed class StressRun(KvCluster cluster)
{
    private static readonly TimeSpan Length = 5.Seconds();

    /// <summary>The number of clients.</summary>
    public int Clients { get; init; } = 5;

    /// <summary>The number of keys that the clients share.</summary>
    public int Keys { get; init; } = 2;

    /// <summary>The longest pause between two operations of a client.</summary>
    public TimeSpan PauseMax { get; init; } = 150.Milliseconds();

    /// <summary>Whether messages are lost.</summary>
    public bool IsUnreliable { get; init; }

    /// <summary>Whether the servers are split into two random groups in each round.</summary>
    public bool HasPartitions { get; init; }

    /// <summary>Whether all servers crash and restart in each round.</summary>
    public bool HasRestarts { get; init; }

    /// <summary>Stages a situation before the clients begin, so that each trial has it.</summary>
    public Func<KvCluster, Task>? Opening { get; init; }

    /// <summary>Injects another fault in each round.</summary>
    public Action<Random>? Strike { get; init; }

    /// <summary>What <see cref="Strike"/> does, for reports, as in "clients crash".</summary>
    public string? StrikeText { get; init; }

    /// <summary>The range of a round's length.</summary>
    public (TimeSpan Least, TimeSpan Most) Round { get; init; } = (1.Seconds(), 1200.Milliseconds());

    /// <summary>The number of operations that must be completed before the faults end.</summary>
    public required int Least { get; init; }

    /// <summary>Runs the clients and the faults.</summary>
    public async Task RunAsync()
    {
        var clients = await cluster.StartAsync(Clients);
        if (Opening is not null)
            await Opening(cluster);
        using var story = cluster.World.Announce(Story(), line: 0);
        bool hasFaults = IsUnreliable || HasPartitions || HasRestarts || Strike is not null;
        if (hasFaults)
            cluster.Patience = null;
        if (IsUnreliable)
            cluster.Profile = cluster.Unreliable;
        var load = new KvWorkload(cluster) { Keys = [.. Enumerable.Range(0, Keys).Select(key => $"k{key}")], PauseMax = PauseMax };
        load.Start(clients);
        var start = cluster.World.Now;
        for (var round = 1; GoesOn(load, start); round++)
            await RoundAsync(cluster.RandomFor(round), LongerBy(cluster.World.Now - start));
        string counted = hasFaults ? "operations completed during the faults" : "operations completed without faults";
        Rules.UnderFaults.Times(Least).Check(cluster.World, load.Done, counted);
        cluster.World.NoteMargin("enough operations to complete during the faults", cluster.World.Now - start, Limits.Faults);
        await cluster.ConcludeAsync(load);
    }

    private string Story()
    {
        List<string> faults = [];
        if (IsUnreliable)
            faults.Add("messages are lost");
        if (HasPartitions)
            faults.Add("partitions change");
        if (HasRestarts)
            faults.Add("all servers keep restarting");
        if (StrikeText is not null)
            faults.Add(StrikeText);
        string work = Clients == 1 ? "a client gets and puts values" : $"{Clients} clients get and put values";
        return faults switch
        {
            [] => work,
            [var only] => $"{work} while {only}",
            [.. var others, var last] => $"{work} while {string.Join(", ", others)} and {last}",
        };
    }

    private bool GoesOn(KvWorkload load, TimeSpan start) =>
        cluster.World.Now - start < Length || (load.Done < Least && cluster.HasTimeUnderFaults(start));

    // Raft's lab allows five seconds for an election, which is longer than a round. So if the clients have done too little after the usual
    // time, the rounds become longer and longer.
    private static TimeSpan LongerBy(TimeSpan time) => time <= Length ? TimeSpan.Zero : (time - Length) / 5;

    private async Task RoundAsync(Random random, TimeSpan longerBy)
    {
        var length = random.Between(Round.Least, Round.Most) + longerBy;
        if (HasPartitions)
            Split(random);
        Strike?.Invoke(random);
        if (HasRestarts)
        {
            // Waits first, so that a restart doesn't coincide with the new partition.
            await cluster.PassAsync(length / 2);
            cluster.CrashAll();
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 200.Milliseconds()));
            cluster.RestartAll();
            length /= 2;
        }

        await cluster.PassAsync(length);
    }

    private void Split(Random random)
    {
        var sides = cluster.Servers.ToLookup(_ => random.Next(2));
        cluster.Partition([.. sides[0]], [.. sides[1]]);
    }
}
