using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Works out which moment, operation and nodes a failed run is about, so that all parts of the failure report start from the same
/// facts.</summary>
/// <remarks>
/// <para>The moment at which a check fails is rarely the interesting one. For example, a client's get, the <see cref="Operation"/>, returns
/// a stale value:</para>
/// <code>
/// 1.00 s  the server replies                Reply, and so FocusEvent, at which the nodes' fields are inspected
/// 1.01 s  the get returns to the client     FirstSymptom, and here also OffendingEvent
/// 9.00 s  the check of the history fails    FailureEvent
/// </code>
/// <para>Which properties are set depends on the <see cref="Shape"/> of the failure. A <i>stall</i> is a failure for lack of progress.
/// These are the usual values, and each property says when it is null:</para>
/// <code>
/// Shape        Example                Operation        FollowedOperation        FocusEvent
/// WrongResult  a stale get            the get          the get                  Reply, or else the get's return
/// WrongState   two leaders            null             WorkerTask, if any       OffendingEvent
/// Stall        a put never returns    the put          the put                  FailureEvent
/// UnmetDemand  a value not delivered  as for Stall     as for Stall             FailureEvent
/// OverBudget   too many messages      null             the work that sent them  FailureEvent
/// FailedCode   an exception           null             a client's failed work   OffendingEvent
/// </code>
/// <para>This class mostly chooses among the results of three others. <see cref="FailureLocator"/> finds the events and the operation that
/// a check objected to. <see cref="WaitChain"/> finds the work that is late in a stall. <see cref="OperationLocator"/> finds the work to
/// follow if neither has any.</para>
/// <para>The <i>finders</i>, which search the trace for the report's rows, all read these properties, so an edit can change any report. Run
/// the tests in the folders <c>Reports</c>, <c>Stalls</c> and <c>States</c> of <c>Labs.Testing.Tests</c>.</para>
/// </remarks>
internal sealed class FailureScene
{
    // How far to follow an event's causes back, in search of the reply and the nodes involved. This is a heuristic: a lower limit may miss
    // the reply, and a higher one takes in nodes that had little to do with the failure.
    private const int CausesSearchedMax = 12;

    private readonly FailureLocator _locator;

