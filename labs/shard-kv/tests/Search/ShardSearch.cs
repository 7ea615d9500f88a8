namespace Labs.ShardKvLab.Tests;

/// <summary>Draws plans. A change or a transaction is a chain of messages, so the plan often interrupts an operation at one of them.
/// Meanwhile, others use and move the same few keys, and old requests arrive again. Then the operation goes on.</summary>
/// <remarks><see cref="Begin"/> starts an operation, and may give it a countdown of messages, at whose end <see cref="DrawAt"/> interrupts
/// it. <see cref="Continue"/> then draws other <i>actions</i>, which may be interrupted in turn; <c>_actionsLeft</c> bounds this recursion.
/// In the lists of actions, a repeated entry has more weight, and <c>a + b</c> does both.</remarks>
internal sealed class ShardSearch(ShardCluster cluster, char part) : ShardSteps(cluster, part)
{
    private static readonly string AllUnusual = string.Concat(UnusualTexts.All);

    private readonly Odds _odds = new(hasRecovery: part is 'B' or 'C', hasRivals: part == 'C', hasTransactions: part == 'D');
    private readonly List<DrawnOperation> _drawn = [];
    private readonly Stack<DrawnOperation> _interrupted = [];
    private IReadOnlyList<string> _keys = [];
    private IReadOnlyList<Group> _used = [];
    private IReadOnlyList<Action> _actions = [];
    private IReadOnlyList<Action> _actionsMeanwhile = [];
    private IReadOnlyList<Action<SearchMessage>> _interruptions = [];
    private (int Interrupt, int Race, int EqualValue, int CheckedKeys, int OldRequests) _percent;
    private Action? _firstActionMeanwhile;
    private bool _isInterleaving;
    private bool _hasEnlarged;
    private int _actionsLeft;
    private int _outagesLeft;
    private int _transactionsMeanwhile;
    private int _lastValueNumber;

    protected override void Draw()
    {
        DrawKeys();
        _used = [.. Dice.Shuffled(Groups).Take(Dice.Pick(Odds.Groups))];
        if (Dice.Chance(Odds.NewControllers))
            ReplaceControllersStep();
        AwaitLeaders();
        foreach (var group in _used.Take(Dice.Chance(_odds.FirstJoins) ? Dice.Pick(_odds.JoinedGroups) : 0))
        {
            JoinStep(Controllers[0], group);
            if (IsAtWork(Controllers[0]))
                AwaitStep(Odds.LongWait, Controllers[0]);
        }

        if (Changes.Known.Groups.Count > 1 && Dice.Chance(_odds.FullShard))
            FillShard();
        for (int round = 0; round < Odds.Rounds; round++)
        {
            DrawStyle();
            for (_actionsLeft = Dice.Between(Odds.MovesMin, Odds.MovesMax); _actionsLeft-- > 0;)
            {
                (_outagesLeft > 0 && Dice.Chance(Odds.OutageNow) ? Outage : Dice.Pick(_actions))();
                for (int left = Dice.Chance(Odds.FaultsEnd) ? Odds.FaultsEndedMax : 0; left > 0 && Faults.InForce.Any(); left--)
                    EndAnyFault();
            }
        }

        if (Dice.Chance(Odds.RestartAtEnd))
            Restart(_used);
        for (int left = Dice.Pick(Odds.OldRequestsAtEnd); left > 0; left--)
            DeliverOld();
    }

    protected override void DrawAt(SearchPoint point)
    {
        if (point is not { IsIdle: false, Message: { } message } || LastOf(message.Caller) is not { } operation)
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
        else if (Dice.Chance(_percent.Race))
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
        // Two neighbours in this list belong to the same shard.
        var all = ShardCluster.Keys;
        int first = Dice.Between(0, all.Count - 1);
        string[] more = [all[first ^ 1], UnusualText(), .. Enumerable.Range(0, _odds.Keys.Max()).Select(_ => Dice.Pick(all))];
        int count = Dice.Pick(_odds.Keys);
        _keys = [.. Dice.Shuffled(more).Prepend(all[first]).Distinct().Take(count)];
    }

