using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Says what made a turn's code run, such as <c>restarts</c>, or <c>gets no reply to Push from server 1</c>.</summary>
/// <remarks>The text for a message has three optional parts: the receiver's term, whether it is a repetition, and its age. For example:
/// <c>in term 3, gets Push(Number=7) from server 1 again, late: it was sent 200 ms earlier</c>.</remarks>
internal sealed class OccasionText(FailureScene scene)
{
    // A message that takes less time is late only because a later one has overtaken it.
    private static readonly TimeSpan NoticeableAge = TimeSpan.FromMilliseconds(5);

    private readonly RunIndex _index = scene.Index;

    public string Of(Turn turn) => turn.Input switch
    {
        null => WithoutInput(turn),
        { Event: EventKind.Start, Variant: EventVariant.None } => "starts",
        { Event: EventKind.Start, Variant: EventVariant.WithEmptyDisk } => "restarts with an empty disk",
        { Event: EventKind.Start } => "restarts",
        { Event: EventKind.Enter } call => $"runs {Message(call)}",
        { Event: EventKind.Timeout } call => $"gets no reply to {call.Type} from {scene.Words.Name(call.Peer!)}",
        var message => $"{InEpoch(message)}gets {Message(message)} from {scene.Words.Name(message.Peer!)}{Again(turn)}{Age(message)}",
    };

    /// <summary>Names the contract's method with which a step began, such as <c>runs Apply("a")</c>.</summary>
    public static string OfMethod(FieldStep step) => $"runs {ShortText.Of($"{step.Method}({step.Arguments ?? "..."})")}";

    private string WithoutInput(Turn turn)
    {
        var steps = turn.StepIndexes.Select(stepIndex => scene.Fields.Steps[stepIndex]).ToList();
        // The suite's model of a lower lab passes commands on without any message.
        if (steps.FindLast(step => step is { Method: not null, Applied: > 0 }) is { } command)
            return OfMethod(command);
        // The trace may have dropped the event that began the turn.
        if (steps.Exists(step => step is { IsStart: true, Incarnation: > 1 }))
            return "restarts";
        return scene.Words.HasGaps ? "runs" : AfterOtherInputs(turn);
    }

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
    private string InEpoch(TraceEvent message)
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

    // A request comes again as the network's duplicate, or as a resend. A resend counts only if it changes something, unlike a heartbeat.
    private string Again(Turn turn)
    {
        if (turn.Input is not { Event: EventKind.Receive } arrival || _index.CallOf(arrival) is not { } call)
            return "";
        if (call.Receive!.Id < arrival.Id)
            return " again";
        var previous = _index.Calls
            .Where(other => other.Caller == call.Caller && other.Target == call.Target && other.Receive?.Id < arrival.Id)
            .MaxBy(other => other.Receive!.Id);
        return previous?.Send.Content == call.Send.Content && scene.Turns.HasChanges(turn) ? " again" : "";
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
        if (age < NoticeableAge)
            return ", out of order";
        string what = message.Event == EventKind.Receive ? "late: it was" : "for a request";
        return $", {what} sent {Span(age)} earlier";
    }
}
