using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The largest senders of the messages that have broken a budget.</summary>
internal sealed class TrafficTable(CountedTraffic traffic, RunIndex index)
{
    private const int RowsMax = 4;

    private readonly string? _onlyGroup = NodeNames.OnlyGroup(index);

    /// <summary>The time that was measured, in words.</summary>
    public string Title => FormattableString.Invariant(
        $"Messages counted from {traffic.From.TotalSeconds:0.000} s to {traffic.To.TotalSeconds:0.000} s");

    /// <summary>The largest rows, and then a row without a sender that sums up the others.</summary>
    public IEnumerable<CountedTraffic.Row> Rows
    {
        get
        {
            var rest = traffic.Rows.Skip(RowsMax).ToList();
            var sum = new CountedTraffic.Row("", "all others", IsReply: false, null, null)
            {
                Count = rest.Sum(row => row.Count),
                Bytes = rest.Sum(row => row.Bytes),
            };
            return rest.Count <= 1 ? traffic.Rows : traffic.Rows.Take(RowsMax).Append(sum);
        }
    }

    /// <summary>Returns the table of a run; null if it has broken no budget of messages.</summary>
    public static TrafficTable? Of(RunResult run) =>
        run is { Failure: not null, Traffic: { } counted } ? new TrafficTable(counted, RunIndex.Of(run)) : null;

    /// <summary>Names the messages of a row.</summary>
    public static string MessageOf(CountedTraffic.Row row) => row.IsReply ? $"reply to {row.Type}" : row.Type;

    /// <summary>Returns a message of a row; null if the trace has none.</summary>
    /// <remarks>It is the middle one of those with at least the average size, because the first ones are often needed.</remarks>
    public TraceEvent? ExampleOf(CountedTraffic.Row row)
    {
        var kind = row.IsReply ? EventKind.Reply : EventKind.Send;
        var large = index.Events.Where(sent => sent.Event == kind && sent.At >= traffic.From && sent.At <= traffic.To)
            .Where(sent => sent.Node == row.Sender && sent.Type == row.Type && sent.Source == row.Source && sent.Caller == row.Caller)
            .Where(sent => sent.Size >= row.Bytes / row.Count).ToList();
        return large.ElementAtOrDefault(large.Count / 2);
    }

    /// <summary>Returns the table for a terminal, and then an example of its first row.</summary>
    public IEnumerable<string> Lines(Func<string, string> pathFor)
    {
        yield return $"{Title}:";
        string[][] table = [["sender", "message", "count", "bytes", "code"], .. Rows.Select(row => Cells(row, pathFor))];
        int[] widths = [.. table[0].Select((_, column) => table.Max(cells => cells[column].Length))];
        foreach (string[] cells in table)
        {
            string numbers = $"{cells[2].PadLeft(widths[2])}  {cells[3].PadLeft(widths[3])}";
            yield return $"  {cells[0].PadRight(widths[0])}  {cells[1].PadRight(widths[1])}  {numbers}  {cells[4]}".TrimEnd();
        }

        if (ExampleOf(traffic.Rows[0]) is not { Peer: { } peer } sent)
            yield break;
        yield return $"For example, {Name(sent.Node)} sent {Wording.Message(sent)} to {Name(peer)} at {Wording.When(sent)}.";
        var answered = index.Calls.Where(call => call.Caller == sent.Node && call.Target == peer && call.Answer?.Id < sent.Id);
        if (answered.MaxBy(call => call.Answer!.Id) is { Answer: { Variant: EventVariant.Delayed } reply } last)
            yield return $"Its last reply from {Name(peer)} had come at {Wording.When(reply)}, for a request sent at {Wording.When(last.Send)}.";
    }

    private string Name(string node) => NodeNames.In(node, _onlyGroup);

    private string[] Cells(CountedTraffic.Row row, Func<string, string> pathFor) =>
    [
        Name(row.Sender), MessageOf(row), AmountRule.Write(row.Count), AmountRule.Write(row.Bytes),
        row.Source is { } line ? Wording.Place(line, row.Caller, pathFor) : "",
    ];
}
