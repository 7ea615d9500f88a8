using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>A point in a run at which a quiz can ask the student to predict a node's behavior: what the node replies, or which state it has
/// on disk when it crashes.</summary>
/// <remarks>
/// <para>The question shows a table of the node's events from its latest start up to this point (its <see cref="NodeHistory"/>). Each
/// subclass recognizes one kind of moment and words its question.</para>
/// <para>A remote call that succeeds has four events: the caller's <c>Send</c>, the receiver's <c>Receive</c> and <c>Reply</c>, and the
/// caller's <c>Answer</c> when the reply arrives. They share a <c>Call</c> number. Many events can have the same virtual time (<c>At</c>),
/// so only their <c>Id</c> gives their order.</para>
/// </remarks>
/// <param name="Last">The last event that the table shows.</param>
/// <param name="Answer">The reply or the save whose content the student must predict. It is unrelated to <c>EventKind.Answer</c>.</param>
/// <param name="End">The event that a replay must reach for the whole moment to occur again.</param>
internal abstract record NodeMoment(QuizRun Run, TraceEvent Last, TraceEvent Answer, TraceEvent End)
{
    /// <summary>The fewest events that a question's table may show.</summary>
    public const int RowsMin = 4;

    // A history with more events than this won't fit into a table, even after its repeated calls have been left out.
    private const int HistoryEventsMax = 150;

    /// <summary>The right answer: the reply or the saved state as text, such as <c>VoteReply(Term=3)</c>.</summary>
    public string AnswerText => RunDescriber.PayloadText(Answer);

    protected string NodeName => new RunDescriber(Run).NameOf(Last.Node);

    /// <summary>Lists a run's reply moments if the kind is <see cref="QuestionKind.Reply"/>, and otherwise its crash moments.</summary>
    public static IEnumerable<NodeMoment> FindIn(QuizRun run, QuestionKind kind)
    {
        // The visible events are a node's inputs (including its starts), outputs (including its saves), crashes and pauses.
        foreach (var nodeEvents in run.Trace.Where(NodeHistory.IsVisible).GroupBy(happened => happened.Node))
        {
            List<TraceEvent> sinceStart = [];
            foreach (var happened in nodeEvents)
            {
                if (happened.Event == EventKind.Start) sinceStart.Clear();
                else sinceStart.Add(happened);
                // This is only a cheap first filter on the table's size. The start takes a row too, but is not in the list.
                if (sinceStart.Count is < RowsMin - 1 or > HistoryEventsMax) continue;
                var moment = kind == QuestionKind.Reply ? ReplyMoment.AtEndOf(sinceStart, run) : CrashMoment.AtEndOf(sinceStart, run);
                if (moment is not null) yield return moment;
            }
        }
    }

    /// <summary>Returns the type name of an event's message or saved state.</summary>
    /// <remarks>It is cut from the text, because for a reply <see cref="TraceEvent.Type"/> holds the type of the request.</remarks>
    public static string TypeOf(TraceEvent happened) => RunDescriber.PayloadText(happened).Split('(')[0];

    /// <summary>Collects the events for the question's table. Saves are hidden, because they could give the answer away.</summary>
    public NodeHistory History(StudentCode code) => new(Run, code, Last, showsSaves: false);

    /// <summary>Whether the moment and its history meet the extra requirements of this kind of question.</summary>
    public abstract bool CanBeAsked(NodeHistory history);

    /// <summary>Words the question and its explanation; returns null if the table lacks a row to which they must refer.</summary>
    public abstract (string Prompt, string Explanation)? ComposeTexts(IReadOnlyList<Row> rows);

    /// <summary>Lists the excerpts of the student's code that determine the answer, the most important first. They may overlap.</summary>
    public abstract IEnumerable<CodeLines> LinesIn(SourceIndex code);

    protected static string PlaceOf(SourceLine? source) =>
        source is { } line ? $", in {PlainText.Line(Path.GetFileName(line.File))}:{line.Line}" : "";

    // Returns the number of the last matching row, counting from 1, or 0 if no row matches.
    protected static int LastRowWith(IEnumerable<Row> rows, Func<TraceEvent, bool> isWanted) =>
        rows.ToList().FindLastIndex(row => isWanted(row.Events[0])) + 1;
}

