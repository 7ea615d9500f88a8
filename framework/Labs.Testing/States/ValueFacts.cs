using Labs.Simulation;

namespace Labs.Testing;

/// <summary>States whether the value for which a protocol's server is late has reached that server, and where it is held.</summary>
internal static class ValueFacts
{
    // A shorter value is found in messages by chance, for example as the number of a server.
    private const int ValueLengthMin = 2;
    private const int HolderLength = 100;

    public static IEnumerable<StateFact> Of(FailureScene scene)
    {
        if (scene is { Value.Length: >= ValueLengthMin, IsStall: true, Nodes: [var late, ..] })
            return new[] { Arrival(scene, scene.Value, late), Holder(scene, scene.Value, late) }.OfType<StateFact>();
        return [];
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

    private static StateFact? Arrival(FailureScene scene, string value, string node)
    {
        string name = scene.Words.Name(node);
        var arrivals = scene.Index.Events.Where(one => one.Node == node && one.Event is EventKind.Receive or EventKind.Answer).ToList();
        if (arrivals.Find(arrival => Mentions(arrival, value)) is { } first)
        {
            string message = $"{Wording.Message(first)} from {scene.Words.Name(first.Peer!)}";
            return new StateFact($"A message with {value} reached {name} at {Wording.When(first)}: {message}.", node, first.Id, []);
        }

        // The value may be encoded, or in a part of the trace or of a message that was left out.
        var sent = scene.Index.Calls.Where(call => Mentions(call.Send, value)).ToList();
        bool hasGaps = scene.Index.Events.Any(happened => happened.Variant == EventVariant.Gap);
        if (sent.Count == 0 || hasGaps || arrivals.Exists(arrival => RecordText.IsShortened(arrival.Value ?? "")))
            return null;
        var attempts = sent.FindAll(call => call.Target == node);
        if (attempts is not [.., var last])
            return new StateFact($"No request with {value} was sent to {name}.", node, sent[0].Send.Id, []);
        string senders = scene.Words.Names(attempts.Select(call => call.Caller));
        string how = $"{scene.Words.Times(attempts.Count)} by {senders}, last at {Wording.When(last.Send)}";
        return new StateFact($"No message with {value} reached {name}. It was sent there {how}.", node, last.Send.Id, []);
    }

    private static StateFact? Holder(FailureScene scene, string value, string node)
    {
        var fields = scene.Fields;
        var state = scene.StateOf(node);
        List<int> holders = [];
        foreach (int path in Enumerable.Range(0, fields.Paths.Count).Where(state.Has))
        {
            if (fields.Paths[path].Name == $"[{value}]")
                holders.Add(path);
            else if (state.TextOf(path) == value)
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
