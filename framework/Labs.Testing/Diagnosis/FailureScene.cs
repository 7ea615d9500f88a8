using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Chooses what a failure is about: its events, its operation, its key or values, and its nodes.</summary>
internal sealed class FailureScene
{
    private const int CausesMax = 12;

    /// <summary>Finds the scene of a traced run.</summary>
    /// <param name="run">The run.</param>
    /// <param name="chain">Its waits; null if it didn't stall, or if they are unknown.</param>
    public FailureScene(RunResult run, WaitChain? chain)
    {
        Run = run;
        Index = RunIndex.Of(run);
        Words = new Wording(Index) { HasTotals = run.Traffic is not null };
        Fields = FieldHistory.Of(run.Fields ?? new FieldLog([], []));
        Turns = new TurnIndex(Index, Fields);
        FailureEvent = Index.Last(EventKind.Failure) ?? Index.Events[^1];
        Citations = [.. FindCitations()];
        Chain = chain;
        Operation = WrongOperation();
        FirstSymptom = FindViolation();
        IsStall = run.Failure?.Kind == FailureKind.Liveness && Operation?.End is null && run.Explanation is null;
        if (IsStall)
        {
            FocusEvent = FailureEvent;
            Operation = Chain?.Operation is { Begin.Event: EventKind.Invoke } late ? late : null;
            Followed = Chain?.Operation ?? FailedOperation.AwaitedJustBefore(Index, FailureEvent);
            Nodes = [.. StalledNodes().Distinct()];
            return;
        }

        Task = FailedOperation.CitedTask(Index, FailureEvent);
        Followed = Operation ?? Task ?? FailedOperation.UpToException(Index, Throw) ?? OverBudget();
        OffendingEvent = Task?.End ?? FindBreach();
        var wrong = Operation?.End ?? OffendingEvent ?? FailureEvent;
        var causes = Index.CausesOf(wrong).Prepend(wrong).Take(CausesMax).Where(TracedEvents.IsAtNode).ToList();
        if (Operation is not null)
        {
            causes.RemoveAll(cause => cause.Id < Operation.Begin.Id);
            Reply = causes.Find(cause => cause.Event == EventKind.Reply && Fields.Nodes.Contains(cause.Node));
        }

        // A node that has answered wrongly may have changed since, so its reply is the moment that counts.
        FocusEvent = Reply ?? wrong;
        Nodes = [.. causes.Prepend(FocusEvent).Where(TracedEvents.IsAtNode).Select(cause => cause.Node).Distinct()];
    }

    public RunResult Run { get; }

    public RunIndex Index { get; }

    public Wording Words { get; }

    public FieldHistory Fields { get; }

    public TurnIndex Turns { get; }

    /// <summary>Whether a check has refused a result or a state, or has waited in vain.</summary>
    public bool IsJudged => Run.Failure?.Kind is FailureKind.Safety or FailureKind.Liveness;

    /// <summary>Whether something came too late, and not wrongly.</summary>
    public bool IsStall { get; }

    /// <summary>The waits of a run without progress; null for other runs.</summary>
    public WaitChain? Chain { get; }

    /// <summary>The event in which the check has failed.</summary>
    public TraceEvent FailureEvent { get; }

    /// <summary>The wrong state that a probe showed before the failure, or the wrong result of a client, or else the failure.</summary>
    public TraceEvent FirstSymptom { get; }

    /// <summary>What the scenario was doing when the run went wrong; null if it hasn't said so, or if that moment is unknown.</summary>
    public Announcement? During
    {
        get
        {
            var wrong = FirstWrongEvent();
            var story = Run.Announcements.LastOrDefault(one => one.AfterEvent < wrong?.Id);
            return story is { Text.Length: > 0 } ? story : null;
        }
    }

    /// <summary>The event of a node that caused the violation; null if there is none, as after a timeout or a budget.</summary>
    public TraceEvent? OffendingEvent { get; }

    /// <summary>The events to which the check has referred, the latest one first.</summary>
    public IReadOnlyList<Citation> Citations { get; }

    /// <summary>The operation whose result is wrong or missing; null if there is none.</summary>
    public TracedOperation? Operation { get; }

