using Labs.Simulation;
using static Labs.Testing.PhraseFormatter;

namespace Labs.Testing;

/// <summary>Describes the remote calls that a stuck node makes, for the report of a run that made no progress.</summary>
/// <remarks>
/// <para>A retry loop can make hundreds of calls, so <see cref="CallTree.Row"/> sums them up in one report row per request type, such as
/// "sends Push(...) to server 2, 38 times in all". <see cref="TargetClues"/> then adds rows on what the receiver did with them.</para>
/// <para>The report may blame a row of kind <see cref="FactKind.Wait"/>, and prefers the last such row.
/// <see cref="CallSelector.FactKindOf"/> gives that kind to calls that plausibly hold something up, and not to routine peer traffic.</para>
/// <para>Every array of calls must be non-empty, come from one node, and be in the order of sending. A <c>prefix</c> is text to put before
/// a row's first verb, such as "as leader, ".</para>
/// </remarks>
/// <param name="lagging">The servers that lack the state that the scenario is waiting for, if any.</param>
internal sealed class CallClues(StalledRun run, PhraseFormatter words, TargetClues targets, string[] lagging)
{
    private readonly CallTree _tree = new(run.Index, words);
    private readonly CallSelector _selector = new(run, words, lagging);

    /// <summary>Describes the request types that the node keeps sending, and then what their receivers do.</summary>
    public IEnumerable<Evidence> DescribeOngoing(string prefix, TracedCall[] calls)
    {
        var types = CallSelector.OngoingCallsByType(calls);
        var senderRows = types.Select(ofType => SeriesRow(prefix, ofType));
        Evidence[][] targetRowsByType = [.. types.Select(ofType => targets.Explain(ofType).ToArray())];
        // If a handler is delaying its reply, that is what the caller is waiting for, so leave out the replies to the other types.
        return senderRows.Concat(targetRowsByType.FirstOrDefault(LeadsIntoHandler) ?? targetRowsByType.SelectMany(rows => rows));

        // Infers from the shape of TargetClues' rows whether they look inside the handler. That takes several rows, or one row about a
        // wait. An ordinary reply, or a partition that explains a missing reply, yields a single row about a message.
        static bool LeadsIntoHandler(Evidence[] rows) => rows.Length > 1 || rows is [{ Event.Event: EventKind.Waits }];
    }

    /// <summary>Describes calls that nothing is waiting for any more, but that show how the code got to where it is.</summary>
    /// <remarks>There are at most two rows. The second is <see cref="Relevance.Background"/>, which a long report drops.</remarks>
    public IEnumerable<Evidence> DescribeFinished(string prefix, TracedCall[] calls) => DescribeOngoing(prefix, calls).Take(2)
        .Select((clue, i) => clue with { Relevance = i > 0 ? Relevance.Background : Relevance.Supporting });

    /// <summary>Describes all the calls behind one awaited task, such as a <c>Task.WhenAll</c>, and then what became of the slow calls
    /// among them. The last slow call decides whether the report may blame the calls.</summary>
    public IEnumerable<Evidence> DescribeAwaited(TracedCall[] calls, TracedCall[] slow) => calls.GroupBy(call => call.Send.Type)
        .Select(ofType => _tree.Row(ofType) with { Kind = _selector.FactKindOf(slow[^1]) })
        .Concat(targets.Explain(slow));

    // Makes one row for the last unbroken series of calls of one type. If the requests differ, the row also quotes the request that best
    // explains the stall.
    private Evidence SeriesRow(string prefix, TracedCall[] ofType)
    {
        // LastSeries drops the calls before an interruption, such as the caller's election, so that the row's count is true.
        var wholeSeries = run.LastSeries(ofType);
        // Calls that have only just been sent are left out, unless there are no others.
        var last = wholeSeries.LastOrDefault(_selector.IsEndedOrOverdue, wholeSeries[^1]);
        var series = Array.FindAll(wholeSeries, call => call.Send.At <= last.Send.At);
        // The best target is the one most able to end the stall, such as a reachable leader.
        var bestExample = _selector.CallsToBestTarget(series)[^1];
        var row = _tree.Row(series);
        row = row with { Text = prefix + row.Text, Kind = _selector.FactKindOf(bestExample) };
        if (series.Any(call => call.Send.Value != last.Send.Value))
            row = row.WithDetail(
                $"at {FormatTime(bestExample.Send)}, it sends {FormatMessage(bestExample.Send)} to {words.NameNode(bestExample.Target)}");
        // If the loop avoids a server that it should try, that may be the bug, so let the report blame this row. The clause is null
        // otherwise, and reads like "never to server 1, which leads".
        string? skipped = new SkippedServers(run, words).Clause(ofType);
        return skipped is null ? row : row.WithDetail($"but {skipped}") with { Kind = FactKind.Wait };
    }
}
