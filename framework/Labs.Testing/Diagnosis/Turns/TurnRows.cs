using Labs.Simulation;
using static Labs.Testing.PhraseFormatter;

namespace Labs.Testing;

/// <summary>Builds a row of a failure report (an <see cref="Evidence"/>) that tells a student what made a node's code run, which fields it
/// changed, and which source line changed them.</summary>
/// <remarks>
/// <para>For example, a row says <c>gets Push(Number=7) from server 1</c>, and lists the change <c>_highest: 3 -> 7</c> below that.</para>
/// <para>A row describes either a whole turn or one step. A <i>turn</i> is all that a node's code does at one instant because of one input,
/// such as a message. It consists of <i>steps</i>, each an uninterrupted stretch of code that changes fields. A <i>path</i> is a number
/// that identifies one value in those fields, such as <c>_table["k"].Version</c>. Steps and paths are indexes into the lists of
/// <see cref="FieldHistory"/>.</para>
/// <para>Some properties of a row are never printed, but later stages rely on them. <see cref="RowMerge"/> joins the rows that have the
/// same <see cref="Evidence.StepIndex"/> or, without one, the same node, time and <see cref="Evidence.Input"/>. It uses
/// <see cref="Evidence.FieldPaths"/> to avoid describing a value twice.</para>
/// </remarks>
internal sealed class TurnRows(FailureScene scene)
{
    // A turn can change very many values, but its row's FieldPaths has only the first few, which are the most informative.
    private const int PathsMax = 3;

    // A command's row gets a remark about a late request if the request arrived less than RecentArrivalAge before the command ran, but was
    // sent more than LateRequestAge before it ran. Both are rules of thumb, and affect nothing else.
    private static readonly TimeSpan RecentArrivalAge = TimeSpan.FromMilliseconds(60);
    private static readonly TimeSpan LateRequestAge = TimeSpan.FromMilliseconds(60);

