using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Terminal;

/// <summary>Formats the events of a run as lines, and combines repeated calls into one line.</summary>
/// <param name="servers">The servers whose events to write, such as <c>0,2</c> or <c>view/0</c>; null for all. Faults are always
/// written.</param>
/// <param name="last">The number of lines at the end to write; null for all.</param>
internal sealed class EventLines(string? servers, int? last)
{
    /// <summary>Whether the user has chosen servers or a number of lines.</summary>
    public bool HasFilter => servers is not null || last is not null;

    /// <summary>Formats the events.</summary>
    /// <param name="trace">The events.</param>
    /// <param name="diagnosis">The explanation of the run's failure, whose events are never combined; null if there is none.</param>
    /// <exception cref="InputException">A server does not exist.</exception>
    public IEnumerable<string> Of(IReadOnlyList<TraceEvent> trace, Diagnosis? diagnosis = null)
    {
        var nodes = trace.Select(happened => happened.Node).Distinct().Where(node => node.Contains('/', StringComparison.Ordinal));
        var chosen = Choose([.. nodes]);
        var shown = (chosen is null ? WithoutInnerCalls(trace) : trace)
            .Where(happened => chosen?.Contains(happened.Node) != false || happened.Is(EventRoles.Fault))
            // Lost and late messages have separate events.
            .Where(happened => happened.Event != EventKind.Deviates || happened.Type == "operation")
            .Select(happened => happened.Event == EventKind.Deviates ? AsStep(happened) : happened);
        return Fold(shown, Foldable(trace, diagnosis)).TakeLast(last ?? int.MaxValue);
    }

    // An operation counts as a deviation only so that a run can shrink without it. For a reader, it is an ordinary step.
    private static TraceEvent AsStep(TraceEvent operation) =>
        new(operation.At, operation.Node, "step", operation.Text) { Id = operation.Id };

    // A call can look like the previous one, and still change the student's fields. If the timeline tells of it, all its events stay.
    private static HashSet<int> Foldable(IReadOnlyList<TraceEvent> trace, Diagnosis? diagnosis)
    {
        var told = (diagnosis?.Evidence ?? []).Select(evidence => diagnosis!.Scene.Index.CallOf(evidence.Event)).OfType<TracedCall>();
        return [.. RepeatedCalls.In(trace).Except(told.SelectMany(call => call.Events, (_, happened) => happened.Id))];
    }

    // The calls between the layers of one node, and the results that a client's operation repeats, are printed only for chosen servers.
    private static IEnumerable<TraceEvent> WithoutInnerCalls(IReadOnlyList<TraceEvent> trace)
    {
        var clients = trace.Where(happened => happened.Event == EventKind.Return).Select(happened => happened.Node).ToHashSet();
        var entries = trace.Where(happened => happened.Event == EventKind.Enter).ToLookup(entry => entry.Variant, entry => entry.Type);
        var calledBySuite = entries[EventVariant.None].Except(entries[EventVariant.FromOtherLab]).ToHashSet();
        return trace.Where(happened => happened.Event switch
        {
            EventKind.Enter => happened.Variant != EventVariant.FromOtherLab,
            EventKind.Exit when clients.Contains(happened.Node) => false,
            EventKind.Exit => happened.Variant == EventVariant.FromSuite || calledBySuite.Contains(happened.Type),
            _ => true,
        });
    }

    private HashSet<string>? Choose(string[] nodes)
    {
        // If the trial was killed at a limit, there are no events.
        if (servers is null || nodes.Length == 0) return null;
        HashSet<string> chosen = ["world", "tester"];
        foreach (string server in servers.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            // A number means servers. Clients have numbers, too.
            string[] found = [.. nodes.Where(node => node == server
                || (node.EndsWith($"/{server}", StringComparison.Ordinal) && !node.StartsWith("client", StringComparison.Ordinal)))];
            if (found.Length == 0) throw new InputException($"this run has no server '{server}'; its nodes are {string.Join(", ", nodes)}");
            chosen.UnionWith(found);
        }

        return chosen;
    }

    private static IEnumerable<string> Fold(IEnumerable<TraceEvent> events, HashSet<int> repeated)
    {
        List<TraceEvent> alike = [];
        foreach (var happened in events)
        {
            if (repeated.Contains(happened.Id))
            {
                alike.Add(happened);
                continue;
            }

            if (alike.Count > 0) yield return Folded(alike);
            alike.Clear();
            yield return TraceText.Line(happened);
        }

        if (alike.Count > 0) yield return Folded(alike);
    }

    private static string Folded(List<TraceEvent> alike)
    {
        if (alike is [var only]) return TraceText.Line(only);
        string types = string.Join(", ", alike.Select(happened => happened.Type).Distinct());
        string nodes = string.Join(", ", alike.Select(happened => happened.Node).Distinct().Order(StringComparer.Ordinal));
        return TraceText.Line(new TraceEvent(alike[0].At, "", "repeats", $"{alike.Count:N0} events as before: {types}; {nodes}"));
    }
}
