using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Draws the faults of a plan from the fault model, at points and between steps.</summary>
/// <remarks>Each trial has a <i>style</i>: some kinds of fault, some durations, and some kinds of point at which faults are likely. A lab
/// can change the style at any time while it draws.</remarks>
public sealed class RandomFaults
{
    // The weight of a kind of point at which the chance of a fault is PerMille.
    private const int NeutralWeight = 2;
    private const int PerMillePerPercent = 10;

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
    private readonly Dictionary<(string What, bool IsReply), int> _weights = [];
    private readonly List<PlannedEnd> _plannedEnds = [];
    private IReadOnlyList<Length> _lengths = [Length.Moment];

    // The link whose messages an ambush holds; both null if there is none. It gives up at the first message after its count is used up.
    private (SimulatedNode? From, SimulatedNode? To) _ambush;
    private int _ambushLeft;

    // A chain of faults: at the next few points of the last fault's node, the chance of another fault is at least this percentage.
    private SimulatedNode? _chainNode;
    private int _chainPointsLeft;
    private int _chainPercent;

    internal RandomFaults(World world, Dice dice, SearchFaults faults, SearchMessages messages, SearchTime time) =>
        (_world, _dice, _faults, _messages, _time) = (world, dice, faults, messages, time);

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

    /// <summary>The number of faults that may still happen at points.</summary>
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
        (PerMille, Left) = (_dice.Pick(FaultOdds.FaultsPerMille), _dice.Pick(FaultOdds.FaultCounts));
        _chainPercent = _dice.Pick(FaultOdds.SameNodeAgain);
        _weights.Clear();
        _ambush = default;
    }

    /// <summary>Draws whether a fault begins or ends at a point.</summary>
    public void At(SearchPoint point)
    {
        ArgumentNullException.ThrowIfNull(point);
        if (point.Message is { IsTaken: false } message && message.To == _ambush.To)
            AmbushAt(message, point.IsIdle);
        if (point.IsIdle && !_dice.Chance(FaultOdds.AtIdlePoint))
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
        var harm = _dice.Chance(FaultOdds.HarmOfStyle) && harmsOfStyle.Count > 0
            ? _dice.Pick(harmsOfStyle)
            : _dice.OneOf(Harm.Crash, Harm.Pause, Harm.Cut, Harm.Drift, Harm.Jump);
        const int Most = FaultOdds.DriftPercentMax;
        if (harm == Harm.Drift && _faults.Allows(harm, node))
            _faults.Drift(node, _dice.OneOf(-Most, Most, _dice.Between(-Most, Most)));
        else if (harm == Harm.Jump && _faults.Allows(harm, node))
            _faults.Jump(node, _dice.Pick(FaultOdds.JumpSeconds));
        else if (harm is Harm.Crash or Harm.Pause or Harm.Cut or Harm.Stop)
            InjectAtNode(harm, node, message: null);
    }

    /// <summary>Holds the messages from one node to another, and lets them arrive right after the next new request of a third
    /// node.</summary>
    /// <remarks>So the receiver learns something in the middle of its work on that request.</remarks>
    public void Ambush(SimulatedNode from, SimulatedNode to) => (_ambush, _ambushLeft) = ((from, to), FaultOdds.AmbushedMax);

    /// <summary>Holds the reply at the current point, and delivers its request again. So the caller gets the reply to the copy.</summary>
    /// <returns>Whether it has done so. It does nothing at a request, or if the fault model forbids one of the two steps.</returns>
    public bool ReplyToCopy(SearchMessage reply)
    {
        ArgumentNullException.ThrowIfNull(reply);
        if (reply is not { IsReply: true, IsTaken: false } || !_faults.Allows(Harm.Duplicate, reply.Caller))
            return false;

        // If the call has had an earlier reply, this one already belongs to a copy.
        var earlier = _messages.PreviousOfCall(reply);
        if (earlier is not { IsReply: false } request || !_messages.CanBeLate(request) || !_messages.CanBeLate(reply))
            return false;
        var delay = _dice.Between(Timeout / 8, Timeout / 2);
        if (!_faults.Allows(Harm.Hold, reply.Caller, delay))
            return false;
        _messages.Hold(delay);
        _messages.Deliver(request);
        return true;
    }

    /// <summary>Draws the duration of a fault, which may be <see cref="SearchFaults.Forever"/>.</summary>
    public TimeSpan Duration() => TimeOf(_dice.Pick(_lengths));

    /// <summary>Draws a message that a node could get now: one that is held, or a request that it has had before.</summary>
    /// <remarks>Each type of message is equally likely, however many of it there are.</remarks>
    /// <param name="node">The receiver.</param>
    /// <param name="among">The number of the latest messages to choose from.</param>
    /// <returns>The message; <see langword="null"/> if there is none.</returns>
    public SearchMessage? OldMessage(SimulatedNode node, int among = 200)
    {
        var types = new List<List<SearchMessage>>();
        for (int i = _messages.All.Count - 1; i >= Math.Max(0, _messages.All.Count - among); i--)
        {
            var message = _messages.All[i];
            if (message.To != node || (message.IsReply && message is not { IsHeld: true, IsAwaited: true }))
                continue;
            if (types.Find(type => (type[0].Type, type[0].IsReply) == (message.Type, message.IsReply)) is { } known)
                known.Add(message);
            else
                types.Add([message]);
        }

        return types.Count == 0 ? null : _dice.Pick(_dice.Pick(types));
    }

    /// <summary>Draws how a node stops for good, if the model allows that now.</summary>
    internal void Stop(SimulatedNode node)
    {
        if (_faults.Allows(Harm.Stop, node, SearchFaults.Forever))
            _faults.Stop(node, _dice.Chance(FaultOdds.SilentStop));
    }

    private static bool IsFaultOfNode(Harm harm) => (harm & Harm.Messages) == Harm.None;

    private static SimulatedNode OtherEnd(SearchMessage message, SimulatedNode node) => message.To == node ? message.From : message.To;

    // While the clocks stand still, a node that stays down is like one whose messages are held, so a crash takes only a moment. Any other
    // fault that doesn't end at a point lasts forever. But the copy of a request comes at once if its drawn length is less than Long.
    private static Length ForStoppedClocks(Harm harm, Length length) => (harm, length) switch
    {
        (Harm.Crash, _) => Length.Moment,
        (_, Length.UntilPoint) => Length.UntilPoint,
        (Harm.Duplicate, Length.Moment or Length.Short or Length.Timeout) => Length.Moment,
        _ => Length.Forever,
    };

    private static bool Touches(SearchPoint point, SimulatedNode? node) =>
        node is not null && (point.Node == node || point.Message?.From == node);

    // Each kind of point gets its weight when it is first seen in a style. A point of the chain's node uses up one of the chain's points.
    private int DrawPerMilleAt(SearchPoint point)
    {
        var kind = (point.What, point.Message is { IsReply: true });
        if (!_weights.TryGetValue(kind, out int weight))
        {
            weight = _dice.Pick(FaultOdds.WeightsOfPoint);
            _weights[kind] = weight;
        }

        int perMille = PerMille * weight * (Touches(point, Pivot) ? FaultOdds.PivotFactor : 1) / NeutralWeight;
        if (_chainPointsLeft <= 0 || !Touches(point, _chainNode))
            return perMille;
        _chainPointsLeft--;
        return Math.Max(perMille, PerMillePerPercent * _chainPercent);
    }

    // Gets each message to the ambushed node. Those on the ambush's link are held, until a new request of another node releases them.
    private void AmbushAt(SearchMessage message, bool isIdle)
    {
        if (message.From == _ambush.From)
        {
            if (_ambushLeft > 0)
                _ambushLeft--;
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
        // The request must arrive first, but messages that are delivered at its point would overtake it. So it is held and delivered, too.
        _messages.Hold(Timeout);
        if (message.IsHeld)
            ambushed.Prepend(message).ToList().ForEach(_messages.Deliver);
    }

    // Returns false if the fault doesn't fit the point, or the model forbids it.
    private bool Inject(Harm harm, SearchPoint point)
    {
        if (IsFaultOfNode(harm))
            return InjectAtNode(harm, DrawVictim(point), point.Message);
        if (point.Message is not { IsTaken: false } message)
            return false;
        if (harm == Harm.Duplicate && message.IsReply)
            return ReplyToCopy(message);
        if (DrawDuration(harm, message.Caller) is not var (length, duration))
            return false;

        if (harm == Harm.Lose)
            _messages.Lose();
        else if (harm == Harm.Hold)
            _messages.Hold(duration);
        else
            _messages.Duplicate(duration);
        if (harm == Harm.Hold && !_time.AreClocksStopped && _dice.Chance(FaultOdds.AmbushAfterHold))
            Ambush(message.From, message.To);
        BeginChain(message.Caller);
        if (length == Length.UntilPoint)
            PlanEndAtPoint(() => message.IsHeld, () => _messages.Deliver(message));
        return true;
    }

    private SimulatedNode DrawVictim(SearchPoint point)
    {
        if (_dice.Chance(FaultOdds.HitsAnyNode))
            return _dice.Pick(_world.Nodes);
        return point.Message is { } sent && _dice.Chance(FaultOdds.HitsSender) ? sent.From : point.Node;
    }

    private bool InjectAtNode(Harm harm, SimulatedNode node, SearchMessage? message)
    {
        if (DrawDuration(harm, node) is not var (length, duration))
            return false;
        // Only a cut uses the other node. But to draw it later would change the plan of a seed.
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

    private void DrawCut(SimulatedNode node, SimulatedNode other, TimeSpan duration)
    {
        if (other == node || _dice.Chance(FaultOdds.CutOfAllLinks))
            _faults.CutOff(node, duration);
        else if (_dice.Chance(FaultOdds.CutOfBothDirections))
            _faults.Separate([node], _dice.Chance(FaultOdds.CutFromOneNode) ? [other] : [.. PeersOf(node)], duration);
        else if (_dice.Chance(FaultOdds.CutOfOwnMessages))
            _faults.CutLink(node, other, duration);
        else
            _faults.CutLink(other, node, duration);
    }

    private IEnumerable<SimulatedNode> PeersOf(SimulatedNode node) => _world.Nodes.Where(one => one != node && one.Group == node.Group);

    // Returns null if the model forbids the fault. One that may not last forever gets a long time instead.
    private (Length Length, TimeSpan Duration)? DrawDuration(Harm harm, SimulatedNode node)
    {
        var length = _dice.Pick(_lengths);
        if (_time.AreClocksStopped)
            length = ForStoppedClocks(harm, length);
        var duration = TimeOf(length);
        if (length == Length.Forever && !_faults.Allows(harm, node, duration))
            duration = TimeOf(Length.Long);
        return _faults.Allows(harm, node, duration) ? (length, duration) : null;
    }

    private TimeSpan TimeOf(Length length) => length switch
    {
        Length.Moment => TimeSpan.Zero,
        Length.Short => _dice.Between(
            1.Milliseconds(), TimeSpan.FromTicks(Timeout.Ticks / _dice.Pick(FaultOdds.ShortFaultsPerTimeout)) + 1.Milliseconds()),
        Length.Timeout => _dice.Between(Timeout / 2, Timeout + (Timeout / 2)),
        Length.Long => _dice.Between(Timeout + (Timeout / 2), 3 * Timeout),
        Length.UntilPoint => 4 * Timeout,
        _ => SearchFaults.Forever,
    };

    private void BeginChain(SimulatedNode victim) => (_chainNode, _chainPointsLeft) = (victim, _dice.Pick(FaultOdds.PointsOfSameNode));

    // Lets a fault end in the middle of other work.
    private void PlanEndAtPoint(Func<bool> lasts, Action end)
    {
        var earliest = _time.AreClocksStopped || _dice.Chance(FaultOdds.EndsSoon) ? TimeSpan.Zero : _dice.Between(Timeout / 4, Timeout);
        int points = _dice.Between(1, _dice.Pick(FaultOdds.PointsUntilEndMax));
        _plannedEnds.Add(new PlannedEnd(_world.Now + earliest, lasts, end) { PointsLeft = points });
    }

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
            // The step may have reached other points, which change the list.
            return;
        }
    }

    // From the earliest time on, it counts points. At the last one, it ends the fault if that still lasts.
    private sealed record PlannedEnd(TimeSpan Earliest, Func<bool> Lasts, Action End)
    {
        public int PointsLeft { get; set; }
    }
}
