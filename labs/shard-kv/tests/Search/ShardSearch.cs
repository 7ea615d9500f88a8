namespace Labs.ShardKvLab.Tests;

/// <summary>Generates random tests of the sharded key/value service that stop operations half-way and let others overtake them.</summary>
/// <remarks>
/// <para>An operation takes several messages, and bugs hide between them. Its <i>caller</i> is a client, or a controller, which moves
/// shards between groups of servers. To <i>draw</i> is to choose at random. Here is how a shard's move may be interrupted:</para>
/// <list type="number">
/// <item><see cref="Begin"/> starts the move with a <c>Countdown</c> of 3. As time passes, <see cref="DrawAt"/> sees each message.</item>
/// <item>At the move's third request, <c>DrawAt</c> loses that request, pauses the controller, and sets <c>IsInterrupted</c>.</item>
/// <item><see cref="DriveOperation"/> stops waiting, clears that flag, and pushes the move on <c>_interrupted</c>.</item>
/// <item><see cref="ActMeanwhile"/> runs a put, which may be interrupted in the same way. <c>_actionsLeft</c> bounds this nesting.</item>
/// <item><c>DriveOperation</c> pops the move, resumes the controller, and calls itself with no countdown, so that the move can end.</item>
/// </list>
/// <para>Change the world only through <i>steps</i> (<c>PutStep</c>, <c>Faults.Crash</c> and so on). They are recorded as the trial's plan,
/// and a replay runs only that plan.</para>
/// </remarks>
internal sealed class ShardSearch(ShardCluster cluster, char part) : ShardSteps(cluster, part)
{
    private static readonly string AllUnusualTexts = string.Concat(UnusualTexts.All);

    // Odds has the tuning, and says which bugs each value aims at. This instance has the values that depend on the lab's part (A to D).
    private readonly Odds _odds = new(hasRecovery: part is 'B' or 'C', hasRivals: part == 'C', hasTransactions: part == 'D');
    private readonly List<DrawnOperation> _operations = [];
    private readonly Stack<DrawnOperation> _interrupted = []; // The operations for which ActMeanwhile is running; the latest is on top.
    private IReadOnlyList<string> _keys = [];
    private IReadOnlyList<Group> _used = []; // The groups that this plan works with.
    private IReadOnlyList<Action> _actions = [];
    private IReadOnlyList<Action> _actionsMeanwhile = []; // The actions to pick from during an interruption.
    private IReadOnlyList<Action<SearchMessage>> _interruptions = []; // The faults to pick from when a countdown reaches 0.
    private (int Interrupt, int Race, int EqualValue, int CheckedKeys, int OldRequests) _percents; // Drawn from Odds for each round.
    private Action? _firstActionMeanwhile;
    private bool _isInterleaving; // Set by Interleave. Each operation then gets a countdown, which only pauses its caller.
    private bool _hasEnlarged; // Whether GrowIntoStressTest has taken effect, which it may do only once.
    private int _actionsLeft; // The rest of the round. Nested actions count too, which bounds the recursion.
    private int _outagesLeft;
    private int _transactionsMeanwhile; // How many transactions RunManyTransactions may still run in this round.
    private int _lastValueNumber;

    // Lets groups join, runs rounds of random actions, and finally replays old requests. ShardSteps then checks the results.
    protected override void Draw()
    {
        DrawKeys();
        _used = [.. Dice.Shuffled(Groups).Take(Dice.Pick(Odds.Groups))];
        if (Dice.Chance(Odds.ReplaceControllersPercent))
            ReplaceControllersStep();
        AwaitLeaders();
        foreach (var group in _used.Take(Dice.Chance(_odds.FirstJoinsPercent) ? Dice.Pick(_odds.FirstJoinCounts) : 0))
        {
            JoinStep(Controllers[0], group);
            if (IsAtWork(Controllers[0])) // Its operation is under way, and it is neither down nor paused.
                AwaitCallerStep(Odds.LongWait, Controllers[0]);
        }

        if (Changes.LatestConfiguration.Groups.Count > 1 && Dice.Chance(_odds.FillShardPercent))
            FillShard();
        for (int round = 0; round < Odds.Rounds; round++)
        {
            DrawStyle();
            for (_actionsLeft = Dice.Between(Odds.ActionsMin, Odds.ActionsMax); _actionsLeft-- > 0;)
            {
                (_outagesLeft > 0 && Dice.Chance(Odds.OutageNowPercent) ? RunOutage : Dice.Pick(_actions))(); // Runs one action.
                for (int left = Dice.Chance(Odds.EndFaultsPercent) ? Odds.FaultsEndedMax : 0; left > 0 && Faults.InForce.Any(); left--)
                    EndAnyFault();
            }
        }

        if (Dice.Chance(Odds.RestartAtEnd))
            Restart(_used);
        for (int left = Dice.Pick(Odds.FinalBatchCounts); left > 0; left--)
            DeliverOldRequests();
    }

