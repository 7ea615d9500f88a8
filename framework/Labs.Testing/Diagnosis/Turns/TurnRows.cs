using Labs.Simulation;
using static Labs.Testing.PhraseFormatter;

namespace Labs.Testing;

/// <summary>Builds the rows of a failure report that tell a student what made a node's code run, and which fields it changed.</summary>
/// <remarks>
/// <para>A <i>turn</i> is all that a node does at one instant because of one input, such as a message. Its row has three parts:</para>
/// <code>
/// server 0: gets Push(Number=7) from server 1     Text: the input
///           _highest: 3 -> 7                      Changes: the most informative first
///           Server.cs:42                          Source: the line that made the first change
/// </code>
/// <para>A turn consists of <i>steps</i>, each an uninterrupted stretch of code. <see cref="RowOfStep"/> singles out one of them.</para>
/// <para>Take care with the properties that aren't printed. Several parts of the diagnosis may describe the same turn, and
/// <see cref="RowMerge"/> joins their rows by node, time and <see cref="Evidence.Input"/>. If these differ, the report shows the turn
/// twice. Check a change with <c>TrueRowTests</c> and <c>QueuedMessageTests</c>.</para>
/// </remarks>
internal sealed class TurnRows(FailureScene scene)
{
    // A row's FieldPaths identify the values that it is about, by their indexes in FieldHistory.Paths. A turn can change very many, so keep
    // the first few. FieldChange.ListInTurn puts plain fields before collection items, and Booleans, times and tasks last.
    private const int PathsMax = 3;

    // Two independent rules of thumb for the remark "just after a request that ... sent at ...". For a command that runs at 1000 ms, the
    // request must have arrived after 940 ms (RecentArrivalAge), but have been sent before 940 ms (LateRequestAge).
    private static readonly TimeSpan RecentArrivalAge = TimeSpan.FromMilliseconds(60);
    private static readonly TimeSpan LateRequestAge = TimeSpan.FromMilliseconds(60);

    private readonly RunIndex _index = scene.Index;
    private readonly FieldHistory _fields = scene.Fields;

    /// <summary>Describes a turn with those of its changes that are worth showing.</summary>
    public Evidence RowOf(InputTurn turn) => RowOf(turn, ChangesWorthShowing(turn));

    /// <summary>Describes a turn with only the given changes, of which the first supplies the row's source line.</summary>
    public Evidence RowOf(InputTurn turn, IReadOnlyList<FieldChange> changes)
    {
        // What made the code run, such as "restarts" or "gets Push(Number=7) from server 1".
        string text = new TurnTriggerText(scene).Describe(turn);
        return new Evidence(text, turn.Event)
        {
            At = turn.At,
            Node = turn.Node,
            BorrowsEvent = turn.BorrowsEvent,
            // Like the row of a command, that of a delivery belongs to a step, and names only the student's method and fields.
            Input = turn.Delivery is null ? turn.Input : null,
            StepIndex = turn.Delivery is null ? null : MainStepOf(turn),
            Origin = turn.Delivery is null ? EvidenceOrigin.AnyLab : EvidenceOrigin.TestedLab,
            DescribesTurn = true,
            Changes = changes,
            FieldPaths = [.. changes.Take(PathsMax).Select(change => change.Path)],
            Sources = changes.Count > 0 ? changes[0].Lines : LineWithoutChange(turn) is { } line ? [line] : [],
            // By default, a row also shows two lines from the call stack of its event. They would mislead here, because they need not be
            // callers of the line in Source.
            Caller = null,
            OuterCaller = null,
        };
    }

    /// <summary>Completes a row of a <see cref="WaitChain"/>, which is built from events alone, with the field changes of its
    /// turn.</summary>
    /// <remarks>Such a row asks for this by setting <see cref="Evidence.DescribesTurn"/>. The flag stays set only if there are changes to
    /// show. Don't pass a row that this class has built: its flag is set too, so its changes would be replaced.</remarks>
    public Evidence WithChanges(Evidence clue)
    {
        if (!clue.DescribesTurn)
            return clue;
        var rowOfTurn = RowOf(scene.Turns.OfEvent(clue.Event));
        if (rowOfTurn.Changes.Count == 0)
            return clue with { DescribesTurn = false };
        return clue with { Changes = rowOfTurn.Changes, FieldPaths = rowOfTurn.FieldPaths, Sources = rowOfTurn.Sources };
    }

    /// <summary>Describes a single step, usually with the text of the step's turn.</summary>
    /// <remarks>In labs that build on a replicated log, such as Raft's, a node executes the log's entries as <i>commands</i>. If the step
    /// executed one, the row names that command, which says more than the message that happened to start the turn.</remarks>
    /// <param name="details">Lines to show in place of the step's changes.</param>
    /// <param name="paths">The values that the row is about, as indexes into <see cref="FieldHistory.Paths"/>. The first supplies its
    /// source lines, so it must be the first that the details list.</param>
    public Evidence RowOfStep(int stepIndex, IEnumerable<string> details, IReadOnlyList<int> paths)
    {
        // The row keeps the turn's input and DescribesTurn, so unless it names a command, it merges with other rows about that turn.
        var turnWithOnlyThisStep = scene.Turns.OfStep(stepIndex) with { StepIndexes = [stepIndex] };
        var row = RowOf(turnWithOnlyThisStep, changes: []) with
        {
            Details = [.. details],
            FieldPaths = paths,
            Sources = paths.Count > 0 ? _fields.LinesThatChange(stepIndex, paths[0]) : [],
        };
        return ExecutesCommand(_fields.Steps[stepIndex]) ? AsRowOfCommand(row, stepIndex) : row;
    }

