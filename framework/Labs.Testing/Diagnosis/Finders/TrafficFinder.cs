using Labs.Simulation;
using static Labs.Testing.PhraseFormatter;

namespace Labs.Testing;

/// <summary>Tells a student which nodes and source lines sent most of the messages, when a run has exceeded a budget of calls or
/// bytes.</summary>
/// <remarks>
/// <para>The input is <see cref="CountedTraffic"/>, which covers the period that the budget measured (<c>From</c>, <c>To</c>). Its rows are
/// totals by sender, message type and source line, largest first. Rows that differ only in the line are merged into a <i>flow</i>, which is
/// reported at the line with the largest share. For example: <c>sends GetView 100 times in all from 22.530 s to 22.693 s</c>.</para>
/// <para>Only the flow with the largest row is <c>Supporting</c> evidence. The others are <c>Background</c>, which a long report leaves
/// out, or <c>Aside</c>, which only a verbose report shows.</para>
/// </remarks>
internal static class TrafficFinder
{
    private const int FlowsMax = 4;

    // In a budget of bytes, a flow is an Aside if the largest row has more than this many times as many bytes.
    private const int LargestToSmallRatio = 4;

    public static IEnumerable<Evidence> Find(FailureScene scene)
    {
        if (scene.Run.Traffic is not { Rows: [var largest, ..] } traffic)
            yield break;
        // The input doesn't say which kind of budget it is for, but only a budget of bytes counts replies. A budget of bytes that has
        // counted no reply is treated like a budget of calls.
        bool countsBytes = traffic.Rows.Any(row => row.IsReply);
        foreach (var flow in traffic.Rows.GroupBy(row => (row.Sender, row.Type, row.IsReply)).Take(FlowsMax))
        {
            var row = flow.First();
            var sum = row with { Count = flow.Sum(one => one.Count), Bytes = flow.Sum(one => one.Bytes) };
            if (!countsBytes && IsCoveredByOperation(scene, traffic, row))
                continue;
            var example = TypicalMessageOf(scene.Index, traffic, row) ?? scene.FailureEvent;
            var fact = new Evidence(DescribeTotal(traffic, sum), example) { Node = row.Sender, Source = row.Source, Caller = row.Caller };
            bool isSmall = countsBytes && LargestToSmallRatio * sum.Bytes < largest.Bytes;
            // Show only the total, at the end of the period, in three cases: this is not the largest flow, no example message was found (so
            // Peer is null), or the report lists the calls of an operation, which include the example already.
            if (row != largest || example.Peer is null || scene.FollowedOperation is not null)
            {
                var relevance = row == largest ? Relevance.Supporting : Relevance.Background;
                yield return fact with { At = traffic.To, Relevance = isSmall ? Relevance.Aside : relevance };
                continue;
            }

            // Quote the example, with the total below it. The kind Traffic lets the report mark this row as the likely cause.
            string text = $"sends {FormatMessage(example)} to {scene.Formatter.NameNode(example.Peer)}";
            yield return fact with { Text = text, Details = [fact.Text], Kind = FactKind.Traffic };
        }
    }

    /// <summary>Returns a typical message of the largest sender, or null if the trace has none.</summary>
    public static TraceEvent? FindTypicalMessage(RunResult run, RunIndex index) =>
        run.Traffic is { Rows: [var largest, ..] } traffic ? TypicalMessageOf(index, traffic, largest) : null;

    // Whether all of a flow's requests come from the followed operation, whose calls the report lists anyway. That list already gives their
    // number, and the pauses between them, too. This can't be established if events were dropped from the trace (TraceHasGaps).
    private static bool IsCoveredByOperation(FailureScene scene, CountedTraffic traffic, CountedTraffic.Row row) =>
        scene is { FollowedOperation: { } operation, Formatter.TraceHasGaps: false } && operation.Begin.Node == row.Sender
        && scene.Index.Calls.Select(call => call.Send)
            .Where(sent => sent.Node == row.Sender && sent.Type == row.Type && sent.At >= traffic.From && sent.At <= traffic.To)
            .All(sent => sent.Activity == operation.Activity);

    private static string DescribeTotal(CountedTraffic traffic, CountedTraffic.Row row)
    {
        string times = row.Count == 1 ? "once" : $"{AmountRule.Write(row.Count)} times in all";
        string bytes = row.Bytes == 0 ? "" : $" ({AmountRule.Write(row.Bytes)} bytes)";
        return $"{(row.IsReply ? "answers" : "sends")} {row.Type} {times}{bytes} from {FormatTime(traffic.From)} to {FormatTime(traffic.To)}";
    }

    // Picks a message that is typical of the waste: among those of at least average size, the middle one in time. The first messages would
    // be poor examples, because they are often necessary.
    private static TraceEvent? TypicalMessageOf(RunIndex index, CountedTraffic traffic, CountedTraffic.Row row)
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
