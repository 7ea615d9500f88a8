using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Chooses when the faults of a search (a scenario with random steps) happen, and their kinds, victims and durations.</summary>
/// <remarks>
/// <para>Faults happen between steps (<see cref="HarmNode"/>), or at a <i>point</i> within a step (<see cref="At"/>): just before a message
/// arrives, or just after a node's action, such as a save. Bugs often need several related faults, so the choices are deliberately uneven.
/// Each trial has a random <i>style</i>, as in swarm testing: some kinds of fault, some durations, and some kinds of point at which faults
/// are likely. A lab can change the style at any time while it generates steps. The odds are in <see cref="FaultTuning"/>.</para>
/// <para>To <i>draw</i> a fault is to choose it and inject it at once. A replay runs only the recorded steps (the <i>plan</i>), so this
/// class must act only through the steps of <see cref="SearchFaults"/> and <see cref="SearchMessages"/>. A step does nothing if the lab's
/// <i>fault model</i>, the faults that it allows each node, forbids it. A fault of a message counts as a fault of the node that made the
/// call.</para>
/// <para>Adding, removing or reordering a random choice changes the plan that a seed generates.</para>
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

    // Once this is 0, the next message on the link is still held, but ends the ambush.
    private int _ambushMessagesLeft;

    // Bugs hide in the recovery from a fault, so faults come in chains: at the next few points that involve the last victim, the chance of
    // another fault is at least _chainPercent.
    private SimulatedNode? _chainNode;
    private int _chainPointsLeft;
    private int _chainPercent;

    internal RandomFaults(World world, Dice dice, SearchFaults faults, SearchMessages messages, SearchTime time) =>
        (_world, _dice, _faults, _messages, _time) = (world, dice, faults, messages, time);

    // A range of durations, from which DrawDuration picks. Moment is zero. Short, Timeout and Long are below, around and above the Timeout
    // property. An UntilPoint fault is ended by a step at a later point, and its duration is only a fallback.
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

    /// <summary>The kinds of fault at points. One that is listed twice is twice as likely.</summary>
    public IReadOnlyList<Harm> Harms { get; set; } = [];

    /// <summary>A node at whose points faults are three times as likely; <see langword="null"/> for none.</summary>
    public SimulatedNode? Pivot { get; set; }

    /// <summary>Draws a new style, and lets faults happen at points from now on.</summary>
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
        bool isInjected = Inject(_dice.Pick(Harms), point);
        if (isInjected)
            Left--;
    }

    /// <summary>Draws a fault of a node, of its links or of its clock, as a separate step.</summary>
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
            InjectAtNode(harm, node, message: null);
    }

    /// <summary>Makes messages reach a node while it is handling a request, to find state that changes during an <c>await</c>.</summary>
    /// <remarks>The next messages on the given link are held. When a third node sends the receiver a request that is no mere repeat, that
    /// request arrives, and the held messages follow at once. A new ambush replaces the previous one.</remarks>
    public void Ambush(SimulatedNode from, SimulatedNode to) => (_ambush, _ambushMessagesLeft) = ((from, to), FaultTuning.AmbushedMax);

    /// <summary>Holds the reply at the current point and delivers its request again, so that the caller gets the reply to the duplicate
    /// first.</summary>
    /// <returns>Whether it has done so. It does nothing at a request, or if the fault model forbids the delay or the duplicate.</returns>
    public bool ReplyToCopy(SearchMessage reply)
    {
        ArgumentNullException.ThrowIfNull(reply);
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

    // Handles a message to the ambushed node. Messages on the ambush's link are held, until a new request from another node releases them.
    private void ContinueAmbush(SearchMessage message, bool isIdle)
    {
        if (message.From == _ambush.From)
        {
            if (_ambushMessagesLeft > 0)
                _ambushMessagesLeft--;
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
        // deliver it ahead of them. If the fault model forbids holding the request, the ambushed messages stay held.
        _messages.Hold(Timeout);
        if (message.IsHeld)
            ambushed.Prepend(message).ToList().ForEach(_messages.Deliver);
    }

    // Returns false if the fault doesn't fit the point, or the model forbids it.
    private bool Inject(Harm harm, SearchPoint point)
    {
        if (IsFaultOfNode(harm))
            return InjectAtNode(harm, DrawVictim(point), point.Message);
        if (point.Message is not { IsLostOrHeld: false } message)
            return false;
        if (harm == Harm.Duplicate && message.IsReply)
            return ReplyToCopy(message);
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

    private bool InjectAtNode(Harm harm, SimulatedNode node, SearchMessage? message)
    {
        if (DrawAllowedDuration(harm, node) is not var (length, duration))
            return false;
        // Only a cut needs the other node. But picking it inside that branch would change the plans that existing seeds generate.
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
