namespace Labs.PaxosLab.Tests;

/// <content>Draws plans. Proposers take turns, phase by phase, each time with other servers. As soon as one server knows a decision, the
/// others try to decide something else.
/// <para>A step runs as soon as it is drawn, so each choice sees the state that the earlier steps have left. The order of the calls to
/// <c>Dice</c> decides the trials, so a change of it needs a release mark.</para>
/// <para>Messages are held until a step delivers them. The steps are defined in PaxosSearch.cs. <c>_tell</c> delivers a server's latest
/// requests to some others, and <c>_ask</c> also delivers their replies. <c>_propose</c> and <c>_timeOut</c> let a server begin or retry,
/// and reach some others. <c>_sequence</c> is null if the servers decide only one instance.</para></content>
internal sealed partial class PaxosSearch
{
    private readonly HashSet<(PaxosServer Server, int Life, int Instance)> _started = [];

    // How many requests each server had sent when its last phase was delivered. If it has sent more, it has a new phase.
    private readonly Dictionary<PaxosServer, long> _callsAtLastPhase = [];
    private readonly List<int> _instances = [0];

    // The current instance. The moves and choices below are about it, unless they name another.
    private int _instance;
    private int _lastValueNumber;

    // A server that has missed many instances, and whose service still needs them. Otherwise they would mostly be forgotten before it
    // has to learn them.
    private PaxosServer? _lagging;

    // Draw sets them before the first step.
    private PaxosOdds _odds = null!;

    private List<PaxosServer> Undecided => [.. _all.Where(server => IsOpen(server, _instance))];

    protected override void Draw()
    {
        DrawStyle();
        if (_sequence is not null && Dice.Chance(PaxosOdds.LongValues) && Scale.Drawn == Dimensions.None)
            _lengthenValues();
        if (_sequence is not null && Scale.Drawn == Dimensions.Repetitions)
            DrawManyInstances(Dice.Magnitude(PaxosOdds.ManyInstancesMin, ManyInstancesMax));
        else if (_sequence is not null && Scale.Drawn == Dimensions.None && !_hasLongValues && Dice.Chance(PaxosOdds.MiddlingSequence))
            DrawManyInstances(Dice.Between(PaxosOdds.MiddlingInstancesMin, PaxosOdds.MiddlingInstancesMax));
        for (var rounds = _sequence is null ? 1 : Dice.Pick(PaxosOdds.RoundsInSequence); rounds > 0; rounds--)
        {
            DrawStyle();
            var server = Dice.Pick(_all);
            if (_sequence is not null && _all.Count > 1 && Dice.Chance(PaxosOdds.TwoInstancesAtOnce))
                ProposeTwice(server);
            // Proposers take turns until the instance is decided, or until the round's moves are used up.
            var isShort = _odds.LateReplies > 0 && Dice.Chance(PaxosOdds.ShortRound);
            var (min, max) = isShort ? PaxosOdds.MovesOfShortRound : _sequence is null ? PaxosOdds.Moves : PaxosOdds.MovesInSequence;
            for (var left = Dice.Between(min, max); left > 0 && _cluster.Decided(_instance) is null; left--)
            {
                if (!Advance(server) || Dice.Chance(_odds.OtherProposer))
                    server = Dice.Pick(_all);
            }

            if (_sequence is null || Dice.Chance(PaxosOdds.RivalInSequence))
                TryToUndoDecision();
            if (_sequence is not null)
                FinishInstance();
        }

        // A server that has missed an earlier decision may still try to get one.
        foreach (var instance in _instances.SkipLast(2))
        {
            _instance = instance;
            RunRival();
        }

        if (_sequence is not null && Dice.Chance(PaxosOdds.EndingWithTimeLimits))
            _checkTimesAtEnd();
    }

    protected override void DrawAt(SearchPoint point)
    {
        base.DrawAt(point);
        if (point.Message is { } message && Dice.Chance(_odds.ReplyToCopy))
            RandomFaults.ReplyToCopy(message);
        if (!Dice.Chance(_odds.FaultAtPoint))
            return;
        if (point.Message is null)
            CrashOrJumpClock(_all[point.Node.Id]);
        else
            DeliverOld(_all[point.Node.Id]);
    }

