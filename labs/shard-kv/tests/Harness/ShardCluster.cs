using Labs.KvRaftLab;
using Labs.KvRaftLab.Tests;

namespace Labs.ShardKvLab.Tests;

/// <summary>A simulated key/value service whose keys are spread over several groups of servers, for a test scenario to start, disturb and
/// check.</summary>
/// <remarks>
/// <para>The <i>configuration</i> says which group owns which shard of the keys. It lives in the <i>store</i>, a node that the suite
/// implements and that never fails. A <i>controller</i> moves shards and updates the configuration, which clients read to find a key's
/// group. Servers, controllers and clients run the student's code. A scenario looks like this:</para>
/// <code>
/// var controller = await cluster.StartAsync(groups: 2, clients: 3);
/// await cluster.JoinAsync(controller, cluster.AddGroup()); // Checks the time taken and the new configuration.
/// await cluster.Clients[0].GetAsync(ShardCluster.Keys[0]); // History records the result, and checks it at once.
/// await cluster.ConcludeAsync(); // Checks all recorded results together for linearizability.
/// </code>
/// <para>To inject a fault during a change, begin the change on the controller itself, and wait for it later. <c>ChangedAsync</c> then
/// checks only the time taken, and <c>ChangedToAsync</c> also checks the configuration.</para>
/// </remarks>
public sealed class ShardCluster : Cluster
{
    private readonly ResultWatch _results = new();
    private readonly Trial _trial;
    private readonly List<Group> _groups = [];
    private readonly List<Client> _clients = [];
    private readonly List<SimulatedNode> _controllers = [];

    // The configuration after the last call of MakeAndCheckAsync. It misses changes made directly on a controller.
    private Configuration _lastChecked = Configuration.Empty;

    /// <summary>Starts the store. The scenario starts everything else.</summary>
    public ShardCluster(Trial trial)
        : base(trial)
    {
        _trial = trial;
        // Limits each get or put that begins from now on. This also sets Patience, the bare duration; Patience = null lifts the limit.
        PatienceRule = Rules.Operation;
        Store = World.AddGroup("store", 1, (node, self) => new StoreProgram(node, self))[0];
        // Rules.OfHistory maps each kind of failure that the history can find to the lab's rule under which it is reported.
        History = new VersionedHistory(World, Rules.OfHistory);
        // Let reports show each server's state, and name the shard of a key.
        World.ShowState(node => _groups.SelectMany(group => group.Servers).FirstOrDefault(server => server.Node == node) is { } server
            ? ShownState.Of(server)
            : null);
        World.ShowShards(Shards.Count, Shards.Of);

        // ResultWatch fails a trial in which a query or get returned null or an incomplete result. OwnerWatch only explains other failures,
        // by naming two groups that served the same shard.
        World.AtAnyEnd(_results.Check);
        World.AddExplanation(new OwnerWatch(_groups).Check);
    }

    /// <summary>Two keys of each shard, ordered by shard.</summary>
    public static IReadOnlyList<string> Keys { get; } =
        [.. Enumerable.Range(0, 1000).Select(i => $"k{i}").GroupBy(Shards.Of).OrderBy(keys => keys.Key).SelectMany(keys => keys.Take(2))];

    /// <summary>The store that holds the configuration.</summary>
    public SimulatedNode Store { get; }

    /// <summary>All groups, ordered by number. The first one is group 1.</summary>
    public IReadOnlyList<Group> Groups => _groups;

    /// <summary>All clients, ordered by number.</summary>
    public IReadOnlyList<Client> Clients => _clients;

    /// <summary>The size in bytes of Raft's saved state at which a server takes a snapshot. It applies to groups that are added
    /// later.</summary>
    public long LogLimit { get; set; } = 20_000;

    /// <summary>The virtual time that a server spends on each command, by default none. It applies to groups that are added
    /// later.</summary>
    public TimeSpan CommandTime { get; set; }

    internal VersionedHistory History { get; }

    /// <summary>The addresses of the servers that client 0 has sent requests to, in order; null if they are not recorded.</summary>
    /// <remarks>To record them, assign an empty list before that client starts.</remarks>
    internal List<string>? Asked { get; set; }

    /// <summary>The number of servers per group in a randomized scenario, as drawn from the trial's seed.</summary>
    internal int DrawnGroupSize => _trial.Servers;

    /// <summary>The time at which the last in-flight request of a crashed controller reaches the store; null if there is no such
    /// request.</summary>
    /// <remarks>A recovery is held back until then, because the student's code may assume that no such request arrives later.</remarks>
    internal TimeSpan? LastArrivalFromDeadControllers => _controllers.Max(node => Network.LastArrivalAfterCrash(node, Store));

    // ---- Startup -------------------------------------------------------------------------------------------------------------

    /// <summary>Starts a controller.</summary>
    public Controller AddController() => AddController(breakpoint: null);

