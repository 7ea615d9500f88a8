namespace Labs.RaftLab.Tests;

/// <summary>The search of the optional parts while the clocks stand still. One leader after the other is elected and commits by the
/// smallest majority, so that old leaders and servers that lag remain. Each part adds its own moves in between.</summary>
/// <remarks>Majorities are those of the members that each server names. Some have one server too few, or servers that are not
/// members.</remarks>
internal abstract class HandoverSearch : StoppedClockSearch
{
    private readonly Action<RaftServer, IReadOnlyList<RaftServer>> _read;
    private readonly Action<RaftServer, RaftServer, IReadOnlyList<RaftServer>> _transfer;
    private (int LateReplies, int Twice, int Crash, int Snapshot, int OldMessage, int Short) _percent;
    private (SimulatedNode? Node, int Effects) _crash;
    private bool _areRepliesLate;
    private int _commands;

    protected HandoverSearch(RaftCluster cluster, char part)
        : base(cluster, part)
    {
        var server = StepWord.OneOf(_all);
        _read = Steps.Define("{} is asked for a read index, and reaches {}", server, _steps.Group, DoRead);
        _transfer = Steps.Define("{} begins a transfer to {}, and reaches {}", server, server, _steps.Group, DoTransfer);
        Sometimes("two servers believe that they lead", _ => _cluster.Leaders.Count > 1);
    }

    /// <summary>The newest server that believes that it leads.</summary>
    protected RaftServer? Leader => _cluster.Leaders is [.., var leader] ? leader : null;

    protected sealed override void Draw()
    {
        for (int round = 0; round < HandoverOdds.Rounds; round++)
        {
            _percent = (
                Dice.Pick(HandoverOdds.LateReplies), Dice.Pick(HandoverOdds.Twice), Dice.Pick(HandoverOdds.Crash),
                Dice.Pick(HandoverOdds.Snapshot), Dice.Pick(HandoverOdds.OldMessage), Dice.Pick(HandoverOdds.OneServerShort));
            _steps.SnapshotEvery(Odds.Style.SmallSnapshotBytes, Dice.Pick(Odds.Style.CommandsBetweenSnapshots));
            DrawStyle();
            for (int left = Dice.Between(2, HandoverOdds.LeadersMax); left > 0; left--)
            {
                if (HandOver() is { } leader)
                    Lead(leader);
                Disturb();
            }
        }
    }

    protected sealed override void DrawAt(SearchPoint point)
    {
        if (point.Message is not { } message)
        {
            if (point.Node == _crash.Node && --_crash.Effects == 0)
                Faults.Crash(point.Node, TimeSpan.Zero);
        }
        else if (message.IsReply && (_areRepliesLate || Dice.Chance(_percent.LateReplies)))
        {
            Messages.HoldReplies();
        }
        else if (!message.IsReply && Dice.Chance(_percent.Twice))
        {
            Messages.Duplicate(TimeSpan.Zero);
        }
    }

    protected override async Task FinishAsync()
    {
        Repair();
        await _cluster.AgreeAsync();
        await _cluster.ReadsReturnAsync();
    }

    /// <summary>Draws the chances of the part's own moves for a round.</summary>
    protected virtual void DrawStyle()
    {
    }

    /// <summary>Draws the moves of a leader that has just been elected, and has committed nothing yet.</summary>
    protected abstract void Lead(RaftServer leader);

    // ---- Moves ---------------------------------------------------------------------------------------------------------------

    /// <summary>Proposes a new command, which reaches these servers.</summary>
    protected void Command(RaftServer leader, IReadOnlyList<RaftServer> reached) => _steps.Propose($"c{++_commands}", leader, reached);

    /// <summary>Asks a server for a read index, if the solution has part E.</summary>
    protected void Read(RaftServer server, IReadOnlyList<RaftServer> reached)
    {
        if (_cluster.HasReads)
            _read(server, reached);
    }

    /// <summary>Begins a transfer, if the solution has part F.</summary>
    protected void Transfer(RaftServer leader, RaftServer target, IReadOnlyList<RaftServer> reached)
    {
        if (_cluster.HasTransfers)
            _transfer(leader, target, reached);
    }

    /// <summary>Draws steps whose requests arrive, and whose replies are held.</summary>
    protected void WithLateReplies(Action draw)
    {
        _areRepliesLate = true;
        draw();
        _areRepliesLate = false;
    }

    /// <summary>Asks the old leaders for read indexes, and gives them all the support that they can still get.</summary>
    protected void AskOldLeaders()
    {
        foreach (var old in _cluster.Leaders.SkipLast(1).Where(_ => _cluster.HasReads && Dice.Chance(HandoverOdds.OldLeaderIsAsked)))
        {
            var loyal = _cluster.Except(old).Where(server => server.Term <= old.Term).ToList();
            Read(old, Dice.Chance(HandoverOdds.OnlyLoyalAnswer) ? loyal : _cluster.Except(old));
            if (old.Leads && Dice.Chance(HandoverOdds.OldLeaderGetsReplies))
                Messages.DeliverReplies(old.Node);
            for (int left = Dice.Pick(HandoverOdds.OldLeadersHeartbeats); left > 0 && old.Leads; left--)
                _steps.TimeOut(old, loyal);
        }
    }

    /// <summary>Lets a server run for election with these voters, and returns whether it leads afterwards.</summary>
    protected bool Win(RaftServer candidate, IReadOnlyList<RaftServer> voters)
    {
        // An old leader must first learn that it is one.
        if (candidate.Leads && _all.Where(server => server.Term > candidate.Term).ToList() is { Count: > 0 } newer)
            _steps.TimeOut(candidate, newer.Intersect(voters).Any() ? [.. newer.Intersect(voters)] : newer);
        if (!candidate.Leads)
            _steps.Elect(candidate, voters);
        return candidate.Leads;
    }

