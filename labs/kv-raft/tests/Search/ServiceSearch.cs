namespace Labs.KvRaftLab.Tests;

/// <summary>The search (randomized test) of the key/value service: clients get and put keys, each one operation at a time, while
/// <see cref="GroupSearch"/> injects faults.</summary>
/// <remarks>
/// <para>A clerk, the submission's client library, must resend a request without knowing whether it was executed. So this class adds faults
/// aimed at the clerks' messages. Each result is checked when it returns, and the whole history is checked for linearizability at the
/// end.</para>
/// <para>The methods named <c>Draw…</c> choose steps at random, and don't run when a recorded plan is replayed. So they must act only
/// through steps, such as those of <c>_clientSteps</c>, <c>Faults</c> and <c>Messages</c>.</para>
/// </remarks>
internal sealed class ServiceSearch : GroupSearch
{
    // Keeps the history small enough for the linearizability check. Operations that Scale repeats to make a trial large don't count,
    // because they don't overlap.
    private const int OperationsMax = 45;

    // The longest one-way delay in the final check over slow links. An operation takes four hops (client, leader, follower and back), which
    // together must be faster than any sensible timeout of a clerk.
    private static readonly TimeSpan BadLinkDelay = 80.Milliseconds();

    // Most operations return in this time, even after a change of leader. It is only how long a plan waits, and exceeding it is no failure.
    private static readonly TimeSpan AnswerWait = 6.Seconds();

    private readonly KvCluster _cluster;
    private readonly VersionedSteps<GetReply, PutResult> _clientSteps;

    // The clients that do the random work of the current round.
    private IReadOnlyList<KvClient> _activeClients = [];

    private int _pendingCount;
    private int _operationsDrawn;
    private int _messageFaultPercent;

    public ServiceSearch(KvCluster cluster)
        : base(cluster)
    {
        // While faults are injected, operations have no time limit.
        (_cluster, cluster.Patience) = (cluster, null);
        _clientSteps = new(Steps, Faults, Dice, cluster.History, cluster.Clients,
            (client, run) => Operate(client, () => RunCountedAsync(run)));
        DefineStarts(cluster.Clients[0], cluster.Clients[1]);
        NameSituations();
        // Endings.Quiet is not needed, because FinishAsync already begins no operation until the pending ones have returned.
        Endings.OverBadLinks(
            Odds.BadLinks, [.. Servers.Select(server => server.Node)], BadLinkDelay, _ => DemandAnswersAsync(Rules.BadLinks));
        Endings.HealthyAgain(Odds.HealthyAgain, new ServiceLimits(cluster).CheckAsync);
        Scale.Allow(Dimensions.All, Odds.LargeTrial);
    }

    protected override bool IsAllAnswered => _pendingCount == 0;

    // The key of the latest operation. The history is never empty, because starting the clients puts a key.
    private string LastKey => _cluster.History.Operations[^1].Key;

    protected override void DrawStyle()
    {
        base.DrawStyle();
        _clientSteps.DrawStyle();
        _activeClients = Dice.Chance(Odds.AllClientsWork) ? _cluster.Clients : Dice.SomeOf(_cluster.Clients);
        _messageFaultPercent = Dice.Pick(Odds.ClientMessageFaults);
    }

    // Called just before each message arrives, among other moments. Most messages are Raft's, so random faults would seldom hit a clerk's
    // request or its reply. These get an extra chance to be lost, delayed, or overtaken by the reply to a duplicate.
    protected override void DrawAt(SearchPoint point)
    {
        if (point is not { IsIdle: false, Message: { } message } || !IsClient(message.Caller) || !Dice.Chance(_messageFaultPercent))
        {
            base.DrawAt(point);
            return;
        }

        var heldEarlier = Messages.Held.Where(held => held.Caller == message.Caller).ToList();
        if (Dice.Chance(message.IsReply ? Odds.LoseReply : Odds.LoseRequest))
            Messages.Lose();
        else if (message.IsReply && Dice.Chance(Odds.ReplyToCopy))
            RandomFaults.ReplyToCopy(message);
        else
            Messages.Hold(Dice.OneOf(SearchFaults.Forever, Dice.Between(1, Odds.HoldMillisecondsMax).Milliseconds()));
        if (heldEarlier.Count > 0 && Dice.Chance(Odds.DeliverLateMessage))
            Messages.Deliver(Dice.Pick(heldEarlier));
    }

    protected override void DrawWork()
    {
        if (PickReadyClient(_activeClients) is { } client)
            _clientSteps.Draw(client);
    }

    protected override void DrawGrowth(Server leader) => _clientSteps.Put(_cluster.Clients[^1], "many", "x");

    protected override void DrawChange()
    {
        if (PickReadyClient(_cluster.Clients) is { } client)
            _clientSteps.Put(client, LastKey, $"change {_cluster.History.Operations.Count}");
    }

    protected override void DrawQuestion()
    {
        if (PickReadyClient(_cluster.Clients) is not { } client)
            return;
        if (Dice.Chance(Odds.QuestionIsGet))
            _clientSteps.Get(client, LastKey);
        else
            _clientSteps.Draw(client, LastKey);
    }

