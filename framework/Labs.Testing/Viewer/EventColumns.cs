using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Turns the events of a run into columns of numbers, which make a page small and fast to read.</summary>
/// <remarks>Each column has a number for each event, encoded as in <see cref="PageData"/>. For example, event <c>i</c> is at the node
/// <c>texts[node[i]]</c>. Times and events are written as differences, because small numbers take less space.</remarks>
internal sealed class EventColumns(RunResult run, Wording words, PageTexts texts, SourceExcerpts code)
{
    // The name under which suites show how much of its log a server has applied.
    private const string AppliedState = "applied";

    // A long run repeats a few messages many thousand times.
    private readonly Dictionary<(EventKind Kind, string Text), int> _rowTextIndexes = [];

    public List<(string Name, long[] Values)> Create(RunIndex index, RunFocus focus)
    {
        var previousTicks = index.Events.Select(happened => happened.At.Ticks).Prepend(0);
        var losses = index.Events.Where(lost => lost.Event == EventKind.Lost).ToLookup(lost => lost.Cause, lost => lost.Value);
        return
        [
            ("at", [.. index.Events.Zip(previousTicks, (happened, previous) => happened.At.Ticks - previous)]),
            Column("node", happened => texts.IndexOfNode(happened.Node)),
            Column("kind", happened => texts.IndexOf(happened.Kind)),
            Column("text", happened => RowTextIndex(happened)),
            // The distance back to the event's cause; 0 if it has none.
            Column("cause", happened => happened.Id - (focus.CauseOf(happened) ?? happened).Id),
            // The distance back to the first event of its call.
            Column("call", happened => happened.Call == 0 ? PageData.NoEvent : happened.Id - happened.Call),
            Column("peer", happened => texts.IndexOfNode(happened.Peer)),
            Column("type", happened => texts.IndexOf(happened.Type)),
            // Its call brings no news, like most heartbeats.
            Flag("repeated", happened => index.Repeated.Contains(happened.Id)),
            Flag("hidden", focus.IsHidden),
            Flag("arrives", happened => happened.Event is EventKind.Receive or EventKind.Answer or EventKind.Late),
            Flag("turns", IsTurningPoint),
            Flag("delayed", happened => happened.Variant == EventVariant.Delayed),
            // Why the message that it has sent was lost; the empty text if it was not.
            Column("fate", happened => texts.IndexOf(losses[happened.Id].LastOrDefault())),
            Column("source", happened => code.NumberOf(happened.Source)),
            Column("caller", happened => code.NumberOf(happened.Caller ?? happened.Outer)),
        ];

        (string, long[]) Column(string name, Func<TraceEvent, long> valueOf) => (name, [.. index.Events.Select(valueOf)]);

        (string, long[]) Flag(string name, Func<TraceEvent, bool> holds) => Column(name, happened => holds(happened) ? 1 : 0);
    }

    // Only the text of a message is reused. Other rows can depend on more than their event's kind and text.
    private int RowTextIndex(TraceEvent happened)
    {
        var key = (happened.Event, happened.Text);
        if (happened.Peer is null || !_rowTextIndexes.ContainsKey(key))
            _rowTextIndexes[key] = texts.IndexOf(RowText(happened));
        return _rowTextIndexes[key];
    }

    // A turning point is a restart, a crash, or a change of any state except the progress of the log and the links.
    private static bool IsTurningPoint(TraceEvent happened) =>
        happened is { Event: EventKind.Crash } or { Event: EventKind.Start, Variant: not EventVariant.None }
        || (happened.State ?? []).Any(value =>
            value is { Role: not (StateRole.Log or StateRole.Commit or StateRole.Cut), Name: not AppliedState });

    // The row already has the other node, and less punctuation lets most messages fit.
    private string RowText(TraceEvent happened) => happened switch
    {
        { Event: EventKind.Lost } => words.In($"{happened.Type} to {happened.Peer}: {happened.Value}"),
        { Event: EventKind.Save or EventKind.Call } => RecordText.Compact(happened.Text),
        { Peer: not null, Value: { } message } => RecordText.Compact(message),
        { Event: EventKind.Log } => happened.Text,
        { Event: EventKind.Throw, Source: { } line } => $"{happened.Type} at {line}",
        { Event: EventKind.Throw } => happened.Text,
        { Event: EventKind.Failure } => FailureRowText(happened, run.Failure?.Violation),
        { Event: EventKind.Explanation } => FailureRowText(happened, run.Explanation?.Violation),
        _ => words.In(happened.Text),
    };

    // A run can have two failures, and only the one that counts is known in parts.
    private string FailureRowText(TraceEvent happened, Violation? found) =>
        found?.Text == happened.Text ? words.In(found).Text : words.In(happened.Text);
}
