namespace Labs.RaftLab.Tests;

/// <summary>Generates the elections and commands of a random Raft test, with faults mixed in that tempt a server to miscount votes or
/// copies.</summary>
/// <remarks>
/// <para>A miscount is likeliest to do harm when a single server decides whether there is a majority. So the servers are split into two
/// <i>sides</i>, which both need one shared server, the <i>witness</i>, for a majority. In a <i>turn</i>, the active side tries to elect a
/// leader and to commit, while the other side waits. For example, with the sides A, B and C, D, and the witness W:</para>
/// <list type="number">
/// <item>A is elected by B and W (<c>TryElect</c>).</item>
/// <item>A gets a command, which reaches only B (<see cref="ProposeOrHeartbeat"/>).</item>
/// <item>A sends its request again, and B confirms again (<see cref="RetryWithMinority"/>). A leader that counts B twice commits a command
/// that only two of five servers have. The cluster's invariants notice that; this class checks nothing itself.</item>
/// </list>
/// <para>All clocks are stopped. Servers act only in steps, whose last argument lists the servers that their messages reach. The other
/// messages are held, and can be delivered late. So <c>Steps.TimeOut(server, [])</c> sends heartbeats or vote requests that nobody gets
/// yet.</para>
/// </remarks>
internal sealed class Turns(Drawing drawing, Disturbances disturbances) : Moves(drawing)
{
    private readonly Contests _contests = new(drawing.Steps, drawing.Dice);

    /// <summary>Generates a whole turn of the active side, and returns whether that side has elected a leader.</summary>
    public bool Turn()
    {
        var candidate = Dice.Chance(Odds.Election.FirstOfTheSideRuns) ? Sides.Active[0] : Dice.Pick(Sides.Active);
        if (!TryElect(candidate))
            return false;
        int committedBefore = Cluster.LastCommitted;
        for (int left = Dice.Pick(Odds.Leading.MovesPerTurn); left > 0 && candidate.Leads; left--)
        {
            ProposeOrHeartbeat(candidate, hasCommand: Dice.Chance(Odds.Leading.Command));
            // Usually stop after a commit: more heartbeats would spread the entry, and hide a bug that loses it.
            if (Cluster.LastCommitted > committedBefore && Dice.Chance(Odds.Leading.StopAfterCommit))
                break;
        }

        return true;
    }

    /// <summary>Lets a server that has not heard of the newest leader ask for votes in that leader's term, to catch a voter that has
    /// forgotten its vote. Returns whether the server leads afterwards.</summary>
    public bool RunInTheLeadersTerm(RaftServer candidate)
    {
        int term = Cluster.LastLedTerm;
        // A restart turns an outdated leader into a follower without telling it the newer term.
        if (candidate.Leads && candidate.Term < term && Steps.HasCrashes)
            Restart(candidate);
        // If the leader's term is 7, raise the candidate's term to 6 by elections that reach nobody. Its next election is then in term 7.
        _contests.CatchUp(candidate, term - 1);
        // If the candidate is in term 7 already, a new election would be too late. So deliver any vote requests that are still held.
        if (!candidate.Leads && candidate.Term == term && term > 0)
            Messages.DeliverAmong(RaftSteps.Nodes(candidate, Sides.QuorumPeersOf(candidate)));
        return TryElect(candidate);
    }

    /// <summary>Lets one server after another run for election with all others as voters, beginning with <paramref name="first"/>. Returns
    /// the first winner, or null if no server wins.</summary>
    public RaftServer? ElectAnyLeader(RaftServer first) =>
        Dice.Shuffled(All).Prepend(first).Distinct().FirstOrDefault(server => TryElect(server, Cluster.Except(server)));

    /// <summary>Lets a server run for election with its own side and the witness as voters, and returns whether it leads
    /// afterwards.</summary>
    public bool TryElect(RaftServer candidate) => TryElect(candidate, Sides.QuorumPeersOf(candidate));

