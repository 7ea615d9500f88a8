using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The moves that make servers take over each other's work.</summary>
internal sealed class RoleMoves(MoveContext context) : Moves(context)
{
    /// <summary>A server loses its peers, but keeps its clients. The others go on, and then those clients ask it.</summary>
    public void Depose()
    {
        var sleepers = Acquaint();
        var server = Target();
        Separate(server);
        if (Dice.Chance(50))
            Work();
        GoOnWithout(server, sleepers);
    }

    /// <summary>A server is deposed in the middle of an operation.</summary>
    public void DeposeDuringWork()
    {
        var sleepers = Acquaint();
        var server = Target();
        bool isDeposed = false;

        // A server that waits for its peers' replies is about to decide something.
        var strike = Dice.Chance(50) ? new Strike(1, IsReplyToServer, DeposeAt) : StrikeSoon(DeposeAt);
        WorkWith(point =>
        {
            strike.At(point);
            // The last replies to a deposed server may still arrive, much later.
            if (isDeposed && IsReplyToServer(point) && Hits(DeclaredOdds.HoldLastReply, Harm.Hold, server))
                Messages.Hold(Forever);
        });
        GoOnWithout(server, sleepers);

        bool IsReplyToServer(SearchPoint point) => point.Message is { IsReply: true } reply && reply.To == server;

        void DeposeAt(SearchPoint point)
        {
            isDeposed = true;
            Separate(server);
        }
    }

    /// <summary>Other servers are away for each operation, so that roles move, and quorums overlap in one server.</summary>
    public void Shift() => Times(Dice.Between(2, 4), ShiftOnce);

    /// <summary>A change reaches only some servers, and others must decide whether it has happened.</summary>
    public void WriteToSome()
    {
        if (Calls.AnyReady() is not { } client)
            return;
        if (Faults.Allows(Harm.Cut, client.Node) && Servers.Count > 1)
        {
            var servers = Dice.Shuffled(Servers);
            int reached = Dice.Between(1, Servers.Count / 2);
            Faults.Separate([client.Node], servers[reached..], Forever);
        }

        Calls.Draw(client, isWrite: true);
        foreach (var server in Dice.Shuffled(Servers))
        {
            SendAway(server, Forever);
            Observe(Reaction);
            Faults.Recover(server);
        }

        Faults.Recover(client.Node);
    }

    /// <summary>Messages between servers are lost, in one direction or both, while the other nodes notice nothing.</summary>
    public void Hinder()
    {
        var server = Target();
        var others = Servers.Where(other => other != server).ToList();
        if (others.Count == 0)
            return;
        var time = Dice.OneOf(Timeout / 4, Timeout, Reaction, Forever);
        var cut = Dice.OneOf(
            () => Faults.Separate([server], others, time),
            () => others.ForEach(other => Faults.CutLink(server, other, time)),
            () => others.ForEach(other => Faults.CutLink(other, server, time)),
            () => Faults.Separate([server], [Dice.Pick(others)], time));
        cut();
        Times(Dice.Between(1, 3), Work);
        Times(Dice.Between(1, 3), () =>
        {
            var change = Dice.OneOf(
                ClientMoves.DrawWait,
                () => Replace(server),
                () => Replace(Dice.Pick(Servers)),
                () => Separate(Dice.Pick(Servers)));
            change();
            Observe(Timeout);
        });
    }

    /// <summary>The busiest server goes away while all is well, and the others must have all data.</summary>
    public void FailOver()
    {
        AwaitRecoveryTime();
        var server = Busiest();
        SendAway(server, Forever);
        Observe(Reaction);
        if (Dice.Chance(50))
            Calls.Draw(Calls.AnyReady(), within: Reaction);
        Faults.Recover(server);
    }

    /// <summary>The busiest server goes away in the middle of a change, and all others try to take over at the same instant.</summary>
    public void Contest()
    {
        var server = Busiest();
        var rivals = Servers.Where(other => other != server).ToList();

        // The rivals differ in what they know of the last change.
        if (Hits(50, Harm.Cut, server))
            Faults.Separate([server], [Dice.Pick(rivals)], Forever);
        Write(TimeSpan.Zero);
        SendAway(server, Forever);

        // All their timers expire during the pause.
        rivals.ForEach(rival => Faults.Pause(rival, Reaction));
        Time.Wait(Reaction);
        Times(Dice.Between(1, 3), Work);
        Observe(Reaction);
        Faults.Recover(server);
    }

