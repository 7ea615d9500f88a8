namespace Labs.PrimaryBackupLab.Tests;

/// <summary>A key/value service: a view service, servers, clients, and the history of the clients' operations.</summary>
public sealed partial class Service
{
    private readonly Subject _subject;
    private readonly SimulatedNode _observer;
    private readonly ReplicationMode _mode;
    private readonly string _suffix;
    private readonly List<SimulatedNode> _servers = [];
    private readonly List<KvClient> _clients = [];
    private readonly Dictionary<string, Ping> _lastPings = [];
    private int _values;

    internal Service(PbCluster cluster, Subject subject, SimulatedNode observer, ReplicationMode mode, int number)
    {
        (Cluster, _subject, _observer, _mode) = (cluster, subject, observer, mode);
        _suffix = number == 0 ? "" : $"-{number}";
        cluster.PatienceRule = Rules.Operation;
        History = new ClientHistory(World, mode == ReplicationMode.Synchronous ? SequentialModel.Kv : null, RuleOf);
        ViewService = World.AddGroup($"view{_suffix}", 1, (node, _) => subject.Create<IViewService>(node))[0];
    }

    /// <summary>The cluster that the service belongs to.</summary>
    public PbCluster Cluster { get; }

    /// <summary>The operations of the service's clients, with their results.</summary>
    public ClientHistory History { get; }

    /// <summary>The view service's node.</summary>
    public SimulatedNode ViewService { get; }

    /// <summary>All servers, in the order in which they were added.</summary>
    public IReadOnlyList<SimulatedNode> Servers => _servers;

    /// <summary>All clients, ordered by number. The first is the operator's, which no workload uses.</summary>
    public IReadOnlyList<KvClient> Clients => _clients;

    /// <summary>The operator's client.</summary>
    public KvClient Operator => _clients[0];

    // ---- Beginning -----------------------------------------------------------------------------------------------------------

    /// <summary>Starts further servers.</summary>
    public void AddServers(int count)
    {
        var name = _servers.Count == 0 ? $"server{_suffix}" : $"server{_suffix}-added{_servers.Count}";
        _servers.AddRange(World.AddGroup(name, count, (node, handle) =>
        {
            _lastPings.Remove(handle.Address);
            var watched = new WatchedNode(node, ViewService.Address, ping => _lastPings[handle.Address] = ping);
            return _subject.Create<IServer>(watched, handle.Address, ViewService.Address, _mode);
        }));
    }

    /// <summary>Starts the operator's client and others. <see cref="StartAsync"/> does this, too.</summary>
    /// <param name="count">The number of clients, including the operator's.</param>
    public void AddClients(int count)
    {
        var nodes = World.AddClients($"client{_suffix}", count, (node, _) =>
        {
            var clerk = _subject.Create<IClerk>(node, ViewService.Address);
            return new KvClerk(clerk.GetAsync, clerk.PutAsync, clerk.AppendAsync);
        });
        _clients.AddRange(nodes.Select(node => new KvClient(node, Cluster, History, _servers)));
    }

    /// <summary>Starts servers and clients, and checks that the service works: all clients get the value that the operator puts.</summary>
    /// <param name="servers">The number of servers.</param>
    /// <param name="clients">The number of clients, without the operator's.</param>
    /// <param name="asksEarly">Whether one client asks before there is a primary.</param>
    /// <returns>The clients, without the operator's.</returns>
    public async Task<IReadOnlyList<KvClient>> StartAsync(int servers, int clients, bool asksEarly = false)
    {
        using var story = World.Announce("a new service starts, and its clients get the value of a first put", line: 0);
        AddClients(clients + 1);
        Cluster.Patience = null;
        var early = asksEarly ? _clients[1].GetAsync("greeting") : Task.CompletedTask;
        await Cluster.PassAsync(Pace.Ping);
        AddServers(servers);
        await SettleAsync(hasBackup: servers > 1);
        await FinishAsync(early);
        Cluster.PatienceRule = Rules.Operation;
        var value = $"greeting {World.RandomFor("greeting").Next(1000)}";
        await Operator.PutAsync("greeting", value);
        foreach (var client in _clients)
            await client.GetsAsync("greeting", value);
        return [.. _clients.Skip(1)];
    }

    // ---- Views ---------------------------------------------------------------------------------------------------------------