    // Runs inside a step, before each message arrives and after each send or save. It interrupts the operation, races it with a new one,
    // or lets the base class inject a random fault. Countdowns skip repeats (IsIdle) and clients' calls to the configuration store.
    protected override void DrawAt(SearchPoint point)
    {
        if (point is not { IsIdle: false, Message: { } message } || LastOperationOf(message.Caller) is not { } operation)
        {
            base.DrawAt(point);
            return;
        }

        bool isCallOfGroup = Callee(message) != Cluster.Store;
        if (isCallOfGroup && !message.IsReply)
            operation.Requests.Add(message);
        if ((isCallOfGroup || operation.Caller is Controller) && message.IsReply == operation.CountsReplies && --operation.Countdown == 0)
        {
            operation.IsInterrupted = true;
            (_isInterleaving ? PauseCaller : Dice.Pick(_interruptions))(message);
        }
        else if (Dice.Chance(_percents.Race))
        {
            Dice.OneOf<Func<DrawnOperation?>>(BeginGet, BeginGet, BeginWrite, BeginWrite, BeginChange)();
        }
        else
        {
            base.DrawAt(point);
        }
    }

    private void DrawKeys()
    {
        // This list has two adjacent keys for each shard, so the index "first ^ 1" gives the other key of the same shard.
        var all = ShardCluster.Keys;
        int first = Dice.Between(0, all.Count - 1);
        string[] others = [all[first ^ 1], UnusualText(), .. Enumerable.Range(0, _odds.Keys.Max()).Select(_ => Dice.Pick(all))];
        int count = Dice.Pick(_odds.Keys);
        _keys = [.. Dice.Shuffled(others).Prepend(all[first]).Distinct().Take(count)];
    }

    // Puts many new keys in the first key's shard. The plan goes on with only one or two keys, so that its moves often pick this shard.
    private void FillShard()
    {
        _keys = [.. _keys.Take(Has.Transactions ? 2 : 1)];
        Begin(Clients, interruptWithin: 0, client => FillStep(client, Shards.Of(_keys[0])));
        Scale.DrawFill(Odds.RepetitionsMax); // Repeats that step with new keys.
    }

    private string UnusualText() => Dice.OneOf("", AllUnusualTexts, Dice.Pick(UnusualTexts.All));

