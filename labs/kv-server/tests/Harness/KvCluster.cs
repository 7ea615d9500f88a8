namespace Labs.KvServerLab.Tests;

/// <summary>A key/value server and its clients, with the faults that a scenario can inject and the conditions that it can wait
/// for.</summary>
/// <remarks>The <see cref="History"/> records every operation of a client, and checks it when it returns. <see cref="CheckHistory"/> checks
/// all operations together.</remarks>
public sealed class KvCluster : Cluster
{
    private readonly List<KvClient> _clients = [];

    /// <summary>Starts the server.</summary>
    public KvCluster(Trial trial)
        : base(trial)
    {
        Server = World.AddGroup("server", 1, (node, _) => Subject.Create<IKeyValueServer>(node))[0];
        History = new VersionedHistory(World, Rules.OfHistory) { IsCalm = true, ChecksClerks = !IsReal };
        Locks = new LockWatch(World);
        PatienceRule = Rules.Operation;
    }

    /// <summary>The server's node.</summary>
    public SimulatedNode Server { get; }

    /// <summary>All clients, ordered by number.</summary>
    public IReadOnlyList<KvClient> Clients => _clients;

    internal VersionedHistory History { get; }

    internal LockWatch Locks { get; }

    /// <summary>Starts clients, and checks that they use the same server: the last client gets the value that the first one puts.</summary>
    public async Task<IReadOnlyList<KvClient>> StartAsync(int clients)
    {
        var nodes = World.AddClients("client", clients, (node, _) => new ClientProgram(node, Subject, Server.Address));
        _clients.AddRange(nodes.Select(node => new KvClient(node, this)));
        var value = $"greeting {World.RandomFor("greeting").Next()}";
        await _clients[0].PutsAsync("greeting", value, 0, PutResult.Ok);
        await _clients[^1].GetsAsync("greeting", value, 1);
        return _clients;
    }

    /// <summary>Starts clients, and checks that a lock excludes others: the last client waits while the first one holds it.</summary>
    public async Task<IReadOnlyList<KvClient>> StartWithLocksAsync(int clients)
    {
        await StartAsync(clients);
        using var story = World.Announce("at the start, two clients acquire and release a lock, one after the other", line: 0);
        var (first, last) = (_clients[0], _clients[^1]);
        await GetsLockAsync(first, "greeting lock");
        var waiting = RunAsync(() => last.AcquireAsync("greeting lock"));
        // Locks fails the trial if that call returns in this time.
        await PassAsync(100.Milliseconds());
        await first.ReleaseAsync("greeting lock");
        await WithinAsync(Rules.EverybodysTurn, "a free lock", $"{last}, \"greeting lock\"", waiting);
        await last.ReleaseAsync("greeting lock");
        return _clients;
    }

    // ---- Faults --------------------------------------------------------------------------------------------------------------

    /// <summary>Draws a random client.</summary>
    public KvClient Draw(Random random) => _clients[random.Next(_clients.Count)];

    /// <summary>Allows clerks to return Maybe, because messages can now be lost or slow.</summary>
    /// <param name="patience">The time limit of an operation; <see langword="null"/> if only the end of the faults sets a limit.</param>
    public void ExpectFaults(TimeSpan? patience = null) => (History.IsCalm, Patience) = (false, patience);

    /// <summary>Allows clerks to return Maybe, and limits each operation by a rule.</summary>
    public void ExpectFaultsWithin(TimeRule rule) => (History.IsCalm, PatienceRule) = (false, rule);

    /// <summary>Lets the network lose messages. Callers are told of each loss.</summary>
    public void BecomeUnreliable()
    {
        Profile = Unreliable;
        ExpectFaultsWithin(Rules.UnreliableOperation);
    }

