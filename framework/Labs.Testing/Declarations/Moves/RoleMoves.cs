using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Generates random patterns of faults that make servers take over each other's roles, to find bugs such as stale reads from an
/// old leader, or writes that a failover loses.</summary>
/// <remarks>
/// <para>The patterns must suit any solution, so they never know who really leads: <c>PresumedLeader</c> guesses the leader, and
/// <c>PickTarget</c> usually returns that guess. <c>MakeUnavailable</c> partitions, crashes or pauses a server, and <c>ForceTakeover</c>
/// also waits for the others to take over. A fault that lasts <c>Forever</c> ends when <c>Faults.Recover</c> is called for its node. For
/// <c>Faults.Separate</c>, that is the first node of the first group. Some patterns leave faults in force for the following steps.</para>
/// <para><c>Calls.DrawCall</c>, <c>WriteAndWait</c> and <c>ReadBack</c> (which reads a key of the latest write) begin a client's call, and
/// wait at most the given time for the answer. A typical solution gives up on a peer after <c>Timeout</c>, and works around a fault within
/// the longer <c>FailoverTime</c>. A <i>point</i> is a moment within a call: just before a message arrives, or just after a send or a
/// save.</para>
/// <para><c>Dice.Chance</c> takes a percentage. Adding, removing or reordering a random choice changes the steps of a seed, and then
/// <see cref="Release.SameDeclaredPlansSince"/> must be raised.</para>
/// </remarks>
internal sealed class RoleMoves(MoveContext context) : Moves(context)
{
    /// <summary>Cuts a server off from its peers but not from its clients. The other servers move on, and then clients that still believe
    /// in the old server call it.</summary>
    public void Depose()
    {
        var staleClients = ReserveStaleClients();
        var server = PickTarget();
        Isolate(server);
        if (Dice.Chance(50))
            BeginAnyCall();
        ContinueWithout(server, staleClients);
    }

    /// <summary>Like <see cref="Depose"/>, but cuts the server off in the middle of an operation.</summary>
    public void DeposeDuringWork()
    {
        var staleClients = ReserveStaleClients();
        var server = PickTarget();
        bool isDeposed = false;

        // A FaultCountdown injects its fault at the n-th matching point, and NewFaultCountdown picks a small n. Often choose the first
        // reply to the server instead, because a server that awaits its peers' replies is about to decide something.
        var countdown = Dice.Chance(50) ? new FaultCountdown(1, IsReplyToServer, DeposeAt) : NewFaultCountdown(DeposeAt);
        BeginCallWithHook(point =>
        {
            countdown.OnPoint(point);
            // Hold back replies that were already under way, so that they reach the server long after it has been replaced.
            // ShouldInject is true with the given chance, if the scenario allows the fault. Hold delays the message of this point.
            if (isDeposed && IsReplyToServer(point) && ShouldInject(GeneratorTuning.HoldLastReply, Harm.Hold, server))
                Messages.Hold(Forever);
        });
        ContinueWithout(server, staleClients);

        bool IsReplyToServer(SearchPoint point) => point.Message is { IsReply: true } reply && reply.To == server;

        void DeposeAt(SearchPoint point)
        {
            isDeposed = true;
            Isolate(server);
        }
    }

    /// <summary>Runs a few operations, each with a new random set of servers unavailable, so that roles move and successive quorums may
    /// overlap in only one server.</summary>
    public void RotateOutages() => Repeat(Dice.Between(2, 4), CallWithRandomOutages);

    /// <summary>Lets a writer reach only a few servers. Then reads with each server unavailable in turn, so that different quorums must
    /// agree on whether the write has happened.</summary>
    public void WriteToSome()
    {
        if (Calls.PickReadyClient() is not { } client)
            return;
        if (Faults.Allows(Harm.Cut, client.Node) && Servers.Count > 1)
        {
            var servers = Dice.Shuffled(Servers);
            int reachableCount = Dice.Between(1, Servers.Count / 2);
            Faults.Separate([client.Node], servers[reachableCount..], Forever);
        }

        Calls.DrawCall(client, isWrite: true);
        foreach (var server in Dice.Shuffled(Servers))
        {
            MakeUnavailable(server, Forever);
            ReadBack(FailoverTime);
            Faults.Recover(server);
        }

        Faults.Recover(client.Node);
    }

