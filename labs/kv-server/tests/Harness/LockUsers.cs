namespace Labs.KvServerLab.Tests;

/// <summary>Clients that acquire a lock, stay in the critical section for a while, and release the lock, until they are stopped.</summary>
/// <remarks>In the critical section, each holder also checks that a key which the lock guards is empty, puts its mark there, and removes it
/// again, as in 6.5840. <see cref="LockWatch"/> ends the trial before a second holder can enter. So a wrong value in that key is a fault of
/// the server or the clerk, and not of the lock.</remarks>
internal sealed class LockUsers(KvCluster cluster, string name)
{
    private readonly List<Task> _loops = [];
    private bool _isOver;

    /// <summary>The number of critical sections so far.</summary>
    public int Sections { get; private set; }

    /// <summary>The longest time that a holder stays in the critical section.</summary>
    public TimeSpan StayMax { get; init; } = 10.Milliseconds();

    /// <summary>Whether holders use the key that the lock guards. Set it to <see langword="false"/> if a crash could leave a mark
    /// there.</summary>
    public bool IsGuarding { get; init; } = true;

    /// <summary>Starts a holder on each of these clients.</summary>
    public void Start(IEnumerable<KvClient> clients, int holder = 0)
    {
        foreach (var client in clients)
        {
            var random = cluster.World.RandomFor($"crowd {name}", (holder * 1000) + client.Id);
            _loops.Add(cluster.RunAsync(() => LoopAsync(client, holder, random)));
        }
    }

    /// <summary>Starts no further turns, and waits until each client has finished its last one. Call it after the end of all
    /// faults.</summary>
    public Task FinishAsync()
    {
        _isOver = true;
        return cluster.WithinAsync(
            Rules.EverybodysTurn, "every client to finish with the lock", $"\"{name}\"", Task.WhenAll(_loops));
    }

    /// <summary>Starts no further turns, and doesn't wait for the current ones.</summary>
    public void Abandon() => _isOver = true;

    private async Task LoopAsync(KvClient client, int holder, Random random)
    {
        while (!_isOver)
        {
            try
            {
                await client.AcquireAsync(name, holder);
                var life = client.Node.Incarnation;
                if (IsGuarding)
                    await StayAsync(client, holder, random);
                else
                    await cluster.PassAsync(random.Between(TimeSpan.Zero, StayMax));
                Sections++;
                // The lock of a crashed holder stays taken. After a restart, the client has a new object, which doesn't hold it.
                if (!client.IsUp || client.Node.Incarnation != life)
                    return;
                await client.ReleaseAsync(name, holder);
            }
            catch (NodeDownException)
            {
                return;
            }

            await cluster.PassAsync(random.Between(TimeSpan.Zero, 5.Milliseconds()));
        }
    }

    private async Task StayAsync(KvClient client, int holder, Random random)
    {
        var (guarded, mark) = ($"guarded by {name}", $"{client.Id}/{holder}, section {Sections}");
        var found = await client.GetAsync(guarded);
        CheckGuardedValue(client, guarded, found, "");
        // The result is Ok or Maybe, because only the lock's holder puts here.
        await client.PutAsync(guarded, mark, found.Version);
        await cluster.PassAsync(random.Between(TimeSpan.Zero, StayMax));
        found = await client.GetAsync(guarded);
        CheckGuardedValue(client, guarded, found, mark);
        await client.PutAsync(guarded, "", found.Version);
    }

    private static void CheckGuardedValue(KvClient client, string key, GetReply found, string expected) => Rules.RightAnswer.Check(
        found.Value == expected,
        $"{client} gets \"{key}\" and is told \"{found.Value}\" instead of \"{expected}\", although only the lock's holder puts this key");
}
