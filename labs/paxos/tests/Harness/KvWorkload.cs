namespace Labs.PaxosLab.Tests;

/// <summary>Keeps clients busy with random gets, puts and appends on a few shared keys, until the workload is stopped.</summary>
/// <remarks>The workload checks no answers. The cluster records them, and checks them for linearizability at the end. Every written value
/// is unique, so a lost or repeated write can be recognized.</remarks>
internal sealed class KvWorkload(KvCluster cluster) : Workload<KvClient>(cluster)
{
    private int _valueCount;

    /// <summary>The number of keys that the clients share.</summary>
    public int Keys { get; init; } = 2;

    /// <summary>The longest pause between two operations of a client.</summary>
    public TimeSpan PauseMax { get; init; } = 100.Milliseconds();

    // The base class repeats this step for each client, with that client's own random numbers.
    protected override async Task StepAsync(KvClient client, Random random)
    {
        var (key, kind, pause) = ($"k{random.Next(Keys)}", random.Next(5), random.Between(TimeSpan.Zero, PauseMax));
        var value = $"{client.Id}.{++_valueCount};";
        // ShouldInclude is false only while a failed trial is being shrunk, which reruns it with fewer operations. No check needs this
        // particular operation. All random choices were made above, so leaving it out doesn't change later operations.
        if (ShouldInclude(client, $"uses \"{key}\"", isNeeded: false))
            await DoAsync(client, kind, key, value);
        Done++;
        // Always let some time pass. Otherwise, a client whose operations are left out could loop forever at one instant.
        await cluster.PassAsync(pause + 100.Microseconds());
    }

    private static Task DoAsync(KvClient client, int kind, string key, string value) => kind switch
    {
        0 => client.PutAsync(key, value),
        1 or 2 => client.AppendAsync(key, value),
        _ => client.GetAsync(key),
    };
}