    /// <summary>Creates a fault injector that mixes faults of all kinds. The server never crashes, because it has no disk.</summary>
    public FaultInjector Faults()
    {
        return new FaultInjector(this, RandomFor(0), [_ => Network.Heal(), _ => _clients.ForEach(client => client.Restart())],
        [
            random => Draw(random).CutRequests(),
            random => Draw(random).CutReplies(),
            CutOffSome,
            random => Draw(random).Crash(),
            random => Draw(random).CrashAt(null, random.Next(1, 10), random.Next(2) == 0 ? Boundary.Before : Boundary.After),
            random => (random.Next(3) == 0 ? Server : Draw(random).Node).PauseOrResume(),
            random => _clients.ForEach(client => client.Node.SetClockDrift(random.Next(-100_000, 100_001))),
            SlowDown,
            ChangeNetwork,
        ]);

        void CutOffSome(Random random)
        {
            foreach (var client in _clients.Where(_ => random.Next(2) == 0))
                Network.Isolate(client.Node);
        }

        void SlowDown(Random random)
        {
            var least = random.Between(0.Milliseconds(), 1000.Milliseconds());
            Draw(random).SlowDown(least, least + random.Between(0.Milliseconds(), 1000.Milliseconds()));
        }

        void ChangeNetwork(Random random) => Profile = random.Next(4) switch
        {
            0 => Reliable,
            1 => Unreliable,
            2 => NetworkProfile.LabrpcSilent,
            _ => Networks.Late,
        };
    }

    // ---- What must come ------------------------------------------------------------------------------------------------------

    /// <summary>Waits until all operations that were under way at the end of the faults have returned.</summary>
    public Task FinishAsync(params IReadOnlyList<Task> underWay) => WithinAsync(
        Rules.AfterFaults, "the pending operations", "after the end of all faults", Task.WhenAll(underWay));

    /// <summary>Waits until a client has acquired a lock that no other client holds.</summary>
    public Task GetsLockAsync(KvClient client, string name) => WithinAsync(
        Rules.FreeLock, "a lock that no other client uses", $"{client}, \"{name}\"", client.AcquireAsync(name));

    /// <summary>Waits until a client has released a lock, on a network without faults.</summary>
    public Task ReleasesLockAsync(KvClient client, string name) =>
        WithinAsync(Rules.FreeLock, "a release to return", $"{client}", client.ReleaseAsync(name));

    /// <summary>Lets the calls of waiting clients run for longer than a free lock may take. <see cref="Locks"/> fails the run if one of
    /// them returns.</summary>
    internal Task KeepWaitingAsync() => PassAsync(Rules.FreeLock.Limit + 100.Milliseconds());

    /// <summary>Counts the events of the server and its clients in two seconds without operations.</summary>
    public async Task<long> CountIdleTurnsAsync()
    {
        var before = Turns();
        await PassAsync(2.Seconds());
        return Turns() - before;

        long Turns() => Server.Turns + _clients.Sum(client => client.Node.Turns);
    }

    /// <summary>Checks that operations have left no timers behind.</summary>
    /// <param name="idle">The result of <see cref="CountIdleTurnsAsync"/> before most of these operations.</param>
    public async Task StaysIdleAsync(long idle)
    {
        using var story = World.Announce("the clients begin no more operations, and the test counts what the idle nodes still do", line: 0);
        // A call without a reply ends after ten seconds.
        await PassAsync(15.Seconds());
        var turns = await CountIdleTurnsAsync();
        Rules.IdleTurns.Check(
            World,
            Math.Max(0, turns - (3 * idle)),
            "extra events in 2 s of idle time after the operations",
            "look for timers that an operation leaves behind");
    }

    public override string Describe()
    {
        // With Patience, the message already names the operation.
        string[] parts = [Patience is null ? History.DescribeWaiting() : "", Locks.Describe()];
        return string.Join("; ", parts.Where(part => part.Length > 0));
    }

    /// <summary>Checks that the operations of all clients so far are linearizable.</summary>
    public void CheckHistory() => History.Check(SequentialModel.VersionedKv);
}