    /// <summary>The worker's task that the check has cited; null if there is none.</summary>
    public TracedOperation? Task { get; }

    /// <summary>The work whose calls the report lists: that operation or task, a call of the scenario that doesn't return, or the work
    /// of a client that has thrown or has broken a budget. It is null if there is none.</summary>
    public TracedOperation? Followed { get; }

    /// <summary>The event that has thrown the failure's exception; null if there is none.</summary>
    public TraceEvent? Throw => Run.Failure is { Kind: FailureKind.Exception, Place: { } place } ? ThrowAt(place) : null;

    /// <summary>The notes about the scenario's calls that were still waiting for a busy client when the run failed.</summary>
    public IReadOnlyList<TraceEvent> QueuedCalls =>
        field ??= [.. Index.Events.Where(note => note.Variant == EventVariant.QueuedCall && note.Id > FailureEvent.Id)];

    /// <summary>Whether the run may have stalled only because the submission never got such a call.</summary>
    public bool MayBeFaultOfScenario => IsStall && QueuedCalls.Count > 0;

    /// <summary>The server's reply that led to the wrong result; null if there is none.</summary>
    public TraceEvent? Reply { get; }

    /// <summary>The event at which the nodes' fields matter most.</summary>
    public TraceEvent FocusEvent { get; }

    /// <summary>The nodes that took part, the most important one first.</summary>
    public IReadOnlyList<string> Nodes { get; }

    /// <summary>The operation's key; null if there is none.</summary>
    public FailureKey? Key => field ??= FailureKey.Of(Operation, Fields, Index);

    /// <summary>The part of the run that can have influenced the failure.</summary>
    public CausalPast Past => field ??= new CausalPast(this);

    /// <summary>The protocol's event that has created an unmet demand; null if there is none.</summary>
    public TraceEvent? Demand => Index.Find(Chain?.Run.Expected?.Wait?.Event ?? 0);

    /// <summary>Returns a node's fields at the failure's moment.</summary>
    public NodeState StateOf(string node) => Fields.At(node, FocusEvent);

    /// <summary>Whether a node is running, and has fields, at the failure's moment.</summary>
    public bool IsUp(string node)
    {
        var condition = Index.ConditionAt(node, FocusEvent.Id);
        int moment = StateOf(node).Moment;
        bool isConstructed = moment >= 0 && Fields.Steps[moment].Incarnation >= (condition?.Start?.Incarnation ?? 0);
        return condition is { IsDown: false } && isConstructed && Fields.Nodes.Contains(node);
    }

    /// <summary>Returns the operations with wrong results, or the one that a stalled scenario waited for.</summary>
    public IEnumerable<TracedOperation> Suspects()
    {
        if (IsStall)
            return Followed is null ? OpenOperations() : [Followed];
        return Index.Operations.Where(operation => operation.IsWrong).Append(Followed).OfType<TracedOperation>().Distinct();
    }

    private IEnumerable<Citation> FindCitations() =>
        from note in Index.Events
        where note.Variant == EventVariant.Citation && note.At == FailureEvent.At && note.Id < FailureEvent.Id
        let cited = Index.CauseOf(note)
        where cited is not null && cited.IsAtNode()
        orderby cited.Id descending
        select new Citation(cited, cited.Variant == EventVariant.Declared ? cited.Type : note.Value);

    // If the student's line has called a lab's contract, the event has the contract's line.
    private TraceEvent? ThrowAt(CodePlace place) =>
        Index.Events.LastOrDefault(one => one.Event == EventKind.Throw && one.Source == new SourceLine(place.File, place.Line))
        ?? ExceptionFinder.LastIn(Index.Events.Where(one => one.At == FailureEvent.At && one.Id < FailureEvent.Id));

    private TracedOperation? WrongOperation()
    {
        var mark = Index.Last(EventKind.Conflict) ?? Index.Last(EventKind.Returned);
        if (mark is not null)
            return OperationOf(mark);
        if (Run.Failure?.Kind != FailureKind.Safety || Citations.Count > 0)
            return null;
        var cause = Index.CauseOf(FailureEvent);
        if (cause?.Event == EventKind.Return && cause.At == FailureEvent.At)
            return OperationOf(cause);
        return cause?.Event == EventKind.Call ? null : UnrecordedOperation();
    }

