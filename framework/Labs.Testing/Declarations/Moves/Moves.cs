using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The base class of the code that makes up random tests, with helpers to crash servers, cut links and send requests.</summary>
/// <remarks>
/// <para>A subclass writes each pattern of faults, called a <i>move</i>, as an ordinary method. This move would test a failover:</para>
/// <code>
/// WriteAndWait(FailoverTime);     // a client stores something
/// ForceTakeover(PickTarget());    // "crash server/1 for 2 s", and a wait
/// ReadBack(FailoverTime);         // the write must still be there
/// </code>
/// <para>To <i>draw</i> a step is to choose it at random, record it as a line of text, and run it at once. A fault with a duration ends by
/// itself while later steps run. A step whose fault is forbidden is recorded, but does nothing.</para>
/// <para>A move can also strike in the middle of a step. It installs a hook, which is called at each <i>point</i>: just before a message
/// arrives, or just after a node has sent or saved something.</para>
/// <para>A replay runs only the recorded steps, not the moves. So change the simulated world only through steps, such as those of
/// <see cref="Faults"/>, <see cref="Messages"/> and <see cref="Time"/>. <c>DenseFaultTests</c> compares some runs with their
/// replays.</para>
/// <para>The chances and durations are heuristics. Users store seeds, and expect the same steps from them. So if you change a number, or
/// add, remove or reorder a use of <c>Dice</c>, raise <see cref="Release.SameDeclaredPlansSince"/>. <c>.ci/long --only declared</c> checks
/// that the tests still find known bugs.</para>
/// </remarks>
internal abstract class Moves(MoveContext context)
{
    /// <summary>The duration of a fault that lasts until a later step, such as <c>Faults.Recover</c>, ends it.</summary>
    protected static TimeSpan Forever => SearchFaults.Forever;

    protected MoveContext Context => context;

    protected Dice Dice => context.Dice;

    /// <summary>What the lab's author has stated about the system: its nodes, the faults that each must survive, and timeouts.</summary>
    protected DeclaredSystem Declared => context.Declared;

    /// <summary>The settings of the running scenario, such as "only crashes", which may allow fewer faults than the lab does.</summary>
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

    /// <summary>Begins a call, and invokes the hook at each point of the work that the call sets off at first.</summary>
    /// <remarks>The hook is removed when <c>DrawCall</c> returns. By then the call's first messages have usually arrived, but the answer
    /// may still be pending. Most of the calls are writes, so that a fault interrupts a change of state.</remarks>
    protected void BeginCallWithHook(Action<SearchPoint> hook)
    {
        using var hooked = Hooks.OnPoint(hook);
        Calls.DrawCall(Calls.PickReadyClient(), isWrite: Dice.Chance(percent: 75));
    }

    /// <summary>
    /// Prepares a fault for one of the next few points. The caller must still install <see cref="FaultCountdown.OnPoint"/> as a hook.
    /// </summary>
    protected FaultCountdown NewFaultCountdown(Action<SearchPoint> fault)
    {
        // Pick the range first. That favours early points, which even a short operation reaches.
        int pointsMax = Dice.Pick(GeneratorTuning.StrikePointsMax);
        return new FaultCountdown(Dice.Between(1, pointsMax), _ => true, fault);
    }

    /// <summary>Waits a limited time for one of the pending calls, if there is any.</summary>
    protected void AwaitAnswer()
    {
        if (Calls.WaitingClient is { } client)
            Calls.Await(client, Dice.OneOf(Timeout, FailoverTime));
    }

    protected void RecoverAll() => ClientMoves.DrawRecovery(percent: 100);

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
        // Usually cut the outgoing direction, so that the server still hears the peer but can't reach it.
        if (Dice.Chance(percent: 70))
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
        // Permission depends on the node that sent the request, even for a reply. The delay may be slight, or outlast a failover.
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
