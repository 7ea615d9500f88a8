namespace Labs.PaxosLab.Tests;

/// <summary>The cluster for part C: servers that run the student's key/value service on the student's Paxos, and clients that call the
/// service through the student's clerk (client library).</summary>
/// <remarks>
/// <para><see cref="History"/> records every client operation. A scenario should end with <see cref="ConcludeAsync"/>, whose final reads
/// expose a server with a wrong copy of the data. The inherited <c>PatienceRule</c> is the time limit for each operation that begins
/// afterwards, and <c>Patience = null</c> removes that limit.</para>
/// <para>The service orders its operations in Paxos <i>instances</i>, numbered by <c>sequence</c>, and calls <c>Done</c> for those that it
/// no longer needs. The base class starts the servers, checks the safety of Paxos after every event, and keeps the <c>DecisionLog</c> of
/// all proposals, decisions and calls of <c>Done</c>.</para>
/// </remarks>
public sealed class KvCluster : PaxosGroup
{
    private readonly List<KvClient> _clients = [];

    /// <summary>Starts the servers.</summary>
    public KvCluster(Trial trial)
        : base(trial, isSequence: true)
    {
        // The lambda chooses the rule that a failed check of the history reports: "no-answer" is a timeout, and every other check is about
        // a wrong result. WithHints links to the section of FAILURES.md that has the check's name.
        History = new ClientHistory(
            World, SequentialModel.Kv, check => check == "no-answer" ? Rules.Operation : Rules.Linearizable.WithHints(check));
        PatienceRule = Rules.Operation;
    }

    /// <summary>All clients, ordered by number.</summary>
    public IReadOnlyList<KvClient> Clients => _clients;

    internal ClientHistory History { get; }

    /// <summary>The extra time to add to a limit right now, so that the server that is furthest behind can learn the decisions that it has
    /// missed.</summary>
    /// <remarks>A correct server may learn the decisions one by one, and each may take a second ballot after the longest allowed pause. The
    /// README grants this time for each missed decision but one, so the newest decision doesn't count.</remarks>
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
            return new KvClerk(clerk.GetAsync, clerk.PutAsync, clerk.AppendAsync);
        });
        _clients.AddRange(nodes.Select(node => new KvClient(node, this, History, Servers.Select(server => server.Node))));
        return _clients;
    }

    /// <summary>Starts clients, and checks that the service works: the last client gets the value that the first one puts.</summary>
    public async Task<IReadOnlyList<KvClient>> StartAsync(int clients)
    {
        // Names this phase in a failure report. With line 0, the report points to the scenario instead of this helper.
        using var story = World.Announce("the clients start, and try the service with a first put and a get", line: 0);
        AddClients(clients);
        var value = $"greeting {World.RandomFor("greeting").Next(1000)}";
        await _clients[0].PutAsync("greeting", value);
        await _clients[^1].GetsAsync("greeting", value);
        // A group of one server can decide an instance and forget it within one event, so that the log never sees the decision. A Min above
        // 0 shows that an instance was forgotten.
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
        using var story = World.Announce("all faults end, the clients finish, and one of them gets each key from each server", line: 0);
        EndFaults();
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

    // Describe supplies the servers' state for a timeout's report. It covers all servers, so it goes into the report's timeline instead of
    // the failure's sentence.
    protected override bool ListsAllServers => true;

    public override string Describe() => string.Join(", ", Servers.Select(server => server.IsUp
        ? $"{server} knows of instances up to {server.Max} and has forgotten those below its Min of {server.Min}"
        : $"{server} is down"));

    // Runs at every start and restart of a server, after its Paxos was created. The spy tells the DecisionLog what the service proposes,
    // and when it calls Done.
    private protected override object Create(INode node, PaxosServer server) =>
        Subject.Create<IKeyValueServer>(node, new PaxosSpy(server, server.Paxos!, DecisionLog));
}
