using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Defines the actions that a randomized test of the sharded key/value service can take, and its final checks.</summary>
/// <remarks>
/// <para>Groups of servers hold the shards, and clients use the keys. Controllers change the configuration, and move the shards to match.
/// If a controller crashes during a change, a <i>recovery</i> completes that change. A trial runs in this order:</para>
/// <list type="number">
/// <item>The constructor starts the nodes, says which faults they may suffer, and defines the actions, called <i>steps</i>.</item>
/// <item>The subclass <see cref="ShardSearch"/> calls steps at random. For example, a group joins, a client begins a put, the key's shard
/// begins to move, and the controller crashes. No step waits for the operation that it begins, so operations and faults overlap.</item>
/// <item><see cref="FinishAsync"/> ends all faults. Every operation must then return in time, and all results must fit one sequential
/// order. Some trials add a stricter check (see <see cref="DefineEndings"/>).</item>
/// </list>
/// <para>Each call of a step is recorded as a line of text in the trial's <i>plan</i>. Plans are saved, and replayed with lines left out.
/// So keep each step's text and effect stable, and let a step do nothing if it doesn't apply. Adding or moving an <c>await</c>, or
/// reordering the nodes, also changes the trials of stored seeds. The search must work with any student's protocol, so it sees only the
/// results of operations, and who sends a message to whom.</para>
/// </remarks>
internal abstract class ShardSteps : PlanSearch
{
    // In the final check of a stress test, all clients but the first read only this many keys.
    private const int KeysOfOtherClientsMax = 6;

    // The most keys in a transaction of the final check. In a correct design, each lock may list all keys of its transaction, so hundreds
    // of keys would exhaust the work that a stress test is allowed.
    private const int TransactionKeysMax = 50;

    // The longest one-way delay on a link that stays bad. A round trip still fits into the 400 ms that the reference solution waits.
    private static readonly TimeSpan SlowMessageMax = 150.Milliseconds();

    // An extra controller that only queries the configuration, and suffers no faults. It is null unless controllers can crash.
    private readonly Controller? _observer;

    // Runs and records the clients' operations. Its Check fails the trial unless some sequential order explains all results.
    private readonly KeyHistory _history;

    // The groups whose servers were shut down because the group is outside the configuration. A join starts them again.
    private readonly HashSet<Group> _shutDown = [];

    // The clients whose current transaction may give up and return false, because it may have been unable to reach a group.
    private readonly HashSet<Client> _hindered = [];

    private readonly Dictionary<NodeHandle, Task> _lastOperations = [];

    // Rises whenever a fault (other than a clock's) begins or ends, a change of the configuration begins, or a group is shut down. If it is
    // the same before and after an operation, none of these happened in between.
    private int _disturbances;

    private int _lastKeyNumber;

