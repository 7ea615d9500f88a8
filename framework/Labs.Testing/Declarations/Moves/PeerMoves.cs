using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Generates random patterns of faults for protocols that have only servers and no clients, such as broadcast or membership, and
/// for servers that stop for good (crash-stop).</summary>
/// <remarks>In a protocol, the test gives its requests directly to the servers, so <c>Calls.Clients</c> are the servers.</remarks>
internal sealed class PeerMoves(MoveContext context) : Moves(context)
{
    private const int AbsenceTimeoutsMax = 40;

    private int StoppedCount => Servers.Count(server => server.HasStopped);

    /// <summary>Stops a server for good, usually in the middle of its work, unless the limit of stopped servers has been reached.</summary>
    public void StopServer()
    {
        int stoppedBefore = StoppedCount;
        if (stoppedBefore >= Faults.StopsMax)
            return;

        // A request may finish before the moment chosen for the stop, so try several requests before stopping between requests.
        int attempts = Dice.OneOf(0, 4, 4, 4);
        for (int i = 0; i < attempts && StoppedCount == stoppedBefore; i++)
            StopDuringWork();
        if (StoppedCount == stoppedBefore)
            RandomFaults.Stop(PickTarget());
    }

    /// <summary>Partitions off at most half of the servers, and gives one of them a request. After a random wait they rejoin, or they
    /// stop for good and take with them what only they know.</summary>
    public void PartitionServers()
    {
        var servers = Dice.Shuffled(Calls.Clients);
        int half = Servers.Count / 2;
        var smallSide = servers[..Dice.OneOf(1, half, half)];
        SimulatedNode[] nodes = [.. smallSide.Select(server => server.Node)];
        Faults.Separate(nodes, [.. Servers.Except(nodes)], Forever);
        Calls.DrawCall(Dice.Pick(smallSide));
        Repeat(Dice.Between(0, 3), BeginAnyCall);
        WaitLong();
        if (ServersMaySuffer(Harm.Stop) && Dice.Chance(50))
            Array.ForEach(nodes, RandomFaults.Stop);
        // A partition belongs to the first node of its first group, so this heals all of it.
        Faults.Recover(nodes[0]);
    }

    /// <summary>Makes a server unavailable for so long that the others may give up on it, or discard what it has missed.</summary>
    public void LongOutage()
    {
        var server = PickTarget();
        MakeUnavailable(server, Forever);
        Repeat(Dice.Between(1, 4), BeginAnyCall);
        WaitLong();
        Faults.Recover(server);
    }

    /// <summary>Makes a server unavailable during the trial's large step, which is many repeated requests or a very long wait.</summary>
    public void MissLargeStep()
    {
        var server = PickTarget();
        MakeUnavailable(server, Forever);
        BeginAnyCall();
        Scale.DrawNow();
        Faults.Recover(server);
    }

    private void StopDuringWork()
    {
        FaultCountdown strike = PrepareStrike(StopAt);
        // This must be a lambda and not the method group strike.At, because StopAt can replace the strike.
        using var hooked = Hooks.OnPoint(point => strike.OnPoint(point));
        BeginAnyCall();

        void StopAt(SearchPoint point)
        {
            RandomFaults.Stop(point.Message?.From ?? point.Node);
            // Often prepare another stop, so that a second server fails while it reacts to the first one's work.
            if (Dice.Chance(70))
                strike = PrepareStrike(StopAt);
        }
    }

    // Chooses the moment of a stop: just after a server has called its application (as when it delivers a value), when only some requests
    // of a broadcast have arrived, or at any early point.
    private FaultCountdown PrepareStrike(Action<SearchPoint> stop)
    {
        if (Dice.Chance(30))
            return new FaultCountdown(1, point => point.What == SearchInterceptor.EffectNames[(int)EffectKind.Callback], stop);
        if (Dice.Chance(50))
            return new FaultCountdown(Dice.Between(1, Servers.Count), point => point.Message is { IsReply: false }, stop);
        return NewFaultCountdown(stop);
    }

    private void WaitLong() => Time.Wait(Dice.Magnitude(1, AbsenceTimeoutsMax) * Timeout);
}