    /// <summary>A server misses many changes, and faults hit it while it catches up.</summary>
    public void CatchUpOnMuch()
    {
        var server = Dice.Pick(Servers);
        if (!HasClients || Declared.MayBeAway(Declared.Size) > 0)
            SendAway(server, Forever);
        Write(Reaction);
        int before = Calls.Drawn;
        Write(TimeSpan.Zero);
        if (Calls.Drawn > before)
            Scale.DrawFill(DeclaredOdds.FillMax);
        RandomFaults.DrawStyle();
        RandomFaults.Pivot = server;
        Faults.Recover(server);
        Time.Wait(Reaction);
    }

    /// <summary>A server crashes in the middle of an operation.</summary>
    public void CrashDuringWork()
    {
        AwaitRecoveryTime();
        var crash = StrikeSoon(point =>
        {
            var server = Servers.Contains(point.Node) ? point.Node : Target();
            Faults.Crash(server, Dice.OneOf(TimeSpan.Zero, Timeout, Reaction));
        });
        WorkWith(crash.At);
        AwaitAnswer();
        Observe(Reaction);
    }

    private void ShiftOnce()
    {
        int count = Math.Max(1, Declared.MayBeAway(Declared.Size));
        var away = Dice.Shuffled(Servers)[..count];
        foreach (var server in away)
            SendAway(server, Forever);
        if (Dice.Chance(50))
            Observe(Reaction);
        else
            Write(Reaction);
        Array.ForEach(away, Faults.Recover);
    }

    // Some clients learn which server answers now, and then sleep through what follows.
    private List<NodeHandle> Acquaint()
    {
        List<NodeHandle> sleepers = [];
        int count = Dice.Between(1, 2);
        while (sleepers.Count < count && Calls.AnyReady() is { } client)
        {
            Calls.Draw(client, within: Timeout);
            sleepers.Add(client);
            Calls.Reserved.Add(client);
        }

        return sleepers;
    }

    private void Separate(SimulatedNode server)
    {
        var peers = PeersOf(server);
        bool canCut = peers.Count > 0 && Faults.Allows(Harm.Cut, server);
        if (!canCut || Dice.Chance(20))
            SendAway(server, Forever);
        else if (Declared.Given.Any() && Dice.Chance(DeclaredOdds.LosesOnlyGiven))
            Faults.Separate([server], [.. peers.Except(Servers)], Forever);
        else if (Dice.Chance(DeclaredOdds.KeepsSomePeers))
            Faults.Separate([server], Dice.SomeOf(peers), Forever);
        else
            Faults.Separate([server], peers, Forever);
    }

    private void GoOnWithout(SimulatedNode server, List<NodeHandle> sleepers)
    {
        if (Dice.Chance(50))
            Time.Wait(Dice.Between(Timeout, Reaction));
        if (Calls.AnyReady() is { } writer)
        {
            if (Hits(DeclaredOdds.WriterLeaves, Harm.Cut, server))
                Faults.Separate([server], [writer.Node], Forever);
            Times(Dice.OneOf(1, 1, 2, 3), () => Calls.Draw(writer, isWrite: true, Reaction));
        }

        // The next change of roles may give the old server its role back, or leave it two steps behind.
        if (Dice.Chance(25))
            Replace(Dice.Pick(Servers));

        // The sleepers ask the old server before its late replies arrive, after them, and when it is back.
        Calls.Reserved.Clear();
        if (sleepers.Count > 0)
            Ask(sleepers[0]);
        DeliverHeld(server, areReplies: true);
        if (sleepers.Count > 1 && Dice.Chance(50))
            Ask(sleepers[1]);
        if (Dice.Chance(80))
            Faults.Recover(server);
        sleepers.ForEach(Ask);

        if (Dice.Chance(50))
            AwaitAnswer();
        Observe(Timeout);
    }

    private void Ask(NodeHandle client)
    {
        if (Dice.Chance(65))
            Observe(client, TimeSpan.Zero);
        else
            Calls.Draw(client, isWrite: true);
    }
}
