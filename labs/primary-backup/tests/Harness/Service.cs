namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Lets a test run the student's replicated key/value store: start its nodes, break them, and check what its clients
/// get.</summary>
/// <remarks>
/// <para>Servers ping a view service, which replies with the current <i>view</i>: its numbered choice of a primary and a backup. A
/// synchronous primary (part B) answers a client only once its backup has the operation; an asynchronous primary (part C) answers
/// first.</para>
/// <para>The tests can't look inside the student's nodes. They see only views, pings and the clients' results. So a backup's data are
/// checked by crashing the primary and reading from its successor. A typical scenario goes like this:</para>
/// <list type="number">
/// <item><see cref="StartAsync"/> starts the servers and clients. From then on, <see cref="History"/> records every client
/// operation.</item>
/// <item><see cref="SettleAsync"/> waits until primary and backup both have the data.</item>
/// <item>The scenario injects a fault, such as <c>Node(view.Primary).Crash()</c>, and waits for the next view.</item>
/// <item>It ends the faults, and <see cref="FinishAsync"/> demands that the pending operations return.</item>
/// <item><see cref="ConcludeAsync"/> tests the backups by two more crashes, and checks the whole history.</item>
/// </list>
/// <para>Don't skip step 2 before a crash that the service must survive. A backup is promoted only if its primary has <i>acknowledged</i>
/// the view, by pinging with the view's number once the backup has the data. Servers have no disk, so if the primary crashes before that,
/// even a correct service stops for good.</para>
/// </remarks>
public sealed partial class Service
{
    // The submission. Create<T> constructs its class that implements T.
    private readonly Subject _subject;

    // The tests' own node, from which they ask the view service for its view.
    private readonly SimulatedNode _observer;

    private readonly ReplicationMode _mode;

    // Keeps the addresses of a cluster's services apart: "server/0" belongs to the first service, and "server-1/0" to the second.
    private readonly string _nameSuffix;

    private readonly List<SimulatedNode> _servers = [];
    private readonly List<KvClient> _clients = [];

    // By address, the last ping that each server has sent since its latest start. The ping may not have arrived.
    private readonly Dictionary<string, Ping> _lastPings = [];

    private int _probeCount;

    internal Service(PbCluster cluster, Subject subject, SimulatedNode observer, ReplicationMode mode, int number)
    {
        (Cluster, _subject, _observer, _mode) = (cluster, subject, observer, mode);
        _nameSuffix = number == 0 ? "" : $"-{number}";
        // From now on, a client operation fails the trial if it exceeds this rule's time limit.
        cluster.PatienceRule = Rules.Operation;
        // With a model, the history checks linearizability at the end of every trial. Asynchronous mode doesn't promise that.
        History = new ClientHistory(World, mode == ReplicationMode.Synchronous ? SequentialModel.Kv : null, RuleOf);
        ViewService = World.AddGroup($"view{_nameSuffix}", 1, (node, _) => subject.Create<IViewService>(node))[0];
    }

    /// <summary>The cluster that the service belongs to.</summary>
    public PbCluster Cluster { get; }

    /// <summary>The operations of the service's clients, with their results.</summary>
    public ClientHistory History { get; }

    /// <summary>The view service's node.</summary>
    public SimulatedNode ViewService { get; }

    /// <summary>All servers, in the order in which they were added.</summary>
    public IReadOnlyList<SimulatedNode> Servers => _servers;

    /// <summary>All clients, ordered by number. The first is the <see cref="Operator"/>.</summary>
    public IReadOnlyList<KvClient> Clients => _clients;

    /// <summary>The client through which the harness sends its own operations. No workload uses it.</summary>
    public KvClient Operator => _clients[0];

    // ---- Beginning -----------------------------------------------------------------------------------------------------------