    /// <summary>Starts a controller that a scenario can stop at its calls to the store.</summary>
    internal Controller AddController(StoreBreakpoint? breakpoint)
    {
        // To the world, a client is any node that can call others but can't be called. Subject.Create constructs the student's class for
        // the interface, here with the suite's own client library for the store.
        var nodes = World.AddClients($"controller-{_controllers.Count + 1}", 1, (node, _) =>
            Subject.Create<IShardController>(node, new StoreClerk(node, Store.Address, isReadOnly: false, breakpoint)));
        _controllers.Add(nodes[0]);
        return new Controller(nodes[0]) { Cluster = this };
    }

    /// <summary>Starts the servers of another group, which serves no shard yet.</summary>
    public Group AddGroup(int size = 3)
    {
        var profile = Profile;
        _groups.Add(new Group(_trial, _groups.Count + 1, size, LogLimit, CommandTime));
        // A Group is itself a Cluster, whose constructor resets the shared network to reliable. Restore the scenario's profile.
        Profile = profile;
        return _groups[^1];
    }

    /// <summary>Starts clients, each of which runs the student's clerk (the client library).</summary>
    public void AddClients(int count)
    {
        var nodes = World.AddClients("client", count, (node, handle) => Subject.Create<IShardClerk>(
            Asked is not null && handle.Id == 0 ? new WatchedNode(node, Asked) : node,
            new StoreClerk(node, Store.Address, isReadOnly: true)));
        _clients.AddRange(nodes.Select(node => new Client(node, this)));
    }

    /// <summary>Starts a controller, clients, and groups that join one after the other. The first client then puts all <see cref="Keys"/>,
    /// which leaves them at version 1.</summary>
    public async Task<Controller> StartAsync(int groups, int clients)
    {
        var controller = AddController();
        AddClients(clients);
        for (var i = 0; i < groups; i++)
            await JoinAsync(controller, AddGroup());
        // The first operations get extra time, because the clerk has yet to find each group's leader.
        PatienceRule = Rules.FirstOperation;
        foreach (var key in Keys)
        {
            // Version 0 creates the key, and PutsAsync fails the trial unless the result is Ok. The put must also advance the log of the
            // key's owner, which is known only if this method has made a join.
            var owner = groups > 0 ? _groups[_lastChecked.Owners[Shards.Of(key)] - 1] : null;
            int indexBefore = owner?.AppliedIndex ?? 0;
            await _clients[0].PutsAsync(key, "first", version: 0);
            owner?.CheckExecutedPut(key, indexBefore);
        }

        PatienceRule = Rules.Operation;
        return controller;
    }

    // ---- Changes of the configuration ----------------------------------------------------------------------------------------

    /// <summary>Adds a group to the configuration, and checks the result. The time limit assumes that all groups are up.</summary>
    public Task JoinAsync(Controller controller, Group group) => JoinAsync(controller, group, Rules.Change);

    /// <summary>Adds a group to the configuration within the time limit of a rule, and checks the result.</summary>
    internal Task JoinAsync(Controller controller, Group group, TimeRule rule) =>
        MakeAndCheckAsync(controller, rule, before => before.With(group.Contract), () => controller.JoinAsync(group));

    /// <summary>Removes a group from the configuration, and checks the result. The time limit assumes that all groups are up.</summary>
    public Task LeaveAsync(Controller controller, Group group) => LeaveAsync(controller, group, Rules.Change);

    /// <summary>Removes a group from the configuration within the time limit of a rule, and checks the result.</summary>
    internal Task LeaveAsync(Controller controller, Group group, TimeRule rule) =>
        MakeAndCheckAsync(controller, rule, before => before.Without(group.Id), () => controller.LeaveAsync(group));

    /// <summary>Moves a shard, and checks the new configuration. The time limit assumes that all groups are up.</summary>
    public Task MoveAsync(Controller controller, int shard, Group group) =>
        MakeAndCheckAsync(controller, Rules.Change, before => before.WithOwner(shard, group.Id), () => controller.MoveAsync(shard, group));

    /// <summary>Waits for a change to return, without checking the configuration. The time limit assumes that all groups are up.</summary>
    /// <param name="of">Names the controller in the message of a timeout.</param>
    /// <param name="change">The pending change or recovery.</param>
    public Task ChangedAsync(string of, Task change) => ChangedAsync(of, change, Rules.Change);

    /// <summary>Waits for a change to return within the time limit of a rule.</summary>
    internal Task ChangedAsync(string of, Task change, TimeRule rule) => WithinAsync(rule, "a change of the configuration", of, change);

    /// <summary>Waits for a change that has begun earlier, and checks the new configuration.</summary>
    internal async Task ChangedToAsync(Controller controller, Task change, Configuration expected)
    {
        await ChangedAsync($"{controller}", change);
        Check(await controller.QueryAsync(), expected);
    }

    // Runs a change from start to end, and compares the new configuration with the one that "predict" computes from the old one.
    private async Task MakeAndCheckAsync(
        Controller controller, TimeRule rule, Func<Configuration, Configuration> predict, Func<Task> change)
    {
        var before = await controller.QueryAsync();
        await ChangedAsync($"{controller}", change(), rule);
        var after = await controller.QueryAsync();
        Check(after, predict(before));
        _lastChecked = after;
    }

