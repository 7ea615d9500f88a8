namespace Labs.KvRaftLab.Tests;

/// <summary>The search of the key/value service: clients get and put keys, each one operation at a time.</summary>
internal sealed class ServiceSearch : GroupSearch
{
    // This keeps the history small enough for the check at the end. Repeated operations don't count, because they don't overlap.
    private const int OperationsMax = 45;

    // Four of these make an operation, which must be faster than any sensible timeout of a clerk.
    private static readonly TimeSpan BadLinkDelay = 80.Milliseconds();

    // Most operations return in this time, even after a change of the leader. It is a part of the plans, and no limit.
    private static readonly TimeSpan AnswerWait = 6.Seconds();

    private readonly KvCluster _cluster;
    private readonly VersionedSteps<GetReply, PutResult> _clerks;
    private IReadOnlyList<KvClient> _active = [];
    private int _underWay;
    private int _drawn;
    private int _messageFaultPercent;

    public ServiceSearch(KvCluster cluster)
        : base(cluster)
    {
        (_cluster, cluster.Patience) = (cluster, null);
        _clerks = new(Steps, Faults, Dice, cluster.History, cluster.Clients, (client, run) => Operate(client, () => CountAsync(run)));
        DefineStarts(cluster.Clients[0], cluster.Clients[1]);
        NameSituations();
        // The usual ending is the quiet one: it begins no operation until the pending ones have returned.
        Endings.OverBadLinks(Odds.BadLinks, [.. Servers.Select(server => server.Node)], BadLinkDelay, _ => AnswersAsync(Rules.BadLinks));
        Endings.HealthyAgain(Odds.HealthyAgain, new ServiceLimits(cluster).CheckAsync);
        Scale.Allow(Dimensions.All, Odds.LargeTrial);
    }

    protected override bool IsAllAnswered => _underWay == 0;

    private string LastKey => _cluster.History.Operations[^1].Key;

    protected override void DrawStyle()
    {
        base.DrawStyle();
        _clerks.DrawStyle();
        _active = Dice.Chance(Odds.AllClientsWork) ? _cluster.Clients : Dice.SomeOf(_cluster.Clients);
        _messageFaultPercent = Dice.Pick(Odds.ClientMessageFaults);
    }

    // Most messages are Raft's, so those of the clerks get more faults.
    protected override void DrawAt(SearchPoint point)
    {
        if (point is not { IsIdle: false, Message: { } message } || !IsClient(message.Caller) || !Dice.Chance(_messageFaultPercent))
        {
            base.DrawAt(point);
            return;
        }

        var late = Messages.Held.Where(held => held.Caller == message.Caller).ToList();
        if (Dice.Chance(message.IsReply ? Odds.LoseReply : Odds.LoseRequest))
            Messages.Lose();
        else if (message.IsReply && Dice.Chance(Odds.ReplyToCopy))
            RandomFaults.ReplyToCopy(message);
        else
            Messages.Hold(Dice.OneOf(SearchFaults.Forever, Dice.Between(1, Odds.HoldMillisecondsMax).Milliseconds()));
        if (late.Count > 0 && Dice.Chance(Odds.DeliverLateMessage))
            Messages.Deliver(Dice.Pick(late));
    }

    protected override void DrawWork()
    {
        if (ReadyClient(_active) is { } client)
            _clerks.Draw(client);
    }

    protected override void DrawGrowth(Server leader) => _clerks.Put(_cluster.Clients[^1], "many", "x");

    protected override void DrawChange()
    {
        if (ReadyClient(_cluster.Clients) is { } client)
            _clerks.Put(client, LastKey, $"change {_cluster.History.Operations.Count}");
    }

    protected override void DrawQuestion()
    {
        if (ReadyClient(_cluster.Clients) is not { } client)
            return;
        if (Dice.Chance(Odds.QuestionIsGet))
            _clerks.Get(client, LastKey);
        else
            _clerks.Draw(client, LastKey);
    }

    protected override async Task FinishAsync()
    {
        EndFaults();
        if (!IsAllAnswered && Connected.Count >= _cluster.Majority && Connected.Count < Servers.Count)
        {
            _cluster.ConnectOnly(Connected);
            await _cluster.WithinAsync(
                Rules.WithoutMinority, "the pending operations while only a minority is cut off", "all clients", Operations);
            _cluster.EndFaults();
        }

        await _cluster.ReturnAsync("all clients", Operations);
        if (!Endings.ChecksHealth)
        {
            // What the clients were told must be on the disks.
            _cluster.CrashAll();
            _cluster.RestartAll();
        }

        _cluster.PatienceRule = Rules.AfterFaults;
        await _clerks.ReadAllAsync(_cluster.Clients[0]);
        _cluster.History.Check(SequentialModel.VersionedKv);
    }

    protected override Task WorksWithAsync(IReadOnlyList<Server> majority) => AnswersAsync(Rules.WithoutMinority);

    // The reply to a put is lost, and its client sleeps while many other clients work, or a long time passes.
    protected override void DrawOpening()
    {
        bool isLarge = Scale.Drawn is Dimensions.Repetitions or Dimensions.Durations;
        if (!Dice.Chance(isLarge ? Odds.LateResendInLargeTrial : Odds.LateResend) || Leaders is not [var leader])
            return;
        var (sleeper, other) = (_cluster.Clients[0], _cluster.Clients[1]);
        // A clerk that still looks for the leader would fall asleep before its put arrives.
        _clerks.Get(sleeper, "resent");
        WaitForAnswersUpTo(AnswerWait);
        Faults.CutLink(leader.Node, sleeper.Node, SearchFaults.Forever);
        _clerks.Put(sleeper, "resent", "once");
        Faults.Pause(sleeper.Node, SearchFaults.Forever);
        _clerks.Put(other, "other", "x");
        if (isLarge)
            Scale.DrawNow();
        else if (Dice.Chance(Odds.SleepBeforeResend))
            Scale.DrawSleep(World.Nodes, Odds.SleepSecondsBeforeResendMax.Seconds());
        else
            Scale.DrawRepetitions(Odds.PutsBeforeResendMax);
        Faults.Recover(leader.Node);
        Faults.Recover(sleeper.Node);
    }

    private async Task AnswersAsync(TimeRule rule)
    {
        EndSlowLinks();
        await _cluster.WithinAsync(rule, "the pending operations while a fault stays", "all clients", Operations);
        await _cluster.WithinAsync(rule, "a get while a fault stays", "one client", _cluster.Clients[0].GetAsync(LastKey));
    }

    private KvClient? ReadyClient(IReadOnlyList<KvClient> among) =>
        among.Where(IsReady).ToList() is { Count: > 0 } ready && _drawn++ < OperationsMax ? Dice.Pick(ready) : null;

    private bool IsClient(SimulatedNode node) => _cluster.Clients.Any(client => client.Node == node);

    private async Task CountAsync(Func<Task> run)
    {
        _underWay++;
        try
        {
            await run();
        }
        finally
        {
            _underWay--;
        }
    }

    private void DefineStarts(KvClient one, KvClient other) => DefineStart("a client still asks the old leader after a put", () =>
    {
        _clerks.Put(one, "k", "old");
        Connect(_cluster.Except(Leaders));
        _clerks.Put(one, "k", "new");
        WaitForAnswersUpTo(AnswerWait);
        _clerks.Get(other, "k");
        WaitForAnswersUpTo(AnswerWait);
    });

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