    protected ShardSteps(ShardCluster cluster, char part)
        : base(cluster)
    {
        Cluster = cluster;
        Has = (Recovery: part is 'B' or 'C', Rivals: part == 'C', Transactions: part == 'D');
        // Faults may delay an operation for any time, so switch off its time limit. Only the checks at the end demand progress.
        cluster.Patience = null;
        // The seed picks the log size at which servers take snapshots. Rules.DiskAfterMove assumes that it is at most 4000 bytes.
        cluster.LogLimit = new Dice(cluster.RandomFor(round: 0)).OneOf(500, 1500, 4000);
        World.Tell($"a snapshot is due at {cluster.LogLimit} bytes");
        Groups = [.. Enumerable.Range(0, 3).Select(_ => cluster.AddGroup(cluster.DrawnGroupSize))];
        Controllers = [.. Enumerable.Range(0, Has.Rivals ? 3 : 1).Select(_ => cluster.AddController())];
        _observer = Has.Recovery ? cluster.AddController() : null;
        cluster.AddClients(3);
        Servers = [.. Groups.SelectMany(group => group.Servers)];
        Clients = cluster.Clients;
        _history = new KeyHistory(cluster, Has.Transactions);
        Changes = new ChangeHistory(cluster);
        DefineFaults();

        // Each {} in a step's text is an argument, which the matching StepWord prints and parses. A passive step calls no node.
        var client = StepWord.OneOf(Clients);
        var controller = StepWord.OneOf(Controllers);
        var group = StepWord.Choice("GROUP", Groups, one => $"{one}");
        var shard = StepWord.Number(0, Shards.Count - 1);
        GetStep = Steps.Define("{} gets {}", client, StepWord.Text, (one, key) => Begin(one, () => _history.GetAsync(one, key)));
        PutStep = Steps.Define("{} puts {}", client, PlannedPut.Word, (one, put) => Begin(one, () => PutAsync(one, put)));
        PutAllStep = Steps.Define("{} puts at one instant {}", client, StepWord.ListOf(PlannedPut.Word), BeginPutAll);
        JoinStep = Steps.Define("{} lets {} join", controller, group, (one, joining) => BeginChange(one, new Change.Join(joining)));
        LeaveStep = Steps.Define("{} lets {} leave", controller, group, (one, leaving) => BeginChange(one, new Change.Leave(leaving)));
        MoveStep = Steps.Define(
            "{} moves shard {} to {}", controller, shard, group, (by, moved, to) => BeginChange(by, new Change.Move(moved, to)));
        // A stress test repeats these two steps, to get many keys in one shard, or many configurations. Each calls another step, but the
        // plan records only the outer step.
        FillStep = Steps.Define("{} puts a new key in shard {}", client, shard, (one, filled) => PutStep(one, new(NewKey(filled), "new")));
        MoveToNextGroupStep = Steps.Define("{} moves shard {} to the next group", controller, shard, MoveToNextGroup);
        ReplaceControllersStep = Steps.Passive.Define(
            "from now on, the operator starts a new controller after each change", () => Changes.ReplacesControllers = true);
        RecoverStep = Steps.Define("{} completes the change under way", controller, BeginRecovery);
        QueryStep = Steps.Define("an operator reads the configuration", BeginQuery);
        RestartStep = Steps.Define("restart {}", group, RestartServers);
        ShutDownStep = Steps.Define("shut down {} if it has left", group, ShutDown);
        // The search never chooses this step, but saved plans contain it.
        Steps.Define("shut down {}", group, ShutDownIfIdle);
        AwaitLeadersStep = Steps.Passive.Define("wait for the elections", () => Time.WaitUntil(Rules.Election.Limit, AllGroupsHaveLeaders));
        AwaitCallerStep = Steps.Passive.Define(
            "wait up to {} for {}",
            StepWord.Time,
            StepWord.OneOf<NodeHandle>([.. Clients, .. Controllers]),
            (time, one) => Time.WaitUntil(time, () => !IsAtWork(one)));
        DefineExhaustiveSearch();
        DefineCoverageGoals();
        DefineEndings();

        // Turn a few trials into stress tests. This must come last, because their steps know only the nodes that exist by now.
        Scale.RepetitionsMax = Odds.RepetitionsMax;
        Scale.Allow(Dimensions.All, Odds.LargeTrialPercent);
    }

    protected ShardCluster Cluster { get; }

    /// <summary>What the lab's part has: controllers that crash (B and C), competing controllers (C), or transactions (D).</summary>
    protected (bool Recovery, bool Rivals, bool Transactions) Has { get; }

    protected IReadOnlyList<Group> Groups { get; }

    protected IReadOnlyList<Server> Servers { get; }

    protected IReadOnlyList<Client> Clients { get; }

    protected IReadOnlyList<Controller> Controllers { get; }

    /// <summary>Runs the controllers' changes, checks their results, and knows the latest configuration.</summary>
    protected ChangeHistory Changes { get; }

    protected Action<Client, string> GetStep { get; }

    protected Action<Client, PlannedPut> PutStep { get; }

    protected Action<Client, IReadOnlyList<PlannedPut>> PutAllStep { get; }

    protected Action<Controller, Group> JoinStep { get; }

    protected Action<Controller, Group> LeaveStep { get; }

    protected Action<Controller, int, Group> MoveStep { get; }

    protected Action<Client, int> FillStep { get; }

    protected Action<Controller, int> MoveToNextGroupStep { get; }

    protected Action ReplaceControllersStep { get; }

    protected Action<Controller> RecoverStep { get; }

    protected Action QueryStep { get; }

    protected Action<Group> RestartStep { get; }

    protected Action<Group> ShutDownStep { get; }

    protected Action AwaitLeadersStep { get; }

