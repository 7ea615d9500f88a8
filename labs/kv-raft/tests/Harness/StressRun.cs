namespace Labs.KvRaftLab.Tests;

/// <summary>Runs a stress test of the key/value service: clients get and put values during repeated faults, and their results must be
/// linearizable.</summary>
/// <remarks>
/// <para>For example, <c>new StressRun(cluster) { HasPartitions = true, Least = 5 }.RunAsync()</c> does this:</para>
/// <list type="number">
/// <item>The clients start, and keep working in the background.</item>
/// <item>For 5 s (<see cref="DurationMin"/>), the run injects faults in <i>rounds</i>: here, a new partition about every second.</item>
/// <item>A run proves little if hardly any operation completes, but even a correct solution may be unlucky and have no leader for all that
/// time. So the run goes into <i>overtime</i>, with ever longer rounds, until the clients have completed five operations.</item>
/// <item>If they haven't done so 60 s after the start (<see cref="Limits.Faults"/>), the trial fails. Any election can fail by chance, so a
/// failed election restarts those 60 s, up to a maximum number of restarts.</item>
/// <item>The faults end, every operation must return, and the history is checked.</item>
/// </list>
/// <para>Adding or reordering awaits, faults or random draws changes the trials of stored seeds, in all scenarios that use this class.
/// <c>RecordedTrialTests</c> detects that.</para>
/// </remarks>
internal sealed class StressRun(KvCluster cluster)
{
    // The minimum duration of the workload.
    private static readonly TimeSpan DurationMin = 5.Seconds();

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

    /// <summary>An optional prelude that runs before the workload starts, for a situation that random faults would seldom
    /// produce.</summary>
    public Func<KvCluster, Task>? Opening { get; init; }

    /// <summary>Injects the scenario's own fault, such as a crash of a client, at the start of each round; null if there is none.</summary>
    /// <remarks>It runs after the round's partition. It gets the round's random numbers, so its draws shift the round's later
    /// draws.</remarks>
    public Action<Random>? Strike { get; init; }

    /// <summary>What <see cref="Strike"/> does, for reports, as in "clients crash".</summary>
    public string? StrikeText { get; init; }

    /// <summary>The shortest and the longest duration of a round, before overtime lengthens it.</summary>
    public (TimeSpan Least, TimeSpan Most) Round { get; init; } = (1.Seconds(), 1200.Milliseconds());

    /// <summary>The minimum number of operations that all clients together must complete before the faults end.</summary>
    public required int Least { get; init; }

    /// <summary>Runs the whole scenario, from starting the clients to the final checks.</summary>
    public async Task RunAsync()
    {
        // StartAsync also checks that the service works, and then limits the time of each operation (Patience).
        var clients = await cluster.StartAsync(Clients);
        if (Opening is not null)
            await Opening(cluster);
        // Announce names the phase for a failure report. With line 0, the report points to the calling scenario instead of this file.
        using var phase = cluster.World.Announce(DescribePhase(), line: 0);
        bool hasFaults = IsUnreliable || HasPartitions || HasRestarts || Strike is not null;
        // Faults may delay an operation for any length of time, so lift the time limit on single operations.
        if (hasFaults)
            cluster.Patience = null;
        if (IsUnreliable)
            cluster.Profile = cluster.Unreliable;
        var load = new KvWorkload(cluster) { Keys = [.. Enumerable.Range(0, Keys).Select(key => $"k{key}")], PauseMax = PauseMax };
        load.Start(clients);
        var start = cluster.World.Now;
        for (var round = 1; ShouldContinue(load, start); round++)
            await RunRoundAsync(cluster.RandomFor(round), ExtraRoundTime(cluster.World.Now - start));
        string counted = hasFaults ? "operations completed during the faults" : "operations completed without faults";
        // The loop also ends when the time is up, and then this check fails the trial. UnderFaults demands one operation, so Times(Least)
        // demands Least operations.
        Rules.UnderFaults.Times(Least).Check(cluster.World, load.Done, counted);
        // Record for the statistics how much of the allowed time was used.
        cluster.World.NoteMargin("enough operations to complete during the faults", cluster.World.Now - start, Limits.Faults);
        // Ends the faults and the workload, reads all keys again after crashes of the leader, and checks linearizability.
        await cluster.ConcludeAsync(load);
    }

    private string DescribePhase()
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

    private bool ShouldContinue(KvWorkload load, TimeSpan start) =>
        cluster.World.Now - start < DurationMin || (load.Done < Least && cluster.HasStressTimeLeft(start));

    // The raft lab allows five seconds for an election, which is longer than a round, so the faults could interrupt every election. Once
    // the run is in overtime, each round therefore grows by a fifth of the overtime so far.
    private static TimeSpan ExtraRoundTime(TimeSpan elapsed) => elapsed <= DurationMin ? TimeSpan.Zero : (elapsed - DurationMin) / 5;

    private async Task RunRoundAsync(Random random, TimeSpan extraTime)
    {
        var length = random.Between(Round.Least, Round.Most) + extraTime;
        if (HasPartitions)
            PartitionRandomly(random);
        Strike?.Invoke(random);
        if (HasRestarts)
        {
            // Crash in the middle of the round, so that the restart doesn't coincide with the new partition.
            await cluster.PassAsync(length / 2);
            cluster.CrashAll();
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 200.Milliseconds()));
            cluster.RestartAll();
            length /= 2;
        }

        await cluster.PassAsync(length);
    }

    private void PartitionRandomly(Random random)
    {
        var sides = cluster.Servers.ToLookup(_ => random.Next(2));
        cluster.Partition([.. sides[0]], [.. sides[1]]);
    }
}