    // Draws a round's mix of actions and faults (swarm testing). In the lists, a repeated entry is more likely, and a + b does both.
    private void DrawStyle()
    {
        RandomFaults.Timeout = Odds.Timeout;
        RandomFaults.DrawStyle();
        (RandomFaults.PerMille, RandomFaults.Left) = (Dice.Pick(Odds.FaultsPerMille), Dice.Pick(Odds.Faults));
        _percents = (Interrupt: Dice.Pick(Odds.InterruptPercents), Race: Dice.Pick(Odds.RacePercents),
            EqualValue: Dice.Pick(Odds.EqualValuePercents), CheckedKeys: Dice.Pick(Odds.CheckedKeysPercents),
            OldRequests: Dice.Pick(Odds.OldRequestPercents));

        // The usual actions, and those during an interruption. SomeOf keeps a random subset, because few kinds of action interact more.
        Action get = () => DriveOperation(BeginGet()), change = () => DriveOperation(BeginChange()),
            restart = () => Restart([Dice.Pick(_used)]);
        List<Action> actions = [Write, .. Dice.SomeOf(get, Write, DeliverOldRequests, ReadAll)];
        List<Action> meanwhile = [get, Write, EndAnyFault, .. Dice.SomeOf(get, Write, Write, DeliverOldRequests, change, change, ReadAll)];
        actions.AddRange(
            Has.Transactions ? [Write, Write, .. Dice.SomeOf(change, Write)] : [change, change, .. Dice.SomeOf(change, change, Write)]);
        if (Has.Recovery) // Controllers can crash, so also query or recover a change that is half done.
            meanwhile.AddRange(
                Dice.SomeOf(QueryStep, change, () => DriveOperation(Begin(Controllers, Odds.RequestsOfRecovery, RecoverStep))));

        // Actions that only some rounds have. More servers than groups means that each group has three servers instead of one.
        if (Dice.Chance(_odds.InterleavingPercent))
            actions.AddRange([Interleave, Interleave]);
        if (Dice.Chance(Servers.Count > Groups.Count ? Odds.ServerFaultsInLargeGroups : Odds.ServerFaultsOfSingleServers))
            actions.Add(Dice.OneOf(() => RandomFaults.HarmNode(), HarmServer, HarmServer, restart, () => ShutDownStep(Dice.Pick(_used))));
        if (Dice.Chance(_odds.EmptyGroupPercent))
            actions.Add(GiveAwayAllShards);
        _outagesLeft = Dice.Chance(_odds.OutageRoundPercent) ? 1 : 0;
        _transactionsMeanwhile = Dice.Chance(_odds.ManyTransactionsPercent) ? Dice.Pick(Odds.TransactionsMeanwhile) : 0;
        // The usual first action of an interruption. If a move loses a lock, that shows only if a conflicting write follows the move.
        var first = Has.Transactions ? Dice.OneOf(Write, change + Write, null) : Dice.OneOf(Write, change, null);
        (_actions, _actionsMeanwhile, _firstActionMeanwhile) = (actions, meanwhile, first);
        _interruptions = DrawInterruptions();
    }

    private DrawnOperation? BeginGet() =>
        Begin(Clients, Dice.Chance(Odds.InterruptedGet) ? 1 : 0, client => GetStep(client, Dice.Pick(_keys)));

    private DrawnOperation? BeginWrite()
    {
        if (!Has.Transactions || Dice.Chance(Odds.PlainPutPercent(isMeanwhile: _interrupted.Count > 0)))
            return Begin(Clients, Dice.Pick(Odds.RequestsOfPut), client => PutStep(client, DrawPut(Dice.Pick(_keys), isCheck: false)));
        // To provoke write skew, write the keys that an interrupted transaction only checks, and check those that it writes.
        var mirrored = _interrupted.FirstOrDefault(other => other.Puts.Any(put => put.Value is null));
        if (mirrored is not null && Dice.Chance(Odds.WriteSkewPercent))
            return BeginTransaction(mirrored.Puts.Select(put => DrawPut(put.Key, isCheck: put.Value is not null)));
        int count = Dice.Pick(_interrupted.Count > 0 ? Odds.KeysOfTransactionMeanwhile : Odds.KeysOfTransaction);
        string[] keys = [.. Dice.Shuffled(_keys).Take(count)];
        // The number of keys that are only checked and not written: none, all, or some but not all.
        int checks = !Dice.Chance(_percents.CheckedKeys) ? 0
            : Dice.Chance(Odds.ReadOnlyPercent) ? keys.Length : Dice.Between(Math.Min(1, keys.Length - 1), keys.Length - 1);
        return BeginTransaction(keys.Select((key, i) => DrawPut(key, isCheck: i < checks)));
    }

    private DrawnOperation? BeginTransaction(IEnumerable<PlannedPut> unordered)
    {
        var puts = Dice.Shuffled(unordered);
        // A transaction sends about two requests for each key, to lock and release it, and one for its decision.
        var transaction = Begin(Clients, (2 * puts.Length) + 1, client => PutAllStep(client, puts));
        transaction?.Puts = puts;
        return transaction;
    }

    private PlannedPut DrawPut(string key, bool isCheck) => new(
        key,
        isCheck ? null : Dice.Chance(_percents.EqualValue) ? Dice.OneOf("x", UnusualText()) : $"v{++_lastValueNumber}",
        Dice.Chance(_odds.WrongVersionPercent) ? Dice.OneOf(PlannedPut.OldOffset, PlannedPut.OldOffset, PlannedPut.TooHighOffset) : 0);