    /// <summary>Lets a server run for election with the given voters, unless it already leads, and returns whether it leads
    /// afterwards.</summary>
    public bool TryElect(RaftServer candidate, IReadOnlyList<RaftServer> voters)
    {
        // An outdated leader can't run for election. Usually, let its heartbeat reach a server in a later term, so that it steps down.
        if (candidate.Leads && All.Where(server => server.Term > candidate.Term).ToList() is { Count: > 0 } inLaterTerm
            && Dice.Chance(Odds.Election.OldLeaderLearnsTheTerm))
        {
            Steps.TimeOut(candidate, [inLaterTerm.Contains(Witness) ? Witness : Dice.Pick(inLaterTerm)]);
        }

        // Sometimes begin an election whose vote requests stay held, and deliver replies to earlier requests during it. They must not count
        // as votes in the new term.
        if (!candidate.Leads && HasOldReplies(candidate)
            && Dice.Chance(Steps.HasCommands ? Odds.Election.OldRepliesFirst : Odds.Election.OldRepliesFirstInPartA))
        {
            Steps.BecomeCandidate(candidate, voters);
            MaybeDeliverOldReplies(candidate);
        }

        // Sometimes let a single voter answer several requests, which must not add up to a majority. A calm round has no such faults.
        if (!candidate.Leads && voters.Count > 1 && Style != RoundStyle.Calm && Dice.Chance(Odds.Election.OneVoterAnswersOften))
            RetryWithMinority(candidate, [Dice.Pick(voters)]);
        if (candidate.Leads)
            return true;
        // Sometimes let a rival, preferably from the waiting side, run in the same term first and take some votes. The candidate then asks
        // other voters instead.
        if (Style != RoundStyle.Calm)
            voters = _contests.MaybeContest(candidate, voters, [.. Sides.Waiting.Union(All)]);
        // MaybeCrashDuring always runs the step, and sometimes crashes the victim in the middle of it. Elect delivers messages only until
        // the candidate has won, so the voters don't hear of the new leader.
        var victim = Dice.Chance(Odds.Election.WitnessMayCrash) ? Witness : candidate;
        disturbances.MaybeCrashDuring(victim, () => Steps.Elect(candidate, voters));
        return candidate.Leads;
    }

    /// <summary>Makes a leader send either a new command, which may reach only a minority, or a heartbeat.</summary>
    public void ProposeOrHeartbeat(RaftServer leader, bool hasCommand)
    {
        var quorum = Sides.QuorumPeersOf(leader);
        bool reachesOnlyMinority = hasCommand && Dice.Chance(Style.MinorityPercent);
        IReadOnlyList<RaftServer> reached = quorum;
        // The minority is the leader alone or, if two servers are no majority, sometimes the leader and one follower.
        if (reachesOnlyMinority)
            reached = quorum.Count > 1 && Dice.Chance(Odds.Leading.MinorityOfTwo) ? [Dice.Pick(quorum)] : [];
        if (hasCommand)
            MaybeProposeExtraCommands(leader, reached);
        Action step = hasCommand ? () => Propose(leader, reached) : () => Steps.TimeOut(leader, reached);
        disturbances.MaybeCrashDuring(Dice.Chance(Odds.Leading.WitnessMayCrash) ? Witness : leader, step);
        if (reachesOnlyMinority && Dice.Chance(Odds.Leading.MinorityAnswersOften))
            RetryWithMinority(leader, reached);
        if (hasCommand || Dice.Chance(Odds.Leading.OldRepliesAfterHeartbeat))
            MaybeDeliverOldReplies(leader);
    }

    /// <summary>Makes a candidate or leader send its requests repeatedly, and lets a minority answer all of them. This catches a server
    /// that counts replies rather than distinct servers.</summary>
    public void RetryWithMinority(RaftServer server, IReadOnlyList<RaftServer> minority)
    {
        // The answers sometimes come from a server that has just restarted, and remembers only what it has saved.
        if (minority.Count > 0 && Steps.HasCrashes && Dice.Chance(Odds.Leading.MinorityRestarts))
            Restart(minority[0]);
        for (int left = Dice.Pick(Odds.Leading.RetryCounts); left > 0; left--)
            Steps.TimeOut(server, []);
        // Deliver all of those requests to the minority, and its replies to the server.
        if (minority.Count > 0)
            Messages.DeliverAmong(RaftSteps.Nodes(server, minority));
    }

    /// <summary>Proposes a command that reaches the given followers, sometimes right after a few extra commands.</summary>
    public void ProposeWithExtras(RaftServer leader, IReadOnlyList<RaftServer> followers)
    {
        MaybeProposeExtraCommands(leader, followers);
        Propose(leader, followers);
    }

    private void MaybeProposeExtraCommands(RaftServer leader, IReadOnlyList<RaftServer> followers)
    {
        // A command that the leader's service will propose from inside its next Apply.
        if (Dice.Chance(Odds.Leading.CommandInsideApply))
            Steps.ProposeInApply(Drawing.NextCommand(), leader);
        // Long commands, which most trials never have.
        for (int left = Dice.Chance(Drawing.RarePercents.LongCommands) ? Dice.Between(1, Odds.Leading.LongCommandsMax) : 0;
            left > 0;
            left--)
        {
            int bytes = Dice.Pick(Odds.Leading.LongCommandBytes);
            Drawing.ProposeLong(bytes, leader, Dice.Chance(Odds.Leading.LongCommandReaches) ? followers : []);
        }

        // Commands that reach nobody for now, so that the followers lack several entries when the caller's command arrives.
        for (int left = Dice.Pick(Odds.Leading.EarlierCommands); left > 0; left--)
            Propose(leader, []);
    }

    private void MaybeDeliverOldReplies(RaftServer server)
    {
        if (HasOldReplies(server) && Dice.Chance(Style.OldRepliesPercent))
            Messages.DeliverReplies(server.Node);
    }

    // Whether a reply is held for a call on which the server is still waiting.
    private bool HasOldReplies(RaftServer server) =>
        Messages.Held.Any(held => held.To == server.Node && held is { IsReply: true, IsAwaited: true });
}
