using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The moves for servers without clients, and for servers that stop for good.</summary>
internal sealed class PeerMoves(MoveContext context) : Moves(context)
{
    private const int AbsenceTimeoutsMax = 40;

    private int StoppedCount => Servers.Count(server => server.HasStopped);

    /// <summary>A server stops, between two requests or in the middle of its work.</summary>
    public void Stop()
    {
        int before = StoppedCount;
        if (before >= Faults.StopsMax)
            return;

        // A request may have too few points for the strike, so there are several attempts.
        int attempts = Dice.OneOf(0, 4, 4, 4);
        for (int i = 0; i < attempts && StoppedCount == before; i++)
            StopDuringWork();
        if (StoppedCount == before)
            RandomFaults.Stop(Target());
    }

    /// <summary>A few servers work on their own. Then they come back, or stop with what only they know.</summary>
    public void Split()
    {
        var servers = Dice.Shuffled(Calls.Clients);
        int half = Servers.Count / 2;
        var few = servers[..Dice.OneOf(1, half, half)];
        SimulatedNode[] nodes = [.. few.Select(server => server.Node)];
        Faults.Separate(nodes, [.. Servers.Except(nodes)], Forever);
        Calls.Draw(Dice.Pick(few));
        Times(Dice.Between(0, 3), Work);
        WaitLong();
        if (Can(Harm.Stop) && Dice.Chance(50))
            Array.ForEach(nodes, RandomFaults.Stop);
        Faults.Recover(nodes[0]);
    }

    /// <summary>A server is away for so long that the others may give up on it, or forget what it has missed.</summary>
    public void StayAway()
    {
        var server = Target();
        SendAway(server, Forever);
        Times(Dice.Between(1, 4), Work);
        WaitLong();
        Faults.Recover(server);
    }

    /// <summary>A server is away during the large step of the trial.</summary>
    public void MissMuch()
    {
        var server = Target();
        SendAway(server, Forever);
        Work();
        Scale.DrawNow();
        Faults.Recover(server);
    }

    private void StopDuringWork()
    {
        Strike strike = Aim(StopAt);
        using var hooked = Hooks.OnPoint(point => strike.At(point));
        Work();

        void StopAt(SearchPoint point)
        {
            RandomFaults.Stop(point.Message?.From ?? point.Node);
            // The next server often stops while it reacts.
            if (Dice.Chance(70))
                strike = Aim(StopAt);
        }
    }

    // A server stops after an upcall, when only some of its requests have arrived, or anywhere.
    private Strike Aim(Action<SearchPoint> stop)
    {
        if (Dice.Chance(30))
            return new Strike(1, point => point.What == SearchInterceptor.Effects[(int)EffectKind.Callback], stop);
        if (Dice.Chance(50))
            return new Strike(Dice.Between(1, Servers.Count), point => point.Message is { IsReply: false }, stop);
        return StrikeSoon(stop);
    }

    private void WaitLong() => Time.Wait(Dice.Magnitude(1, AbsenceTimeoutsMax) * Timeout);
}
