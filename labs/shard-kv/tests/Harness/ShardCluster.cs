using Labs.KvRaftLab;
using Labs.KvRaftLab.Tests;

namespace Labs.ShardKvLab.Tests;

/// <summary>The sharded service of a trial: groups, controllers, clients, and the configuration store.</summary>
/// <remarks>The <see cref="History"/> records every operation of a client, and checks it when it returns. <see cref="ConcludeAsync"/>
/// checks all operations together, key by key.</remarks>
public sealed class ShardCluster : Cluster
{
    private readonly ResultWatch _results = new();
    private readonly Trial _trial;
    private readonly List<Group> _groups = [];
    private readonly List<Client> _clients = [];
    private readonly List<SimulatedNode> _controllers = [];

    // The configuration after the last change that was checked.
    private Configuration _checked = Configuration.Empty;

    /// <summary>Starts the store. The scenario starts everything else.</summary>
    public ShardCluster(Trial trial)
        : base(trial)
    {
        _trial = trial;
        PatienceRule = Rules.Operation;
        Store = World.AddGroup("store", 1, (node, self) => new StoreProgram(node, self))[0];
        History = new VersionedHistory(World, Rules.OfHistory);
        World.ShowState(node => _groups.SelectMany(group => group.Servers).FirstOrDefault(server => server.Node == node) is { } server
            ? ShownState.Of(server)
            : null);
        World.ShowShards(Shards.Count, Shards.Of);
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

    /// <summary>The size of Raft's saved state at which a server creates a snapshot. It applies to groups that are added later.</summary>
    public long LogLimit { get; set; } = 20_000;

    /// <summary>The time that a server takes for each command. It applies to groups that are added later.</summary>
    public TimeSpan CommandTime { get; set; }

    internal VersionedHistory History { get; }

    /// <summary>The list in which the first client notes the address of each request to a group; <see langword="null"/> if it doesn't.
    /// Set it before that client starts.</summary>
    internal List<string>? Asked { get; set; }

    /// <summary>The number of servers that the seed has drawn for each group of a search.</summary>
    internal int DrawnGroupSize => _trial.Servers;

    /// <summary>The time at which the store gets the last request of a dead controller; null if none is on its way.</summary>
    internal TimeSpan? LastArrivalFromDeadControllers => _controllers.Max(node => Network.LastArrivalAfterCrash(node, Store));

    // ---- Beginning -----------------------------------------------------------------------------------------------------------

    /// <summary>Starts a controller.</summary>
    public Controller AddController() => AddController(breakpoint: null);

    /// <summary>Starts a controller that a scenario can stop at its calls to the store.</summary>
    internal Controller AddController(StoreBreakpoint? breakpoint)
    {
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
        // The constructor of a cluster sets a reliable network.
        Profile = profile;
        return _groups[^1];
    }

    /// <summary>Starts clients.</summary>
    public void AddClients(int count)
    {
        var nodes = World.AddClients("client", count, (node, handle) => Subject.Create<IShardClerk>(
            Asked is not null && handle.Id == 0 ? new WatchedNode(node, Asked) : node,
            new StoreClerk(node, Store.Address, isReadOnly: true)));
        _clients.AddRange(nodes.Select(node => new Client(node, this)));
    }

    /// <summary>Starts a controller, groups that join one after the other, and clients, the first of which puts all keys.</summary>
    public async Task<Controller> StartAsync(int groups, int clients)
    {
        var controller = AddController();
        AddClients(clients);
        for (var i = 0; i < groups; i++)
            await JoinAsync(controller, AddGroup());
        PatienceRule = Rules.FirstOperation;
        foreach (var key in Keys)
        {
            // Without a join of its own, this method doesn't know the owners.
            var owner = groups > 0 ? _groups[_checked.Owners[Shards.Of(key)] - 1] : null;
            int index = owner?.AppliedIndex ?? 0;
            await _clients[0].PutsAsync(key, "first", 0);
            owner?.CheckExecutedPut(key, index);
        }

        PatienceRule = Rules.Operation;
        return controller;
    }

    // ---- Changes of the configuration ----------------------------------------------------------------------------------------

    /// <summary>Lets a group join while all groups are up, and checks the new configuration.</summary>
    public Task JoinAsync(Controller controller, Group group) => JoinAsync(controller, group, Rules.Change);

    /// <summary>Lets a group join within the time of a rule, and checks the new configuration.</summary>
    internal Task JoinAsync(Controller controller, Group group, TimeRule rule) =>
        ChangeAsync(controller, rule, before => before.With(group.Contract), () => controller.JoinAsync(group));

    /// <summary>Lets a group leave while all groups are up, and checks the new configuration.</summary>
    public Task LeaveAsync(Controller controller, Group group) => LeaveAsync(controller, group, Rules.Change);

    /// <summary>Lets a group leave within the time of a rule, and checks the new configuration.</summary>
    internal Task LeaveAsync(Controller controller, Group group, TimeRule rule) =>
        ChangeAsync(controller, rule, before => before.Without(group.Id), () => controller.LeaveAsync(group));

    /// <summary>Moves a shard while all groups are up, and checks the new configuration.</summary>
    public Task MoveAsync(Controller controller, int shard, Group group) =>
        ChangeAsync(controller, Rules.Change, before => before.WithOwner(shard, group.Id), () => controller.MoveAsync(shard, group));

    /// <summary>Waits for a change while all groups are up.</summary>
    public Task ChangedAsync(string of, Task change) => ChangedAsync(of, change, Rules.Change);

    /// <summary>Waits for a change, within the time of a rule.</summary>
    internal Task ChangedAsync(string of, Task change, TimeRule rule) => WithinAsync(rule, "a change of the configuration", of, change);

    /// <summary>Waits for a change that has begun earlier, and checks the new configuration.</summary>
    internal async Task ChangedToAsync(Controller controller, Task change, Configuration expected)
    {
        await ChangedAsync($"{controller}", change);
        Check(await controller.QueryAsync(), expected);
    }

    private async Task ChangeAsync(Controller controller, TimeRule rule, Func<Configuration, Configuration> expected, Func<Task> change)
    {
        var before = await controller.QueryAsync();
        await ChangedAsync($"{controller}", change(), rule);
        var after = await controller.QueryAsync();
        Check(after, expected(before));
        _checked = after;
    }

    private static void Check(Configuration found, Configuration expected) => Rules.RightConfiguration.Check(
        found.Number == expected.Number && found.Owners.SequenceEqual(expected.Owners)
            && found.Groups.Select(group => group.Id).SequenceEqual(expected.Groups.Select(group => group.Id)),
        $"after the change the controller returns {Text(found)} instead of {Text(expected)}");

    internal static string Text(Configuration configuration) =>
        $"configuration {configuration.Number} with the owners {string.Join(' ', configuration.Owners)} "
        + $"and the groups [{string.Join(' ', configuration.Groups.Select(group => group.Id))}]";

    /// <summary>Has the result of a query checked for completeness when the trial ends.</summary>
    internal void NoteQuery(Controller controller, Task<Configuration> query) => _results.NoteQuery(controller, query);

    /// <summary>Has the result of a get outside the history checked for completeness when the trial ends.</summary>
    internal void NoteGet(Client client, string key, Task<GetReply> get) => _results.NoteGet(client, key, get);

    // ---- What must come ------------------------------------------------------------------------------------------------------

    /// <summary>Gets all keys, or the given ones, with a different client each time. The history checks each answer.</summary>
    public Task GetAllAsync(IEnumerable<string>? keys = null) => GetAllAsync(keys ?? Keys, _clients);

    /// <summary>Gets keys with the last client, while a workload uses the others.</summary>
    internal Task GetByLastClientAsync(IEnumerable<string> keys) => GetAllAsync(keys, [_clients[^1]]);

    private async Task GetAllAsync(IEnumerable<string> keys, List<Client> clients)
    {
        // Each get has a limit, even without Patience: if no group serves a shard, its keys never answer.
        foreach (var (i, key) in keys.Index())
            await FinishAsync($"a get of \"{key}\"", clients[i % clients.Count].GetAsync(key));
    }

    /// <summary>Waits for everything that was under way at the end of the faults.</summary>
    public Task FinishAsync(string of, params IReadOnlyList<Task> underWay) =>
        WithinAsync(Rules.AfterFaults, "the pending operations after all faults", of, Task.WhenAll(underWay));

    /// <summary>Whether the time of a rule is up, for a check that keeps the time itself.</summary>
    internal bool IsLate(TimeRule rule, TimeSpan start) => IsPastLimit(rule, start);

    /// <summary>Creates the exception for something that <see cref="IsLate"/>.</summary>
    internal Exception TimedOutSince(TimeRule rule, TimeSpan start, string what) => TimedOut(ExtendedSince(rule, start), what);

    /// <summary>Records how near something that returns now has come to the limit of a rule.</summary>
    internal void NoteReturn(TimeRule rule, TimeSpan start, string what) => NoteEndOfWait(rule, start, what);

    /// <summary>Checks the disks of groups that serve twelve values of 1,000 bytes each, and have taken snapshots since a move.</summary>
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
        using var story = World.Announce("all faults end, and the pending operations must return", line: 0);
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

    protected override bool ListsAllServers => true;
}
