namespace Labs.PaxosLab.Tests;

/// <summary>A workload whose clients get, put and append until it is stopped.</summary>
internal sealed class KvWorkload(KvCluster cluster) : Workload<KvClient>(cluster)
{
    private int _values;

    /// <summary>The number of keys that the clients share.</summary>
    public int Keys { get; init; } = 2;

    /// <summary>The longest pause between two operations of a client.</summary>
    public TimeSpan PauseMax { get; init; } = 100.Milliseconds();

    protected override async Task StepAsync(KvClient client, Random random)
    {
        var (key, kind, pause) = ($"k{random.Next(Keys)}", random.Next(5), random.Between(TimeSpan.Zero, PauseMax));
        var value = $"{client.Id}.{++_values};";
        if (ShouldInclude(client, $"uses \"{key}\"", isNeeded: false))
            await DoAsync(client, kind, key, value);
        Done++;
        // Time must pass, even if the operation was left out.
        await cluster.PassAsync(pause + 100.Microseconds());
    }

    private static Task DoAsync(KvClient client, int kind, string key, string value) => kind switch
    {
        0 => client.PutAsync(key, value),
        1 or 2 => client.AppendAsync(key, value),
        _ => client.GetAsync(key),
    };
}
