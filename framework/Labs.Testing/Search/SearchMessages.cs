using System.Globalization;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The steps of a search that decide the fate of single messages.</summary>
/// <remarks>While the clocks run, a message arrives unless a step takes it. While they stand still, it is held unless it is part of an
/// <see cref="Exchange"/>.</remarks>
public sealed class SearchMessages
{
    // Beyond this number of waiting messages, the oldest one is lost.
    private const int WaitingMax = 100;

    // A solution may answer each message with another one, forever.
    private const int ExchangedMax = 120;

    private readonly World _world;
    private readonly PlanRun _run;
    private readonly SearchInterceptor _interceptor;
    private readonly SearchFaults _faults;
    private readonly SearchTime _time;
    private readonly List<SearchMessage> _all = [];
    private readonly List<SearchMessage> _held = [];
    private readonly Dictionary<SearchMessage, Action> _releases = [];
    private readonly Action<(PointName Name, int Step)> _deliver;
    private Func<SearchMessage, bool>? _isExchanged;
    private IReadOnlyList<SimulatedNode>? _together;

    internal SearchMessages(World world, PlanRun run, SearchInterceptor interceptor, StepKinds steps, SearchFaults faults, SearchTime time)
    {
        (_world, _run, _interceptor, _faults, _time) = (world, run, interceptor, faults, time);
        interceptor.Passes = Passes;
        Lose = steps.As(StepRole.Loss).Define("lose it", DoLose);
        Hold = steps.As(StepRole.Loss).Define("hold it {}", StepWord.Duration, duration => DoHold(Harm.Hold, duration));
        Duplicate = steps.As(StepRole.Duplicate).Define(
            "duplicate it and hold the copy {}", StepWord.Duration, duration => DoHold(Harm.Duplicate, duration));
        HoldAll = steps.As(StepRole.Loss).Define("hold all further messages", () => Narrow(_ => false));
        HoldReplies = steps.As(StepRole.Loss).Define("hold all further replies", () => Narrow(message => !message.IsReply));
        DeliverReplies = steps.Passive.Define("deliver the held replies to {}", StepWord.OneOf(world.Nodes), node =>
            DeliverAll([], message => message.IsReply && message.To == node));
        DeliverAmong = steps.Passive.Define("deliver the held messages among {}", StepWord.SetOf(StepWord.OneOf(world.Nodes)), group =>
            DeliverAll(group, message => group.Contains(message.From) && group.Contains(message.To)));
        _deliver = steps.Passive.Define(
            "deliver {}",
            new StepWord<(PointName Name, int Step)>(
                "MESSAGE", at => $"{at.Name}{PlanStep.Reference}{at.Step}", ReadMessage, () => "a message such as 'the 1st TYPE from NODE to NODE of step 3'")
            {
                Examples = from node in world.Nodes.Take(1)
                           from type in world.Network.HandledRequests.Order(StringComparer.Ordinal).Take(1)
                           select $"{new PointName(type, node, node, IsReply: false, Ordinal: 1)}{PlanStep.Reference}1",
            },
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
    public IReadOnlyList<SearchMessage> All => _all;

    /// <summary>The messages that are being held, oldest first.</summary>
    public IReadOnlyList<SearchMessage> Held => _held;

    /// <summary>The last held message that was let through to a node that could still use it; <see langword="null"/> if there is
    /// none.</summary>
    public SearchMessage? LastDelivered { get; private set; }

    /// <summary>Whether a step at a point has lost or held a message since the last <see cref="Exchange"/> began.</summary>
    public bool WasCutShort { get; private set; }

    /// <summary>Delivers a held message, or any other request once more. This is the step <c>deliver MESSAGE</c>.</summary>
    public void Deliver(SearchMessage message)
    {
        ArgumentNullException.ThrowIfNull(message);
        _deliver((message.Name, message.Step));
    }

    /// <summary>Does something, and lets the new messages between some nodes arrive until none is left. Call it inside a step.</summary>
    /// <param name="group">The nodes.</param>
    /// <param name="begin">The action that causes the first messages.</param>
    /// <param name="until">A condition that ends the exchange earlier.</param>
    public void Exchange(IReadOnlyList<SimulatedNode> group, Action begin, Func<bool>? until = null)
    {
        ArgumentNullException.ThrowIfNull(begin);
        if (_run.Point is not null)
        {
            begin();
            _time.Settle();
            return;
        }

        var (outer, left) = (_isExchanged, ExchangedMax);
        WasCutShort = false;
        _isExchanged = message => group.Contains(message.From) && group.Contains(message.To) && until?.Invoke() != true && left-- > 0;
        begin();
        _time.Settle();
        _isExchanged = outer;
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
        _together = group;
        for (long left = time.Ticks; left > 0 && mayGoOn();)
        {
            var clocks = group.Where(node => !node.IsPaused).Select(node => node.Clock.Stopped).OfType<StoppedClock>().ToList();
            long ticks = Math.Max(1, clocks.Select(clock => clock.Next ?? left).Append(left).Min());
            Exchange(group, () => clocks.ForEach(clock => clock.Skip(ticks)));
            left -= ticks;
        }

        _together = null;
    }

    /// <summary>Returns the previous message of the same call; null if the search has seen none.</summary>
    internal SearchMessage? Before(SearchMessage latest) =>
        _all.FindLast(message => message != latest && message.Transit.Request == latest.Transit.Request);

    internal void Repair()
    {
        foreach (var message in _held.FindAll(message => !_releases.ContainsKey(message)))
            Drop(message);
    }

    internal void LoseNow(SearchMessage message)
    {
        _world.Network.Lose(message.Transit);
        _faults.Begin(Harm.Lose, message.Caller, SearchFaults.Forever, () => { })();
    }

    private bool Passes(SearchMessage message)
    {
        _all.Add(message);
        if (!_time.AreClocksStopped || _isExchanged?.Invoke(message) == true)
            return true;
        if (_together is { } group && !(group.Contains(message.From) && group.Contains(message.To)))
            _world.Network.Lose(message.Transit);
        else
            Keep(message);
        return false;
    }

    private void Keep(SearchMessage message)
    {
        message.IsHeld = true;
        _held.Add(message);
        if (_held.Count > WaitingMax && _held.Find(old => !_releases.ContainsKey(old)) is { } oldest)
            Drop(oldest);
    }

    private void Drop(SearchMessage message)
    {
        Unhold(message);
        if (message.IsAwaited)
            _world.Network.Lose(message.Transit);
    }

    private void Release(SearchMessage message)
    {
        Unhold(message);
        LastDelivered = message.IsAwaited || !message.IsReply ? message : LastDelivered;
        _world.Network.Deliver(message.Transit);
    }

    private void Unhold(SearchMessage message)
    {
        message.IsHeld = false;
        _held.Remove(message);
    }

    private void DoLose()
    {
        if (_run.Point?.Message is not { IsTaken: false } message || !_faults.Allows(Harm.Lose, message.Caller))
            return;
        message.IsTaken = WasCutShort = true;
        LoseNow(message);
    }

    private void DoHold(Harm harm, TimeSpan duration)
    {
        if (_run.Point?.Message is not { IsTaken: false, IsHeld: false } message || (harm == Harm.Duplicate && message.IsReply)
            || !CanBeLate(message) || !_faults.Allows(harm, message.Caller, duration))
        {
            return;
        }

        WasCutShort |= message.IsTaken = harm == Harm.Hold;
        _interceptor.Stir(message.Caller);
        _releases[message] = _faults.Begin(harm, message.Caller, duration, () =>
        {
            _releases.Remove(message);
            Release(message);
        });
        Keep(message);
    }

    private void Narrow(Func<SearchMessage, bool> goesOn)
    {
        if (_isExchanged is not { } before || !_time.AreClocksStopped)
            return;
        (_isExchanged, WasCutShort) = (message => goesOn(message) && before(message), true);
        if (_run.Point?.Message is { IsTaken: false, IsHeld: false } current && !goesOn(current))
        {
            current.IsTaken = true;
            Keep(current);
        }
    }

    private void DeliverAll(IReadOnlyList<SimulatedNode> group, Predicate<SearchMessage> isChosen) =>
        Exchange(group, () => _held.FindAll(message => (message.IsAwaited || !message.IsReply) && isChosen(message)).ForEach(Send));

    private void DoDeliver(SearchMessage? message)
    {
        if (message is null)
            _world.Tell("there is no such message");
        else
            Exchange([], () => Send(message));
    }

    private void Send(SearchMessage message)
    {
        if (_releases.TryGetValue(message, out var release))
        {
            release();
        }
        else if (message.IsHeld)
        {
            Release(message);
        }
        else if (!message.IsReply && CanBeLate(message) && _faults.Allows(Harm.Duplicate, message.Caller))
        {
            _faults.Begin(Harm.Duplicate, message.Caller, SearchFaults.Forever, () => _world.Network.Deliver(message.Transit))();
        }
    }

    private (bool, (PointName, int)) ReadMessage(string text) => text.Split(PlanStep.Reference) is [var name, var digits]
        && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out int step)
        && PointName.Read(name, _world.Nodes) is { From: not null } point
            ? (true, (point, step))
            : default;
}
