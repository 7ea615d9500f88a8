using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Formats the events of a run as lines, and combines repeated calls into one line.</summary>
/// <param name="servers">The servers whose events to write, such as <c>0,2</c> or <c>view/0</c>; null for all. Faults are always
/// written.</param>
/// <param name="last">The number of lines at the end to write; null for all.</param>
internal sealed class EventLines(string? servers, int? last)
{
    // The simulation records its own events and the scenario's under these names, in the place of a node's address such as 'view/0'.
    private static readonly string[] PseudoNodes = ["world", "tester"];

    /// <summary>Whether the user has chosen servers or a number of lines.</summary>
    public bool HasFilter => servers is not null || last is not null;

    /// <summary>Formats the events.</summary>
    /// <param name="diagnosis">The explanation of the run's failure, whose events are never combined; null if there is none.</param>
    /// <exception cref="InputException">A server does not exist.</exception>
    public IEnumerable<string> Of(IReadOnlyList<TraceEvent> trace, Diagnosis? diagnosis = null)
    {
        // This leaves out the pseudo nodes.
        var nodes = trace.Select(happened => happened.Node).Distinct().Where(node => node.Contains('/', StringComparison.Ordinal));
        var chosen = ChosenNodes([.. nodes]);
        var shown = (chosen is null ? WithoutInnerCalls(trace) : trace)
            .Where(happened => chosen?.Contains(happened.Node) != false || happened.Is(EventRoles.Fault))
            .Where(happened => happened.Event != EventKind.Deviates || IsOperation(happened))
            .Select(happened => happened.Event == EventKind.Deviates ? AsStep(happened) : happened);
        return Fold(shown, FoldableIds(trace, diagnosis)).TakeLast(last ?? int.MaxValue);
    }

    // Other deviations, such as lost and late messages, have separate events.
    private static bool IsOperation(TraceEvent deviation) => deviation.Type == "operation";

    // An operation counts as a deviation only so that a run can shrink without it. For a reader, it is an ordinary step.
    private static TraceEvent AsStep(TraceEvent operation) =>
        new(operation.At, operation.Node, "step", operation.Text) { Id = operation.Id };

    // Returns the ids of the events that may be combined: those of repeated calls, unless the diagnosis has evidence in that call. A call
    // can look like the previous one, and still change the student's fields.
    private static HashSet<int> FoldableIds(IReadOnlyList<TraceEvent> trace, Diagnosis? diagnosis)
    {
        var callsWithEvidence =
            (diagnosis?.Evidence ?? []).Select(evidence => diagnosis!.Scene.Index.CallOf(evidence.Event)).OfType<TracedCall>();
        return [.. RepeatedCalls.In(trace).Except(callsWithEvidence.SelectMany(call => call.Events, (_, happened) => happened.Id))];
    }

    // The calls between the layers of one node, and the results that a client's operation repeats, are printed only for chosen servers.
    // Enter is the call of a method of a node's code, Exit is a method's result, and an event's Type names the method.
    private static IEnumerable<TraceEvent> WithoutInnerCalls(IReadOnlyList<TraceEvent> trace)
    {
        // Return is the end of a client's operation.
        var clients = trace.Where(happened => happened.Event == EventKind.Return).Select(happened => happened.Node).ToHashSet();
        var entries = trace.Where(happened => happened.Event == EventKind.Enter).ToLookup(entry => entry.Variant, entry => entry.Type);
        var calledOnlyBySuite = entries[EventVariant.None].Except(entries[EventVariant.FromOtherLab]).ToHashSet();
        return trace.Where(happened => happened.Event switch
        {
            // FromOtherLab: the caller is another lab's solution on the same node, as when kv-raft calls raft.
            EventKind.Enter => happened.Variant != EventVariant.FromOtherLab,
            EventKind.Exit when clients.Contains(happened.Node) => false,
            // FromSuite: the method is the suite's, and the node's code has called it.
            EventKind.Exit => happened.Variant == EventVariant.FromSuite || calledOnlyBySuite.Contains(happened.Type),
            _ => true,
        });
    }

    // Returns null to show all nodes.
    private HashSet<string>? ChosenNodes(string[] nodes)
    {
        // If the trial was killed at a limit, there are no events.
        if (servers is null || nodes.Length == 0) return null;
        HashSet<string> chosen = [.. PseudoNodes];
        foreach (string server in servers.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            string[] found = [.. nodes.Where(node => node == server || IsServerWithNumber(node, server))];
            if (found.Length == 0) throw new InputException($"this run has no server '{server}'; its nodes are {string.Join(", ", nodes)}");
            chosen.UnionWith(found);
        }

        return chosen;
    }

    // '0' means 'view/0', but not 'client/0'.
    private static bool IsServerWithNumber(string node, string number) =>
        node.EndsWith($"/{number}", StringComparison.Ordinal) && !node.StartsWith("client", StringComparison.Ordinal);

    // Writes one line for each unbroken sequence of foldable events, and one for each other event.
    private static IEnumerable<string> Fold(IEnumerable<TraceEvent> events, HashSet<int> foldableIds)
    {
        List<TraceEvent> sequence = [];
        foreach (var happened in events)
        {
            if (foldableIds.Contains(happened.Id))
            {
                sequence.Add(happened);
                continue;
            }

            if (sequence.Count > 0) yield return Folded(sequence);
            sequence.Clear();
            yield return TraceText.Line(happened);
        }

        if (sequence.Count > 0) yield return Folded(sequence);
    }

    private static string Folded(List<TraceEvent> sequence)
    {
        if (sequence is [var only]) return TraceText.Line(only);
        string types = string.Join(", ", sequence.Select(happened => happened.Type).Distinct());
        string nodes = string.Join(", ", sequence.Select(happened => happened.Node).Distinct().Order(StringComparer.Ordinal));
        return TraceText.Line(new TraceEvent(sequence[0].At, "", "repeats", $"{sequence.Count:N0} events as before: {types}; {nodes}"));
    }
}
