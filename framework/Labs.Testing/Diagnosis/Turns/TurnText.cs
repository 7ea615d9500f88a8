using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Describes a turn as evidence: what made the code run, how old that message was, and what the code changed.</summary>
internal sealed class TurnText(FailureScene scene)
{
    private static readonly TimeSpan JustBefore = TimeSpan.FromMilliseconds(60);
    private static readonly TimeSpan Fast = TimeSpan.FromMilliseconds(5);

    private readonly RunIndex _index = scene.Index;
    private readonly FieldHistory _fields = scene.Fields;

    /// <summary>Describes a turn with its changes. Times are left out, and so are tasks if more than tasks and Booleans has
    /// changed.</summary>
    public Evidence Of(Turn turn)
    {
        var changes = FieldChange.In(turn, _fields).FindAll(change => !_fields.Paths[change.Path].IsTime);
        if (changes.Exists(change => !change.IsFlag))
            changes.RemoveAll(change => _fields.Paths[change.Path].IsWait);
        return Of(turn, changes);
    }

    /// <summary>Describes a turn with some of its changes.</summary>
    public Evidence Of(Turn turn, IReadOnlyList<FieldChange> changes) => new(Occasion(turn), turn.Event)
    {
        At = turn.At,
        Node = turn.Node,
        Changes = changes,
        Paths = [.. changes.Take(3).Select(change => change.Path)],
        Source = changes is [var first, ..] ? first.Line : LineOf(turn),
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
        var turn = Of(scene.Turns.At(stepIndex) with { StepIndexes = [stepIndex] }, []) with { Details = [.. details], Paths = paths };
        turn = turn with { Source = _fields.LineThatSets(stepIndex, paths) };
        if (!IsCommand(step))
            return turn;

        var happened = _index.Find(step.Event) ?? turn.Event;
        return turn with
        {
            Text = $"{Runs(step)} at index {step.Applied}",
            Event = happened,
            Details = [.. turn.Details, .. LateRequestBefore(step)],
            Input = null,
            StepIndex = stepIndex,
            Origin = EvidenceOrigin.TestedLab,
        };
    }

    /// <summary>Whether a turn has changed more than flags and times.</summary>
    public bool HasChanges(Turn turn) => FieldChange.In(turn, _fields).Exists(change => !change.IsFlag);

    // Any other call of a contract, such as the submission of a command, has nothing to do with the index that the node has reached.
    private bool IsCommand(FieldStep step)
    {
        bool isDelivery = _index.Find(step.Event)?.Event == EventKind.Call;
        bool changesMachine = step.Changes.Keys.Any(path => _fields.MainObjectOf(path).IsMachine);
        return step is { Method: not null, Applied: > 0 } && (isDelivery || changesMachine);
    }

    private string Occasion(Turn turn) => turn.Input switch
    {
        null when CallIn(turn) is { } step => Runs(step),
        // The trace may have dropped the event that began the turn.
        null when turn.StepIndexes.Any(stepIndex => _fields.Steps[stepIndex] is { IsStart: true, Incarnation: > 1 }) => "restarts",
        null when scene.Words.HasGaps => "runs",
        null => AfterOtherInputs(turn),
        { Event: EventKind.Start, Variant: EventVariant.None } => "starts",
        { Event: EventKind.Start, Variant: EventVariant.WithEmptyDisk } => "restarts with an empty disk",
        { Event: EventKind.Start } => "restarts",
        { Event: EventKind.Enter } call => $"runs {Message(call)}",
        { Event: EventKind.Timeout } call => $"gets no reply to {call.Type} from {scene.Words.Name(call.Peer!)}",
        var message => $"{Standing(message)}gets {Message(message)} from {scene.Words.Name(message.Peer!)}{Again(turn)}{Age(message)}",
    };

    private static string Runs(FieldStep step) => $"runs {ShortText.Of($"{step.Method}({step.Arguments ?? "..."})")}";

    // The suite's model of a lower lab passes commands on without any message.
    private FieldStep? CallIn(Turn turn) =>
        turn.StepIndexes.Select(stepIndex => _fields.Steps[stepIndex]).LastOrDefault(step => step is { Method: not null, Applied: > 0 });

    // Anything that has reached the node at that instant may have made its code run, for example through a queue.
    private string AfterOtherInputs(Turn turn)
    {
        var atInstant = _index.Events.Where(other => other.At == turn.At && other.Node == turn.Node);
        return atInstant.Where(other => other.Is(EventRoles.Input) || other.Event == EventKind.Enter).ToList() switch
        {
            [] => "continues after a wait",
            [{ Event: EventKind.Start }] => "runs just after its start",
            [{ Event: EventKind.Enter } call] when call.Id < turn.Event.Id => $"runs just after the call {Message(call)}",
            _ => "runs",
        };
    }

    // A message means something only together with the term or view of its receiver.
    private string Standing(TraceEvent message)
    {
        var before = _index.ConditionAt(message.Node, message.Id - 1);
        if (EpochIn(before) is not { Text.Length: > 0 } epoch)
            return "";
        string role = before!.Role == StateRole.Leads ? $"as {before.RoleName} " : "";
        return $"{role}in {epoch.Name} {epoch.Text}, ";
    }

    // A node without a role takes part in many rounds at once, or makes new views itself, which the suite sees only later.
    private static StateValue? EpochIn(NodeCondition? condition) =>
        condition is { IsOutdated: false, RoleName: not null } ? condition.Epoch : null;

    // An equal request that changes nothing, such as a heartbeat, is not worth a mention.
    private string Again(Turn turn)
    {
        if (turn.Input is not { Event: EventKind.Receive } arrival || _index.CallOf(arrival) is not { } call)
            return "";
        if (call.Receive!.Id < arrival.Id)
            return " again";
        var previous = _index.Calls
            .Where(other => other.Caller == call.Caller && other.Target == call.Target && other.Receive?.Id < arrival.Id)
            .MaxBy(other => other.Receive!.Id);
        return previous?.Send.Content == call.Send.Content && HasChanges(turn) ? " again" : "";
    }

    private string Age(TraceEvent message)
    {
        if (_index.CallOf(message) is not { } call)
            return "";
        var age = message.At - call.Send.At;
        var epochOfRequest = EpochIn(_index.ConditionAfter(call.Send));
        bool isFromOtherEpoch = epochOfRequest is not null && epochOfRequest != _index.ConditionAt(message.Node, message.Id - 1)?.Epoch;
        if (message.Event == EventKind.Answer && isFromOtherEpoch)
            return $", for a request sent {Span(age)} earlier, in {epochOfRequest!.Name} {epochOfRequest.Text}";
        if (message.Variant != EventVariant.Delayed)
            return "";
        // So fast a message is late only because a later one has overtaken it.
        if (age < Fast)
            return ", out of order";
        string what = message.Event == EventKind.Receive ? "late: it was" : "for a request";
        return $", {what} sent {Span(age)} earlier";
    }

    private SourceLine? LineOf(Turn turn)
    {
        var call = turn.Input is null ? null : _index.CallOf(turn.Input);
        var lines = turn.StepIndexes.Select(stepIndex => _fields.Steps[stepIndex].Source).OfType<SourceLine>();
        if (turn.Input?.Event != EventKind.Receive)
            return lines.FirstOrDefault() ?? call?.Send.Source;
        var reply = call?.Events.FirstOrDefault(step => step.Event == EventKind.Reply && step.Activity == turn.Input.Activity);
        return reply?.At == turn.At && reply.Variant != EventVariant.MadeEarlier ? reply.Source : lines.FirstOrDefault();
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
