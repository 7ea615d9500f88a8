namespace Labs.KvServerLab.Tests;

/// <summary>A workload whose clients get and put values until it is stopped.</summary>
internal sealed class KvWorkload(KvCluster cluster, params IReadOnlyList<string> keys) : Workload<KvClient>(cluster)
{
    private int _values;

    /// <summary>The number of puts that returned Ok.</summary>
    public int Oks { get; private set; }

    /// <summary>The number of puts that returned Maybe.</summary>
    public int Maybes { get; private set; }

    /// <summary>The longest pause between two operations of a client.</summary>
    public TimeSpan PauseMax { get; init; } = 5.Milliseconds();

    /// <summary>The number of steps in ten that only get a value. The others get a value and then put one.</summary>
    public int GetsInTen { get; init; } = 3;

    /// <summary>Starts no further operations, and waits for those under way. Call it after the end of all faults.</summary>
    public Task FinishAsync() => cluster.FinishAsync(StopAsync());

    protected override Random RandomOf(KvClient client) => cluster.World.RandomFor("workload", (Started * 1000) + client.Id);

    protected override Task PauseAsync(Random random) => cluster.PassAsync(random.Between(TimeSpan.Zero, PauseMax));

    // Unlike the shared loop, this one waits for a crashed client in a separate method. That adds an event to each such wait, which keeps
    // the trials as they were when the limits were measured.
    protected override async Task LoopAsync(KvClient client, Random random)
    {
        while (!IsOver)
        {
            try
            {
                await StepAsync(client, random);
            }
            catch (NodeDownException)
            {
                await RestartsAsync();
            }

            await PauseAsync(random);
        }

        async Task RestartsAsync()
        {
            while (!client.IsUp && !IsOver)
                await cluster.PassAsync(10.Milliseconds());
        }
    }

    protected override async Task StepAsync(KvClient client, Random random)
    {
        var key = keys[random.Next(keys.Count)];
        var (isOnlyGet, isOutdated) = (random.Next(10) < GetsInTen, random.Next(10) == 0);
        if (!ShouldInclude(client, $"gets \"{key}\""))
            return;
        var reply = await client.GetAsync(key);
        Done++;
        var value = $"{client.Id}.{++_values}";
        if (IsOver || isOnlyGet || !ShouldInclude(client, $"puts \"{value}\" in \"{key}\""))
            return;

        // Sometimes with an old version, which the server must refuse.
        var result = await client.PutAsync(key, value, isOutdated ? random.NextInt64(reply.Version + 1) : reply.Version);
        Done++;
        Oks += result == PutResult.Ok ? 1 : 0;
        Maybes += result == PutResult.Maybe ? 1 : 0;
    }
}
