using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Lets a randomized test (a <i>search</i>) lose, delay, duplicate and deliver single messages.</summary>
/// <remarks>
/// <para>Each such action is a <i>step</i>: calling it also records a line of text, such as <c>lose it</c>, from which the run can be
/// replayed. Just before a message arrives, the simulation stops at the message's <i>point</i>, where the test may call a step:</para>
/// <code>
/// step at the point  the message arrives           IsLostOrHeld  IsHeld
/// none               when the point is over        false         false
/// Lose               never                         true          false
/// Hold(t)            after t                       true          true until it arrives
/// Duplicate(t)       as usual, and again after t   false         true until the copy arrives
/// </code>
/// <para>So <c>IsLostOrHeld</c> means that the usual arrival is canceled, and <c>IsHeld</c> that a later arrival is pending. A hold or a
/// duplicate is registered as a fault of the node that made the call, and the end of that fault delivers the message. <see cref="Deliver"/>
/// ends the fault early.</para>
/// <para>Some searches stop all clocks, to control who hears from whom. That adds a filter before the point: only the messages of the
/// current <see cref="Exchange"/> pass. Any other message gets no point, and is normally held, without a fault or a deadline, until a step
/// delivers it.</para>
/// <para>Students save and edit the recorded lines. So a released step must keep its text and its effect (<c>SavedPlanTests</c>). It must
/// also do nothing if it doesn't apply, or if the lab forbids the fault.</para>
/// </remarks>
public sealed class SearchMessages
{
    private readonly World _world;
    private readonly PlanRun _run;
    private readonly SearchInterceptor _interceptor;
    private readonly SearchFaults _faults;
    private readonly List<SearchMessage> _all = [];
    private readonly HeldMessages _held;
    private readonly Action<(PointName Name, int Step)> _deliverStep;

    internal SearchMessages(World world, PlanRun run, SearchInterceptor interceptor, StepKinds steps, SearchFaults faults, SearchTime time)
    {
        (_world, _run, _interceptor, _faults) = (world, run, interceptor, faults);
        _held = new HeldMessages(world);
        Exchanges = new StoppedClockExchange(world, run, time, _held);
        interceptor.TryAdmit = TryAdmit;
        // Define returns the step's delegate. Each {} in its text stands for an argument, which a StepWord prints and parses.
        // As and Passive only label a step for pictures and quizzes. The label Loss covers holding a message too.
        Lose = steps.As(StepRole.Loss).Define("lose it", DoLose);
        Hold = steps.As(StepRole.Loss).Define("hold it {}", StepWord.Duration, DoHold);
        Duplicate = steps.As(StepRole.Duplicate).Define("duplicate it and hold the copy {}", StepWord.Duration, DoDuplicate);
        // Restrict holds the current exchange's remaining messages, except those that satisfy the condition.
        HoldAll = steps.As(StepRole.Loss).Define("hold all further messages", () => Exchanges.Restrict(_ => false));
        HoldReplies = steps.As(StepRole.Loss).Define("hold all further replies", () => Exchanges.Restrict(message => !message.IsReply));
        DeliverReplies = steps.Passive.Define("deliver the held replies to {}", StepWord.OneOf(world.Nodes), node =>
            DeliverAllHeld(group: [], message => message.IsReply && message.To == node));
        DeliverAmong = steps.Passive.Define("deliver the held messages among {}", StepWord.SetOf(StepWord.OneOf(world.Nodes)), group =>
            DeliverAllHeld(group, message => message.IsWithin(group)));
        // The argument names an earlier message, as in 'the 1st Put from client/0 to server/0 of step 3'.
        _deliverStep = steps.Passive.Define("deliver {}", MessageWord.For(world), at => DeliverByName(at.Name, at.Step));
    }

    /// <summary>The step that loses the message of the current point. The call fails at once, unless the network is set to lose messages
    /// silently.</summary>
    public Action Lose { get; }

    /// <summary>The step that delays the message of the current point by the given time.</summary>
    public Action<TimeSpan> Hold { get; }