    /// <summary>Starts further servers.</summary>
    public void AddServers(int count)
    {
        // A group of nodes can't grow, so each call creates another group, with a name of its own.
        var name = _servers.Count == 0 ? $"server{_nameSuffix}" : $"server{_nameSuffix}-added{_servers.Count}";
        _servers.AddRange(World.AddGroup(name, count, (node, handle) =>
        {
            // This runs at every start of the node, including restarts. WatchedNode reports each ping that the server sends.
            _lastPings.Remove(handle.Address);
            var watched = new WatchedNode(node, ViewService.Address, ping => _lastPings[handle.Address] = ping);
            return _subject.Create<IServer>(watched, handle.Address, ViewService.Address, _mode);
        }));
    }

    /// <summary>Starts all clients of the service. <see cref="StartAsync"/> does this, too.</summary>
    /// <param name="count">The number of clients, including the <see cref="Operator"/>.</param>
    public void AddClients(int count)
    {
        var nodes = World.AddClients($"client{_nameSuffix}", count, (node, _) =>
        {
            // A clerk is the submission's client library. KvClient, below, calls it and records each operation in the history.
            var clerk = _subject.Create<IClerk>(node, ViewService.Address);
            return new KvClerk(clerk.GetAsync, clerk.PutAsync, clerk.AppendAsync);
        });
        _clients.AddRange(nodes.Select(node => new KvClient(node, Cluster, History, _servers)));
    }

    /// <summary>Starts servers and clients, and checks that the service works: the operator puts the key "greeting", and all clients get
    /// it.</summary>
    /// <param name="servers">The number of servers.</param>
    /// <param name="clients">The number of clients, not counting the operator.</param>
    /// <param name="asksEarly">Whether one client begins a get before any server has started.</param>
    /// <returns>The clients, without the operator.</returns>
    public async Task<IReadOnlyList<KvClient>> StartAsync(int servers, int clients, bool asksEarly = false)
    {
        // Names this phase for a failure report, until the method ends. With line 0, the report points to the calling scenario.
        using var story = World.Announce("a new service starts, and its clients get the value of a first put", line: 0);
        AddClients(clients + 1);
        // Lift the time limit on client operations, because the early get can't return before there is a primary.
        Cluster.Patience = null;
        var earlyGet = asksEarly ? _clients[1].GetAsync("greeting") : Task.CompletedTask;
        await Cluster.PassAsync(Pace.Ping);
        AddServers(servers);
        await SettleAsync(hasBackup: servers > 1);
        await FinishAsync(earlyGet);
        Cluster.PatienceRule = Rules.Operation;
        var value = $"greeting {World.RandomFor("greeting").Next(1000)}";
        await Operator.PutAsync("greeting", value);
        // Unlike GetAsync, GetsAsync fails the trial unless it gets this value.
        foreach (var client in _clients)
            await client.GetsAsync("greeting", value);
        return [.. _clients.Skip(1)];
    }

    // ---- Views ---------------------------------------------------------------------------------------------------------------

    /// <summary>Gets the current view from the view service.</summary>
    public Task<View> ViewAsync() => _observer.InvokeAsync((ObserverProgram program) => program.GetViewAsync(ViewService.Address));

    /// <summary>Returns the node of a view's primary or backup. Fails the trial if the view has no such server, or names an unknown
    /// address.</summary>
    public SimulatedNode Node(ServerId? server)
    {
        if (server is null)
            throw Rules.Pings.Broken("the view lacks a primary or a backup; check that each server keeps pinging the view service");
        return _servers.Find(node => node.Address == server.Address)
            ?? throw Rules.PrimaryHasData.Fail(World, $"a view contains {server.Address}, which is not the address of a server");
    }

    /// <summary>Waits for a view that meets a condition, and fails the trial if that takes too long.</summary>
    /// <remarks>The usual limit covers the time in which the view service must notice a server's death and make a new view.</remarks>
    /// <param name="what">What the scenario waits for, for the message of a timeout.</param>
    /// <param name="isRight">Whether a view meets the condition.</param>
    /// <param name="within">A time limit to use instead of the usual one, for when late pings may keep a dead server in the view.</param>
    public Task<View> ViewAsync(string what, Func<View, bool> isRight, TimeSpan? within = null) => Cluster.UntilAsync(
        // Plus adds to a rule's limit. Adding the difference makes the limit equal to "within"; if that is null, nothing is added.
        Rules.NextViewAfterStep.Plus((within - Rules.NextViewAfterStep.Limit) ?? TimeSpan.Zero), what, ViewAsync, isRight);

