using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Everything that one incarnation of a node has seen and done up to an event. It decides what the node does next.</summary>
/// <remarks>It has the node's <see cref="IsVisible">visible</see> events since its start, and the suite's inputs. Events that are secret
/// (<see cref="MayDisclose"/>) and calls that only repeat others are left out.</remarks>
internal sealed class NodeHistory
{
    /// <summary>The most events that a question shows.</summary>
    public const int EventsMax = 20;

    private readonly List<TraceEvent> _events;
    private readonly Wording _wording;
    private readonly TraceEvent? _restoredSave;
    private readonly bool _hidesSaves;

    /// <summary>Collects the history of the node at which the last event happens.</summary>
    public NodeHistory(Run run, StudentCode code, TraceEvent last, bool showsSaves)
    {
        (_wording, Node) = (new Wording(run), last.Node);
        _hidesSaves = !showsSaves && run.Trace.Any(happened => happened.Event == EventKind.Save);
        var ofRun = run.Trace.TakeWhile(happened => happened.Id <= last.Id).ToList();
        var ofNode = ofRun.FindAll(happened => happened.Node == Node);
        var start = run.Index.ConditionAfter(last)?.Start ?? ofNode[0];
        _restoredSave = start.Variant == EventVariant.WithSavedState
            ? ofNode.FindLast(happened => happened.Event == EventKind.Save && happened.Id < start.Id)
            : null;

        var visible = VisibleSince(start, ofNode, showsSaves);
        (var inputs, HiddenSteps) = InputsFromSuite(run, ofRun, ofNode, start);
        var events = visible.Where(happened => MayDisclose(happened, code)).Concat(inputs).OrderBy(happened => happened.Id).ToList();
        var repeats = Repeats(events);
        _events = events.FindAll(happened => !repeats.Contains(happened));
        RepeatsNote = repeats.Count > 0 ? " If identical calls and replies repeat, it shows only the first and the last." : "";

        IsComplete = start.Event == EventKind.Start
            && visible.Append(_restoredSave).OfType<TraceEvent>().All(happened => CanShowInFull(happened, code))
            && !ofNode.Exists(IsSnapshotThatMatters)
            && !ofRun.Exists(Steps.IsRepair);

        // No event shows what a snapshot contains, or when the service asked for it. One from before the start matters only if the node
        // has restarted with its saved state.
        bool IsSnapshotThatMatters(TraceEvent happened) =>
            happened.Variant == EventVariant.WithSnapshot && (_restoredSave is not null || happened.Id > start.Id);
    }

    public string Node { get; }

    /// <summary>Whether the rows have all that the node knows.</summary>
    /// <remarks>They don't if the start is missing, an event is secret or shortened, or a snapshot matters. Nor do they after the plan's
    /// end, because then the suite calls the nodes without a step.</remarks>
    public bool IsComplete { get; }

    /// <summary>A further sentence for the caption if some calls were left out, because they only repeat others; otherwise empty.</summary>
    public string RepeatsNote { get; }

    /// <summary>The steps of the plan that may have called the node, but are not shown.</summary>
    public IReadOnlyList<string> HiddenSteps { get; }

    /// <summary>The events, oldest first.</summary>
    public IReadOnlyList<TraceEvent> Events => _events;

    /// <summary>Whether the node has only answered clients, without a restart. Then it replies what an earlier row has stored.</summary>
    public bool IsLookUp => _events.TrueForAll(happened => happened.Event == EventKind.Start
        ? happened.Variant == EventVariant.None
        : happened.Peer is null || TracedEvents.GroupOf(happened.Peer) == "client");

    /// <summary>A sentence that says what the table shows.</summary>
    public string Caption =>
        $"The table shows everything that {_wording.Introduce(Node)} has done since it started{(_hidesSaves ? ", except its saves" : "")}."
        + RepeatsNote;

    /// <summary>Whether an event is something that others can see of a node, or that happens to it.</summary>
    public static bool IsVisible(TraceEvent happened) =>
        happened.IsAtNode() && (happened.Is(EventRoles.Input | EventRoles.Output) || happened.Event is EventKind.Crash or EventKind.Pause);

    /// <summary>Whether an event may be shown. A type that the student hasn't declared is secret in a save, and also in a
    /// message if a reference solution takes part in the run.</summary>
    public static bool MayDisclose(TraceEvent happened, StudentCode code) => happened.Event == EventKind.Save
        ? code.All.Declares(happened.Type ?? "")
        : happened.Peer is null || code.WithReference.Count == 0 || code.All.Declares(happened.Type ?? "");

