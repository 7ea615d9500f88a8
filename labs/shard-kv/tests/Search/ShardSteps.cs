using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Defines what the randomized tests (<i>searches</i>) of the sharded service can do: their nodes, faults, steps and final checks.
/// The subclass <see cref="ShardSearch"/> chooses the steps at random.</summary>
/// <remarks>
/// <para>Groups of servers hold the shards. Clients get, put and run transactions. Controllers change the configuration, which is kept in a
/// separate <i>store</i>, and move the shards accordingly. If a controller crashes during a change, a <i>recovery</i> completes it. A trial
/// runs its steps, and then <see cref="FinishAsync"/>. Some trials add further checks (see <see cref="DefineEndings"/>).</para>
/// <para>Each property whose name ends in <c>Step</c> is a delegate that records a line of text in the trial's <i>plan</i>, and then runs
/// the action. Plans are saved, replayed and shrunk. So a step's text and effect must stay stable, and a step must do nothing if it doesn't
/// apply in the current state. A step that begins an operation doesn't wait for it, so the operation goes on during later steps.</para>
/// <para>The search must work with any student's protocol, so it sees only the results of operations, and who sends a message to whom. It
/// demands progress only at the end, after all faults. There, the cluster's <c>UntilAsync</c>, <c>WithinAsync</c>, <c>ChangedAsync</c> and
/// <c>FinishAsync</c> fail the trial if a rule's time limit runs out.</para>
/// </remarks>
internal abstract class ShardSteps : PlanSearch
{
    // In the final check of a large trial (a stress test), all clients but the first read only this many keys.
    private const int KeysOfOtherClientsMax = 6;

    // The most keys in a transaction of the final check. In a correct design, each lock may list all keys of its transaction, so hundreds
    // of keys would exhaust the work that a large trial is allowed.
    private const int TransactionKeysMax = 50;

    // The longest one-way delay on a link that stays bad. A round trip still fits into the 400 ms that the reference solution waits.
    private static readonly TimeSpan SlowMessageMax = 150.Milliseconds();

    // An extra controller that only queries the configuration, and suffers no faults. It is null in parts A and D.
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
        (Cluster, Has) = (cluster, (part is 'B' or 'C', part == 'C', part == 'D'));
        // Operations have no time limit (Patience) during the plan. The log size at which servers take snapshots varies with the seed. It
        // must not exceed 4000 bytes, which the disk limit of an ending (Rules.DiskAfterMove) assumes.
        (cluster.Patience, cluster.LogLimit) = (null, new Dice(cluster.RandomFor(0)).OneOf(500, 1500, 4000));
        World.Tell($"a snapshot is due at {cluster.LogLimit} bytes");
        Groups = [.. Enumerable.Range(0, 3).Select(_ => cluster.AddGroup(cluster.DrawnGroupSize))];
        Controllers = [.. Enumerable.Range(0, Has.Rivals ? 3 : 1).Select(_ => cluster.AddController())];
        _observer = Has.Recovery ? cluster.AddController() : null;
        cluster.AddClients(3);
        (Servers, Clients) = ([.. Groups.SelectMany(group => group.Servers)], cluster.Clients);
        (_history, Changes) = (new(cluster, Has.Transactions), new(cluster));
        AllowFaults();

