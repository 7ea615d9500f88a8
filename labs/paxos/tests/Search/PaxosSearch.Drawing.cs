namespace Labs.PaxosLab.Tests;

/// <content>Chooses the random steps with which the search tries to make a Paxos group decide two values for one instance.
/// <para>Uniformly random deliveries would rarely get that far, so a trial follows a strategy, in <i>rounds</i> of one instance each.
/// Proposers alternate phase by phase, and each phase reaches different servers, which leaves unfinished ballots and conflicting votes. As
/// soon as one server knows a decision, a <i>rival</i> that doesn't know it proposes, and must not get another value decided.</para>
/// <para>The clocks are stopped, and messages are <i>held</i> until a step delivers them. The steps are defined in PaxosSearch.cs.
/// <c>_deliverRequestsStep</c> delivers a server's latest requests to the given servers, and <c>_roundTripStep</c> also delivers their
/// replies. <c>_proposeStep</c> and <c>_timeOutStep</c> let a server begin or retry, and exchange messages with the given servers; with an
/// empty list, its requests are just held. <c>_doneStep</c> calls <c>Done</c> on a server; instances are forgotten once all servers are
/// done with them. <c>_sequenceWatch</c> is null in part A of the lab, which has only one instance; part B has many.</para>
/// <para>To <i>draw</i> a step is to choose it at random and run it at once, so each choice sees the state that earlier steps have left. A
/// replay runs only the recorded steps, so this file must change the world only through steps, which include the actions of
/// <c>Messages</c>, <c>Faults</c> and <c>Scale</c>. Adding, removing or reordering a use of <c>Dice</c> changes the trial of each seed, so
/// set <c>ChangedIn</c> in SearchScenarios.cs to the next release.</para></content>
internal sealed partial class PaxosSearch
{
    // The proposals that were begun. A restart ends a proposal, so each entry includes the server's incarnation.
    private readonly HashSet<(PaxosServer Server, int Incarnation, int Instance)> _started = [];

    // How many requests each server had sent when its last phase was delivered. If it has sent more since, it has begun a new phase.
    private readonly Dictionary<PaxosServer, long> _callsAtLastPhase = [];

    // The instances of the rounds so far, including the current one.
    private readonly List<int> _instances = [0];

    // The current instance. The moves and choices below are about it, unless they name another.
    private int _instance;
    private int _lastValueNumber;

    // A server that has missed many instances, or null. FinishInstance never tells this server Done. Otherwise the group would forget most
    // of the missed instances, and the server would not have to learn them.
    private PaxosServer? _lagging;

    // The probabilities of the current round. Draw sets them before the first step.
    private PaxosOdds _odds = null!;

    private List<PaxosServer> Undecided => [.. _servers.Where(server => IsPending(server, _instance))];

    // The base class calls this once per trial, unless the trial is a replay. Afterwards, all faults end and progress is checked.
    protected override void Draw()
    {
        DrawStyle();
        // Some trials of part B begin with long values or many instances. The framework makes a few trials large (stress tests), and
        // Scale.Drawn says how: by many repetitions or a long duration, for example. It is None in an ordinary trial.
        if (_sequenceWatch is not null && Dice.Chance(PaxosOdds.LongValuesPercent) && Scale.Drawn == Dimensions.None)
            _lengthenValuesStep();
        if (_sequenceWatch is not null && Scale.Drawn == Dimensions.Repetitions)
            DrawManyInstances(Dice.Magnitude(PaxosOdds.ManyInstancesMin, ManyInstancesMax));
        else if (_sequenceWatch is not null && Scale.Drawn == Dimensions.None && !_hasLongValues
            && Dice.Chance(PaxosOdds.LaggingMinorityPercent))
            DrawManyInstances(Dice.Between(PaxosOdds.MissedInstancesMin, PaxosOdds.MissedInstancesMax));
        for (var rounds = _sequenceWatch is null ? 1 : Dice.Pick(PaxosOdds.SequenceRoundCounts); rounds > 0; rounds--)
        {
            DrawStyle();
            var server = Dice.Pick(_servers);
            if (_sequenceWatch is not null && _servers.Count > 1 && Dice.Chance(PaxosOdds.TwoInstancesPercent))
                ProposeInTwoInstances(server);
            // Proposers alternate until the instance is decided, or until the round's moves are used up.
            var isShort = _odds.LateRepliesPercent > 0 && Dice.Chance(PaxosOdds.ShortRoundPercent);
            var (min, max) = isShort ? PaxosOdds.MovesPerShortRound
                : _sequenceWatch is null ? PaxosOdds.MovesPerRound : PaxosOdds.MovesPerSequenceRound;
            for (var left = Dice.Between(min, max); left > 0 && _cluster.Decided(_instance) is null; left--)
            {
                if (!AdvanceProposer(server) || Dice.Chance(_odds.SwitchProposerPercent))
                    server = Dice.Pick(_servers);
            }

            if (_sequenceWatch is null || Dice.Chance(PaxosOdds.RivalInSequencePercent))
                TryToUndoDecision();
            if (_sequenceWatch is not null)
                FinishInstance();
        }

        // A server that has missed an earlier decision may still propose there, after the others have moved on. The last two entries are
        // the instance of the last round, and the next one that FinishInstance has chosen.
        foreach (var instance in _instances.SkipLast(2))
        {
            _instance = instance;
            RunRival();
        }

        if (_sequenceWatch is not null && Dice.Chance(PaxosOdds.TimeLimitsEndingPercent))
            _checkTimesAtEndStep();
    }

