using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Works out what a failure is about (its events, operation, key and nodes), as the common starting point of all the
/// <i>finders</i>, the classes that search the trace for facts to show in the failure report.</summary>
/// <remarks>
/// <para>The moment at which a check fails is rarely the interesting one. For example, a client's get returns a stale value.
/// <see cref="Operation"/> and <see cref="FollowedOperation"/> are that get. The server's <see cref="Reply"/> is the
/// <see cref="FocusEvent"/>, at which finders inspect the fields. The get's return is the <see cref="FirstSymptom"/>. The check of the
/// history, at the end of the run, is the <see cref="FailureEvent"/>.</para>
/// <para>A <i>stall</i>, a failure for lack of progress, has no wrong event. Its focus is the failure event, and its
/// <see cref="OffendingEvent"/>, <see cref="Reply"/> and <see cref="WorkerTask"/> are null. The late work,
/// <see cref="WaitChain.Operation"/>, becomes the <see cref="FollowedOperation"/>. It is also the <see cref="Operation"/> if it is a
/// client's operation, and not a direct call from the scenario.</para>
/// <para>Events are numbered in order (<c>Id</c>), and most have a <i>cause</i>, the earlier event that led to them. <see cref="Index"/>
/// answers questions about the events, and <see cref="Fields"/> about the student's fields.</para>
/// </remarks>
internal sealed class FailureScene
{
    // How many events of a chain of causes are searched for the reply and for the nodes involved.
    private const int CausesSearchedMax = 12;

    private readonly FailureLocator _locator;

    /// <param name="chain">What the stalled run is waiting for; null if it didn't stall, or if that is unknown.</param>
    public FailureScene(RunResult run, WaitChain? chain)
    {
        Run = run;
        Chain = chain;
        Index = RunIndex.Of(run);
        Formatter = new PhraseFormatter(Index) { HasTotals = run.Traffic is not null };
        Fields = FieldHistory.Of(run.Fields ?? new FieldLog([], []));
        Turns = new TurnIndex(Index, Fields);
        _locator = new FailureLocator(run);

        // IsStall, FailureEvent and ThrowEvent can be read from here on. Don't read Key or Past yet: they depend on what is set below.
        if (IsStall)
        {
            Operation = chain?.Operation is { Begin.Event: EventKind.Invoke } ofClient ? ofClient : null;
            // If no operation is stuck, follow the one whose return led directly to the failed check, as after a test of speed.
            FollowedOperation = chain?.Operation ?? OperationLocator.AwaitedJustBefore(Index, FailureEvent);
            FocusEvent = FailureEvent;
            Nodes = NodesOfStall();
        }
        else
        {
            Operation = _locator.WrongOperation;
            WorkerTask = OperationLocator.CitedTask(Index, FailureEvent);
            // UpToException returns what a client or a worker did until it threw, and null for any other failure.
            FollowedOperation = Operation ?? WorkerTask ?? OperationLocator.UpToException(Index, ThrowEvent) ?? WorkOverBudget();
            OffendingEvent = WorkerTask?.End ?? _locator.FindOffendingEvent();
            (Reply, FocusEvent, Nodes) = LookBackFrom(Operation?.End ?? OffendingEvent ?? FailureEvent, Operation);
        }
    }

    public RunResult Run { get; }

    public RunIndex Index { get; }

    /// <summary>Formats the names, times and counts in this run's evidence.</summary>
    public PhraseFormatter Formatter { get; }

    /// <summary>How the student's fields changed during the run; empty if they were not recorded.</summary>
    public FieldHistory Fields { get; }

    /// <summary>Groups events and changes of fields into turns: all that a node's code does at one instant because of one input.</summary>
    public TurnIndex Turns { get; }

    /// <summary>The full content of strings and buffers, which <see cref="Fields"/> has only in a shortened form.</summary>
    public FieldContents Contents => field ??= new FieldContents(Fields);

    /// <summary>Recognizes the fields that explain nothing, such as times and counters of heartbeats.</summary>
    public NoiseRule Noise => field ??= new NoiseRule(Index, Fields);

    /// <summary>Which fields the student's code read, and when.</summary>
    public ReadIndex Reads => field ??= new ReadIndex(Index, Fields);

    /// <summary>What the late work of a stall is waiting for, what that is waiting for, and so on; null for other runs.</summary>
    public WaitChain? Chain { get; }

    public FailureShape Shape => Run.Failure?.Kind switch
    {
        _ when IsStall => DemandEvent is null ? FailureShape.Stall : FailureShape.UnmetDemand,
        _ when IsFailedCheck => Operation is null ? FailureShape.WrongState : FailureShape.WrongResult,
        FailureKind.Budget => FailureShape.OverBudget,
        _ => FailureShape.FailedCode,
    };

