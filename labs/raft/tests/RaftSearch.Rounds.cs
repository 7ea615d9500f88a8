namespace Labs.RaftLab.Tests;

/// <content>Draws the four kinds of round. Each lets a decision rest on the witness, disturbs it, and then challenges the
/// decision.</content>
internal sealed partial class RaftSearch
{
    // Both sides have the same log, so only the witness's vote keeps them from leading in the same term.
    private void Ballots()
    {
        if (_has.Commands && (_has.Snapshots || Leader is not null))
            Level(without: _has.Snapshots && Dice.Chance(40) ? _witness : null, hasCommand: true);
        for (int left = Dice.OneOf(2, 4, 6); left > 0; left--)
        {
            _ = Dice.Chance(90) ? Rival(_side[0]) : Win(Dice.Pick(_all));
            Shake(ForVotes, _side[0]);
            (_side, _otherSide) = (_otherSide, _side);
        }

        Rival(_side[0]);
    }

    // The sides get different entries, and only the witness's log keeps one from replacing what the other has committed.
    private void Duel()
    {
        for (int left = Dice.OneOf(3, 5, 8); left > 0; left--)
        {
            if (!Turn())
            {
                // This side lacks an entry. One of it becomes the witness, so the next rivals will lack only the newest one.
                var ahead = Dice.Shuffled(_otherSide.Append(_witness).Except(_side));
                Assign([_side[0], .. ahead.Take(1), .. _side.Skip(1), .. _all.Except([.. ahead, .. _side]), .. ahead.Skip(1)]);
                if (!Turn())
                    continue;
            }

            if (Time.HasShortWaits && Dice.Chance(40))
                Overlap();
            else
                Shake(ForEntries, _otherSide[0]);
            (_side, _otherSide) = (_otherSide, _side);
        }

        Turn();
    }

    // One leader keeps its term. The witness falls behind, and then gets what it has missed, one type of request after the other.
    private void Reign(bool isLast)
    {
        if (AnyLeader(Leader ?? _side[0]) is not { } leader)
            return;
        Assign([_all.Count > 1 ? Dice.Pick(_cluster.Except(leader)) : leader, leader, .. Dice.Shuffled(_all)]);
        _style = _style with { Alone = 10 };
        var missed = Dice.Shuffled(LeaveBehind(leader, isLast).GroupBy(request => request.Type, (_, requests) => requests.ToList()));
        if (missed.Length > 1 && Dice.Chance(Time.HasShortWaits ? 60 : 15))
        {
            Time.Stall(_witness.Node);
            Array.ForEach(missed, requests => Messages.Deliver(requests[^1]));
        }

        foreach (var requests in missed.SkipLast(Dice.Chance(15) ? 1 : 0))
        {
            CatchUp(_witness, requests);
            for (int left = Dice.OneOf(0, 1, 1, 2); left > 0 && leader.Leads; left--)
                Lead(leader, hasCommand: Dice.Chance(85));
            if (Dice.Chance(35))
                _timeOut(leader, [_witness]);
            if (Dice.Chance(15))
                Shake(ForOneTerm, leader);
            else if (_has.Crashes && Dice.Chance(25))
                Restart(_witness);
        }

        // A leader that is confused about a follower shows that only if it is still in office at the repair.
        if (!isLast || Dice.Chance(30))
            EndReign(leader, compactPercent: 15);
    }

    // Returns the requests that the witness has missed: first entries, and then snapshots, which may be older or newer.
    private List<SearchMessage> LeaveBehind(RaftServer leader, bool isLast)
    {
        var (first, others) = (Messages.All.Count, _cluster.Except(leader, _witness));
        // The backlog may be too long for one request.
        if (Dice.Chance(isLast ? 10 : 1))
            _proposeMany(Dice.OneOf(40, 40, 40, 70, 110), leader);
        for (int left = Dice.OneOf(1, 1, 2, 3); left > 0; left--)
        {
            Propose(leader, Dice.Chance(85) ? others : Quorum(leader));
            if (Dice.Chance(left == 1 ? 80 : 40))
                _timeOut(leader, []);
        }

        for (int left = _has.Snapshots ? Dice.OneOf(0, 1, 1, 1, 2) : 0; left > 0; left--)
        {
            if (Dice.Chance(50))
                Propose(leader, others);
            Snapshot(leader);
            _timeOut(leader, []);
        }

        return Held(_witness, Messages.All.Count - first);
    }

    // The witness has led, and its last entries are replaced. Then it is trusted with a commit, or it leads again.
    private void Comeback()
    {
        if (Level(without: null, hasCommand: Dice.Chance(70)) is not { } former)
            return;
        Assign([former, .. Dice.Shuffled(_all)]);
        var leader = _otherSide[0];
        int lost = Dice.OneOf(1, 2, 2, 3, 4, 7, 12, 12);
        IReadOnlyList<RaftServer> few = _cluster.Majority > 2 && Dice.Chance(70) ? [_side[0]] : [];
        _proposeMany(lost, former);
        _timeOut(former, Dice.Chance(50) ? few : []);
        if (few.Count > 0 && Dice.Chance(60) && Messages.Held.LastOrDefault(held => held.To == few[0].Node) is { } request)
            Messages.Deliver(request);

        if (!Win(leader, _cluster.Except([leader, former, .. few])))
            return;
        if (Dice.Chance(85))
            _proposeMany(Dice.Chance(30) ? lost : 1, leader);
        Endanger(former, () => _timeOut(leader, Dice.Chance(50) ? _cluster.Except(leader) : [former]));
        if (Dice.Chance(_all.Count > 4 ? 30 : 70))
        {
            (_side, _otherSide) = (_otherSide, _side);
            EndReign(leader, compactPercent: 60);
        }
        else if (Win(former, _cluster.Except(former)))
        {
            IReadOnlyList<RaftServer> others = _cluster.Majority > 2 ? [leader] : [];
            Propose(former, others);
            Messages.DeliverReplies(former.Node);
            Pester(former, others);
        }
    }

    private void EndReign(RaftServer leader, int compactPercent)
    {
        if (Dice.Chance(60) && Win(leader))
            Lead(leader, hasCommand: true);
        if (_has.Snapshots && leader.Leads && Dice.Chance(compactPercent))
            Compact(leader);
        Shake(ForOneTerm, leader);
        (_side, _otherSide) = (_otherSide, _side);
        Turn();
    }

    // Brings all logs to the same end, without faults. Any server that can win must have everything that is committed.
    private RaftServer? Level(RaftServer? without, bool hasCommand)
    {
        var (style, perMille) = (_style, RandomFaults.PerMille);
        (_style, RandomFaults.PerMille) = (Style.Calm, 0);
        if (_has.Crashes && _cluster.LastCommitted > 0 && Dice.Chance(10))
            _all.ToList().ForEach(Restart);
        var leader = AnyLeader(_otherSide[0]);
        if (leader is not null)
        {
            var others = _cluster.Except(leader, without ?? leader);
            if (hasCommand)
                _propose(NextCommand(), leader, others);
            _timeOut(leader, others);
        }

        (_style, RandomFaults.PerMille) = (style, perMille);
        return leader;
    }

    private RaftServer? AnyLeader(RaftServer first) =>
        Dice.Shuffled(_all).Prepend(first).Distinct().FirstOrDefault(server => Win(server, _cluster.Except(server)));
}
