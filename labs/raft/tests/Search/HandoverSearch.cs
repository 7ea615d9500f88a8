namespace Labs.RaftLab.Tests;

/// <summary>The base class of the randomized Raft tests for reads, leadership transfers and membership changes, which hands the leadership
/// from one server to the next.</summary>
/// <remarks>
/// <para>These features tend to break when an old leader doesn't know that it has been replaced. So a trial elects one leader after
/// another, each by the smallest majority and mostly behind the previous leader's back. Suppose that A leads, out of A, B and C:</para>
/// <code>
/// B runs for election, and reaches C               ElectNextLeader
/// c1 is proposed to B, which reaches C             the subclass's DrawLeadership, through Command
/// A is asked for a read index, and reaches B, C    the same, through AskOldLeaders. An index from A would miss c1.
/// C takes a snapshot without the last 0 commands   Disturb. Then the next leader is elected.
/// </code>
/// <para>Each line is a <i>step</i>, which is recorded so that the trial can be replayed. All clocks are stopped, and a step's messages
/// arrive only at the servers that it <i>reaches</i>. All other messages stay held, and a later step may deliver them. The cluster checks
/// safety after every event.</para>
/// <para>A <i>move</i> is a method that chooses steps at random and runs them. A replay runs no moves, so a move must act only through
/// steps, and a step must not use <c>Dice</c>. Steps include the delegates that <c>Steps.Define</c> returns, and the actions of
/// <c>_steps</c> (Raft's own), <c>Faults</c> and <c>Messages</c>. But <c>_steps.Replicate</c> is no step, and may be called only inside
/// one.</para>
/// <para>Even reordering calls to <c>Dice</c> gives old seeds other trials, and some of these calls sit in lazy queries.</para>
/// </remarks>
internal abstract class HandoverSearch : StoppedClockSearch
{
    private readonly Action<RaftServer, IReadOnlyList<RaftServer>> _readStep;
    private readonly Action<RaftServer, RaftServer, IReadOnlyList<RaftServer>> _transferStep;

    // The probabilities of faults in the current round; see HandoverOdds.
    private (int LateReplies, int Twice, int Crash, int Snapshot, int OldMessage, int OneServerShort) _percent;

    // A crash that is to happen in the middle of a later step, after the node has had this many more effects, such as sends and saves. Node
    // is null if no crash is pending. DrawAt fires it only once, because the count then goes below zero.
    private (SimulatedNode? Node, int EffectsLeft) _pendingCrash;

    // True during WithLateReplies, so that DrawAt holds every reply.
    private bool _areRepliesLate;
    private int _commandCount;

    protected HandoverSearch(RaftCluster cluster, char part)
        : base(cluster, part)
    {
        // Define returns a delegate that records a step as this sentence, and then runs the method. The arguments in between print and
        // parse the values for each {}. Saved trials contain the sentences, so don't reword them.
        var server = StepWord.OneOf(_all);
        _readStep = Steps.Define("{} is asked for a read index, and reaches {}", server, _steps.ReachedServersWord, DoRead);
        _transferStep = Steps.Define("{} begins a transfer to {}, and reaches {}", server, server, _steps.ReachedServersWord, DoTransfer);
        // A coverage goal, which doesn't affect a trial's result.
        Sometimes("two servers believe that they lead", _ => _cluster.Leaders.Count > 1);
    }

    /// <summary>The server with the highest term among those that believe they lead, or null if there is none.</summary>
    protected RaftServer? Leader => _cluster.Leaders is [.., var leader] ? leader : null;

