using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Asks what a server replies, or with what state it restarts, after all that has happened to it.</summary>
/// <param name="runner">The runner of the student's code.</param>
/// <param name="runs">Traced runs of that code.</param>
/// <param name="random">Chooses the questions.</param>
internal sealed class NodeQuestions(Runner runner, IReadOnlyList<Run> runs, Random random)
{
    // A history that is longer than this won't fit, even without its repeated calls.
    private const int HistoryMax = 150;
    private const int CandidatesMax = 200;
    private const int HiddenStepsMax = 6;
    private const int OthersMax = 12;
    private const int RowsMin = 4;

    private readonly HashSet<string> _asked = [];
    private readonly HashSet<Run> _used = [];

    /// <summary>Whether to ask for the reply that follows a history.</summary>
    public Func<NodeHistory, bool> IsWorthAReply { get; init; } = _ => true;

    private StudentCode Code => runner.Code;

    /// <summary>Makes a question; returns null if the runs offer none.</summary>
    /// <param name="kind">The kind: a reply or a restart.</param>
    /// <param name="height">The most printed lines.</param>
    public Question? Make(QuestionKind kind, int height)
    {
        // Each shape of answer is as likely as any other, however rare it is in the runs. This lab comes before those below it.
        var shapes = runs.Where(run => !_used.Contains(run)).SelectMany(run => Candidates(run, kind))
            .GroupBy(candidate => FieldOptions.ShapeOf(Wording.Content(candidate.Answer)))
            .Where(shape => !_asked.Contains(shape.Key))
            .OrderBy(shape => random.Next(100) + (Code.Own.Declares(shape.Key.Split('(')[0]) || Code.Own == Code.All ? 0 : 100))
            .ToList();
        var candidates = shapes
            .SelectMany(shape => shape.OrderBy(_ => random.Next()).Take(CandidatesMax / 10), (shape, one) => (shape.Key, one));
        foreach (var (shape, candidate) in candidates.Take(CandidatesMax))
        {
            if (Ask(candidate) is not { } question || !question.Fits(height) || !Holds(candidate, kind)) continue;
            _asked.Add(shape);
            _used.Add(candidate.Run);
            return question;
        }

        return null;
    }

    private static string TypeOf(TraceEvent happened) => Wording.Content(happened).Split('(')[0];

    private static string PlaceOf(SourceLine? source) =>
        source is { } line ? $", in {PlainText.Line(Path.GetFileName(line.File))}:{line.Line}" : "";

    // The latest of the earlier records are the most tempting.
    private static IEnumerable<string> Others(IEnumerable<TraceEvent> events, TraceEvent answer) => events
        .Where(happened => happened.Event == answer.Event && happened.Type == answer.Type && TypeOf(happened) == TypeOf(answer))
        .OrderBy(happened => (happened.Id > answer.Id, Math.Abs(happened.Id - answer.Id)))
        .DistinctBy(happened => happened.Event == EventKind.Reply ? $"{happened.Content}" : happened.Value)
        .Take(OthersMax)
        .Select(Wording.Content);

    private static IEnumerable<Candidate> Candidates(Run run, QuestionKind kind)
    {
        foreach (var node in run.Trace.Where(NodeHistory.IsVisible).GroupBy(happened => happened.Node))
        {
            TraceEvent? input = null, saved = null, previous = null;
            int length = 0;
            foreach (var happened in node)
            {
                length = happened.Event == EventKind.Start ? 0 : length + 1;
                if (length is >= RowsMin - 1 and <= HistoryMax)
                {
                    if (kind == QuestionKind.Reply && happened.Event == EventKind.Reply
                        && input is { Event: EventKind.Receive or EventKind.Answer } && input.At == happened.At)
                        yield return new Candidate(run, input, happened, happened);
                    // A crash in the middle of a turn could be before or after a save, unless it follows something that is shown.
                    if (kind == QuestionKind.Restart && happened.Event == EventKind.Crash && saved is not null
                        && (previous!.Event is EventKind.Send or EventKind.Reply or EventKind.Return || previous.At < happened.At))
                        yield return new Candidate(run, happened, saved, happened);
                }

                input = happened.Is(EventRoles.Input) ? happened : input;
                saved = happened.Event == EventKind.Save ? happened : happened.Event == EventKind.Start ? null : saved;
                previous = happened;
            }
        }
    }