    // The base class calls this in the middle of a step, so that faults can be injected there: just before a message arrives at point.Node,
    // or (if Message is null) just after that node has sent or saved something. base.DrawAt injects the framework's generic faults.
    protected override void DrawAt(SearchPoint point)
    {
        base.DrawAt(point);
        // If the message is a reply, ReplyToCopy holds it and delivers its request again, so that the reply to the duplicate comes first.
        if (point.Message is { } message && Dice.Chance(_odds.ReplyToDuplicatePercent))
            RandomFaults.ReplyToCopy(message);
        if (!Dice.Chance(_odds.FaultAtPointPercent))
            return;
        if (point.Message is null)
            CrashOrJumpClock(_servers[point.Node.Id]);
        else
            DeliverOldMessage(_servers[point.Node.Id]);
    }

    // Chooses new probabilities, both for this class and for the framework's generic faults. Left is how many of those may still occur.
    private void DrawStyle()
    {
        RandomFaults.DrawStyle();
        _odds = new PaxosOdds(Dice);
        (RandomFaults.PerMille, RandomFaults.Left) = (_odds.FaultsPerMille, _odds.FaultsMax);
    }

    // ---- Moves ---------------------------------------------------------------------------------------------------------------

    // Makes one move for a proposer: delivers its current phase, lets it wait for its replies, or lets it begin a new ballot. Returns
    // whether the same server should make the next move too.
    private bool AdvanceProposer(PaxosServer server)
    {
        if (Dice.Chance(_odds.OldMessagePercent))
            DeliverOldMessage(Dice.Pick(_servers));
        if (Dice.Chance(_odds.Crash))
            CrashOrJumpClock(Dice.Pick(_servers));
        DeliverOutdatedReplies(server);

        // The peers that have not received the server's latest request, and whose reply it still awaits.
        var unreached = Dice.Shuffled(_cluster.Except(server))
            .Where(other => HeldLatestRequest(server, other) is { IsAwaited: true }).ToList();
        var hasSentSinceLastPhase = server.Node.Calls > _callsAtLastPhase.GetValueOrDefault(server);
        if (unreached.Count > 0 && HasStarted(server) && hasSentSinceLastPhase)
            return DeliverPhase(server, unreached);
        // In a round that favors late replies, the proposer retries instead of waiting, so that its held replies become outdated.
        if (HasHeldReplies(server) && Dice.Chance(PaxosOdds.WaitForRepliesPercent - _odds.LateRepliesPercent))
        {
            // If the replies stay held, the proposer may learn much later that its value was chosen.
            if (Dice.Chance(PaxosOdds.RepliesArrivePercent))
                Messages.DeliverReplies(server.Node);
            return !HasHeldReplies(server);
        }

        ProposeOrRetry(server, []);
        return true;
    }