    protected sealed override void Draw()
    {
        for (int round = 0; round < HandoverOdds.Rounds; round++)
        {
            _percent = (
                Dice.Pick(HandoverOdds.LateReplies), Dice.Pick(HandoverOdds.Twice), Dice.Pick(HandoverOdds.Crash),
                Dice.Pick(HandoverOdds.Snapshot), Dice.Pick(HandoverOdds.OldMessage), Dice.Pick(HandoverOdds.OneServerShort));
            // Set the size of the round's snapshots, and after how many commands the servers take one by themselves (0 for never).
            _steps.SnapshotEvery(Odds.Style.SmallSnapshotBytes, Dice.Pick(Odds.Style.CommandsBetweenSnapshots));
            DrawStyle();
            for (int left = Dice.Between(2, HandoverOdds.LeadersMax); left > 0; left--)
            {
                if (ElectNextLeader() is { } leader)
                    DrawLeadership(leader);
                Disturb();
            }
        }
    }

    // Injects faults in the middle of a step. The base class calls this at each point: the moment just before a message arrives or, if the
    // point has no message, just after a node's effect. A crash with a duration of zero restarts the node at once, and HoldReplies applies
    // to the rest of the step.
    protected sealed override void DrawAt(SearchPoint point)
    {
        if (point.Message is not { } message)
        {
            if (point.Node == _pendingCrash.Node && --_pendingCrash.EffectsLeft == 0)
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

    // Ends all faults and restarts the clocks. Then all servers must apply a new command, and all reads must return.
    protected override async Task FinishAsync()
    {
        Repair();
        await _cluster.AgreeAsync();
        await _cluster.WaitForPendingReadsAsync();
    }

    /// <summary>Lets a subclass pick its own probabilities at the start of each round.</summary>
    protected virtual void DrawStyle()
    {
    }

    /// <summary>Draws what a leader does during its time in office.</summary>
    /// <remarks>Usually the leader has just been elected, no other server has heard that it won, and it has committed nothing
    /// yet.</remarks>
    protected abstract void DrawLeadership(RaftServer leader);

    // ---- Moves ---------------------------------------------------------------------------------------------------------------

    /// <summary>Proposes a new command to a leader, whose requests reach the given servers.</summary>
    /// <remarks>Once a command is committed, all further messages of the step are held, so the followers don't learn of that commit
    /// yet.</remarks>
    protected void Command(RaftServer leader, IReadOnlyList<RaftServer> reached) =>
        _steps.Propose($"c{++_commandCount}", leader, reached);

    /// <summary>Asks a server for a read index, if the solution implements reads (part E).</summary>
    protected void Read(RaftServer server, IReadOnlyList<RaftServer> reached)
    {
        if (_cluster.HasReads)
            _readStep(server, reached);
    }

    /// <summary>Asks a leader to hand over to a target, if the solution implements transfers (part F).</summary>
    protected void Transfer(RaftServer leader, RaftServer target, IReadOnlyList<RaftServer> reached)
    {
        if (_cluster.HasTransfers)
            _transferStep(leader, target, reached);
    }

    /// <summary>Runs a move so that its requests arrive, but their replies are held.</summary>
    protected void WithLateReplies(Action draw)
    {
        _areRepliesLate = true;
        draw();
        _areRepliesLate = false;
    }

    /// <summary>Asks replaced leaders that still believe they lead for a read index, to catch a stale answer.</summary>
    /// <remarks>Each old leader gets the support that could mislead it: replies from the <i>loyal</i> servers, which have not seen a later
    /// term, and the held replies to its earlier requests.</remarks>
    protected void AskOldLeaders()
    {
        // Leaders is ordered by term, so its last server is the current leader.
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

    /// <summary>Lets a server run for election among the given servers, unless it already leads, and returns whether it leads
    /// afterwards.</summary>
    protected bool TryElect(RaftServer candidate, IReadOnlyList<RaftServer> asked)
    {
        // An outdated leader can't run for election. Let its heartbeat reach servers in a later term, so that it steps down.
        if (candidate.Leads && _all.Where(server => server.Term > candidate.Term).ToList() is { Count: > 0 } newer)
            _steps.TimeOut(candidate, newer.Intersect(asked).Any() ? [.. newer.Intersect(asked)] : newer);
        // Once the candidate has won, its messages are held, so no other server hears of the win yet.
        if (!candidate.Leads)
            _steps.Elect(candidate, asked);
        return candidate.Leads;
    }

    /// <summary>Lets the servers that missed a commit try to elect a leader among themselves, which must fail.</summary>
    /// <remarks>If a server does win, it gets a command, so that it overwrites the committed entry and the invariants report the
    /// loss.</remarks>
    protected void TryElectStaleServers(IReadOnlyList<RaftServer> missed)
    {
        // A candidate qualifies if the stale servers are a majority of the members that it knows. Sometimes a candidate that is one vote
        // short qualifies too, to catch a solution that miscounts.
        var candidates = missed.Where(server =>
            server.Voters(_all).Intersect(missed).Count() + (Dice.Chance(HandoverOdds.MinorityRuns) ? 1 : 0) >= Majority(server));
        foreach (var candidate in Dice.Shuffled(candidates).Take(3))
        {
            List<RaftServer> asked = [.. missed.Except([candidate])];
            if (!TryElect(candidate, asked))
                continue;
            Command(candidate, asked);
            return;
        }
    }

    /// <summary>Picks at random the other servers that a server needs for the smallest majority of its members.</summary>
    /// <remarks>For example, A has the members A to E, and F is not a member. The result is usually two members, such as B and C, and now
    /// and then F as well. To catch a solution that counts non-members, it is sometimes only B and F, with which A must not
    /// succeed.</remarks>
    /// <param name="avoided">The members to pick only if the majority can't do without them.</param>
    protected List<RaftServer> PickQuorumPeers(RaftServer server, params IReadOnlyList<RaftServer> avoided)
    {
        var members = server.Voters(_all);
        bool isOneShort = Dice.Chance(_percent.OneServerShort);
        int size = Majority(server) - (members.Contains(server) ? 1 : 0) - (isOneShort ? 1 : 0);
        // This query is lazy, so its dice are rolled after those of the shuffle below. Adding ToList would give old seeds other trials.
        var nonMembers = _cluster.Except([server, .. members]).Where(_ => isOneShort || Dice.Chance(HandoverOdds.StrangerIsReached));
        return [.. Dice.Shuffled(members.Except([server])).OrderBy(avoided.Contains).Take(size), .. nonMembers];
    }

    // During a membership change, servers can disagree about who the members are. Voters returns the members that this server knows.
    private int Majority(RaftServer server) => (server.Voters(_all).Count / 2) + 1;

    // Elects a new leader, mostly without the votes of the old leaders. These then still believe that they lead, and keep the entries that
    // only they have. If none of the first few candidates wins, it falls back on the current leader, or else lets each server ask all
    // others for votes. Returns null if there is still no leader.
    private RaftServer? ElectNextLeader()
    {
        var previousLeader = Leader;
        IReadOnlyList<RaftServer> avoided = Dice.Chance(HandoverOdds.WithoutOldLeaders) ? _cluster.Leaders : [];
        foreach (var candidate in
            Dice.Shuffled(_all).Where(server => server != previousLeader && server.Voters(_all).Contains(server)).Take(4))
        {
            // Sometimes a rival runs in the same term first and takes some votes. The candidate then asks other voters instead.
            var asked = new Contests(_steps, Dice).MaybeContest(candidate, PickQuorumPeers(candidate, avoided), candidate.Voters(_all));
            if (TryElect(candidate, asked))
                return candidate;
        }

        // It may be that only the previous leader has a log that is new enough to win.
        return Leader ?? Dice.Shuffled(_all).FirstOrDefault(server => TryElect(server, _cluster.Except(server)));
    }

    // Hits one server or all servers with snapshots, old messages and restarts, none of which may make a server forget anything. It may
    // also schedule a crash for the middle of a later step.
    private void Disturb()
    {
        var victims = Dice.Chance(HandoverOdds.AllAreDisturbed)
            ? _all
            : [Leader is { } leader && Dice.Chance(HandoverOdds.LeaderIsDisturbed) ? leader : Dice.Pick(_all)];
        foreach (var server in victims)
        {
            // The snapshot may leave out the last few applied commands, but covers at least one.
            if (server.LastApplied > 0 && Dice.Chance(_percent.Snapshot))
                _steps.Snapshot(server, Math.Min(server.LastApplied - 1, Dice.Pick(HandoverOdds.CommandsAfterSnapshot)));
            // An old message is a held reply that the server still awaits, or an earlier request, which may have arrived before.
            if (Dice.Chance(_percent.OldMessage) && RandomFaults.OldMessage(server.Node, Dice.Pick(HandoverOdds.RecentMessages)) is { } old)
                Messages.Deliver(old);
            if (Dice.Chance(_percent.Crash))
                Faults.Crash(server.Node, TimeSpan.Zero);
        }

        // This replaces or cancels any crash that hasn't fired yet.
        _pendingCrash = Dice.Chance(_percent.Crash / 2)
            ? (Dice.Pick(_all).Node, Dice.Between(1, HandoverOdds.EffectsBeforeCrashMax))
            : default;
    }

    // ---- Steps ---------------------------------------------------------------------------------------------------------------

    // Starts the read in the background. Replicate then fires the server's timers if necessary, and lets its requests to the reached
    // servers and their replies arrive, until the read has returned or no such message is left. An unanswered read stays pending: it may
    // return in a later step, and must return in FinishAsync.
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

    // Like DoRead, but messages stop arriving as soon as any server, normally the target, has won a later term. LastLedTerm is the highest
    // term in which any server has led.
    private void DoTransfer(RaftServer leader, RaftServer target, IReadOnlyList<RaftServer> reached)
    {
        if (!_cluster.HasTransfers)
            return;
        int term = _cluster.LastLedTerm;
        World.Tester.Start(() => leader.TransferAsync(target.Id));
        _steps.Replicate(leader, reached, () => _cluster.LastLedTerm > term);
    }
}

/// <summary>The probabilities of <see cref="HandoverSearch"/>, chosen to find bugs that need an old leader or too small a
/// majority.</summary>
/// <remarks>A single number is a chance in percent, unless it is called a count or a maximum. From an array, one value is picked at random.
/// Changing any value changes the trial that a seed produces.</remarks>
file static class HandoverOdds
{
    // The number of rounds in a trial, and the largest number of leaders in a round.
    public const int Rounds = 2;
    public const int LeadersMax = 5;

    public const int OldLeaderIsAsked = 80; // Each replaced leader is asked for a read index.
    public const int OnlyLoyalAnswer = 75; // That read reaches only servers that haven't seen a later term.
    public const int OldLeaderGetsReplies = 80; // The old leader then gets the held replies to its earlier requests.
    public const int MinorityRuns = 25; // A stale server runs for election although it is one vote short.
    public const int StrangerIsReached = 10; // Each non-member is reached in addition to a complete majority.
    public const int WithoutOldLeaders = 85; // An election avoids the servers that believe they lead.
    public const int AllAreDisturbed = 50; // Disturb hits all servers, and otherwise one.
    public const int LeaderIsDisturbed = 40; // That one is the leader, and otherwise a random server.
    public const int EffectsBeforeCrashMax = 4; // The most sends, saves and other effects before a pending crash.

    // Chances in percent, picked anew for each round. Many are 0, so that a round concentrates on a few kinds of fault.
    public static readonly int[] LateReplies = [0, 0, 0, 10]; // At a reply: it and the step's later replies are held.
    public static readonly int[] Twice = [0, 0, 0, 20]; // A request arrives twice.
    public static readonly int[] Crash = [0, 0, 15, 40];
    public static readonly int[] Snapshot = [0, 0, 30, 70];
    public static readonly int[] OldMessage = [0, 0, 40];
    public static readonly int[] OneServerShort = [0, 0, 20]; // PickQuorumPeers returns one member too few.

    // Counts. RecentMessages is how far back to look for an old message to deliver.
    public static readonly int[] OldLeadersHeartbeats = [0, 0, 1, 4];
    public static readonly int[] CommandsAfterSnapshot = [0, 0, 1, 2];
    public static readonly int[] RecentMessages = [20, 80];
}