    private Question? Ask(Candidate candidate)
    {
        var (run, last, answer, end) = candidate;
        bool isReply = answer.Event == EventKind.Reply;
        var history = new NodeHistory(run, Code, last, showsSaves: false);
        if (!history.IsComplete || !NodeHistory.IsShown(answer, Code)) return null;
        if (history.Events.Count is < RowsMin or > NodeHistory.EventsMax) return null;
        if (isReply && !IsWorthAReply(history)) return null;
        if (isReply ? answer.Source is null : !history.Events.Any(shown => shown.At == answer.At && shown.Event != EventKind.Crash))
            return null;
        var rows = history.Rows(history.Events);
        string record = Wording.Content(answer);
        // The table must not have the answer already.
        if (rows.Any(row =>
            row.Events[0].Event is EventKind.Reply or EventKind.Start && row.Text.Contains(record, StringComparison.Ordinal)))
            return null;
        var near = Others(run.Trace.Where(happened => happened.Node == answer.Node), answer);
        var far = runs.Prepend(run).SelectMany(other => Others(other.Trace, answer));
        string table = string.Join('\n', rows.Select(row => row.Text));
        if (FieldOptions.Make(record, near, far, table, random) is not var (options, right)) return null;

        string name = new Wording(run).NameOf(history.Node);
        int request = rows.ToList().FindLastIndex(row => row.Events[0].Event == EventKind.Receive && row.Events[0].Call == answer.Call) + 1;
        int cause = rows.ToList().FindLastIndex(row => row.Events[0].Id < answer.Id && row.Events[0].At == answer.At) + 1;
        if (isReply && request == 0) return null;
        bool isAbrupt = rows is [.., { Events: [.., var before] }, _] && before.At == end.At && before.Is(EventRoles.Output);
        return new Question
        {
            Kind = isReply ? QuestionKind.Reply : QuestionKind.Restart,
            Setting = history.Caption,
            Rows = rows,
            Prompt = isReply
                ? $"Now {name} replies to the request in row {request}. What is in its {TypeOf(answer)}?"
                : (isAbrupt ? $"The crash comes right after row {rows.Count - 1}, before the next statement. " : "")
                    + $"With what state does {name} restart: what is in the {TypeOf(answer)} on its disk?",
            Options = options,
            Right = [right],
            Explanation = isReply
                ? $"The handler of {answer.Type} replies {record}{PlaceOf(answer.Source)}."
                : $"Only the last save survives. It is at {Wording.Time(answer.At)} ms{(cause > 0 ? $", after row {cause}" : "")}{PlaceOf(answer.Caller ?? answer.Source)}: {record}.",
            Lines = LinesOf(answer),
            Run = run.Until(end),
        };
    }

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
    private bool Holds(Candidate candidate, QuestionKind kind)
    {
        var run = candidate.Run.Until(candidate.End);
        var history = new NodeHistory(candidate.Run, Code, candidate.Last, showsSaves: false);
        string[] table = [.. history.Rows(history.Events).Select(row => row.Text)];
        string answer = Wording.Content(candidate.Answer);
        var others = history.HiddenSteps.TakeLast(HiddenStepsMax).Select(step => run.With(run.Keys.Except([step]))).Append(run.Varied(1));
        return AnswersIn(Replay(run)).Contains(answer) && others.Select(Replay)
            .All(other => other.Trace.Count > 0 && AnswersIn(other) is var found && (found.Count == 0 || found.Contains(answer)));

        Run Replay(Run other) => runner.Repeat(Code.Job, other, keepTrace: true);

        List<string> AnswersIn(Run other) =>
        [
            .. from found in Candidates(other, kind)
               where (found.Last.Node, found.Last.Event, found.Last.Value) == (history.Node, candidate.Last.Event, candidate.Last.Value)
               let again = new NodeHistory(found.Run, Code, found.Last, showsSaves: false)
               where again.Rows(again.Events).Select(row => row.Text).SequenceEqual(table)
               select Wording.Content(found.Answer),
        ];
    }

    // The table ends with Last, the question is about Answer, and the replay must reach End.
    private sealed record Candidate(Run Run, TraceEvent Last, TraceEvent Answer, TraceEvent End);
}
