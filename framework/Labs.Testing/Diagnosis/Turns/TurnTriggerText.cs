using Labs.Simulation;
using static Labs.Testing.PhraseFormatter;

namespace Labs.Testing;

/// <summary>Puts into words what made a node's code run, such as <c>restarts</c> or <c>gets no reply to Push from server 1</c>, for a row
/// of a failure report.</summary>
/// <remarks>
/// <para>Each row describes a <i>turn</i>: all that a node's code does at one instant because of one event, its <i>input</i>. Usually the
/// input is a message. Many bugs involve stale or duplicate messages, so the text has three optional parts, added in this order:</para>
/// <code>
/// in term 3,                           EpochPrefix: the receiver's term, view or ballot (its "epoch")
/// gets Push(Number=7) from server 1
/// again                                Again: the request is a repeat
/// , late: it was sent 200 ms earlier   AgeSuffix
/// </code>
/// <para>A turn has no input if a timer started it, or if the trace doesn't show the input. The text is then inferred from the recorded
/// changes of fields, or else from the node's other events at that instant.</para>
/// <para>A phrase may claim only what the trace proves; when in doubt, say just "runs". <c>TimelineTruthTests</c> checks this by parsing
/// some phrases with <c>RowClaims</c>, so look there before you reword one.</para>
/// </remarks>
internal sealed class TurnTriggerText(FailureScene scene)
{
    // The trace marks a message as Delayed if it took long, but also if a later message overtook it. Below this age, a Delayed message is
    // called "out of order" instead of "late".
    private static readonly TimeSpan NoticeableAge = TimeSpan.FromMilliseconds(5);

    private readonly RunIndex _index = scene.Index;

    public string Describe(InputTurn turn) => turn.Input switch
    {
        _ when turn.Delivery is { } step => DescribeDelivery(step),
        null => DescribeWithoutInput(turn),
        { Event: EventKind.Start, Variant: EventVariant.None } => "starts",
        { Event: EventKind.Start, Variant: EventVariant.WithEmptyDisk } => "restarts with an empty disk",
        { Event: EventKind.Start } => "restarts",
        // Enter is a direct call of one of the node's methods, by the suite or by another lab's code.
        { Event: EventKind.Enter } call => $"runs {FormatMessage(call)}",
        { Event: EventKind.Timeout } call => $"gets no reply to {call.Type} from {scene.Formatter.NameNode(call.Peer!)}",
        // The remaining inputs are the arrival of a request (Receive) or of a reply (Answer).
        var message =>
            $"{EpochPrefix(message)}gets {FormatMessage(message)} from {scene.Formatter.NameNode(message.Peer!)}{Again(turn)}{AgeSuffix(message)}",
    };

    /// <summary>Names the method of the lab's interfaces with which a step began, such as <c>runs Apply("a")</c>.</summary>
    /// <param name="step">The recorded field changes of one uninterrupted stretch of a node's code.</param>
    public static string DescribeMethod(FieldStep step) => $"runs {ShortText.Of($"{step.Method}({step.Arguments ?? "..."})")}";

    /// <summary>Names the call in which the suite passes an entry or a snapshot to a step's code, such as <c>runs Apply(...) at index
    /// 4</c>.</summary>
    public static string DescribeDelivery(FieldStep step) => $"runs {step.DeliveredTo}(...) at index {step.Applied}";

    // Describes a turn for which the trace shows no input. Its changes of fields are recorded apart from the trace, in steps (uninterrupted
    // stretches of code), and a step may tell how it began.
    private string DescribeWithoutInput(InputTurn turn)
    {
        var steps = turn.StepIndexes.Select(stepIndex => scene.Fields.Steps[stepIndex]).ToList();
        // When the test suite stands in for a lower layer such as Raft, it delivers commands by direct calls, without any message. Applied
        // is the log index that it delivered last, or 0 if there is none.
        if (steps.FindAll(step => step.DeliveredTo is not null) is [var first, .., var last] && first.Applied != last.Applied)
            return $"is given the log from index {first.Applied} to {last.Applied}";
        if (steps.FindLast(step => step is { Method: not null, Applied: > 0 }) is { } command)
            return DescribeMethod(command);
        // The trace of a long run may have dropped the restart's event, but the step still shows it. Incarnation counts the node's starts.
        if (steps.Exists(step => step is { IsStart: true, Incarnation: > 1 }))
            return "restarts";
        // If events were dropped, the lack of an input proves nothing.
        return scene.Formatter.TraceHasGaps ? "runs" : GuessFromOtherInputs(turn);
    }

