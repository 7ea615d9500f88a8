namespace Labs.KvRaftLab.Tests;

/// <summary>The search (randomized test) of the key/value service: clients get and put keys, each one operation at a time, while
/// <see cref="GroupSearch"/> injects faults.</summary>
/// <remarks>
/// <para>A clerk, the submission's client library, must resend a request without knowing whether it was executed. So this class adds faults
/// aimed at the clerks' messages. Each result is checked when it returns, and the whole history is checked for linearizability at the
/// end.</para>
/// <para>The base class calls the <c>Draw…</c> methods to choose random <i>steps</i>, in a few rounds, and <see cref="FinishAsync"/> after
/// the last step. The steps are recorded as the trial's <i>plan</i>. A replay of a plan runs only its steps, so the <c>Draw…</c> methods
/// must act only through steps, such as those of <c>_clientSteps</c>, <c>Faults</c> and <c>Messages</c>. <c>Dice</c> makes the random
/// choices, and <see cref="Odds"/> has their percentages.</para>
/// </remarks>
internal sealed class ServiceSearch : GroupSearch
{
    // Caps the random operations of a trial, to keep the history small enough for the linearizability check. A large trial may repeat an
    // operation far more often, but those repetitions don't overlap, so they don't count.
    private const int OperationsMax = 45;

    // The longest one-way delay in the final check over slow links. An operation takes four hops (client, leader, follower and back), which
    // together must be faster than any sensible timeout of a clerk.
    private static readonly TimeSpan BadLinkDelay = 80.Milliseconds();

    // Most operations return in this time, even after a change of leader. It is only how long a plan waits, and exceeding it is no failure.
    private static readonly TimeSpan AnswerWait = 6.Seconds();

    private readonly KvCluster _cluster;