    private DrawnOperation? BeginChange()
    {
        int shard = Shards.Of(Dice.Pick(_keys));
        var targets = _used.Where(Changes.IsMember)
            .Where(one => one.Id != Changes.LatestConfiguration.Owners[shard] || Dice.Chance(Odds.NeedlessChange)).ToList();
        if (targets.Count > 0 && Dice.Chance(_odds.MoveInsteadOfJoin))
            return Begin(Controllers, Odds.RequestsOfMove, controller => MoveStep(controller, shard, Dice.Pick(targets)));
        var outside = _used.Where(one => !Changes.IsMember(one)).ToList();
        var group = Dice.Pick(targets.Count == 0 && outside.Count > 0 ? outside : _used);
        // The group joins if it is outside, and otherwise leaves. NeedlessChange inverts that, to request a change with no effect.
        var step = outside.Contains(group) == Dice.Chance(Odds.NeedlessChange) ? LeaveStep : JoinStep;
        return Begin(Controllers, Dice.Pick(Odds.RequestsOfJoin), controller => step(controller, group));
    }

    /// <summary>Begins an operation of a random ready caller, and may plan to interrupt it. Returns null if none is ready.</summary>
    /// <param name="interruptWithin">Any interruption comes within this many messages; 0 for none. An interleaving ignores this.</param>
    private DrawnOperation? Begin<T>(IReadOnlyList<T> callers, int interruptWithin, Action<T> step)
        where T : NodeHandle
    {
        if (callers.Where(IsReady).ToList() is not { Count: > 0 } ready)
            return null;
        var caller = Dice.Pick(ready);
        // Nested interruptions get rarer. Count only callers of the same kind, so that a client and a controller often both stop half-way.
        int interruptedOfKind = _interrupted.Count(other => other.Caller is T);
        bool willBeInterrupted = interruptWithin > 0 && Dice.Chance(Odds.ReducedInterruptPercent(_percents.Interrupt, interruptedOfKind));
        int countdown = _isInterleaving ? 1 : willBeInterrupted ? Dice.Between(1, interruptWithin) : 0;
        var operation = new DrawnOperation(caller) { Countdown = countdown, CountsReplies = Dice.Chance(Odds.InterruptAtReply) };
        _operations.Add(operation);
        step(caller);
        return operation;
    }

    // Runs an operation until it ends or is blocked, and handles its interruption. For null (no caller was ready), it ends a fault instead.
    private void DriveOperation(DrawnOperation? operation)
    {
        if (operation is not { Caller: var caller })
        {
            EndAnyFault();
            return;
        }

        // Wait long enough for a resend, and then for an old lock to be cleared. A blocked caller only polls, so spend little time on it.
        if (IsAtWork(caller))
            AwaitCallerStep(!MayBeBlocked(caller) || Dice.Chance(_odds.ShortWaitWhileBlocked) ? Odds.ShortWait : Odds.InstantWait, caller);
        if (IsAtWork(caller) && !MayBeBlocked(caller))
            AwaitCallerStep(Odds.LongWait, caller);
        if (IsAtWork(caller) && Dice.Chance(Odds.PauseWhileBlocked))
            Faults.Pause(caller.Node, SearchFaults.Forever);
        if (!operation.IsInterrupted)
            return;
        operation.IsInterrupted = false;
        _interrupted.Push(operation);
        ActMeanwhile();
        _interrupted.Pop();
        if (Dice.Chance(Odds.ResumeInterrupted))
            EndFaultsAndContinue(caller.Node);
    }

