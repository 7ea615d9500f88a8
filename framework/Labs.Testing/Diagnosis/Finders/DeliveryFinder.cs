using Labs.Simulation;

namespace Labs.Testing;

/// <summary>After an unmet demand, finds whether its value has reached the lagging server, and where that server holds it.</summary>
/// <remarks>For example: <c>no message with 7 has reached server 1; server 0 sent it 17 times, last at 28.509 s</c>.</remarks>
internal sealed class DeliveryFinder(FailureScene scene, DemandedValue value, string lagging)
{
    private const int HoldersMax = 2;
    private const int HolderLength = 100;

    private IEnumerable<TraceEvent> Arrivals =>
        scene.Index.Events.Where(arrival => arrival.Node == lagging && arrival.Event is EventKind.Receive or EventKind.Answer);

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        // A protocol's event has its value as its type, and the first node of a stall is the one that lags.
        if (scene is not { Demand: { Variant: EventVariant.Declared, Type: { } text }, Nodes: [var lagging, ..] })
            return [];
        if (DemandedValue.Of(text, scene.Index) is not { } value)
            return [];
        var finder = new DeliveryFinder(scene, value, lagging);
        Evidence?[] rows = [finder.FirstArrival() ?? finder.WhyNotArrived(), finder.Holders()];
        return rows.OfType<Evidence>();
    }

    private Evidence? FirstArrival() => Arrivals.FirstOrDefault(value.IsIn) is { } first
        ? new TurnText(scene).Of(scene.Turns.Of(first)) with { Kind = FactKind.Delivery }
        : null;

    // Returns null unless the trace proves that the value is missing. If no request shows it, the messages may encode it.
    private Evidence? WhyNotArrived()
    {
        var sent = scene.Index.Calls.Where(call => value.IsIn(call.Send)).ToList();
        if (sent.Count == 0 || scene.Words.HasGaps || Arrivals.Any(value.MayBeIn))
            return null;
        // If the value comes from the lagging server itself, that server waits for the others to get it.
        return lagging == scene.Demand!.Node
            ? LostFromLagging(sent.FindAll(call => call.Caller == lagging))
            : LostToLagging(sent.FindAll(call => call.Target == lagging));
    }

    private Evidence? LostFromLagging(List<TracedCall> attempts)
    {
        var unreached = attempts.GroupBy(call => call.Target).Where(toTarget => toTarget.All(call => call.Receive is null)).ToList();
        if (unreached.Count == 0)
            return null;
        var row = new CallTree(scene.Index, scene.Words).Row([unreached[0].Last()]) with { Kind = FactKind.LostRequest };
        return row.And($"none of its requests with that value reaches {scene.Words.Names(unreached.Select(toTarget => toTarget.Key))}");
    }

    private Evidence? LostToLagging(List<TracedCall> attempts)
    {
        // A lost request may have had the value in a part that the trace has left out.
        if (scene.Index.Calls.Any(call => call.Target == lagging && RecordText.IsShortened(call.Send.Value ?? "")))
            return null;
        string name = scene.Words.Name(lagging);
        if (attempts is not [.., var last])
            return new Evidence($"no request with {value.Text} was ever sent to {name}", scene.FailureEvent);
        string senders = scene.Words.Names(attempts.Select(call => call.Caller));
        string text = $"no message with {value.Text} has reached {name}; {senders} sent it {scene.Words.Times(attempts.Count)}";
        return new Evidence($"{text}, last at {Wording.When(last.Send)}", scene.FailureEvent);
    }

    // For example: ends with _log[0] = (Number=7)
    private Evidence? Holders()
    {
        var state = scene.StateOf(lagging);
        List<int> holders = [.. value.HoldersIn(state)];
        if (holders.Count == 0 || !scene.IsUp(lagging) || !scene.Fields.IsWhole)
            return null;
        var places = holders.DistinctBy(scene.Fields.FieldOf).Take(HoldersMax)
            .Select(path => $"{scene.Fields.NameOf(path)} = {state.Describe(path, HolderLength)}");
        return new Evidence($"ends with {string.Join(" and ", places)}", scene.FailureEvent) { Node = lagging, Paths = holders };
    }
}
