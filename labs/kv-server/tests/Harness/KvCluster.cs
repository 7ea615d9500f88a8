namespace Labs.KvServerLab.Tests;

/// <summary>Runs the student's key/value server and its clients in the simulator, so that a scenario can use them and inject
/// faults.</summary>
/// <remarks>
/// <para>A put names the version that it replaces (0 creates the key). If a client had to resend a put, it may return Maybe, meaning
/// "perhaps executed". A typical scenario:</para>
/// <code>
/// var clients = await cluster.StartAsync(2);
/// cluster.ExpectFaults();                     // allow Maybe and slow operations
/// clients[0].CutReplies();
/// var put = clients[0].PutAsync("k", "x", 0); // can't return yet
/// await cluster.PassAsync(1.Seconds());       // virtual time
/// cluster.EndFaults();
/// await cluster.FinishAsync(put);             // fails the trial unless the put now returns in time
/// cluster.CheckHistory();                     // linearizability
/// </code>
/// <para>Meanwhile, <see cref="History"/> checks each get and put as it returns, and <see cref="Locks"/> checks that no lock has two
/// holders.</para>
/// <para>A new cluster is strict: each operation must be fast, and no put may return Maybe. Call <see cref="ExpectFaults"/> before you
/// disturb the network, or correct solutions may fail. <c>EndFaults</c> doesn't make the cluster strict again.</para>
/// </remarks>
public sealed class KvCluster : Cluster
{
    private readonly List<KvClient> _clients = [];

    /// <summary>Starts the server.</summary>
    public KvCluster(Trial trial)
        : base(trial)
    {
        Server = World.AddGroup("server", 1, (node, _) => Subject.Create<IKeyValueServer>(node))[0];
        // IsCalm forbids Maybe. ChecksClerks compares each result with the client's messages: an answer needs a reply, and Maybe needs a
        // resend. With real processes (IsReal), the simulator doesn't see those messages.
        History = new VersionedHistory(World, Rules.OfHistory) { IsCalm = true, ChecksClerks = !IsReal };
        Locks = new LockWatch(World);
        // Each get and put must return within this rule's time limit. The setter copies that limit to Patience, a plain TimeSpan.
        PatienceRule = Rules.Operation;
    }

    /// <summary>The server's node.</summary>
    public SimulatedNode Server { get; }

    /// <summary>All clients, ordered by number.</summary>
    public IReadOnlyList<KvClient> Clients => _clients;

    internal VersionedHistory History { get; }

    internal LockWatch Locks { get; }

    /// <summary>Starts the clients, and checks the basics: the last client must get the value that the first client puts.</summary>
    /// <remarks>This leaves the key "greeting" at version 1, which some scenarios read later.</remarks>
    public async Task<IReadOnlyList<KvClient>> StartAsync(int clients)
    {
        var nodes = World.AddClients("client", clients, (node, _) => new ClientProgram(node, Subject, Server.Address));
        _clients.AddRange(nodes.Select(node => new KvClient(node, this)));
        var value = $"greeting {World.RandomFor("greeting").Next()}";
        // Read "Puts" and "Gets" as assertions: they fail the trial unless the operation returns what their last arguments say.
        await _clients[0].PutsAsync("greeting", value, version: 0, expected: PutResult.Ok);
        await _clients[^1].GetsAsync("greeting", value, version: 1);
        return _clients;
    }

    /// <summary>Starts clients, and checks that a lock excludes others: the last client waits while the first one holds it.</summary>
    public async Task<IReadOnlyList<KvClient>> StartWithLocksAsync(int clients)
    {
        await StartAsync(clients);
        // Names this phase in failure reports. "line: 0" omits this source line, so that they point to the calling scenario instead.
        using var phase = World.Announce("at the start, two clients acquire and release a lock, one after the other", line: 0);
        var (first, last) = (_clients[0], _clients[^1]);
        await GetsLockAsync(first, "greeting lock");
        var waiting = RunAsync(() => last.AcquireAsync("greeting lock"));
        // LockWatch fails the trial if the last client gets the lock during this time.
        await PassAsync(100.Milliseconds());
        await first.ReleaseAsync("greeting lock");
        // Fails the trial unless the last client now gets the lock. The time limit is the generous one for a contended lock, not the one
        // that GetsLockAsync applies. The strings go into the failure's message.
        await WithinAsync(Rules.EverybodysTurn, what: "a free lock", of: $"{last}, \"greeting lock\"", waiting);
        await last.ReleaseAsync("greeting lock");
        return _clients;
    }

    // ---- Faults --------------------------------------------------------------------------------------------------------------

    /// <summary>Picks a client at random.</summary>
    public KvClient Draw(Random random) => _clients[random.Next(_clients.Count)];

    /// <summary>Allows puts to return Maybe from now on, because messages may be lost or slow. It injects no fault itself.</summary>
    /// <param name="patience">The time limit of each later operation. With <see langword="null"/>, there is none, and the scenario limits
    /// the wait after the faults have ended, as with <see cref="FinishAsync"/>.</param>
    public void ExpectFaults(TimeSpan? patience = null) => (History.IsCalm, Patience) = (false, patience);