    // Runs actions while an operation is interrupted or a server is harmed. They may take _actionsLeft down to -ExtraActionsMax.
    private void ActMeanwhile()
    {
        if (Dice.Chance(_percents.OldRequests))
            DeliverOldRequests();
        if (Dice.Chance(Odds.UsualFirstActionPercent) && _actionsLeft-- > -Odds.ExtraActionsMax)
            _firstActionMeanwhile?.Invoke();
        for (int left = Dice.Pick(Odds.ActionCountsMeanwhile); left > 0 && _actionsLeft-- > -Odds.ExtraActionsMax; left--)
            Dice.Pick(_actionsMeanwhile)();
        if (_transactionsMeanwhile > 0 && _interrupted.TryPeek(out var waiting) && waiting is { Caller: Client, Requests.Count: > 1 })
            RunManyTransactions();
        // Scale.Drawn says whether this trial was chosen as a stress test, and whether it should grow by a long wait or by repetitions.
        if (!_hasEnlarged && _interrupted.TryPeek(out var latest) && Scale.Drawn is Dimensions.Durations or Dimensions.Repetitions)
            GrowIntoStressTest(Scale.Drawn == Dimensions.Durations ? latest : BeginOperationToRepeat());
        else if (_interrupted.Count > 0 && Dice.Chance(Odds.SleepMeanwhile))
            Scale.DrawSleep(World.Nodes, Odds.SleepMax);
        if (Dice.Chance(Odds.ReadMeanwhile))
            ReadAll();
    }

    // Begins a transaction or a move, which a stress test then repeats many times during an interruption.
    private DrawnOperation? BeginOperationToRepeat() => Has.Transactions && Dice.Chance(Odds.RepeatedTransaction)
        ? Begin(Clients, interruptWithin: 0, one => PutAllStep(one, [.. _keys.Select(key => new PlannedPut(key, $"v{++_lastValueNumber}"))]))
        : Begin(Controllers, interruptWithin: 0, controller => MoveToNextGroupStep(controller, Shards.Of(Dice.Pick(_keys))));

    // Null means that no caller was ready to begin the operation. A later interruption then tries again.
    private void GrowIntoStressTest(DrawnOperation? operation)
    {
        _hasEnlarged = operation is not null;
        if (_hasEnlarged)
            Scale.DrawNow(); // Repeats the operation that has just begun, or lets a long time pass.
    }

    private void Write() => DriveOperation(BeginWrite());

    private void ReadAll()
    {
        foreach (string key in Dice.Shuffled(_keys))
        {
            if (Begin(Clients, interruptWithin: 0, client => GetStep(client, key)) is not { } get)
                return;
            DriveOperation(get);
            if (!IsReady(get.Caller))
                return;
        }
    }

    // Runs so many transactions that a group may forget whether the interrupted one has committed. It happens once a round at most.
    private void RunManyTransactions()
    {
        int left = _transactionsMeanwhile;
        for (_transactionsMeanwhile = 0; left > 0 && Clients.FirstOrDefault(IsReady) is { } client; left--)
        {
            var puts = Dice.Shuffled(_keys).Select(key => new PlannedPut(key, $"v{++_lastValueNumber}")).ToList();
            Begin([client], interruptWithin: 0, one => PutAllStep(one, puts));
            if (IsAtWork(client))
                AwaitCallerStep(Odds.LongWait, client);
            if (IsAtWork(client))
                return;
        }
    }

    private void GiveAwayAllShards()
    {
        var groups = Dice.Shuffled(_used.Where(Changes.IsMember));
        if (groups.Length < 2)
            return;
        foreach (int shard in Enumerable.Range(0, Shards.Count).Where(shard => Changes.LatestConfiguration.Owners[shard] == groups[0].Id))
        {
            if (Changes.IsMember(groups[1]))
                DriveOperation(Begin(Controllers, interruptWithin: 0, controller => MoveStep(controller, shard, groups[1])));
        }

        if (Dice.Chance(Odds.LeaveWithoutShards))
            DriveOperation(Begin(Controllers, Odds.RequestsOfLeave, controller => LeaveStep(controller, groups[0])));
    }

    private static SimulatedNode Callee(SearchMessage message) => message.IsReply ? message.From : message.To;

