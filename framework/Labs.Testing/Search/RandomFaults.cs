using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Injects random faults into a randomized test, choosing when each happens, its kind, its victim and its duration.</summary>
/// <remarks>
/// <para>Bugs often need several related faults at just the wrong moments, which evenly spread faults rarely produce. So each trial is
/// biased in its own way, as in swarm testing. That bias is its <i>style</i> (<see cref="DrawStyle"/>). One style might say: only crashes
/// and lost messages, all short, at most five, and mostly right after a save.</para>
/// <para>The test calls <see cref="At"/> at each <i>point</i>: just before a message arrives, and just after a node has acted, as by
/// saving. Start reading there. If a fault is due, this class calls a <i>step</i> of <see cref="SearchFaults"/> or
/// <see cref="SearchMessages"/>, which injects the fault and records a line such as <c>after the 1st save of raft/1: crash raft/1 for 250
/// ms</c>.</para>
/// <para>A replay runs only those lines, so this class must change the simulation only through steps. You may add, remove or reorder random
/// choices, but each stored seed then gives another trial. In that case, set <see cref="Release.SamePlansSince"/> and
/// <see cref="Release.SameDeclaredPlansSince"/> to the coming release. Check with <c>PlanSearchTests</c> and
/// <c>DrawnSituationTests</c>.</para>
/// </remarks>
public sealed class RandomFaults
{
    // The basic rate of faults at a kind of point is proportional to its weight. With this weight, the rate is PerMille.
    private const int NeutralWeight = 2;
    private const int PerMillePerPercent = 10;

    // The kinds of fault from which a style chooses. A kind that is listed twice is more likely.
    private static readonly Harm[] Kinds =
    [
        Harm.Crash, Harm.Crash, Harm.Pause, Harm.Cut, Harm.Lose, Harm.Lose, Harm.Hold, Harm.Hold, Harm.Duplicate, Harm.Duplicate,
        Harm.Stop,
    ];

    private readonly World _world;
    private readonly Dice _dice;
    private readonly SearchFaults _faults;
    private readonly SearchMessages _messages;
    private readonly SearchTime _time;
    private readonly Dictionary<(string What, bool IsReply), int> _weightByPointKind = [];
    private readonly List<PlannedEnd> _plannedEnds = [];
    private IReadOnlyList<Length> _lengths = [Length.Moment];

    // The link whose messages Ambush is holding; both null if there is none.
    private (SimulatedNode? From, SimulatedNode? To) _ambush;

    // How many more messages the ambush holds before the last one, at which it gives up.
    private int _holdsBeforeLastInAmbush;

    // Bugs hide in the recovery from a fault, so faults come in chains: at the next few points that involve the last victim, the chance of
    // another fault is at least _chainPercent.
    private SimulatedNode? _chainNode;
    private int _chainPointsLeft;
    private int _chainPercent;

    internal RandomFaults(World world, Dice dice, SearchFaults faults, SearchMessages messages, SearchTime time) =>
        (_world, _dice, _faults, _messages, _time) = (world, dice, faults, messages, time);

    // A range of durations, from which DrawDuration picks. Moment is zero. Short, Timeout and Long are below, around and above the Timeout
    // property. An UntilPoint fault gets a planned end (see At), and its duration is only a fallback.
    private enum Length
    {
        Moment,
        Short,
        Timeout,
        Long,
        UntilPoint,
        Forever,
    }

    /// <summary>The time after which a usual solution gives up on another node. Durations are drawn below, around and above it.</summary>
    public TimeSpan Timeout { get; set; } = 1.Seconds();

    /// <summary>The chance of a fault at an average point, in thousandths; 0 until a style is drawn.</summary>
    public int PerMille { get; set; }

    /// <summary>The number of faults that may still be injected at points. An <see cref="Ambush"/> goes on even if it is 0.</summary>
    public int Left { get; set; }

    /// <summary>The kinds of fault (<see cref="Harm"/>) to inject at points. A kind that is listed twice is twice as likely.</summary>
    public IReadOnlyList<Harm> Harms { get; set; } = [];

    /// <summary>A node at whose points faults are three times as likely; <see langword="null"/> for none.</summary>
    public SimulatedNode? Pivot { get; set; }

