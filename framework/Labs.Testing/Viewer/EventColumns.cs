using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Encodes the events of a run for the HTML page that draws them, as one array of numbers (a <i>column</i>) per
/// property.</summary>
/// <remarks>
/// <para>A run can have very many events, and columns are smaller and faster to load than an object per event. Strings and source lines are
/// stored once, in the tables <c>texts</c> and <c>excerpts</c>, and a column holds references to them. For example, event <c>i</c> happens
/// at the node <c>texts[node[i]]</c>. Times and references to events are delta-encoded, because small numbers take less space.</para>
/// <para>The page's scripts, beginning with <c>Scripts/run.js</c>, read the columns by name. They can also open an older page for
/// comparison, so keep each column's name and meaning. <see cref="PageData"/> describes the rest of the format.</para>
/// </remarks>
/// <param name="words">Rewrites texts in the notation of reports, for example <c>raft/0</c> as <c>server 0</c>.</param>
internal sealed class EventColumns(RunResult run, PhraseFormatter words, PageTexts texts, SourceExcerpts excerpts)
{
    // The name of the state value in which a lab's tests show how much of its log a server has applied.
    private const string AppliedState = "applied";

    // A cache of indexes into "texts". A long run repeats a few messages thousands of times, and each should be formatted only once.
    private readonly Dictionary<(EventKind Kind, string Text), int> _rowTextIndexes = [];

    /// <summary>Returns the columns, and fills the two tables with the strings and source lines that they use.</summary>
    /// <param name="focus">Corrects causes that would mislead a reader, and hides events whose row would repeat another row.</param>
    public List<(string Name, long[] Values)> Create(RunIndex index, RunFocus focus)
    {
        var previousTicks = index.Events.Select(happened => happened.At.Ticks).Prepend(0);
        // In a Lost event, Cause is the Id of the event that sent the message, and Value is the reason for the loss.
        var lossReasonsBySend = index.Events.Where(lost => lost.Event == EventKind.Lost).ToLookup(lost => lost.Cause, lost => lost.Value);
        return
        [
            // The ticks since the previous event.
            ("at", [.. index.Events.Zip(previousTicks, (happened, previous) => happened.At.Ticks - previous)]),
            Column("node", happened => texts.IndexOfNode(happened.Node)),
            // Kind is the event's kind as a word, which a lab may choose itself. Event is the same kind as an enum.
            Column("kind", happened => texts.IndexOf(happened.Kind)),
            Column("text", happened => RowTextIndex(happened)),
            // How many events back the event's cause is; 0 if it has none.
            Column("cause", happened => happened.Id - (focus.CauseOf(happened) ?? happened).Id),
            // How many events back the event's remote call or client operation began; 0 in its first event, and NoEvent outside any call.
            Column("call", happened => happened.Call == 0 ? PageData.NoEvent : happened.Id - happened.Call),
            // For a message, the node at the other end.
            Column("peer", happened => texts.IndexOfNode(happened.Peer)),
            // The name by which similar events are grouped, such as a request's type.
            Column("type", happened => texts.IndexOf(happened.Type)),
            // Part of a call that merely repeats the previous call, such as an idle heartbeat. The page folds these events away.
            Flag("repeated", happened => index.RepeatedCallEventIds.Contains(happened.Id)),
            Flag("hidden", focus.IsHidden),
            // A request arrives (Receive), or a reply does, in time (Answer) or not (Late). The cause is the event that sent the message.
            Flag("arrives", happened => happened.Event is EventKind.Receive or EventKind.Answer or EventKind.Late),
            Flag("turns", IsTurningPoint),
            Flag("delayed", happened => happened.Variant == EventVariant.Delayed),
            // If the event sent a message that was lost, the reason for the loss; otherwise the empty text.
            Column("fate", happened => texts.IndexOf(lossReasonsBySend[happened.Id].LastOrDefault())),
            // The submission's line behind the event, and a line from which that code was called: the direct caller if it is known, or
            // else the call in the submission's outermost class (Outer).
            Column("source", happened => excerpts.NumberOf(happened.Source)),
            Column("caller", happened => excerpts.NumberOf(happened.Caller ?? happened.Outer)),
        ];

        (string, long[]) Column(string name, Func<TraceEvent, long> valueOf) => (name, [.. index.Events.Select(valueOf)]);

        (string, long[]) Flag(string name, Func<TraceEvent, bool> holds) => Column(name, happened => holds(happened) ? 1 : 0);
    }

    // Events without a Peer are not messages, and are formatted each time, because their rows can depend on more than the cache's key.
    private int RowTextIndex(TraceEvent happened)
    {
        var key = (happened.Event, happened.Text);
        if (happened.Peer is null || !_rowTextIndexes.ContainsKey(key))
            _rowTextIndexes[key] = texts.IndexOf(RowText(happened));
        return _rowTextIndexes[key];
    }

    // A turning point is an event that the page offers as context for what a node does later: a crash, a restart (a Start with a variant),
    // or a change of state, such as a new term or role. State lists the values that the event has changed. The progress of the log (Log,
    // Commit, AppliedState) and changes of the network's links (Cut) don't count.
    private static bool IsTurningPoint(TraceEvent happened) =>
        happened is { Event: EventKind.Crash } or { Event: EventKind.Start, Variant: not EventVariant.None }
        || (happened.State ?? []).Any(value =>
            value is { Role: not (StateRole.Log or StateRole.Commit or StateRole.Cut), Name: not AppliedState });

    // Returns the text of the event's row in the page's list. The row shows the peer separately, so a message's text leaves it out. Records
    // are compacted, as in Vote(Term=3), so that most messages fit into the row. Here, EventKind.Call is a node's call of a test object,
    // such as its state machine. Explanation is the first wrong state that was found inside a server.
    private string RowText(TraceEvent happened) => happened switch
    {
        { Event: EventKind.Lost } => words.Reword($"{happened.Type} to {happened.Peer}: {happened.Value}"),
        { Event: EventKind.Save or EventKind.Call } => RecordText.Compact(happened.Text),
        { Peer: not null, Value: { } message } => RecordText.Compact(message),
        { Event: EventKind.Log } => happened.Text,
        { Event: EventKind.Throw, Source: { } line } => $"{happened.Type} at {line}",
        { Event: EventKind.Throw } => happened.Text,
        { Event: EventKind.Failure } => FailureRowText(happened, run.Failure?.Violation),
        { Event: EventKind.Explanation } => FailureRowText(happened, run.Explanation?.Violation),
        _ => words.Reword(happened.Text),
    };

    // A Violation is a failure's text in structured form. Prefer it, because rewording a Violation leaves an exception's message intact.
    // A run can have two failure events but keeps only one Violation, so compare the texts to see whether it belongs to this event.
    private string FailureRowText(TraceEvent happened, Violation? violation) =>
        violation?.Text == happened.Text ? words.Reword(violation).Text : words.Reword(happened.Text);
}
