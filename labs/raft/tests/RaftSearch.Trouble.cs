namespace Labs.RaftLab.Tests;

/// <content>Draws what disturbs a server, within a step and between two turns. None of it may make the server forget anything.</content>
internal sealed partial class RaftSearch
{
    private static readonly Troubles ForVotes = new(
        60, Trouble.OldMessage, Trouble.OldMessage, Trouble.LastMessage, Trouble.Heartbeat, Trouble.Candidate, Trouble.Candidate,
        Trouble.Timeout);

    private static readonly Troubles ForEntries = new(
        20, Trouble.OldMessage, Trouble.OldMessage, Trouble.HeldMessage, Trouble.LastMessage, Trouble.Backlog, Trouble.Heartbeat,
        Trouble.Candidate, Trouble.Timeout, Trouble.Command);

    private static readonly Troubles ForOneTerm = new(
        20, Trouble.OldMessage, Trouble.HeldMessage, Trouble.LastMessage, Trouble.Backlog, Trouble.Heartbeat, Trouble.Command);

    private static readonly Troubles ForWaits = new(
        30, Trouble.HeldMessage, Trouble.Backlog, Trouble.Heartbeat, Trouble.Candidate, Trouble.Candidate, Trouble.Command,
        Trouble.Command);

    private (SimulatedNode? Node, bool AtSave, int Effects) _crash;

    private enum Trouble
    {
        OldMessage,
        HeldMessage,
        LastMessage,
        Backlog,
        Heartbeat,
        Candidate,
        Timeout,
        Command,
        Snapshot,
        LeadersSnapshot,
    }

    protected override void DrawAt(SearchPoint point)
    {
        base.DrawAt(point);
        if (point.Message is not { } message)
        {
            if (point.Node == _crash.Node && (!_crash.AtSave || point.What == "save") && --_crash.Effects == 0)
                Faults.Crash(point.Node, TimeSpan.Zero);
        }
        else if (Dice.Chance(_style.Stop))
        {
            Messages.HoldAll();
        }
        else if (message.IsReply && Dice.Chance(_style.LateReplies))
        {
            Messages.HoldReplies();
        }
        else if (!message.IsReply && Dice.Chance(_style.Twice))
        {
            Messages.Duplicate(TimeSpan.Zero);
        }
        else if (Dice.Chance(_style.Race))
        {
            Touch(_all[(Dice.Chance(60) ? message.To : message.From).Id], DrawTrouble(ForEntries));
        }
    }

    private Trouble DrawTrouble(Troubles troubles) => _has.Snapshots && Dice.Chance(troubles.SnapshotPercent)
        ? Dice.OneOf(Trouble.Snapshot, Trouble.LeadersSnapshot)
        : Dice.Pick(troubles.Others);

    // A restart after each disturbance keeps the next one from repairing what it has lost.
    private void Shake(Troubles troubles, RaftServer other)
    {
        var server = Dice.Chance(85) ? _witness : Dice.Pick(_all);
        for (int left = Dice.Chance(_style.Shake) ? Dice.OneOf(1, 1, 2, 4) : 0; left > 0; left--)
        {
            var trouble = DrawTrouble(troubles);
            Endanger(server, () => Touch(server, trouble, other));
            if (left > 1 && Dice.Chance(50) && Dice.Chance(_style.Restart))
                Restart(server);
        }

        if (Dice.Chance(_scale.Sleep))
            Time.Sleep(server.Node, Dice.OneOf(2, 120));
        if (Dice.Chance(_style.Restart))
            Restart(server);
    }

    // The server may crash after one of the step's effects. If it waits in the middle of its work, something else happens meanwhile.
    private void Endanger(RaftServer server, Action step)
    {
        bool isStalled = _style != Style.Calm && Dice.Chance(Time.HasShortWaits ? 40 : 8);
        if (isStalled)
            Time.Stall(server.Node);
        else if (Dice.Chance(_style.CrashSoon))
            _crash = (server.Node, Dice.Chance(50), Dice.OneOf(1, 1, 1, 2, 2, 3));
        step();
        _crash = default;
        if (!isStalled || !Time.IsWorking(server.Node))
            return;

        if (!_has.Crashes || Dice.Chance(70))
            Touch(server, DrawTrouble(ForWaits));
        if (_has.Crashes && (Time.IsWorking(server.Node) || Dice.Chance(30)))
            Restart(server);
        foreach (var caller in Messages.Held.TakeLast(4).Where(held => held.IsReply).Select(held => held.To).Distinct().ToList())
            Messages.DeliverReplies(caller);
    }