    // Finds proposers that count old replies for a new ballot. A held reply is outdated if it answers an earlier request of the same type
    // as the server's latest one, such as the Prepare of an earlier ballot. If there is such a reply, this sometimes delivers all held
    // replies of the server. Returns whether it has done so.
    private bool DeliverOutdatedReplies(PaxosServer server)
    {
        var latest = Messages.All.LastOrDefault(message => !message.IsReply && message.From == server.Node);
        if (!Dice.Chance(_odds.LateRepliesPercent) || !Messages.Held.Any(held =>
            held is { IsReply: true, IsAwaited: true } && (held.To, held.Type) == (server.Node, latest?.Type) && held.Step < latest!.Step))
        {
            return false;
        }

        Messages.DeliverReplies(server.Node);
        _timeOutStep(server, []);
        return true;
    }

    // Delivers the requests of a proposer's current phase to less than a majority, to a bare majority, or to all. Their replies arrive or
    // are held. Returns whether the proposer should go on.
    private bool DeliverPhase(PaxosServer server, List<PaxosServer> unreached)
    {
        // Students name their own message types. But the oldest message of the trial, All[0], must be a request of the first phase.
        var isFirstPhase = HeldLatestRequest(server, unreached[0])!.Type == Messages.All[0].Type;
        var reachesNoMajority = Dice.Chance(isFirstPhase ? PaxosOdds.Phase1NoMajorityPercent : _odds.Phase2NoMajorityPercent);
        // The proposer itself counts towards the majority.
        var count = reachesNoMajority ? Dice.Between(0, _cluster.Majority - 2)
            : Dice.Chance(_odds.ReachesAllPercent) ? unreached.Count
            : _cluster.Majority - 1;
        var getsReplies = !Dice.Chance(isFirstPhase ? _odds.RepliesHeldPercent / 2 : _odds.RepliesHeldPercent);
        _callsAtLastPhase[server] = server.Node.Calls;
        // Late promises: the servers that the proposer doesn't need get the request too, but their replies stay held for a later ballot.
        var hasLatePromises = isFirstPhase && count < unreached.Count && Dice.Chance(_odds.LateRepliesPercent);
        if (hasLatePromises)
            _deliverRequestsStep(server, [.. unreached.Skip(count)]);
        else if (!isFirstPhase && !reachesNoMajority && Dice.Chance(_odds.LateRepliesPercent))
            count = unreached.Count;
        if (count > 0)
            (getsReplies ? DrawRoundTrip : _deliverRequestsStep)(server, [.. unreached.Take(count)]);
        return getsReplies && !reachesNoMajority && !(hasLatePromises && Dice.Chance(PaxosOdds.StopAfterLatePromisesPercent));
    }

    // Delivers a server's latest requests and their replies. Sometimes it delivers each request twice, and only the replies to the
    // duplicates. DrawAt can't add that fault here, because it isn't called for the messages of _roundTripStep.
    private void DrawRoundTrip(PaxosServer server, IReadOnlyList<PaxosServer> others)
    {
        if (!Dice.Chance(_odds.ReplyToDuplicatePercent))
        {
            _roundTripStep(server, others);
            return;
        }

        List<SearchMessage> requests = [.. others.Select(other => HeldLatestRequest(server, other)).OfType<SearchMessage>()];
        _deliverRequestsStep(server, others);
        var firstDuplicate = Messages.All.Count;
        // Delivering a request that has already arrived duplicates it.
        requests.ForEach(Messages.Deliver);
        DeliverRepliesSince(firstDuplicate, server);
    }

    // A bare majority decides the instances from 0 to count - 1, without random faults, and the other servers miss them all.
    private void DrawManyInstances(int count)
    {
        var order = Dice.Shuffled(_servers);
        (RandomFaults.Left, _odds.FaultAtPointPercent) = (0, 0);
        _odds.ReplyToDuplicatePercent = 0;
        _proposeManyStep(order[0], count, 0, order[1.._cluster.Majority]);
        _instances.Add(_instance = count);
        // Only an ordinary trial makes sure that an absent server has to learn all these instances. In a large trial, that costs too much.
        if (Scale.Drawn == Dimensions.None)
            _lagging = order[^1];
        // From now on, an ordinary trial injects faults into calls that carry much data, such as those with which a server catches up.
        Scale.DrawTransferFaults();
        if (Dice.Chance(PaxosOdds.AbsentServerReturnsPercent))
            Messages.DeliverAmong(Nodes(order[0], [order[^1]]));
    }