        // Define takes a step's text, a StepWord that prints and parses the argument for each {}, and the action. Time.WaitUntil just
        // returns when its time is over.
        var (client, controller) = (StepWord.OneOf(Clients), StepWord.OneOf(Controllers));
        var (group, shard) = (StepWord.Choice("GROUP", Groups, one => $"{one}"), StepWord.Number(0, Shards.Count - 1));
        GetStep = Steps.Define("{} gets {}", client, StepWord.Text, (one, key) => Begin(one, () => _history.GetAsync(one, key)));
        PutStep = Steps.Define("{} puts {}", client, PlannedPut.Word, (one, put) => Begin(one, () => PutAsync(one, put)));
        PutAllStep = Steps.Define("{} puts at one instant {}", client, StepWord.ListOf(PlannedPut.Word), BeginPutAll);
        JoinStep = Steps.Define("{} lets {} join", controller, group, (one, joining) => BeginChange(one, new Change.Join(joining)));
        LeaveStep = Steps.Define("{} lets {} leave", controller, group, (one, leaving) => BeginChange(one, new Change.Leave(leaving)));
        MoveStep = Steps.Define(
            "{} moves shard {} to {}", controller, shard, group, (by, moved, to) => BeginChange(by, new Change.Move(moved, to)));
        // A large trial repeats these two steps, to get many keys in one shard, or many configurations.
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
        DefineStarts();
        DefineCoverageGoals();
        DefineEndings();
    }

    protected ShardCluster Cluster { get; }

    /// <summary>What the lab's part includes: controllers that crash (B and C), several controllers at once (C), or transactions
    /// (D).</summary>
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

    /// <summary>Ends all faults, and demands that pending changes and operations finish, and that the keys can be read and
    /// written.</summary>
    protected override async Task FinishAsync()
    {
        Repair();
        // Check the results before waiting for anything, because a wrong answer makes a more useful report than a timeout.
        _history.Check();
        await Cluster.UntilAsync(
            Has.Rivals ? Rules.SlowChange : Rules.AfterFaults.WithHints("no-change"),
            $"the pending change{(Has.Rivals ? "s" : "")} after all faults",
            string.Join(", ", Controllers.Where(controller => !IsReady(controller))),
            () => Controllers.All(HasReturned));
        var finisher = Controllers[0];
        // A recovery may have to wait for elections, and then move all twelve shards.
        var recovery = Changes.NeedsRecovery ? Changes.RecoverAsync(finisher) : Changes.QueryAsync(finisher);
        await Cluster.ChangedAsync($"{finisher}", recovery, Rules.AfterFaults.WithHints("no-change"));
        if (Changes.LatestConfiguration.Groups.Count == 0)
            await Cluster.ChangedAsync($"{finisher}", ChangeAsync(finisher, new Change.Join(Groups[0])));
        // Operations is one task for all operations that the steps have begun.
        await WithinAsync("all clients", Operations);

        // Each client may have cached a different configuration, so all of them read. The first also writes, for the others to see.
        List<string> keys = [.. _history.Keys.DefaultIfEmpty(ShardCluster.Keys[0])];
        foreach (var client in Clients)
        {
            foreach (string key in keys)
                await WithinAsync($"{client} gets \"{key}\"", _history.GetAsync(client, key));
            if (client == Clients[0])
            {
                foreach (string[] batch in keys.Chunk(Has.Transactions ? TransactionKeysMax : keys.Count))
                    await WithinAsync($"{client} puts a last value", PutLastAsync(client, batch));
            }

            // Grace is the extra time for waits, and is positive only in a large trial. There, it is enough if one client reads all keys.
            if (Cluster.Grace > TimeSpan.Zero)
                keys = [.. keys.Take(KeysOfOtherClientsMax)];
        }

        _history.Check();
    }

    /// <summary>Whether a client or controller has an operation under way, and is neither down nor paused.</summary>
    protected bool IsAtWork(NodeHandle caller) => caller is { IsUp: true, Node.IsPaused: false } && !IsReady(caller);

    /// <summary>Whether each group has a leader, apart from groups that are shut down or have a fault in force.</summary>
    protected bool AllGroupsHaveLeaders() => Groups.All(group => group.Servers.Any(server => server.Leads)
        || _shutDown.Contains(group) || Faults.InForce.Any(fault => GroupOf(fault.Node) == group));

    protected Group? GroupOf(SimulatedNode node) => Groups.FirstOrDefault(group => group.Servers.Any(server => server.Node == node));

    // Declares the fault model. Drift changes the speed of a clock, and Jump its time of day. For a fault of a message, the node that
    // counts as harmed is the one that made the call.
    private void AllowFaults()
    {
        const Harm Delays = Harm.Messages | Harm.Cut | Harm.Pause | Harm.Drift;
        Faults.Allow(Delays | Harm.Crash, Servers);
        Faults.Allow(Delays | (Has.Recovery ? Harm.Crash : Harm.None), Controllers);
        Faults.Allow(Delays | (Has.Transactions ? Harm.Crash | Harm.Jump : Harm.None), Clients);
        // Any message may be late or duplicated, except a controller's request to the store if controllers can crash. A dead controller's
        // late request could start a change after the recovery, beside the change of the next controller.
        Messages.CanBeLate = message =>
            !Has.Recovery || message.To != Cluster.Store || Clients.Any(client => client.Node == message.From);
        Faults.Changed = (harm, node, _) =>
        {
            _disturbances++;
            _hindered.UnionWith(Clients.Where(client => Hinders(harm, node, client)));
            if (harm == Harm.Duplicate && Clients.FirstOrDefault(client => client.Node == node) is { } caller)
                caller.WasDuplicated = true;
        };
    }

    // ---- Clients -------------------------------------------------------------------------------------------------------------

    // Runs a put, and checks that it doesn't return Maybe (outcome unknown) without cause. Maybe requires an unanswered request. If each
    // group consists of just its leader and nothing else happens, every request is answered at once.
    private async Task PutAsync(Client client, PlannedPut put)
    {
        int before = _disturbances;
        bool isCalm = !Has.Transactions && Servers.All(server => server.Leads) && !Faults.InForce.Any() && Changes.PendingCount == 0;
        if (await _history.PutAsync(client, put) == PutResult.Maybe && isCalm && _disturbances == before)
        {
            throw Rules.Maybe.Fail(World, $"{client} puts \"{put.Key}\" and is told Maybe, but each of its requests got an answer");
        }
    }

    private string NewKey(int shard) =>
        Enumerable.Range(0, int.MaxValue).Select(_ => $"n{++_lastKeyNumber}").First(key => Shards.Of(key) == shard);

    private void BeginPutAll(Client client, IReadOnlyList<PlannedPut> puts)
    {
        if (Has.Transactions && puts.Count > 0)
            Begin(client, () => PutAllAsync(client, puts));
    }

    private Task<bool> PutAllAsync(Client client, IReadOnlyList<PlannedPut> puts)
    {
        _hindered.Remove(client);
        // The transaction may give up if any server is not a leader, or if a fault hinders it now. Faults.Changed adds later faults.
        if (!Servers.All(server => server.Leads) || Faults.InForce.Any(fault => Hinders(fault.Harm, fault.Node, client)))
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
        while (Has.Transactions
            ? !await _history.PutAllAsync(client, keys.Select(key => new PlannedPut(key, "last")), wasHindered: () => true)
            : await _history.PutAsync(client, new(keys[0], "last")) is not (PutResult.Ok or PutResult.Maybe))
        {
            _history.Check();
            await Cluster.PassAsync(500.Milliseconds());
            foreach (string key in keys)
                await _history.GetAsync(client, key);
        }
    }

    // Waits for clients after the faults. With transactions, the limit is longer, because old locks may have to be released first.
    private Task WithinAsync(string of, Task task) => Has.Transactions
        ? Cluster.WithinAsync(Rules.OldLocks, "access to the keys after the faults", of, task)
        : Cluster.FinishAsync(of, task);

    // ---- Controllers ---------------------------------------------------------------------------------------------------------

    // Begins an operation in the background, and keeps its task for HasReturned. Operate does nothing unless the caller IsReady: up, not
    // paused, and without a pending operation. If the caller crashes, the operation just ends.
    private void Begin(NodeHandle caller, Func<Task> operation) => Operate(caller, () =>
    {
        _lastOperations[caller] = operation();
        return _lastOperations[caller];
    });

    // A condition to wait for. As a side effect, it names the caller's pending operation, so that the report of a timeout can show it.
    private bool HasReturned(NodeHandle caller)
    {
        if (IsReady(caller))
            return true;
        World.NoteLate(_lastOperations.GetValueOrDefault(caller, Task.CompletedTask));
        return false;
    }

    private void BeginChange(Controller controller, Change change) => Begin(controller, () => ChangeAsync(controller, change));

    private Task ChangeAsync(Controller controller, Change change)
    {
        _disturbances++;
        if (change is Change.Join && _shutDown.Remove(change.Group))
            change.Group.RestartAll();
        return Changes.MakeAsync(controller, change);
    }

    // Moves a shard to the member with the next higher number than its owner, or else to the first member. (False sorts before true.)
    private void MoveToNextGroup(Controller controller, int shard)
    {
        if (Groups.Where(Changes.IsMember).OrderBy(group => group.Id <= Changes.LatestConfiguration.Owners[shard])
            .FirstOrDefault() is { } next)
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
        if (!Changes.HasLeft(group))
            return;
        _disturbances++;
        _shutDown.Add(group);
        group.CrashAll();
    }

    // ---- Endings -------------------------------------------------------------------------------------------------------------

    // An ending is a stricter check of progress, which the given percentage of trials run in addition to FinishAsync. At most one of the
    // first three runs, after the repair and before FinishAsync. HealthyAgain runs after FinishAsync.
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
        // Allow must come last in the constructor, because the steps of large trials know only the nodes that exist by then.
        Scale.RepetitionsMax = Odds.RepetitionsMax;
        Scale.Allow(Dimensions.All, Odds.LargeTrialPercent);

        // Demands that the changes, the client's pending operation and a new get all finish, although the ending's faults remain.
        async Task WorkAsync(TimeRule rule, string when, Client client)
        {
            _hindered.UnionWith(Clients);
            await CompleteChangesAsync(rule, when);
            await Cluster.UntilAsync(rule.WithHints("no-answer"), $"the pending operation {when}", $"{client}", () => HasReturned(client));
            await endings.GetAsync(rule.WithHints("no-answer"), $"a get {when}", client);
        }
    }

    // A change must be complete when it returns. So the clients' pending operations must finish even if all controllers are down, and the
    // groups that have left are shut down.
    private async Task CheckWithoutControllersAsync()
    {
        await CompleteChangesAsync(Has.Rivals ? Rules.SlowChange : Rules.AfterFaults.WithHints("no-change"), "after all faults");
        foreach (var group in Groups)
            ShutDown(group);
        foreach (var controller in Controllers)
            controller.Crash();
        await WithinAsync("all clients, without a controller", Operations);
        foreach (var controller in Controllers)
            controller.Restart();
    }

    // Waits for the pending changes, recovers those of crashed controllers, and makes sure that some group has joined.
    private async Task CompleteChangesAsync(TimeRule rule, string when)
    {
        var finisher = Controllers[0];
        _disturbances++;
        _history.Check();
        await Cluster.UntilAsync(rule, $"the pending changes {when}", "all controllers", () => Controllers.All(HasReturned));
        await Cluster.WithinAsync(
            rule,
            $"a last change {when}",
            $"{finisher}",
            Changes.NeedsRecovery ? Changes.RecoverAsync(finisher) : Changes.QueryAsync(finisher));
        if (Changes.LatestConfiguration.Groups.Count == 0)
            await Cluster.WithinAsync(rule, $"a last change {when}", $"{finisher}", ChangeAsync(finisher, new Change.Join(Groups[0])));
    }

    // ---- Starts and situations -----------------------------------------------------------------------------------------------

    // A start is a short, fixed plan. The exhaustive search replays it again and again, each time with other faults.
    private void DefineStarts() => DefineStart("a shard moves, and clients use one of its keys", () =>
    {
        var (controller, key, other) = (Controllers[0], ShardCluster.Keys[0], ShardCluster.Keys[^1]);
        AwaitLeadersStep();
        foreach (var group in Groups.Take(2))
        {
            JoinStep(controller, group);
            AwaitCallerStep(Rules.Change.Limit, controller);
        }

        PutStep(Clients[0], new(key, "a"));
        MoveStep(controller, Shards.Of(key), Groups[1]);
        PutAllStep(Clients[1], [new(key, "b"), new(other, "b")]);
        PutStep(Clients[0], new(key, "c"));
        GetStep(Clients[2], key);
        Time.Wait(1.Seconds());
    });

    // Declares coverage goals, which some trials should reach. Each condition is called at every point where a fault could be injected, and
    // with a null point after each step.
    private void DefineCoverageGoals()
    {
        Sometimes("a client asks a group during a change", point => Changes.PendingCount > 0 && IsRequestToGroup(point, Clients));
        Sometimes("a client asks a group that has left", point => IsRequestToGroup(point, Clients)
            && GroupOf(point!.Node) is { } group && Changes.IsOutside(group));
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
        Sometimes(
            "a client uses a key of a transaction whose client is paused",
            point => point is null && PausedTransactions().Any(stalled => _history.Operations.Any(other =>
                other.CalledAt > stalled.CalledAt && other.IsAnswered && stalled.UsesKey(other.Puts[0].Key))));

        IEnumerable<KeyOperation> PausedTransactions() => _history.Operations.Where(
            operation => operation is { IsTransaction: true, Client.Node.IsPaused: true } && operation.ReturnedAt == TimeSpan.MaxValue);
    }

    private bool IsRequestToGroup(SearchPoint? point, IEnumerable<NodeHandle> callers) =>
        point?.Message is { IsReply: false } message && message.To != Cluster.Store && callers.Any(caller => caller.Node == message.From);
}
