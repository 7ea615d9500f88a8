using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Turns the trace of a run into the list of events that <c>replay</c> prints.</summary>
/// <remarks>
/// <para>A whole trace is too long to read. So the events are filtered, and the remote calls that merely repeat the previous call, such as
/// idle heartbeats, are <i>folded</i>: each unbroken sequence of their events becomes one line.</para>
/// <para>A node can run the solutions of several labs, as when kv-raft builds on raft. The calls between these solutions are listed only if
/// the user has chosen servers.</para>
/// </remarks>
/// <param name="servers">The servers whose events to list, such as <c>0,2</c> or <c>view/0</c>; null for all. Faults are always
/// listed.</param>
/// <param name="last">The number of lines to keep, counted from the end after folding; null for all.</param>
internal sealed class EventLines(string? servers, int? last)
{
    // The simulation records its own events and the scenario's under these names, in the place of a node's address such as 'view/0'.
    private static readonly string[] PseudoNodes = ["world", "tester"];

    /// <summary>Whether the user has chosen servers or a number of lines.</summary>
    public bool HasFilter => servers is not null || last is not null;

    /// <summary>Formats the events.</summary>
    /// <param name="diagnosis">The explanation of the run's failure, or null. The calls that it cites are never folded.</param>
    /// <exception cref="InputException">A server does not exist.</exception>
    public IEnumerable<string> Format(IReadOnlyList<TraceEvent> trace, Diagnosis? diagnosis = null)
    {
        // Only the address of a real node has a slash, so this leaves out the pseudo nodes.
        var nodes = trace.Select(happened => happened.Node).Distinct().Where(node => node.Contains('/', StringComparison.Ordinal));
        var chosen = ChosenNodes([.. nodes]);
        var shown = (chosen is null ? WithoutInnerCalls(trace) : trace)
            .Where(happened => chosen?.Contains(happened.Node) != false || happened.HasRole(EventRoles.Fault))
            .Where(happened => happened.Event != EventKind.Deviates || IsOperation(happened))
            .Select(happened => happened.Event == EventKind.Deviates ? AsStep(happened) : happened);
        return Fold(shown, FoldableIds(trace, diagnosis)).TakeLast(last ?? int.MaxValue);
    }

    // A deviation is anything that shrinking can remove from a run: a fault, a delay, or a generated client operation. Only operations are
    // listed, because the others, such as lost and late messages, also have events of their own.
    private static bool IsOperation(TraceEvent deviation) => deviation.Type == "operation";

    // An operation counts as a deviation only so that a run can shrink without it. For a reader, it is an ordinary step.
    private static TraceEvent AsStep(TraceEvent operation) =>
        new(operation.At, operation.Node, Kind: "step", operation.Text) { Id = operation.Id };

    // Returns the ids of the events of repeated calls. The calls that the diagnosis cites as evidence are left out, because a call can have
    // the same request and reply as the previous one, and still change the student's fields.
    private static HashSet<int> FoldableIds(IReadOnlyList<TraceEvent> trace, Diagnosis? diagnosis)
    {
        var callsWithEvidence =
            (diagnosis?.Evidence ?? []).Select(evidence => diagnosis!.Scene.Index.CallOf(evidence.Event)).OfType<TracedCall>();
        return [.. RepeatedCalls.FindEventIds(trace)
            .Except(callsWithEvidence.SelectMany(call => call.Events, (_, happened) => happened.Id))];
    }

    // Removes two kinds of noise from a listing of all nodes:
    // - the calls between the solutions of two labs on one node;
    // - the results of a client's methods, because the end of the client's operation (a Return event) shows them again.
    // An Enter event is a call of a method of a node's code, and an Exit event is a method's result. The Type of both is the method's name.
    private static IEnumerable<TraceEvent> WithoutInnerCalls(IReadOnlyList<TraceEvent> trace)
    {
        var clients = trace.Where(happened => happened.Event == EventKind.Return).Select(happened => happened.Node).ToHashSet();
        // An Enter's Variant says who called: None is the suite, and FromOtherLab is another lab's solution on the same node.
        var methodsByCaller =
            trace.Where(happened => happened.Event == EventKind.Enter).ToLookup(entry => entry.Variant, entry => entry.Type);
        // An Exit doesn't say who called a method of the submission. So keep the results of the methods that no other lab ever calls.
        var calledOnlyBySuite = methodsByCaller[EventVariant.None].Except(methodsByCaller[EventVariant.FromOtherLab]).ToHashSet();
        return trace.Where(happened => happened.Event switch
        {
            EventKind.Enter => happened.Variant != EventVariant.FromOtherLab,
            EventKind.Exit when clients.Contains(happened.Node) => false,
            // FromSuite: the method is the suite's, and the node's code has called it.
            EventKind.Exit => happened.Variant == EventVariant.FromSuite || calledOnlyBySuite.Contains(happened.Type),
            _ => true,
        });
    }

    // Resolves the user's list of servers to node addresses. Returns null to show all nodes.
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

            if (sequence.Count > 0) yield return SummaryLine(sequence);
            sequence.Clear();
            yield return TraceText.Line(happened);
        }

        if (sequence.Count > 0) yield return SummaryLine(sequence);
    }

    private static string SummaryLine(List<TraceEvent> sequence)
    {
        if (sequence is [var only]) return TraceText.Line(only);
        string types = string.Join(", ", sequence.Select(happened => happened.Type).Distinct());
        string nodes = string.Join(", ", sequence.Select(happened => happened.Node).Distinct().Order(StringComparer.Ordinal));
        return TraceText.Line(
            new TraceEvent(sequence[0].At, Node: "", Kind: "repeats", $"{sequence.Count:N0} events as before: {types}; {nodes}"));
    }
}