    /// <summary>Gets the current view from the view service.</summary>
    public Task<View> ViewAsync() => _observer.InvokeAsync((ObserverProgram program) => program.AskAsync(ViewService.Address));

    /// <summary>Returns the node of a server that a view must have.</summary>
    public SimulatedNode Node(ServerId? server)
    {
        if (server is null)
            throw Rules.Pings.Broken("the view lacks a primary or a backup; check that each server keeps pinging the view service");
        return _servers.Find(node => node.Address == server.Address)
            ?? throw Rules.PrimaryHasData.Fail(World, $"a view contains {server.Address}, which is not the address of a server");
    }

    /// <summary>Waits for a view that meets a condition.</summary>
    /// <param name="what">A description of what the scenario waits for.</param>
    /// <param name="isRight">Whether a view meets the condition.</param>
    /// <param name="within">The time limit, if late pings may keep a dead server in the view for longer.</param>
    public Task<View> ViewAsync(string what, Func<View, bool> isRight, TimeSpan? within = null) => Cluster.UntilAsync(
        Rules.NextViewAfterStep.Plus((within - Rules.NextViewAfterStep.Limit) ?? TimeSpan.Zero), what, ViewAsync, isRight);

    /// <summary>Waits, on a network without faults, for a stable view whose primary and backup both have the data.</summary>
    /// <param name="hasBackup">Whether a server is available as the backup.</param>
    public async Task<View> SettleAsync(bool hasBackup = true)
    {
        var settled = new TaskCompletionSource<View>();
        var (patience, rule) = (Cluster.Patience, Cluster.PatienceRule);
        Cluster.Patience = null;
        var finding = Cluster.RunAsync(async () => settled.SetResult(await FindSettledAsync(hasBackup)));
        Cluster.World.NotePromise(settled.Task, finding);
        await Cluster.WithinAsync(
            Rules.Settled,
            hasBackup ? "a primary and a backup that answer requests" : "a primary that answers requests",
            ViewService.Address,
            settled.Task);
        if (rule is null)
            Cluster.Patience = patience;
        else
            Cluster.PatienceRule = rule;
        return await settled.Task;
    }

    private async Task<View> FindSettledAsync(bool hasBackup)
    {
        while (true)
        {
            var view = await ViewAsync();
            if (view.Primary is not null && view.Backup is not null == hasBackup)
            {
                // After three ping intervals, the primary knows the view; when it answers, its backup has the data; and three intervals
                // later the view service knows that. An earlier answer may belong to the previous view. An asynchronous primary answers
                // immediately, even if its backup is dead or has no data, so only the pings show that it has settled.
                await Cluster.PassAsync(3 * Pace.Ping);
                await Operator.PutAsync("settled", $"{++_values}");
                await Cluster.PassAsync(3 * Pace.Ping);
                if (view == await ViewAsync() && (_mode == ReplicationMode.Synchronous || HasSettled(view)))
                    return view;
            }

            await Cluster.PassAsync(20.Milliseconds());
        }
    }

    /// <summary>Waits until the primary has acknowledged a view. Before that, its crash would stop the service.</summary>
    internal Task AcknowledgedAsync(View view) =>
        Cluster.UntilAsync(Rules.Settled, "the primary to acknowledge its view", ViewWatch.Name(view), () => IsAcknowledged(view));

    private bool HasSettled(View view) => IsAcknowledged(view) && (view.Backup is null || IsAlive(view.Backup));

    private bool IsAcknowledged(View view) =>
        view.Primary is { } primary && IsAlive(primary) && _lastPings[primary.Address].View >= view.Number;

    private bool IsAlive(ServerId server) => Node(server).IsUp && _lastPings.GetValueOrDefault(server.Address)?.Server == server;

    // ---- Faults --------------------------------------------------------------------------------------------------------------

    /// <summary>Cuts the links between a node and others, in both directions.</summary>
    public void Cut(SimulatedNode one, params IEnumerable<SimulatedNode> others)
    {
        foreach (var other in others)
        {
            Cluster.Network.Cut(one, other);
            Cluster.Network.Cut(other, one);
        }
    }

    /// <summary>Returns all other servers.</summary>
    public IReadOnlyList<SimulatedNode> Except(params IEnumerable<SimulatedNode> servers) => [.. _servers.Except(servers)];

    // ---- What must hold ------------------------------------------------------------------------------------------------------

