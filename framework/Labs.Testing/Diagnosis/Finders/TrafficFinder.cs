using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Finds the largest senders of the messages that have broken a budget.</summary>
/// <remarks>For example: <c>sends GetView 100 times in all from 22.530 s to 22.693 s</c>.</remarks>
internal static class TrafficFinder
{
    private const int SendersMax = 4;
    private const int SmallShareDivisor = 4;

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        if (scene.Run.Traffic is not { Rows: [var largest, ..] } traffic)
            yield break;
        // Only a budget of bytes counts replies.
        bool countsBytes = traffic.Rows.Any(row => row.IsReply);
        foreach (var alike in traffic.Rows.GroupBy(row => (row.Sender, row.Type, row.IsReply)).Take(SendersMax))
        {
            var row = alike.First();
            var sum = row with { Count = alike.Sum(one => one.Count), Bytes = alike.Sum(one => one.Bytes) };
            if (!countsBytes && IsAmongCalls(scene, traffic, row))
                continue;
            var example = ExampleOf(scene.Index, traffic, row) ?? scene.FailureEvent;
            var fact = new Evidence(Total(traffic, sum), example) { Node = row.Sender, Source = row.Source, Caller = row.Caller };
            bool isSmall = countsBytes && SmallShareDivisor * sum.Bytes < largest.Bytes;
            // Only the largest sender's row quotes its example, and only if no operation is followed, whose rows have it already.
            if (row != largest || example.Peer is null || scene.Followed is not null)
            {
                var relevance = row == largest ? Relevance.Supporting : Relevance.Background;
                yield return fact with { At = traffic.To, Relevance = isSmall ? Relevance.Aside : relevance };
                continue;
            }

            string text = $"sends {Message(example)} to {scene.Words.Name(example.Peer)}";
            yield return fact with { Text = text, Details = [fact.Text], Kind = FactKind.Traffic };
        }
    }

    /// <summary>Returns the message that stands for those of the largest sender; null if the trace has none.</summary>
    public static TraceEvent? Example(RunResult run, RunIndex index) =>
        run.Traffic is { Rows: [var largest, ..] } traffic ? ExampleOf(index, traffic, largest) : null;

    // The rows of an operation's calls have their total, and their pauses, too.
    private static bool IsAmongCalls(FailureScene scene, CountedTraffic traffic, CountedTraffic.Row row) =>
        scene is { Followed: { } operation, Words.HasGaps: false } && operation.Begin.Node == row.Sender
        && scene.Index.Calls.Select(call => call.Send)
            .Where(sent => sent.Node == row.Sender && sent.Type == row.Type && sent.At >= traffic.From && sent.At <= traffic.To)
            .All(sent => sent.Activity == operation.Activity);

    private static string Total(CountedTraffic traffic, CountedTraffic.Row row)
    {
        string times = row.Count == 1 ? "once" : $"{AmountRule.Write(row.Count)} times in all";
        string bytes = row.Bytes == 0 ? "" : $" ({AmountRule.Write(row.Bytes)} bytes)";
        return $"{(row.IsReply ? "answers" : "sends")} {row.Type} {times}{bytes} from {When(traffic.From)} to {When(traffic.To)}";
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
