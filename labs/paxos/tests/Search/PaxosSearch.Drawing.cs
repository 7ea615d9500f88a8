namespace Labs.PaxosLab.Tests;

/// <content>Chooses the order of messages, timeouts and crashes with which a randomized test tries to make Paxos decide two values.
/// <para>Uniformly random deliveries would rarely get that far. So the clocks are stopped, every message is <i>held</i>, and this file
/// picks what happens next, by calling the <i>steps</i> of PaxosSearch.cs. A step runs at once, so each choice sees its result. A
/// <i>round</i> attacks one instance, for example like this:</para>
/// <list type="number">
/// <item>Server A completes its first phase, but its Accept reaches no other server (<see cref="AdvanceProposer"/>).</item>
/// <item>B takes over, and gets its own value decided with C. A doesn't hear of that.</item>
/// <item>A may get old messages, or restart. Unless it has restarted, it continues its ballot. It also proposes anew as the <i>rival</i>
/// (<see cref="TryToUndoDecision"/>). The cluster fails the trial if another value is decided.</item>
/// </list>
/// <para>Part A of the lab has one round. Part B has several, and is recognized by <c>_sequenceWatch is not null</c>.</para>
/// <para>A replay runs only the recorded steps, so change the world only through steps, which include the actions of <c>Messages</c>,
/// <c>Faults</c> and <c>Scale</c>.</para></content>
internal sealed partial class PaxosSearch
{
    // The proposals that were begun. A restart ends a proposal, so each entry includes the server's incarnation.
    private readonly HashSet<(PaxosServer Server, int Incarnation, int Instance)> _started = [];

    // How many requests each server had sent when its last phase was delivered. If it has sent more since, it has begun a new phase.
    private readonly Dictionary<PaxosServer, long> _callsAtLastPhase = [];

    // The instances of the rounds so far, including the current one.
    private readonly List<int> _instances = [0];

    // The instance that the methods below act on. FinishInstance advances it, and other methods set it back to let a rival attack.
    private int _instance;
    private int _lastValueNumber;

    // A server that has missed many instances, or null. FinishInstance never tells this server Done. Otherwise the group would forget most
    // of the missed instances, and the server would not have to learn them.
    private PaxosServer? _lagging;

    // The probabilities of the current round. Some methods set a chance to 0, which then lasts until the next DrawStyle.
    private PaxosOdds _odds = null!;

    // The servers that are up, and have neither learned the current instance's decision nor forgotten the instance.
    private List<PaxosServer> Undecided => [.. _servers.Where(server => IsPending(server, _instance))];