    /// <summary>Whether the run failed for lack of progress, and no wrong result or wrong state explains that.</summary>
    /// <remarks><c>Explanation</c> is a wrong state that was seen through a probe, the student's optional hook for showing state.</remarks>
    public bool IsStall => Run is { Failure.Kind: FailureKind.Liveness, Explanation: null } && _locator.WrongOperation?.End is null;

    /// <summary>Whether a check rejected a result or a state, or timed out, as opposed to an exception or an exceeded limit.</summary>
    public bool IsFailedCheck => Run.Failure?.Kind is FailureKind.Safety or FailureKind.Liveness;

    /// <inheritdoc cref="FailureLocator.FailureEvent"/>
    public TraceEvent FailureEvent => _locator.FailureEvent;

    /// <summary>The first sign of trouble: a wrong state shown by a probe, or else a client's wrong result, or else the failure.</summary>
    public TraceEvent FirstSymptom => _locator.FirstSymptom;

    /// <summary>The event on a node that led to the first symptom; null if there is none, as in a stall or for an exceeded limit.</summary>
    public TraceEvent? OffendingEvent { get; }

    /// <summary>The server's reply that led to the wrong result; null if there is none.</summary>
    public TraceEvent? Reply { get; }

    /// <summary>The moment at which finders inspect the nodes' fields: the <see cref="Reply"/>, or else the end of the wrong operation, the
    /// offending event or the failure event.</summary>
    public TraceEvent FocusEvent { get; }

    /// <summary>The event that threw the exception which failed the run; null if there is none.</summary>
    public TraceEvent? ThrowEvent => _locator.FindThrow();

    /// <summary>In a stall, the event that obliged a server to react, as a broadcast obliges it to deliver; otherwise null.</summary>
    public TraceEvent? DemandEvent => Chain?.Run.DemandEvent;

    /// <summary>The events that the failed check pointed to (<i>cited</i>), the latest first.</summary>
    public IReadOnlyList<Citation> Citations => _locator.Citations;

    /// <summary>The operation whose result is wrong or missing; null if there is none.</summary>
    public TracedOperation? Operation { get; }

    /// <summary>The task of a MapReduce worker that the check cited; null if there is none.</summary>
    public TracedOperation? WorkerTask { get; }

    /// <summary>The work whose calls the report lists; null if there is none.</summary>
    /// <remarks>This is usually <see cref="Operation"/> or <see cref="WorkerTask"/>. It can also be a call of the scenario that never
    /// returned, or the work during which a client threw an exception or exceeded a limit.</remarks>
    public TracedOperation? FollowedOperation { get; }

    /// <summary>The nodes that took part, the most important one first.</summary>
    public IReadOnlyList<string> Nodes { get; }

    /// <summary>The key of <see cref="Operation"/>; null if there is no such operation, or if it has no key.</summary>
    public OperationKey? Key => field ??= OperationKey.Of(Operation, Fields, Index);

    /// <summary>The part of the run that can have influenced the failure.</summary>
    public CausalPast Past => field ??= new CausalPast(this);

    /// <summary>The phase that the scenario was in when the run went wrong, such as "the leader is cut off"; null if the scenario had
    /// announced none, or if that time is unknown.</summary>
    public Announcement? AnnouncedPhase
    {
        get
        {
            var wrong = FirstWrongEvent();
            var phase = Run.Announcements.LastOrDefault(announcement => announcement.AfterEvent < wrong?.Id);
            return phase is { Text.Length: > 0 } ? phase : null;
        }
    }

    /// <summary>A note for each client that was so busy that a call of the scenario was still queued for it when the run failed.</summary>
    public IReadOnlyList<TraceEvent> QueuedCalls =>
        field ??= [.. Index.Events.Where(note => note.Variant == EventVariant.QueuedCall && note.Id > FailureEvent.Id)];

    /// <summary>Whether the run may have stalled only because a queued call never reached the submission.</summary>
    public bool MayBeFaultOfScenario => IsStall && QueuedCalls.Count > 0;

    /// <summary>Returns a node's fields at the focus event.</summary>
    public NodeState StateOf(string node) => Fields.StateAt(node, FocusEvent);