    /// <summary>Picks a new random style, and lets faults happen at points from now on.</summary>
    /// <remarks>A lab may override the style's properties at any time. A new style cancels the ambush. The chain and the planned ends,
    /// which follow up on faults that were already injected, go on (see <see cref="At"/>).</remarks>
    public void DrawStyle()
    {
        Harm[] allowed = [.. Kinds.Where(harm => _faults.Allowed.HasFlag(harm))];
        Harms = allowed.Length == 0 ? [] : _dice.SomeOf(allowed);
        _lengths = _dice.SomeOf(
            Length.Moment, Length.Short, Length.Timeout, Length.Long, Length.UntilPoint, Length.UntilPoint, Length.Forever);
        (PerMille, Left) = (_dice.Pick(FaultTuning.FaultsPerMille), _dice.Pick(FaultTuning.FaultCounts));
        _chainPercent = _dice.Pick(FaultTuning.SameNodeAgain);
        _weightByPointKind.Clear();
        _ambush = default;
    }

    /// <summary>Decides whether a fault begins or ends at a point, and calls the steps for it.</summary>
    /// <remarks>
    /// <para>Three mechanisms run in this order, and all of them may act at the same point:</para>
    /// <list type="number">
    /// <item>The <see cref="Ambush"/>, if there is one, holds the point's message or releases those that it has held.</item>
    /// <item>Some faults have a <i>planned end</i>, a countdown of points. The countdowns advance, and at most one fault ends.</item>
    /// <item>A new fault may begin. Its chance depends on the kind of point, and is raised for the next few points of the last victim (the
    /// <i>chain</i>). The new fault replaces the chain, and may start an ambush or get a planned end.</item>
    /// </list>
    /// <para>This method is reentrant: a step that delivers a message or ends a fault can reach further points before it returns. So any
    /// field may change across such a step, and nested faults can take <see cref="Left"/> below 0.</para>
    /// </remarks>
    public void At(SearchPoint point)
    {
        ArgumentNullException.ThrowIfNull(point);
        if (point.Message is { IsLostOrHeld: false } message && message.To == _ambush.To)
            ContinueAmbush(message, point.IsIdle);
        // An idle point belongs to a repeated message, such as a heartbeat. A fault there changes little, so most of them are skipped.
        if (point.IsIdle && !_dice.Chance(FaultTuning.AtIdlePoint))
            return;
        EndDueFault();
        if (Left <= 0 || PerMille == 0 || Harms.Count == 0)
            return;
        int perMille = DrawPerMilleAt(point);
        if (_dice.Random.Next(1000) >= perMille)
            return;
        bool isInjected = TryInject(_dice.Pick(Harms), point);
        if (isInjected)
            Left--;
    }

    /// <summary>Injects a random fault of a node, of its links or of its clock, as a separate step and not at a point.</summary>
    /// <param name="node">The node; by default, any.</param>
    public void HarmNode(SimulatedNode? node = null)
    {
        node ??= _dice.Pick(_world.Nodes);
        var harmsOfStyle = Harms.Where(IsFaultOfNode).ToList();
        var harm = _dice.Chance(FaultTuning.HarmOfStyle) && harmsOfStyle.Count > 0
            ? _dice.Pick(harmsOfStyle)
            : _dice.OneOf(Harm.Crash, Harm.Pause, Harm.Cut, Harm.Drift, Harm.Jump);
        const int DriftMax = FaultTuning.DriftPercentMax;
        if (harm == Harm.Drift && _faults.Allows(harm, node))
            _faults.Drift(node, _dice.OneOf(-DriftMax, DriftMax, _dice.Between(-DriftMax, DriftMax)));
        else if (harm == Harm.Jump && _faults.Allows(harm, node))
            _faults.Jump(node, _dice.Pick(FaultTuning.JumpSeconds));
        else if (harm is Harm.Crash or Harm.Pause or Harm.Cut or Harm.Stop)
            TryInjectAtNode(harm, node, message: null);
    }