    private readonly RunIndex _trace = scene.Index;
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
            Input = turn.Input,
            DescribesTurn = true,
            Changes = changes,
            FieldPaths = [.. changes.Take(PathsMax).Select(change => change.Path)],
            Source = changes.Count > 0 ? changes[0].Line : LineWithoutChange(turn),
            // By default, a row also shows two lines from the call stack of its event. They would mislead here, because they need not be
            // callers of the line in Source.
            Caller = null,
            OuterCaller = null,
        };
    }

    /// <summary>Adds a turn's changes and their source line to a row that has <see cref="Evidence.DescribesTurn"/> set.</summary>
    /// <remarks><see cref="WaitChain"/>, which explains why a run made no progress, builds its rows (<i>clues</i>) from events alone.
    /// It sets that flag to ask for the changes. If the turn has no changes to show, the flag is cleared.</remarks>
    public Evidence WithChanges(Evidence clue)
    {
        if (!clue.DescribesTurn)
            return clue;
        var rowOfTurn = RowOf(scene.Turns.OfEvent(clue.Event));
        if (rowOfTurn.Changes.Count == 0)
            return clue with { DescribesTurn = false };
        return clue with { Changes = rowOfTurn.Changes, FieldPaths = rowOfTurn.FieldPaths, Source = rowOfTurn.Source };
    }

    /// <summary>Describes a single step, usually with the text of the step's turn.</summary>
    /// <remarks>In labs that build on a replicated log, such as Raft's, a node executes the log's entries as <i>commands</i>. If the step
    /// executed one, the row names that command, which says more than the message that happened to start the turn.</remarks>
    /// <param name="details">Lines to show in place of the step's changes.</param>
    /// <param name="paths">The values that the row is about. They determine its source line.</param>
    public Evidence RowOfStep(int stepIndex, IEnumerable<string> details, IReadOnlyList<int> paths)
    {
        var turnWithOnlyThisStep = scene.Turns.OfStep(stepIndex) with { StepIndexes = [stepIndex] };
        var row = RowOf(turnWithOnlyThisStep, changes: []) with
        {
            Details = [.. details],
            FieldPaths = paths,
            Source = _fields.LineThatSets(stepIndex, paths),
        };
        return ExecutesCommand(_fields.Steps[stepIndex]) ? AsRowOfCommand(row, stepIndex) : row;
    }

    // Times, and things that code waits on (IsWait: tasks and channels), change constantly even in a healthy run. So times are never shown,
    // and waits only if all of the turn's changes are routine. A routine change is that of a time, a wait or a Boolean.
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
            return ReplyCreatedAt(turn.At, arrival) is { } reply ? reply.Source : FirstLineOfSteps(turn);

        // If the input is a reply or a timeout, the last resort is the line that sent the request. Other inputs belong to no call.
        var call = turn.Input is null ? null : _trace.CallOf(turn.Input);
        return FirstLineOfSteps(turn) ?? call?.Send.Source;
    }

    private SourceLine? FirstLineOfSteps(InputTurn turn) =>
        turn.StepIndexes.Select(stepIndex => _fields.Steps[stepIndex].Source).FirstOrDefault(line => line is not null);

    // Returns the event in which a request's handler replies, if the handler both created and sent the reply at the given time.
    private TraceEvent? ReplyCreatedAt(TimeSpan time, TraceEvent arrival)
    {
        // A duplicated request is handled more than once. Each run of the handler is its own activity (a logical thread).
        var eventsOfHandler = _trace.CallOf(arrival)?.Events.Where(happened => happened.Activity == arrival.Activity);
        var reply = eventsOfHandler?.FirstOrDefault(happened => happened.Event == EventKind.Reply);
        if (reply is null || reply.At != time)
            return null;
        // MadeEarlier means that the node sent a reply object that it had kept, as in a cache. The event's source line created that
        // object, and didn't run now.
        return reply.Variant == EventVariant.MadeEarlier ? null : reply;
    }

    // Whether a step executed the command at the log index step.Applied.
    private bool ExecutesCommand(FieldStep step)
    {
        // Method is the method of the lab's interfaces with which the step began, and a command always runs in such a method. Applied is
        // the last log index that the node has been given, or 0 if there is none.
        if (step.Method is null || step.Applied <= 0)
            return false;

        // That is not enough, because Applied keeps its value in later calls, such as the submission of a new command. So one of two
        // further signs is required:
        // - The step's event is a Call, which is how the trace records the delivery of a log entry.
        // - The step changes the replicated state machine. MainObjectOf returns the node's top-level object that contains a path.
        bool isDelivery = _trace.Find(step.Event) is { Event: EventKind.Call };
        bool changesStateMachine = step.Changes.Keys.Any(path => _fields.MainObjectOf(path).IsMachine);
        return isDelivery || changesStateMachine;
    }

    // Makes a step's row speak of the command that the step executed, such as: runs Apply("a") at index 4.
    private Evidence AsRowOfCommand(Evidence row, int stepIndex)
    {
        var step = _fields.Steps[stepIndex];
        var rowOfCommand = row with
        {
            Text = $"{TurnTriggerText.DescribeMethod(step)} at index {step.Applied}",
            // The trace of a long run may have dropped the step's event.
            Event = _trace.Find(step.Event) ?? row.Event,
            // One turn can execute several commands. Each needs its own row, so the row belongs to the step and not to the turn's input.
            StepIndex = stepIndex,
            Input = null,
            // Reports can hide rows that would reveal our solution of an earlier lab. This text names only the student's method, so it may
            // be shown even if our solution made the call.
            Origin = EvidenceOrigin.TestedLab,
        };
        return DescribeLateRequest(step) is { } remark ? rowOfCommand.WithDetail(remark) : rowOfCommand;
    }

    // A request that was delayed may carry a stale command. Returns a remark if such a request led to the step, and otherwise null.
    private string? DescribeLateRequest(FieldStep step)
    {
        if (RecentArrivalBehind(step) is not { } arrival || _trace.CallOf(arrival) is not { } call)
            return null;
        bool isLate = step.At - call.Send.At > LateRequestAge;
        return isLate ? $"just after a request that {scene.Formatter.NameNode(call.Caller)} sent at {FormatTime(call.Send)}" : null;
    }

    // Follows a step's causes back in time, and returns the latest arrival of a request at the step's node, or null if none is recent.
    private TraceEvent? RecentArrivalBehind(FieldStep step)
    {
        // Code that records no event of its own is only placed at a nearby event (IsOfEvent is false), whose causes say nothing about it.
        if (!step.IsOfEvent || _trace.Find(step.Event) is not { } eventOfStep)
            return null;
        return _trace.CausesOf(eventOfStep).Prepend(eventOfStep)
            .TakeWhile(cause => step.At - cause.At < RecentArrivalAge)
            .FirstOrDefault(cause => cause.Event == EventKind.Receive && cause.Node == step.Node);
    }
}