    // Anything that reached the node at the same instant may have woken its code indirectly, for example through a queue. So be specific
    // only if nothing arrived, or if the only arrival is a start or an earlier method call.
    private string GuessFromOtherInputs(InputTurn turn)
    {
        var atInstant = _index.Events.Where(other => other.At == turn.At && other.Node == turn.Node);
        // The role Input marks the events that make a node's code run, such as arrivals and starts. An Enter has to be added separately.
        return atInstant.Where(other => other.HasRole(EventRoles.Input) || other.Event == EventKind.Enter).ToList() switch
        {
            [] => "continues after a wait",
            [{ Event: EventKind.Start }] => "runs just after its start",
            // Without an input, turn.Event is the event that stands for the turn in reports. IDs give the order of events.
            [{ Event: EventKind.Enter } call] when call.Id < turn.Event.Id => $"runs just after the call {FormatMessage(call)}",
            _ => "runs",
        };
    }

    // Returns a prefix such as "as leader in term 3, ", or "". A message can be judged only against the epoch that its receiver had just
    // before it arrived.
    private string EpochPrefix(TraceEvent message)
    {
        // ConditionAt returns a node's role and epoch just after the event with the given ID.
        var before = _index.ConditionAt(message.Node, message.Id - 1);
        if (EpochIn(before) is not { Text.Length: > 0 } epoch)
            return "";
        string role = before!.Role == StateRole.Leads ? $"as {before.RoleName} " : "";
        return $"{role}in {epoch.Name} {epoch.Text}, ";
    }

    // Returns a node's epoch, or null if the recorded epoch would mislead. An outdated epoch is left over from before a restart with an
    // empty disk. A node without a role, such as "leader" or "backup", has no single epoch that the suite can rely on: it either takes part
    // in many rounds at once, or creates new views itself, which the suite sees only later.
    private static StateValue? EpochIn(NodeCondition? condition) =>
        condition is { IsOutdated: false, RoleName: not null } ? condition.Epoch : null;

    // Returns " again" if the request is a duplicate made by the network, or a resend of the caller's previous request. A resend counts
    // only if it changes the receiver's state, so that ordinary heartbeats aren't marked.
    private string Again(InputTurn turn)
    {
        if (turn.Input is not { Event: EventKind.Receive } arrival || _index.CallOf(arrival) is not { } call)
            return "";
        // call.Receive is the request's first arrival, so a later arrival is a duplicate. It can't be null, because this arrival is among
        // the call's events.
        if (call.Receive!.Id < arrival.Id)
            return " again";
        var previous = _index.Calls
            .Where(other => other.Caller == call.Caller && other.Target == call.Target && other.Receive?.Id < arrival.Id)
            .MaxBy(other => other.Receive!.Id);
        // Content is a hash of the message. HasNotableChanges ignores Booleans, times and tasks, which change all the time.
        return previous?.Send.Content == call.Send.Content && scene.Turns.HasNotableChanges(turn) ? " again" : "";
    }

    // Returns a suffix with the message's age if it is a reply to a request from another epoch, or if it is delayed. Otherwise returns "".
    // Even for a reply, the age counts from when the request was sent.
    private string AgeSuffix(TraceEvent message)
    {
        if (_index.CallOf(message) is not { } call)
            return "";
        var age = message.At - call.Send.At;
        var epochOfRequest = EpochIn(_index.ConditionAfter(call.Send));
        bool isFromOtherEpoch = epochOfRequest is not null && epochOfRequest != _index.ConditionAt(message.Node, message.Id - 1)?.Epoch;
        if (message.Event == EventKind.Answer && isFromOtherEpoch)
            return $", for a request sent {FormatDuration(age)} earlier, in {epochOfRequest!.Name} {epochOfRequest.Text}";
        if (message.Variant != EventVariant.Delayed)
            return "";
        if (age < NoticeableAge)
            return ", out of order";
        // A late request gets "late: it was sent 200 ms earlier", and a late reply gets "for a request sent 200 ms earlier".
        string wording = message.Event == EventKind.Receive ? "late: it was" : "for a request";
        return $", {wording} sent {FormatDuration(age)} earlier";
    }
}