    /// <summary>Waits for operations that were under way at the end of the faults.</summary>
    public Task FinishAsync(params IReadOnlyList<Task> underWay) => Cluster.WithinAsync(
        Rules.AfterFaults, "the pending operations", "after the end of all faults", Task.WhenAll(underWay));

    /// <summary>Checks for some time that an operation doesn't return, because no answer could be right.</summary>
    /// <param name="operation">The operation, or the first one of several.</param>
    /// <param name="why">The reason why no answer could be right, for the message.</param>
    /// <param name="clients">The clients of these operations.</param>
    public async Task StaysOpenAsync(Task operation, string why, params IReadOnlyList<KvClient> clients)
    {
        await Cluster.PassAsync(Durations.NoAnswer);
        CheckOpen(operation, why, clients);
    }

    /// <summary>Checks that an operation has not returned, because no answer could have been right.</summary>
    internal void CheckOpen(Task operation, string why, params IReadOnlyList<KvClient> clients)
    {
        // An asynchronous primary needs no consent, so its answer is wrong only because the data are lost.
        var rule = _mode == ReplicationMode.Synchronous ? Rules.Consent : Rules.OnlyLatestLost.WithHints("lost");
        rule.Check(!operation.IsCompleted, $"an operation returned, although {why}: {History.LastAnswer(clients)}");
    }

    /// <summary>Ends all faults, and crashes two primaries, one after the other. Each backup must have everything that the clients were
    /// told.</summary>
    public async Task ConcludeAsync()
    {
        using var story = World.Announce("all faults end; then two primaries crash in turn, and all keys are read after each", line: 0);
        Cluster.Patience = null;
        for (var turn = 0; turn < 2; turn++)
        {
            Cluster.EndFaults();
            var view = await SettleAsync();
            var backup = view.Backup;
            if (_mode == ReplicationMode.Asynchronous)
                await Cluster.PassAsync(Durations.Lag);
            Node(view.Primary).Crash();
            await ViewAsync("the backup to become the primary", now => now.Primary == backup);
            Cluster.PatienceRule = Rules.Failover;
            foreach (var key in History.Keys)
                await Operator.GetAsync(key);
            Cluster.Patience = null;
        }

        Cluster.EndFaults();
        CheckHistory();
    }

    /// <summary>Checks that the operations of all clients so far are linearizable.</summary>
    public void CheckHistory() => History.Check(SequentialModel.Kv);

    /// <summary>Whether the operations of all clients so far are linearizable.</summary>
    public bool IsLinearizable() => History.IsLinearizable(SequentialModel.Kv);

    /// <summary>Checks that a value contains each appended text exactly once, and those of each client in order. Texts have the form
    /// '[client.number]', from 1.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value that a client got.</param>
    public void CheckAppends(string key, string value)
    {
        var told = value.Split(']', StringSplitOptions.RemoveEmptyEntries).Select(text => $"{text}]").ToList();
        var appends = History.Operations.Where(operation => operation.Kind == OperationKind.Append && operation.Key == key).ToList();
        foreach (var append in appends)
        {
            var times = told.Count(text => text == append.Value);
            if (times > 1)
                throw History.Unsafe($"{append}, but \"{key}\" has the text {times} times: {Around(append.Value!)}", "done-twice", append);
            if (times == 0 && append.Returned is { } returned)
                throw History.Unsafe($"{append}, which returned at {TraceText.Time(returned)}, but \"{key}\" does not contain it: {TraceText.Excerpt(value, value.Length)}", "lost", append);
        }

        foreach (var texts in appends.Where(append => told.Contains(append.Value!)).GroupBy(append => append.Client))
        {
            var order = texts.Select(append => told.IndexOf(append.Value!)).ToList();
            if (order.Zip(order.Skip(1)).FirstOrDefault(places => places.First > places.Second) is { First: > 0 } pair)
                throw History.Unsafe($"\"{key}\" contains the texts of {texts.Key} in the wrong order: {Around(told[pair.Second])}", "not-linearizable");
        }

        string Around(string text) => TraceText.Excerpt(value, value.LastIndexOf(text, StringComparison.Ordinal));
    }

    private World World => Cluster.World;

    private Rule RuleOf(string check) => check switch
    {
        "no-answer" => Rules.Operation,
        "hole" => Rules.OnlyLatestLost,
        _ => (_mode == ReplicationMode.Synchronous ? Rules.Linearizable : Rules.SamePrimary).WithHints(check),
    };
}