    /// <summary>Makes messages reach a node while it is handling a request, to find state that changes during an <c>await</c>.</summary>
    /// <remarks>
    /// <para>For example, <c>Ambush(a, b)</c> stages this race:</para>
    /// <list type="number">
    /// <item>The next messages from a to b are held, each for <see cref="Timeout"/> at most.</item>
    /// <item>A third node sends b a request that, unlike a heartbeat, doesn't repeat an earlier one. It arrives, and b begins to handle
    /// it.</item>
    /// <item>The held messages arrive at the same instant, and the ambush is over.</item>
    /// </list>
    /// <para>The ambush also ends if it has held too many messages, or another ambush replaces it. Each held message then arrives when its
    /// own delay is over.</para>
    /// </remarks>
    public void Ambush(SimulatedNode from, SimulatedNode to) =>
        (_ambush, _holdsBeforeLastInAmbush) = ((from, to), FaultTuning.AmbushedMax);

    /// <summary>Holds the reply at the current point and delivers its request again, so that the caller gets the reply to the duplicate
    /// first.</summary>
    /// <returns>Whether it has done so. It does nothing at a request, or if the fault model forbids the delay or the duplicate.</returns>
    public bool ReplyToCopy(SearchMessage reply)
    {
        ArgumentNullException.ThrowIfNull(reply);
        // The lab declares which faults each node may suffer (its fault model). A fault of a message counts as one of the calling node.
        if (reply is not { IsReply: true, IsLostOrHeld: false } || !_faults.Allows(Harm.Duplicate, reply.Caller))
            return false;

        // Usually the call's previous message is its request. If it is another reply, this reply already belongs to a duplicate.
        var earlier = _messages.PreviousOfCall(reply);
        if (earlier is not { IsReply: false } request || !_messages.CanBeLate(request) || !_messages.CanBeLate(reply))
            return false;
        var delay = _dice.Between(Timeout / 8, Timeout / 2);
        if (!_faults.Allows(Harm.Hold, reply.Caller, delay))
            return false;
        // Hold applies to the current point's message, the reply. The request has already arrived, so Deliver duplicates it.
        _messages.Hold(delay);
        _messages.Deliver(request);
        return true;
    }

    /// <summary>Draws the duration of a fault, which may be <see cref="SearchFaults.Forever"/>.</summary>
    public TimeSpan Duration() => DrawDuration(_dice.Pick(_lengths));

    /// <summary>Picks an old message that could be delivered to a node now: an earlier request, or a held reply that the node still waits
    /// for.</summary>
    /// <remarks>The type of message is picked first, so that a rare type is as likely as a frequent one.</remarks>
    /// <param name="node">The receiver.</param>
    /// <param name="among">How many of the latest messages to consider, counting those to all nodes.</param>
    /// <returns>The message; <see langword="null"/> if there is none.</returns>
    public SearchMessage? OldMessage(SimulatedNode node, int among = 200)
    {
        var messagesByType = new List<List<SearchMessage>>();
        for (int i = _messages.All.Count - 1; i >= Math.Max(0, _messages.All.Count - among); i--)
        {
            var message = _messages.All[i];
            if (message.To != node || (message.IsReply && message is not { IsHeld: true, IsAwaited: true }))
                continue;
            if (messagesByType.Find(type => (type[0].Type, type[0].IsReply) == (message.Type, message.IsReply)) is { } known)
                known.Add(message);
            else
                messagesByType.Add([message]);
        }

        return messagesByType.Count == 0 ? null : _dice.Pick(_dice.Pick(messagesByType));
    }

    /// <summary>Stops a node for good, if the model allows that now, and draws whether its last messages are lost.</summary>
    internal void Stop(SimulatedNode node)
    {
        if (_faults.Allows(Harm.Stop, node, SearchFaults.Forever))
            _faults.Stop(node, _dice.Chance(FaultTuning.SilentStop));
    }

    private static bool IsFaultOfNode(Harm harm) => (harm & Harm.Messages) == Harm.None;

    private static SimulatedNode OtherEnd(SearchMessage message, SimulatedNode node) => message.To == node ? message.From : message.To;

    // Adapts a length to a search that has stopped the nodes' clocks, so that only its steps fire timers and deliver messages.
    // - A crash lasts only a moment, because a node that stays down would look just like a node whose messages are held.
    // - A duplicate arrives at once if its length is below Long.
    // - All other faults last forever, unless they end at a point.
    private static Length ForStoppedClocks(Harm harm, Length length) => (harm, length) switch
    {
        (Harm.Crash, _) => Length.Moment,
        (_, Length.UntilPoint) => Length.UntilPoint,
        (Harm.Duplicate, Length.Moment or Length.Short or Length.Timeout) => Length.Moment,
        _ => Length.Forever,
    };

