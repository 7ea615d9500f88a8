using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>The fault model and the steps of the search, with three groups, three clients, and the controllers of a part.</summary>
/// <remarks>It sees only the results of operations, and who sends a message to whom. Progress is demanded only at the end, after all
/// faults. <see cref="ShardSearch"/> draws the plans.</remarks>
internal abstract class ShardSteps : PlanSearch
{
    private const int LastKeysMax = 6;

    // In a correct design, each lock may list all keys of its transaction. Hundreds of keys would use up the work of a large trial.
    private const int TransactionKeysMax = 50;

    // The reference waits 400 ms for a reply.
    private static readonly TimeSpan SlowMessageMax = 150.Milliseconds();

    private readonly Controller? _observer;
    private readonly KeyHistory _history;
    private readonly HashSet<Group> _shutDown = [];
    private readonly HashSet<Client> _hindered = [];
    private readonly Dictionary<NodeHandle, Task> _lastOperations = [];

    // It rises whenever a fault begins or ends, and with each change.
    private int _disturbances;
    private int _newKeys;

    protected ShardSteps(ShardCluster cluster, char part)
        : base(cluster)
    {
        (Cluster, Has) = (cluster, (part is 'B' or 'C', part == 'C', part == 'D'));
        (cluster.Patience, cluster.LogLimit) = (null, new Dice(cluster.RandomFor(0)).OneOf(500, 1500, 4000));
        World.Tell($"a snapshot is due at {cluster.LogLimit} bytes");
        Groups = [.. Enumerable.Range(0, 3).Select(_ => cluster.AddGroup(cluster.DrawnGroupSize))];
        Controllers = [.. Enumerable.Range(0, Has.Rivals ? 3 : 1).Select(_ => cluster.AddController())];
        _observer = Has.Recovery ? cluster.AddController() : null;
        cluster.AddClients(3);
        (Servers, Clients) = ([.. Groups.SelectMany(group => group.Servers)], cluster.Clients);
        (_history, Changes) = (new(cluster, Has.Transactions), new(cluster));
        AllowFaults();

        var (client, controller) = (StepWord.OneOf(Clients), StepWord.OneOf(Controllers));
        var (group, shard) = (StepWord.Choice("GROUP", Groups, one => $"{one}"), StepWord.Number(0, Shards.Count - 1));
        GetStep = Steps.Define("{} gets {}", client, StepWord.Text, (one, key) => Begin(one, () => _history.GetAsync(one, key)));
        PutStep = Steps.Define("{} puts {}", client, PlannedPut.Word, (one, put) => Begin(one, () => PutAsync(one, put)));
        PutAllStep = Steps.Define("{} puts at one instant {}", client, StepWord.ListOf(PlannedPut.Word), PutAll);
        JoinStep = Steps.Define("{} lets {} join", controller, group, (one, joining) => Make(one, new Change.Join(joining)));
        LeaveStep = Steps.Define("{} lets {} leave", controller, group, (one, leaving) => Make(one, new Change.Leave(leaving)));
        MoveStep = Steps.Define(
            "{} moves shard {} to {}", controller, shard, group, (by, moved, to) => Make(by, new Change.Move(moved, to)));
        // A large trial repeats these two, to get many keys in one shard, or many configurations.
        FillStep = Steps.Define("{} puts a new key in shard {}", client, shard, (one, filled) => PutStep(one, new(NewKey(filled), "new")));
        MoveOnStep = Steps.Define("{} moves shard {} to the next group", controller, shard, MoveOn);
        ReplaceControllersStep = Steps.Passive.Define(
            "from now on, the operator starts a new controller after each change", () => Changes.ReplacesControllers = true);
        RecoverStep = Steps.Define("{} completes the change under way", controller, Recover);
        QueryStep = Steps.Define("an operator reads the configuration", Query);
        RestartStep = Steps.Define("restart {}", group, RestartServers);
        ShutDownStep = Steps.Define("shut down {} if it has left", group, ShutDown);
        // Only saved plans have this step.
        Steps.Define("shut down {}", group, ShutDownWithoutChanges);
        AwaitLeadersStep = Steps.Passive.Define("wait for the elections", () => Time.WaitUntil(Rules.Election.Limit, HaveElected));
        AwaitStep = Steps.Passive.Define(
            "wait up to {} for {}",
            StepWord.Time,
            StepWord.OneOf<NodeHandle>([.. Clients, .. Controllers]),
            (time, one) => Time.WaitUntil(time, () => !IsAtWork(one)));
        DefineStarts();
        NameSituations();
        DefineEndings();
    }