    /// <summary>The step that lets the request of the current point arrive now, and again after the given time.</summary>
    public Action<TimeSpan> Duplicate { get; }

    /// <summary>The step, used at a point, that holds all remaining messages of the current <see cref="Exchange"/>. It has no effect while
    /// the clocks run.</summary>
    public Action HoldAll { get; }

    /// <summary>Like <see cref="HoldAll"/>, but holds only replies, so that requests still arrive.</summary>
    public Action HoldReplies { get; }

    /// <summary>The step that delivers all held replies for which the given node is still waiting.</summary>
    public Action<SimulatedNode> DeliverReplies { get; }

    /// <summary>The step that delivers all held messages between the given nodes, and the further messages between them that
    /// result.</summary>
    public Action<IReadOnlyList<SimulatedNode>> DeliverAmong { get; }

    /// <summary>Lets a lab narrow its fault model: returns whether a step may delay or duplicate a message. The default is yes.</summary>
    public Func<SearchMessage, bool> CanBeLate { get; set; } = _ => true;

    /// <summary>The messages that the search has intercepted, oldest first, including those that were then lost or held.</summary>
    /// <remarks>Messages to a node that is down, and replies that nobody waits for, are not intercepted. If a stress test
    /// (<see cref="SearchScale"/>) loses many messages in a row, only the first of them is listed.</remarks>
    public IReadOnlyList<SearchMessage> All => _all;

    /// <summary>The messages that are being held, oldest first.</summary>
    public IReadOnlyList<SearchMessage> Held => _held.All;

    /// <summary>The last held message that was delivered, not counting replies that nobody was waiting for; <see langword="null"/> if there
    /// is none.</summary>
    public SearchMessage? LastDelivered => _held.LastDelivered;

    /// <summary>Whether a step at a point has lost or held a message since the last <see cref="Exchange"/> began.</summary>
    public bool WasCutShort => Exchanges.WasCutShort;

    // Implements Exchange, and is the filter that holds messages back while the clocks are stopped.
    internal StoppedClockExchange Exchanges { get; }

    // The message of the current point; null if there is none, or if a step has already lost, held or duplicated it.
    private SearchMessage? UntouchedMessage => _run.Point?.Message is { IsLostOrHeld: false, IsHeld: false } message ? message : null;

    /// <summary>Delivers a held message, or duplicates a request that is not held. This is the step <c>deliver MESSAGE</c>.</summary>
    public void Deliver(SearchMessage message)
    {
        ArgumentNullException.ThrowIfNull(message);
        _deliverStep((message.Name, message.Step));
    }

    /// <summary>Runs an action, and lets the resulting messages within a group of nodes arrive until none is left.</summary>
    /// <remarks>Call it inside a step. For example, with stopped clocks, fire A's timer in an exchange between A and B. A's request to B
    /// and B's reply arrive, but A's request to C is held. While the clocks run, nothing is held: this only runs the action, and then
    /// <see cref="SearchTime.Settle"/>.</remarks>
    /// <param name="group">The nodes that may talk to each other while the clocks are stopped.</param>
    /// <param name="begin">The action that causes the first messages.</param>
    /// <param name="until">While the clocks are stopped, a condition under which further messages are held even within the group.</param>
    public void Exchange(IReadOnlyList<SimulatedNode> group, Action begin, Func<bool>? until = null)
    {
        ArgumentNullException.ThrowIfNull(begin);
        Exchanges.Run(group, begin, until);
    }

    /// <summary>Fails the calls from one node to another whose request or reply is being held. Call it inside a step.</summary>
    /// <remarks>The messages stay held, so a request can still arrive later, as it can after a real timeout.</remarks>
    public void FailCalls(SimulatedNode caller, SimulatedNode callee)
    {
        var calls = _held.FindAll(held => held.IsAwaited && held.Caller == caller && (held.To == callee || held.From == callee));
        foreach (var message in calls)
            _world.Network.Lose(message.Transit);
    }

