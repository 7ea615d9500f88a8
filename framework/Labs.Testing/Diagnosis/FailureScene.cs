using Labs.Simulation;

namespace Labs.Testing;

/// <summary>What a failure is about: its shape, its events, its operation, its key and its nodes. Every finder starts from here.</summary>
/// <remarks>
/// <para>For example, a client's get returns a stale value. <see cref="Operation"/> and <see cref="Followed"/> are that get. The server's
/// <see cref="Reply"/> is the <see cref="FocusEvent"/>. The get's return is the <see cref="FirstSymptom"/>. The check of the history, at
/// the end of the run, is the <see cref="FailureEvent"/>.</para>
/// <para>A stall has no wrong event. So its focus is the failure event, and it has no <see cref="OffendingEvent"/>, <see cref="Reply"/> or
/// <see cref="WorkerTask"/>. <see cref="FailureShape"/> tells which members matter for the other shapes.</para>
/// <para>In a stall, <see cref="WaitChain.Operation"/> is always <see cref="Followed"/>, but it is the <see cref="Operation"/> only if a
/// client has invoked it.</para>
/// </remarks>
internal sealed class FailureScene
{
    private const int CausesMax = 12;

    private readonly FailedCheck _check;

    /// <param name="chain">The run's waits; null if it didn't stall, or if they are unknown.</param>
    public FailureScene(RunResult run, WaitChain? chain)
    {
        Run = run;
        Chain = chain;
        Index = RunIndex.Of(run);
        Words = new Wording(Index) { HasTotals = run.Traffic is not null };
        Fields = FieldHistory.Of(run.Fields ?? new FieldLog([], []));
        Turns = new TurnIndex(Index, Fields);
        _check = new FailedCheck(run);

        // IsStall, FailureEvent and Throw need only Run and _check, so they can be read from here on.
        if (IsStall)
        {
            Operation = chain?.Operation is { Begin.Event: EventKind.Invoke } ofClient ? ofClient : null;
            Followed = chain?.Operation ?? FailedOperation.AwaitedJustBefore(Index, FailureEvent);
            FocusEvent = FailureEvent;
            Nodes = NodesOfStall();
        }
        else
        {
            Operation = _check.WrongOperation;
            WorkerTask = FailedOperation.CitedTask(Index, FailureEvent);
            Followed = Operation ?? WorkerTask ?? FailedOperation.UpToException(Index, Throw) ?? WorkOverBudget();
            OffendingEvent = WorkerTask?.End ?? _check.FindOffendingEvent();
            (Reply, FocusEvent, Nodes) = LookBackFrom(Operation?.End ?? OffendingEvent ?? FailureEvent, Operation);
        }
    }

    public RunResult Run { get; }

    public RunIndex Index { get; }

    public Wording Words { get; }

    public FieldHistory Fields { get; }

    public TurnIndex Turns { get; }

    public FieldContents Contents => field ??= new FieldContents(Fields);

    public NoiseRule Noise => field ??= new NoiseRule(Index, Fields);

    public ReadIndex Reads => field ??= new ReadIndex(Index, Fields);

    /// <summary>The waits of a run without progress; null for other runs.</summary>
    public WaitChain? Chain { get; }

    public FailureShape Shape => Run.Failure?.Kind switch
    {
        _ when IsStall => Demand is null ? FailureShape.Stall : FailureShape.UnmetDemand,
        _ when IsFailedCheck => Operation is null ? FailureShape.WrongState : FailureShape.WrongResult,
        FailureKind.Budget => FailureShape.OverBudget,
        _ => FailureShape.FailedCode,
    };

    /// <summary>Whether something came too late, and neither a wrong result nor a probe's wrong state explains that.</summary>
    public bool IsStall => Run is { Failure.Kind: FailureKind.Liveness, Explanation: null } && _check.WrongOperation?.End is null;

    /// <summary>Whether a check has refused a result or a state, or has waited in vain.</summary>
    public bool IsFailedCheck => Run.Failure?.Kind is FailureKind.Safety or FailureKind.Liveness;

    public TraceEvent FailureEvent => _check.FailureEvent;

    /// <summary>The wrong state that a probe showed before the failure, or the wrong result of a client, or else the failure.</summary>
    public TraceEvent FirstSymptom => _check.FirstSymptom;

    /// <summary>The event of a node that has led to the first symptom; null if there is none, as in a stall or after a budget.</summary>
    public TraceEvent? OffendingEvent { get; }

    /// <summary>The server's reply that led to the wrong result; null if there is none.</summary>
    public TraceEvent? Reply { get; }

    /// <summary>The event at which the nodes' fields matter most.</summary>
    public TraceEvent FocusEvent { get; }

    /// <summary>The event that has thrown the failure's exception; null if there is none.</summary>
    public TraceEvent? Throw => _check.FindThrow();

    /// <summary>The protocol's event that has created an unmet demand; null if there is none.</summary>
    public TraceEvent? Demand => Chain?.Run.Demand;

    /// <summary>The events to which the check has referred, the latest one first.</summary>
    public IReadOnlyList<Citation> Citations => _check.Citations;

    /// <summary>The operation whose result is wrong or missing; null if there is none.</summary>
    public TracedOperation? Operation { get; }

    /// <summary>The worker's task that the check has cited; null if there is none.</summary>
    public TracedOperation? WorkerTask { get; }