    protected ShardCluster Cluster { get; }

    protected (bool Recovery, bool Rivals, bool Transactions) Has { get; }

    protected IReadOnlyList<Group> Groups { get; }

    protected IReadOnlyList<Server> Servers { get; }

    protected IReadOnlyList<Client> Clients { get; }

    protected IReadOnlyList<Controller> Controllers { get; }

    protected ChangeHistory Changes { get; }

    protected Action<Client, string> GetStep { get; }

    protected Action<Client, PlannedPut> PutStep { get; }

    protected Action<Client, IReadOnlyList<PlannedPut>> PutAllStep { get; }

    protected Action<Controller, Group> JoinStep { get; }

    protected Action<Controller, Group> LeaveStep { get; }

    protected Action<Controller, int, Group> MoveStep { get; }

    protected Action<Client, int> FillStep { get; }

    protected Action<Controller, int> MoveOnStep { get; }

    protected Action ReplaceControllersStep { get; }

    protected Action<Controller> RecoverStep { get; }

    protected Action QueryStep { get; }

    protected Action<Group> RestartStep { get; }

    protected Action<Group> ShutDownStep { get; }

    protected Action AwaitLeadersStep { get; }

    protected Action<TimeSpan, NodeHandle> AwaitStep { get; }

    protected override async Task FinishAsync()
    {
        Repair();
        // The wrong answers so far explain more than a missing one.
        _history.Check();
        await Cluster.UntilAsync(
            Has.Rivals ? Rules.SlowChange : Rules.AfterFaults.WithHints("no-change"),
            $"the pending change{(Has.Rivals ? "s" : "")} after all faults",
            string.Join(", ", Controllers.Where(controller => !IsReady(controller))),
            () => Controllers.All(HasReturned));
        var last = Controllers[0];
        // A recovery may have to wait for elections, and then move all twelve shards.
        var recovery = Changes.NeedsRecovery ? Changes.RecoverAsync(last) : Changes.QueryAsync(last);
        await Cluster.ChangedAsync($"{last}", recovery, Rules.AfterFaults.WithHints("no-change"));
        if (Changes.Known.Groups.Count == 0)
            await Cluster.ChangedAsync($"{last}", MakeAsync(last, new Change.Join(Groups[0])));
        await WithinAsync("all clients", Operations);

        // Each clerk may still know another configuration.
        List<string> keys = [.. _history.Keys.DefaultIfEmpty(ShardCluster.Keys[0])];
        foreach (var client in Clients)
        {
            foreach (string key in keys)
                await WithinAsync($"{client} gets \"{key}\"", _history.GetAsync(client, key));
            if (client == Clients[0])
            {
                foreach (string[] some in keys.Chunk(Has.Transactions ? TransactionKeysMax : keys.Count))
                    await WithinAsync($"{client} puts a last value", PutLastAsync(client, some));
            }

            // It is enough if one client uses the many keys of a large trial.
            if (Cluster.Grace > TimeSpan.Zero)
                keys = [.. keys.Take(LastKeysMax)];
        }

        _history.Check();
    }

    protected bool IsAtWork(NodeHandle caller) => caller is { IsUp: true, Node.IsPaused: false } && !IsReady(caller);

    protected bool HaveElected() => Groups.All(group => group.Servers.Any(server => server.Leads)
        || _shutDown.Contains(group) || Faults.InForce.Any(fault => GroupOf(fault.Node) == group));

    protected Group? GroupOf(SimulatedNode node) => Groups.FirstOrDefault(group => group.Servers.Any(server => server.Node == node));

