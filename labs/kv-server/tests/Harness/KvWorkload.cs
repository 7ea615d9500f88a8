namespace Labs.KvServerLab.Tests;

/// <summary>Background load for a scenario: each client repeatedly gets a random key, and usually puts a new value with the version it
/// read.</summary>
/// <remarks>
/// <para>The clients share a few keys, so their puts conflict. Every value is unique, so the cluster's history, which checks all results,
/// can tell which put a get has seen.</para>
/// <para>The inherited <c>Start</c> runs <see cref="LoopAsync"/> for each client, with the generator from <see cref="RandomOf"/>.
/// <c>StopAsync</c> sets <c>IsOver</c>, and completes when all loops have ended. <c>Done</c> counts finished operations.</para>
/// </remarks>
internal sealed class KvWorkload(KvCluster cluster, params IReadOnlyList<string> keys) : Workload<KvClient>(cluster)
{
    private int _lastValueNumber;

    /// <summary>The number of puts that returned Ok.</summary>
    public int Oks { get; private set; }

    /// <summary>The number of puts that returned Maybe: the client could not tell whether they were executed.</summary>
    public int Maybes { get; private set; }

    /// <summary>The longest pause of a client between two steps. A step is a get, and the put that may follow it.</summary>
    public TimeSpan PauseMax { get; init; } = 5.Milliseconds();

    /// <summary>How many of ten steps, on average, only get a value and put none.</summary>
    public int GetsInTen { get; init; } = 3;

    /// <summary>Starts no further operations, and fails the trial if those under way take too long to return.</summary>
    /// <remarks>Call it after the end of all faults.</remarks>
    public Task FinishAsync() => cluster.FinishAsync(StopAsync());

    // Started counts the client loops so far, so each loop has its own random sequence, even if a client is started twice.
    protected override Random RandomOf(KvClient client) => cluster.World.RandomFor("workload", (Started * 1000) + client.Id);

    protected override Task PauseAsync(Random random) => cluster.PassAsync(random.Between(TimeSpan.Zero, PauseMax));

    // This differs from the base class only in that it waits for a restart in a separate async method. That adds a simulation event to each
    // such wait. Removing the override would change the trials, on which the limits of the rules were measured.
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
                await WaitForRestartAsync();
            }

            await PauseAsync(random);
        }

        async Task WaitForRestartAsync()
        {
            while (!client.IsUp && !IsOver)
                await cluster.PassAsync(10.Milliseconds());
        }
    }

    protected override async Task StepAsync(KvClient client, Random random)
    {
        var key = keys[random.Next(keys.Count)];
        var (isOnlyGet, isOutdated) = (random.Next(10) < GetsInTen, random.Next(10) == 0);
        // ShouldInclude is normally true. To simplify a failed trial, the grader reruns it with some operations left out ("shrinking").
        if (!ShouldInclude(client, $"gets \"{key}\""))
            return;
        var reply = await client.GetAsync(key);
        Done++;
        var value = $"{client.Id}.{++_lastValueNumber}";
        if (IsOver || isOnlyGet || !ShouldInclude(client, $"puts \"{value}\" in \"{key}\""))
            return;

        // Some puts use a random version up to the one that was read, so that the server also has outdated puts to refuse.
        var result = await client.PutAsync(key, value, isOutdated ? random.NextInt64(reply.Version + 1) : reply.Version);
        Done++;
        Oks += result == PutResult.Ok ? 1 : 0;
        Maybes += result == PutResult.Maybe ? 1 : 0;
    }
}