    /// <summary>The work whose calls the report lists: that operation or task, a call of the scenario that doesn't return, or the work
    /// of a client that has thrown or has broken a budget. It is null if there is none.</summary>
    public TracedOperation? Followed { get; }

    /// <summary>The nodes that took part, the most important one first.</summary>
    public IReadOnlyList<string> Nodes { get; }

    public FailureKey? Key => field ??= FailureKey.Of(Operation, Fields, Index);

    public CausalPast Past => field ??= new CausalPast(this);

    /// <summary>What the scenario was doing when the run went wrong; null if it hasn't said so, or if that time is unknown.</summary>
    public Announcement? During
    {
        get
        {
            var wrong = FirstWrongEvent();
            var phase = Run.Announcements.LastOrDefault(announcement => announcement.AfterEvent < wrong?.Id);
            return phase is { Text.Length: > 0 } ? phase : null;
        }
    }

    /// <summary>The notes about the scenario's calls that were still waiting for a busy client when the run failed.</summary>
    public IReadOnlyList<TraceEvent> QueuedCalls =>
        field ??= [.. Index.Events.Where(note => note.Variant == EventVariant.QueuedCall && note.Id > FailureEvent.Id)];

    /// <summary>Whether the run may have stalled only because the submission never got such a call.</summary>
    public bool MayBeFaultOfScenario => IsStall && QueuedCalls.Count > 0;

    /// <summary>Returns a node's fields at the focus event.</summary>
    public NodeState StateOf(string node) => Fields.At(node, FocusEvent);

    /// <summary>Whether a node is running, and has fields, at the focus event.</summary>
    public bool IsUp(string node)
    {
        var condition = Index.ConditionAt(node, FocusEvent.Id);
        int lastStep = StateOf(node).StepIndex;
        // After a restart, the fields are the old ones until the new incarnation has made a step.
        bool isConstructed = lastStep >= 0 && Fields.Steps[lastStep].Incarnation >= (condition?.Start?.Incarnation ?? 0);
        return condition is { IsDown: false } && isConstructed && Fields.Nodes.Contains(node);
    }

    /// <summary>Returns the operations with wrong results, or the one that a stalled scenario waited for.</summary>
    public IEnumerable<TracedOperation> Suspects()
    {
        if (IsStall)
            return Followed is null ? Index.Operations.Where(IsStillRunning) : [Followed];
        return Index.Operations.Where(operation => operation.IsWrong).Append(Followed).OfType<TracedOperation>().Distinct();
    }

    private bool IsStillRunning(TracedOperation operation) => operation.End is null
        && !Index.ConditionsOf(operation.Begin.Node).Any(later => later.IsDown && later.Since.Id > operation.Begin.Id);

    // The order is: the first late node, the chain's nodes, their peers, and the other late nodes. The chain is read from its end, which
    // is nearest to the cause, and its guesses come last.
    private List<string> NodesOfStall()
    {
        var nearestFirst = (Chain?.Clues ?? []).Reverse().OrderBy(clue => clue.Kind == FactKind.Circumstance);
        var events = nearestFirst.Select(clue => clue.Event).Where(TracedEvents.IsAtNode).ToList();
        var peers = events.Select(happened => happened.Peer).OfType<string>();
        var late = Index.Last(EventKind.Expects)?.Wait?.Nodes ?? [];
        return [.. late.Take(1).Concat(events.Select(happened => happened.Node)).Concat(peers).Concat(late).Distinct()];
    }

    // Looks at the nearest causes of a wrong event, but not at those before its operation. A server that has answered wrongly may have
    // changed since, so the focus is on its reply.
    private (TraceEvent? Reply, TraceEvent Focus, List<string> Nodes) LookBackFrom(TraceEvent wrong, TracedOperation? operation)
    {
        var causes = Index.CausesOf(wrong).Prepend(wrong).Take(CausesMax).Where(TracedEvents.IsAtNode).ToList();
        TraceEvent? reply = null;
        if (operation is not null)
        {
            causes.RemoveAll(cause => cause.Id < operation.Begin.Id);
            reply = causes.Find(cause => cause.Event == EventKind.Reply && Fields.Nodes.Contains(cause.Node));
        }

        var focus = reply ?? wrong;
        return (reply, focus, [.. causes.Prepend(focus).Where(TracedEvents.IsAtNode).Select(cause => cause.Node).Distinct()]);
    }

    private TracedOperation? WorkOverBudget()
    {
        if (Run.Traffic is not null)
            return FailedOperation.OfMessage(Index, TrafficFinder.Example(Run, Index));
        return Run.Failure?.Kind == FailureKind.Budget ? FailedOperation.AwaitedJustBefore(Index, FailureEvent) : null;
    }

    // The event at which the run went wrong; null if that is unknown. FirstSymptom would fall back on the failure event then.
    private TraceEvent? FirstWrongEvent()
    {
        if (Run.Failure is null or { Kind: FailureKind.Nondeterministic })
            return null;
        if (FirstSymptom != FailureEvent)
            return FirstSymptom;
        if (Operation is { IsWrong: true })
            return Operation.End;
        // The check of a history doesn't always show its wrong answer, and a trace with gaps may have dropped it.
        bool isOfHistory = Run.Failure.Violation.Topic == ViolationTopic.Order || Index.Last(EventKind.Conflict) is not null;
        return isOfHistory ? null : FailureEvent;
    }
}