    private void DrawStyle()
    {
        RandomFaults.DrawStyle();
        _odds = new PaxosOdds(Dice);
        (RandomFaults.PerMille, RandomFaults.Left) = (_odds.FaultsPerMille, _odds.FaultCount);
    }

    // ---- Moves ---------------------------------------------------------------------------------------------------------------

    // Lets a server take its next step as a proposer, and returns whether it should take another one.
    private bool Advance(PaxosServer server)
    {
        if (Dice.Chance(_odds.OldMessage))
            DeliverOld(Dice.Pick(_all));
        if (Dice.Chance(_odds.Crash))
            CrashOrJumpClock(Dice.Pick(_all));
        DeliverOutdatedReplies(server);

        var waiting = Dice.Shuffled(_cluster.Except(server)).Where(other => LatestRequest(server, other) is { IsAwaited: true }).ToList();
        var hasSentSinceLastPhase = server.Node.Calls > _callsAtLastPhase.GetValueOrDefault(server);
        if (waiting.Count > 0 && HasStarted(server) && hasSentSinceLastPhase)
            return DeliverPhase(server, waiting);
        // The more a style favors late replies, the less often a proposer waits for its held ones.
        if (HasHeldReplies(server) && Dice.Chance(PaxosOdds.WaitForReplies - _odds.LateReplies))
        {
            // If the replies stay held, the proposer may learn much later that its value was chosen.
            if (Dice.Chance(PaxosOdds.RepliesArrive))
                Messages.DeliverReplies(server.Node);
            return !HasHeldReplies(server);
        }

        ProposeOrRetry(server, []);
        return true;
    }

    // A server waits for replies of some type, and gets only those to an earlier request of that type. Returns whether this has happened.
    private bool DeliverOutdatedReplies(PaxosServer server)
    {
        var latest = Messages.All.LastOrDefault(message => !message.IsReply && message.From == server.Node);
        if (!Dice.Chance(_odds.LateReplies) || !Messages.Held.Any(held =>
            held is { IsReply: true, IsAwaited: true } && (held.To, held.Type) == (server.Node, latest?.Type) && held.Step < latest!.Step))
        {
            return false;
        }

        Messages.DeliverReplies(server.Node);
        _timeOut(server, []);
        return true;
    }

    // Delivers the requests of a proposer's current phase to less than a majority, to a bare majority, or to all. Their replies arrive or
    // are held. Returns whether the proposer should go on.
    private bool DeliverPhase(PaxosServer server, List<PaxosServer> waiting)
    {
        // The first message of a run is a request of the first phase.
        var isFirstPhase = LatestRequest(server, waiting[0])!.Type == Messages.All[0].Type;
        var reachesNoMajority = Dice.Chance(isFirstPhase ? PaxosOdds.FirstPhaseReachesFew : _odds.ReachesFew);
        // The proposer itself counts towards the majority.
        var count = reachesNoMajority ? Dice.Between(0, _cluster.Majority - 2)
            : Dice.Chance(_odds.ReachesAll) ? waiting.Count
            : _cluster.Majority - 1;
        var getsReplies = !Dice.Chance(isFirstPhase ? _odds.RepliesHeld / 2 : _odds.RepliesHeld);
        _callsAtLastPhase[server] = server.Node.Calls;
        // A majority is enough, so the replies of the others can outlive their ballot.
        var hasLatePromises = isFirstPhase && count < waiting.Count && Dice.Chance(_odds.LateReplies);
        if (hasLatePromises)
            _tell(server, [.. waiting.Skip(count)]);
        else if (!isFirstPhase && !reachesNoMajority && Dice.Chance(_odds.LateReplies))
            count = waiting.Count;
        if (count > 0)
            (getsReplies ? DrawAnswers : _tell)(server, [.. waiting.Take(count)]);
        return getsReplies && !reachesNoMajority && !(hasLatePromises && Dice.Chance(PaxosOdds.StopAfterLatePromises));
    }

