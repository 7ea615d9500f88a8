using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Finds the largest senders of the messages that have broken a budget.</summary>
internal static class TrafficFinder
{
    private const int SendersMax = 4;

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        if (scene.Run.Traffic is not { Rows: [var largest, ..] } traffic)
            yield break;
        var first = Describe(scene, traffic, largest);
        var sent = first.Event;
        yield return first with
        {
            Text = $"{first.Text} from {When(traffic.From)} to {When(traffic.To)}",
            Details = sent.Peer is null ? [] : [$"such as {Message(sent)} to {scene.Words.Name(sent.Peer)}"],
            Kind = FactKind.Traffic,
        };

        // Only a budget of bytes counts replies.
        bool countsBytes = traffic.Rows.Any(row => row.IsReply);
        foreach (var row in traffic.Rows.Take(SendersMax).Skip(1))
        {
            bool isSmall = countsBytes && 4 * row.Bytes < largest.Bytes;
            yield return Describe(scene, traffic, row) with { Relevance = isSmall ? Relevance.Aside : Relevance.Supporting };
        }
    }

    /// <summary>Returns the message that stands for those of the largest sender; null if the trace has none.</summary>
    public static TraceEvent? Example(FailureScene scene) =>
        scene.Run.Traffic is { Rows: [var largest, ..] } traffic ? ExampleOf(scene.Index, traffic, largest) : null;

    private static Evidence Describe(FailureScene scene, CountedTraffic traffic, CountedTraffic.Row row)
    {
        string verb = row.IsReply ? "answers" : "sends";
        string times = row.Count == 1 ? "once" : $"{AmountRule.Write(row.Count)} times";
        string text = $"{verb} {row.Type} {times} ({AmountRule.Write(row.Bytes)} bytes)";
        var example = ExampleOf(scene.Index, traffic, row) ?? scene.End;
        return new Evidence(text, example) { Node = row.Sender, Source = row.Source, Caller = row.Caller };
    }

    // It is the middle one of the messages with at least the average size, because the first ones are often needed.
    private static TraceEvent? ExampleOf(RunIndex index, CountedTraffic traffic, CountedTraffic.Row row)
    {
        var kind = row.IsReply ? EventKind.Reply : EventKind.Send;
        var large = index.Events
            .Where(sent => sent.Event == kind && sent.At >= traffic.From && sent.At <= traffic.To)
            .Where(sent => sent.Node == row.Sender && sent.Type == row.Type && sent.Source == row.Source && sent.Caller == row.Caller)
            .Where(sent => sent.Size >= row.Bytes / row.Count)
            .ToList();
        return large.ElementAtOrDefault(large.Count / 2);
    }
}