    /// <summary>Returns the previous message of the same remote call, such as the request of a reply; null if the search has seen
    /// none.</summary>
    internal SearchMessage? PreviousOfCall(SearchMessage latest) =>
        _all.FindLast(message => message != latest && message.Transit.Request == latest.Transit.Request);

    /// <summary>Loses the messages that are held only because the clocks are stopped. Messages delayed by a fault stay held.</summary>
    internal void LoseAllWaiting() => _held.LoseAllWaiting();

    /// <summary>Loses a message without recording a step. The caller must have checked that the fault model allows it.</summary>
    internal void LoseNow(SearchMessage message)
    {
        _world.Network.Lose(message.Transit);
        BeginAndEndFault(Harm.Lose, message, atEnd: () => { });
    }

    // Reports a fault that takes no time, such as a loss, and runs atEnd. SearchFaults knows only faults with a beginning and an end, so
    // this ends the fault by hand. Forever just keeps SearchFaults from scheduling an end of its own.
    private void BeginAndEndFault(Harm harm, SearchMessage message, Action atEnd)
    {
        var end = _faults.RegisterFault(harm, message.Caller, SearchFaults.Forever, end: atEnd);
        end();
    }

    // The interceptor calls this for each message that is due. False means that the exchange has held or lost it, so it gets no point.
    private bool TryAdmit(SearchMessage message)
    {
        _all.Add(message);
        return Exchanges.TryAdmit(message);
    }

    private void DoLose()
    {
        // Unlike UntouchedMessage, this accepts a request that was just duplicated. Its usual arrival is lost, and the copy stays held.
        if (_run.Point?.Message is not { IsLostOrHeld: false } message || !_faults.Allows(Harm.Lose, message.Caller))
            return;
        // Take keeps the message from arriving when its point is over.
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

    // Unlike DoHold, this doesn't call Take. So the request arrives when its point is over, and again when the delay ends.
    private void DoDuplicate(TimeSpan duration)
    {
        if (UntouchedMessage is { } message && MayArriveLate(message, Harm.Duplicate, duration))
            Delay(message, Harm.Duplicate, duration);
    }

    private void Delay(SearchMessage message, Harm harm, TimeSpan duration)
    {
        // Messages that repeat earlier ones, such as heartbeats, rarely get random faults. The caller's retry would look like such a
        // repeat, so make its next messages count as new.
        _interceptor.ResetRepeats(message.Caller);
        // The fault's end delivers the message, whether the duration is over, or a step ends the fault early through endFault.
        var endFault = _faults.RegisterFault(harm, message.Caller, duration, end: () => _held.Release(message));
        _held.AddDelayed(message, endFault);
    }

    // Only requests can be duplicated.
    private bool MayArriveLate(SearchMessage message, Harm harm, TimeSpan duration) =>
        !(harm == Harm.Duplicate && message.IsReply) && CanBeLate(message) && _faults.Allows(harm, message.Caller, duration);

    // Delivers the chosen held messages, except replies that nobody waits for (IsUsable). While the clocks are stopped, the messages that
    // they cause arrive only within the group, so an empty group holds them all.
    private void DeliverAllHeld(IReadOnlyList<SimulatedNode> group, Predicate<SearchMessage> isChosen) =>
        Exchange(group, () => _held.FindAll(message => HeldMessages.IsUsable(message) && isChosen(message)).ForEach(DeliverOrDuplicate));

    private void DeliverByName(PointName name, int step)
    {
        var message = _all.FindLast(seen => seen.Step == step && seen.IsNamed(name));
        if (message is null)
            _world.Tell("there is no such message");
        else
            Exchange(group: [], () => DeliverOrDuplicate(message));
    }

    private void DeliverOrDuplicate(SearchMessage message)
    {
        if (message.IsHeld)
            _held.Deliver(message);
        else if (MayArriveLate(message, Harm.Duplicate, TimeSpan.Zero))
            BeginAndEndFault(Harm.Duplicate, message, () => _world.Network.Deliver(message.Transit));
    }
}
