namespace Labs.RaftLab.Tests;

/// <summary>Draws the turn of one side: it elects a leader and commits, both with the witness.</summary>
internal sealed class Turns(Drawing drawing, Disturbances disturbances) : Moves(drawing)
{
    private readonly Contests _contests = new(drawing.Steps, drawing.Dice);

    /// <summary>Draws a whole turn, and returns whether the side has elected a leader.</summary>
    public bool Turn()
    {
        var candidate = Dice.Chance(Odds.Election.FirstOfTheSideRuns) ? Sides.Active[0] : Dice.Pick(Sides.Active);
        if (!Win(candidate))
            return false;
        int committed = Cluster.LastCommitted;
        for (int left = Dice.Pick(Odds.Leading.Moves); left > 0 && candidate.Leads; left--)
        {
            Lead(candidate, hasCommand: Dice.Chance(Odds.Leading.Command));
            // Stop after the commit: more heartbeats would copy the entry, and hide a bug that loses it.
            if (Cluster.LastCommitted > committed && Dice.Chance(Odds.Leading.StopAfterCommit))
                break;
        }

        return true;
    }

    /// <summary>Lets a server that has not heard of the newest leader ask for votes in that leader's term, and then run again.</summary>
    public bool RunInTheLeadersTerm(RaftServer candidate)
    {
        int term = Cluster.LastLedTerm;
        if (candidate.Leads && candidate.Term < term && Steps.HasCrashes)
            Restart(candidate);
        _contests.CatchUp(candidate, term - 1);
        if (!candidate.Leads && candidate.Term == term && term > 0)
            Messages.DeliverAmong(RaftSteps.Nodes(candidate, Sides.Quorum(candidate)));
        return Win(candidate);
    }

    /// <summary>Lets one server after the other run for election, until one leads; returns null if none can win.</summary>
    public RaftServer? AnyLeader(RaftServer first) =>
        Dice.Shuffled(All).Prepend(first).Distinct().FirstOrDefault(server => Win(server, Cluster.Except(server)));

    public bool Win(RaftServer candidate) => Win(candidate, Sides.Quorum(candidate));

    /// <summary>Lets a server run for election with these voters, and returns whether it leads afterwards.</summary>
    public bool Win(RaftServer candidate, IReadOnlyList<RaftServer> voters)
    {
        if (candidate.Leads && All.Where(server => server.Term > candidate.Term).ToList() is { Count: > 0 } newer
            && Dice.Chance(Odds.Election.OldLeaderLearnsTheTerm))
        {
            Steps.TimeOut(candidate, [newer.Contains(Witness) ? Witness : Dice.Pick(newer)]);
        }

        if (!candidate.Leads && HasOldReplies(candidate)
            && Dice.Chance(Steps.HasCommands ? Odds.Election.OldRepliesFirst : Odds.Election.OldRepliesFirstInPartA))
        {
            Steps.Stand(candidate, voters);
            MaybeDeliverOldReplies(candidate);
        }

        if (!candidate.Leads && voters.Count > 1 && Style != RoundStyle.Calm && Dice.Chance(Odds.Election.OneVoterAnswersOften))
            RetryWithMinority(candidate, [Dice.Pick(voters)]);
        if (candidate.Leads)
            return true;
        if (Style != RoundStyle.Calm)
            voters = _contests.MaybeContest(candidate, voters, [.. Sides.Waiting.Union(All)]);
        var victim = Dice.Chance(Odds.Election.WitnessMayCrash) ? Witness : candidate;
        disturbances.MaybeCrashDuring(victim, () => Steps.Elect(candidate, voters));
        return candidate.Leads;
    }

    /// <summary>Draws a command or a heartbeat of a leader, which may reach only a minority.</summary>
    public void Lead(RaftServer leader, bool hasCommand)
    {
        var quorum = Sides.Quorum(leader);
        bool isMinority = hasCommand && Dice.Chance(Style.Minority);
        IReadOnlyList<RaftServer> reached = quorum;
        if (isMinority)
            reached = quorum.Count > 1 && Dice.Chance(Odds.Leading.MinorityOfTwo) ? [Dice.Pick(quorum)] : [];
        if (hasCommand)
            MaybeProposeOthers(leader, reached);
        Action step = hasCommand ? () => Propose(leader, reached) : () => Steps.TimeOut(leader, reached);
        disturbances.MaybeCrashDuring(Dice.Chance(Odds.Leading.WitnessMayCrash) ? Witness : leader, step);
        if (isMinority && Dice.Chance(Odds.Leading.MinorityAnswersOften))
            RetryWithMinority(leader, reached);
        if (hasCommand || Dice.Chance(Odds.Leading.OldRepliesAfterHeartbeat))
            MaybeDeliverOldReplies(leader);
    }

    /// <summary>Lets a minority answer several requests of a server. However often it answers, it must decide nothing.</summary>
    public void RetryWithMinority(RaftServer server, IReadOnlyList<RaftServer> few)
    {
        if (few.Count > 0 && Steps.HasCrashes && Dice.Chance(Odds.Leading.MinorityRestarts))
            Restart(few[0]);
        for (int left = Dice.Pick(Odds.Leading.Retries); left > 0; left--)
            Steps.TimeOut(server, []);
        if (few.Count > 0)
            Messages.DeliverAmong(RaftSteps.Nodes(server, few));
    }

    /// <summary>Proposes a command, perhaps right after some others.</summary>
    public void ProposeSome(RaftServer leader, IReadOnlyList<RaftServer> followers)
    {
        MaybeProposeOthers(leader, followers);
        Propose(leader, followers);
    }

    private void MaybeProposeOthers(RaftServer leader, IReadOnlyList<RaftServer> followers)
    {
        if (Dice.Chance(Odds.Leading.CommandInsideApply))
            Steps.ProposeInApply(Drawing.NextCommand(), leader);
        for (int left = Dice.Chance(Drawing.Rare.LongCommands) ? Dice.Between(1, Odds.Leading.LongCommandsMax) : 0; left > 0; left--)
        {
            int bytes = Dice.Pick(Odds.Leading.LongCommandBytes);
            Drawing.ProposeLong(bytes, leader, Dice.Chance(Odds.Leading.LongCommandReaches) ? followers : []);
        }

        for (int left = Dice.Pick(Odds.Leading.EarlierCommands); left > 0; left--)
            Propose(leader, []);
    }

    private void MaybeDeliverOldReplies(RaftServer server)
    {
        if (HasOldReplies(server) && Dice.Chance(Style.OldReplies))
            Messages.DeliverReplies(server.Node);
    }

    private bool HasOldReplies(RaftServer server) =>
        Messages.Held.Any(held => held.To == server.Node && held is { IsReply: true, IsAwaited: true });
}