    // Some troubles need another server, which is mostly the given one, or else the next rival.
    private void Touch(RaftServer server, Trouble trouble, RaftServer? usual = null)
    {
        var (leader, other) = (Leader, Dice.Chance(80) ? usual ?? _otherSide[0] : Dice.Pick(_all));
        int among = Dice.OneOf(10, 30, 80);
        switch (trouble)
        {
            case Trouble.OldMessage when RandomFaults.OldMessage(server.Node, among) is { } old:
                Messages.Deliver(old);
                break;
            case Trouble.HeldMessage when HeldOfOneType(server, among) is [_, ..] held:
                Messages.Deliver(Dice.Pick(held));
                break;
            case Trouble.LastMessage when Messages.All.LastOrDefault(message => message.To == server.Node && !message.IsReply) is { } last:
                Messages.Deliver(last);
                break;
            case Trouble.Backlog when HeldOfOneType(server, among) is [_, ..] backlog:
                CatchUp(server, backlog);
                break;
            case Trouble.Candidate:
                if (other.Leads && _has.Crashes && Dice.Chance(70))
                    Restart(other);
                _timeOut(other, Dice.Chance(50) ? [server] : Quorum(other));
                break;
            case Trouble.Timeout:
                for (int left = other.Leads ? 0 : Dice.Between(0, 2); left > 0; left--)
                    _stand(other, Quorum(other));
                _timeOut(server, Dice.Chance(50) ? [] : [other]);
                break;
            case Trouble.Command when leader is not null && _has.Commands:
                _propose(NextCommand(), leader, Dice.Chance(70) ? [.. Quorum(leader).Prepend(server).Distinct()] : []);
                break;
            case Trouble.Snapshot:
                Snapshot(server);
                break;
            case Trouble.LeadersSnapshot when leader is not null:
                if (leader.LastApplied == 0)
                    _timeOut(leader, []);
                Snapshot(leader);
                _timeOut(leader, Dice.Chance(80) ? [server] : []);
                break;
            default:
                _timeOut(leader ?? other, leader is null || Dice.Chance(80) ? [server] : []);
                break;
        }
    }

    // Returns the held requests to a server. It looks only at the last messages, as many as 'among' says.
    private List<SearchMessage> Held(RaftServer server, int among) =>
        [.. Messages.All.TakeLast(among).Where(message => message is { IsHeld: true, IsReply: false } && message.To == server.Node)];

    private List<SearchMessage> HeldOfOneType(RaftServer server, int among) =>
        Held(server, among).GroupBy(request => request.Type).ToList() is [_, ..] types ? [.. Dice.Pick(types).TakeLast(5)] : [];

    private void CatchUp(RaftServer server, List<SearchMessage> backlog)
    {
        foreach (var request in Dice.Chance(60) ? backlog : Dice.Shuffled(backlog).Take(Dice.OneOf(1, 2, 5)))
        {
            if (_crash.Node is null)
                Endanger(server, () => Messages.Deliver(request));
            else
                Messages.Deliver(request);
        }

        if (Dice.Chance(75))
            Messages.DeliverReplies(backlog[0].From);
    }

    // The solution waits in the middle of its work. So a command and an election reach the witness during the same wait.
    private void Overlap()
    {
        if (Leader is not { } leader || _otherSide[0] is not { Leads: false } rival)
            return;
        _timeOut(leader, _cluster.Except(leader));
        var steps = Dice.Shuffled<Action>([() => _propose(NextCommand(), leader, Quorum(leader)), () => _timeOut(rival, Quorum(rival))]);
        Time.Stall(_witness.Node);
        Array.ForEach(steps, step => step());
        Messages.DeliverReplies(leader.Node);
        Messages.DeliverReplies(rival.Node);
    }

    // The witness learns what is committed, and restarts with nothing but a snapshot.
    private void Compact(RaftServer leader)
    {
        _timeOut(leader, Quorum(leader));
        _snapshot(_witness, 0);
        Restart(_witness);
    }

    private void Snapshot(RaftServer server)
    {
        if (server.LastApplied > 0)
            _snapshot(server, Math.Min(server.LastApplied - 1, Dice.OneOf(0, 0, 0, 1, 2)));
    }

    private void Restart(RaftServer server) => Faults.Crash(server.Node, TimeSpan.Zero);

    /// <summary>The troubles that suit a situation.</summary>
    /// <param name="SnapshotPercent">The share of snapshots, if the part has them.</param>
    /// <param name="Others">The other troubles. One that is listed twice is twice as likely.</param>
    private sealed record Troubles(int SnapshotPercent, params Trouble[] Others);
}