    // The base class calls this once per trial, unless the trial is a replay. Afterwards, all faults end and progress is checked.
    protected override void Draw()
    {
        // The steps before the first round need odds too, because DrawAt reads them. Each round then draws its own.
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

        // A server that has missed an earlier decision may still propose there, after the others have moved on. Skip the last round's
        // instance, and the unused one that FinishInstance has added after it. In part A, that leaves nothing.
        foreach (var instance in _instances.SkipLast(2))
        {
            _instance = instance;
            RunRival();
        }

        // Sometimes make the end of the trial also check the time limits for slow and lossy links.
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

    // Makes one move for a proposer: delivers its current phase, lets it wait for its replies, or lets it begin a new ballot, whose
    // requests stay held. Returns whether the same server should make the next move too.
    private bool AdvanceProposer(PaxosServer server)
    {
        if (Dice.Chance(_odds.OldMessagePercent))
            DeliverOldMessage(Dice.Pick(_servers));
        // Crash is a percentage too.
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

        ProposeOrRetry(server, others: []);
        return true;
    }

    // Finds proposers that count an old reply for a new ballot. Only rounds with LateRepliesPercent > 0 stage this, in these steps:
    // 1. A's Prepare reaches B and C. B's promise arrives, and C's stays held (DeliverPhase).
    // 2. B and C decide another value. Such rounds are often short (Draw), so that A's ballot stays unfinished.
    // 3. A times out instead of getting its held reply (AdvanceProposer, Resume), and sends a new Prepare.
    // 4. This method delivers C's old promise. If A counts it, A has a majority that has told it nothing of the decided value.
    // Returns whether it has delivered the server's held replies.
    private bool DeliverOutdatedReplies(PaxosServer server)
    {
        var latest = Messages.All.LastOrDefault(message => !message.IsReply && message.From == server.Node);
        // A reply is outdated if it answers the same type of request as the latest one, but was sent in an earlier step.
        if (!Dice.Chance(_odds.LateRepliesPercent) || !Messages.Held.Any(held =>
            held is { IsReply: true, IsAwaited: true } && (held.To, held.Type) == (server.Node, latest?.Type) && held.Step < latest!.Step))
        {
            return false;
        }

        Messages.DeliverReplies(server.Node);
        // Fire the server's timers until it sends its next requests. It reaches no other server ([]), so those stay held.
        _timeOutStep(server, []);
        return true;
    }

    // Delivers the requests of a proposer's current phase. It chooses how many peers they reach, and whether the replies arrive or stay
    // held. Returns whether the proposer should go on.
    private bool DeliverPhase(PaxosServer server, List<PaxosServer> unreached)
    {
        // Students name their own message types. But the oldest message of the trial, All[0], must be a request of the first phase.
        var isFirstPhase = HeldLatestRequest(server, unreached[0])!.Type == Messages.All[0].Type;
        var reachesNoMajority = Dice.Chance(isFirstPhase ? PaxosOdds.Phase1NoMajorityPercent : _odds.Phase2NoMajorityPercent);
        // Reach too few peers, all of them, or just enough. The proposer itself counts towards the majority.
        var peersToReach = reachesNoMajority ? Dice.Between(0, _cluster.Majority - 2)
            : Dice.Chance(_odds.ReachesAllPercent) ? unreached.Count
            : _cluster.Majority - 1;
        // Holding the replies of a later phase can leave a value chosen without the proposer's knowledge. In the first phase it only stalls
        // the ballot before any vote. Halving the chance there is a heuristic.
        var getsReplies = !Dice.Chance(isFirstPhase ? _odds.RepliesHeldPercent / 2 : _odds.RepliesHeldPercent);
        _callsAtLastPhase[server] = server.Node.Calls;
        // Two variations for rounds with late replies. In the first phase, the remaining peers get the request too, but their promises stay
        // held (step 1 at DeliverOutdatedReplies). A later phase that reaches a majority may be widened to all peers, so that it causes
        // more replies than the proposer needs.
        var hasLatePromises = isFirstPhase && peersToReach < unreached.Count && Dice.Chance(_odds.LateRepliesPercent);
        if (hasLatePromises)
            _deliverRequestsStep(server, [.. unreached.Skip(peersToReach)]);
        else if (!isFirstPhase && !reachesNoMajority && Dice.Chance(_odds.LateRepliesPercent))
            peersToReach = unreached.Count;
        // Both alternatives deliver the requests. Only DrawRoundTrip delivers the replies too.
        if (peersToReach > 0)
            (getsReplies ? DrawRoundTrip : _deliverRequestsStep)(server, [.. unreached.Take(peersToReach)]);
        // The proposer goes on if it has completed the phase. After late promises, it sometimes stops anyway, to be overtaken.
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
        // The arguments are the proposer, the number of instances, the first instance, and the peers that it reaches.
        _proposeManyStep(order[0], count, 0, order[1.._cluster.Majority]);
        _instances.Add(_instance = count);
        // Only an ordinary trial makes sure that an absent server has to learn all these instances. In a large trial, that costs too much.
        if (Scale.Drawn == Dimensions.None)
            _lagging = order[^1];
        // From now on, an ordinary trial injects faults into calls that carry much data, such as those with which a server catches up.
        Scale.DrawTransferFaults();
        if (Dice.Chance(PaxosOdds.AbsentServerReturnsPercent))
            Messages.DeliverAmong(Nodes(order[0], others: [order[^1]]));
    }

    // One server proposes in two instances at once, and only some of the messages arrive, in random order. A rival then tests the earlier
    // instance, and the round goes on with the later one.
    private void ProposeInTwoInstances(PaxosServer server)
    {
        var (firstMessage, group) =
            (Messages.All.Count, Nodes(server, [.. Dice.Shuffled(_cluster.Except(server)).Take(_cluster.Majority - 1)]));
        var earlier = _instance;
        ProposeOrRetry(server, others: []);
        _instances.Add(_instance = _instances.Max() + 1);
        ProposeOrRetry(server, others: []);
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

    // Lets an unfinished proposer go through up to two phases. Usually it first gets its held replies. With delaysReplies, they stay held
    // until they are outdated.
    private void Resume(PaxosServer server)
    {
        var delaysReplies = Dice.Chance(_odds.LateRepliesPercent);
        if (HasHeldReplies(server) && !delaysReplies)
            Messages.DeliverReplies(server.Node);
        for (var phases = 2; phases > 0 && IsPending(server, _instance); phases--)
        {
            // A phase usually reaches a bare majority. It reaches all peers only if the old replies are being delayed, and
            // DeliverOutdatedReplies has not just delivered them.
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