    /// <summary>Cuts links between servers, in one direction or both, while all other nodes stay connected. Then runs some calls, and reads
    /// after further waits or faults.</summary>
    public void CutServerLinks()
    {
        var server = PickTarget();
        var others = Servers.Where(other => other != server).ToList();
        if (others.Count == 0)
            return;
        var time = Dice.OneOf(Timeout / 4, Timeout, FailoverTime, Forever);
        var cut = Dice.OneOf(
            () => Faults.Separate([server], others, time),
            () => others.ForEach(other => Faults.CutLink(server, other, time)),
            () => others.ForEach(other => Faults.CutLink(other, server, time)),
            () => Faults.Separate([server], [Dice.Pick(others)], time));
        cut();
        Repeat(Dice.Between(1, 3), BeginAnyCall);
        Repeat(Dice.Between(1, 3), () =>
        {
            var change = Dice.OneOf(
                ClientMoves.DrawWait,
                () => ForceTakeover(server),
                () => ForceTakeover(Dice.Pick(Servers)),
                () => Isolate(Dice.Pick(Servers)));
            change();
            ReadBack(Timeout);
        });
    }

    /// <summary>Makes the presumed leader unavailable and reads from the others, which must have all the data.</summary>
    public void FailOver()
    {
        // Servers without disks may crash only after a fault-free time. For other servers, this does nothing.
        AwaitRecoveryTime();
        var server = PresumedLeader();
        MakeUnavailable(server, Forever);
        ReadBack(FailoverTime);
        if (Dice.Chance(50))
            Calls.DrawCall(Calls.PickReadyClient(), within: FailoverTime);
        Faults.Recover(server);
    }

    /// <summary>Makes the presumed leader unavailable in the middle of a write, and lets all other servers try to take over at the same
    /// instant.</summary>
    public void RaceForTakeover()
    {
        var server = PresumedLeader();
        var rivals = Servers.Where(other => other != server).ToList();

        // Sometimes keep the write from one rival, so that the rivals differ in what they know.
        if (ShouldInject(50, Harm.Cut, server))
            Faults.Separate([server], [Dice.Pick(rivals)], Forever);
        WriteAndWait(TimeSpan.Zero);
        MakeUnavailable(server, Forever);

        // The rivals' timers all expire during the pause, and so fire together when it ends.
        rivals.ForEach(rival => Faults.Pause(rival, FailoverTime));
        Time.Wait(FailoverTime);
        Repeat(Dice.Between(1, 3), BeginAnyCall);
        ReadBack(FailoverTime);
        Faults.Recover(server);
    }

    /// <summary>Lets a server miss many writes, and injects faults while it catches up.</summary>
    public void CatchUpOnMuch()
    {
        var server = Dice.Pick(Servers);
        // Take the server away only if the writes can complete without it: in a protocol, which has no clients that await answers, or in a
        // service that tolerates the loss of a server.
        if (!HasClients || Declared.MayBeAway(Declared.Size) > 0)
            MakeUnavailable(server, Forever);
        WriteAndWait(FailoverTime);
        int before = Calls.DrawnCount;
        WriteAndWait(TimeSpan.Zero);
        // DrawFill repeats the last step many times with new keys, which is useful only if that step was the write.
        if (Calls.DrawnCount > before)
            Scale.DrawFill(GeneratorTuning.BacklogWritesMax);
        // Switch on unaimed faults at points (DrawStyle), and make them more likely at the returning server (Pivot).
        RandomFaults.DrawStyle();
        RandomFaults.Pivot = server;
        Faults.Recover(server);
        Time.Wait(FailoverTime);
    }

