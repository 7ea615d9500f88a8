using Labs.Framework;

namespace Labs.Testing;

/// <summary>Background load for a key/value service with versions: each client repeatedly gets a key, and then usually puts a new value
/// with the version that it has read.</summary>
/// <remarks>
/// <para>The clients share a few keys, so their puts compete. The workload checks nothing itself, because the clients' history checks every
/// result. A lab derives its own workload, so that its scenarios need not repeat the type arguments.</para>
/// <para>The base class repeats <see cref="StepAsync"/> for each client until the scenario stops the workload (<c>IsOver</c>). <c>Done</c>
/// counts the operations that have returned. Changing the use of random numbers changes the trials of stored seeds.</para>
/// </remarks>
/// <typeparam name="TReply">The type that the lab's clerk returns from a get.</typeparam>
/// <typeparam name="TResult">The type that the lab's clerk returns from a put.</typeparam>
public abstract class VersionedWorkload<TReply, TResult>(Cluster cluster) : Workload<VersionedClient<TReply, TResult>>(cluster)
{
    private readonly Cluster _cluster = cluster;
    private int _valueCount;

    /// <summary>The keys that the clients share.</summary>
    public IReadOnlyList<string> Keys { get; init; } = ["k0", "k1"];

    /// <summary>The longest pause between two operations of a client.</summary>
    public TimeSpan PauseMax { get; init; } = 150.Milliseconds();

    /// <summary>Whether one put in ten names a random version from 0 up to the one that was read. This tests that the service refuses
    /// outdated versions.</summary>
    public bool HasOutdatedPuts { get; init; } = true;

    /// <inheritdoc/>
    protected override async Task StepAsync(VersionedClient<TReply, TResult> client, Random random)
    {
        ArgumentNullException.ThrowIfNull(client);
        string key = Keys[random.Next(Keys.Count)];
        var (pauseAfterGet, pauseAfterPut) = (random.Between(TimeSpan.Zero, PauseMax), random.Between(TimeSpan.Zero, PauseMax));
        var (isOnlyGet, isOutdated) = (random.Next(10) < 3, HasOutdatedPuts && random.Next(10) == 0);
        // ShouldInclude is true, except while a failed trial is being shrunk: rerun without some operations, to find those that matter.
        if (!ShouldInclude(client, $"gets \"{key}\""))
        {
            await _cluster.PassAsync(pauseAfterGet);
            return;
        }

        // OfGet converts the lab's type of reply. A missing key has version 0, with which a put creates the key.
        long version = client.Answers.OfGet(await client.GetAsync(key)).Version;
        Done++;
        await _cluster.PassAsync(pauseAfterGet);
        // No two puts have the same value, so each value that is read identifies its put.
        string value = $"{client.Id}.{++_valueCount}";
        if (IsOver || isOnlyGet || !ShouldInclude(client, $"puts \"{value}\" in \"{key}\""))
            return;

        await client.PutAsync(key, value, isOutdated ? random.NextInt64(version + 1) : version);
        Done++;
        await _cluster.PassAsync(pauseAfterPut);
    }
}
