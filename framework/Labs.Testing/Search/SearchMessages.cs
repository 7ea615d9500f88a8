using System.Globalization;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The steps of a search that decide the fate of single messages.</summary>
/// <remarks>While the clocks run, a message arrives unless a step takes it. While they stand still, it is held unless it is part of an
/// <see cref="Exchange"/>. A message's <i>point</i> is the moment just before it arrives. A step there <i>takes</i> the message if it
/// loses or holds it. A message that waits for stopped clocks has no point.</remarks>
public sealed class SearchMessages
{
    // The most messages in one exchange. A solution may answer each message with another one, forever.
    private const int ExchangedMax = 120;

    private readonly World _world;
    private readonly PlanRun _run;
    private readonly SearchInterceptor _interceptor;
    private readonly SearchFaults _faults;
    private readonly SearchTime _time;
    private readonly List<SearchMessage> _all = [];
    private readonly HeldMessages _held;
    private readonly Action<(PointName Name, int Step)> _deliver;

    // Decides which new messages arrive although the clocks stand still; null outside an exchange.
    private Func<SearchMessage, bool>? _joinsExchange;

    // The nodes whose clocks RunTogether is moving; null at other times.
    private IReadOnlyList<SimulatedNode>? _runningGroup;

    internal SearchMessages(World world, PlanRun run, SearchInterceptor interceptor, StepKinds steps, SearchFaults faults, SearchTime time)
    {
        (_world, _run, _interceptor, _faults, _time) = (world, run, interceptor, faults, time);
        _held = new HeldMessages(world);
        interceptor.MayReachPoint = Receive;
        Lose = steps.As(StepRole.Loss).Define("lose it", DoLose);
        Hold = steps.As(StepRole.Loss).Define("hold it {}", StepWord.Duration, duration => DoHold(Harm.Hold, duration));
        Duplicate = steps.As(StepRole.Duplicate).Define(
            "duplicate it and hold the copy {}", StepWord.Duration, duration => DoHold(Harm.Duplicate, duration));
        HoldAll = steps.As(StepRole.Loss).Define("hold all further messages", () => RestrictExchange(_ => false));
        HoldReplies = steps.As(StepRole.Loss).Define("hold all further replies", () => RestrictExchange(message => !message.IsReply));
        DeliverReplies = steps.Passive.Define("deliver the held replies to {}", StepWord.OneOf(world.Nodes), node =>
            DeliverHeld([], message => message.IsReply && message.To == node));
        DeliverAmong = steps.Passive.Define("deliver the held messages among {}", StepWord.SetOf(StepWord.OneOf(world.Nodes)), group =>
            DeliverHeld(group, message => IsWithin(group, message)));
        _deliver = steps.Passive.Define(
            "deliver {}",
            MessageWord(),
            at => DoDeliver(_all.FindLast(message => message.Step == at.Step && message.IsNamed(at.Name))));
    }

    /// <summary>The step, at the point of a message, that loses it. The caller is told at once, unless the network is silent.</summary>
    public Action Lose { get; }

    /// <summary>The step, at the point of a message, that holds it for a time.</summary>
    public Action<TimeSpan> Hold { get; }

    /// <summary>The step, at the point of a request, that lets it arrive now, and again after a time.</summary>
    public Action<TimeSpan> Duplicate { get; }

    /// <summary>The step, at a point, that ends the current <see cref="Exchange"/>.</summary>
    public Action HoldAll { get; }

    /// <summary>The step, at a point, after which only the requests of the current <see cref="Exchange"/> arrive.</summary>
    public Action HoldReplies { get; }

    /// <summary>The step that delivers all held replies for which a node still waits.</summary>
    public Action<SimulatedNode> DeliverReplies { get; }

    /// <summary>The step that delivers all held messages between these nodes, and the messages between them that follow.</summary>
    public Action<IReadOnlyList<SimulatedNode>> DeliverAmong { get; }

    /// <summary>A further condition of the fault model: whether a step may hold or duplicate a message. By default, it may.</summary>
    public Func<SearchMessage, bool> CanBeLate { get; set; } = _ => true;