    private static bool Involves(SearchPoint point, SimulatedNode? node) =>
        node is not null && (point.Node == node || point.Message?.From == node);

    // Returns the chance of a fault at a point, in thousandths. Each kind of point gets a random weight when the style first sees it. As a
    // side effect, a point that involves _chainNode counts down _chainPointsLeft.
    private int DrawPerMilleAt(SearchPoint point)
    {
        var kind = (point.What, point.Message is { IsReply: true });
        if (!_weightByPointKind.TryGetValue(kind, out int weight))
        {
            weight = _dice.Pick(FaultTuning.WeightsOfPoint);
            _weightByPointKind[kind] = weight;
        }

        int perMille = PerMille * weight * (Involves(point, Pivot) ? FaultTuning.PivotFactor : 1) / NeutralWeight;
        if (_chainPointsLeft <= 0 || !Involves(point, _chainNode))
            return perMille;
        _chainPointsLeft--;
        return Math.Max(perMille, PerMillePerPercent * _chainPercent);
    }

    // Handles a message to the ambushed node, in the stages that Ambush lists.
    private void ContinueAmbush(SearchMessage message, bool isIdle)
    {
        if (message.From == _ambush.From)
        {
            if (_holdsBeforeLastInAmbush > 0)
                _holdsBeforeLastInAmbush--;
            else
                _ambush = default;
            _messages.Hold(Timeout);
            return;
        }

        if (message.IsReply || isIdle)
            return;
        var ambushed = _messages.Held.Where(held => (held.From, held.To) == _ambush).ToList();
        if (ambushed.Count == 0)
            return;
        _ambush = default;
        // The request must arrive first, but messages that are delivered at its point would overtake it. So hold the request too, and
        // deliver it ahead of them.
        _messages.Hold(Timeout);
        // Hold does nothing if the fault model forbids it. The ambushed messages then stay held until their delays are over.
        if (message.IsHeld)
            ambushed.Prepend(message).ToList().ForEach(_messages.Deliver);
    }

    // Returns false if the fault doesn't fit the point, or the model forbids it.
    private bool TryInject(Harm harm, SearchPoint point)
    {
        if (IsFaultOfNode(harm))
            return TryInjectAtNode(harm, DrawVictim(point), point.Message);
        // A fault of a message needs a message that no step, such as the ambush's, has already lost or held.
        if (point.Message is not { IsLostOrHeld: false } message)
            return false;
        if (harm == Harm.Duplicate && message.IsReply)
            return ReplyToCopy(message);
        // The pattern unpacks the result, and fails only for null, which means that the fault is forbidden.
        if (DrawAllowedDuration(harm, message.Caller) is not var (length, duration))
            return false;

        if (harm == Harm.Lose)
            _messages.Lose();
        else if (harm == Harm.Hold)
            _messages.Hold(duration);
        else
            _messages.Duplicate(duration);
        if (harm == Harm.Hold && !_time.AreClocksStopped && _dice.Chance(FaultTuning.AmbushAfterHold))
            Ambush(message.From, message.To);
        BeginChain(message.Caller);
        if (length == Length.UntilPoint)
            PlanEndAtPoint(() => message.IsHeld, () => _messages.Deliver(message));
        return true;
    }

    private SimulatedNode DrawVictim(SearchPoint point)
    {
        if (_dice.Chance(FaultTuning.HitsAnyNode))
            return _dice.Pick(_world.Nodes);
        return point.Message is { } sent && _dice.Chance(FaultTuning.HitsSender) ? sent.From : point.Node;
    }

    private bool TryInjectAtNode(Harm harm, SimulatedNode node, SearchMessage? message)
    {
        if (DrawAllowedDuration(harm, node) is not var (length, duration))
            return false;
        // Only a cut needs the other node. But stored seeds depend on this random choice being made for the other faults too.
        var other = message is null ? _dice.Pick(_world.Nodes) : OtherEnd(message, node);
        if (harm == Harm.Stop)
            Stop(node);
        else if (harm == Harm.Cut)
            DrawCut(node, other, duration);
        else if (harm == Harm.Crash)
            _faults.Crash(node, duration);
        else
            _faults.Pause(node, duration);
        BeginChain(node);
        if (length == Length.UntilPoint)
            PlanEndAtPoint(() => _faults.InForce.Any(fault => (fault.Harm, fault.Node) == (harm, node)), () => _faults.Recover(node));
        return true;
    }