    /// <summary>Crashes a server in the middle of an operation, and then reads.</summary>
    public void CrashDuringWork()
    {
        AwaitRecoveryTime();
        var crash = NewFaultCountdown(point =>
        {
            // point.Node is about to receive a message, or has just sent or saved something. It may be a client.
            var server = Servers.Contains(point.Node) ? point.Node : PickTarget();
            Faults.Crash(server, Dice.OneOf(TimeSpan.Zero, Timeout, FailoverTime));
        });
        BeginCallWithHook(crash.OnPoint);
        AwaitAnswer();
        ReadBack(FailoverTime);
    }

    private void CallWithRandomOutages()
    {
        // MayBeAway is the number of unavailable servers with which the system must still answer.
        int count = Math.Max(1, Declared.MayBeAway(Declared.Size));
        var away = Dice.Shuffled(Servers)[..count];
        foreach (var server in away)
            MakeUnavailable(server, Forever);
        if (Dice.Chance(50))
            ReadBack(FailoverTime);
        else
            WriteAndWait(FailoverTime);
        Array.ForEach(away, Faults.Recover);
    }

    // Lets one or two clients make a call, so that they learn which server answers now. Reserving them keeps them out of the following
    // calls, so that their knowledge becomes stale. ContinueWithout releases them.
    private List<NodeHandle> ReserveStaleClients()
    {
        List<NodeHandle> staleClients = [];
        int count = Dice.Between(1, 2);
        while (staleClients.Count < count && Calls.PickReadyClient() is { } client)
        {
            Calls.DrawCall(client, within: Timeout);
            staleClients.Add(client);
            Calls.ReservedClients.Add(client);
        }

        return staleClients;
    }

    // Cuts a server off from some or all of its peers, but not from the clients. Its peers are the other servers, and the extra nodes that
    // the lab provides, such as a master. Occasionally, or if no cut is possible, it makes the server unavailable altogether.
    private void Isolate(SimulatedNode server)
    {
        var peers = PeersOf(server);
        bool canCut = peers.Count > 0 && Faults.Allows(Harm.Cut, server);
        if (!canCut || Dice.Chance(20))
            MakeUnavailable(server, Forever);
        else if (Declared.ExtraNodes.Any() && Dice.Chance(GeneratorTuning.LosesOnlyGiven))
            Faults.Separate([server], [.. peers.Except(Servers)], Forever);
        else if (Dice.Chance(GeneratorTuning.KeepsSomePeers))
            Faults.Separate([server], Dice.SomeOf(peers), Forever);
        else
            Faults.Separate([server], peers, Forever);
    }

    // Lets the other servers accept writes without the isolated server, and then sends the stale clients to it.
    private void ContinueWithout(SimulatedNode server, List<NodeHandle> staleClients)
    {
        if (Dice.Chance(50))
            Time.Wait(Dice.Between(Timeout, FailoverTime));
        if (Calls.PickReadyClient() is { } writer)
        {
            if (ShouldInject(GeneratorTuning.WriterLeaves, Harm.Cut, server))
                Faults.Separate([server], [writer.Node], Forever);
            Repeat(Dice.OneOf(1, 1, 2, 3), () => Calls.DrawCall(writer, isWrite: true, FailoverTime));
        }

        // A second failover may give the old server its role back, or leave it two leaders behind.
        if (Dice.Chance(25))
            ForceTakeover(Dice.Pick(Servers));

        // The stale clients call the old server before its held replies arrive, after they arrive, and (usually) once it has rejoined.
        Calls.ReservedClients.Clear();
        if (staleClients.Count > 0)
            Ask(staleClients[0]);
        DeliverHeld(server, areReplies: true);
        if (staleClients.Count > 1 && Dice.Chance(50))
            Ask(staleClients[1]);
        if (Dice.Chance(80))
            Faults.Recover(server);
        staleClients.ForEach(Ask);

        if (Dice.Chance(50))
            AwaitAnswer();
        ReadBack(Timeout);
    }

    private void Ask(NodeHandle client)
    {
        if (Dice.Chance(65))
            ReadBack(client, TimeSpan.Zero);
        else
            Calls.DrawCall(client, isWrite: true);
    }
}
