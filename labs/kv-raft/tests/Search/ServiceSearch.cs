namespace Labs.KvRaftLab.Tests;

/// <summary>A randomized test of the replicated key/value service: clients get and put keys while servers and messages fail, and all
/// answers must be consistent with a single copy of the data.</summary>
/// <remarks>
/// <para>The base class attacks the servers. This class adds the clients' work, and attacks the <i>clerk</i>, the student's client library.
/// For example, it loses the reply to a put, so that the clerk must resend the put without knowing whether it was executed.</para>
/// <para>To <i>draw</i> is to choose an action at random and run it. The base class runs a trial in this order:</para>
/// <list type="number">
/// <item><see cref="DrawOpening"/> may stage one hand-written race.</item>
/// <item>A few rounds follow. Each calls <see cref="DrawStyle"/>, and then mixes <see cref="DrawWork"/> with faults and waits. Meanwhile,
/// <see cref="DrawAt"/> can interfere with single messages.</item>
/// <item>In some trials, <see cref="DemandAnswersAsync"/> demands progress although one fault stays.</item>
/// <item><see cref="FinishAsync"/> ends all faults, and checks the history. Some trials then check <see cref="ServiceLimits"/>.</item>
/// </list>
/// <para>Each action is recorded as a <i>step</i>, so that a failure can be replayed. A replay skips the <c>Draw…</c> methods. So they must
/// not change the cluster directly, but only through calls that record steps, as those of <c>_clientSteps</c>, <c>Faults</c>,
/// <c>RandomFaults</c>, <c>Messages</c> and <c>Scale</c> do. Adding or reordering a use of <c>Dice</c> changes the trial that a seed
/// gives.</para>
/// </remarks>
internal sealed class ServiceSearch : GroupSearch
{
    // Caps the random operations of a trial, because the linearizability check is expensive for many overlapping operations. A stress test
    // may repeat one operation far more often, but the repetitions run one after the other, so they are cheap to check.
    private const int OperationsMax = 45;

    // The longest one-way delay in the final check over slow links. An operation takes four hops (client, leader, follower and back), which
    // together must be faster than any sensible timeout of a clerk.
    private static readonly TimeSpan BadLinkDelay = 80.Milliseconds();

    // Most operations return in this time, even after a change of leader. It is only how long a plan waits, and exceeding it is no failure.
    private static readonly TimeSpan AnswerWait = 6.Seconds();

    private readonly KvCluster _cluster;

    // The steps that begin a get or a put, without waiting for the result. Put() names the newest version that any client has seen. Draw()
    // begins a random operation, which may name a wrong version on purpose.
    private readonly VersionedSteps<GetReply, PutResult> _clientSteps;

    // The clients that do the random work of the current round.
    private IReadOnlyList<KvClient> _activeClients = [];

    private int _pendingCount;
    private int _operationsDrawn;
    private int _messageFaultPercent;

    public ServiceSearch(KvCluster cluster)
        : base(cluster)
    {
        // Patience is the time limit of each operation. Faults may prevent all progress, so there is no limit until FinishAsync sets one.
        (_cluster, cluster.Patience) = (cluster, null);
        // Operate runs an operation in the background, unless its client is down, paused or busy with another operation.
        _clientSteps = new(Steps, Faults, Dice, cluster.History, cluster.Clients,
            (client, run) => Operate(client, () => RunCountedAsync(run)));
        DefineStaleRead(cluster.Clients[0], cluster.Clients[1]);
        DefineCoverageGoals();
        // Enable two optional checks. The first demands answers while one server's links stay slow or lossy. The second, at the very end,
        // demands that the service is as fast and frugal as before the faults.
        Endings.OverBadLinks(
            Odds.BadLinksPercent, [.. Servers.Select(server => server.Node)], BadLinkDelay, _ => DemandAnswersAsync(Rules.BadLinks));
        Endings.HealthyAgain(Odds.HealthyAgain, new ServiceLimits(cluster).CheckAsync);
        // Make a few trials large, that is, stress tests. Keep this call last: it defines steps from the search's setup as it is now.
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
        // Handle a random share of the new messages of clerks' calls, and leave all other points to the base class. "Idle" marks a repeat,
        // such as a heartbeat.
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
        // 1. End the faults that steps have injected, and reset the cluster's network and clocks.
        EndFaults();
        // 2. If operations are still pending, check that a majority alone can finish them. Reuse the last partition of the random phase for
        //    this: LastConnected remembers its connected side even after EndFaults.
        if (!IsAllAnswered && LastConnected.Count >= _cluster.Majority && LastConnected.Count < Servers.Count)
        {
            _cluster.ConnectOnly(LastConnected);
            await _cluster.WithinAsync(
                Rules.WithoutMinority, "the pending operations while only a minority is cut off", "all clients", Operations);
            // This partition was made directly on the cluster, not by a step, so resetting the cluster is enough to heal it.
            _cluster.EndFaults();
        }

        // 3. With all servers connected, every pending operation must return in time.
        await _cluster.ReturnAsync("all clients", Operations);
        // 4. Everything that clients were told must survive a crash of all servers. But skip the crash if the check of ServiceLimits
        //    follows, because a restart would clear the lasting damage that this check looks for.
        if (!Endings.ChecksHealth)
        {
            _cluster.CrashAll();
            _cluster.RestartAll();
        }

        // 5. Get every key once more, so that a lost put shows in the history. PatienceRule sets Patience to the time limit of a rule.
        _cluster.PatienceRule = Rules.AfterFaults;
        await _clientSteps.ReadAllAsync(_cluster.Clients[0]);
        _cluster.History.Check(SequentialModel.VersionedKv);
    }

