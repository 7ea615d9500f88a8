using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The base class and toolbox for the code that generates random steps from a lab's declaration (see
/// <see cref="DeclaredSystem"/>).</summary>
/// <remarks>
/// <para>A <i>move</i> is a method that <i>draws</i> steps: it chooses them at random and runs them at once. The steps are recorded as the
/// trial's <i>plan</i>. A replay runs only the plan, so a move must change the world only through steps, such as those of
/// <see cref="Faults"/>, <see cref="Messages"/> and <see cref="Time"/>. A step does nothing if the scenario forbids its fault, and a fault
/// with a duration ends by itself while later steps run. <c>Harm.Cut</c> is a partition.</para>
/// <para>To act in the middle of a step, a move installs a hook, which is called at each <i>point</i>: just before a message arrives, or
/// just after a node has sent or saved something. <c>Messages.Hold</c> delays the message that is about to arrive at the current point. A
/// fault of a request or of its reply is allowed if it is allowed for the <c>Caller</c>, the node that sent the request.</para>
/// <para>This class has no state of its own, so subclasses can create each other freely. They all share one random sequence: adding,
/// removing or reordering a use of <see cref="Dice"/> changes the plan of a seed, and then <see cref="Release.SameDeclaredPlansSince"/>
/// must be raised. <c>Dice.Chance</c> takes a percentage, and in <c>Pick</c> and <c>OneOf</c>, an item listed twice is twice as
/// likely.</para>
/// </remarks>
internal abstract class Moves(MoveContext context)
{
    /// <summary>The duration of a fault that lasts until a later step, such as <c>Faults.Recover</c>, ends it.</summary>
    protected static TimeSpan Forever => SearchFaults.Forever;

    protected MoveContext Context => context;

    protected Dice Dice => context.Dice;

    protected DeclaredSystem Declared => context.Declared;

    /// <summary>The settings of this scenario, which may allow fewer faults than the declaration.</summary>
    protected ScenarioProfile Profile => context.Rung;

    /// <summary>Generates the workload. A client is <i>ready</i> if it is up, not paused, and has no call under way.</summary>
    protected ICallGenerator Calls => context.Calls;

    /// <summary>Has the steps that turn a trial into a stress test, such as many repetitions or a very long wait.</summary>
    protected SearchScale Scale => context.Scale;

    protected PointHooks Hooks => context.Hooks;

    /// <summary>The moves that disturb clients, such as a lost reply that forces a retry.</summary>
    protected ClientMoves<NodeHandle> ClientMoves => context.ClientMoves;

    protected SearchFaults Faults => context.Search.Faults;

    protected SearchMessages Messages => context.Search.Messages;

    protected SearchTime Time => context.Search.Time;

    /// <summary>Injects unaimed faults at random points, in addition to those of the moves.</summary>
    protected RandomFaults RandomFaults => context.Search.RandomFaults;

    protected IReadOnlyList<SimulatedNode> Nodes => context.Search.World.Nodes;

    protected IReadOnlyList<SimulatedNode> Servers => Declared.Servers.Nodes;

    /// <summary>The time after which a typical solution gives up on another node.</summary>
    protected TimeSpan Timeout => Declared.Timeout;

    /// <summary>The time that a typical solution needs to notice a fault and work around it.</summary>
    protected TimeSpan FailoverTime => 4 * Timeout;

    /// <summary>True for a service, and false for a protocol, whose servers get their requests directly from the test.</summary>
    protected bool HasClients => Declared.ClientFaults is not null;

    /// <summary>Whether all servers may crash at once. Servers without disks rule that out by declaring a recovery time.</summary>
    protected bool CanRestartAll => ServersMaySuffer(Harm.Crash) && Declared.Recovery is null;

    protected static void Repeat(int count, Action move)
    {
        for (int i = 0; i < count; i++)
            move();
    }

    /// <summary>Whether the servers can suffer any of these faults in this scenario.</summary>
    protected bool ServersMaySuffer(Harm faults) => (Declared.Servers.Faults & Profile.Faults & faults) != Harm.None;

    /// <summary>Decides, with the given chance, whether to inject a fault. It returns false if the node may not suffer that fault
    /// now.</summary>
    protected bool ShouldInject(int percent, Harm harm, SimulatedNode node) => Faults.Allows(harm, node) && Dice.Chance(percent);

    /// <summary>Picks the server at which to aim a fault: usually the presumed leader, and otherwise any.</summary>
    protected SimulatedNode PickTarget() => Dice.Chance(GeneratorTuning.TargetLeaderPercent) ? PresumedLeader() : Dice.Pick(Servers);

    /// <summary>Returns the presumed leader, or a random server if there is no guess.</summary>
    protected SimulatedNode PresumedLeader() => Calls.GuessLeader() ?? Dice.Pick(Servers);

    /// <summary>Lists all other nodes except clients. This includes extra nodes, such as a master.</summary>
    protected List<SimulatedNode> PeersOf(SimulatedNode server) => [.. Nodes.Where(node => node != server && !node.IsClient)];

    /// <summary>Draws a duration for a fault that is long enough for other nodes to time out.</summary>
    protected TimeSpan DrawOutageTime() => Dice.Between(Timeout, 3 * Timeout);

    /// <summary>Draws a time for which each order of magnitude is equally likely.</summary>
    protected TimeSpan DrawTimeBetween(TimeSpan min, TimeSpan max) =>
        Dice.Magnitude(Math.Max(1, (int)min.TotalMilliseconds), (int)max.TotalMilliseconds).Milliseconds();

