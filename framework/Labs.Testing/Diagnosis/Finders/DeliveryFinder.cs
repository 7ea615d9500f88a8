using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Tells a student whether a value, such as a broadcast number, ever reached the server that failed to deliver it in
/// time.</summary>
/// <remarks>
/// <para>Suppose that server 0 broadcasts 7, and server 1 never delivers it. Is the sender or the receiver at fault? The first row is one
/// of:</para>
/// <para>1. The value arrived. The row shows how server 1 handled the first message with it.</para>
/// <para>2. It didn't arrive: <c>no message with 7 has reached server 1; server 0 sent it 17 times, last at 28.509 s</c>.</para>
/// <para>3. The late server is server 0 itself, which may be waiting for acknowledgments. The row shows its request to a peer that it never
/// reached.</para>
/// <para>A second row shows which of the late server's fields hold the value at the end. In cases 1 and 3, the first row is about something
/// that the student's code did, and its <c>Kind</c> lets the report mark it as the cause. The other rows only sum up, and are never
/// marked.</para>
/// <para>The value is recognized only by its text, and a long trace drops events and truncates messages. So a row may say "never" only if
/// the trace proves it. Run <c>ValueFactTests</c> after a change.</para>
/// </remarks>
/// <param name="lagging">The address of the late server.</param>
internal sealed class DeliveryFinder(FailureScene scene, DemandedValue value, string lagging)
{
    private const int FieldsMax = 2;
    private const int FieldTextLength = 100;

    // The requests (Receive) and replies (Answer) that have reached the late server.
    private IEnumerable<TraceEvent> Arrivals =>
        scene.Index.Events.Where(arrival => arrival.Node == lagging && arrival.Event is EventKind.Receive or EventKind.Answer);

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        // DemandEvent is the protocol event that the server had to react to, such as the broadcast. Its Type is the value as text, such as
        // "7". In a run that timed out, the first of scene.Nodes is the late server.
        if (scene is not { DemandEvent: { Variant: EventVariant.Declared, Type: { } text }, Nodes: [var lagging, ..] })
            return [];
        // Give up if the value can't be recognized reliably in the student's messages.
        if (DemandedValue.Of(text, scene.Index) is not { } value)
            return [];
        var finder = new DeliveryFinder(scene, value, lagging);
        Evidence?[] rows = [finder.FirstArrival() ?? finder.WhyNotArrived(), finder.FieldsWithValueRow()];
        return rows.OfType<Evidence>();
    }

    // Describes the turn (all code that ran at once because of one input) in which the server handled the first message that carried the
    // value; null if there is no such message.
    private Evidence? FirstArrival() => Arrivals.FirstOrDefault(value.IsIn) is { } first
        ? new TurnRows(scene).RowOf(scene.Turns.OfEvent(first)) with { Kind = FactKind.Delivery }
        : null;

    // Cases 2 and 3. Returns null if the value may have been overlooked: no request shows it (it may be encoded differently), events were
    // dropped, or a message to the late server may contain it.
    private Evidence? WhyNotArrived()
    {
        var sent = scene.Index.Calls.Where(call => value.IsIn(call.Send)).ToList();
        if (sent.Count == 0 || scene.Formatter.TraceHasGaps || Arrivals.Any(value.MayBeIn))
            return null;
        return lagging == scene.DemandEvent!.Node
            ? DescribeLostOutgoing(sent.FindAll(call => call.Caller == lagging))
            : DescribeLostIncoming(sent.FindAll(call => call.Target == lagging));
    }

    // Case 3. Shows the last request to the first peer that got none of them; null if every peer got at least one.
    private Evidence? DescribeLostOutgoing(List<TracedCall> attempts)
    {
        var unreached = attempts.GroupBy(call => call.Target).Where(toTarget => toTarget.All(call => call.Receive is null)).ToList();
        if (unreached.Count == 0)
            return null;
        var row = new CallTree(scene.Index, scene.Formatter).Row([unreached[0].Last()]) with { Kind = FactKind.LostRequest };
        return row.WithDetail(
            $"none of its requests with that value reaches {scene.Formatter.NameNodes(unreached.Select(toTarget => toTarget.Key))}");
    }

    // Case 2. Says that the value was never sent to the late server, or else how often it was sent in vain.
    private Evidence? DescribeLostIncoming(List<TracedCall> attempts)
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
    private Evidence? FieldsWithValueRow()
    {
        var state = scene.StateOf(lagging);
        // A path is a number for a place such as _log[0]. Show only one place for each top-level field, such as _log.
        List<int> paths = [.. value.HoldersIn(state)];
        if (paths.Count == 0 || !scene.IsUp(lagging) || !scene.Fields.IsRecordedToEnd)
            return null;
        var places = paths.DistinctBy(scene.Fields.FieldOf).Take(FieldsMax)
            .Select(path => $"{scene.Fields.NameOf(path)} = {state.Describe(path, FieldTextLength)}");
        return new Evidence($"ends with {string.Join(" and ", places)}", scene.FailureEvent) { Node = lagging, FieldPaths = paths };
    }
}
