using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Asks what a server replies, or with what state it restarts, after all that has happened to it.</summary>
/// <remarks>The table is the server's <see cref="NodeHistory"/>, and the options are values of the answer's fields
/// (<see cref="FieldOptions"/>). A question is fair only if its table decides the answer, which replays must confirm.</remarks>
/// <param name="runs">Traced runs of the student's code.</param>
/// <param name="random">Chooses the questions.</param>
internal sealed class NodeQuestions(Runner runner, IReadOnlyList<Run> runs, Random random)
{
    // A history that is longer than this won't fit, even without its repeated calls.
    private const int HistoryMax = 150;
    private const int CandidatesMax = 200;
    private const int CandidatesOfShapeMax = 20;
    private const int RankSpread = 100;

    // Each step that the table lacks costs a replay, so only the last ones are checked.
    private const int HiddenStepsMax = 6;
    private const int SimilarRecordsMax = 12;
    private const int RowsMin = 4;

    // The shape of an answer is its record with placeholders for numbers and strings; see FieldOptions.ShapeOf. Each shape, and each run,
    // gets at most one question.
    private readonly HashSet<string> _askedShapes = [];
    private readonly HashSet<Run> _askedRuns = [];

    /// <summary>Whether to leave out the replies that only repeat what an earlier row has stored. They are too easy for a quiz.</summary>
    public bool SkipsLookUps { get; init; }

    private StudentCode Code => runner.Code;

    /// <summary>Makes a question; returns null if the runs offer none.</summary>
    /// <param name="kind">The kind: a reply or a restart.</param>
    /// <param name="height">The most printed lines.</param>
    public Question? Make(QuestionKind kind, int height)
    {
        // Each shape of answer is as likely as any other, however rare it is in the runs. This lab comes before those below it.
        var shapes = runs.Where(run => !_askedRuns.Contains(run)).SelectMany(run => Candidates(run, kind))
            .GroupBy(candidate => FieldOptions.ShapeOf(Wording.Content(candidate.Answer)))
            .Where(shape => !_askedShapes.Contains(shape.Key))
            .OrderBy(shape => random.Next(RankSpread) + (IsOfThisLab(shape.Key) ? 0 : RankSpread))
            .ToList();
        var candidates = shapes
            .SelectMany(shape => shape.OrderBy(_ => random.Next()).Take(CandidatesOfShapeMax), (shape, one) => (shape.Key, one));
        foreach (var (shape, candidate) in candidates.Take(CandidatesMax))
        {
            if (Ask(candidate, kind) is not { } question || !question.Fits(height) || !IsConfirmedByReplay(candidate, kind)) continue;
            _askedShapes.Add(shape);
            _askedRuns.Add(candidate.Run);
            return question;
        }

        return null;
    }

    // The name of the record in an event, such as VoteReply. For a reply, TraceEvent.Type is that of the request instead.
    private static string TypeOf(TraceEvent happened) => Wording.Content(happened).Split('(')[0];

    private static string PlaceOf(SourceLine? source) =>
        source is { } line ? $", in {PlainText.Line(Path.GetFileName(line.File))}:{line.Line}" : "";

    // The latest of the earlier records are the most tempting.
    private static IEnumerable<string> SimilarRecords(IEnumerable<TraceEvent> events, TraceEvent answer) => events
        .Where(happened => happened.Event == answer.Event && happened.Type == answer.Type && TypeOf(happened) == TypeOf(answer))
        .OrderBy(happened => (happened.Id > answer.Id, Math.Abs(happened.Id - answer.Id)))
        .DistinctBy(happened => happened.Event == EventKind.Reply ? $"{happened.Content}" : happened.Value)
        .Take(SimilarRecordsMax)
        .Select(Wording.Content);