    /// <summary>Lets any ready client begin a random call, without awaiting it.</summary>
    protected void BeginAnyCall() => Calls.DrawCall(Calls.PickReadyClient());

    /// <summary>Lets any ready client begin a write, and waits for its answer for at most the given time.</summary>
    protected void WriteAndWait(TimeSpan within) => Calls.DrawCall(Calls.PickReadyClient(), isWrite: true, within);

    protected void ReadBack(TimeSpan within) => ReadBack(Calls.PickReadyClient(), within);

    /// <summary>Lets a client read a key of the latest write, to show that write's effect, and waits for at most the given time.</summary>
    protected void ReadBack(NodeHandle? client, TimeSpan within)
    {
        using var sameKey = Calls.UseLastWrittenKey();
        Calls.DrawCall(client, isWrite: false, within);
    }

    /// <summary>Begins a call, usually a write, and invokes the hook at each point until the step that begins the call is over.</summary>
    /// <remarks>That step usually lets the call's first messages arrive, but doesn't wait for the answer.</remarks>
    protected void BeginCallWithHook(Action<SearchPoint> hook)
    {
        using var hooked = Hooks.OnPoint(hook);
        Calls.DrawCall(Calls.PickReadyClient(), isWrite: Dice.Chance(75));
    }

    /// <summary>
    /// Prepares a fault for one of the next few points. The caller must still install <see cref="FaultCountdown.OnPoint"/> as a hook.
    /// </summary>
    protected FaultCountdown NewFaultCountdown(Action<SearchPoint> fault)
    {
        int pointsMax = Dice.Pick(GeneratorTuning.StrikePointsMax);
        return new FaultCountdown(Dice.Between(1, pointsMax), _ => true, fault);
    }

    /// <summary>Waits a limited time for one of the pending calls, if there is any.</summary>
    protected void AwaitAnswer()
    {
        if (Calls.WaitingClient is { } client)
            Calls.Await(client, Dice.OneOf(Timeout, FailoverTime));
    }

    // DrawRecovery ends the current faults of each node with the given chance, in percent.
    protected void RecoverAll() => ClientMoves.DrawRecovery(100);

    /// <summary>Ends the faults of nodes, links and messages, and switches off random faults at points.</summary>
    protected void EndAllFaults()
    {
        ClientMoves.DisableFaultsAtPoints();
        RecoverAll();
    }

    /// <summary>If servers may crash only after a fault-free time, ends the faults and waits for that long.</summary>
    protected void AwaitRecoveryTime()
    {
        if (Declared.Recovery is null || !ServersMaySuffer(Harm.Crash))
            return;
        EndAllFaults();
        Time.Wait(context.RecoveryTime() + 1.Milliseconds());
    }

    /// <summary>Makes a server unavailable by a partition, a crash or, half as often, a pause. Does nothing if none is allowed.</summary>
    protected void MakeUnavailable(SimulatedNode server, TimeSpan time)
    {
        List<Action<SimulatedNode, TimeSpan>> faults = [];
        if (Faults.Allows(Harm.Cut, server, time))
            faults.AddRange([Faults.CutOff, Faults.CutOff]);
        if (Faults.Allows(Harm.Crash, server, time))
            faults.AddRange([Faults.Crash, Faults.Crash]);
        if (Faults.Allows(Harm.Pause, server, time))
            faults.Add(Faults.Pause);
        if (faults.Count > 0)
            Dice.Pick(faults).Invoke(server, time);
    }

    /// <summary>Makes a server unavailable for a while, and waits so that the others can take over its work.</summary>
    protected void ForceTakeover(SimulatedNode server)
    {
        MakeUnavailable(server, Dice.Between(Timeout, FailoverTime));
        Time.Wait(FailoverTime);
    }

    /// <summary>Crashes a node, and restarts it at once with what it has saved.</summary>
    protected void Restart(SimulatedNode node) => Faults.Crash(node, TimeSpan.Zero);

    protected void RestartAll()
    {
        foreach (var server in Servers)
            Restart(server);
    }

    /// <summary>Cuts one direction of the link between a server and a random peer.</summary>
    /// <remarks>The server itself is among the candidates, so there is one even without peers. If it is picked, nothing is cut.</remarks>
    protected void CutAnyLink(SimulatedNode server)
    {
        var other = Dice.Pick([server, .. PeersOf(server)]);
        if (Dice.Chance(70))
            CutLink(server, other);
        else
            CutLink(other, server);
    }

    /// <summary>Cuts one direction of a link for long enough that a timeout expires.</summary>
    protected void CutLink(SimulatedNode from, SimulatedNode to)
    {
        // A client is sometimes cut off for longer, so that its retry arrives only after several changes of leader.
        int durationFactor = from.IsClient || to.IsClient ? Dice.OneOf(1, 4) : 1;
        bool isAllowed = Faults.Allows(Harm.Cut, from) || Faults.Allows(Harm.Cut, to);
        if (from != to && isAllowed)
            Faults.CutLink(from, to, durationFactor * DrawOutageTime());
    }

    /// <summary>Delays the message of the current point by a random time, unless a step has already lost or held it.</summary>
    protected void Delay(SearchMessage message)
    {
        if (!message.IsLostOrHeld && Faults.Allows(Harm.Hold, message.Caller))
            Messages.Hold(DrawTimeBetween(Timeout / 4, 8 * Timeout));
    }

    /// <summary>Until the scope is disposed, holds back either a node's requests or the replies to them.</summary>
    /// <remarks>The messages stay held afterwards. Release them with <see cref="DeliverHeld"/>, or by recovering the caller.</remarks>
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