    private void AllowFaults()
    {
        const Harm Delays = Harm.Messages | Harm.Cut | Harm.Pause | Harm.Drift;
        Faults.Allow(Delays | Harm.Crash, Servers);
        Faults.Allow(Delays | (Has.Recovery ? Harm.Crash : Harm.None), Controllers);
        Faults.Allow(Delays | (Has.Transactions ? Harm.Crash | Harm.Jump : Harm.None), Clients);
        // Otherwise, a dead controller could still store its plan after the recovery, and work beside the next controller.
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

    // If each group has only its leader and nothing else happens, each request gets an answer at once.
    private async Task PutAsync(Client client, PlannedPut put)
    {
        int before = _disturbances;
        bool isCalm = !Has.Transactions && Servers.All(server => server.Leads) && !Faults.InForce.Any() && Changes.UnderWay == 0;
        if (await _history.PutAsync(client, put) == PutResult.Maybe && isCalm && _disturbances == before)
        {
            throw Rules.Maybe.Fail(World, $"{client} puts \"{put.Key}\" and is told Maybe, but each of its requests got an answer");
        }
    }

    private string NewKey(int shard) =>
        Enumerable.Range(0, int.MaxValue).Select(_ => $"n{++_newKeys}").First(key => Shards.Of(key) == shard);

    private void PutAll(Client client, IReadOnlyList<PlannedPut> puts)
    {
        if (Has.Transactions && puts.Count > 0)
            Begin(client, () => PutAllAsync(client, puts));
    }

    private Task<bool> PutAllAsync(Client client, IReadOnlyList<PlannedPut> puts)
    {
        _hindered.Remove(client);
        if (!Servers.All(server => server.Leads) || Faults.InForce.Any(fault => Hinders(fault.Harm, fault.Node, client)))
            _hindered.Add(client);
        return _history.PutAllAsync(client, puts.DistinctBy(put => put.Key), () => _hindered.Contains(client));
    }

    private bool Hinders(Harm harm, SimulatedNode node, Client client) =>
        node == client.Node ? harm != Harm.Lose : GroupOf(node) is not null;

    // A late request of a crashed client can still change a key, or lock it.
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

    private Task WithinAsync(string of, Task task) => Has.Transactions
        ? Cluster.WithinAsync(Rules.OldLocks, "access to the keys after the faults", of, task)
        : Cluster.FinishAsync(of, task);

    // ---- Operators -----------------------------------------------------------------------------------------------------------

    private void Begin(NodeHandle caller, Func<Task> operation) => Operate(caller, () =>
    {
        _lastOperations[caller] = operation();
        return _lastOperations[caller];
    });

    // If a wait for this takes too long, its report shows the caller's operation.
    private bool HasReturned(NodeHandle caller)
    {
        if (IsReady(caller))
            return true;
        World.NoteLate(_lastOperations.GetValueOrDefault(caller, Task.CompletedTask));
        return false;
    }

    private void Make(Controller controller, Change change) => Begin(controller, () => MakeAsync(controller, change));

    private Task MakeAsync(Controller controller, Change change)
    {
        _disturbances++;
        if (change is Change.Join && _shutDown.Remove(change.Group))
            change.Group.RestartAll();
        return Changes.MakeAsync(controller, change);
    }

    private void MoveOn(Controller controller, int shard)
    {
        if (Groups.Where(Changes.IsMember).OrderBy(group => group.Id <= Changes.Known.Owners[shard]).FirstOrDefault() is { } next)
            MoveStep(controller, shard, next);
    }

    private void Recover(Controller controller)
    {
        if (Has.Recovery)
            Begin(controller, () => Changes.RecoverAsync(controller));
    }

    private void Query()
    {
        if (_observer is not null)
            Begin(_observer, () => Changes.QueryAsync(_observer));
    }

    private void RestartServers(Group group)
    {
        foreach (var server in group.Servers)
            Faults.Crash(server.Node, TimeSpan.Zero);
    }

    private void ShutDownWithoutChanges(Group group)
    {
        if (Changes.UnderWay == 0 && Controllers.All(IsReady))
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

    private void DefineEndings()
    {
        var endings = new ShardEndings(Cluster, _history, Changes, Has.Transactions, change => MakeAsync(Controllers[0], change));
        Endings.Quiet(Odds.QuietEnding, QuietAsync);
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
        Scale.RepetitionsMax = Odds.RepetitionsMax;
        Scale.Allow(Dimensions.All, Odds.LargeTrial);

        async Task WorkAsync(TimeRule rule, string when, Client client)
        {
            _hindered.UnionWith(Clients);
            await CompleteChangesAsync(rule, when);
            await Cluster.UntilAsync(rule.WithHints("no-answer"), $"the pending operation {when}", $"{client}", () => HasReturned(client));
            await endings.GetAsync(rule.WithHints("no-answer"), $"a get {when}", client);
        }
    }

    // A change is complete when it returns. So the pending operations need neither a controller, nor a group that has left.
    private async Task QuietAsync()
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

    private async Task CompleteChangesAsync(TimeRule rule, string when)
    {
        var last = Controllers[0];
        _disturbances++;
        _history.Check();
        await Cluster.UntilAsync(rule, $"the pending changes {when}", "all controllers", () => Controllers.All(HasReturned));
        await Cluster.WithinAsync(
            rule, $"a last change {when}", $"{last}", Changes.NeedsRecovery ? Changes.RecoverAsync(last) : Changes.QueryAsync(last));
        if (Changes.Known.Groups.Count == 0)
            await Cluster.WithinAsync(rule, $"a last change {when}", $"{last}", MakeAsync(last, new Change.Join(Groups[0])));
    }

    // ---- Starts and situations -----------------------------------------------------------------------------------------------

    private void DefineStarts() => DefineStart("a shard moves, and clients use one of its keys", () =>
    {
        var (operating, key, other) = (Controllers[0], ShardCluster.Keys[0], ShardCluster.Keys[^1]);
        AwaitLeadersStep();
        foreach (var group in Groups.Take(2))
        {
            JoinStep(operating, group);
            AwaitStep(Rules.Change.Limit, operating);
        }

        PutStep(Clients[0], new(key, "a"));
        MoveStep(operating, Shards.Of(key), Groups[1]);
        PutAllStep(Clients[1], [new(key, "b"), new(other, "b")]);
        PutStep(Clients[0], new(key, "c"));
        GetStep(Clients[2], key);
        Time.Wait(1.Seconds());
    });

    private void NameSituations()
    {
        Sometimes("a client asks a group during a change", point => Changes.UnderWay > 0 && IsCall(point, Clients));
        Sometimes("a client asks a group that has left", point => IsCall(point, Clients)
            && GroupOf(point!.Node) is { } group && Changes.IsOutside(group));
        Sometimes("a put returns Maybe", point => point is null && _history.Operations.Any(
            operation => operation is { Claims: KeyOperation.Claim.Either } && operation.IsAnswered));
        if (Has.Recovery)
            Sometimes("a controller repeats the orders of a crashed one", point => Changes.NeedsRecovery && IsCall(point, Controllers));
        if (Has.Rivals)
            Sometimes("three changes are under way", _ => Changes.UnderWay >= 3);
        if (!Has.Transactions)
            return;
        Sometimes("a shard moves while a transaction's client is paused", point => IsCall(point, Controllers) && Stalled().Any());
        Sometimes("a client uses a key of a transaction whose client is paused", point => point is null && Stalled().Any(stalled =>
            _history.Operations.Any(other =>
                other.Called > stalled.Called && other.IsAnswered && stalled.Uses(other.Puts[0].Key))));

        IEnumerable<KeyOperation> Stalled() => _history.Operations.Where(
            operation => operation is { IsTransaction: true, Client.Node.IsPaused: true } && operation.Returned == TimeSpan.MaxValue);
    }

    private bool IsCall(SearchPoint? point, IEnumerable<NodeHandle> callers) =>
        point?.Message is { IsReply: false } message && message.To != Cluster.Store && callers.Any(caller => caller.Node == message.From);
}