    private static void Check(Configuration found, Configuration expected) => Rules.RightConfiguration.Check(
        found.Number == expected.Number && found.Owners.SequenceEqual(expected.Owners)
            && found.Groups.Select(group => group.Id).SequenceEqual(expected.Groups.Select(group => group.Id)),
        $"after the change the controller returns {Text(found)} instead of {Text(expected)}");

    internal static string Text(Configuration configuration) =>
        $"configuration {configuration.Number} with the owners {string.Join(' ', configuration.Owners)} "
        + $"and the groups [{string.Join(' ', configuration.Groups.Select(group => group.Id))}]";

    /// <summary>Registers a query, so that the end of the trial checks its result for nulls and missing owners.</summary>
    internal void RecordQuery(Controller controller, Task<Configuration> query) => _results.RecordQuery(controller, query);

    /// <summary>Registers a get that bypasses the <see cref="History"/>, so that the end of the trial checks its result for null.</summary>
    internal void RecordGet(Client client, string key, Task<GetReply> get) => _results.RecordGet(client, key, get);

    // ---- Progress and final checks -------------------------------------------------------------------------------------------

    /// <summary>Gets the given keys, or by default all <see cref="Keys"/>, rotating through the clients. The history checks each
    /// result.</summary>
    public Task GetAllAsync(IEnumerable<string>? keys = null) => GetAllAsync(keys ?? Keys, _clients);

    /// <summary>Gets keys with only the last client, which scenarios leave idle while a workload uses the others.</summary>
    internal Task GetByLastClientAsync(IEnumerable<string> keys) => GetAllAsync(keys, [_clients[^1]]);

    private async Task GetAllAsync(IEnumerable<string> keys, List<Client> clients)
    {
        // Patience, the general time limit for operations, may be off. So limit each get here, or a shard that no group serves would make
        // it hang.
        foreach (var (i, key) in keys.Index())
            await FinishAsync($"a get of \"{key}\"", clients[i % clients.Count].GetAsync(key));
    }

    /// <summary>Waits for pending operations, within the time limit that applies once all faults have ended.</summary>
    /// <param name="of">Says whose operations these are, in the message of a timeout.</param>
    /// <param name="underWay">The pending operations.</param>
    public Task FinishAsync(string of, params IReadOnlyList<Task> underWay) =>
        WithinAsync(Rules.AfterFaults, "the pending operations after all faults", of, Task.WhenAll(underWay));

    /// <summary>Whether a rule's time limit, extended for any failed elections, has run out since <paramref name="start"/>.</summary>
    /// <remarks>This method and the next two expose protected members to a check that keeps the time itself, outside any wait.</remarks>
    internal bool IsLate(TimeRule rule, TimeSpan start) => IsPastLimit(rule, start);

    /// <summary>Creates the failure to throw when <see cref="IsLate"/> returns true.</summary>
    internal Exception CreateTimeoutFailure(TimeRule rule, TimeSpan start, string what) => TimedOut(ExtendedSince(rule, start), what);

    /// <summary>Records how close an operation that has just returned came to a rule's time limit.</summary>
    internal void RecordTimeMargin(TimeRule rule, TimeSpan start, string what) => NoteEndOfWait(rule, start, what);

    /// <summary>Checks that no server keeps the data of shards that have moved away, by limiting the size of its disk.</summary>
    /// <remarks>The limit fits only this setup: two groups share the 24 <see cref="Keys"/> evenly, each value has 1,000 bytes,
    /// <see cref="LogLimit"/> is 4,000, and each server has taken a snapshot since the move.</remarks>
    internal void CheckDisks()
    {
        foreach (var server in _groups.SelectMany(group => group.Servers))
        {
            Rules.DiskAfterMove.CheckDisk(
                server.Node,
                (state, snapshot) => state + snapshot,
                "bytes on the disk of a server that serves 12 values of 1,000 bytes",
                $"look at the last save of {server}");
        }
    }

    /// <summary>Ends all faults, crashes each group's leader, gets all keys, and checks that all operations are linearizable.</summary>
    public async Task ConcludeAsync(params IReadOnlyList<Task> underWay)
    {
        // Announce names the phase for a failure's report. With line 0, the report points to the scenario, and not to this file.
        using var phase = World.Announce("all faults end, and the pending operations must return", line: 0);
        EndFaults();
        Patience = null;
        await FinishAsync("all clients", underWay);
        World.Announce("the leader of each group crashes, and clients get all keys", line: 0);
        PatienceRule = Rules.AfterFaults;
        foreach (var group in _groups)
            (await group.LeaderAsync()).Crash();
        await GetAllAsync();
        History.Check(SequentialModel.VersionedKv);
    }

    public override string Describe() => string.Join("; ", _groups.Select(group => $"{group}: {group.Describe()}"));

    // Describe's text is too long for the first sentence of a timeout's report. This moves it to the report's timeline.
    protected override bool ListsAllServers => true;
}