    /// <summary>All messages that have reached their receiver, oldest first, including the lost and the held ones.</summary>
    /// <remarks>If a large trial loses many messages in a row, only the first of them is listed.</remarks>
    public IReadOnlyList<SearchMessage> All => _all;

    /// <summary>The messages that are being held, oldest first.</summary>
    public IReadOnlyList<SearchMessage> Held => _held.All;

    /// <summary>The last held message that was let through to a node that could still use it; <see langword="null"/> if there is
    /// none.</summary>
    public SearchMessage? LastDelivered => _held.LastDelivered;

    /// <summary>Whether a step at a point has lost or held a message since the last <see cref="Exchange"/> began.</summary>
    public bool WasCutShort { get; private set; }

    /// <summary>Delivers a held message, or any other request once more. This is the step <c>deliver MESSAGE</c>.</summary>
    public void Deliver(SearchMessage message)
    {
        ArgumentNullException.ThrowIfNull(message);
        _deliver((message.Name, message.Step));
    }

    /// <summary>Does something, and lets the new messages between some nodes arrive until none is left. Call it inside a step.</summary>
    /// <param name="group">The nodes. While the clocks stand still, a message from or to any other node is held.</param>
    /// <param name="begin">The action that causes the first messages.</param>
    /// <param name="until">A condition that ends the exchange earlier.</param>
    public void Exchange(IReadOnlyList<SimulatedNode> group, Action begin, Func<bool>? until = null)
    {
        ArgumentNullException.ThrowIfNull(begin);
        // No time passes at a point, so no exchange begins there. One that is under way goes on.
        if (_run.Point is not null)
        {
            begin();
            _time.Settle();
            return;
        }

        var (outerExchange, messagesLeft) = (_joinsExchange, ExchangedMax);
        WasCutShort = false;
        _joinsExchange = Admit;
        begin();
        _time.Settle();
        _joinsExchange = outerExchange;

        bool Admit(SearchMessage message)
        {
            if (!IsWithin(group, message) || until?.Invoke() == true)
                return false;
            messagesLeft--;
            return messagesLeft >= 0;
        }
    }

    /// <summary>Ends the calls from one node to another whose request or reply is held. Call it inside a step.</summary>
    /// <remarks>Their requests can still arrive, as after a timeout.</remarks>
    public void FailCalls(SimulatedNode caller, SimulatedNode callee)
    {
        var calls = _held.FindAll(held => held.IsAwaited && held.Caller == caller && (held.To == callee || held.From == callee));
        foreach (var message in calls)
            _world.Network.Lose(message.Transit);
    }

    /// <summary>Moves the stopped clocks of some nodes in step, from timer to timer. Their messages to each other arrive, and all other new
    /// messages are lost, so that they don't push out the held ones.</summary>
    internal void RunTogether(IReadOnlyList<SimulatedNode> group, TimeSpan time, Func<bool> mayGoOn)
    {
        _runningGroup = group;
        // Each round moves all clocks to the earliest next timer of any of them.
        for (long left = time.Ticks; left > 0 && mayGoOn();)
        {
            var clocks = group.Where(node => !node.IsPaused).Select(node => node.Clock.Stopped).OfType<StoppedClock>().ToList();
            long ticks = Math.Max(1, clocks.Select(clock => clock.Next ?? left).Append(left).Min());
            Exchange(group, () => clocks.ForEach(clock => clock.Skip(ticks)));
            left -= ticks;
        }

        _runningGroup = null;
    }

    /// <summary>Returns the previous message of the same call; null if the search has seen none.</summary>
    internal SearchMessage? Before(SearchMessage latest) =>
        _all.FindLast(message => message != latest && message.Transit.Request == latest.Transit.Request);

    /// <summary>Loses the messages that wait only because the clocks stood still.</summary>
    internal void Repair() => _held.LoseAllWaiting();

    internal void LoseNow(SearchMessage message)
    {
        _world.Network.Lose(message.Transit);
        DoInstantFault(Harm.Lose, message, () => { });
    }

    private static bool IsWithin(IReadOnlyList<SimulatedNode> group, SearchMessage message) =>
        group.Contains(message.From) && group.Contains(message.To);