    // One server proposes in two instances at once, and only some of the messages arrive, in random order. A rival then tests the earlier
    // instance, and the round goes on with the later one.
    private void ProposeInTwoInstances(PaxosServer server)
    {
        var (firstMessage, group) =
            (Messages.All.Count, Nodes(server, [.. Dice.Shuffled(_cluster.Except(server)).Take(_cluster.Majority - 1)]));
        var earlier = _instance;
        ProposeOrRetry(server, []);
        _instances.Add(_instance = _instances.Max() + 1);
        ProposeOrRetry(server, []);
        for (var left = Dice.Pick(PaxosOdds.MessagesPerPeer) * (group.Length - 1); left > 0 && Held() is { Count: > 0 } held; left--)
            Messages.Deliver(Dice.Chance(PaxosOdds.OldestFirstPercent) ? held[0] : Dice.Pick(held));
        _timeOutStep(server, []);
        var later = _instance;
        _instance = earlier;
        RunRival();
        _instance = later;

        List<SearchMessage> Held() =>
            [.. Messages.All.Skip(firstMessage).Where(one => one.IsHeld && group.Contains(one.From) && group.Contains(one.To))];
    }

    // Calls Start if this incarnation has not started the instance, and occasionally even if it has. Otherwise lets the server time out.
    private void ProposeOrRetry(PaxosServer server, IReadOnlyList<PaxosServer> others)
    {
        if (_started.Add((server, server.Node.Incarnation, _instance)) || Dice.Chance(PaxosOdds.StartAgainPercent))
            _proposeStep(server, _odds.ValuePool.Count > 0 ? Dice.Pick(_odds.ValuePool) : $"v{++_lastValueNumber}", _instance, others);
        else
            _timeOutStep(server, others);
    }

    // Delivers a late or duplicated message to a server, if there is one.
    private void DeliverOldMessage(PaxosServer server)
    {
        if (RandomFaults.OldMessage(server.Node, Dice.Pick(PaxosOdds.OldMessageLookbacks)) is { } old)
            Messages.Deliver(old);
    }

    // A crashed server restarts at once.
    private void CrashOrJumpClock(PaxosServer server)
    {
        if (Dice.Chance(PaxosOdds.ClockJumpPercent))
            Faults.Jump(server.Node, Dice.Pick(PaxosOdds.JumpSeconds));
        else
            Faults.Crash(server.Node, TimeSpan.Zero);
    }

    // ---- Undoing a decision --------------------------------------------------------------------------------------------------

    // Disturbs the servers that don't know the decision, and then lets them propose. They must not decide another value.
    private void TryToUndoDecision()
    {
        // Stop the random faults within steps. If the round has no decision yet, try to get one first.
        (RandomFaults.Left, _odds.FaultAtPointPercent) = (0, 0);
        if (_cluster.Decided(_instance) is null)
            RunRival();
        // Sometimes let a long time pass. If a server's votes wrongly expire, the rival can then choose another value.
        if (Scale.Drawn == Dimensions.Durations)
            Scale.DrawNow();
        else if (Dice.Chance(PaxosOdds.SleepBeforeRivalPercent))
            Scale.DrawSleep(World.Nodes, PaxosOdds.SleepMax);
        if (Dice.Chance(PaxosOdds.DeliverMissedRequestsPercent))
            Undecided.ForEach(DeliverSomeMissedRequests);
        foreach (var server in Undecided)
        {
            for (var left = PaxosOdds.OldMessagesBeforeRivalMax; left > 0 && Dice.Chance(_odds.OldMessagePercent); left--)
                DeliverOldMessage(server);
            if (Dice.Chance(_odds.Crash))
                CrashOrJumpClock(server);
        }

        // The unfinished ballots resume, and a rival begins a new one, in either order.
        var isRivalFirst = Dice.Chance(PaxosOdds.RivalFirstPercent);
        if (isRivalFirst)
            RunRival();
        foreach (var server in Dice.Shuffled(Undecided).Where(HasStarted))
            Resume(server);
        if (!isRivalFirst)
            RunRival();
    }