    private TracedOperation? OverBudget()
    {
        if (Run.Traffic is not null)
            return FailedOperation.OfMessage(Index, TrafficFinder.Example(this));
        return Run.Failure?.Kind == FailureKind.Budget ? FailedOperation.AwaitedJustBefore(Index, FailureEvent) : null;
    }

    private TracedOperation? OperationOf(TraceEvent step) => Index.Operations.FirstOrDefault(operation => operation.Begin.Id == step.Call);

    // The suite has recorded no return. A result is known to be the checked one only if it is the only one at this instant.
    private TracedOperation? UnrecordedOperation()
    {
        var exits = Index.Events.Where(exit => exit.Event == EventKind.Exit && exit.At == FailureEvent.At).ToList();
        if (exits is not [{ Value: not null } only] || only.Cause != FailureEvent.Cause)
            return null;
        var entries = Index.Events.Where(one => one.Event == EventKind.Enter && one.Activity == only.Activity);
        var entry = entries.LastOrDefault(one => one.Type == only.Type);
        return entry is null ? null : new TracedOperation(entry) { End = only };
    }

    private TraceEvent FindViolation()
    {
        if (Run.Failure?.Cause is not null && Index.Last(EventKind.Explanation) is { } wrongState)
            return wrongState;
        // The suite may check a client's result much later.
        bool isWrongResult = FailureEvent.Event == EventKind.Failure && Operation is { IsWrong: true, End.Event: EventKind.Return };
        return isWrongResult ? Operation!.End! : FailureEvent;
    }

    private TraceEvent? FirstWrongEvent()
    {
        if (Run.Failure is null or { Kind: FailureKind.Nondeterministic })
            return null;
        if (FirstSymptom != FailureEvent)
            return FirstSymptom;
        if (Operation is { IsWrong: true })
            return Operation.End;
        // The check of a history doesn't always show its wrong answer, and a full trace may have dropped it.
        bool isOfHistory = Run.Failure.Violation.Topic == ViolationTopic.Order || Index.Last(EventKind.Conflict) is not null;
        return isOfHistory ? null : FailureEvent;
    }

    private TraceEvent? FindBreach()
    {
        if (Run.Failure is null || (Run.Failure.Kind == FailureKind.Budget && FirstSymptom == FailureEvent))
            return null;
        if (FirstSymptom == FailureEvent && Citations.Count > 0)
            return Citations[0].Event;
        // After a wait of the scenario, the earlier causes are a coincidence.
        var causes = Index.CausesOf(FirstSymptom).Prepend(FirstSymptom).TakeWhile(cause => cause.At == FirstSymptom.At);
        var sameTurn = Index.Events.Where(one => one.Iteration == FirstSymptom.Iteration && one.Id < FirstSymptom.Id);
        var direct = causes.TakeWhile(cause => cause.Event != EventKind.Deviates);
        return direct.FirstOrDefault(TracedEvents.IsAtNode) ?? sameTurn.LastOrDefault(TracedEvents.IsAtNode) ?? Operation?.End;
    }

    private IEnumerable<TracedOperation> OpenOperations() => Index.Operations.Where(operation => operation.End is null
        && !Index.ConditionsOf(operation.Begin.Node).Any(later => later.IsDown && later.Since.Id > operation.Begin.Id));

    // The chain ends nearest to the cause.
    private IEnumerable<string> StalledNodes()
    {
        var nearest = (Chain?.Links ?? []).Reverse().OrderBy(link => link.Kind == FactKind.Circumstance);
        var links = nearest.Select(link => link.Event).Where(TracedEvents.IsAtNode).ToList();
        var late = Index.Last(EventKind.Expects)?.Wait?.Nodes ?? [];
        return [.. late.Take(1), .. links.Select(link => link.Node), .. links.Select(link => link.Peer).OfType<string>(), .. late];
    }
}

/// <summary>An event to which a failed check has referred, and the command or value that it is about, if there is one.</summary>
internal sealed record Citation(TraceEvent Event, string? Value);
