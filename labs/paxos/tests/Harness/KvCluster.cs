namespace Labs.PaxosLab.Tests;

/// <summary>The cluster for part C: servers that run the student's key/value service on the student's Paxos, and clients that call the
/// service through the student's clerk.</summary>
/// <remarks><see cref="History"/> records every client operation. A scenario should end with <see cref="ConcludeAsync"/>, whose final reads
/// expose a server with a wrong copy of the data.</remarks>
public sealed class KvCluster : PaxosGroup
{
    private readonly List<KvClient> _clients = [];

    /// <summary>Starts the servers.</summary>
    public KvCluster(Trial trial)
        : base(trial, isSequence: true)
    {
        // The lambda maps the name of a failed check to the rule that is reported. The name also selects the hints in FAILURES.md.
        History = new ClientHistory(
            World, SequentialModel.Kv, check => check == "no-answer" ? Rules.Operation : Rules.Linearizable.WithHints(check));
        PatienceRule = Rules.Operation;
    }

    /// <summary>All clients, ordered by number.</summary>
    public IReadOnlyList<KvClient> Clients => _clients;

    internal ClientHistory History { get; }

    /// <summary>The extra time to add to a limit right now, so that the server that is furthest behind can learn the decisions that it has
    /// missed.</summary>
    /// <remarks>A correct server may learn them one by one, and each may take a second ballot after the longest allowed pause. The newest
    /// decision gets no extra time.</remarks>
    internal TimeSpan CatchUpTime
    {
        get
        {
            var older = DecisionLog.Begun.Where(sequence => DecisionLog.Decided(sequence) is not null).SkipLast(1).ToList();
            return Servers.Max(Missed) * Durations.PauseMax;

            int Missed(PaxosServer server) =>
                older.Count(sequence => !DecisionLog.IsDone(server, sequence) && !server.HasDecided(sequence));
        }
    }

    /// <summary>Starts more clients, and returns all clients, including the earlier ones.</summary>
    public IReadOnlyList<KvClient> AddClients(int clients)
    {
        var name = _clients.Count == 0 ? "client" : $"client-added{_clients.Count}";
        string[] addresses = [.. Servers.Select(server => server.Node.Address)];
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
        using var story = World.Announce("the clients start, and try the service with a first put and a get", line: 0);
        AddClients(clients);
        var value = $"greeting {World.RandomFor("greeting").Next(1000)}";
        await _clients[0].PutAsync("greeting", value);
        await _clients[^1].GetsAsync("greeting", value);
        // A group of one server can decide an instance and forget it within one event, so that the log never sees the decision.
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

    protected override bool ListsAllServers => true;

    public override string Describe() => string.Join(", ", Servers.Select(server => server.IsUp
        ? $"{server} knows of instances up to {server.Max} and has forgotten those below its Min of {server.Min}"
        : $"{server} is down"));

    // The spy tells the DecisionLog what the service proposes, and when it calls Done.
    private protected override object Create(INode node, PaxosServer server) =>
        Subject.Create<IKeyValueServer>(node, new PaxosSpy(server, server.Paxos!, DecisionLog));
}
