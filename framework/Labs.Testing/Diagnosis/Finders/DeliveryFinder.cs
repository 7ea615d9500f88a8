using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds whether the value for which a protocol's server is late has reached that server, and where it is held.</summary>
/// <remarks>For example: <c>no message with 7 has reached server 1; server 0 sent it 17 times, last at 28.509 s</c>.</remarks>
internal static class DeliveryFinder
{
    // A shorter value is found in messages by chance, for example as the number of a server.
    private const int ValueLengthMin = 3;
    private const int SamplesMax = 10;
    private const int HolderLength = 100;

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        if (scene is not { Demand: { Variant: EventVariant.Declared, Type: { } value }, Nodes: [var late, ..] })
            return [];
        if (value.Length >= ValueLengthMin)
            return new[] { Arrival(scene, value, value, late), Holder(scene, value, field: null, late) }.OfType<Evidence>();
        if (FieldOfValues(scene.Index) is not { } field)
            return [];
        return new[] { Arrival(scene, value, $"{field} = {value}", late), Holder(scene, value, field, late) }.OfType<Evidence>();
    }

    // The one field in which the student's messages carry the values of the protocol's events; null if that is not clear.
    private static string? FieldOfValues(RunIndex index)
    {
        HashSet<string>? candidates = null;
        var values = index.Events.Where(happened => happened.Variant == EventVariant.Declared).Select(happened => happened.Type);
        foreach (string value in values.OfType<string>().Distinct().Take(SamplesMax))
        {
            var messages = index.Calls.Select(call => call.Send).Where(send => Mentions(send, value)).DistinctBy(send => send.Content);
            var names = messages.SelectMany(send => RecordText.FieldsWith(send.Value!, value)).ToHashSet();
            if (names.Count == 0)
                continue;
            candidates ??= names;
            candidates.IntersectWith(names);
        }

        return candidates?.Count == 1 ? candidates.Single() : null;
    }

    // Whether a message has a value as a whole word or number.
    private static bool Mentions(TraceEvent message, string value)
    {
        string text = message.Value ?? "";
        int at = text.IndexOf(value, StringComparison.Ordinal);
        while (at >= 0)
        {
            if (!char.IsLetterOrDigit(text.ElementAtOrDefault(at - 1)) && !char.IsLetterOrDigit(text.ElementAtOrDefault(at + value.Length)))
                return true;
            at = text.IndexOf(value, at + 1, StringComparison.Ordinal);
        }

        return false;
    }

    private static Evidence? Arrival(FailureScene scene, string value, string inMessages, string node)
    {
        string name = scene.Words.Name(node);
        var arrivals = scene.Index.Events.Where(one => one.Node == node && one.Event is EventKind.Receive or EventKind.Answer).ToList();
        if (arrivals.Find(arrival => Mentions(arrival, inMessages)) is { } first)
            return new TurnText(scene).Of(scene.Turns.Of(first)) with { Kind = FactKind.Delivery };

        // The value may be encoded, in another field, or in a part of the trace or of a message that was left out.
        var sent = scene.Index.Calls.Where(call => Mentions(call.Send, inMessages)).ToList();
        bool mayHaveArrived = arrivals.Exists(arrival => Mentions(arrival, value) || RecordText.IsShortened(arrival.Value ?? ""));
        if (sent.Count == 0 || scene.Words.HasGaps || mayHaveArrived)
            return null;
        if (node == scene.Demand!.Node)
            return Unreached(scene, sent.FindAll(call => call.Caller == node));
        if (scene.Index.Calls.Any(call => call.Target == node && RecordText.IsShortened(call.Send.Value ?? "")))
            return null;
        var attempts = sent.FindAll(call => call.Target == node);
        if (attempts is not [.., var last])
            return new Evidence($"no request with {value} was ever sent to {name}", scene.FailureEvent);
        string senders = scene.Words.Names(attempts.Select(call => call.Caller));
        string text = $"no message with {value} has reached {name}; {senders} sent it {scene.Words.Times(attempts.Count)}";
        return new Evidence($"{text}, last at {Wording.When(last.Send)}", scene.FailureEvent);
    }

    // The value is the late server's own, so it waits for the others to get it.
    private static Evidence? Unreached(FailureScene scene, List<TracedCall> sent)
    {
        var links = sent.GroupBy(call => call.Target).Where(link => link.All(call => call.Receive is null)).ToList();
        if (links.Count == 0)
            return null;
        var row = new CallTree(scene.Index, scene.Words).Row([links[0].Last()]) with { Kind = FactKind.LostRequest };
        return row.And($"none of its requests with that value reaches {scene.Words.Names(links.Select(link => link.Key))}");
    }

    private static Evidence? Holder(FailureScene scene, string value, string? field, string node)
    {
        var fields = scene.Fields;
        var state = scene.StateOf(node);
        List<int> holders = [];
        foreach (int path in Enumerable.Range(0, fields.Paths.Count).Where(state.Has))
        {
            if (field is null && fields.Paths[path].Name == $"[{value}]")
                holders.Add(path);
            else if (state.TextOf(path) == value && (field is null || fields.Paths[path].Name == field))
                holders.Add(fields.AncestryOf(path).FirstOrDefault(fields.IsItem, defaultValue: path));
        }

        if (holders.Count == 0 || !scene.IsUp(node) || !fields.IsWhole)
            return null;
        var places = holders.DistinctBy(fields.FieldOf).Take(2)
            .Select(path => $"{fields.NameOf(path)} = {state.Describe(path, HolderLength)}");
        return new Evidence($"ends with {string.Join(" and ", places)}", scene.FailureEvent) { Node = node, Paths = holders };
    }
}