    /// <param name="chain">What the stalled run is waiting for; null if it didn't stall, or if that is unknown.</param>
    public FailureScene(RunResult run, WaitChain? chain)
    {
        Run = run;
        Chain = chain;
        Index = RunIndex.Of(run);
        // If a limit on traffic was exceeded, the report has exact totals of messages, and the formatter avoids counts that contradict
        // them.
        Formatter = new PhraseFormatter(Index) { HasTotals = run.Traffic is not null };
        Fields = FieldHistory.Of(run.Fields ?? new FieldLog([], []));
        Turns = new TurnIndex(Index, Fields);
        _locator = new FailureLocator(run);

        // IsStall, FailureEvent and ThrowEvent can be read from here on. Don't read Key or Past yet: they depend on what is set below.
        if (IsStall)
        {
            // Only a client's operation begins with Invoke. A late call that the scenario made directly on a node is merely followed.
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

    /// <summary>What the overdue work of a stall is waiting for, what that is waiting for, and so on; null for other runs.</summary>
    /// <remarks>Its <c>Run</c> is a <see cref="StalledRun"/>, a helper for questions about the stall, and not a second run.</remarks>
    public WaitChain? Chain { get; }

    /// <summary>The way in which the run failed, which decides where the finders look for the cause.</summary>
    /// <remarks>The order of the arms matters. A timeout satisfies both <see cref="IsStall"/> and <see cref="IsFailedCheck"/>, unless an
    /// earlier wrong result or wrong state explains it. Only then does it reach the second arm.</remarks>
    public FailureShape Shape => Run.Failure?.Kind switch
    {
        _ when IsStall => DemandEvent is null ? FailureShape.Stall : FailureShape.UnmetDemand,
        _ when IsFailedCheck => Operation is null ? FailureShape.WrongState : FailureShape.WrongResult,
        FailureKind.Budget => FailureShape.OverBudget,
        _ => FailureShape.FailedCode,
    };

    /// <summary>Whether the run failed for lack of progress, and no wrong result or wrong state explains that.</summary>
    /// <remarks>A wrong state is an <c>Explanation</c>, which comes from a probe, the student's optional hook for showing state. A wrong
    /// result needs a <c>WrongOperation</c> that has returned, and so has an <c>End</c>.</remarks>
    public bool IsStall => Run is { Failure.Kind: FailureKind.Liveness, Explanation: null } && _locator.WrongOperation?.End is null;

    /// <summary>Whether a check rejected a result or a state, or timed out, as opposed to an exception or an exceeded limit.</summary>
    public bool IsFailedCheck => Run.Failure?.Kind is FailureKind.Safety or FailureKind.Liveness;

    /// <inheritdoc cref="FailureLocator.Loss"/>
    public EventLoss Loss => _locator.Loss;

    /// <inheritdoc cref="FailureLocator.FailureEvent"/>
    public TraceEvent FailureEvent => _locator.FailureEvent;

    /// <summary>The first sign of trouble: a wrong state shown by a probe, or else a client's wrong result, or else the failure.</summary>
    public TraceEvent FirstSymptom => _locator.FirstSymptom;

    /// <summary>The event on a node that led to the first symptom; null if there is none, as in a stall or for an exceeded limit.</summary>
    public TraceEvent? OffendingEvent { get; }

    /// <summary>Whether the failed check itself named the <see cref="OffendingEvent"/>, which is otherwise only a guess.</summary>
    public bool IsOffenceCited => OffendingEvent is { } offending
        && (offending == WorkerTask?.End || Citations.Any(citation => citation.Event == offending)
            || (Operation is { Conflict: not null } && offending == Operation.End));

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

    /// <inheritdoc cref="FailureLocator.StateCitations"/>
    public IReadOnlyList<Citation> StateCitations => _locator.StateCitations;

    /// <inheritdoc cref="FailureLocator.Hints"/>
    public IReadOnlyList<TraceEvent> Hints => _locator.Hints;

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

    /// <summary>The event of the wrong state, if the reason tells of it and of a different failure; otherwise null. It is also null if a
    /// report gives both the same time.</summary>
    public TraceEvent? EarlierFailure =>
        FirstSymptom.Event == EventKind.Explanation && Run.Failure!.Cause!.Text != Run.Failure.Violation.Text
            && PhraseFormatter.FormatTime(FirstSymptom) != PhraseFormatter.FormatTime(FailureEvent) ? FirstSymptom : null;

    /// <summary>The phase that the scenario was in when the run went wrong, such as "the leader is cut off"; null if the scenario had
    /// announced none, or if that time is unknown.</summary>
    /// <remarks>If a second failure was found in another phase, the text says that it is about the first.</remarks>
    public Announcement? AnnouncedPhase
    {
        get
        {
            var phase = PhaseAt(FirstWrongEvent());
            if (phase is null || EarlierFailure is not { } first || PhaseAt(FailureEvent)?.Text == phase.Text)
                return phase;
            return phase with { Text = $"{phase.Text} (at the first failure, at {PhraseFormatter.FormatTime(first)})" };
        }
    }

    /// <summary>A note for each client that was so busy that a call of the scenario was still queued for it when the run failed.</summary>
    /// <remarks>The simulator records these notes in response to the failure, so they follow the failure event.</remarks>
    public IReadOnlyList<TraceEvent> QueuedCalls =>
        field ??= [.. Index.Events.Where(note => note.Variant == EventVariant.QueuedCall && note.Id > FailureEvent.Id)];

    /// <summary>Whether the scenario may be to blame for a stall, because its call was still queued and never reached the
    /// submission.</summary>
    public bool MayBeFaultOfScenario => IsStall && QueuedCalls.Count > 0;

    // The returns of the student's methods that may have given the wrong result.
    private List<TraceEvent> Returns => field ??= Operation is { End: not null } ? new ActionExtractor(Index).ReturnsOf(Operation) : [];

    /// <summary>Whether an event is part of the wrong operation, but may belong to another, correct result of the same call.</summary>
    public bool MayBeOfCorrectResult(TraceEvent happened) => Returns is [_, .., var last]
        && happened.Node == last.Node && happened.Id >= Operation!.Begin.Id && happened.Id <= last.Id;

    /// <summary>Returns the event at which to show a fact, and whether that event is merely near it.</summary>
    /// <remarks>Some facts have no event of their own, such as a timer's callback that only changes fields. Their event can be any node's,
    /// so prefer one that the fact's node has at the same instant.</remarks>
    public (TraceEvent Event, bool IsNearby) PlaceOf(Evidence fact)
    {
        if (fact.Node == (fact.Event.IsAtNode() ? fact.Event.Node : ""))
            return (fact.Event, IsNearby: fact.BorrowsEvent);
        var sameInstant = Index.Events.Skip(fact.Event.Id - Index.Events[0].Id).TakeWhile(later => later.At == fact.At);
        var own = fact.DescribesTurn ? sameInstant.FirstOrDefault(later => later.Node == fact.Node && later.IsAtNode()) : null;
        return (own ?? fact.Event, IsNearby: true);
    }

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

    // A scenario ends a phase by announcing an empty text. If the event is null, the comparison is false, and no phase matches.
    private Announcement? PhaseAt(TraceEvent? happened) =>
        Run.Announcements.LastOrDefault(phase => phase.AfterEvent < happened?.Id) is { Text.Length: > 0 } last ? last : null;

    // An operation whose node crashed has no end either, but is no longer running.
    private bool IsStillRunning(TracedOperation operation) => operation.End is null
        && !Index.ConditionsOf(operation.Begin.Node).Any(later => later.IsDown && later.Since.Id > operation.Begin.Id);

    // Lists the nodes in this order:
    // 1. The first node that the scenario waited for.
    // 2. The nodes in the chain of waits.
    // 3. The nodes at the other end of their messages.
    // 4. The other nodes that the scenario waited for.
    private List<string> NodesOfStall()
    {
        // The chain's last link is nearest to the cause, so it comes first. The stable sort then moves links that are mere context to the
        // end.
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
            // Only a node with recorded fields counts, which skips the replies of a service that the suite itself runs.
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
        // The failure event is the last resort. It is no use if the check examined the whole history of operations afterwards, because the
        // mistake can then be in any earlier phase. Such a check has the topic Order, or leaves a Conflict event on the wrong result. It
        // gets here if it marked no result, or if a long trace has dropped the marked operation.
        bool isOfHistory = Run.Failure.Violation.Topic == ViolationTopic.Order || Index.Last(EventKind.Conflict) is not null;
        return isOfHistory ? null : FailureEvent;
    }
}