    // A fault of length zero ends at once. One that is Forever lasts until a later step ends it, or the plan is over.
    private IReadOnlyList<Action<SearchMessage>> DrawInterruptions()
    {
        Action<SearchMessage> stop = CrashOrPause, lose = _ => Messages.Lose(), hold = _ => Messages.Hold(SearchFaults.Forever);
        List<Action<SearchMessage>> all =
        [
            stop, .. Enumerable.Repeat(lose + stop, Odds.LoseAndStopWeight), hold + stop, lose + CutCallerOffCallee, lose, Duplicate,
            message => Messages.Hold(Dice.Pick(Odds.HoldTimes)),
            message => Faults.Crash(Callee(message), Dice.OneOf(TimeSpan.Zero, SearchFaults.Forever)),
        ];
        if (Servers.Count > Groups.Count) // Only in a group of several servers can a server be isolated.
            all.AddRange(Enumerable.Repeat<Action<SearchMessage>>(IsolateCallee, Odds.IsolateWeight));
        return Dice.SomeOf(all);
    }

    private void CrashOrPause(SearchMessage message)
    {
        if (Faults.Allows(Harm.Crash, message.Caller) && Dice.Chance(_odds.CrashInsteadOfPause))
            Faults.Crash(message.Caller, TimeSpan.Zero);
        else
            Faults.Pause(message.Caller, SearchFaults.Forever);
    }

    // Duplicates a request. At a reply, it holds that reply and repeats the request, so that the caller first gets the reply to the copy.
    private void Duplicate(SearchMessage message)
    {
        if (message.IsReply)
            RandomFaults.ReplyToCopy(message);
        else
            Messages.Duplicate(TimeSpan.Zero);
    }

    // Cuts off the caller from the whole group that it is calling, or from the configuration store. It still reaches all other groups.
    private void CutCallerOffCallee(SearchMessage message) => Faults.Separate(
        [message.Caller], GroupOf(Callee(message))?.Servers.Select(one => one.Node).ToList() ?? [Cluster.Store], SearchFaults.Forever);

    // Cuts off the called server, so its group won't learn what it answers. A new countdown may harm the caller as it acts on that answer.
    private void IsolateCallee(SearchMessage message)
    {
        CutOffFromPeers(Callee(message));
        var operation = LastOperationOf(message.Caller)!;
        (operation.Countdown, operation.CountsReplies) = (Dice.Between(0, Odds.RequestsAfterCutMax), Dice.Chance(Odds.ReplyAfterCut));
    }

    // Cuts off a server from the rest of its group. Clients and controllers still reach it.
    private void CutOffFromPeers(SimulatedNode node)
    {
        if (GroupOf(node) is { } group)
            Faults.Separate([node], [.. group.Servers.Select(server => server.Node).Where(other => other != node)], SearchFaults.Forever);
    }

    // Begins several operations, and lets them take turns of a few messages each, so that any can overtake any other at any message.
    private void Interleave()
    {
        _isInterleaving = true;
        Func<DrawnOperation?>[] rivals = Has.Rivals ? [BeginChange, BeginChange, Dice.OneOf(BeginChange, BeginWrite)]
            : [BeginWrite, Dice.OneOf(BeginChange, BeginWrite), Dice.OneOf(BeginGet, BeginWrite)];
        List<DrawnOperation> all = [.. rivals.Take(Dice.Pick(Odds.RivalCounts)).Select(begin => begin()).OfType<DrawnOperation>()];
        for (int left = Odds.TurnsMax; left > 0 && all.FindAll(one => one.Caller.Node.IsPaused) is [_, ..] waiting; left--)
        {
            var next = Dice.Pick(waiting);
            next.Countdown = Dice.Pick(Odds.RequestsInTurn);
            Faults.Recover(next.Caller.Node);
            AwaitCallerStep(Odds.InstantWait, next.Caller);
        }

        _isInterleaving = false;
        all.ForEach(one => one.IsInterrupted = false);
        ReadAll();
        foreach (var operation in Dice.Shuffled(all))
            EndFaultsAndContinue(operation.Caller.Node);
    }

    private void PauseCaller(SearchMessage message) => Faults.Pause(message.Caller, SearchFaults.Forever);

    private void HarmServer()
    {
        var group = Dice.Pick(_used);
        var server = group.Leader is { } leader && Dice.Chance(Odds.HarmLeaderPercent) ? leader : Dice.Pick(group.Servers);
        if (group.Servers.Count == 1 || Dice.Chance(Odds.CrashInsteadOfCut))
            Faults.Crash(server.Node, SearchFaults.Forever);
        else
            CutOffFromPeers(server.Node);
        ActMeanwhile();
    }