    protected Action<TimeSpan, NodeHandle> AwaitCallerStep { get; }

    // The usual time limit after faults. Its failure points the student to the hints about a change that never returns.
    private static TimeRule ChangeAfterFaultsRule => Rules.AfterFaults.WithHints("no-change");

    // Controllers that compete with each other get more time.
    private TimeRule PendingChangesRule => Has.Rivals ? Rules.SlowChange : ChangeAfterFaultsRule;

    // Only a group of one server can consist of leaders alone. A client then never asks a wrong server, or one that is down.
    private bool IsEachGroupJustALeader => Servers.All(server => server.Leads);

    /// <summary>Ends all faults, and demands that all pending work finishes, and that the keys can be read and written.</summary>
    protected override async Task FinishAsync()
    {
        Repair();
        // Check the results before waiting for anything, because a wrong answer makes a more useful report than a timeout.
        _history.Check();

        // 1. The controllers must finish. Each wait fails the trial if it exceeds the time limit of its rule.
        await Cluster.UntilAsync(
            PendingChangesRule,
            $"the pending change{(Has.Rivals ? "s" : "")} after all faults",
            string.Join(", ", Controllers.Where(controller => !IsReady(controller))),
            () => Controllers.All(IsReadyElseNoteLate));

        // 2. Complete the change of a crashed controller, if any. That may have to wait for elections, and then move all twelve shards.
        var finisher = Controllers[0];
        var recovery = Changes.NeedsRecovery ? Changes.RecoverAsync(finisher) : Changes.QueryAsync(finisher);
        await Cluster.ChangedAsync($"{finisher}", recovery, ChangeAfterFaultsRule);
        // Clients can get no answer until some group has joined.
        if (Changes.LatestConfiguration.Groups.Count == 0)
            await Cluster.ChangedAsync($"{finisher}", ChangeAsync(finisher, new Change.Join(Groups[0])));

        // 3. All operations that the steps have begun must return.
        await WaitForClientsAsync("all clients", Operations);

        // 4. Each client may have cached a different configuration, so all of them read. The first also writes, for the others to see.
        List<string> keys = [.. _history.Keys.DefaultIfEmpty(ShardCluster.Keys[0])];
        foreach (var client in Clients)
        {
            // Only a stress test has extra time for its waits (Grace). It may have so many keys that just one client reads them all.
            bool readsOnlySomeKeys = client != Clients[0] && Cluster.Grace > TimeSpan.Zero;
            foreach (string key in readsOnlySomeKeys ? keys.Take(KeysOfOtherClientsMax) : keys)
                await WaitForClientsAsync($"{client} gets \"{key}\"", _history.GetAsync(client, key));
            if (client == Clients[0])
            {
                foreach (string[] batch in keys.Chunk(Has.Transactions ? TransactionKeysMax : keys.Count))
                    await WaitForClientsAsync($"{client} puts a last value", PutLastAsync(client, batch));
            }
        }

        _history.Check();
    }

    /// <summary>Whether a client or controller has an operation under way, and is neither down nor paused.</summary>
    protected bool IsAtWork(NodeHandle caller) => caller is { IsUp: true, Node.IsPaused: false } && !IsReady(caller);

    /// <summary>Whether each group has a leader, apart from groups that are shut down or have a fault in force.</summary>
    protected bool AllGroupsHaveLeaders() => Groups.All(group => group.Servers.Any(server => server.Leads)
        || _shutDown.Contains(group) || Faults.InForce.Any(fault => GroupOf(fault.Node) == group));

    protected Group? GroupOf(SimulatedNode node) => Groups.FirstOrDefault(group => group.Servers.Any(server => server.Node == node));

    // Drift changes the speed of a clock, and Jump its time of day. A fault of a message counts as a fault of the node that made the call.
    private void DefineFaults()
    {
        const Harm Delays = Harm.Messages | Harm.Cut | Harm.Pause | Harm.Drift;
        Faults.Allow(Delays | Harm.Crash, Servers);
        Faults.Allow(Delays | (Has.Recovery ? Harm.Crash : Harm.None), Controllers);
        Faults.Allow(Delays | (Has.Transactions ? Harm.Crash | Harm.Jump : Harm.None), Clients);
        Messages.CanBeLate = message => !MustArriveOnTime(message);
        Faults.Changed = (harm, node, _) => OnFaultBeginsOrEnds(harm, node);
    }

