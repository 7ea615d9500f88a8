namespace Labs.RaftLab.Tests;

/// <summary>Draws a round without a witness and without an aim: any step of any server, and short times in which clocks run.</summary>
internal sealed class UnsteeredRound(Drawing drawing, Disturbances disturbances) : Moves(drawing)
{
    public void Draw()
    {
        Action[] moves = [Elect, Command, Heartbeat, .. Dice.SomeOf<Action>(Elect, Command, TimeOut, Run, Run, Disturb, Deliver, Crash)];
        for (int left = Dice.Pick(Odds.Unsteered.Steps); left > 0; left--)
            disturbances.MaybeCrashDuring(Dice.Pick(All), Dice.Pick(moves));
    }

    private void Elect()
    {
        var candidate = Dice.Pick(All);
        Steps.Elect(candidate, [.. Dice.Shuffled(Cluster.Except(candidate)).Take(Cluster.Majority - 1)]);
    }

    private void Command()
    {
        if (Steps.HasCommands && AnyLeader() is { } leader)
            Propose(leader, SomeOthers(leader));
    }

    private void Heartbeat()
    {
        if (AnyLeader() is { } leader)
            Steps.TimeOut(leader, SomeOthers(leader));
    }

    private void TimeOut()
    {
        var server = Dice.Pick(All);
        Steps.TimeOut(server, SomeOthers(server));
    }

    private void Run() => Drawing.Scale.DrawRun(SomeNodes(), Odds.Unsteered.RunMillisecondsMax.Milliseconds());

    private void Disturb() => disturbances.Disturb(Dice.Pick(All), disturbances.Draw(DisturbanceMix.ForOneTerm), Dice.Pick(All));

    private void Deliver() => Messages.DeliverAmong(SomeNodes());

    private void Crash()
    {
        if (Steps.HasCrashes)
            Restart(Dice.Pick(All));
    }

    // An old leader that has not heard of its successor is as likely as the newest one.
    private RaftServer? AnyLeader() => All.Where(server => server.Leads).ToList() is [_, ..] leaders ? Dice.Pick(leaders) : null;

    private List<RaftServer> SomeOthers(RaftServer server) =>
        [.. Dice.Shuffled(Cluster.Except(server)).Take(Dice.Between(0, All.Count - 1))];

    private SimulatedNode[] SomeNodes() => [.. Dice.Shuffled(All).Take(Dice.Between(1, All.Count)).Select(server => server.Node)];
}