    /// <summary>Makes the rows for some of the events. A request that goes to several nodes at once takes one row.</summary>
    public IReadOnlyList<Row> Rows(IEnumerable<TraceEvent> events)
    {
        List<Row> rows = [];
        foreach (var happened in events)
        {
            if (happened.Event == EventKind.Send && rows is [.., { Events: [{ Event: EventKind.Send } first, ..] } row]
                && (first.At, first.Type, first.Content) == (happened.At, happened.Type, happened.Content))
            {
                rows[^1] = new Row($"{row.Text}, {_wording.NameOf(happened.Peer!)}", [.. row.Events, happened]);
            }
            else
            {
                rows.Add(new Row(Describe(happened) + ReferenceOf(happened, rows), [happened]));
            }
        }

        return rows;
    }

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

    private static bool CanShowInFull(TraceEvent happened, StudentCode code) =>
        MayDisclose(happened, code) && !RecordText.IsShortened(happened.Value ?? "");

    private static List<TraceEvent> VisibleSince(TraceEvent start, List<TraceEvent> ofNode, bool showsSaves)
    {
        var visible = ofNode.FindAll(happened =>
            happened.Id >= start.Id && IsVisible(happened) && (showsSaves || happened.Event != EventKind.Save));
        return visible.FindAll(happened => !IsProvisional(happened));

        // A suite may note a provisional result of a call before the final one.
        bool IsProvisional(TraceEvent result) => result.Event == EventKind.Return
            && visible.Exists(later => later.Event == EventKind.Return && later.Call == result.Call && later.Id > result.Id);
    }

    // Returns what the suite has set up and the steps that call the node, and also the keys of the steps that only may have called it.
    private (List<TraceEvent> Inputs, List<string> HiddenSteps) InputsFromSuite(
        Run run, List<TraceEvent> ofRun, List<TraceEvent> ofNode, TraceEvent start)
    {
        // The setup is what the suite announces at time zero, before its first step.
        var inputs = ofRun.TakeWhile(happened => happened.At == TimeSpan.Zero && Steps.At(happened) is null)
            .Where(happened => happened.Event == EventKind.Story).ToList();
        List<string> hiddenSteps = [];
        var effectsOf = ofNode.Where(happened => happened.Id > start.Id).ToLookup(happened => happened.Cause);
        foreach (var stepEvent in ofRun)
        {
            if (Steps.At(stepEvent) is not { } step || !run.IsInput(step)) continue;
            // A client's operation has its own event.
            if (effectsOf[stepEvent.Id].Any(effect => effect.Event == EventKind.Invoke)) continue;
            // A step that names no node may concern all of them, so it is shown even if it came before the start.
            bool? namesNodeFirst = Wording.IsAbout(step.Action, Node);
            bool namesNoNode = namesNodeFirst is null;
            bool reachesNode = namesNodeFirst == true || effectsOf[stepEvent.Id].Any(effect => effect.Is(EventRoles.Output));
            if (namesNoNode || (stepEvent.Id > start.Id && reachesNode)) inputs.Add(stepEvent);
            else if (stepEvent.Id > start.Id) hiddenSteps.Add(step.Key);
        }

        // Of equal inputs before the start, only the last one is shown.
        var earlier = inputs.Where(input => input.Id < start.Id).Reverse().DistinctBy(_wording.Action);
        return ([.. earlier, .. inputs.Where(input => input.Id > start.Id)], hiddenSteps);
    }

    // Finds the events to leave out: of five equal heartbeats with equal replies, those of the middle three. A call is left out if the
    // calls before and after it on its link are the same, and nothing new has happened since the one before.
    private static HashSet<TraceEvent> Repeats(List<TraceEvent> events)
    {
        var calls = events.Where(happened => happened.Peer is not null)
            .GroupBy(happened => happened.Call, (_, ends) => new Exchange([.. ends]));
        // A link has the calls of one direction, peer and type, in the order of time.
        var links = calls.GroupBy(call => (call.Request.Event, call.Request.Peer, call.Request.Type), (_, link) => link.ToList()).ToList();
        var repeated = links.SelectMany(link => link.Zip(link.Skip(1)))
            .Where(pair => pair.First.IsSameAs(pair.Second))
            .SelectMany(pair => pair.Second.Events).ToHashSet();
        // An event is news unless its call equals the one before it on the link.
        var news = events.FindAll(happened => !repeated.Contains(happened));
        return links.SelectMany(link => link.Zip(link.Skip(1), link.Skip(2)))
            .Where(three => three.First.IsSameAs(three.Second) && three.Second.IsSameAs(three.Third))
            .Where(three => !news.Exists(happened => happened.Id > three.First.Reply.Id && happened.Id < three.Second.Reply.Id))
            .SelectMany(three => three.Second.Events).ToHashSet();
    }

    // The node's events of one call, as its sender or as its receiver.
    private sealed record Exchange(List<TraceEvent> Events)
    {
        public TraceEvent Request => Events[0];

        // It exists if IsSameAs holds.
        public TraceEvent Reply => Events[1];

        // Only calls with a reply count as the same.
        public bool IsSameAs(Exchange other) =>
            Events is [_, { Value: not null }] && Events.Select(end => end.Value).SequenceEqual(other.Events.Select(end => end.Value));
    }
}