    /// <summary>Lets the servers that missed a commit try to elect a leader, which must fail.</summary>
    protected void ElectWithoutCommit(IReadOnlyList<RaftServer> missed)
    {
        var hopeful = missed.Where(server =>
            server.Voters(_all).Intersect(missed).Count() + (Dice.Chance(HandoverOdds.MinorityRuns) ? 1 : 0) >= Majority(server));
        foreach (var candidate in Dice.Shuffled(hopeful).Take(3))
        {
            List<RaftServer> voters = [.. missed.Except([candidate])];
            if (!Win(candidate, voters))
                continue;
            Command(candidate, voters);
            return;
        }
    }

    /// <summary>Draws the others that make the smallest majority with a server, if possible without those that it should avoid.</summary>
    protected List<RaftServer> Quorum(RaftServer server, params IReadOnlyList<RaftServer> avoided)
    {
        var members = server.Voters(_all);
        bool isShort = Dice.Chance(_percent.Short);
        int size = Majority(server) - (members.Contains(server) ? 1 : 0) - (isShort ? 1 : 0);
        var strangers = _cluster.Except([server, .. members]).Where(_ => isShort || Dice.Chance(HandoverOdds.StrangerIsReached));
        return [.. Dice.Shuffled(members.Except([server])).OrderBy(avoided.Contains).Take(size), .. strangers];
    }

    private int Majority(RaftServer server) => (server.Voters(_all).Count / 2) + 1;

    // The next leader is mostly elected without the last one, so the last one keeps the entries that only it has.
    private RaftServer? HandOver()
    {
        var last = Leader;
        IReadOnlyList<RaftServer> avoided = Dice.Chance(HandoverOdds.WithoutOldLeaders) ? _cluster.Leaders : [];
        foreach (var candidate in Dice.Shuffled(_all).Where(server => server != last && server.Voters(_all).Contains(server)).Take(4))
        {
            var voters = new Contests(_steps, Dice).MaybeContest(candidate, Quorum(candidate, avoided), candidate.Voters(_all));
            if (Win(candidate, voters))
                return candidate;
        }

        // Only the last leader may have a log that is new enough.
        return Leader ?? Dice.Shuffled(_all).FirstOrDefault(server => Win(server, _cluster.Except(server)));
    }

    // Snapshots, crashes and old messages must not make a server forget anything.
    private void Disturb()
    {
        var victims = Dice.Chance(HandoverOdds.AllAreDisturbed)
            ? _all
            : [Leader is { } leader && Dice.Chance(HandoverOdds.LeaderIsDisturbed) ? leader : Dice.Pick(_all)];
        foreach (var server in victims)
        {
            if (server.LastApplied > 0 && Dice.Chance(_percent.Snapshot))
                _steps.Snapshot(server, Math.Min(server.LastApplied - 1, Dice.Pick(HandoverOdds.CommandsAfterSnapshot)));
            if (Dice.Chance(_percent.OldMessage) && RandomFaults.OldMessage(server.Node, Dice.Pick(HandoverOdds.RecentMessages)) is { } old)
                Messages.Deliver(old);
            if (Dice.Chance(_percent.Crash))
                Faults.Crash(server.Node, TimeSpan.Zero);
        }

        _crash = Dice.Chance(_percent.Crash / 2) ? (Dice.Pick(_all).Node, Dice.Between(1, HandoverOdds.EffectsBeforeCrashMax)) : default;
    }

    // ---- Steps ---------------------------------------------------------------------------------------------------------------

    private void DoRead(RaftServer server, IReadOnlyList<RaftServer> reached)
    {
        if (!_cluster.HasReads)
            return;
        bool isDone = false;
        World.Tester.Start(async () =>
        {
            await _cluster.ReadAsync(server);
            isDone = true;
        });
        _steps.Replicate(server, reached, () => isDone);
    }

    // The step ends as soon as the target has won.
    private void DoTransfer(RaftServer leader, RaftServer target, IReadOnlyList<RaftServer> reached)
    {
        if (!_cluster.HasTransfers)
            return;
        int term = _cluster.LastLedTerm;
        World.Tester.Start(() => leader.TransferAsync(target.Id));
        _steps.Replicate(leader, reached, () => _cluster.LastLedTerm > term);
    }
}

/// <summary>The probabilities of the search above. They find bugs that need an old leader, or a majority that is too small.</summary>
/// <remarks>A single number is a chance in percent, unless its name says otherwise. From a list, one value is drawn.</remarks>
file static class HandoverOdds
{
    public const int Rounds = 2;
    public const int LeadersMax = 5;
    public const int OldLeaderIsAsked = 80;
    public const int OnlyLoyalAnswer = 75;
    public const int OldLeaderGetsReplies = 80;
    public const int MinorityRuns = 25;
    public const int StrangerIsReached = 10;
    public const int WithoutOldLeaders = 85;
    public const int AllAreDisturbed = 50;
    public const int LeaderIsDisturbed = 40;
    public const int EffectsBeforeCrashMax = 4;

    public static readonly int[] LateReplies = [0, 0, 0, 10];
    public static readonly int[] Twice = [0, 0, 0, 20];
    public static readonly int[] Crash = [0, 0, 15, 40];
    public static readonly int[] Snapshot = [0, 0, 30, 70];
    public static readonly int[] OldMessage = [0, 0, 40];
    public static readonly int[] OneServerShort = [0, 0, 20];
    public static readonly int[] OldLeadersHeartbeats = [0, 0, 1, 4];
    public static readonly int[] CommandsAfterSnapshot = [0, 0, 1, 2];
    public static readonly int[] RecentMessages = [20, 80];
}