    // If controllers can crash, their requests to the configuration's store are never late or duplicated. A dead controller's late request
    // could otherwise start a change after the recovery, beside the change of the next controller.
    private bool MustArriveOnTime(SearchMessage message) => Has.Recovery && message.To == Cluster.Store && ClientOf(message.From) is null;

    private void OnFaultBeginsOrEnds(Harm harm, SimulatedNode node)
    {
        _disturbances++;
        _hindered.UnionWith(Clients.Where(client => Hinders(harm, node, client)));
        // If a put is duplicated, one copy may be executed and the other refused.
        if (harm == Harm.Duplicate && ClientOf(node) is { } caller)
            caller.WasDuplicated = true;
    }

    private Client? ClientOf(SimulatedNode node) => Clients.FirstOrDefault(client => client.Node == node);

    // ---- Operations ----------------------------------------------------------------------------------------------------------

    // Runs a put, and checks that it doesn't return Maybe (outcome unknown) without cause. Maybe requires an unanswered request, and in
    // a calm system, every request is answered at once.
    private async Task PutAsync(Client client, PlannedPut put)
    {
        int disturbancesBefore = _disturbances;
        bool wasCalmAtStart = !Has.Transactions && IsEachGroupJustALeader && !Faults.InForce.Any() && Changes.PendingCount == 0;
        var result = await _history.PutAsync(client, put);
        bool hasStayedCalm = wasCalmAtStart && _disturbances == disturbancesBefore;
        if (result == PutResult.Maybe && hasStayedCalm)
            throw Rules.Maybe.Fail(World, $"{client} puts \"{put.Key}\" and is told Maybe, but each of its requests got an answer");
    }

    private string NewKey(int shard)
    {
        while (true)
        {
            string key = $"n{++_lastKeyNumber}";
            if (Shards.Of(key) == shard)
                return key;
        }
    }

    private void BeginPutAll(Client client, IReadOnlyList<PlannedPut> puts)
    {
        if (Has.Transactions && puts.Count > 0)
            Begin(client, () => PutAllAsync(client, puts));
    }

    private Task<bool> PutAllAsync(Client client, IReadOnlyList<PlannedPut> puts)
    {
        _hindered.Remove(client);
        // These are the excuses that exist at the start. OnFaultBeginsOrEnds adds those that come later.
        if (!IsEachGroupJustALeader || Faults.InForce.Any(fault => Hinders(fault.Harm, fault.Node, client)))
            _hindered.Add(client);
        return _history.PutAllAsync(client, puts.DistinctBy(put => put.Key), () => _hindered.Contains(client));
    }

    // Whether a fault may make a client's transaction give up. Any fault of a server may, and any fault of the client itself except a lost
    // message, which the README says is no reason to give up.
    private bool Hinders(Harm harm, SimulatedNode node, Client client) =>
        node == client.Node ? harm != Harm.Lose : GroupOf(node) is not null;

    // Writes all the keys in a transaction or, without transactions, just the first key. A late request of a crashed client can still
    // change or lock a key, so after a refusal this reads the current versions and tries again.
    private async Task PutLastAsync(Client client, string[] keys)
    {
        while (true)
        {
            bool isAccepted = Has.Transactions
                ? await _history.PutAllAsync(client, keys.Select(key => new PlannedPut(key, "last")), wasHindered: () => true)
                : await _history.PutAsync(client, new(keys[0], "last")) is PutResult.Ok or PutResult.Maybe;
            if (isAccepted)
                return;
            _history.Check();
            await Cluster.PassAsync(500.Milliseconds());
            foreach (string key in keys)
                await _history.GetAsync(client, key);
        }
    }

    // Waits for clients after the faults. With transactions, the limit is longer, because old locks may have to be released first.
    private Task WaitForClientsAsync(string description, Task task) => Has.Transactions
        ? Cluster.WithinAsync(Rules.OldLocks, "access to the keys after the faults", description, task)
        : Cluster.FinishAsync(description, task);

    // Begins an operation in the background, unless the caller is down, paused or busy. If the caller crashes, the operation just ends.
    private void Begin(NodeHandle caller, Func<Task> operation) => Operate(caller, () =>
    {
        _lastOperations[caller] = operation();
        return _lastOperations[caller];
    });

