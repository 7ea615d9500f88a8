namespace Labs.RaftLab.Tests;

/// <content>Draws plans. Two majorities need to share only one server, the witness, and each decision then rests on its memory. So two
/// sides take turns to elect a leader and commit with the same witness, which is disturbed in between.</content>
internal sealed partial class RaftSearch
{
    private RaftServer _witness = null!;
    private List<RaftServer> _side = [];
    private List<RaftServer> _otherSide = [];
    private Style _style = Style.Calm;
    private int _commands;

    // The chances in percent that a server sleeps for long between two turns, and that a command is long. Few trials have either.
    private (int Sleep, int Long) _scale;

    private RaftServer? Leader => _all.Where(server => server.Leads).MaxBy(server => server.Term);

    protected override void Draw()
    {
        _scale = (Dice.Chance(4) ? 40 : 0, Dice.Chance(2) ? 60 : 0);
        for (int left = Dice.OneOf(1, 3, 4, 5); left > 0; left--)
        {
            Assign(Dice.Shuffled(_all));
            DrawStyle();
            if (!_has.Commands || Dice.Chance(_has.Snapshots ? 15 : 10))
                Ballots();
            else if (Dice.Chance(_has.Snapshots ? 60 : 25))
                Reign(isLast: left == 1);
            else if (_all.Count > 2 && Dice.Chance(45))
                Comeback();
            else
                Duel();
        }

        if (_all.Count > 2 && Dice.Chance(20))
            _leaveOut([.. Dice.Shuffled(_all).Take(_all.Count - _cluster.Majority)]);
    }

    // The first server becomes the witness, and the next ones the side whose turn it is.
    private void Assign(IEnumerable<RaftServer> order)
    {
        var servers = order.Distinct().ToList();
        int size = Math.Max(1, _cluster.Majority - 1);
        _witness = servers[0];
        _side = [.. servers.Skip(1).Take(size).DefaultIfEmpty(_witness)];
        _otherSide = [.. servers.TakeLast(size)];
    }

    // Each round leaves out most kinds of trouble, so that the others meet more often.
    private void DrawStyle()
    {
        RandomFaults.DrawStyle();
        (RandomFaults.PerMille, RandomFaults.Pivot) = (Dice.OneOf(0, 0, 0, 0, 0, 0, 20), _witness.Node);
        _style = new Style(
            Stop: Dice.OneOf(0, 0, 0, 0, 0, 4),
            LateReplies: Dice.OneOf(0, 0, 0, 0, 0, 15, 40),
            Twice: Dice.OneOf(0, 0, 40, 80),
            Race: Dice.OneOf(0, 0, 0, 5),
            Alone: Dice.OneOf(15, 40, 60, 75),
            Shake: Dice.OneOf(0, 50, 100, 100, 100),
            CrashSoon: _has.Crashes ? Dice.OneOf(0, 20, 60, 60) : 0,
            Restart: _has.Crashes ? Dice.OneOf(0, 60, 60, 100, 100) : 0,
            OldReplies: Dice.OneOf(0, 30, 30, 90, 90),
            Equal: Dice.OneOf(0, 0, 50));
        if (_has.Snapshots)
            _snapshotEvery(Dice.Chance(25) ? 9000 : 16, Dice.OneOf(0, 0, 0, 0, 1, 2));
    }

    // ---- One side's turn -----------------------------------------------------------------------------------------------------

    // Returns whether the side has a leader.
    private bool Turn()
    {
        var candidate = Dice.Chance(5) ? _witness : Dice.Chance(85) ? _side[0] : Dice.Pick(_side);
        if (!(Dice.Chance(10) ? Rival(candidate) : Win(candidate)))
            return false;
        // What the leader does after a commit would only hide a loss.
        int committed = _cluster.LastCommitted;
        for (int left = Dice.OneOf(1, 1, 1, 2, 3); left > 0 && candidate.Leads; left--)
        {
            Lead(candidate, hasCommand: Dice.Chance(75));
            if (_cluster.LastCommitted > committed && Dice.Chance(80))
                break;
        }

        return true;
    }

    // The candidate first runs in the term of the newest leader, of which it must not have heard.
    private bool Rival(RaftServer candidate)
    {
        int term = _cluster.LastLedTerm;
        if (candidate.Leads && candidate.Term < term && _has.Crashes)
            Restart(candidate);
        for (int round = 0; round < 4 && !candidate.Leads && candidate.Term < term - 1; round++)
            _timeOut(candidate, []);
        if (!candidate.Leads && candidate.Term == term && term > 0)
            Messages.DeliverAmong(Nodes(candidate, Quorum(candidate)));
        // The other side may have begun to ask already, or the witness may know the next term before it votes in it.
        if (_otherSide[0] is var other && other != candidate && Dice.Chance(30))
        {
            if (candidate.Term < term)
                _timeOut(candidate, Quorum(candidate));
            if (other.Leads && _has.Crashes)
                Restart(other);
            _stand(other, Dice.Chance(50) ? [] : Quorum(other));
            if (Dice.Chance(50))
                Touch(_witness, Trouble.Heartbeat);
        }

        return Win(candidate);
    }

