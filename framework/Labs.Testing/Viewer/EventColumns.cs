using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Packs the events of a simulated run into arrays of numbers, so that the HTML page that draws the run stays small.</summary>
/// <remarks>
/// <para>There is one array, a <i>column</i>, per property, and event <c>i</c> is at index <c>i</c> of each column. Strings and source
/// lines are stored once, in <c>texts</c> and <c>excerpts</c>, and a column refers to them by number. Times and references to events are
/// delta-encoded. For example, a request that is sent at tick 50 and arrives at tick 70 gives:</para>
/// <code>
/// at: [50, 20], node: [1, 2], peer: [2, 1], cause: [0, 1], arrives: [0, 1]
/// </code>
/// <para>Here <c>texts[1]</c> names the sender, and <c>texts[2]</c> the receiver. The arrival's cause is one event back.</para>
/// <para>The page's scripts, beginning with <c>Scripts/run.js</c>, read the columns by name. They can also open an older page for
/// comparison, so keep each column's name and meaning. Check a change with the tests in <c>grader/tests/Labs.Pages.Tests/Viewer</c>.</para>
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
            // TraceEvent has its kind twice: as a word (Kind) and as an enum (Event). The page gets the word, because a lab may add words
            // that the enum lacks.
            Column("kind", happened => texts.IndexOf(happened.Kind)),
            Column("text", happened => RowTextIndex(happened)),
            // How many events back the event's cause is; 0 if it has none.
            Column("cause", happened => happened.Id - (focus.CauseOf(happened) ?? happened).Id),
            // Groups the events of one remote call or client operation: how many events back the group began. It is 0 in the first event,
            // and NoEvent for an event in no group.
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
            // Marks the turning points of a node, such as a crash or a new term.
            Flag("turns", IsTurningPoint),
            Flag("delayed", happened => happened.Variant == EventVariant.Delayed),
            // What became of the message that the event sent: the reason for its loss, or the empty text if nothing was lost.
            Column("fate", happened => texts.IndexOf(lossReasonsBySend[happened.Id].LastOrDefault())),
            // The submission's line behind the event, and a line from which that code was called: the direct caller if it is known, or
            // else the call in the submission's outermost class (Outer).
            Column("source", happened => excerpts.NumberOf(happened.Source)),
            Column("caller", happened => excerpts.NumberOf(happened.Caller ?? happened.Outer)),
        ];

        (string, long[]) Column(string name, Func<TraceEvent, long> valueOf) => (name, [.. index.Events.Select(valueOf)]);

        (string, long[]) Flag(string name, Func<TraceEvent, bool> holds) => Column(name, happened => holds(happened) ? 1 : 0);
    }

    // Only a message (an event with a Peer) may reuse a cached text. Other events are formatted each time, because their rows can depend on
    // more than the key. Their entries don't disturb those of messages, because the key includes the kind.
    private int RowTextIndex(TraceEvent happened)
    {
        var key = (happened.Event, happened.Text);
        if (happened.Peer is null || !_rowTextIndexes.ContainsKey(key))
            _rowTextIndexes[key] = texts.IndexOf(RowText(happened));
        return _rowTextIndexes[key];
    }

    // When the page explains what a node did, it also lists the node's earlier turning points. These are its crashes, its restarts (a Start
    // with any variant), and the events that changed a state value, such as its term or role.
    private static bool IsTurningPoint(TraceEvent happened) =>
        happened is { Event: EventKind.Crash } or { Event: EventKind.Start, Variant: not EventVariant.None }
        // Routine progress of the log (Log, Commit, AppliedState) and changes of the network's links (Cut) don't count.
        || (happened.State ?? []).Any(value =>
            value is { Role: not (StateRole.Log or StateRole.Commit or StateRole.Cut), Name: not AppliedState });

    // Returns the text of the event's row in the page's list. Records are compacted, as in Vote(Term=3), to fit into the row.
    private string RowText(TraceEvent happened) => happened switch
    {
        // A loss has a Peer and a Value too, so this case must come before the general case for messages.
        { Event: EventKind.Lost } => words.Reword($"{happened.Type} to {happened.Peer}: {happened.Value}"),
        // A Call event is local: the node invokes an object of the tests, such as its state machine.
        { Event: EventKind.Save or EventKind.Call } => RecordText.Compact(happened.Text),
        // Any other message shows only its content, because the page displays the peer separately.
        { Peer: not null, Value: { } message } => RecordText.Compact(message),
        { Event: EventKind.Log } => happened.Text,
        { Event: EventKind.Throw, Source: { } line } => $"{happened.Type} at {line}",
        { Event: EventKind.Throw } => happened.Text,
        { Event: EventKind.Failure } => FailureRowText(happened, run.Failure?.Violation),
        // The first wrong state that was found inside a server.
        { Event: EventKind.Explanation } => FailureRowText(happened, run.Explanation?.Violation),
        _ => words.Reword(happened.Text),
    };

    // A Violation is a failure's text in structured form. Prefer it, because rewording a Violation leaves an exception's message intact.
    // A run can have two failure events but keeps only one Violation, so compare the texts to see whether it belongs to this event.
    private string FailureRowText(TraceEvent happened, Violation? violation) =>
        violation?.Text == happened.Text ? words.Reword(violation).Text : words.Reword(happened.Text);
}
