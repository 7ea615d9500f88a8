using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Makes the row of a turn or of one of its steps: what made the code run, what it changed, and the line that did so.</summary>
/// <remarks>For example: <c>gets Push(Number=7) from server 1</c>, with the change <c>_highest: 3 -> 7</c>.</remarks>
internal sealed class TurnText(FailureScene scene)
{
    private const int PathsMax = 3;

    // A request is "just before" a command if it has arrived within this time, and late if it was sent before that.
    private static readonly TimeSpan JustBefore = TimeSpan.FromMilliseconds(60);

    private readonly RunIndex _index = scene.Index;
    private readonly FieldHistory _fields = scene.Fields;

    /// <summary>Describes a turn with its changes. Times are left out, and so are tasks if the turn has a more telling change.</summary>
    public Evidence Of(Turn turn)
    {
        var changes = FieldChange.In(turn, _fields).FindAll(change => !_fields.Paths[change.Path].IsTime);
        if (changes.Exists(change => !change.IsFlag))
            changes.RemoveAll(change => _fields.Paths[change.Path].IsWait);
        return Of(turn, changes);
    }

    public Evidence Of(Turn turn, IReadOnlyList<FieldChange> changes) => new(new OccasionText(scene).Of(turn), turn.Event)
    {
        At = turn.At,
        Node = turn.Node,
        Changes = changes,
        Paths = [.. changes.Take(PathsMax).Select(change => change.Path)],
        Source = changes is [var first, ..] ? first.Line : AnyLineOf(turn),
        Caller = null,
        Outer = null,
        IsOfTurn = true,
        Input = turn.Input,
    };

    /// <summary>Adds its changes and their line to a clue of a chain of waits, if the clue stands for a whole turn.</summary>
    public Evidence WithChanges(Evidence clue)
    {
        if (!clue.IsOfTurn)
            return clue;
        var turn = Of(scene.Turns.Of(clue.Event));
        if (turn.Changes.Count == 0)
            return clue with { IsOfTurn = false };
        return clue with { Changes = turn.Changes, Paths = turn.Paths, Source = turn.Source };
    }

    /// <summary>Describes one step of a turn. If the step has executed a command, that says more than the turn's message.</summary>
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

    // Any other call of a contract, such as the submission of a command, has nothing to do with the index that the node has reached.
    private bool IsCommand(FieldStep step)
    {
        bool isDelivery = _index.Find(step.Event)?.Event == EventKind.Call;
        bool changesMachine = step.Changes.Keys.Any(path => _fields.MainObjectOf(path).IsMachine);
        return step is { Method: not null, Applied: > 0 } && (isDelivery || changesMachine);
    }

    // A handler gets the line of its reply, if it has made that now. Any other turn gets a line of its steps, or else that of the call
    // whose reply or timeout it handles.
    private SourceLine? AnyLineOf(Turn turn)
    {
        var call = turn.Input is null ? null : _index.CallOf(turn.Input);
        var lineOfSteps = turn.StepIndexes.Select(stepIndex => _fields.Steps[stepIndex].Source).OfType<SourceLine>().FirstOrDefault();
        if (turn.Input is not { Event: EventKind.Receive } arrival)
            return lineOfSteps ?? call?.Send.Source;
        var reply = call?.Events.FirstOrDefault(happened => happened.Event == EventKind.Reply && happened.Activity == arrival.Activity);
        return reply?.At == turn.At && reply.Variant != EventVariant.MadeEarlier ? reply.Source : lineOfSteps;
    }

    private IEnumerable<string> LateRequestBefore(FieldStep step)
    {
        if (!step.IsOfEvent || _index.Find(step.Event) is not { } happened)
            yield break;
        var recent = _index.CausesOf(happened).Prepend(happened).TakeWhile(cause => step.At - cause.At < JustBefore);
        var arrival = recent.FirstOrDefault(cause => cause.Event == EventKind.Receive && cause.Node == step.Node);
        if (arrival is not null && _index.CallOf(arrival) is { } late && step.At - late.Send.At > JustBefore)
            yield return $"just after a request that {scene.Words.Name(late.Caller)} sent at {When(late.Send)}";
    }
}