    // The usual actions then carry this shard around.
    private void FillShard()
    {
        _keys = [.. _keys.Take(Has.Transactions ? 2 : 1)];
        Begin(Clients, 0, client => FillStep(client, Shards.Of(_keys[0])));
        Scale.DrawFill(Odds.RepetitionsMax);
    }

    private string UnusualText() => Dice.OneOf("", AllUnusual, Dice.Pick(UnusualTexts.All));

    // Draws what varies between rounds: the odds, the actions, and the kinds of interruption.
    private void DrawStyle()
    {
        RandomFaults.Timeout = Odds.Timeout;
        RandomFaults.DrawStyle();
        (RandomFaults.PerMille, RandomFaults.Left) = (Dice.Pick(Odds.FaultsPerMille), Dice.Pick(Odds.Faults));
        _percent = (
            Interrupt: Dice.Pick(Odds.Interruptions),
            Race: Dice.Pick(Odds.Races),
            EqualValue: Dice.Pick(Odds.EqualValues),
            CheckedKeys: Dice.Pick(Odds.CheckedKeys),
            OldRequests: Dice.Pick(Odds.OldRequestsMeanwhile));
        Action get = () => Continue(BeginGet()), change = () => Continue(BeginChange()), restart = () => Restart([Dice.Pick(_used)]);
        List<Action> actions = [Write, .. Dice.SomeOf(get, Write, DeliverOld, ReadAll)];
        List<Action> meanwhile = [get, Write, EndAnyFault, .. Dice.SomeOf(get, Write, Write, DeliverOld, change, change, ReadAll)];
        actions.AddRange(Has.Transactions
            ? [Write, Write, .. Dice.SomeOf(change, Write)]
            : [change, change, .. Dice.SomeOf(change, change, Write)]);
        if (Has.Recovery)
            meanwhile.AddRange(Dice.SomeOf(QueryStep, change, () => Continue(Begin(Controllers, Odds.RequestsOfRecovery, RecoverStep))));
        if (Dice.Chance(_odds.Interleaving))
            actions.AddRange([Interleave, Interleave]);
        if (Dice.Chance(Servers.Count > Groups.Count ? Odds.ServerFaultsInLargeGroups : Odds.ServerFaultsOfSingleServers))
            actions.Add(Dice.OneOf(() => RandomFaults.HarmNode(), HarmServer, HarmServer, restart, () => ShutDownStep(Dice.Pick(_used))));
        if (Dice.Chance(_odds.GroupWithoutShards))
            actions.Add(GiveAwayAllShards);
        _outagesLeft = Dice.Chance(_odds.Outage) ? 1 : 0;
        _transactionsMeanwhile = Dice.Chance(_odds.ManyTransactions) ? Dice.Pick(Odds.TransactionsMeanwhile) : 0;
        // A lock that a move has lost shows only if a rival follows the move.
        var first = Has.Transactions ? Dice.OneOf(Write, change + Write, null) : Dice.OneOf(Write, change, null);
        (_actions, _actionsMeanwhile, _firstActionMeanwhile) = (actions, meanwhile, first);
        _interruptions = DrawInterruptions();
    }

    // ---- Operations ----------------------------------------------------------------------------------------------------------

    private DrawnOperation? BeginGet() =>
        Begin(Clients, Dice.Chance(Odds.InterruptedGet) ? 1 : 0, client => GetStep(client, Dice.Pick(_keys)));

