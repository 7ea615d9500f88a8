using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Explains a server that failed to react to a value in time, by showing whether the value ever reached the server, and which of
/// its fields hold the value.</summary>
/// <remarks>
/// <para>A <i>demand</i> is what a liveness property requires of a server after a protocol event, such as "deliver 7" after a broadcast of
/// 7. If the demand is not met, the student needs to know whether the sender or the receiver is at fault. So one row shows the value's
/// first arrival, or else says, for example, <c>no message with 7 has reached server 1; server 0 sent it 17 times, last at 28.509
/// s</c>.</para>
/// <para>The value is recognized only by its text, and a long trace drops events and truncates messages. So a row may claim that the value
/// never arrived only if the trace proves that. <c>IsIn</c> says that a message visibly has the value, and <c>MayBeIn</c> that this can't
/// be ruled out.</para>
/// </remarks>
/// <param name="lagging">The address of the server that has not met the demand.</param>
internal sealed class DeliveryFinder(FailureScene scene, DemandedValue value, string lagging)
{
    private const int HoldersMax = 2;
    private const int HolderTextLength = 100;

    // The requests (Receive) and replies (Answer) that have reached the lagging server.
    private IEnumerable<TraceEvent> Arrivals =>
        scene.Index.Events.Where(arrival => arrival.Node == lagging && arrival.Event is EventKind.Receive or EventKind.Answer);

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        // DemandEvent created the unmet demand. A protocol event has the variant Declared, and stores its value in Type. In a run that
        // timed out, the first of scene.Nodes is the node that is late.
        if (scene is not { DemandEvent: { Variant: EventVariant.Declared, Type: { } text }, Nodes: [var lagging, ..] })
            return [];
        // Give up if the value can't be recognized reliably in the student's messages.
        if (DemandedValue.Of(text, scene.Index) is not { } value)
            return [];
        var finder = new DeliveryFinder(scene, value, lagging);
        Evidence?[] rows = [finder.FirstArrival() ?? finder.WhyNotArrived(), finder.HoldersRow()];
        return rows.OfType<Evidence>();
    }

    // Describes the turn (all code that ran at once because of one input) in which the server handled the first message that carried the
    // value; null if there is no such message.
    private Evidence? FirstArrival() => Arrivals.FirstOrDefault(value.IsIn) is { } first
        ? new TurnRows(scene).RowOf(scene.Turns.OfEvent(first)) with { Kind = FactKind.Delivery }
        : null;

    // Returns null unless the trace proves that the value never arrived. If no request at all shows the value, the student's messages may
    // encode it in a way that isn't recognized.
    private Evidence? WhyNotArrived()
    {
        var sent = scene.Index.Calls.Where(call => value.IsIn(call.Send)).ToList();
        if (sent.Count == 0 || scene.Formatter.TraceHasGaps || Arrivals.Any(value.MayBeIn))
            return null;
        // If the value originated at the lagging server, that server is waiting for the others to get it, so look at its outgoing requests.
        return lagging == scene.DemandEvent!.Node
            ? LostFromLagging(sent.FindAll(call => call.Caller == lagging))
            : LostToLagging(sent.FindAll(call => call.Target == lagging));
    }

    // Describes the last request to the first target that none of the requests reached; null if every target got at least one.
    private Evidence? LostFromLagging(List<TracedCall> attempts)
    {
        var unreached = attempts.GroupBy(call => call.Target).Where(toTarget => toTarget.All(call => call.Receive is null)).ToList();
        if (unreached.Count == 0)
            return null;
        var row = new CallTree(scene.Index, scene.Formatter).Row([unreached[0].Last()]) with { Kind = FactKind.LostRequest };
        return row.WithDetail(
            $"none of its requests with that value reaches {scene.Formatter.NameNodes(unreached.Select(toTarget => toTarget.Key))}");
    }

    // Says that the value was never sent to the lagging server, or else how often it was sent in vain.
    private Evidence? LostToLagging(List<TracedCall> attempts)
    {
        // The trace truncates long messages. A truncated request may have carried the value, so the count below could be wrong.
        if (scene.Index.Calls.Any(call => call.Target == lagging && RecordText.IsShortened(call.Send.Value ?? "")))
            return null;
        string name = scene.Formatter.NameNode(lagging);
        if (attempts is not [.., var last])
            return new Evidence($"no request with {value.Text} was ever sent to {name}", scene.FailureEvent);
        string senders = scene.Formatter.NameNodes(attempts.Select(call => call.Caller));
        string text = $"no message with {value.Text} has reached {name}; {senders} sent it {scene.Formatter.FormatCount(attempts.Count)}";
        return new Evidence($"{text}, last at {PhraseFormatter.FormatTime(last.Send)}", scene.FailureEvent);
    }

    // Shows the server's fields that hold the value at the end, such as "ends with _log[0] = (Number=7)". Returns null if there are none,
    // if the server is down, or if the recording of fields stopped early.
    private Evidence? HoldersRow()
    {
        var state = scene.StateOf(lagging);
        // Each holder is a path: the number by which scene.Fields knows a place such as _log[0]. FieldOf gives its top-level field, _log.
        List<int> holders = [.. value.HoldersIn(state)];
        if (holders.Count == 0 || !scene.IsUp(lagging) || !scene.Fields.IsRecordedToEnd)
            return null;
        var places = holders.DistinctBy(scene.Fields.FieldOf).Take(HoldersMax)
            .Select(path => $"{scene.Fields.NameOf(path)} = {state.Describe(path, HolderTextLength)}");
        return new Evidence($"ends with {string.Join(" and ", places)}", scene.FailureEvent) { Node = lagging, FieldPaths = holders };
    }
}
