namespace Labs.PrimaryBackupLab.Tests;

/// <summary>A workload whose clients get, put and append until it is stopped.</summary>
internal sealed class KvWorkload(Service service, params IReadOnlyList<string> keys) : Workload<KvClient>(service.Cluster)
{
    private readonly Dictionary<KvClient, int> _numbers = [];

    /// <summary>The longest pause between two operations of a client.</summary>
    public TimeSpan PauseMax { get; init; } = 20.Milliseconds();

    /// <summary>Whether all operations are appends.</summary>
    public bool IsOnlyAppends { get; init; }

    /// <summary>Starts no further operations, and waits for those under way. Call it after the end of all faults.</summary>
    public Task FinishAsync() => service.FinishAsync(StopAsync());

    protected override Random RandomOf(KvClient client) =>
        service.Cluster.World.RandomFor($"workload {service.ViewService.Address}", client.Id);

    protected override Task PauseAsync(Random random) => service.Cluster.PassAsync(random.Between(TimeSpan.Zero, PauseMax));

    protected override async Task StepAsync(KvClient client, Random random)
    {
        // Each client has a separate counter, so its operations don't depend on those of other clients.
        var number = _numbers[client] = _numbers.GetValueOrDefault(client) + 1;
        var (key, choice) = (keys[random.Next(keys.Count)], IsOnlyAppends ? 1 : random.Next(5));
        var value = Appends.Text(client.Id, number);
        var (what, does) = choice switch
        {
            0 => ($"puts \"{value}\" in \"{key}\"", () => client.PutAsync(key, value)),
            1 or 2 => ($"appends \"{value}\" to \"{key}\"", () => client.AppendAsync(key, value)),
            _ => ($"gets \"{key}\"", (Func<Task>)(() => client.GetAsync(key))),
        };
        if (ShouldInclude(client, what, isNeeded: false))
            await does();
        Done++;
    }
}