    private DrawnOperation? BeginWrite()
    {
        if (!Has.Transactions || Dice.Chance(Odds.PlainPut(isMeanwhile: _interrupted.Count > 0)))
            return Begin(Clients, Dice.Pick(Odds.RequestsOfPut), client => PutStep(client, DrawPut(Dice.Pick(_keys), isCheck: false)));
        // A mirrored rival writes the keys that an interrupted transaction only checks, and checks those that it writes.
        var mirrored = _interrupted.FirstOrDefault(other => other.Puts.Any(put => put.Value is null));
        if (mirrored is not null && Dice.Chance(Odds.MirroredRival))
            return BeginTransaction(mirrored.Puts.Select(put => DrawPut(put.Key, isCheck: put.Value is not null)));
        int count = Dice.Pick(_interrupted.Count > 0 ? Odds.KeysOfTransactionMeanwhile : Odds.KeysOfTransaction);
        string[] keys = [.. Dice.Shuffled(_keys).Take(count)];
        int checks = !Dice.Chance(_percent.CheckedKeys) ? 0
            : Dice.Chance(Odds.OnlyChecks) ? keys.Length
            : Dice.Between(Math.Min(1, keys.Length - 1), keys.Length - 1);
        return BeginTransaction(keys.Select((key, i) => DrawPut(key, isCheck: i < checks)));
    }

    private DrawnOperation? BeginTransaction(IEnumerable<PlannedPut> unordered)
    {
        var puts = Dice.Shuffled(unordered);
        var transaction = Begin(Clients, (2 * puts.Length) + 1, client => PutAllStep(client, puts));
        transaction?.Puts = puts;
        return transaction;
    }

    private PlannedPut DrawPut(string key, bool isCheck) => new(
        key,
        isCheck ? null : Dice.Chance(_percent.EqualValue) ? Dice.OneOf("x", UnusualText()) : $"v{++_lastValueNumber}",
        Dice.Chance(_odds.WrongVersion) ? Dice.OneOf(PlannedPut.Old, PlannedPut.Old, PlannedPut.TooHigh) : 0);

    private DrawnOperation? BeginChange()
    {
        int shard = Shards.Of(Dice.Pick(_keys));
        var targets = _used.Where(Changes.IsMember)
            .Where(one => one.Id != Changes.Known.Owners[shard] || Dice.Chance(Odds.NeedlessChange)).ToList();
        if (targets.Count > 0 && Dice.Chance(_odds.MoveInsteadOfJoin))
            return Begin(Controllers, Odds.RequestsOfMove, controller => MoveStep(controller, shard, Dice.Pick(targets)));
        var outside = _used.Where(one => !Changes.IsMember(one)).ToList();
        var group = Dice.Pick(targets.Count == 0 && outside.Count > 0 ? outside : _used);
        // Usually an outside group joins, and a member leaves. A needless change does the opposite.
        var step = outside.Contains(group) == Dice.Chance(Odds.NeedlessChange) ? LeaveStep : JoinStep;
        return Begin(Controllers, Dice.Pick(Odds.RequestsOfJoin), controller => step(controller, group));
    }

    /// <summary>Begins an operation of any caller that is ready, and may plan to interrupt it. Returns null if none is ready.</summary>
    /// <remarks>An interruption is at one of the first <paramref name="requests"/> or replies; in an interleaving, at the first.</remarks>
    private DrawnOperation? Begin<T>(IReadOnlyList<T> callers, int requests, Action<T> step)
        where T : NodeHandle
    {
        if (callers.Where(IsReady).ToList() is not { Count: > 0 } ready)
            return null;
        var caller = Dice.Pick(ready);
        // An operation of the other kind is the more interesting one to meet half-way.
        int waiting = _interrupted.Count(other => other.Caller is T);
        bool willBeInterrupted = requests > 0 && Dice.Chance(Odds.InterruptBeside(_percent.Interrupt, waiting));
        int countdown = _isInterleaving ? 1 : willBeInterrupted ? Dice.Between(1, requests) : 0;
        var operation = new DrawnOperation(caller) { Countdown = countdown, CountsReplies = Dice.Chance(Odds.InterruptAtReply) };
        _drawn.Add(operation);
        step(caller);
        return operation;
    }