    // Runs before FinishAsync in some trials, while the other servers stay down, paused or cut off.
    protected override Task DemandProgressAsync(IReadOnlyList<Server> majority) => DemandAnswersAsync(Rules.WithoutMinority);

    // Sometimes stages a very late resend, to catch a server that forgets which puts it has executed. It needs exactly one leader.
    protected override void DrawOpening()
    {
        // Whether this trial was chosen as a stress test with many repetitions, or with a long wait.
        bool isLarge = Scale.Drawn is Dimensions.Repetitions or Dimensions.Durations;
        if (!Dice.Chance(isLarge ? Odds.LargeLateResendPercent : Odds.LateResendPercent) || Leaders is not [var leader])
            return;
        var (sleeper, other) = (_cluster.Clients[0], _cluster.Clients[1]);
        // 1. A completed get teaches the sleeper's clerk who leads, so that the first request of its put goes to the leader.
        _clientSteps.Get(sleeper, "resent");
        WaitForAnswersUpTo(AnswerWait);
        // 2. Cut only the direction from the leader to the sleeper, so that the put is executed but its reply is lost. Put() sends the
        //    request before it returns, so the pause stops only the resend.
        Faults.CutLink(leader.Node, sleeper.Node, SearchFaults.Forever);
        _clientSteps.Put(sleeper, "resent", "once");
        Faults.Pause(sleeper.Node, SearchFaults.Forever);
        // 3. Give the server a reason to forget that put: many other puts, or a long wait. Scale makes many puts by repeating the preceding
        //    step, so this put must stay directly before it. In a large trial, DrawNow repeats or waits, depending on Scale.Drawn.
        _clientSteps.Put(other, "other", "x");
        if (isLarge)
            Scale.DrawNow();
        else if (Dice.Chance(Odds.SleepBeforeResendPercent))
            Scale.DrawSleep(World.Nodes, Odds.SleepSecondsBeforeResendMax.Seconds());
        else
            Scale.DrawRepetitions(Odds.PutsBeforeResendMax);
        // 4. Repair the link, which counts as a fault of its sender, the leader. Then wake the sleeper, whose clerk resends the put.
        Faults.Recover(leader.Node);
        Faults.Recover(sleeper.Node);
    }

    // Demands progress while one fault stays: the pending operations must return, and then a new get. Links that earlier steps have slowed
    // down are not part of that fault, so they become fast first.
    private async Task DemandAnswersAsync(TimeRule rule)
    {
        EndSlowLinks();
        await _cluster.WithinAsync(rule, "the pending operations while a fault stays", "all clients", Operations);
        await _cluster.WithinAsync(rule, "a get while a fault stays", "one client", _cluster.Clients[0].GetAsync(LastKey));
    }

    // Picks a client that is up, not paused and not busy, and counts its coming operation. Returns null if there is no such client, or if
    // OperationsMax is used up.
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

    // A separate mode, the exhaustive search, replays this fixed situation many times, with different faults. The leader is cut off from
    // the other servers, and one client overwrites a key. Then another client, whose clerk still remembers the old leader, gets that key.
    private void DefineStaleRead(KvClient one, KvClient other) => DefineStart("a client still asks the old leader after a put", () =>
    {
        _clientSteps.Put(one, "k", "old");
        Connect(_cluster.Except(Leaders)); // Partitions the other servers from the leader, and waits for their election.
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
        // Leaders lists the servers that believe that they lead, from the oldest term to the newest.
        Sometimes("a client asks a leader whose successor has executed more", point => point?.Message is { IsReply: false } message
            && IsClient(message.From)
            && Leaders is [var old, .., var newest] && old.Node == message.To && old.LastApplied < newest.LastApplied);

        IEnumerable<ClientOperation> Puts() => _cluster.History.Operations.Where(operation => operation.Kind == OperationKind.Put);
    }
}