    private bool Win(RaftServer candidate) => Win(candidate, Quorum(candidate));

    private bool Win(RaftServer candidate, IReadOnlyList<RaftServer> voters)
    {
        if (candidate.Leads && _all.Where(server => server.Term > candidate.Term).ToList() is { Count: > 0 } newer && Dice.Chance(85))
            _timeOut(candidate, [newer.Contains(_witness) ? _witness : Dice.Pick(newer)]);
        if (!candidate.Leads && candidate.Term > 0 && Dice.Chance(_style.OldReplies / 8))
            Messages.DeliverAmong(Nodes(candidate, voters));
        if (!candidate.Leads && HasOldReplies(candidate) && Dice.Chance(_has.Commands ? 20 : 50))
        {
            _stand(candidate, voters);
            OldReplies(candidate);
        }

        if (!candidate.Leads && voters.Count > 1 && _style != Style.Calm && Dice.Chance(15))
            Pester(candidate, [Dice.Pick(voters)]);
        if (!candidate.Leads)
            Endanger(Dice.Chance(85) ? _witness : candidate, () => _elect(candidate, voters));
        return candidate.Leads;
    }

    private void Lead(RaftServer leader, bool hasCommand)
    {
        var quorum = Quorum(leader);
        bool isAlone = hasCommand && Dice.Chance(_style.Alone);
        IReadOnlyList<RaftServer> reached = !hasCommand && Dice.Chance(15) ? _cluster.Except(leader) : quorum;
        if (isAlone)
            reached = quorum.Count > 1 && Dice.Chance(60) ? [Dice.Pick(quorum)] : [];
        if (hasCommand)
            Prepare(leader, reached);
        Action step = hasCommand ? () => _propose(NextCommand(), leader, reached) : () => _timeOut(leader, reached);
        Endanger(Dice.Chance(75) ? _witness : leader, step);
        if (isAlone && Dice.Chance(30))
            Pester(leader, reached);
        if (hasCommand || Dice.Chance(30))
            OldReplies(leader);
    }

    // However often a minority answers, it decides nothing.
    private void Pester(RaftServer server, IReadOnlyList<RaftServer> few)
    {
        if (few.Count > 0 && _has.Crashes && Dice.Chance(50))
            Restart(few[0]);
        for (int left = Dice.OneOf(1, 2); left > 0; left--)
            _timeOut(server, []);
        if (few.Count > 0)
            Messages.DeliverAmong(Nodes(server, few));
    }

    private void Propose(RaftServer leader, IReadOnlyList<RaftServer> followers)
    {
        Prepare(leader, followers);
        _propose(NextCommand(), leader, followers);
    }

    // Other commands may come just before the one that counts.
    private void Prepare(RaftServer leader, IReadOnlyList<RaftServer> followers)
    {
        if (Dice.Chance(5))
            _proposeInApply(NextCommand(), leader);
        for (int left = Dice.Chance(_scale.Long) ? Dice.Between(1, 4) : 0; left > 0; left--)
            _proposeLong(Dice.OneOf(1000, 5000, 5000, 20_000), leader, Dice.Chance(50) ? followers : []);
        for (int left = Dice.OneOf(0, 0, 0, 0, 0, 0, 1, 2); left > 0; left--)
            _propose(NextCommand(), leader, []);
    }

    private void OldReplies(RaftServer server)
    {
        if (HasOldReplies(server) && Dice.Chance(_style.OldReplies))
            Messages.DeliverReplies(server.Node);
    }

    private bool HasOldReplies(RaftServer server) =>
        Messages.Held.Any(held => held.To == server.Node && held is { IsReply: true, IsAwaited: true });

    private string NextCommand() => Dice.Chance(_style.Equal) ? Dice.OneOf("x", "x", "", ServiceState.Clear) : $"c{++_commands}";

    // The others that make a majority with a server: those of its side, and the witness.
    private List<RaftServer> Quorum(RaftServer server)
    {
        var side = _otherSide.Contains(server) && !_side.Contains(server) ? _otherSide : _side;
        return [.. side.Append(_witness).Distinct().Where(one => one != server)];
    }

    /// <summary>The chances in a round, in percent.</summary>
    /// <param name="Stop">That an exchange of messages is cut short at a message.</param>
    /// <param name="LateReplies">That its replies are held from a reply on.</param>
    /// <param name="Twice">That a request arrives twice in a row.</param>
    /// <param name="Race">That something else happens just as a message arrives.</param>
    /// <param name="Alone">That a command reaches no majority.</param>
    /// <param name="Shake">That the witness is disturbed between two turns.</param>
    /// <param name="CrashSoon">That a server crashes in the middle of a step.</param>
    /// <param name="Restart">That the witness restarts between two turns.</param>
    /// <param name="OldReplies">That a new leader gets the replies to its old requests.</param>
    /// <param name="Equal">That a command is empty, or equal to an earlier one.</param>
    private sealed record Style(
        int Stop, int LateReplies, int Twice, int Race, int Alone, int Shake, int CrashSoon, int Restart, int OldReplies, int Equal)
    {
        public static Style Calm { get; } = new(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
    }
}
