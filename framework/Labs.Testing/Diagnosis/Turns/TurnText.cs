using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Builds the row of a failure report for a <see cref="Turn"/>: what made the node's code run, which fields it changed, and the
/// source line that changed them.</summary>
/// <remarks>For example: <c>gets Push(Number=7) from server 1</c>, with the change <c>_highest: 3 -> 7</c>. For the terms <i>step</i> and
/// <i>path</i>, see <see cref="FieldHistory"/>.</remarks>
internal sealed class TurnText(FailureScene scene)
{
    private const int PathsMax = 3;

    // A request is mentioned next to a command if it arrived within this time before the command ran, but was sent earlier than that.
    private static readonly TimeSpan RecentArrivalWindow = TimeSpan.FromMilliseconds(60);

    private readonly RunIndex _index = scene.Index;
    private readonly FieldHistory _fields = scene.Fields;

    /// <summary>Describes a turn with its changes. Changed times are left out. So are changed tasks and channels, if the turn has a more
    /// informative change.</summary>
    public Evidence Of(Turn turn)
    {
        var changes = FieldChange.In(turn, _fields).FindAll(change => !_fields.Paths[change.Path].IsTime);
        if (changes.Exists(change => !change.IsFlag))
            changes.RemoveAll(change => _fields.Paths[change.Path].IsWait);
        return Of(turn, changes);
    }

    /// <summary>Describes a turn with only the given changes. The first change supplies the row's source line.</summary>
    public Evidence Of(Turn turn, IReadOnlyList<FieldChange> changes) => new(new OccasionText(scene).Of(turn), turn.Event)
    {
        At = turn.At,
        Node = turn.Node,
        Changes = changes,
        Paths = [.. changes.Take(PathsMax).Select(change => change.Path)],
        Source = changes is [var first, ..] ? first.Line : FallbackLineOf(turn),
        // These two default to the callers of the event's line, which need not be the line chosen above.
        Caller = null,
        Outer = null,
        IsOfTurn = true,
        Input = turn.Input,
    };

    /// <summary>Adds the turn's changes and their source line to a row of a <see cref="WaitChain"/>, if the row asks for that by setting
    /// <see cref="Evidence.IsOfTurn"/>. The chain can't do this itself, because it sees only events and no fields.</summary>
    public Evidence WithChanges(Evidence clue)
    {
        if (!clue.IsOfTurn)
            return clue;
        var turn = Of(scene.Turns.Of(clue.Event));
        if (turn.Changes.Count == 0)
            return clue with { IsOfTurn = false };
        return clue with { Changes = turn.Changes, Paths = turn.Paths, Source = turn.Source };
    }

    /// <summary>Describes a single step of a turn. If the step executed a command of the replicated log, the row names that command, which
    /// says more than the message that happened to start the turn.</summary>
    /// <param name="details">Lines to show in place of the step's changes.</param>
    /// <param name="paths">The values that the row is about. They determine its source line.</param>
    public Evidence OfStep(int stepIndex, IEnumerable<string> details, IReadOnlyList<int> paths)
    {
        var step = _fields.Steps[stepIndex];
        var turn = scene.Turns.At(stepIndex) with { StepIndexes = [stepIndex] };
        var row = Of(turn, changes: []) with { Details = [.. details], Paths = paths, Source = _fields.LineThatSets(stepIndex, paths) };
        if (!IsCommand(step))
            return row;

        return row with
        {
            Text = $"{OccasionText.OfMethod(step)} at index {step.Applied}",
            Event = _index.Find(step.Event) ?? row.Event,
            Details = [.. row.Details, .. LateRequestBefore(step)],
            Input = null,
            StepIndex = stepIndex,
            Origin = EvidenceOrigin.TestedLab,
        };
    }

    // Whether a step executed the command at log index step.Applied. Applied is set on all later steps too, including unrelated calls such
    // as the submission of a new command. So the step must also be the command's delivery, or change the state machine.
    private bool IsCommand(FieldStep step)
    {
        bool isDelivery = _index.Find(step.Event)?.Event == EventKind.Call;
        bool changesMachine = step.Changes.Keys.Any(path => _fields.MainObjectOf(path).IsMachine);
        return step is { Method: not null, Applied: > 0 } && (isDelivery || changesMachine);
    }

    // Picks a source line for a turn that has no change to point to. A request handler gets the line of its reply, if it created the reply
    // in this turn, and otherwise a line from its steps. Any other turn gets a line from its steps, or else the line that sent the request
    // whose reply or timeout it handles.
    private SourceLine? FallbackLineOf(Turn turn)
    {
        var call = turn.Input is null ? null : _index.CallOf(turn.Input);
        var lineOfSteps = turn.StepIndexes.Select(stepIndex => _fields.Steps[stepIndex].Source).OfType<SourceLine>().FirstOrDefault();
        if (turn.Input is not { Event: EventKind.Receive } arrival)
            return lineOfSteps ?? call?.Send.Source;
        var reply = call?.Events.FirstOrDefault(happened => happened.Event == EventKind.Reply && happened.Activity == arrival.Activity);
        return reply?.At == turn.At && reply.Variant != EventVariant.MadeEarlier ? reply.Source : lineOfSteps;
    }

    // Yields a remark if a long-delayed request led to this command just before it ran, because the command may then be a stale one.
    private IEnumerable<string> LateRequestBefore(FieldStep step)
    {
        if (!step.IsOfEvent || _index.Find(step.Event) is not { } happened)
            yield break;
        var recent = _index.CausesOf(happened).Prepend(happened).TakeWhile(cause => step.At - cause.At < RecentArrivalWindow);
        var arrival = recent.FirstOrDefault(cause => cause.Event == EventKind.Receive && cause.Node == step.Node);
        if (arrival is not null && _index.CallOf(arrival) is { } call && step.At - call.Send.At > RecentArrivalWindow)
            yield return $"just after a request that {scene.Words.Name(call.Caller)} sent at {When(call.Send)}";
    }
}
