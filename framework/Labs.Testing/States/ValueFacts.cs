using Labs.Simulation;

namespace Labs.Testing;

/// <summary>States whether the value for which a protocol's server is late has reached that server, and where it is held.</summary>
internal static class ValueFacts
{
    // A shorter value is found in messages by chance, for example as the number of a server.
    private const int ValueLengthMin = 3;
    private const int SamplesMax = 10;
    private const int HolderLength = 100;

    public static IEnumerable<StateFact> Of(FailureScene scene)
    {
        if (scene is not { Value: { } value, Nodes: [var late, ..] })
            return [];
        if (value.Length >= ValueLengthMin)
            return new[] { Arrival(scene, value, value, late), Holder(scene, value, field: null, late) }.OfType<StateFact>();
        if (FieldOfValues(scene.Index) is not { } field)
            return [];
        return new[] { Arrival(scene, value, $"{field} = {value}", late), Holder(scene, value, field, late) }.OfType<StateFact>();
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

    private static StateFact? Arrival(FailureScene scene, string value, string inMessages, string node)
    {
        string name = scene.Words.Name(node);
        var arrivals = scene.Index.Events.Where(one => one.Node == node && one.Event is EventKind.Receive or EventKind.Answer).ToList();
        if (arrivals.Find(arrival => Mentions(arrival, inMessages)) is { } first)
        {
            string message = $"{Wording.Message(first)} from {scene.Words.Name(first.Peer!)}";
            return new StateFact($"A message with {value} reached {name} at {Wording.When(first)}: {message}.", node, first.Id, []);
        }

        // The value may be encoded, in another field, or in a part of the trace or of a message that was left out.
        var sent = scene.Index.Calls.Where(call => Mentions(call.Send, inMessages)).ToList();
        bool hasGaps = scene.Index.Events.Any(happened => happened.Variant == EventVariant.Gap);
        bool mayHaveArrived = arrivals.Exists(arrival => Mentions(arrival, value) || RecordText.IsShortened(arrival.Value ?? ""));
        if (sent.Count == 0 || hasGaps || mayHaveArrived)
            return null;
        var attempts = sent.FindAll(call => call.Target == node);
        if (attempts is not [.., var last])
            return new StateFact($"No request with {value} was sent to {name}.", node, sent[0].Send.Id, []);
        string senders = scene.Words.Names(attempts.Select(call => call.Caller));
        string how = $"{scene.Words.Times(attempts.Count)} by {senders}, last at {Wording.When(last.Send)}";
        return new StateFact($"No message with {value} reached {name}. It was sent there {how}.", node, last.Send.Id, []);
    }

    private static StateFact? Holder(FailureScene scene, string value, string? field, string node)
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

        if (holders.Count == 0 || !scene.IsUp(node))
            return null;
        var places = holders.DistinctBy(fields.FieldOf).Take(2)
            .Select(path => $"{fields.NameOf(path)} = {state.Describe(path, HolderLength)}");
        string text = $"At the end, {scene.Words.Name(node)} had {value} in {string.Join(" and ", places)}.";
        return new StateFact(text, node, scene.Moment.Id, holders);
    }
}