    // A server that may have voted for a losing value gets some requests of the winning ballot, and misses others. For example, it may hear
    // of the decision without having received the winning Accept.
    private void DeliverSomeMissedRequests(PaxosServer server)
    {
        var missed = Messages.Held.Where(held => !held.IsReply && held.To == server.Node).TakeLast(PaxosOdds.MissedRequestsMax);
        foreach (var request in missed.ToList())
        {
            if (Dice.Chance(PaxosOdds.MissedRequestArrivesPercent))
                Messages.Deliver(request);
        }
    }

    // Lets an unfinished proposer go through up to two phases. Usually it first gets its held replies. With delaysReplies, it gets them
    // only after it has sent a newer request of the same type.
    private void Resume(PaxosServer server)
    {
        var delaysReplies = Dice.Chance(_odds.LateRepliesPercent);
        if (HasHeldReplies(server) && !delaysReplies)
            Messages.DeliverReplies(server.Node);
        for (var phases = 2; phases > 0 && IsPending(server, _instance); phases--)
        {
            // If the replies are to be delayed and have not just been delivered, the phase reaches all servers. Otherwise, a bare majority.
            var count = !DeliverOutdatedReplies(server) && delaysReplies ? _servers.Count : _cluster.Majority - 1;
            List<PaxosServer> others =
                [.. AllUndecidedFirst().Where(other => HeldLatestRequest(server, other) is { IsAwaited: true }).Take(count)];
            if (others.Count > 0)
                DrawRoundTrip(server, others);
        }
    }

    // A server that doesn't know the decision proposes, and reaches a bare majority with as many other such servers as possible. It gets
    // several tries, because its first ballots may be too low.
    private void RunRival()
    {
        var rivals = AllUndecidedFirst().Take(_cluster.Majority).ToList();
        for (var tries = 0; tries < PaxosOdds.RivalBallotsMax && IsPending(rivals[0], _instance); tries++)
            ProposeOrRetry(rivals[0], rivals[1..]);
    }

    // Ends a round of part B. Some servers are told Done, so that instances can be forgotten, and an old instance may be started again.
    // Then it chooses the next instance: the next number, one after a gap, or an earlier one.
    private void FinishInstance()
    {
        var percent = Dice.Pick(PaxosOdds.CallDonePercents);
        foreach (var server in Dice.Shuffled(_servers).Where(server => Dice.Chance(percent) && server.Max >= 0 && server != _lagging))
        {
            // Done may name only an instance that the server has heard of, and Max is the highest such instance.
            _doneStep(server, Math.Min(server.Max ?? 0, Dice.Chance(PaxosOdds.DoneWithLatestPercent) ? _instance : Dice.Pick(_instances)));
            if (Dice.Chance(_odds.Crash))
                CrashOrJumpClock(server);
        }

        if (Dice.Chance(PaxosOdds.StartOldInstancePercent))
            _proposeStep(Dice.Pick(_servers), $"v{++_lastValueNumber}", Dice.Pick(_instances), [Dice.Pick(_servers)]);
        var last = _instances.Max();
        _instance = Dice.Chance(PaxosOdds.NextInstancePercent) ? last + 1 : Math.Max(0, last + Dice.Pick(PaxosOdds.InstanceOffsets));
        _instances.Add(_instance);
    }

    // ---- Choices -------------------------------------------------------------------------------------------------------------

    // Shuffles the servers, but puts those that know the decision last, because they could simply pass it on to a proposer.
    private IEnumerable<PaxosServer> AllUndecidedFirst() => Dice.Shuffled(_servers).OrderBy(server => !IsPending(server, _instance));

    private bool HasStarted(PaxosServer server) => _started.Contains((server, server.Node.Incarnation, _instance));

    private bool HasHeldReplies(PaxosServer server) =>
        Messages.Held.Any(message => message is { IsReply: true, IsAwaited: true } && message.To == server.Node);
}