    // The fault begins and ends at once, so that the fault model and the timeline learn of it.
    private void DoInstantFault(Harm harm, SearchMessage message, Action effect)
    {
        var end = _faults.Begin(harm, message.Caller, SearchFaults.Forever, effect);
        end();
    }

    // Notes a message that has reached its receiver, and returns whether it goes on to its point. If not, it is lost or waits.
    private bool Receive(SearchMessage message)
    {
        _all.Add(message);
        if (!_time.AreClocksStopped || _joinsExchange?.Invoke(message) == true)
            return true;
        if (_runningGroup is { } group && !IsWithin(group, message))
            _world.Network.Lose(message.Transit);
        else
            _held.AddWaiting(message);
        return false;
    }

    // A message that a step has taken doesn't arrive when its point is over.
    private void Take(SearchMessage message)
    {
        message.IsTaken = true;
        WasCutShort = true;
    }

    private void DoLose()
    {
        if (_run.Point?.Message is not { IsTaken: false } message || !_faults.Allows(Harm.Lose, message.Caller))
            return;
        Take(message);
        LoseNow(message);
    }

    // A duplicated request is held without being taken, so it arrives now and again later.
    private void DoHold(Harm harm, TimeSpan duration)
    {
        if (_run.Point?.Message is not { IsTaken: false, IsHeld: false } message || !MayArriveLate(message, harm, duration))
            return;
        if (harm == Harm.Hold)
            Take(message);
        _interceptor.ResetRepeats(message.Caller);
        var endFault = _faults.Begin(harm, message.Caller, duration, () => _held.Release(message));
        _held.AddDelayed(message, endFault);
    }

    // Only requests can be duplicated.
    private bool MayArriveLate(SearchMessage message, Harm harm, TimeSpan duration) =>
        !(harm == Harm.Duplicate && message.IsReply) && CanBeLate(message) && _faults.Allows(harm, message.Caller, duration);

    // Lets only some messages go on in the current exchange; the others wait. That also applies to the message of the current point.
    private void RestrictExchange(Func<SearchMessage, bool> goesOn)
    {
        if (_joinsExchange is not { } before || !_time.AreClocksStopped)
            return;
        _joinsExchange = message => goesOn(message) && before(message);
        WasCutShort = true;
        if (_run.Point?.Message is { IsTaken: false, IsHeld: false } current && !goesOn(current))
        {
            Take(current);
            _held.AddWaiting(current);
        }
    }

    // Delivers the chosen held messages. While the clocks stand still, the messages that they cause arrive only within the group.
    private void DeliverHeld(IReadOnlyList<SimulatedNode> group, Predicate<SearchMessage> isChosen) =>
        Exchange(group, () => _held.FindAll(message => HeldMessages.IsUsable(message) && isChosen(message)).ForEach(DeliverOrDuplicate));

    private void DoDeliver(SearchMessage? message)
    {
        if (message is null)
            _world.Tell("there is no such message");
        else
            Exchange([], () => DeliverOrDuplicate(message));
    }

    private void DeliverOrDuplicate(SearchMessage message)
    {
        if (message.IsHeld)
            _held.Deliver(message);
        else if (MayArriveLate(message, Harm.Duplicate, TimeSpan.Zero))
            DoInstantFault(Harm.Duplicate, message, () => _world.Network.Deliver(message.Transit));
    }

    // A plan names a message by its point and its step.
    private StepWord<(PointName Name, int Step)> MessageWord() => new(
        "MESSAGE", at => $"{at.Name}{PlanStep.Reference}{at.Step}", ReadMessage, () => "a message such as 'the 1st TYPE from NODE to NODE of step 3'")
    {
        Examples = from node in _world.Nodes.Take(1)
                   from type in _world.Network.HandledRequests.Order(StringComparer.Ordinal).Take(1)
                   select $"{new PointName(type, node, node, IsReply: false, Ordinal: 1)}{PlanStep.Reference}1",
    };

    private (bool, (PointName, int)) ReadMessage(string text) => text.Split(PlanStep.Reference) is [var name, var digits]
        && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out int step)
        && PointName.Read(name, _world.Nodes) is { From: not null } point
            ? (true, (point, step))
            : default;
}