    // Lists the replies that follow a message at once, or the crashes that follow a save.
    private static IEnumerable<Candidate> Candidates(Run run, QuestionKind kind)
    {
        foreach (var node in run.Trace.Where(NodeHistory.IsVisible).GroupBy(happened => happened.Node))
        {
            // The node's last input, the last save since its start, and the event before this one.
            TraceEvent? input = null, saved = null, previous = null;
            int eventsSinceStart = 0;
            foreach (var happened in node)
            {
                eventsSinceStart = happened.Event == EventKind.Start ? 0 : eventsSinceStart + 1;
                if (eventsSinceStart is >= RowsMin - 1 and <= HistoryMax)
                {
                    if (kind == QuestionKind.Reply && input is not null && IsImmediateReply(happened, input))
                        yield return new Candidate(run, Last: input, Answer: happened, End: happened);
                    if (kind == QuestionKind.Restart && saved is not null && IsCrashAtKnownPlace(happened, previous!))
                        yield return new Candidate(run, Last: happened, Answer: saved, End: happened);
                }

                input = happened.Is(EventRoles.Input) ? happened : input;
                if (happened.Event == EventKind.Save) saved = happened;
                if (happened.Event == EventKind.Start) saved = null;
                previous = happened;
            }
        }
    }

    private static bool IsImmediateReply(TraceEvent happened, TraceEvent input) =>
        happened.Event == EventKind.Reply && input.Event is EventKind.Receive or EventKind.Answer && input.At == happened.At;

    // A crash in the middle of a turn could be before or after a save, unless it follows something that is shown.
    private static bool IsCrashAtKnownPlace(TraceEvent happened, TraceEvent previous) => happened.Event == EventKind.Crash
        && (previous.Event is EventKind.Send or EventKind.Reply or EventKind.Return || previous.At < happened.At);

    private bool IsOfThisLab(string shape) => Code.Own.Declares(shape.Split('(')[0]) || Code.Own == Code.All;

    private Question? Ask(Candidate candidate, QuestionKind kind)
    {
        var history = new NodeHistory(candidate.Run, Code, candidate.Last, showsSaves: false);
        if (!history.IsComplete || !NodeHistory.MayDisclose(candidate.Answer, Code)) return null;
        if (history.Events.Count is < RowsMin or > NodeHistory.EventsMax) return null;
        return kind == QuestionKind.Reply ? AskForReply(candidate, history) : AskForRestart(candidate, history);
    }

    private Question? AskForReply(Candidate candidate, NodeHistory history)
    {
        var reply = candidate.Answer;
        if (SkipsLookUps && history.IsLookUp) return null;
        // The answer key must name the line that replies.
        if (reply.Source is null) return null;
        if (Draft(candidate, history, QuestionKind.Reply) is not { } draft) return null;
        int request = LastRowWith(draft.Rows, happened => happened.Event == EventKind.Receive && happened.Call == reply.Call);
        if (request == 0) return null;
        string name = new Wording(candidate.Run).NameOf(history.Node);
        return draft with
        {
            Prompt = $"Now {name} replies to the request in row {request}. What is in its {TypeOf(reply)}?",
            Explanation = $"The handler of {reply.Type} replies {Wording.Content(reply)}{PlaceOf(reply.Source)}.",
        };
    }

    private Question? AskForRestart(Candidate candidate, NodeHistory history)
    {
        var (save, crash) = (candidate.Answer, candidate.End);
        // The table has no saves, so another row must show that the node ran at that time.
        if (!history.Events.Any(shown => shown.At == save.At && shown.Event != EventKind.Crash)) return null;
        if (Draft(candidate, history, QuestionKind.Restart) is not { } draft) return null;
        int cause = LastRowWith(draft.Rows, happened => happened.Id < save.Id && happened.At == save.At);
        // Whether the node crashes in the instant of an output, which is the row above the crash.
        bool isAbrupt = draft.Rows is [.., { Events: [.., var before] }, _] && before.At == crash.At && before.Is(EventRoles.Output);
        string name = new Wording(candidate.Run).NameOf(history.Node);
        return draft with
        {
            Prompt = (isAbrupt ? $"The crash comes right after row {draft.Rows.Count - 1}, before the next statement. " : "")
                + $"With what state does {name} restart: what is in the {TypeOf(save)} on its disk?",
            Explanation = $"Only the last save survives. It is at {Wording.Time(save.At)} ms{(cause > 0 ? $", after row {cause}" : "")}{PlaceOf(save.Caller ?? save.Source)}: {Wording.Content(save)}.",
        };
    }