    // The step of a whole phase has no points, so a reply to a copy needs its own steps.
    private void DrawAnswers(PaxosServer server, IReadOnlyList<PaxosServer> others)
    {
        if (!Dice.Chance(_odds.ReplyToCopy))
        {
            _ask(server, others);
            return;
        }

        List<SearchMessage> requests = [.. others.Select(other => LatestRequest(server, other)).OfType<SearchMessage>()];
        _tell(server, others);
        var first = Messages.All.Count;
        requests.ForEach(Messages.Deliver);
        DeliverRepliesSince(first, server);
    }

    // A majority decides many instances, and the other servers miss them all.
    private void DrawManyInstances(int count)
    {
        var order = Dice.Shuffled(_all);
        (RandomFaults.Left, _odds.FaultAtPoint) = (0, 0);
        _odds.ReplyToCopy = 0;
        _proposeMany(order[0], count, 0, order[1.._cluster.Majority]);
        _instances.Add(_instance = count);
        // In a large trial, catching up costs too much to demand it each time.
        if (Scale.Drawn == Dimensions.None)
            _lagging = order[^1];
        Scale.DrawTransferFaults();
        if (Dice.Chance(PaxosOdds.AbsentServerReturns))
            Messages.DeliverAmong(Nodes(order[0], [order[^1]]));
    }

    // One server proposes in two instances at once, and their messages arrive in any order.
    private void ProposeTwice(PaxosServer server)
    {
        var (firstMessage, group) =
            (Messages.All.Count, Nodes(server, [.. Dice.Shuffled(_cluster.Except(server)).Take(_cluster.Majority - 1)]));
        var earlier = _instance;
        ProposeOrRetry(server, []);
        _instances.Add(_instance = _instances.Max() + 1);
        ProposeOrRetry(server, []);
        for (var left = Dice.Pick(PaxosOdds.MessagesOfTwoInstances) * (group.Length - 1); left > 0 && Held() is { Count: > 0 } held; left--)
            Messages.Deliver(Dice.Chance(PaxosOdds.OldestMessageFirst) ? held[0] : Dice.Pick(held));
        _timeOut(server, []);
        var later = _instance;
        _instance = earlier;
        RunRival();
        _instance = later;

        List<SearchMessage> Held() =>
            [.. Messages.All.Skip(firstMessage).Where(one => one.IsHeld && group.Contains(one.From) && group.Contains(one.To))];
    }

    private void ProposeOrRetry(PaxosServer server, IReadOnlyList<PaxosServer> others)
    {
        if (_started.Add((server, server.Node.Incarnation, _instance)) || Dice.Chance(PaxosOdds.StartAgain))
            _propose(server, _odds.Values.Count > 0 ? Dice.Pick(_odds.Values) : $"v{++_lastValueNumber}", _instance, others);
        else
            _timeOut(server, others);
    }

    private void DeliverOld(PaxosServer server)
    {
        if (RandomFaults.OldMessage(server.Node, Dice.Pick(PaxosOdds.OldMessageAges)) is { } old)
            Messages.Deliver(old);
    }

    private void CrashOrJumpClock(PaxosServer server)
    {
        if (Dice.Chance(PaxosOdds.ClockJumps))
            Faults.Jump(server.Node, Dice.Pick(PaxosOdds.JumpSeconds));
        else
            Faults.Crash(server.Node, TimeSpan.Zero);
    }

    // ---- Undoing a decision --------------------------------------------------------------------------------------------------