    /// <summary>Whether a node is running, and has fields, at the focus event.</summary>
    public bool IsUp(string node)
    {
        var condition = Index.ConditionAt(node, FocusEvent.Id);
        int lastStep = StateOf(node).StepIndex;
        // A step is one recorded change of fields, and Incarnation counts a node's starts. After a restart, the recorded fields are still
        // those from before the crash until the new incarnation has recorded a step.
        bool isConstructed = lastStep >= 0 && Fields.Steps[lastStep].Incarnation >= (condition?.Start?.Incarnation ?? 0);
        return condition is { IsDown: false } && isConstructed && Fields.Nodes.Contains(node);
    }

    /// <summary>Returns the operations with wrong results, and the followed one. For a stall, returns only the followed operation or, if
    /// there is none, all that are still running.</summary>
    public IEnumerable<TracedOperation> SuspectOperations()
    {
        if (IsStall)
            return FollowedOperation is null ? Index.Operations.Where(IsStillRunning) : [FollowedOperation];
        return Index.Operations.Where(operation => operation.IsWrong).Append(FollowedOperation).OfType<TracedOperation>().Distinct();
    }

    // An operation whose node crashed has no end either, but is no longer running.
    private bool IsStillRunning(TracedOperation operation) => operation.End is null
        && !Index.ConditionsOf(operation.Begin.Node).Any(later => later.IsDown && later.Since.Id > operation.Begin.Id);

    // The order is: the first node that the scenario waited for, the nodes in the chain of waits, the nodes at the other end of their
    // messages, and the other awaited nodes. The chain's links (Clues) are read from its end, which is nearest to the cause. Links that are
    // only context (Circumstance) come last.
    private List<string> NodesOfStall()
    {
        var nearestFirst = (Chain?.Clues ?? []).Reverse().OrderBy(clue => clue.Kind == FactKind.Circumstance);
        var events = nearestFirst.Select(clue => clue.Event).Where(TracedEvents.IsAtNode).ToList();
        var peers = events.Select(happened => happened.Peer).OfType<string>();
        // An Expects event begins the scenario's wait that never ended, and lists the nodes that the scenario was waiting for.
        var awaited = Index.Last(EventKind.Expects)?.Wait?.Nodes ?? [];
        return [.. awaited.Take(1).Concat(events.Select(happened => happened.Node)).Concat(peers).Concat(awaited).Distinct()];
    }

    // Follows the causes of a wrong event back, but not past the start of its operation, to find the server's reply and the nodes involved.
    // The server's state may have changed since it replied, so the focus is on the reply if there is one.
    private (TraceEvent? Reply, TraceEvent Focus, List<string> Nodes) LookBackFrom(TraceEvent wrong, TracedOperation? operation)
    {
        var causes = Index.CausesOf(wrong).Prepend(wrong).Take(CausesSearchedMax).Where(TracedEvents.IsAtNode).ToList();
        TraceEvent? reply = null;
        if (operation is not null)
        {
            causes.RemoveAll(cause => cause.Id < operation.Begin.Id);
            reply = causes.Find(cause => cause.Event == EventKind.Reply && Fields.Nodes.Contains(cause.Node));
        }

        var focus = reply ?? wrong;
        return (reply, focus, [.. causes.Prepend(focus).Where(TracedEvents.IsAtNode).Select(cause => cause.Node).Distinct()]);
    }

    // For an exceeded limit on messages or bytes (Run.Traffic is set), the operation behind a typical message. For another limit, such as
    // one on speed, the operation that ended just before the check. Null for other failures.
    private TracedOperation? WorkOverBudget()
    {
        if (Run.Traffic is not null)
            return OperationLocator.OfMessage(Index, TrafficFinder.FindTypicalMessage(Run, Index));
        return Run.Failure?.Kind == FailureKind.Budget ? OperationLocator.AwaitedJustBefore(Index, FailureEvent) : null;
    }

    // The event at which the run went wrong; null if that is unknown, in which case FirstSymptom would just be the failure event.
    private TraceEvent? FirstWrongEvent()
    {
        if (Run.Failure is null or { Kind: FailureKind.Nondeterministic })
            return null;
        if (FirstSymptom != FailureEvent)
            return FirstSymptom;
        if (Operation is { IsWrong: true })
            return Operation.End;
        // A history of operations is checked for linearizability after the fact, so its failure event doesn't tell when things went wrong.
        // Such a failure has the topic Order, or a Conflict event that marks a wrong result. If that result were known, we would have
        // returned it above, but the check doesn't always mark one, and a long trace may have dropped it.
        bool isOfHistory = Run.Failure.Violation.Topic == ViolationTopic.Order || Index.Last(EventKind.Conflict) is not null;
        return isOfHistory ? null : FailureEvent;
    }
}
