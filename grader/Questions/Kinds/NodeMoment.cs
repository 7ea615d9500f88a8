using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>A moment of a run about which <see cref="NodeQuestions"/> can ask: a node replies, or it crashes.</summary>
/// <param name="Last">The table's last event.</param>
/// <param name="Answer">The event whose record the student must choose.</param>
/// <param name="End">The event that a replay must reach.</param>
internal abstract record NodeMoment(Run Run, TraceEvent Last, TraceEvent Answer, TraceEvent End)
{
    public const int RowsMin = 4;

    // A history that is longer than this won't fit, even without its repeated calls.
    private const int HistoryMax = 150;

    /// <summary>The answer's record, such as <c>VoteReply(Term=3)</c>.</summary>
    public string Record => Wording.Content(Answer);

    protected string NodeName => new Wording(Run).NameOf(Last.Node);

    /// <summary>Lists the moments for a question about a reply, or about a restart.</summary>
    public static IEnumerable<NodeMoment> In(Run run, QuestionKind kind)
    {
        foreach (var node in run.Trace.Where(NodeHistory.IsVisible).GroupBy(happened => happened.Node))
        {
            List<TraceEvent> sinceStart = [];
            foreach (var happened in node)
            {
                if (happened.Event == EventKind.Start) sinceStart.Clear();
                else sinceStart.Add(happened);
                if (sinceStart.Count is < RowsMin - 1 or > HistoryMax) continue;
                var moment = kind == QuestionKind.Reply ? ReplyMoment.AtEndOf(sinceStart, run) : CrashMoment.AtEndOf(sinceStart, run);
                if (moment is not null) yield return moment;
            }
        }
    }

    /// <summary>Returns the name of the record in an event. For a reply, <see cref="TraceEvent.Type"/> is that of the request.</summary>
    public static string TypeOf(TraceEvent happened) => Wording.Content(happened).Split('(')[0];

    public NodeHistory History(StudentCode code) => new(Run, code, Last, showsSaves: false);

    /// <summary>Whether the history has what this kind of question needs.</summary>
    public abstract bool CanBeAsked(NodeHistory history);

    /// <summary>Returns the question's texts; null if the table lacks a row to which they must refer.</summary>
    public abstract (string Prompt, string Explanation)? Word(IReadOnlyList<Row> rows);

    /// <summary>Lists the code that decides the answer, the most important part first. The parts may overlap.</summary>
    public abstract IEnumerable<CodeLines> LinesIn(SourceIndex code);

    protected static string PlaceOf(SourceLine? source) =>
        source is { } line ? $", in {PlainText.Line(Path.GetFileName(line.File))}:{line.Line}" : "";

    // Rows count from 1, so 0 means that there is none.
    protected static int LastRowWith(IEnumerable<Row> rows, Func<TraceEvent, bool> isWanted) =>
        rows.ToList().FindLastIndex(row => isWanted(row.Events[0])) + 1;
}

/// <summary>A node replies at once after a message has arrived. The question is what it replies.</summary>
internal sealed record ReplyMoment(Run Run, TraceEvent Input, TraceEvent Reply) : NodeMoment(Run, Last: Input, Answer: Reply, End: Reply)
{
    public static NodeMoment? AtEndOf(List<TraceEvent> sinceStart, Run run)
    {
        if (sinceStart[^1] is not { Event: EventKind.Reply } reply) return null;
        var input = sinceStart.FindLast(happened => happened.Is(EventRoles.Input));
        if (input is not { Event: EventKind.Receive or EventKind.Answer }) return null;
        return input.At == reply.At ? new ReplyMoment(run, input, reply) : null;
    }

    // The answer key must name the line that replies.
    public override bool CanBeAsked(NodeHistory history) => Reply.Source is not null;

    public override (string Prompt, string Explanation)? Word(IReadOnlyList<Row> rows)
    {
        int request = LastRowWith(rows, happened => happened.Event == EventKind.Receive && happened.Call == Reply.Call);
        if (request == 0) return null;
        return (
            $"Now {NodeName} replies to the request in row {request}. What is in its {TypeOf(Reply)}?",
            $"The handler of {Reply.Type} replies {Record}{PlaceOf(Reply.Source)}.");
    }

    public override IEnumerable<CodeLines> LinesIn(SourceIndex code) => [.. code.MemberAt(Reply.Source), .. code.HandlerOf(Reply.Type!)];
}

/// <summary>A node crashes after it has saved its state. The question is what its last save contains.</summary>
internal sealed record CrashMoment(Run Run, TraceEvent Save, TraceEvent Crash) : NodeMoment(Run, Last: Crash, Answer: Save, End: Crash)
{
    public static NodeMoment? AtEndOf(List<TraceEvent> sinceStart, Run run)
    {
        if (sinceStart is not [.., var previous, { Event: EventKind.Crash } crash]) return null;
        // A crash in the middle of a turn could be before or after a save, unless it follows something that is shown.
        bool isAtKnownPlace = previous.Event is EventKind.Send or EventKind.Reply or EventKind.Return || previous.At < crash.At;
        var save = sinceStart.FindLast(happened => happened.Event == EventKind.Save);
        return isAtKnownPlace && save is not null ? new CrashMoment(run, save, crash) : null;
    }

    // The table has no saves, so another row must show that the node ran at that time.
    public override bool CanBeAsked(NodeHistory history) =>
        history.Events.Any(shown => shown.At == Save.At && shown.Event != EventKind.Crash);

    public override (string Prompt, string Explanation)? Word(IReadOnlyList<Row> rows)
    {
        int cause = LastRowWith(rows, happened => happened.Id < Save.Id && happened.At == Save.At);
        bool followsOutputAtOnce = rows is [.., { Events: [.., var before] }, _] && before.At == Crash.At && before.Is(EventRoles.Output);
        string timing = followsOutputAtOnce ? $"The crash comes right after row {rows.Count - 1}, before the next statement. " : "";
        return (
            $"{timing}With what state does {NodeName} restart: what is in the {TypeOf(Save)} on its disk?",
            $"Only the last save survives. It is at {Wording.Time(Save.At)} ms{(cause > 0 ? $", after row {cause}" : "")}{PlaceOf(Save.Caller ?? Save.Source)}: {Record}.");
    }

    public override IEnumerable<CodeLines> LinesIn(SourceIndex code) =>
        [.. code.MemberAt(Save.Caller), .. code.MemberAt(Save.Source), .. code.LoadsOf(TypeOf(Save))];
}