    // The steps that begin a get or a put, without waiting for its result. Its Put names the newest version that any client knows, but its
    // Draw may choose a wrong version on purpose.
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
        DefineCoverageGoals();
        // Some trials get an extra check. OverBadLinks runs before FinishAsync, while one server's links stay slow or lossy. HealthyAgain
        // runs after FinishAsync, and checks the limits on time and work that hold without faults.
        Endings.OverBadLinks(
            Odds.BadLinksPercent, [.. Servers.Select(server => server.Node)], BadLinkDelay, _ => DemandAnswersAsync(Rules.BadLinks));
        Endings.HealthyAgain(Odds.HealthyAgain, new ServiceLimits(cluster).CheckAsync);
        // Turns a few trials into large stress tests. This call must come last in the constructor.
        Scale.Allow(Dimensions.All, Odds.LargeTrialPercent);
    }

    protected override bool IsAllAnswered => _pendingCount == 0;

    // The key of the latest operation. The history is never empty, because starting the clients puts a key.
    private string LastKey => _cluster.History.Operations[^1].Key;

    // Runs at the start of each round, to pick its mix of operations, its clients, and its rate of faults.
    protected override void DrawStyle()
    {
        base.DrawStyle();
        _clientSteps.DrawStyle();
        _activeClients = Dice.Chance(Odds.AllClientsWorkPercent) ? _cluster.Clients : Dice.SomeOf(_cluster.Clients);
        _messageFaultPercent = Dice.Pick(Odds.ClientFaultPercents);
    }

    // Runs just before a message (point.Message) arrives, and just after a node has sent or saved something. Most messages are Raft's, so
    // the base class's random faults would seldom hit a clerk's request or its reply. Here, those messages get an extra chance to be lost,
    // delayed, or overtaken by the reply to a duplicate.
    protected override void DrawAt(SearchPoint point)
    {
        // An idle message only repeats an earlier one.
        if (point is not { IsIdle: false, Message: { } message } || !IsClient(message.Caller) || !Dice.Chance(_messageFaultPercent))
        {
            base.DrawAt(point);
            return;
        }

        var heldEarlier = Messages.Held.Where(held => held.Caller == message.Caller).ToList();
        if (Dice.Chance(message.IsReply ? Odds.LoseReplyPercent : Odds.LoseRequestPercent))
            Messages.Lose();
        else if (message.IsReply && Dice.Chance(Odds.ReplyToCopyPercent))
            RandomFaults.ReplyToCopy(message);
        else
            Messages.Hold(Dice.OneOf(SearchFaults.Forever, Dice.Between(1, Odds.HoldMillisecondsMax).Milliseconds()));
        if (heldEarlier.Count > 0 && Dice.Chance(Odds.DeliverHeldPercent))
            Messages.Deliver(Dice.Pick(heldEarlier));
    }

    protected override void DrawWork()
    {
        if (PickReadyClient(_activeClients) is { } client)
            _clientSteps.Draw(client);
    }

    // The base class repeats this step with new keys and values, to get a long log. The clerk finds the leader by itself.
    protected override void DrawLogFiller(Server leader) => _clientSteps.Put(_cluster.Clients[^1], "many", "x");

    // After cutting off a leader, the base class may call DrawWrite and then DrawStaleProbe, to provoke a stale answer about the same key.
    protected override void DrawWrite()
    {
        if (PickReadyClient(_cluster.Clients) is { } client)
            _clientSteps.Put(client, LastKey, $"change {_cluster.History.Operations.Count}");
    }

    protected override void DrawStaleProbe()
    {
        if (PickReadyClient(_cluster.Clients) is not { } client)
            return;
        if (Dice.Chance(Odds.StaleProbeIsGetPercent))
            _clientSteps.Get(client, LastKey);
        else
            _clientSteps.Draw(client, LastKey);
    }

    protected override async Task FinishAsync()
    {
        EndFaults();
        // EndFaults doesn't reset LastConnected, which still lists one side of the plan's last partition. If that side is a majority,
        // restore the partition: the pending operations (the inherited task Operations) must return without the minority.
        if (!IsAllAnswered && LastConnected.Count >= _cluster.Majority && LastConnected.Count < Servers.Count)
        {
            _cluster.ConnectOnly(LastConnected);
            await _cluster.WithinAsync(
                Rules.WithoutMinority, "the pending operations while only a minority is cut off", "all clients", Operations);
            // The search's own faults have already ended, so only the cluster's new partition is left to heal.
            _cluster.EndFaults();
        }

        // Fails the trial unless all pending operations return in time.
        await _cluster.ReturnAsync("all clients", Operations);
        // If the HealthyAgain check follows, skip the restart, which would clear the lasting damage that the check looks for.
        if (!Endings.ChecksHealth)
        {
            // Everything that clients were told must survive a crash of all servers.
            _cluster.CrashAll();
            _cluster.RestartAll();
        }

        // Get every key once more, each within a time limit, so that a lost put shows in the history.
        _cluster.PatienceRule = Rules.AfterFaults;
        await _clientSteps.ReadAllAsync(_cluster.Clients[0]);
        _cluster.History.Check(SequentialModel.VersionedKv);
    }

    // Runs before FinishAsync in some trials, while the other servers stay down, paused or cut off.
    protected override Task DemandProgressAsync(IReadOnlyList<Server> majority) => DemandAnswersAsync(Rules.WithoutMinority);

    // Runs before the first round, and sometimes stages a very late resend, to catch a server that forgets which puts it has executed. The
    // reply to a put is lost, and its client is paused while many other puts are executed or a long time passes. Then the client wakes up
    // and resends the put.
    protected override void DrawOpening()
    {
        // Drawn says in which way, if any, this trial was chosen to be large.
        bool isLarge = Scale.Drawn is Dimensions.Repetitions or Dimensions.Durations;
        if (!Dice.Chance(isLarge ? Odds.LargeLateResendPercent : Odds.LateResendPercent) || Leaders is not [var leader])
            return;
        var (sleeper, other) = (_cluster.Clients[0], _cluster.Clients[1]);
        // Let the clerk find the leader first. Otherwise the client would be paused before its put reached the leader.
        _clientSteps.Get(sleeper, "resent");
        WaitForAnswersUpTo(AnswerWait);
        Faults.CutLink(leader.Node, sleeper.Node, SearchFaults.Forever);
        _clientSteps.Put(sleeper, "resent", "once");
        Faults.Pause(sleeper.Node, SearchFaults.Forever);
        _clientSteps.Put(other, "other", "x");
        // Scale repeats the latest step, so the put above must stay directly before these calls. DrawNow either repeats the latest steps or
        // lets a long time pass, depending on Drawn.
        if (isLarge)
            Scale.DrawNow();
        else if (Dice.Chance(Odds.SleepBeforeResendPercent))
            Scale.DrawSleep(World.Nodes, Odds.SleepSecondsBeforeResendMax.Seconds());
        else
            Scale.DrawRepetitions(Odds.PutsBeforeResendMax);
        // A cut is owned by the first node that CutLink names. So recovering the leader repairs the link, and the next call ends the pause.
        Faults.Recover(leader.Node);
        Faults.Recover(sleeper.Node);
    }

    // Demands progress while an extra check keeps its own fault in force: the pending operations must return, and then a new get. Links
    // that the plan has slowed down are not part of that fault, so they become fast first.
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

    // Besides random trials, an exhaustive search can replay this fixed situation many times, with different faults. The leader is cut off
    // from the other servers, one client overwrites a key, and then another client, whose clerk still remembers the old leader, gets that
    // key.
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
    private void DefineCoverageGoals()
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
