using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Everything that a node has seen and done from its latest start up to a given event, as the table of a quiz question. From this
/// table and the code, a student should be able to work out what the node does next.</summary>
/// <remarks>
/// <para>The history merges the node's visible events with the test's actions that may affect the node (<see cref="SuiteActions"/>). It
/// leaves out repetitive calls (<see cref="RedundantCalls"/>), and events that would reveal a reference solution's data.</para>
/// <para>The node may know something that no row shows. So check <see cref="IsComplete"/> before presenting the table as the whole
/// history.</para>
/// <para>A remote call has a <c>Send</c> event at the caller, a <c>Receive</c> and a <c>Reply</c> at the receiver, and an <c>Answer</c> or
/// a <c>Timeout</c> back at the caller. These events share a <c>Call</c> number. An event's <c>Id</c> is its position in the run.</para>
/// </remarks>
internal sealed class NodeHistory
{
    /// <summary>The maximum number of events that a question may show.</summary>
    public const int EventsMax = 20;

    private readonly RunDescriber _wording;
    private readonly bool _hidesSaves;

    // The save from which the node has restarted; null if the node started with an empty disk.
    private readonly TraceEvent? _restoredSave;

    /// <summary>Collects the history of the node at which <paramref name="last"/> happens, up to and including that event.</summary>
    public NodeHistory(QuizRun run, StudentCode code, TraceEvent last, bool showsSaves)
    {
        (_wording, Node) = (new RunDescriber(run), last.Node);
        _hidesSaves = !showsSaves && run.Trace.Any(happened => happened.Event == EventKind.Save);
        var runEvents = run.Trace.TakeWhile(happened => happened.Id <= last.Id).ToList();
        var nodeEvents = runEvents.FindAll(happened => happened.Node == Node);
        // Find the node's latest start. If a long trace has dropped that event, use the node's oldest event instead.
        var start = run.Index.ConditionAfter(last)?.Start ?? nodeEvents[0];
        _restoredSave = SaveRestoredAt(start, nodeEvents);

        var visible = VisibleSince(start, nodeEvents, showsSaves);
        var fromSuite = SuiteActions.FindAffecting(Node, start, run, runEvents);
        // MayDisclose rejects the messages and saves that could reveal a reference solution's data.
        var events = visible.Where(code.MayDisclose).Concat(fromSuite.Shown).OrderBy(happened => happened.Id).ToList();
        var repeats = RedundantCalls.FindIn(events);
        Events = events.FindAll(happened => !repeats.Contains(happened));
        RepeatsNote = repeats.Count > 0 ? " If identical calls and replies repeat, it shows only the first and the last." : "";
        HiddenSteps = fromSuite.HiddenSteps;

        // Value is a message or a saved state as text, which the trace shortens if it is long.
        bool showsAllInFull = visible.Append(_restoredSave).OfType<TraceEvent>()
            .All(happened => code.MayDisclose(happened) && !RecordText.IsShortened(happened.Value ?? ""));
        // After its last step, the test ends all faults (the "repair"), and then calls the nodes directly. No step records these calls.
        bool hasPlanEnded = runEvents.Exists(PlanEvents.IsRepair);
        IsComplete = start.Event == EventKind.Start && showsAllInFull && !DependsOnSnapshot(nodeEvents, start) && !hasPlanEnded;
    }

    public string Node { get; }

    /// <summary>Whether the rows show everything that the node knows, apart from the effects of <see cref="HiddenSteps"/>.</summary>
    public bool IsComplete { get; }

    /// <summary>A sentence, with a leading space, to append to a caption if repeated calls were left out; otherwise empty.</summary>
    public string RepeatsNote { get; }

    /// <summary>The keys of the test's steps that may have called the node, but have no row. Replaying the run without such a step shows
    /// whether it matters.</summary>
    public IReadOnlyList<string> HiddenSteps { get; }

    /// <summary>The events, oldest first.</summary>
    public IReadOnlyList<TraceEvent> Events { get; }