    // CutOff isolates a node, Separate cuts both directions between two groups, and CutLink cuts one direction of one link.
    private void DrawCut(SimulatedNode node, SimulatedNode other, TimeSpan duration)
    {
        if (other == node || _dice.Chance(FaultTuning.CutOfAllLinks))
            _faults.CutOff(node, duration);
        else if (_dice.Chance(FaultTuning.CutOfBothDirections))
            _faults.Separate([node], _dice.Chance(FaultTuning.CutFromOneNode) ? [other] : [.. PeersOf(node)], duration);
        else if (_dice.Chance(FaultTuning.CutOfOwnMessages))
            _faults.CutLink(node, other, duration);
        else
            _faults.CutLink(other, node, duration);
    }

    private IEnumerable<SimulatedNode> PeersOf(SimulatedNode node) => _world.Nodes.Where(one => one != node && one.Group == node.Group);

    // Returns null if the model forbids the fault. If the model only forbids it to last forever, the fault gets a long duration instead.
    private (Length Length, TimeSpan Duration)? DrawAllowedDuration(Harm harm, SimulatedNode node)
    {
        var length = _dice.Pick(_lengths);
        if (_time.AreClocksStopped)
            length = ForStoppedClocks(harm, length);
        var duration = DrawDuration(length);
        if (length == Length.Forever && !_faults.Allows(harm, node, duration))
            duration = DrawDuration(Length.Long);
        return _faults.Allows(harm, node, duration) ? (length, duration) : null;
    }

    private TimeSpan DrawDuration(Length length) => length switch
    {
        Length.Moment => TimeSpan.Zero,
        Length.Short => _dice.Between(
            1.Milliseconds(), TimeSpan.FromTicks(Timeout.Ticks / _dice.Pick(FaultTuning.ShortFaultsPerTimeout)) + 1.Milliseconds()),
        Length.Timeout => _dice.Between(Timeout / 2, Timeout + (Timeout / 2)),
        Length.Long => _dice.Between(Timeout + (Timeout / 2), 3 * Timeout),
        Length.UntilPoint => 4 * Timeout,
        _ => SearchFaults.Forever,
    };

    private void BeginChain(SimulatedNode victim) => (_chainNode, _chainPointsLeft) = (victim, _dice.Pick(FaultTuning.PointsOfSameNode));

    // Arranges for a fault to end a random number of points later, and so in the middle of other work.
    private void PlanEndAtPoint(Func<bool> lasts, Action end)
    {
        // Starting the countdown later gives the other nodes time to react to the fault.
        var delay = _time.AreClocksStopped || _dice.Chance(FaultTuning.EndsSoon) ? TimeSpan.Zero : _dice.Between(Timeout / 4, Timeout);
        int points = _dice.Between(1, _dice.Pick(FaultTuning.PointsUntilEndMax));
        _plannedEnds.Add(new PlannedEnd(_world.Now + delay, lasts, end) { PointsLeft = points });
    }

    // Counts the current point towards the planned ends, newest first, and carries out at most one of them.
    private void EndDueFault()
    {
        for (int i = _plannedEnds.Count - 1; i >= 0; i--)
        {
            var planned = _plannedEnds[i];
            if (_world.Now < planned.Earliest)
                continue;
            planned.PointsLeft--;
            if (planned.PointsLeft > 0)
                continue;
            _plannedEnds.RemoveAt(i);
            if (planned.Lasts())
                planned.End();
            // Ending the fault is a step, which may have reached other points and changed the list. So the loop can't go on.
            return;
        }
    }

    // A countdown of points that starts at the time Earliest. At zero, End is called if the fault is still in force (Lasts).
    private sealed record PlannedEnd(TimeSpan Earliest, Func<bool> Lasts, Action End)
    {
        public int PointsLeft { get; set; }
    }
}