    /// <summary>Like <see cref="ExpectFaults"/>, but each later operation must return within the limit of a rule.</summary>
    public void ExpectFaultsWithin(TimeRule rule) => (History.IsCalm, PatienceRule) = (false, rule);

    /// <summary>Makes the network lose messages, and relaxes the checks to match. A call whose message is lost fails quickly, without
    /// waiting for its timeout.</summary>
    public void BecomeUnreliable()
    {
        Profile = Unreliable;
        ExpectFaultsWithin(Rules.UnreliableOperation);
    }

    /// <summary>Creates a fault injector that mixes faults of all kinds. The server never crashes, because it has no disk.</summary>
    public FaultInjector Faults()
    {
        // Each injection picks one action. The repairs in the first list are candidates in every trial. Of the faults in the second list,
        // each trial uses a random subset. Adding, removing or reordering an action gives stored seeds other faults.
        return new FaultInjector(this, RandomFor(0), [_ => Network.Heal(), _ => _clients.ForEach(client => client.Restart())],
        [
            random => Draw(random).CutRequests(),
            random => Draw(random).CutReplies(),
            CutOffSome,
            random => Draw(random).Crash(),
            // Plans a crash just before or after one of the client's next few effects, such as sends; null stands for any kind.
            random => Draw(random).CrashAt(kind: null, ordinal: random.Next(1, 10), random.Next(2) == 0 ? Boundary.Before : Boundary.After),
            random => (random.Next(3) == 0 ? Server : Draw(random).Node).PauseOrResume(),
            // The drift is in parts per million, so clocks run up to 10 % fast or slow.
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

        // All but Reliable are lossy. LabrpcSilent reveals a loss only by a timeout, and Late also delays some messages.
        void ChangeNetwork(Random random) => Profile = random.Next(4) switch
        {
            0 => Reliable,
            1 => Unreliable,
            2 => NetworkProfile.LabrpcSilent,
            _ => Networks.Late,
        };
    }

    // ---- Waits and checks ----------------------------------------------------------------------------------------------------

    /// <summary>Waits for operations that were under way when the faults ended, and fails the trial if they take too long.</summary>
    public Task FinishAsync(params IReadOnlyList<Task> underWay) => WithinAsync(
        Rules.AfterFaults, "the pending operations", "after the end of all faults", Task.WhenAll(underWay));

    /// <summary>Has a client acquire a free lock, and fails the trial if that takes too long. The link must be fast and reliable.</summary>
    public Task GetsLockAsync(KvClient client, string name) => WithinAsync(
        Rules.FreeLock, "a lock that no other client uses", $"{client}, \"{name}\"", client.AcquireAsync(name));

    /// <summary>Has a client release a lock, and fails the trial if that takes too long. The link must be fast and reliable.</summary>
    public Task ReleasesLockAsync(KvClient client, string name) =>
        WithinAsync(Rules.FreeLock, "a release to return", $"{client}", client.ReleaseAsync(name));

    /// <summary>Gives clients that wait for a held lock enough time to acquire it wrongly, which <see cref="Locks"/> would
    /// report.</summary>
    /// <remarks>The wait is longer than a free lock may take, so it also catches a slow solution that believes the lock to be
    /// free.</remarks>
    internal Task KeepWaitingAsync() => PassAsync(Rules.FreeLock.Limit + 100.Milliseconds());

    /// <summary>Lets two seconds pass, and counts the <i>turns</i> in them: the times that code runs on the server or on a
    /// client.</summary>
    /// <remarks>Call it while no operation is under way, so that the count shows background work, such as timers.</remarks>
    public async Task<long> CountIdleTurnsAsync()
    {
        var before = Turns();
        await PassAsync(2.Seconds());
        return Turns() - before;

        long Turns() => Server.Turns + _clients.Sum(client => client.Node.Turns);
    }

    /// <summary>Checks that finished operations have left no timers running, by comparing the nodes' idle activity with a
    /// baseline.</summary>
    /// <param name="idle">The baseline: the result of <see cref="CountIdleTurnsAsync"/> before most of these operations.</param>
    public async Task StaysIdleAsync(long idle)
    {
        using var phase = World.Announce("the clients begin no more operations, and the test counts what the idle nodes still do", line: 0);
        // Rules.Quiet counts clients as idle only after this long. By then, unanswered calls have reached their ten-second timeout.
        await PassAsync(15.Seconds());
        var turns = await CountIdleTurnsAsync();
        // A solution may have steady background work. Only the excess over three times the baseline counts against the rule's limit.
        Rules.IdleTurns.Check(
            World,
            Math.Max(0, turns - (3 * idle)),
            "extra events in 2 s of idle time after the operations",
            "look for timers that an operation leaves behind");
    }

    /// <summary>Describes the pending operations and the held locks, for the message of a wait that has timed out.</summary>
    public override string Describe()
    {
        // If operations have a time limit (Patience), the timeout's message already names the late operation.
        string[] parts = [Patience is null ? History.DescribeWaiting() : "", Locks.Describe()];
        return string.Join("; ", parts.Where(part => part.Length > 0));
    }

    /// <summary>Checks that the operations of all clients so far are linearizable.</summary>
    public void CheckHistory() => History.Check(SequentialModel.VersionedKv);
}
