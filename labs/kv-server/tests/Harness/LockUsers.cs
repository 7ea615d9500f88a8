namespace Labs.KvServerLab.Tests;

/// <summary>Background load for one lock: until they are stopped, clients take <i>turns</i>, in which they acquire the lock, stay in the
/// critical section for a while, and release the lock.</summary>
/// <remarks>
/// <para>Each loop uses its own lock object, a <i>holder</i>. The loop ends for good if its client crashes.</para>
/// <para>As in MIT's 6.5840, the critical section uses a key that the lock guards: the holder checks that the key is empty, writes a unique
/// mark, reads it back, and clears it. <see cref="LockWatch"/> ends the trial before a second holder can enter. So a wrong value in that
/// key is a bug of the server or the clerk (its client library), and not of the lock.</para>
/// </remarks>
internal sealed class LockUsers(KvCluster cluster, string name)
{
    private readonly List<Task> _loops = [];
    private bool _isOver;

    /// <summary>The number of critical sections that all holders together have completed.</summary>
    public int Sections { get; private set; }

    /// <summary>The longest time that a holder sleeps in the critical section.</summary>
    public TimeSpan StayMax { get; init; } = 10.Milliseconds();

    /// <summary>Whether holders use the guarded key. Set it to <see langword="false"/> if a crash could leave a mark there.</summary>
    public bool IsGuarding { get; init; } = true;

    /// <summary>Starts a loop on each of these clients. To run several holders on one client, call it again with another holder
    /// number.</summary>
    public void Start(IEnumerable<KvClient> clients, int holder = 0)
    {
        foreach (var client in clients)
        {
            // Each loop gets its own random sequence, which depends only on the seed, this text and this number.
            var random = cluster.World.RandomFor($"crowd {name}", (holder * 1000) + client.Id);
            _loops.Add(cluster.RunAsync(() => LoopAsync(client, holder, random)));
        }
    }

    /// <summary>Starts no further turns, and fails the trial if the clients take too long to finish their current ones.</summary>
    /// <remarks>Call it after the end of all faults.</remarks>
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
                // The incarnation counts the node's starts, so a change reveals a crash and restart.
                var incarnation = client.Node.Incarnation;
                if (IsGuarding)
                    await UseGuardedKeyAsync(client, holder, random);
                else
                    await cluster.PassAsync(random.Between(TimeSpan.Zero, StayMax));
                Sections++;
                // If the client has crashed meanwhile, the lock stays taken. A restarted client has a new lock object, which must not
                // release it.
                if (!client.IsUp || client.Node.Incarnation != incarnation)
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

    private async Task UseGuardedKeyAsync(KvClient client, int holder, Random random)
    {
        var (guarded, mark) = ($"guarded by {name}", $"{client.Id}/{holder}, section {Sections}");
        var found = await client.GetAsync(guarded);
        CheckGuardedValue(client, guarded, found, "");
        // A put names the version that it replaces. Only the lock's holder writes this key, so the version is current, and the put is
        // executed even if it returns Maybe ("unknown"). Its result can therefore be ignored.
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
