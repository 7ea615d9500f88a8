using Labs.Simulation;
using static Labs.Testing.PhraseFormatter;

namespace Labs.Testing;

/// <summary>Tells a student which nodes and source lines sent most of the messages, when a run has exceeded a budget of calls or
/// bytes.</summary>
/// <remarks>The input is <see cref="CountedTraffic"/>, whose rows are totals by sender, message type and source line, largest first. Totals
/// that differ only in the line are merged, and reported at the line with the largest share. For example: <c>sends GetView 100 times in all
/// from 22.530 s to 22.693 s</c>.</remarks>
internal static class TrafficFinder
{
    private const int SendersMax = 4;

    // In a budget of bytes, a sender is shown only in verbose reports if it has less than the largest row's bytes divided by this number.
    private const int SmallShareDivisor = 4;

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        if (scene.Run.Traffic is not { Rows: [var largest, ..] } traffic)
            yield break;
        // A budget of calls doesn't count replies, so any reply among the totals shows that this is a budget of bytes.
        bool countsBytes = traffic.Rows.Any(row => row.IsReply);
        foreach (var rowsOfSender in traffic.Rows.GroupBy(row => (row.Sender, row.Type, row.IsReply)).Take(SendersMax))
        {
            var row = rowsOfSender.First();
            var sum = row with { Count = rowsOfSender.Sum(one => one.Count), Bytes = rowsOfSender.Sum(one => one.Bytes) };
            if (!countsBytes && IsCoveredByOperation(scene, traffic, row))
                continue;
            var example = ExampleOf(scene.Index, traffic, row) ?? scene.FailureEvent;
            var fact = new Evidence(Total(traffic, sum), example) { Node = row.Sender, Source = row.Source, Caller = row.Caller };
            bool isSmall = countsBytes && SmallShareDivisor * sum.Bytes < largest.Bytes;
            // Usually only the total is shown. The largest sender's row also quotes an example message, unless the report lists the calls
            // of an operation (scene.Followed), which include the example already.
            if (row != largest || example.Peer is null || scene.FollowedOperation is not null)
            {
                var relevance = row == largest ? Relevance.Supporting : Relevance.Background;
                yield return fact with { At = traffic.To, Relevance = isSmall ? Relevance.Aside : relevance };
                continue;
            }

            string text = $"sends {FormatMessage(example)} to {scene.Formatter.NameNode(example.Peer)}";
            yield return fact with { Text = text, Details = [fact.Text], Kind = FactKind.Traffic };
        }
    }

    /// <summary>Returns a typical message of the largest sender, or null if the trace has none.</summary>
    public static TraceEvent? FindTypicalMessage(RunResult run, RunIndex index) =>
        run.Traffic is { Rows: [var largest, ..] } traffic ? ExampleOf(index, traffic, largest) : null;

    // Whether all these messages were sent by the operation whose calls the report lists anyway. That list already gives their total, and
    // the pauses between them, too. This can't be established if events were dropped from the trace (TraceHasGaps).
    private static bool IsCoveredByOperation(FailureScene scene, CountedTraffic traffic, CountedTraffic.Row row) =>
        scene is { FollowedOperation: { } operation, Formatter.TraceHasGaps: false } && operation.Begin.Node == row.Sender
        && scene.Index.Calls.Select(call => call.Send)
            .Where(sent => sent.Node == row.Sender && sent.Type == row.Type && sent.At >= traffic.From && sent.At <= traffic.To)
            .All(sent => sent.Activity == operation.Activity);

    private static string Total(CountedTraffic traffic, CountedTraffic.Row row)
    {
        string times = row.Count == 1 ? "once" : $"{AmountRule.Write(row.Count)} times in all";
        string bytes = row.Bytes == 0 ? "" : $" ({AmountRule.Write(row.Bytes)} bytes)";
        return $"{(row.IsReply ? "answers" : "sends")} {row.Type} {times}{bytes} from {FormatTime(traffic.From)} to {FormatTime(traffic.To)}";
    }

    // Picks a message that is typical of the waste: among those of at least average size, the middle one in time. The first messages would
    // be poor examples, because they are often necessary.
    private static TraceEvent? ExampleOf(RunIndex index, CountedTraffic traffic, CountedTraffic.Row row)
    {
        var kind = row.IsReply ? EventKind.Reply : EventKind.Send;
        var candidates = index.Events
            .Where(sent => sent.Event == kind && sent.At >= traffic.From && sent.At <= traffic.To)
            .Where(sent => sent.Node == row.Sender && sent.Type == row.Type && sent.Source == row.Source && sent.Caller == row.Caller)
            .Where(sent => sent.Size >= row.Bytes / row.Count)
            .ToList();
        return candidates.ElementAtOrDefault(candidates.Count / 2);
    }
}