/// <summary>A moment at which a node sends a reply with no virtual time passing since its last input. The question is what the reply
/// contains.</summary>
/// <param name="Input">The message that arrived last. It is usually the request itself, but may be another request, or the reply to one of
/// the node's own calls.</param>
internal sealed record ReplyMoment(QuizRun Run, TraceEvent Input, TraceEvent Reply)
    : NodeMoment(Run, Last: Input, Answer: Reply, End: Reply)
{
    /// <summary>Returns the moment if a node's events since its start end with such a reply, and otherwise null.</summary>
    public static NodeMoment? AtEndOf(List<TraceEvent> sinceStart, QuizRun run)
    {
        if (sinceStart[^1] is not { Event: EventKind.Reply } reply) return null;
        // An input is any event that makes the node's code run: a message, but also a timeout or the end of a pause, for example.
        var input = sinceStart.FindLast(happened => happened.HasRole(EventRoles.Input));
        if (input is not { Event: EventKind.Receive or EventKind.Answer }) return null;
        return input.At == reply.At ? new ReplyMoment(run, input, reply) : null;
    }

    // The answer key must name the line of the student's code that replies (Source), which the trace doesn't always know.
    public override bool CanBeAsked(NodeHistory history) => Reply.Source is not null;

    public override (string Prompt, string Explanation)? ComposeTexts(IReadOnlyList<Row> rows)
    {
        int request = LastRowWith(rows, happened => happened.Event == EventKind.Receive && happened.Call == Reply.Call);
        if (request == 0) return null;
        return (
            $"Now {NodeName} replies to the request in row {request}. What is in its {TypeOf(Reply)}?",
            $"The handler of {Reply.Type} replies {AnswerText}{PlaceOf(Reply.Source)}.");
    }

    public override IEnumerable<CodeLines> LinesIn(SourceIndex code) => [.. code.MemberAt(Reply.Source), .. code.HandlerOf(Reply.Type!)];
}

/// <summary>A moment at which a node crashes after having saved its state. The question is what its last save contains.</summary>
internal sealed record CrashMoment(QuizRun Run, TraceEvent Save, TraceEvent Crash) : NodeMoment(Run, Last: Crash, Answer: Save, End: Crash)
{
    /// <summary>Returns the moment if a node's events since its start end with such a crash, and otherwise null.</summary>
    public static NodeMoment? AtEndOf(List<TraceEvent> sinceStart, QuizRun run)
    {
        if (sinceStart is not [.., var previous, { Event: EventKind.Crash } crash]) return null;
        // A crash can interrupt running code, and the table hides saves. So the student can tell whether a save came before the crash in
        // only two cases:
        // - The crash directly follows an output that the table shows. (Return is the end of a client's operation.)
        // - Time has passed since the previous event.
        bool isAtKnownPlace = previous.Event is EventKind.Send or EventKind.Reply or EventKind.Return || previous.At < crash.At;
        var save = sinceStart.FindLast(happened => happened.Event == EventKind.Save);
        return isAtKnownPlace && save is not null ? new CrashMoment(run, save, crash) : null;
    }

    // The table hides saves, so another row must show that the node's code was running at the time of the save.
    public override bool CanBeAsked(NodeHistory history) =>
        history.Events.Any(shown => shown.At == Save.At && shown.Event != EventKind.Crash);

    public override (string Prompt, string Explanation)? ComposeTexts(IReadOnlyList<Row> rows)
    {
        int rowBeforeSave = LastRowWith(rows, happened => happened.Id < Save.Id && happened.At == Save.At);
        // The last row is the crash, so look at the row above it.
        bool followsOutputAtOnce =
            rows is [.., { Events: [.., var before] }, _] && before.At == Crash.At && before.HasRole(EventRoles.Output);
        string timing = followsOutputAtOnce ? $"The crash comes right after row {rows.Count - 1}, before the next statement. " : "";
        return (
            $"{timing}With what state does {NodeName} restart: what is in the {TypeOf(Save)} on its disk?",
            $"Only the last save survives. It is at {RunDescriber.FormatTime(Save.At)} ms{(rowBeforeSave > 0 ? $", after row {rowBeforeSave}" : "")}{PlaceOf(Save.Source)}: {AnswerText}.");
    }

    // Source is the line that saves, and Caller, if known, is the line that called Source's method.
    public override IEnumerable<CodeLines> LinesIn(SourceIndex code) =>
        [.. code.MemberAt(Save.Caller), .. code.MemberAt(Save.Source), .. code.LoadsOf(TypeOf(Save))];
}
