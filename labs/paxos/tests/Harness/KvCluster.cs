namespace Labs.PaxosLab.Tests;

/// <summary>Runs the student's replicated key/value service with its clients, and checks that the clients see one consistent copy of the
/// data (part C).</summary>
/// <remarks>
/// <para>Each server runs the student's service on the student's Paxos. Each client calls it through the student's <i>clerk</i> (client
/// library). A scenario uses this class in three steps:</para>
/// <list type="number">
/// <item><see cref="StartAsync"/> adds the clients, and tries a first put and get.</item>
/// <item>The scenario injects faults, and lets the clients work. <see cref="History"/> records every operation.</item>
/// <item><see cref="ConcludeAsync"/> reads every key from every server, and checks the history. These reads expose, for example, a server
/// that has applied an append twice, but that no client has asked since.</item>
/// </list>
/// <para>Meanwhile, the base class checks the safety of Paxos after every event. Every time limit here must be one that the README
/// grants.</para>
/// </remarks>
public sealed class KvCluster : PaxosGroup
{
    private readonly List<KvClient> _clients = [];

    /// <summary>Starts the servers.</summary>
    /// <remarks>The service uses a whole sequence of Paxos instances, so <c>isSequence</c> turns on the checks of forgetting.</remarks>
    public KvCluster(Trial trial)
        : base(trial, isSequence: true)
    {
        // The lambda chooses the rule that a failed check of the history reports: "no-answer" is a timeout, and every other check is about
        // a wrong result. WithHints links to the section of FAILURES.md that has the check's name.
        History = new ClientHistory(
            World, SequentialModel.Kv, check => check == "no-answer" ? Rules.Operation : Rules.Linearizable.WithHints(check));
        // The time limit for each client operation, until a scenario sets another.
        PatienceRule = Rules.Operation;
    }

    /// <summary>All clients, ordered by number.</summary>
    public IReadOnlyList<KvClient> Clients => _clients;

    internal ClientHistory History { get; }

    /// <summary>The extra time to add to a limit right now, so that the server that is furthest behind can learn the decisions that it has
    /// missed.</summary>
    /// <remarks>A correct server may learn the decisions one by one, and each may take a second ballot after the longest allowed pause,
    /// 1 s. The limits already include time for one decision, so the newest doesn't count. As in the README's example, a server that has
    /// missed the last five decisions gets 4 s. Nor does a decision count if the server's service has declared itself done with
    /// it.</remarks>
    internal TimeSpan CatchUpTime
    {
        get
        {
            var olderDecided = DecisionLog.BegunInstances.Where(sequence => DecisionLog.Decided(sequence) is not null).SkipLast(1).ToList();
            return Servers.Max(Missed) * Durations.PauseMax;

            int Missed(PaxosServer server) =>
                olderDecided.Count(sequence => !DecisionLog.IsDone(server, sequence) && !server.HasDecided(sequence));
        }
    }

    /// <summary>Starts more clients, and returns all clients, including the earlier ones.</summary>
    public IReadOnlyList<KvClient> AddClients(int clients)
    {
        // Each call adds a new group of nodes, whose name becomes part of their addresses.
        var name = _clients.Count == 0 ? "client" : $"client-added{_clients.Count}";
        string[] addresses = [.. Servers.Select(server => server.Node.Address)];
        // The callback runs at every start and restart of a client. Subject.Create constructs the student's class.
        var nodes = World.AddClients(name, clients, (node, _) =>
        {
            var clerk = Subject.Create<IClerk>(node, addresses);
            // KvClerk adapts this lab's IClerk to the framework's KvClient.
            return new KvClerk(clerk.GetAsync, clerk.PutAsync, clerk.AppendAsync);
        });
        _clients.AddRange(nodes.Select(node => new KvClient(node, this, History, Servers.Select(server => server.Node))));
        return _clients;
    }

    /// <summary>Starts clients, and checks that the service works: the last client gets the value that the first one puts.</summary>
    public async Task<IReadOnlyList<KvClient>> StartAsync(int clients)
    {
        // Names this phase in a failure report. With line 0, the report points to the scenario instead of this helper.
        using var phase = World.Announce("the clients start, and try the service with a first put and a get", line: 0);
        AddClients(clients);
        var value = $"greeting {World.RandomFor("greeting").Next(1000)}";
        await _clients[0].PutAsync("greeting", value);
        // Unlike GetAsync, GetsAsync also asserts the result.
        await _clients[^1].GetsAsync("greeting", value);
        // Rules.Minority also says that a put returns only after Paxos has decided it. A group of one server can decide an instance and
        // forget it within one event, so that the log never sees the decision. So a Min above 0, which shows that an instance was
        // forgotten, counts too.
        bool hasDecided = DecisionLog.DecidedCount > 0 || Servers.Any(server => server.Min > 0);
        Rules.Minority.Check(hasDecided, "a put returned, but no server's Paxos reports a decided instance");
        return _clients;
    }

    /// <summary>Waits for operations that were pending when the faults ended, and fails the trial if they take too long.</summary>
    public Task ReturnAsync(params IReadOnlyList<Task> operations) => WithinAsync(
        Rules.AnswerAfterFaults.Plus(CatchUpTime),
        "the pending operations after the end of all faults",
        "all clients",
        Task.WhenAll(operations));

    /// <summary>Ends a scenario: ends all faults, waits for late messages, reads every key from every server, and checks that the whole
    /// history is linearizable.</summary>
    /// <param name="load">A running workload to stop and wait for first; null if there is none.</param>
    internal async Task ConcludeAsync(KvWorkload? load = null)
    {
        using var phase = World.Announce("all faults end, the clients finish, and one of them gets each key from each server", line: 0);
        EndFaults();
        // Lift the limit on each operation, because ReturnAsync has a single limit for all of them.
        Patience = null;
        if (load is not null)
            await ReturnAsync(load.StopAsync());

        await PassAsync(Durations.LateMessages);
        PatienceRule = Rules.AnswerAfterFaults.Plus(CatchUpTime);
        foreach (var server in Servers)
        {
            _clients[0].ReachOnly(server);
            foreach (var key in History.Keys)
                await _clients[0].GetAsync(key);
        }

        History.Check(SequentialModel.Kv);
    }

    // Describe's text has a clause for every server. This makes a timeout's report show that text in its timeline, instead of appending it
    // to the failure message.
    protected override bool ListsAllServers => true;

    public override string Describe() => string.Join(", ", Servers.Select(server => server.IsUp
        ? $"{server} knows of instances up to {server.Max} and has forgotten those below its Min of {server.Min}"
        : $"{server} is down"));

    // Runs at every start and restart of a server, after its Paxos was created. The spy tells the DecisionLog what the service proposes,
    // and when it calls Done.
    private protected override object Create(INode node, PaxosServer server) =>
        Subject.Create<IKeyValueServer>(node, new PaxosSpy(server, server.Paxos!, DecisionLog));
}
