using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The small moves from which the larger moves and the strategies are made. This class has no state.</summary>
internal abstract class Moves(MoveContext context)
{
    protected static TimeSpan Forever => SearchFaults.Forever;

    protected MoveContext Context => context;

    protected Dice Dice => context.Dice;

    protected DeclaredSystem Declared => context.Declared;

    protected Rung Rung => context.Rung;

    protected ICallDraw Calls => context.Calls;

    protected SearchScale Scale => context.Scale;

    protected PointHooks Hooks => context.Hooks;

    protected ClientMoves<NodeHandle> ClientMoves => context.ClientMoves;

    protected SearchFaults Faults => context.Search.Faults;

    protected SearchMessages Messages => context.Search.Messages;

    protected SearchTime Time => context.Search.Time;

    protected RandomFaults RandomFaults => context.Search.RandomFaults;

    protected IReadOnlyList<SimulatedNode> Nodes => context.Search.World.Nodes;

    protected IReadOnlyList<SimulatedNode> Servers => Declared.Servers.Nodes;

    protected TimeSpan Timeout => Declared.Timeout;

    /// <summary>The time in which a usual solution notices a fault and works around it.</summary>
    protected TimeSpan Reaction => 4 * Timeout;

    protected bool HasClients => Declared.ClientFaults is not null;

    /// <summary>Whether all servers may crash at once, because they have disks.</summary>
    protected bool CanRestartAll => Can(Harm.Crash) && Declared.Recovery is null;

    protected static void Times(int count, Action move)
    {
        for (int i = 0; i < count; i++)
            move();
    }

    /// <summary>Whether the servers can suffer any of these faults in this scenario.</summary>
    protected bool Can(Harm faults) => (Declared.Servers.Faults & Rung.Faults & faults) != Harm.None;

    /// <summary>Draws whether a fault hits a node. It never does if the fault model forbids it.</summary>
    protected bool Hits(int percent, Harm harm, SimulatedNode node) => Faults.Allows(harm, node) && Dice.Chance(percent);

    protected SimulatedNode Target() => Dice.Chance(DeclaredOdds.HitsBusiest) ? Busiest() : Dice.Pick(Servers);

    protected SimulatedNode Busiest() => Calls.Busiest() ?? Dice.Pick(Servers);

    protected List<SimulatedNode> PeersOf(SimulatedNode server) => [.. Nodes.Where(node => node != server && !node.IsClient)];

    /// <summary>Draws the length of a fault that the other nodes notice.</summary>
    protected TimeSpan Outage() => Dice.Between(Timeout, 3 * Timeout);

    /// <summary>Draws a time for which each order of magnitude is equally likely.</summary>
    protected TimeSpan AnyTime(TimeSpan min, TimeSpan max) =>
        Dice.Magnitude(Math.Max(1, (int)min.TotalMilliseconds), (int)max.TotalMilliseconds).Milliseconds();

    protected void Work() => Calls.Draw(Calls.AnyReady());

    protected void Write(TimeSpan within) => Calls.Draw(Calls.AnyReady(), isWrite: true, within);

    protected void Observe(TimeSpan within) => Observe(Calls.AnyReady(), within);

    /// <summary>Draws an operation that shows the effect of the last change.</summary>
    protected void Observe(NodeHandle? client, TimeSpan within)
    {
        using var sameKey = Calls.FollowKey();
        Calls.Draw(client, isWrite: false, within);
    }

    /// <summary>Draws a call, usually a write, whose points go to a hook.</summary>
    protected void WorkWith(Action<SearchPoint> hook)
    {
        using var hooked = Hooks.OnPoint(hook);
        Calls.Draw(Calls.AnyReady(), isWrite: Dice.Chance(75));
    }

    /// <summary>Aims a fault at one of the first points of a call.</summary>
    protected Strike StrikeSoon(Action<SearchPoint> fault)
    {
        int pointsMax = Dice.Pick(DeclaredOdds.StrikePointsMax);
        return new Strike(Dice.Between(1, pointsMax), _ => true, fault);
    }

    protected void AwaitAnswer()
    {
        if (Calls.Waiting is { } client)
            Calls.Await(client, Dice.OneOf(Timeout, Reaction));
    }

    protected void RecoverAll() => ClientMoves.DrawRecovery(100);

    /// <summary>Ends all faults, and lets no random ones happen at points.</summary>
    protected void Calm()
    {
        ClientMoves.DrawNothingAtPoints();
        RecoverAll();
    }

    /// <summary>Waits until a server without a disk may crash.</summary>
    protected void AwaitRecoveryTime()
    {
        if (Declared.Recovery is null || !Can(Harm.Crash))
            return;
        Calm();
        Time.Wait(context.RecoveryTime() + 1.Milliseconds());
    }

    /// <summary>Cuts a server off, crashes it or pauses it, as far as the fault model allows.</summary>
    protected void SendAway(SimulatedNode server, TimeSpan time)
    {
        List<Action<SimulatedNode, TimeSpan>> ways = [];
        if (Faults.Allows(Harm.Cut, server, time))
            ways.AddRange([Faults.CutOff, Faults.CutOff]);
        if (Faults.Allows(Harm.Crash, server, time))
            ways.AddRange([Faults.Crash, Faults.Crash]);
        if (Faults.Allows(Harm.Pause, server, time))
            ways.Add(Faults.Pause);
        if (ways.Count > 0)
            Dice.Pick(ways).Invoke(server, time);
    }

    /// <summary>Keeps a server away until the others have taken over its work.</summary>
    protected void Replace(SimulatedNode server)
    {
        SendAway(server, Dice.Between(Timeout, Reaction));
        Time.Wait(Reaction);
    }

    protected void Restart(SimulatedNode node) => Faults.Crash(node, TimeSpan.Zero);

    protected void RestartAll()
    {
        foreach (var server in Servers)
            Restart(server);
    }

    protected void CutAnyLink(SimulatedNode server)
    {
        var other = Dice.Pick([server, .. PeersOf(server)]);
        if (Dice.Chance(70))
            CutLink(server, other);
        else
            CutLink(other, server);
    }

    protected void CutLink(SimulatedNode from, SimulatedNode to)
    {
        // A client that stays away for longer repeats its request after several changes of roles.
        int factor = from.IsClient || to.IsClient ? Dice.OneOf(1, 4) : 1;
        bool isAllowed = Faults.Allows(Harm.Cut, from) || Faults.Allows(Harm.Cut, to);
        if (from != to && isAllowed)
            Faults.CutLink(from, to, factor * Outage());
    }

    /// <summary>Makes the message of the current point late.</summary>
    protected void Delay(SearchMessage message)
    {
        if (!message.IsTaken && Faults.Allows(Harm.Hold, message.Caller))
            Messages.Hold(AnyTime(Timeout / 4, 8 * Timeout));
    }

    /// <summary>Holds the requests of a node, or the replies to them, that arrive during the scope.</summary>
    protected Scope HoldMessages(SimulatedNode caller, bool areReplies) => Hooks.OnMessage((message, _) =>
    {
        if (message.Caller == caller && message.IsReply == areReplies && Faults.Allows(Harm.Hold, caller))
            Messages.Hold(Forever);
    });

    protected void DeliverHeld(SimulatedNode caller, bool areReplies)
    {
        var held = Messages.Held.Where(message => message.Caller == caller && message.IsReply == areReplies).ToList();
        held.ForEach(Messages.Deliver);
    }
}