    // Rows count from 1, so 0 means that there is none.
    private static int LastRowWith(IEnumerable<Row> rows, Func<TraceEvent, bool> isWanted) =>
        rows.ToList().FindLastIndex(row => isWanted(row.Events[0])) + 1;

    // Makes the table and the options, which both kinds have. The caller adds the prompt and the explanation.
    private Question? Draft(Candidate candidate, NodeHistory history, QuestionKind kind)
    {
        var (run, answer) = (candidate.Run, candidate.Answer);
        var rows = history.Rows(history.Events);
        string record = Wording.Content(answer);
        bool showsAnswer = rows.Any(row =>
            row.Events[0].Event is EventKind.Reply or EventKind.Start && row.Text.Contains(record, StringComparison.Ordinal));
        if (showsAnswer) return null;
        var near = SimilarRecords(run.Trace.Where(happened => happened.Node == answer.Node), answer);
        var far = runs.Prepend(run).SelectMany(other => SimilarRecords(other.Trace, answer));
        string table = string.Join('\n', rows.Select(row => row.Text));
        if (FieldOptions.Make(record, near, far, table, random) is not var (options, right)) return null;
        return new Question
        {
            Kind = kind,
            Setting = history.Caption,
            Rows = rows,
            Prompt = "",
            Options = options,
            Right = [right],
            Explanation = "",
            Lines = LinesOf(answer),
            Run = run.Until(candidate.End),
        };
    }

    // The code that the answer key prints, without parts that overlap earlier ones.
    private List<CodeLines> LinesOf(TraceEvent answer)
    {
        var parts = answer.Event == EventKind.Reply
            ? Around(answer.Source).Concat(Code.All.HandlerOf(answer.Type!))
            : Around(answer.Caller).Concat(Around(answer.Source)).Concat(Code.All.LoadsOf(TypeOf(answer)));
        return parts.Aggregate(new List<CodeLines>(), (all, part) => all.Exists(part.Overlaps) ? all : [.. all, part]);

        IEnumerable<CodeLines> Around(SourceLine? source) => source is { } line ? Code.All.MemberAt(line) : [];
    }

    // A replay must give the same table and answer. Without a step that the table lacks, or with other random numbers, the table may
    // change, but the same table must not have another answer.
    private bool IsConfirmedByReplay(Candidate candidate, QuestionKind kind)
    {
        var run = candidate.Run.Until(candidate.End);
        var history = new NodeHistory(candidate.Run, Code, candidate.Last, showsSaves: false);
        string[] table = [.. history.Rows(history.Events).Select(row => row.Text)];
        string answer = Wording.Content(candidate.Answer);
        var others = history.HiddenSteps.TakeLast(HiddenStepsMax).Select(step => run.With(run.Keys.Except([step]))).Append(run.Varied(1));
        return AnswersIn(Replay(run)).Contains(answer) && others.Select(Replay).All(AgreesWithAnswer);

        bool AgreesWithAnswer(Run other)
        {
            // A replay without a trace confirms nothing.
            if (other.Trace.Count == 0) return false;
            var answers = AnswersIn(other);
            return answers.Count == 0 || answers.Contains(answer);
        }

        Run Replay(Run other) => runner.Repeat(Code.Job, other, keepTrace: true);

        // The answers at all moments of a run that have the same table.
        List<string> AnswersIn(Run other) =>
        [
            .. from found in Candidates(other, kind)
               where (found.Last.Node, found.Last.Event, found.Last.Value) == (history.Node, candidate.Last.Event, candidate.Last.Value)
               let again = new NodeHistory(found.Run, Code, found.Last, showsSaves: false)
               where again.Rows(again.Events).Select(row => row.Text).SequenceEqual(table)
               select Wording.Content(found.Answer),
        ];
    }

    // The table ends with Last, the question is about Answer, and the replay must reach End. For a reply, these are the input
    // before it, the reply, and the reply again. For a restart, they are the crash, the last save, and the crash again.
    private sealed record Candidate(Run Run, TraceEvent Last, TraceEvent Answer, TraceEvent End);
}
