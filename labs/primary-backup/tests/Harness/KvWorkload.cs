namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Background load for a scenario: each client keeps doing random gets, puts and appends on the given keys until it is
/// stopped.</summary>
/// <remarks>
/// <para>The inherited <c>Start</c> runs a loop for each given client. It calls <see cref="RandomOf"/> once, and then alternates between
/// <see cref="StepAsync"/> and <see cref="PauseAsync"/>. If the client crashes, the loop abandons the step and waits for a restart.</para>
/// <para>The workload checks no results. The clients record them in the service's history, which is checked separately.</para>
/// </remarks>
internal sealed class KvWorkload(Service service, params IReadOnlyList<string> keys) : Workload<KvClient>(service.Cluster)
{
    private readonly Dictionary<KvClient, int> _lastNumberByClient = [];

    /// <summary>The longest pause between two operations of a client.</summary>
    public TimeSpan PauseMax { get; init; } = 20.Milliseconds();

    /// <summary>Whether all operations are appends.</summary>
    public bool IsOnlyAppends { get; init; }

    /// <summary>Starts no further operations, and waits for those under way.</summary>
    /// <remarks>It fails the trial if they take too long, so call it only after the end of all faults.</remarks>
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
        // ShouldInclude is false only when a failed trial is rerun with fewer steps (shrinking). The random choices above are made anyway,
        // so later operations stay the same. "isNeeded: false" says that the scenario's checks remain valid without this operation.
        if (ShouldInclude(client, description, isNeeded: false))
            await perform();
        Done++;
    }
}
