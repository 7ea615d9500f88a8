using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Generates random patterns of faults for protocols that have only servers and no clients, such as broadcast or membership, and
/// for servers that stop for good (crash-stop).</summary>
/// <remarks>
/// <para>In a protocol, the test gives its requests directly to the servers, so <c>Calls.Clients</c> are the servers. <c>PickTarget</c>
/// usually returns the server that seems to be the leader. <c>MakeUnavailable</c> partitions, crashes or pauses a server, and with
/// <c>Forever</c>, that lasts until <c>Faults.Recover</c>.</para>
/// <para>A <i>point</i> is a moment in the middle of a server's work: just before a message arrives, or just after an effect such as a
/// send. Any change in the use of <c>Dice</c> changes the steps of a seed; see <see cref="Release.SameDeclaredPlansSince"/>.</para>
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

    /// <summary>Makes a server unavailable during the large step of a stress test: many repeated requests or a very long wait.</summary>
    public void MissLargeStep()
    {
        var server = PickTarget();
        MakeUnavailable(server, Forever);
        BeginAnyCall();
        // Repeat the last steps many times, or wait, depending on how this trial was chosen to grow.
        Scale.DrawNow();
        Faults.Recover(server);
    }

    private void StopDuringWork()
    {
        FaultCountdown countdown = NewStopCountdown(StopAt);
        // This must be a lambda and not the method group countdown.OnPoint, because StopAt can replace the countdown.
        using var hooked = Hooks.OnPoint(point => countdown.OnPoint(point));
        BeginAnyCall();

        void StopAt(SearchPoint point)
        {
            // Stop the sender of the message that is about to arrive, or else the server that has just had an effect.
            RandomFaults.Stop(point.Message?.From ?? point.Node);
            // Often prepare another stop, so that a second server fails while it reacts to the first one's work.
            if (Dice.Chance(70))
                countdown = NewStopCountdown(StopAt);
        }
    }

    // Chooses the point of a stop. A FaultCountdown(n, matches, stop) calls stop at the n-th matching point. The three cases are:
    // - Just after a server has called back its application, as when it delivers a value.
    // - When only some requests of a broadcast have arrived.
    // - At any of the next few points.
    private FaultCountdown NewStopCountdown(Action<SearchPoint> stop)
    {
        if (Dice.Chance(30))
            return new FaultCountdown(1, point => point.What == SearchInterceptor.EffectNames[(int)EffectKind.Callback], stop);
        if (Dice.Chance(50))
            return new FaultCountdown(Dice.Between(1, Servers.Count), point => point.Message is { IsReply: false }, stop);
        return NewFaultCountdown(stop);
    }

    // Magnitude picks from a range so that each order of magnitude is about equally likely.
    private void WaitLong() => Time.Wait(Dice.Magnitude(1, AbsenceTimeoutsMax) * Timeout);
}
