namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Background load for a scenario: each client keeps doing random gets, puts and appends on the given keys until it is
/// stopped.</summary>
/// <remarks>The workload checks no results. The clients record them in the service's history, which is checked separately.</remarks>
internal sealed class KvWorkload(Service service, params IReadOnlyList<string> keys) : Workload<KvClient>(service.Cluster)
{
    private readonly Dictionary<KvClient, int> _lastNumberByClient = [];

    /// <summary>The longest pause between two operations of a client.</summary>
    public TimeSpan PauseMax { get; init; } = 20.Milliseconds();

    /// <summary>Whether all operations are appends.</summary>
    public bool IsOnlyAppends { get; init; }

    /// <summary>Starts no further operations, and waits for those under way. Call it after the end of all faults.</summary>
    public Task FinishAsync() => service.FinishAsync(StopAsync());

    // A trial can have several services. The view service's address gives each of them its own random numbers.
    protected override Random RandomOf(KvClient client) =>
        service.Cluster.World.RandomFor($"workload {service.ViewService.Address}", client.Id);

    protected override Task PauseAsync(Random random) => service.Cluster.PassAsync(random.Between(TimeSpan.Zero, PauseMax));

    protected override async Task StepAsync(KvClient client, Random random)
    {
        // The counter makes the values that this workload writes unique. It is per client, so that a client's values don't depend on the
        // other clients.
        var number = _lastNumberByClient[client] = _lastNumberByClient.GetValueOrDefault(client) + 1;
        var (key, choice) = (keys[random.Next(keys.Count)], IsOnlyAppends ? 1 : random.Next(5));
        var value = Appends.Text(client.Id, number);
        var (description, perform) = choice switch
        {
            0 => ($"puts \"{value}\" in \"{key}\"", () => client.PutAsync(key, value)),
            1 or 2 => ($"appends \"{value}\" to \"{key}\"", () => client.AppendAsync(key, value)),
            _ => ($"gets \"{key}\"", (Func<Task>)(() => client.GetAsync(key))),
        };
        // Shrinking a failure may leave the operation out. The random choices above are made anyway, so later operations stay the same.
        if (ShouldInclude(client, description, isNeeded: false))
            await perform();
        Done++;
    }
}
