using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Tests what a group of servers does when some of them disappear, for a long time or for good.</summary>
/// <remarks>
/// <para>This is for labs without clients, such as broadcast, in which the test gives its requests directly to the servers. Each public
/// method chooses one pattern of faults at random, and runs it. For example, <see cref="StopServer"/> may do this:</para>
/// <list type="number">
/// <item>Server 0 is asked to broadcast a value, and sends it to all others.</item>
/// <item>The first copy reaches server 1. Just before the second arrives, server 0 stops for good, and the remaining copies are
/// lost.</item>
/// <item>Server 1 delivers the value. If it doesn't also pass it on, the checks at the end of the trial find a disagreement.</item>
/// </list>
/// <para>The chances and counts are heuristics. Users store seeds, and expect the same steps from them. So if you change a number, or add,
/// remove or reorder a use of <c>Dice</c>, raise <see cref="Release.SameDeclaredPlansSince"/>. <c>ProtocolTests</c> runs generated tests on
/// sample protocols.</para>
/// </remarks>
internal sealed class PeerMoves(MoveContext context) : Moves(context)
{
    // The longest absence of a server, as a multiple of the time after which a typical solution gives up on a peer.
    private const int AbsenceTimeoutsMax = 40;

    private int StoppedCount => Servers.Count(server => server.HasStopped);

    /// <summary>Stops a server for good, usually in the middle of its work, unless the limit of stopped servers has been reached.</summary>
    public void StopServer()
    {
        int stoppedBefore = StoppedCount;
        if (stoppedBefore >= Faults.StopsMax)
            return;

        // A request may finish before the point chosen for the stop, so make up to four attempts. A quarter of the time, make none. The
        // fallback stops a server between requests. RandomFaults.Stop also decides whether the server's last messages are lost.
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
        // Calls.Clients lists the nodes that take requests from the test. In a lab without clients, those are the servers.
        var servers = Dice.Shuffled(Calls.Clients);
        int half = Servers.Count / 2;
        var smallSide = servers[..Dice.OneOf(1, half, half)];
        SimulatedNode[] nodes = [.. smallSide.Select(server => server.Node)];
        Faults.Separate(nodes, [.. Servers.Except(nodes)], Forever);
        Calls.DrawCall(Dice.Pick(smallSide));
        Repeat(Dice.Between(0, 3), BeginAnyCall);
        WaitLong();
        if (ServersMaySuffer(Harm.Stop) && Dice.Chance(percent: 50))
            Array.ForEach(nodes, RandomFaults.Stop);
        // Separate records the whole partition as a fault of the first node of its first group, so this heals all of it.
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

    /// <summary>Keeps a server away during very many requests or a very long time, to find state that is discarded too early.</summary>
    /// <remarks>It is meant for the few trials that were chosen as stress tests.</remarks>
    public void MissLargeStep()
    {
        var server = PickTarget();
        MakeUnavailable(server, Forever);
        BeginAnyCall();
        // This is what the server misses: many repetitions of the last steps, or a very long wait. The trial chose which at its start.
        Scale.DrawNow();
        Faults.Recover(server);
    }

    // Begins a request, and stops a server at a point of the resulting work. A point is the moment just before a message arrives, or just
    // after a server has done something visible, such as a send.
    private void StopDuringWork()
    {
        FaultCountdown countdown = NewStopCountdown(StopAt);
        // This must be a lambda and not the method group countdown.OnPoint, because StopAt can replace the countdown.
        using var hooked = Hooks.OnPoint(point => countdown.OnPoint(point));
        BeginAnyCall();

        void StopAt(SearchPoint point)
        {
            // Stop the sender of the arriving message, or else the server that has just acted. Once StopsMax servers have stopped, this
            // does nothing, so a chain of stops can't exceed the limit.
            RandomFaults.Stop(point.Message?.From ?? point.Node);
            // Often prepare another stop, so that a second server fails while it reacts to the first one's work.
            if (Dice.Chance(percent: 70))
                countdown = NewStopCountdown(StopAt);
        }
    }

    // Chooses the point of a stop. A FaultCountdown(n, matches, stop) calls stop at the n-th matching point.
    private FaultCountdown NewStopCountdown(Action<SearchPoint> stop)
    {
        // Just after a server has called back its application, as when it delivers a value. point.What names the kind of point.
        if (Dice.Chance(percent: 30))
            return new FaultCountdown(1, point => point.What == SearchInterceptor.EffectNames[(int)EffectKind.Callback], stop);
        // When only some requests of a broadcast have arrived.
        if (Dice.Chance(percent: 50))
            return new FaultCountdown(Dice.Between(1, Servers.Count), point => point.Message is { IsReply: false }, stop);
        // At any of the next few points.
        return NewFaultCountdown(stop);
    }

    // Magnitude picks from a range so that each order of magnitude is about equally likely.
    private void WaitLong() => Time.Wait(Dice.Magnitude(1, AbsenceTimeoutsMax) * Timeout);
}
