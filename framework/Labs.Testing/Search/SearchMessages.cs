using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The steps of a search that decide the fate of single messages.</summary>
/// <remarks>While the clocks run, a message arrives unless a step takes it. While they stand still, it is held unless it is part of an
/// <see cref="Exchange"/>. A message's <i>point</i> is the moment just before it arrives. A step there <i>takes</i> the message if it
/// loses or holds it. A message that waits for stopped clocks has no point.</remarks>
public sealed class SearchMessages
{
    private readonly World _world;
    private readonly PlanRun _run;
    private readonly SearchInterceptor _interceptor;
    private readonly SearchFaults _faults;
    private readonly List<SearchMessage> _all = [];
    private readonly HeldMessages _held;
    private readonly Action<(PointName Name, int Step)> _deliver;

    internal SearchMessages(World world, PlanRun run, SearchInterceptor interceptor, StepKinds steps, SearchFaults faults, SearchTime time)
    {
        (_world, _run, _interceptor, _faults) = (world, run, interceptor, faults);
        _held = new HeldMessages(world);
        Exchanges = new StoppedClockExchange(world, run, time, _held);
        interceptor.TryAdmit = TryAdmit;
        Lose = steps.As(StepRole.Loss).Define("lose it", DoLose);
        Hold = steps.As(StepRole.Loss).Define("hold it {}", StepWord.Duration, DoHold);
        Duplicate = steps.As(StepRole.Duplicate).Define("duplicate it and hold the copy {}", StepWord.Duration, DoDuplicate);
        HoldAll = steps.As(StepRole.Loss).Define("hold all further messages", () => Exchanges.Restrict(_ => false));
        HoldReplies = steps.As(StepRole.Loss).Define("hold all further replies", () => Exchanges.Restrict(message => !message.IsReply));
        DeliverReplies = steps.Passive.Define("deliver the held replies to {}", StepWord.OneOf(world.Nodes), node =>
            DeliverHeld([], message => message.IsReply && message.To == node));
        DeliverAmong = steps.Passive.Define("deliver the held messages among {}", StepWord.SetOf(StepWord.OneOf(world.Nodes)), group =>
            DeliverHeld(group, message => message.IsWithin(group)));
        _deliver = steps.Passive.Define("deliver {}", MessageWord.For(world), at => DoDeliver(at.Name, at.Step));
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
    public bool WasCutShort => Exchanges.WasCutShort;

    internal StoppedClockExchange Exchanges { get; }

    // The message of the current point; null if there is none, or if it is taken or held.
    private SearchMessage? UntouchedMessage => _run.Point?.Message is { IsTaken: false, IsHeld: false } message ? message : null;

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
        Exchanges.Run(group, begin, until);
    }

    /// <summary>Ends the calls from one node to another whose request or reply is held. Call it inside a step.</summary>
    /// <remarks>Their requests can still arrive, as after a timeout.</remarks>
    public void FailCalls(SimulatedNode caller, SimulatedNode callee)
    {
        var calls = _held.FindAll(held => held.IsAwaited && held.Caller == caller && (held.To == callee || held.From == callee));
        foreach (var message in calls)
            _world.Network.Lose(message.Transit);
    }

    /// <summary>Returns the previous message of the same call; null if the search has seen none.</summary>
    internal SearchMessage? PreviousOfCall(SearchMessage latest) =>
        _all.FindLast(message => message != latest && message.Transit.Request == latest.Transit.Request);

    internal void LoseAllWaiting() => _held.LoseAllWaiting();

    internal void LoseNow(SearchMessage message)
    {
        _world.Network.Lose(message.Transit);
        DoInstantFault(Harm.Lose, message, () => { });
    }

    // The fault begins and ends at once, so that the fault model and the timeline learn of it.
    private void DoInstantFault(Harm harm, SearchMessage message, Action effect)
    {
        var end = _faults.Begin(harm, message.Caller, SearchFaults.Forever, effect);
        end();
    }

    private bool TryAdmit(SearchMessage message)
    {
        _all.Add(message);
        return Exchanges.TryAdmit(message);
    }

    private void DoLose()
    {
        if (_run.Point?.Message is not { IsTaken: false } message || !_faults.Allows(Harm.Lose, message.Caller))
            return;
        Exchanges.Take(message);
        LoseNow(message);
    }

    private void DoHold(TimeSpan duration)
    {
        if (UntouchedMessage is not { } message || !MayArriveLate(message, Harm.Hold, duration))
            return;
        Exchanges.Take(message);
        Delay(message, Harm.Hold, duration);
    }

    // The request is held without being taken, so it arrives now and again later.
    private void DoDuplicate(TimeSpan duration)
    {
        if (UntouchedMessage is { } message && MayArriveLate(message, Harm.Duplicate, duration))
            Delay(message, Harm.Duplicate, duration);
    }

    private void Delay(SearchMessage message, Harm harm, TimeSpan duration)
    {
        _interceptor.ResetRepeats(message.Caller);
        var endFault = _faults.Begin(harm, message.Caller, duration, () => _held.Release(message));
        _held.AddDelayed(message, endFault);
    }

    // Only requests can be duplicated.
    private bool MayArriveLate(SearchMessage message, Harm harm, TimeSpan duration) =>
        !(harm == Harm.Duplicate && message.IsReply) && CanBeLate(message) && _faults.Allows(harm, message.Caller, duration);

    // Delivers the chosen held messages. While the clocks stand still, the messages that they cause arrive only within the group.
    private void DeliverHeld(IReadOnlyList<SimulatedNode> group, Predicate<SearchMessage> isChosen) =>
        Exchange(group, () => _held.FindAll(message => HeldMessages.IsUsable(message) && isChosen(message)).ForEach(DeliverOrDuplicate));

    private void DoDeliver(PointName name, int step)
    {
        var message = _all.FindLast(seen => seen.Step == step && seen.IsNamed(name));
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
}