    // Whether the caller is ready for another operation. If not, this notes its last operation, for the report of a timeout to show.
    private bool IsReadyElseNoteLate(NodeHandle caller)
    {
        if (IsReady(caller))
            return true;
        World.NoteLate(_lastOperations.GetValueOrDefault(caller, Task.CompletedTask));
        return false;
    }

    // ---- Controllers and groups ----------------------------------------------------------------------------------------------

    private void BeginChange(Controller controller, Change change) => Begin(controller, () => ChangeAsync(controller, change));

    private Task ChangeAsync(Controller controller, Change change)
    {
        _disturbances++;
        if (change is Change.Join && _shutDown.Remove(change.Group))
            change.Group.RestartAll();
        return Changes.MakeAsync(controller, change);
    }

    // Moves a shard to the member with the next higher number than its owner, or else to the first member.
    private void MoveToNextGroup(Controller controller, int shard)
    {
        var members = Groups.Where(Changes.IsMember).ToList();
        var next = members.Find(group => group.Id > Changes.LatestConfiguration.Owners[shard]) ?? members.FirstOrDefault();
        if (next is not null)
            MoveStep(controller, shard, next);
    }

    private void BeginRecovery(Controller controller)
    {
        if (Has.Recovery)
            Begin(controller, () => Changes.RecoverAsync(controller));
    }

    private void BeginQuery()
    {
        if (_observer is not null)
            Begin(_observer, () => Changes.QueryAsync(_observer));
    }

    private void RestartServers(Group group)
    {
        foreach (var server in group.Servers)
            Faults.Crash(server.Node, TimeSpan.Zero);
    }

    private void ShutDownIfIdle(Group group)
    {
        if (Changes.PendingCount == 0 && Controllers.All(IsReady))
            ShutDown(group);
    }

    private void ShutDown(Group group)
    {
        // Being outside the configuration is not enough, because a leave that has not returned may still need the group's servers.
        if (!Changes.HasLeft(group))
            return;
        _disturbances++;
        _shutDown.Add(group);
        group.CrashAll();
    }

    // ---- Endings -------------------------------------------------------------------------------------------------------------

    // An ending is a stricter check of progress, which the given percentage of trials run in addition to FinishAsync. The first three
    // demand progress with no new operation, without a minority of each group, or over a client's bad links. At most one of them runs,
    // before FinishAsync. The last runs after FinishAsync, and demands that the service is as fast as if there had been no faults.
    private void DefineEndings()
    {
        var endings = new ShardEndings(Cluster, _history, Changes, Has.Transactions, change => ChangeAsync(Controllers[0], change));
        Endings.Quiet(Odds.QuietEndingPercent, CheckWithoutControllersAsync);
        Endings.WithoutMinority(
            Odds.MinorityStaysAway,
            [.. Servers.Select(server => server.Node)],
            away => Groups.All(group => group.Servers.Count(server => !away.Contains(server.Node)) >= group.Majority),
            _ => WorkAsync(Rules.SlowChange, "while a minority of each group is away", Clients[0]));
        Endings.OverBadLinks(
            Odds.LinkStaysBad,
            [.. Clients.Select(client => client.Node)],
            SlowMessageMax,
            node => WorkAsync(Rules.BadLinks, "while the links of a client are bad", Clients.First(client => client.Node == node)));
        Endings.HealthyAgain(Servers.Count > Groups.Count ? Odds.HealthyAgainInLargeGroups : Odds.HealthyAgain, endings.CheckHealthyAsync);

        // Demands that the changes, the client's pending operation and a new get all finish, although the ending's faults remain.
        async Task WorkAsync(TimeRule rule, string when, Client client)
        {
            _hindered.UnionWith(Clients);
            await CompleteChangesAsync(rule, when);
            var answerRule = rule.WithHints("no-answer");
            await Cluster.UntilAsync(answerRule, $"the pending operation {when}", $"{client}", () => IsReadyElseNoteLate(client));
            await endings.GetAsync(answerRule, $"a get {when}", client);
        }
    }