    protected override async Task FinishAsync()
    {
        EndFaults();
        // If the plan's last partition left a majority, restore that partition: the pending operations must return without the minority.
        if (!IsAllAnswered && Connected.Count >= _cluster.Majority && Connected.Count < Servers.Count)
        {
            _cluster.ConnectOnly(Connected);
            await _cluster.WithinAsync(
                Rules.WithoutMinority, "the pending operations while only a minority is cut off", "all clients", Operations);
            _cluster.EndFaults();
        }

        await _cluster.ReturnAsync("all clients", Operations);
        // Skip the restart if ServiceLimits runs next, because it would clear the lasting damage that those checks look for.
        if (!Endings.ChecksHealth)
        {
            // Everything that clients were told must survive a crash of all servers.
            _cluster.CrashAll();
            _cluster.RestartAll();
        }

        _cluster.PatienceRule = Rules.AfterFaults;
        await _clientSteps.ReadAllAsync(_cluster.Clients[0]);
        _cluster.History.Check(SequentialModel.VersionedKv);
    }

    protected override Task WorksWithAsync(IReadOnlyList<Server> majority) => DemandAnswersAsync(Rules.WithoutMinority);

    // Sometimes stages a very late resend, to catch a server that forgets which puts it has executed. The reply to a put is lost, and its
    // client is paused while many other puts are executed or a long time passes. Then the client wakes up and resends the put.
    protected override void DrawOpening()
    {
        bool isLarge = Scale.Drawn is Dimensions.Repetitions or Dimensions.Durations;
        if (!Dice.Chance(isLarge ? Odds.LateResendInLargeTrial : Odds.LateResend) || Leaders is not [var leader])
            return;
        var (sleeper, other) = (_cluster.Clients[0], _cluster.Clients[1]);
        // Let the clerk find the leader first. Otherwise it would be paused before its put got there.
        _clientSteps.Get(sleeper, "resent");
        WaitForAnswersUpTo(AnswerWait);
        Faults.CutLink(leader.Node, sleeper.Node, SearchFaults.Forever);
        _clientSteps.Put(sleeper, "resent", "once");
        Faults.Pause(sleeper.Node, SearchFaults.Forever);
        _clientSteps.Put(other, "other", "x");
        // Each branch either repeats the put above many times, or lets a long time pass.
        if (isLarge)
            Scale.DrawNow();
        else if (Dice.Chance(Odds.SleepBeforeResend))
            Scale.DrawSleep(World.Nodes, Odds.SleepSecondsBeforeResendMax.Seconds());
        else
            Scale.DrawRepetitions(Odds.PutsBeforeResendMax);
        // The cut link belongs to the leader, so recovering the leader repairs it.
        Faults.Recover(leader.Node);
        Faults.Recover(sleeper.Node);
    }

    // Demands progress while a final check keeps its fault in force: the pending operations must return, and then a new get.
    private async Task DemandAnswersAsync(TimeRule rule)
    {
        EndSlowLinks();
        await _cluster.WithinAsync(rule, "the pending operations while a fault stays", "all clients", Operations);
        await _cluster.WithinAsync(rule, "a get while a fault stays", "one client", _cluster.Clients[0].GetAsync(LastKey));
    }

    // Picks a client that can begin an operation, and counts that operation. Returns null if no client is ready, or if OperationsMax is
    // used up.
    private KvClient? PickReadyClient(IReadOnlyList<KvClient> among) =>
        among.Where(IsReady).ToList() is { Count: > 0 } ready && _operationsDrawn++ < OperationsMax ? Dice.Pick(ready) : null;

    private bool IsClient(SimulatedNode node) => _cluster.Clients.Any(client => client.Node == node);

    private async Task RunCountedAsync(Func<Task> run)
    {
        _pendingCount++;
        try
        {
            await run();
        }
        finally
        {
            _pendingCount--;
        }
    }

    // The fixed situation from which an exhaustive search starts. The leader is cut off from the other servers, one client overwrites a
    // key, and then another client, whose clerk still remembers the old leader, gets that key.
    private void DefineStarts(KvClient one, KvClient other) => DefineStart("a client still asks the old leader after a put", () =>
    {
        _clientSteps.Put(one, "k", "old");
        Connect(_cluster.Except(Leaders));
        _clientSteps.Put(one, "k", "new");
        WaitForAnswersUpTo(AnswerWait);
        _clientSteps.Get(other, "k");
        WaitForAnswersUpTo(AnswerWait);
    });

    // Coverage goals: situations that some trials should reach.
    private void NameSituations()
    {
        Sometimes("a put returns Maybe", _ => Puts().Any(put => put is { Returned: not null, Result: OperationResult.Maybe }));
        Sometimes("a client crashes during a put", _ => Puts().Any(put => put is { Returned: null, Client.IsUp: false }));
        Sometimes("two clients put the same value with the same version at the same time", _ => Puts().Where(put => put.Returned is null)
            .GroupBy(put => (put.Key, put.Value, put.Version)).Any(equal => equal.DistinctBy(put => put.Client).Count() > 1));
        Sometimes("a client asks a leader whose successor has executed more", point => point?.Message is { IsReply: false } message
            && IsClient(message.From)
            && Leaders is [var old, .., var newest] && old.Node == message.To && old.LastApplied < newest.LastApplied);

        IEnumerable<ClientOperation> Puts() => _cluster.History.Operations.Where(operation => operation.Kind == OperationKind.Put);
    }
}