    // Disturbs the servers that don't know the decision, and then lets them propose. They must not decide another value.
    private void TryToUndoDecision()
    {
        (RandomFaults.Left, _odds.FaultAtPoint) = (0, 0);
        if (_cluster.Decided(_instance) is null)
            RunRival();
        // A vote that has expired by now lets the rival choose another value.
        if (Scale.Drawn == Dimensions.Durations)
            Scale.DrawNow();
        else if (Dice.Chance(PaxosOdds.SleepBeforeRival))
            Scale.DrawSleep(World.Nodes, PaxosOdds.SleepMax);
        if (Dice.Chance(PaxosOdds.LosersHearTheWinner))
            Undecided.ForEach(DeliverSomeMissedRequests);
        foreach (var server in Undecided)
        {
            for (var left = PaxosOdds.OldMessagesBeforeRivalMax; left > 0 && Dice.Chance(_odds.OldMessage); left--)
                DeliverOld(server);
            if (Dice.Chance(_odds.Crash))
                CrashOrJumpClock(server);
        }

        // Ballots that were left half done go on, and a new one begins.
        var isRivalFirst = Dice.Chance(PaxosOdds.RivalFirst);
        if (isRivalFirst)
            RunRival();
        foreach (var server in Dice.Shuffled(Undecided).Where(HasStarted))
            Resume(server);
        if (!isRivalFirst)
            RunRival();
    }

    // A server that has voted for a loser gets some phases of the winner's ballot, and misses others.
    private void DeliverSomeMissedRequests(PaxosServer server)
    {
        var missed = Messages.Held.Where(held => !held.IsReply && held.To == server.Node).TakeLast(PaxosOdds.MissedRequestsMax);
        foreach (var request in missed.ToList())
        {
            if (Dice.Chance(PaxosOdds.MissedRequestArrives))
                Messages.Deliver(request);
        }
    }

    // A proposer that was left half done goes through its two phases. A patient one gets its held replies only when they are outdated.
    private void Resume(PaxosServer server)
    {
        var isPatient = Dice.Chance(_odds.LateReplies);
        if (HasHeldReplies(server) && !isPatient)
            Messages.DeliverReplies(server.Node);
        for (var phases = 2; phases > 0 && IsOpen(server, _instance); phases--)
        {
            var count = !DeliverOutdatedReplies(server) && isPatient ? _all.Count : _cluster.Majority - 1;
            List<PaxosServer> others =
                [.. AllUndecidedFirst().Where(other => LatestRequest(server, other) is { IsAwaited: true }).Take(count)];
            if (others.Count > 0)
                DrawAnswers(server, others);
        }
    }

    // A server that doesn't know the decision proposes, and reaches a majority that prefers other such servers.
    private void RunRival()
    {
        var rivals = AllUndecidedFirst().Take(_cluster.Majority).ToList();
        for (var tries = 0; tries < PaxosOdds.TriesOfRival && IsOpen(rivals[0], _instance); tries++)
            ProposeOrRetry(rivals[0], rivals[1..]);
    }

    // Services say what they are done with, and the next instance follows: the next number, one after a gap, or an earlier one.
    private void FinishInstance()
    {
        var percent = Dice.Pick(PaxosOdds.ServicesDone);
        foreach (var server in Dice.Shuffled(_all).Where(server => Dice.Chance(percent) && server.Max >= 0 && server != _lagging))
        {
            _done(server, Math.Min(server.Max ?? 0, Dice.Chance(PaxosOdds.DoneWithLatest) ? _instance : Dice.Pick(_instances)));
            if (Dice.Chance(_odds.Crash))
                CrashOrJumpClock(server);
        }

        if (Dice.Chance(PaxosOdds.StartOldInstance))
            _propose(Dice.Pick(_all), $"v{++_lastValueNumber}", Dice.Pick(_instances), [Dice.Pick(_all)]);
        var last = _instances.Max();
        _instance = Dice.Chance(PaxosOdds.NextInstance) ? last + 1 : Math.Max(0, last + Dice.Pick(PaxosOdds.InstanceOffsets));
        _instances.Add(_instance);
    }

    // ---- Choices -------------------------------------------------------------------------------------------------------------

    // Servers that know the decision would only tell it, so they come last.
    private IEnumerable<PaxosServer> AllUndecidedFirst() => Dice.Shuffled(_all).OrderBy(server => !IsOpen(server, _instance));

    private bool HasStarted(PaxosServer server) => _started.Contains((server, server.Node.Incarnation, _instance));

    private bool HasHeldReplies(PaxosServer server) =>
        Messages.Held.Any(message => message is { IsReply: true, IsAwaited: true } && message.To == server.Node);
}
