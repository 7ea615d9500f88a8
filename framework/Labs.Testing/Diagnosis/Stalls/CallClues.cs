using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Describes the caller's side of the calls in a stall, such as "sends Push(...) to server 2, 38 times in all". It then lets
/// <see cref="TargetClues"/> add what the target has done with them.</summary>
/// <remarks>Each array has at least one call, all of one node, in the order of sending. A <c>prefix</c> has the words before a row's first
/// verb, such as <c>as leader, </c>, and is often empty.</remarks>
internal sealed class CallClues(StalledRun run, Wording words, TargetClues targets, string[] lagging)
{
    private readonly CallTree _tree = new(run.Index, words);
    private readonly CallChoice _choice = new(run, words, lagging);

    /// <summary>Describes those of the calls that the node keeps making.</summary>
    public IEnumerable<Evidence> Ongoing(string prefix, TracedCall[] calls)
    {
        var types = CallChoice.OngoingTypes(calls);
        var sent = types.Select(ofType => SeriesRow(prefix, ofType));
        Evidence[][] inTargets = [.. types.Select(ofType => targets.Of(ofType).ToArray())];
        // A handler that holds up its reply is what the caller waits for, whatever the other calls return.
        return sent.Concat(inTargets.FirstOrDefault(LeadsIntoHandler) ?? inTargets.SelectMany(rows => rows));

        // A plain answer, or a target that is cut off, has a single row, which is not a wait. A slow handler or a leader's null adds rows.
        static bool LeadsIntoHandler(Evidence[] rows) => rows.Length > 1 || rows is [{ Event.Event: EventKind.Waits }];
    }

    /// <summary>Gives two rows to calls that have ended. Nothing waits for them, but they have led the code to where it is.</summary>
    public IEnumerable<Evidence> Past(string prefix, TracedCall[] calls) => Ongoing(prefix, calls).Take(2)
        .Select((clue, i) => clue with { Relevance = i > 0 ? Relevance.Background : Relevance.Supporting });

    /// <summary>Describes all calls that one task waits for, and follows the slow ones. The last of these decides the rows' kind.</summary>
    public IEnumerable<Evidence> Awaited(TracedCall[] calls, TracedCall[] slow) => calls.GroupBy(call => call.Send.Type)
        .Select(ofType => _tree.Row(ofType) with { Kind = _choice.KindOf(slow[^1]) })
        .Concat(targets.Of(slow));

    // One row for the last unbroken series of calls of one type. If the requests differ, a detail quotes the most telling one.
    private Evidence SeriesRow(string prefix, TracedCall[] ofType)
    {
        var whole = run.LastSeries(ofType);
        // Calls that have only just been sent are left out, unless there are no others.
        var last = whole.LastOrDefault(_choice.HasHadTime, whole[^1]);
        var series = Array.FindAll(whole, call => call.Send.At <= last.Send.At);
        var telling = _choice.ToMostTellingTarget(series)[^1];
        var row = _tree.Row(series);
        row = row with { Text = prefix + row.Text, Kind = _choice.KindOf(telling) };
        if (series.Any(call => call.Send.Value != last.Send.Value))
            row = row.And($"at {When(telling.Send)}, it sends {Message(telling.Send)} to {words.Name(telling.Target)}");
        string? skipped = new SkippedServers(run, words).Clause(ofType);
        return skipped is null ? row : row.And($"but {skipped}") with { Kind = FactKind.Wait };
    }
}