    /// <summary>A sentence that says what the table shows.</summary>
    public string Caption =>
        $"The table shows everything that {_wording.NameWithGroupSize(Node)} has done since it started"
        + (_hidesSaves ? ", except its saves." : ".")
        + RepeatsNote;

    /// <summary>Whether an event can be observed from outside a node: an input, an output, a crash or a pause.</summary>
    /// <remarks>An input makes the node's code run, as a start, a message or a timeout does. An output is an action of that code, such as
    /// a send or a save.</remarks>
    public static bool IsVisible(TraceEvent happened) => happened.IsAtNode()
        && (happened.HasRole(EventRoles.Input | EventRoles.Output) || happened.Event is EventKind.Crash or EventKind.Pause);

    /// <summary>Turns some or all of <see cref="Events"/> into rows. A request that is sent to several nodes at once takes one
    /// row.</summary>
    public IReadOnlyList<Row> Rows(IEnumerable<TraceEvent> events)
    {
        List<Row> rows = [];
        foreach (var happened in events)
        {
            if (rows is [.., var above] && IsSameRequest(above.Events[0], happened))
                rows[^1] = new Row($"{above.Text}, {_wording.NameOf(happened.Peer!)}", [.. above.Events, happened]);
            else
                rows.Add(new Row(Describe(happened) + RequestReference(happened, rows), [happened]));
        }

        return rows;
    }

    // Content is a hash of the message.
    private static bool IsSameRequest(TraceEvent first, TraceEvent second) => first.Event == EventKind.Send
        && (first.Event, first.At, first.Type, first.Content) == (second.Event, second.At, second.Type, second.Content);

    // Several calls can be in progress, so a reply or a timeout points back to its request with a suffix such as " (row 3)". The suffix is
    // omitted if the request is in the row directly above, or not in the table.
    private static string RequestReference(TraceEvent happened, List<Row> rows)
    {
        if (happened.Event is not (EventKind.Answer or EventKind.Timeout or EventKind.Reply)) return "";
        int requestIndex = rows.FindLastIndex(row =>
            row.Events.Any(other => other.Call == happened.Call && other.Event is EventKind.Send or EventKind.Receive));
        return requestIndex < 0 || requestIndex == rows.Count - 1 ? "" : $" (row {requestIndex + 1})";
    }

    private string Describe(TraceEvent happened) => happened.Event == EventKind.Start && _restoredSave is not null
        ? PlainText.Line($"restarts, and its disk has {RunDescriber.PayloadText(_restoredSave)}", most: 1000)
        : _wording.DescribeEvent(happened);

    // A save may include a snapshot of the service's state. The trace shows neither the snapshot's content nor when the service asked for
    // it, so a history that depends on a snapshot is incomplete. A snapshot from before the start matters only if the node has restarted
    // with its saved state.
    private bool DependsOnSnapshot(List<TraceEvent> nodeEvents, TraceEvent start) => nodeEvents.Exists(happened =>
        happened.Variant == EventVariant.WithSnapshot && (_restoredSave is not null || happened.Id > start.Id));

    private static TraceEvent? SaveRestoredAt(TraceEvent start, List<TraceEvent> nodeEvents) => start.Variant == EventVariant.WithSavedState
        ? nodeEvents.FindLast(happened => happened.Event == EventKind.Save && happened.Id < start.Id)
        : null;

    private static List<TraceEvent> VisibleSince(TraceEvent start, List<TraceEvent> nodeEvents, bool showsSaves)
    {
        var visible = nodeEvents.FindAll(happened =>
            happened.Id >= start.Id && IsVisible(happened) && (showsSaves || happened.Event != EventKind.Save));
        return visible.FindAll(happened => !IsProvisional(happened));

        // A client's operation may have several Return events: a provisional result, and later the final one. Only the last is shown.
        bool IsProvisional(TraceEvent result) => result.Event == EventKind.Return
            && visible.Exists(later => later.Event == EventKind.Return && later.Call == result.Call && later.Id > result.Id);
    }
}