    /// <summary>Waits for a stable view whose primary and backup both have the data. The network must be free of faults.</summary>
    /// <remarks>It probes the service with puts to the key "settled", which appear in the history.</remarks>
    /// <param name="hasBackup">Whether to wait for a view with a backup, or for a view without one.</param>
    public async Task<View> SettleAsync(bool hasBackup = true)
    {
        var settled = new TaskCompletionSource<View>();
        // A probe may have to wait for a failover, so lift the limit on single operations. Rules.Settled limits the whole wait instead.
        var (patience, rule) = (Cluster.Patience, Cluster.PatienceRule);
        Cluster.Patience = null;
        var polling = Cluster.RunAsync(async () => settled.SetResult(await FindSettledAsync(hasBackup)));
        // If the wait times out, this lets the report show the calls in which the polling is stuck.
        Cluster.World.NotePromise(settled.Task, polling);
        await Cluster.WithinAsync(
            Rules.Settled,
            hasBackup ? "a primary and a backup that answer requests" : "a primary that answers requests",
            ViewService.Address,
            settled.Task);
        // Restore the limit in the form in which it was set: as a bare time (Patience), or as a rule that a timeout cites (PatienceRule).
        // Don't assign both, because setting Patience clears the rule, and setting the rule overwrites Patience.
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
            // The second test reads as "(view.Backup is not null) == hasBackup": the view has a backup exactly if one is wanted.
            if (view.Primary is not null && view.Backup is not null == hasBackup)
            {
                // Give the primary a few ping intervals to learn of the view, or it could answer the probe in the previous view.
                await Cluster.PassAsync(3 * Pace.Ping);
                // The probe. A synchronous primary answers it only once its backup has the data.
                await Operator.PutAsync("settled", $"{++_probeCount}");
                // Give the primary's acknowledgement time to reach the view service.
                await Cluster.PassAsync(3 * Pace.Ping);
                // An asynchronous primary answers even if its backup is dead or has no data, so in that mode the pings must be checked too.
                if (view == await ViewAsync() && (_mode == ReplicationMode.Synchronous || HasSettled(view)))
                    return view;
            }

            await Cluster.PassAsync(20.Milliseconds());
        }
    }

    /// <summary>Waits until the primary has sent a ping that acknowledges a view.</summary>
    /// <remarks>The ping may still be under way. Unlike <see cref="SettleAsync"/>, this sends no client operation.</remarks>
    internal Task AcknowledgedAsync(View view) =>
        Cluster.UntilAsync(Rules.Settled, "the primary to acknowledge its view", ViewWatch.Name(view), () => IsAcknowledged(view));

    private bool HasSettled(View view) => IsAcknowledged(view) && (view.Backup is null || IsAlive(view.Backup));

    private bool IsAcknowledged(View view) =>
        view.Primary is { } primary && IsAlive(primary) && _lastPings[primary.Address].View >= view.Number;

    // A server has a new ServerId after each restart, so a running node isn't enough: its last ping must carry this very identity.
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

    /// <summary>Returns all servers except the given ones.</summary>
    public IReadOnlyList<SimulatedNode> Except(params IEnumerable<SimulatedNode> servers) => [.. _servers.Except(servers)];

    // ---- What must hold ------------------------------------------------------------------------------------------------------

    /// <summary>Waits for operations that were pending when the faults ended, and fails the trial if they take too long.</summary>
    public Task FinishAsync(params IReadOnlyList<Task> underWay) => Cluster.WithinAsync(
        Rules.AfterFaults, "the pending operations", "after the end of all faults", Task.WhenAll(underWay));

    /// <summary>Checks for some time that an operation doesn't return, because no answer could be right.</summary>
    /// <param name="operation">The operation, or a task that completes as soon as any of several operations does.</param>
    /// <param name="why">The reason why no answer could be right, for the failure's message.</param>
    /// <param name="clients">The clients of these operations. The message quotes their last answer.</param>
    public async Task StaysOpenAsync(Task operation, string why, params IReadOnlyList<KvClient> clients)
    {
        await Cluster.PassAsync(Durations.NoAnswer);
        CheckOpen(operation, why, clients);
    }

    /// <summary>Checks that an operation has not returned, because no answer could have been right.</summary>
    internal void CheckOpen(Task operation, string why, params IReadOnlyList<KvClient> clients)
    {
        // An asynchronous primary doesn't need its backup's consent to answer, so its answer is wrong only because the data are lost.
        var rule = _mode == ReplicationMode.Synchronous ? Rules.Consent : Rules.OnlyLatestLost.WithHints("lost");
        // LastAnswer also marks the answer as wrong in the report. Keep it inside the string, which is built only if the check fails.
        rule.Check(!operation.IsCompleted, $"an operation returned, although {why}: {History.LastAnswer(clients)}");
    }

    /// <summary>The final check of a scenario: ends all faults, and then twice crashes the primary and reads every key from its
    /// successor.</summary>
    /// <remarks>The first crash tests the backup that the scenario has left behind. The second tests a new backup, which has got its data
    /// by a state transfer from that successor. The reads join the history, so its check fails if either backup lacked an answered
    /// write.</remarks>
    public async Task ConcludeAsync()
    {
        using var story = World.Announce("all faults end; then two primaries crash in turn, and all keys are read after each", line: 0);
        Cluster.Patience = null;
        for (var round = 0; round < 2; round++)
        {
            // In the second round, this also restarts the primary that crashed in the first, so that a backup is available.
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

    /// <summary>Checks that a value contains the text of each append to the key exactly once, and each client's texts in order.</summary>
    /// <remarks>An append that has not returned may be missing. The texts must be unique and have the form <c>[client.number]</c>, as
    /// <see cref="Appends.Text"/> makes them.</remarks>
    /// <param name="key">The key.</param>
    /// <param name="value">The value that a get of the key has returned.</param>
    public void CheckAppends(string key, string value)
    {
        // History.Unsafe fails the trial. Its arguments are the message, a check's name for RuleOf, and the operations to highlight.
        var textsInValue = value.Split(']', StringSplitOptions.RemoveEmptyEntries).Select(text => $"{text}]").ToList();
        var appends = History.Operations.Where(operation => operation.Kind == OperationKind.Append && operation.Key == key).ToList();
        foreach (var append in appends)
        {
            var times = textsInValue.Count(text => text == append.Value);
            if (times > 1)
                throw History.Unsafe($"{append}, but \"{key}\" has the text {times} times: {Around(append.Value!)}", "done-twice", append);
            if (times == 0 && append.Returned is { } returned)
                throw History.Unsafe($"{append}, which returned at {TraceText.Time(returned)}, but \"{key}\" does not contain it: {TraceText.Excerpt(value, value.Length)}", "lost", append);
        }

        foreach (var clientAppends in appends.Where(append => textsInValue.Contains(append.Value!)).GroupBy(append => append.Client))
        {
            var positions = clientAppends.Select(append => textsInValue.IndexOf(append.Value!)).ToList();
            // Find two consecutive appends that are swapped in the value. Without any, the result is (0, 0); a real pair has First > 0.
            if (positions.Zip(positions.Skip(1)).FirstOrDefault(pair => pair.First > pair.Second) is { First: > 0 } inversion)
                throw History.Unsafe(
                    $"\"{key}\" contains the texts of {clientAppends.Key} in the wrong order: {Around(textsInValue[inversion.Second])}",
                    "not-linearizable");
        }

        string Around(string text) => TraceText.Excerpt(value, value.LastIndexOf(text, StringComparison.Ordinal));
    }

    private World World => Cluster.World;

    // Maps the name of a failed check of the history to the rule that the report cites. The name also selects the hints in FAILURES.md. A
    // "hole" is a lost operation that reappears, or one that is lost although a later one survives.
    private Rule RuleOf(string check) => check switch
    {
        "no-answer" => Rules.Operation,
        "hole" => Rules.OnlyLatestLost,
        _ => (_mode == ReplicationMode.Synchronous ? Rules.Linearizable : Rules.SamePrimary).WithHints(check),
    };
}
