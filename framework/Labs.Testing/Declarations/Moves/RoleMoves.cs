using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Forces servers to take over from each other in random ways, to find bugs such as stale reads from an old leader, or writes that
/// a failover loses.</summary>
/// <remarks>
/// <para>For example, <see cref="Depose"/> may produce this:</para>
/// <code>
/// 1. Client A makes a call, and so learns that server 1 answers.
/// 2. Server 1 is cut off from the other servers, but not from A.
/// 3. Client B writes, and server 2 takes over.
/// 4. A reads from server 1. If it gets the old value, the trial's check of the history fails.
/// </code>
/// <para>Each public method is a <i>move</i>: one such recipe, whose steps run at once and are recorded for replay. To add a move, list it
/// in <c>Rounds.AllowedFaultMoves</c>, with the faults and the number of servers that it needs. These rules hold for all moves:</para>
/// <list type="bullet">
/// <item>A move must suit any solution, so it can only guess the leader. <c>PickTarget</c> usually returns that guess.</item>
/// <item>A forbidden fault does nothing, so a move need not ask first. <c>Allows</c> and <c>ShouldInject</c> only avoid useless
/// steps.</item>
/// <item>Injecting a fault doesn't wait for its end. A client's call waits at most the given time, and then goes on in the
/// background.</item>
/// <item>A move may leave faults in force, and may find some. <c>Faults.Recover</c> ends those of one node, and a <c>Separate</c> belongs
/// to the first node that it names. <see cref="PlanGenerator"/> ends all that remain after the trial's main part.</item>
/// </list>
/// <para>All chances are heuristic percentages, whether they are literals or named. Changing a chance, a step or the order of the uses of
/// <c>Dice</c> changes the trials of stored seeds. Then raise <see cref="Release.SameDeclaredPlansSince"/>, and run <c>.ci/long --only
/// declared</c> to check that known bugs are still found.</para>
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

        // Cut the server off either just before the first reply reaches it, or at one of the next few points. A point is the moment before
        // a message arrives, or after a send or a save. A server that awaits replies is a good target, as it is about to decide something.
        var countdown = Dice.Chance(50) ? new FaultCountdown(1, IsReplyToServer, DeposeAt) : NewFaultCountdown(DeposeAt);
        BeginCallWithHook(point =>
        {
            countdown.OnPoint(point);
            // Hold back replies that were already under way. ContinueWithout delivers them after the server has been replaced.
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

    /// <summary>Cuts links between servers, in one direction or both, and then runs calls amid further waits and faults.</summary>
    /// <remarks>It doesn't recover any server, so those of its faults that last <c>Forever</c> stay in force.</remarks>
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
        // A server without a disk must copy its state from its peers after a crash. Its lab therefore declares a fault-free time that must
        // precede each crash. Wait for that time, if there is one.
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
    /// <remarks>The caller must ensure that there are at least three servers, and that they may be paused.</remarks>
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
    /// <remarks>It leaves the random faults switched on. <see cref="Rounds"/> runs next, and replaces their settings.</remarks>
    public void CatchUpOnMuch()
    {
        var server = Dice.Pick(Servers);
        // Take the server away only if that blocks no client: either the lab has no clients, or a group of this size must still answer with
        // a server unavailable.
        if (!HasClients || Declared.MayBeAway(Declared.Size) > 0)
            MakeUnavailable(server, Forever);
        WriteAndWait(FailoverTime);
        int before = Calls.DrawnCount;
        WriteAndWait(TimeSpan.Zero);
        // DrawFill repeats the last step many times with new keys, which is useful only if that step was the write.
        if (Calls.DrawnCount > before)
            Scale.DrawFill(GeneratorTuning.BacklogWritesMax);
        // From now on, inject faults at random moments, preferably at the returning server.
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
        // Take away as many servers as a group of this size must tolerate, but at least one.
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
            Faults.Separate([server], [.. peers.Except(Servers)], Forever); // Only from the extra nodes.
        else if (Dice.Chance(GeneratorTuning.KeepsSomePeers))
            Faults.Separate([server], Dice.SomeOf(peers), Forever);
        else
            Faults.Separate([server], peers, Forever);
    }

    // Lets the other servers accept writes without the isolated server, and then sends the stale clients to it. Sometimes the server stays
    // isolated afterwards.
    private void ContinueWithout(SimulatedNode server, List<NodeHandle> staleClients)
    {
        if (Dice.Chance(50))
            Time.Wait(Dice.Between(Timeout, FailoverTime));
        if (Calls.PickReadyClient() is { } writer)
        {
            // Often cut the writer off from the old server too, so that it finds the new leader sooner.
            if (ShouldInject(GeneratorTuning.WriterLeaves, Harm.Cut, server))
                Faults.Separate([server], [writer.Node], Forever);
            Repeat(Dice.OneOf(1, 1, 2, 3), () => Calls.DrawCall(writer, isWrite: true, FailoverTime));
        }

        // Sometimes force a second failover, so that the old server may lead again, or may have missed two changes of leader.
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

    // Begins a call without awaiting it: usually a read of the key of the latest write, to expose a stale value, and otherwise a write.
    private void Ask(NodeHandle client)
    {
        if (Dice.Chance(65))
            ReadBack(client, TimeSpan.Zero);
        else
            Calls.DrawCall(client, isWrite: true);
    }
}
