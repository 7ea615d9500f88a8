using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Everything that one incarnation of a node has seen and done up to an event. It decides what the node does next.</summary>
internal sealed class NodeHistory
{
    /// <summary>The most events that a question shows.</summary>
    public const int EventsMax = 20;

    private readonly List<TraceEvent> _events;
    private readonly Wording _wording;
    private readonly TraceEvent? _disk;
    private readonly bool _hidesSaves;

    /// <summary>Collects a history.</summary>
    /// <param name="run">The traced run.</param>
    /// <param name="code">The student's code.</param>
    /// <param name="last">The node's last event in the history.</param>
    /// <param name="showsSaves">Whether saves are shown.</param>
    public NodeHistory(Run run, StudentCode code, TraceEvent last, bool showsSaves)
    {
        (_wording, Node) = (new Wording(run), last.Node);
        var before = run.Trace.TakeWhile(happened => happened.Id <= last.Id).ToList();
        var own = before.FindAll(happened => happened.Node == Node);
        var start = run.Index.ConditionAfter(last)?.Start ?? own[0];
        _disk = start.Variant == EventVariant.WithSavedState ? own.FindLast(one => one.Event == EventKind.Save && one.Id < start.Id) : null;
        var shown = own.FindAll(one => one.Id >= start.Id && IsVisible(one) && (showsSaves || one.Event != EventKind.Save));
        // A suite may note a provisional result first.
        shown.RemoveAll(one => one.Event == EventKind.Return
            && shown.Exists(later => later.Event == EventKind.Return && later.Call == one.Call && later.Id > one.Id));
        _hidesSaves = !showsSaves && run.Trace.Any(happened => happened.Event == EventKind.Save);
        var inputs = Inputs(run, before, own, start);
        _events = [.. WithoutRepeats([.. shown.Where(one => IsShown(one, code)).Concat(inputs).OrderBy(one => one.Id)])];
        // No event shows what a snapshot contains, or when the service asked for it.
        IsComplete = start.Event == EventKind.Start
            && shown.Append(_disk).All(one => one is null || (IsShown(one, code) && !RecordText.IsShortened(one.Value ?? "")))
            && !own.Exists(one => one.Variant == EventVariant.WithSnapshot && (_disk is not null || one.Id > start.Id))
            && !before.Exists(Steps.IsRepair);
    }

    public string Node { get; }

    /// <summary>Whether the rows have all that the node knows. After a plan, the suite calls the nodes without a step.</summary>
    public bool IsComplete { get; }

    /// <summary>A further sentence for the caption if some calls were left out, because they only repeat others; otherwise empty.</summary>
    public string Gaps { get; private set; } = "";

    /// <summary>The steps of the plan that may have called the node, but are not shown.</summary>
    public List<string> HiddenSteps { get; } = [];

    /// <summary>The events, oldest first.</summary>
    public IReadOnlyList<TraceEvent> Events => _events;

    /// <summary>Whether the node has only answered clients, without a restart. Then it replies what an earlier row has stored.</summary>
    public bool IsLookUp => _events.TrueForAll(happened => happened.Event == EventKind.Start
        ? happened.Variant == EventVariant.None
        : happened.Peer is null || TracedEvents.GroupOf(happened.Peer) == "client");

    /// <summary>A sentence that says what the table shows.</summary>
    public string Caption =>
        $"The table shows everything that {_wording.Introduce(Node)} has done since it started{(_hidesSaves ? ", except its saves" : "")}."
        + Gaps;

    /// <summary>Whether an event is something that others can see of a node, or that happens to it.</summary>
    public static bool IsVisible(TraceEvent happened) =>
        happened.IsAtNode() && (happened.Is(EventRoles.Input | EventRoles.Output) || happened.Event is EventKind.Crash or EventKind.Pause);

    /// <summary>Whether an event may be shown. Those of a reference solution, or of the suite's own servers, must not be.</summary>
    public static bool IsShown(TraceEvent happened, StudentCode code) => happened.Event == EventKind.Save
        ? code.All.Declares(happened.Type ?? "")
        : happened.Peer is null || code.WithReference.Count == 0 || code.All.Declares(happened.Type ?? "");

    /// <summary>Makes the rows for some of the events.</summary>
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

    // Several calls of one type can be under way between two nodes.
    private static string ReferenceOf(TraceEvent happened, List<Row> rows)
    {
        if (happened.Event is not (EventKind.Answer or EventKind.Timeout or EventKind.Reply)) return "";
        int begun = rows.FindLastIndex(row =>
            row.Events.Any(other => other.Call == happened.Call && other.Event is EventKind.Send or EventKind.Receive));
        return begun < 0 || begun == rows.Count - 1 ? "" : $" (row {begun + 1})";
    }

    private string Describe(TraceEvent happened) => happened.Event == EventKind.Start && _disk is not null
        ? PlainText.Line($"restarts, and its disk has {Wording.Content(_disk)}", most: 1000)
        : _wording.Action(happened);

    // What the suite has set up, and the steps that call the node. A client's operation has its own event.
    private List<TraceEvent> Inputs(Run run, List<TraceEvent> before, List<TraceEvent> own, TraceEvent start)
    {
        var inputs = before.TakeWhile(happened => happened.At == TimeSpan.Zero && Steps.At(happened) is null)
            .Where(happened => happened.Event == EventKind.Story).ToList();
        var caused = own.Where(happened => happened.Id > start.Id).ToLookup(happened => happened.Cause);
        foreach (var noted in before)
        {
            if (Steps.At(noted) is not { } step || !run.IsInput(step)) continue;
            if (caused[noted.Id].Any(one => one.Event == EventKind.Invoke)) continue;
            bool isShown = Wording.IsAbout(step.Action, Node) is not { } isAbout
                || (noted.Id > start.Id && (isAbout || caused[noted.Id].Any(one => one.Is(EventRoles.Output))));
            if (isShown) inputs.Add(noted);
            else if (noted.Id > start.Id) HiddenSteps.Add(step.Key);
        }

        var earlier = inputs.Where(one => one.Id < start.Id).Reverse().DistinctBy(_wording.Action);
        return [.. earlier, .. inputs.Where(one => one.Id > start.Id)];
    }

    // A call is left out if the calls before and after it on its link are the same, and nothing new has happened since the one before.
    private IEnumerable<TraceEvent> WithoutRepeats(List<TraceEvent> events)
    {
        var links = events.Where(happened => happened.Peer is not null).GroupBy(happened => happened.Call, (_, call) => call.ToList())
            .GroupBy(call => (call[0].Event, call[0].Peer, call[0].Type), (_, link) => link.ToList()).ToList();
        var repeated = links.SelectMany(link => link.Zip(link.Skip(1))).Where(pair => IsSame(pair.First, pair.Second))
            .SelectMany(pair => pair.Second).ToHashSet();
        var news = events.FindAll(happened => !repeated.Contains(happened));
        var skipped = links.SelectMany(link => link.Zip(link.Skip(1), link.Skip(2)))
            .Where(calls => IsSame(calls.First, calls.Second) && IsSame(calls.Second, calls.Third))
            .Where(calls => !news.Exists(one => one.Id > calls.First[1].Id && one.Id < calls.Second[1].Id))
            .SelectMany(calls => calls.Second).ToHashSet();
        if (skipped.Count > 0) Gaps = " If identical calls and replies repeat, it shows only the first and the last.";
        return events.Where(happened => !skipped.Contains(happened));

        static bool IsSame(List<TraceEvent> one, List<TraceEvent> other) =>
            one is [_, { Value: not null }] && one.Select(end => end.Value).SequenceEqual(other.Select(end => end.Value));
    }
}