    // Takes a group down for so long that a caller may be tempted to give up.
    private void RunOutage()
    {
        _outagesLeft--;
        var servers = Dice.Pick(_used).Servers;
        foreach (var server in servers)
            Faults.Crash(server.Node, SearchFaults.Forever);
        var change = Dice.Chance(Odds.ChangeInOutage) ? BeginChange() : null;
        var write = Dice.OneOf<Func<DrawnOperation?>>(BeginWrite, BeginGet)();
        if (new[] { change, write }.FirstOrDefault(operation => operation is not null && IsAtWork(operation.Caller)) is { } blocked)
            AwaitCallerStep(Dice.Pick(Odds.OutageSeconds).Seconds(), blocked.Caller);
        foreach (var server in servers)
            EndFaultsAndContinue(server.Node);
        DriveOperation(change);
        DriveOperation(write);
        ReadAll();
    }

    private void Restart(IReadOnlyList<Group> groups)
    {
        foreach (var group in groups)
            RestartStep(group);
        AwaitLeaders();
    }

    // Delivers some requests of the interrupted operation or of an earlier one: again, or for the first time if they were lost or held.
    private void DeliverOldRequests()
    {
        var candidates = _operations.FindAll( // Mostly those with more requests than a put needs, such as moves and transactions.
            operation => operation.Requests.Count > (Dice.Chance(Odds.OldRequestsOfShortOperation) ? 0 : Odds.RequestsOfPut.Max()));
        if (!(_interrupted.TryPeek(out var chosen) && Dice.Chance(Odds.OldRequestsOfInterrupted)) && candidates.Count > 0)
            chosen = Dice.Pick(candidates); // Otherwise, it stays the latest interrupted operation, or null if there is none.
        if (chosen is not { Requests: [_, ..] requests })
            return;
        var older = requests.Take(Dice.Chance(Odds.OnlyOlderRequests) ? Dice.Between(1, requests.Count) : requests.Count);
        foreach (var request in Dice.Shuffled(older).Take(Dice.Pick(Odds.OldRequestBatchSizes)))
            Messages.Deliver(request);
    }

    private void EndAnyFault()
    {
        if (Faults.InForce.ToList() is { Count: > 0 } faults)
            EndFaultsAndContinue(Dice.Pick(faults).Node);
    }

    // Ends a node's faults. Then lets a caller's last operation go on uninterrupted or, for a server, waits for the elections.
    private void EndFaultsAndContinue(SimulatedNode node)
    {
        if (Faults.InForce.Any(fault => fault.Node == node))
            Faults.Recover(node);
        if (LastOperationOf(node) is not { } operation)
        {
            AwaitLeaders();
            return;
        }

        operation.Countdown = 0;
        DriveOperation(operation);
    }

    private void AwaitLeaders()
    {
        if (!AllGroupsHaveLeaders())
            AwaitLeadersStep();
    }

    // Whether waiting may be futile: a client's shard may have no owner now, the caller is harmed itself, or a group lacks a majority.
    private bool MayBeBlocked(NodeHandle caller)
    {
        var harmed = Faults.InForce.Where(fault => fault.Duration == SearchFaults.Forever && (fault.Harm & Harm.Messages) == Harm.None)
            .Select(fault => fault.Node).ToList();
        return (caller is Client && (Changes.PendingCount > 0 || Changes.LatestConfiguration.Number == 0)) || harmed.Contains(caller.Node)
            || Groups.Any(group => group.Servers.Count(server => !harmed.Contains(server.Node)) < group.Majority);
    }

    private DrawnOperation? LastOperationOf(SimulatedNode node) => _operations.FindLast(operation => operation.Caller.Node == node);

    private sealed record DrawnOperation(NodeHandle Caller)
    {
        public List<SearchMessage> Requests { get; } = []; // Those sent to groups, without mere repeats.
        public IReadOnlyList<PlannedPut> Puts { get; set; } = []; // Empty unless it is a transaction.
        public int Countdown { get; set; } // The requests, or replies, until it is interrupted; 0 or less for never.
        public bool CountsReplies { get; set; }
        public bool IsInterrupted { get; set; } // The countdown has fired, and DriveOperation has not yet acted on that.
    }
}