    // A change must be complete when it returns. So the clients' pending operations must finish even if all controllers are down, and the
    // groups that have left are shut down.
    private async Task CheckWithoutControllersAsync()
    {
        await CompleteChangesAsync(PendingChangesRule, "after all faults");
        foreach (var group in Groups)
            ShutDown(group);
        foreach (var controller in Controllers)
            controller.Crash();
        await WaitForClientsAsync("all clients, without a controller", Operations);
        foreach (var controller in Controllers)
            controller.Restart();
    }

    // Does the same as phases 1 and 2 of FinishAsync, but with an ending's own time limit, and with its wording for a timeout.
    private async Task CompleteChangesAsync(TimeRule rule, string when)
    {
        var finisher = Controllers[0];
        // An ending's bad links don't reach OnFaultBeginsOrEnds, so count the ending itself as a disturbance.
        _disturbances++;
        _history.Check();
        await Cluster.UntilAsync(rule, $"the pending changes {when}", "all controllers", () => Controllers.All(IsReadyElseNoteLate));
        var recovery = Changes.NeedsRecovery ? Changes.RecoverAsync(finisher) : Changes.QueryAsync(finisher);
        await Cluster.WithinAsync(rule, $"a last change {when}", $"{finisher}", recovery);
        if (Changes.LatestConfiguration.Groups.Count == 0)
            await Cluster.WithinAsync(rule, $"a last change {when}", $"{finisher}", ChangeAsync(finisher, new Change.Join(Groups[0])));
    }

    // ---- Exhaustive search and coverage --------------------------------------------------------------------------------------

    // The exhaustive search makes no random choices. It replays this short plan again and again, each time with other faults.
    private void DefineExhaustiveSearch() => DefineStart("a shard moves, and clients use one of its keys", () =>
    {
        var controller = Controllers[0];
        string key = ShardCluster.Keys[0];
        string keyOfOtherShard = ShardCluster.Keys[^1];
        AwaitLeadersStep();
        foreach (var group in Groups.Take(2))
        {
            JoinStep(controller, group);
            AwaitCallerStep(Rules.Change.Limit, controller);
        }

        PutStep(Clients[0], new(key, "a"));
        MoveStep(controller, Shards.Of(key), Groups[1]);
        PutAllStep(Clients[1], [new(key, "b"), new(keyOfOtherShard, "b")]);
        PutStep(Clients[0], new(key, "c"));
        GetStep(Clients[2], key);
        Time.Wait(1.Seconds());
    });

    // Names situations that some trials should reach, so that "labs soak" can count them. They don't affect any verdict. Each condition is
    // called at every point where a fault could be injected, and with a null point after each step.
    private void DefineCoverageGoals()
    {
        Sometimes("a client asks a group during a change", point => Changes.PendingCount > 0 && IsRequestToGroup(point, Clients));
        Sometimes("a client asks a group that has left", point => IsRequestToGroup(point, Clients)
            && GroupOf(point!.Node) is { } group && Changes.IsOutside(group));
        // Claim.Either means that the operation may or may not have been executed.
        Sometimes("a put returns Maybe", point => point is null && _history.Operations.Any(
            operation => operation is { Claims: KeyOperation.Claim.Either } && operation.IsAnswered));
        if (Has.Recovery)
            Sometimes(
                "a controller repeats the orders of a crashed one",
                point => Changes.NeedsRecovery && IsRequestToGroup(point, Controllers));
        if (Has.Rivals)
            Sometimes("three changes are under way", _ => Changes.PendingCount >= 3);
        if (!Has.Transactions)
            return;
        Sometimes(
            "a shard moves while a transaction's client is paused",
            point => IsRequestToGroup(point, Controllers) && PausedTransactions().Any());
        // A get, too, has its key in Puts[0].
        Sometimes(
            "a client uses a key of a transaction whose client is paused",
            point => point is null && PausedTransactions().Any(stalled => _history.Operations.Any(other =>
                other.CalledAt > stalled.CalledAt && other.IsAnswered && stalled.UsesKey(other.Puts[0].Key))));

        IEnumerable<KeyOperation> PausedTransactions() => _history.Operations.Where(
            operation => operation is { IsTransaction: true, Client.Node.IsPaused: true } && !operation.IsAnswered);
    }

    private bool IsRequestToGroup(SearchPoint? point, IEnumerable<NodeHandle> callers) =>
        point?.Message is { IsReply: false } message && message.To != Cluster.Store && callers.Any(caller => caller.Node == message.From);
}
