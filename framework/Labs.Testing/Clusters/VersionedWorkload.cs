using Labs.Framework;

namespace Labs.Testing;

/// <summary>Clients that get keys and put new values in them until they are stopped.</summary>
/// <remarks>A lab derives its own workload, so that its scenarios need not repeat the type arguments.</remarks>
/// <typeparam name="TReply">The type that the lab's clerk returns from a get.</typeparam>
/// <typeparam name="TResult">The type that the lab's clerk returns from a put.</typeparam>
public abstract class VersionedWorkload<TReply, TResult>(Cluster cluster) : Workload<VersionedClient<TReply, TResult>>(cluster)
{
    private readonly Cluster _cluster = cluster;
    private int _values;

    /// <summary>The keys that the clients share.</summary>
    public IReadOnlyList<string> Keys { get; init; } = ["k0", "k1"];

    /// <summary>The longest pause between two operations of a client.</summary>
    public TimeSpan PauseMax { get; init; } = 150.Milliseconds();

    /// <summary>Whether one put in ten names a random version up to the key's. If it is an old one, the put must be refused.</summary>
    public bool HasOutdatedPuts { get; init; } = true;

    /// <inheritdoc/>
    protected override async Task StepAsync(VersionedClient<TReply, TResult> client, Random random)
    {
        ArgumentNullException.ThrowIfNull(client);
        string key = Keys[random.Next(Keys.Count)];
        var (first, second) = (random.Between(TimeSpan.Zero, PauseMax), random.Between(TimeSpan.Zero, PauseMax));
        var (isOnlyGet, isOutdated) = (random.Next(10) < 3, HasOutdatedPuts && random.Next(10) == 0);
        if (!ShouldInclude(client, $"gets \"{key}\""))
        {
            await _cluster.PassAsync(first);
            return;
        }

        long version = client.Answers.OfGet(await client.GetAsync(key)).Version;
        Done++;
        await _cluster.PassAsync(first);
        string value = $"{client.Id}.{++_values}";
        if (IsOver || isOnlyGet || !ShouldInclude(client, $"puts \"{value}\" in \"{key}\""))
            return;

        await client.PutAsync(key, value, isOutdated ? random.NextInt64(version + 1) : version);
        Done++;
        await _cluster.PassAsync(second);
    }
}
