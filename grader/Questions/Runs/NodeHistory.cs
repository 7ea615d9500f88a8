using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Everything that one incarnation of a node has seen and done up to an event. It decides what the node does next.</summary>
/// <remarks>It has the node's visible events since its start, and the <see cref="SuiteActions"/>. Secret events and
/// <see cref="RedundantCalls"/> are left out.</remarks>
internal sealed class NodeHistory
{
    /// <summary>The most events that a question shows.</summary>
    public const int EventsMax = 20;

    private readonly Wording _wording;
    private readonly bool _hidesSaves;

    // Null unless the node has restarted with its saved state.
    private readonly TraceEvent? _restoredSave;

    /// <summary>Collects the history of the node at which the last event happens.</summary>
    public NodeHistory(Run run, StudentCode code, TraceEvent last, bool showsSaves)
    {
        (_wording, Node) = (new Wording(run), last.Node);
        _hidesSaves = !showsSaves && run.Trace.Any(happened => happened.Event == EventKind.Save);
        var ofRun = run.Trace.TakeWhile(happened => happened.Id <= last.Id).ToList();
        var ofNode = ofRun.FindAll(happened => happened.Node == Node);
        var start = run.Index.ConditionAfter(last)?.Start ?? ofNode[0];
        _restoredSave = SaveRestoredAt(start, ofNode);

        var visible = VisibleSince(start, ofNode, showsSaves);
        var fromSuite = SuiteActions.On(Node, start, run, ofRun);
        var events = visible.Where(code.MayDisclose).Concat(fromSuite.Shown).OrderBy(happened => happened.Id).ToList();
        var repeats = RedundantCalls.In(events);
        Events = events.FindAll(happened => !repeats.Contains(happened));
        RepeatsNote = repeats.Count > 0 ? " If identical calls and replies repeat, it shows only the first and the last." : "";
        HiddenSteps = fromSuite.HiddenSteps;

        bool showsAllInFull = visible.Append(_restoredSave).OfType<TraceEvent>()
            .All(happened => code.MayDisclose(happened) && !RecordText.IsShortened(happened.Value ?? ""));
        // After the plan's end, the suite calls the nodes without a step.
        bool hasPlanEnded = ofRun.Exists(Steps.IsRepair);
        IsComplete = start.Event == EventKind.Start && showsAllInFull && !DependsOnSnapshot(ofNode, start) && !hasPlanEnded;
    }

    public string Node { get; }

    /// <summary>Whether the rows have all that the node knows.</summary>
    public bool IsComplete { get; }

    /// <summary>A further sentence for the caption if some calls were left out, because they only repeat others; otherwise empty.</summary>
    public string RepeatsNote { get; }

    /// <summary>The keys of the steps that may have called the node, but are not shown.</summary>
    public IReadOnlyList<string> HiddenSteps { get; }

    /// <summary>The events, oldest first.</summary>
    public IReadOnlyList<TraceEvent> Events { get; }

    /// <summary>A sentence that says what the table shows.</summary>
    public string Caption =>
        $"The table shows everything that {_wording.Introduce(Node)} has done since it started{(_hidesSaves ? ", except its saves" : "")}."
        + RepeatsNote;

    /// <summary>Whether an event is something that others can see of a node, or that happens to it.</summary>
    public static bool IsVisible(TraceEvent happened) =>
        happened.IsAtNode() && (happened.Is(EventRoles.Input | EventRoles.Output) || happened.Event is EventKind.Crash or EventKind.Pause);

    /// <summary>Makes the rows for some of the events. A request that goes to several nodes at once takes one row.</summary>
    public IReadOnlyList<Row> Rows(IEnumerable<TraceEvent> events)
    {
        List<Row> rows = [];
        foreach (var happened in events)
        {
            if (rows is [.., var above] && IsSameRequest(above.Events[0], happened))
                rows[^1] = new Row($"{above.Text}, {_wording.NameOf(happened.Peer!)}", [.. above.Events, happened]);
            else
                rows.Add(new Row(Describe(happened) + ReferenceOf(happened, rows), [happened]));
        }

        return rows;
    }

    private static bool IsSameRequest(TraceEvent first, TraceEvent second) => first.Event == EventKind.Send
        && (first.Event, first.At, first.Type, first.Content) == (second.Event, second.At, second.Type, second.Content);

    // Returns " (row 3)" for the end of a call that began in row 3, unless that is the row above. Several calls can be under way.
    private static string ReferenceOf(TraceEvent happened, List<Row> rows)
    {
        if (happened.Event is not (EventKind.Answer or EventKind.Timeout or EventKind.Reply)) return "";
        int begun = rows.FindLastIndex(row =>
            row.Events.Any(other => other.Call == happened.Call && other.Event is EventKind.Send or EventKind.Receive));
        return begun < 0 || begun == rows.Count - 1 ? "" : $" (row {begun + 1})";
    }

    private string Describe(TraceEvent happened) => happened.Event == EventKind.Start && _restoredSave is not null
        ? PlainText.Line($"restarts, and its disk has {Wording.Content(_restoredSave)}", most: 1000)
        : _wording.Action(happened);

    // No event shows what a snapshot contains, or when the service asked for it. One from before the start matters only if the node has
    // restarted with its saved state.
    private bool DependsOnSnapshot(List<TraceEvent> ofNode, TraceEvent start) =>
        ofNode.Exists(happened => happened.Variant == EventVariant.WithSnapshot && (_restoredSave is not null || happened.Id > start.Id));

    private static TraceEvent? SaveRestoredAt(TraceEvent start, List<TraceEvent> ofNode) => start.Variant == EventVariant.WithSavedState
        ? ofNode.FindLast(happened => happened.Event == EventKind.Save && happened.Id < start.Id)
        : null;

    private static List<TraceEvent> VisibleSince(TraceEvent start, List<TraceEvent> ofNode, bool showsSaves)
    {
        var visible = ofNode.FindAll(happened =>
            happened.Id >= start.Id && IsVisible(happened) && (showsSaves || happened.Event != EventKind.Save));
        return visible.FindAll(happened => !IsProvisional(happened));

        // A suite may note a provisional result of a call before the final one.
        bool IsProvisional(TraceEvent result) => result.Event == EventKind.Return
            && visible.Exists(later => later.Event == EventKind.Return && later.Call == result.Call && later.Id > result.Id);
    }
}