    /// <summary>Lets an operation go on until it ends, is blocked, or is interrupted. If none could begin, ends a fault.</summary>
    private void Continue(DrawnOperation? operation)
    {
        if (operation is not { Caller: var caller })
        {
            EndAnyFault();
            return;
        }

        if (IsAtWork(caller))
            AwaitStep(!MayBeBlocked(caller) || Dice.Chance(_odds.ShortWaitWhileBlocked) ? Odds.ShortWait : Odds.Instant, caller);
        if (IsAtWork(caller) && !MayBeBlocked(caller))
            AwaitStep(Odds.LongWait, caller);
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

    // Acts while an operation is interrupted or a server is harmed. These actions may overdraw _actionsLeft by ExtraMovesMax.
    private void ActMeanwhile()
    {
        if (Dice.Chance(_percent.OldRequests))
            DeliverOld();
        if (Dice.Chance(Odds.UsualFirstMove) && _actionsLeft-- > -Odds.ExtraMovesMax)
            _firstActionMeanwhile?.Invoke();
        for (int left = Dice.Pick(Odds.MovesMeanwhile); left > 0 && _actionsLeft-- > -Odds.ExtraMovesMax; left--)
            Dice.Pick(_actionsMeanwhile)();
        if (_transactionsMeanwhile > 0 && _interrupted.TryPeek(out var waiting) && waiting is { Caller: Client, Requests.Count: > 1 })
            RunManyTransactions();
        if (!_hasEnlarged && _interrupted.TryPeek(out var first) && Scale.Drawn is Dimensions.Durations or Dimensions.Repetitions)
            Enlarge(Scale.Drawn == Dimensions.Durations ? first : BeginRepeated());
        else if (_interrupted.Count > 0 && Dice.Chance(Odds.SleepMeanwhile))
            Scale.DrawSleep(World.Nodes, Odds.SleepMax);
        if (Dice.Chance(Odds.ReadMeanwhile))
            ReadAll();
    }

    // While an operation is interrupted, many transactions or configurations pass.
    private DrawnOperation? BeginRepeated() => Has.Transactions && Dice.Chance(Odds.RepeatedTransaction)
        ? Begin(Clients, 0, client => PutAllStep(client, [.. _keys.Select(key => new PlannedPut(key, $"v{++_lastValueNumber}"))]))
        : Begin(Controllers, 0, controller => MoveOnStep(controller, Shards.Of(Dice.Pick(_keys))));

    // Repeats an operation that has just begun, or lets a long time pass.
    private void Enlarge(DrawnOperation? operation)
    {
        _hasEnlarged = operation is not null;
        if (_hasEnlarged)
            Scale.DrawNow();
    }

    private void Write() => Continue(BeginWrite());

    private void ReadAll()
    {
        foreach (string key in Dice.Shuffled(_keys))
        {
            if (Begin(Clients, 0, client => GetStep(client, key)) is not { } get)
                return;
            Continue(get);
            if (!IsReady(get.Caller))
                return;
        }
    }

    // So many transactions pass that a group may be tempted to forget the earlier ones.
    private void RunManyTransactions()
    {
        int left = _transactionsMeanwhile;
        for (_transactionsMeanwhile = 0; left > 0 && Clients.FirstOrDefault(IsReady) is { } client; left--)
        {
            var puts = Dice.Shuffled(_keys).Select(key => new PlannedPut(key, $"v{++_lastValueNumber}")).ToList();
            Begin([client], 0, one => PutAllStep(one, puts));
            if (IsAtWork(client))
                AwaitStep(Odds.LongWait, client);
            if (IsAtWork(client))
                return;
        }
    }

    // A group gives away all of its shards, one by one, and may then leave.
    private void GiveAwayAllShards()
    {
        var groups = Dice.Shuffled(_used.Where(Changes.IsMember));
        if (groups.Length < 2)
            return;
        foreach (int shard in Enumerable.Range(0, Shards.Count).Where(shard => Changes.Known.Owners[shard] == groups[0].Id))
        {
            if (Changes.IsMember(groups[1]))
                Continue(Begin(Controllers, 0, controller => MoveStep(controller, shard, groups[1])));
        }

        if (Dice.Chance(Odds.LeaveWithoutShards))
            Continue(Begin(Controllers, Odds.RequestsOfLeave, controller => LeaveStep(controller, groups[0])));
    }

    // ---- Faults --------------------------------------------------------------------------------------------------------------

    private static SimulatedNode Callee(SearchMessage message) => message.IsReply ? message.From : message.To;

    private IReadOnlyList<Action<SearchMessage>> DrawInterruptions()
    {
        Action<SearchMessage> stop = Stop, lose = _ => Messages.Lose(), hold = _ => Messages.Hold(SearchFaults.Forever);
        List<Action<SearchMessage>> all =
        [
            stop,
            .. Enumerable.Repeat(lose + stop, Odds.LoseAndStopWeight),
            hold + stop,
            lose + KeepAway,
            lose,
            Duplicate,
            message => Messages.Hold(Dice.Pick(Odds.HoldTimes)),
            message => Faults.Crash(Callee(message), Dice.OneOf(TimeSpan.Zero, SearchFaults.Forever)),
        ];
        if (Servers.Count > Groups.Count)
            all.AddRange(Enumerable.Repeat<Action<SearchMessage>>(Isolate, Odds.IsolateWeight));
        return Dice.SomeOf(all);
    }

    private void Stop(SearchMessage message)
    {
        if (Faults.Allows(Harm.Crash, message.Caller) && Dice.Chance(_odds.CrashInsteadOfPause))
            Faults.Crash(message.Caller, TimeSpan.Zero);
        else
            Faults.Pause(message.Caller, SearchFaults.Forever);
    }

    // The caller may get the reply to the copy.
    private void Duplicate(SearchMessage message)
    {
        if (message.IsReply)
            RandomFaults.ReplyToCopy(message);
        else
            Messages.Duplicate(TimeSpan.Zero);
    }

    // The caller still reaches all other groups.
    private void KeepAway(SearchMessage message) => Faults.Separate(
        [message.Caller],
        GroupOf(Callee(message))?.Servers.Select(server => server.Node).ToList() ?? [Cluster.Store],
        SearchFaults.Forever);

    // Whatever the server answers now, its group won't know. The next interruption may stop the caller with that answer.
    private void Isolate(SearchMessage message)
    {
        Isolate(Callee(message));
        var operation = LastOf(message.Caller)!;
        (operation.Countdown, operation.CountsReplies) = (Dice.Between(0, Odds.RequestsAfterCutMax), Dice.Chance(Odds.ReplyAfterCut));
    }

    // Clients and controllers still reach the server.
    private void Isolate(SimulatedNode node)
    {
        if (GroupOf(node) is { } group)
            Faults.Separate([node], [.. group.Servers.Select(server => server.Node).Where(other => other != node)], SearchFaults.Forever);
    }

    // Several operations begin together, and take turns of a few requests each. So any of them can overtake any other, at any request.
    private void Interleave()
    {
        _isInterleaving = true;
        Func<DrawnOperation?>[] rivals = Has.Rivals ? [BeginChange, BeginChange, Dice.OneOf(BeginChange, BeginWrite)]
            : [BeginWrite, Dice.OneOf(BeginChange, BeginWrite), Dice.OneOf(BeginGet, BeginWrite)];
        List<DrawnOperation> all = [.. rivals.Take(Dice.Pick(Odds.Rivals)).Select(begin => begin()).OfType<DrawnOperation>()];
        for (int left = Odds.TurnsMax; left > 0 && all.FindAll(one => one.Caller.Node.IsPaused) is [_, ..] waiting; left--)
        {
            var next = Dice.Pick(waiting);
            next.Countdown = Dice.Pick(Odds.RequestsInTurn);
            Faults.Recover(next.Caller.Node);
            AwaitStep(Odds.Instant, next.Caller);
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
        var server = group.Leader is { } leader && Dice.Chance(Odds.HarmLeader) ? leader : Dice.Pick(group.Servers);
        if (group.Servers.Count == 1 || Dice.Chance(Odds.CrashInsteadOfCut))
            Faults.Crash(server.Node, SearchFaults.Forever);
        else
            Isolate(server.Node);
        ActMeanwhile();
    }

    // A group is down for so long that a caller may be tempted to give up.
    private void Outage()
    {
        _outagesLeft--;
        var servers = Dice.Pick(_used).Servers;
        foreach (var server in servers)
            Faults.Crash(server.Node, SearchFaults.Forever);
        var change = Dice.Chance(Odds.ChangeInOutage) ? BeginChange() : null;
        var write = Dice.OneOf<Func<DrawnOperation?>>(BeginWrite, BeginGet)();
        if (new[] { change, write }.FirstOrDefault(operation => operation is not null && IsAtWork(operation.Caller)) is { } blocked)
            AwaitStep(Dice.Pick(Odds.OutageSeconds).Seconds(), blocked.Caller);
        foreach (var server in servers)
            EndFaultsAndContinue(server.Node);
        Continue(change);
        Continue(write);
        ReadAll();
    }

    private void Restart(IReadOnlyList<Group> groups)
    {
        foreach (var group in groups)
            RestartStep(group);
        AwaitLeaders();
    }

    // Some requests of an earlier operation arrive again, or for the first time.
    private void DeliverOld()
    {
        var operations = _drawn.FindAll(
            operation => operation.Requests.Count > (Dice.Chance(Odds.OldRequestsOfShortOperation) ? 0 : Odds.RequestsOfPut.Max()));
        if (!(_interrupted.TryPeek(out var chosen) && Dice.Chance(Odds.OldRequestsOfInterrupted)) && operations.Count > 0)
            chosen = Dice.Pick(operations);
        if (chosen is not { Requests: [_, ..] requests })
            return;
        var older = requests.Take(Dice.Chance(Odds.OnlyOlderRequests) ? Dice.Between(1, requests.Count) : requests.Count);
        foreach (var request in Dice.Shuffled(older).Take(Dice.Pick(Odds.OldRequests)))
            Messages.Deliver(request);
    }

    private void EndAnyFault()
    {
        if (Faults.InForce.ToList() is { Count: > 0 } faults)
            EndFaultsAndContinue(Dice.Pick(faults).Node);
    }

    private void EndFaultsAndContinue(SimulatedNode node)
    {
        if (Faults.InForce.Any(fault => fault.Node == node))
            Faults.Recover(node);
        if (LastOf(node) is not { } operation)
        {
            AwaitLeaders();
            return;
        }

        operation.Countdown = 0;
        Continue(operation);
    }

    private void AwaitLeaders()
    {
        if (!HaveElected())
            AwaitLeadersStep();
    }

    // A client may need a shard that is moving, and anyone may need a group that has lost its majority.
    private bool MayBeBlocked(NodeHandle caller)
    {
        var harmed = Faults.InForce.Where(fault => fault.Duration == SearchFaults.Forever && (fault.Harm & Harm.Messages) == Harm.None)
            .Select(fault => fault.Node).ToList();
        return (caller is Client && (Changes.UnderWay > 0 || Changes.Known.Number == 0))
            || harmed.Contains(caller.Node)
            || Groups.Any(group => group.Servers.Count(server => !harmed.Contains(server.Node)) < group.Majority);
    }

    private DrawnOperation? LastOf(SimulatedNode node) => _drawn.FindLast(operation => operation.Caller.Node == node);

    private sealed record DrawnOperation(NodeHandle Caller)
    {
        /// <summary>Its requests to groups, without repetitions.</summary>
        public List<SearchMessage> Requests { get; } = [];

        /// <summary>Its puts, if it is a transaction.</summary>
        public IReadOnlyList<PlannedPut> Puts { get; set; } = [];

        /// <summary>The number of its requests, or replies, until it is interrupted; 0 or less if it won't be.</summary>
        public int Countdown { get; set; }

        public bool CountsReplies { get; set; }

        public bool IsInterrupted { get; set; }
    }
}