    // The step of a delivery that other rows are most likely about, so that they merge: the one that changes the state machine.
    private int MainStepOf(InputTurn delivery) =>
        delivery.StepIndexes.FirstOrDefault(stepIndex => ChangesStateMachine(_fields.Steps[stepIndex]), delivery.StepIndexes[^1]);

    private bool ChangesStateMachine(FieldStep step) => step.Changes.Keys.Any(path => _fields.MainObjectOf(path).IsMachine);

    // Some values change constantly even in a healthy run. So times are never shown. Tasks and channels (IsWait) are shown only if the turn
    // has changed nothing else but Booleans.
    private List<FieldChange> ChangesWorthShowing(InputTurn turn)
    {
        var withoutTimes = FieldChange.ListInTurn(turn, _fields).FindAll(change => !_fields.Paths[change.Path].IsTime);
        bool hasNotableChange = withoutTimes.Exists(change => !change.IsRoutine);
        return hasNotableChange ? withoutTimes.FindAll(change => !_fields.Paths[change.Path].IsWait) : withoutTimes;
    }

    // Picks a source line for a row that has no change to point to. Returns null if no line is known.
    private SourceLine? LineWithoutChange(InputTurn turn)
    {
        // The turn handles a request, so the best line is the one that replies.
        if (turn.Input is { Event: EventKind.Receive } arrival)
            return ReplySentAt(turn.At, arrival)?.Source ?? FirstLineOfSteps(turn);

        // If the input is a reply or a timeout, the last resort is the line that sent the request. Other inputs belong to no call.
        var call = turn.Input is null ? null : _index.CallOf(turn.Input);
        return FirstLineOfSteps(turn) ?? call?.Send.Source;
    }

    private SourceLine? FirstLineOfSteps(InputTurn turn) =>
        turn.StepIndexes.Select(stepIndex => _fields.Steps[stepIndex].Source).FirstOrDefault(line => line is not null);

    // Returns the event in which a request's handler replies, if it does so at the given time.
    private TraceEvent? ReplySentAt(TimeSpan time, TraceEvent arrival)
    {
        // A duplicated request is handled more than once. Each run of the handler is its own activity (a logical thread).
        var eventsOfHandler = _index.CallOf(arrival)?.Events.Where(happened => happened.Activity == arrival.Activity);
        var reply = eventsOfHandler?.FirstOrDefault(happened => happened.Event == EventKind.Reply);
        return reply?.At == time ? reply : null;
    }

    // Whether a step executed a command of the replicated log. step.Applied is the last log index that the node had been given.
    private bool ExecutesCommand(FieldStep step)
    {
        // A command runs only in a method of the lab's interfaces, such as Apply, and only after the node has been given a log entry.
        if (step.Method is null || step.Applied <= 0)
            return false;

        // A later call, such as the submission of a new command, passes that test too. So also require that the step delivered a log entry
        // (a local call, which the trace records as EventKind.Call), or changed a value inside the replicated state machine.
        bool isDelivery = _index.Find(step.Event) is { Event: EventKind.Call };
        return isDelivery || ChangesStateMachine(step);
    }

    // Makes a step's row speak of the command that the step executed, such as: runs Apply("a") at index 4.
    private Evidence AsRowOfCommand(Evidence row, int stepIndex)
    {
        var step = _fields.Steps[stepIndex];
        // A step doesn't end when its method returns. So changes outside the machine may be those of the method that has called it.
        bool isOfCaller = step.DeliveredTo is not null && step.DeliveredTo != step.Method && !ChangesStateMachine(step);
        var rowOfCommand = row with
        {
            Text = isOfCaller ? TurnTriggerText.DescribeDelivery(step) : $"{TurnTriggerText.DescribeMethod(step)} at index {step.Applied}",
            // The trace of a long run may have dropped the step's event.
            Event = _index.Find(step.Event) ?? row.Event,
            // One turn can execute several commands. Each needs its own row, so the row belongs to the step and not to the turn's input.
            StepIndex = stepIndex,
            Input = null,
            // Reports can hide a row whose event comes from our solution of an earlier lab. This row is safe to show: it names only the
            // student's method and fields, and the remark below adds just a node and a time.
            Origin = EvidenceOrigin.TestedLab,
        };
        return DescribeLateRequest(step) is { } remark ? rowOfCommand.WithDetail(remark) : rowOfCommand;
    }

    // A request that was delayed may carry a stale command. Returns a remark if such a request led to the step, and otherwise null.
    private string? DescribeLateRequest(FieldStep step)
    {
        if (RecentArrivalBehind(step) is not { } arrival || _index.CallOf(arrival) is not { } call)
            return null;
        bool isLate = step.At - call.Send.At > LateRequestAge;
        return isLate ? $"just after a request that {scene.Formatter.NameNode(call.Caller)} sent at {FormatTime(call.Send)}" : null;
    }

    // Follows a step's causes back in time, and returns the latest arrival of a request at the step's node, or null if none is recent.
    private TraceEvent? RecentArrivalBehind(FieldStep step)
    {
        // Code that records no event of its own is only placed at a nearby event (IsOfEvent is false), whose causes say nothing about it.
        if (!step.IsOfEvent || _index.Find(step.Event) is not { } eventOfStep)
            return null;
        return _index.CausesOf(eventOfStep).Prepend(eventOfStep)
            .TakeWhile(cause => step.At - cause.At < RecentArrivalAge)
            .FirstOrDefault(cause => cause.Event == EventKind.Receive && cause.Node == step.Node);
    }
}
