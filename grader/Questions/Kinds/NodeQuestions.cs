using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Asks what a server replies, or with what state it restarts, after all that has happened to it.</summary>
/// <remarks>The table is the server's <see cref="NodeHistory"/>, and the options are values of the answer's fields
/// (<see cref="FieldOptions"/>). A question is fair only if its table decides the answer, which replays must confirm.</remarks>
/// <param name="runs">Traced runs of the student's code.</param>
internal sealed class NodeQuestions(Runner runner, IReadOnlyList<Run> runs, Random random)
{
    private const int CandidatesMax = 200;
    private const int CandidatesOfShapeMax = 20;
    private const int RankSpread = 100;
    private const int SimilarRecordsMax = 12;

    // Each step that the table lacks costs a replay, so only the last ones are checked.
    private const int HiddenStepsMax = 6;

    // The shape of an answer is its record with placeholders for numbers and strings; see FieldOptions.ShapeOf. Each shape, and each run,
    // gets at most one question.
    private readonly HashSet<string> _askedShapes = [];
    private readonly HashSet<Run> _askedRuns = [];

    /// <summary>Whether to leave out the replies that only repeat what an earlier row has stored. They are too easy for a quiz.</summary>
    public bool SkipsLookUps { get; init; }

    private StudentCode Code => runner.Code;

    /// <summary>Makes a question about a reply or a restart; returns null if the runs offer none.</summary>
    /// <param name="height">The most printed lines.</param>
    public Question? Make(QuestionKind kind, int height)
    {
        foreach (var moment in Candidates(kind).Take(CandidatesMax))
        {
            if (Ask(moment, kind) is not { } question || !question.Fits(height) || !IsConfirmedByReplay(moment, kind)) continue;
            _askedShapes.Add(FieldOptions.ShapeOf(moment.Record));
            _askedRuns.Add(moment.Run);
            return question;
        }

        return null;
    }

    // Each shape of answer is as likely as any other, however rare it is in the runs. This lab comes before those below it.
    private IEnumerable<NodeMoment> Candidates(QuestionKind kind) => runs.Where(run => !_askedRuns.Contains(run))
        .SelectMany(run => NodeMoment.In(run, kind))
        .GroupBy(moment => FieldOptions.ShapeOf(moment.Record))
        .Where(shape => !_askedShapes.Contains(shape.Key))
        .OrderBy(shape => random.Next(RankSpread) + (IsOfThisLab(shape.Key) ? 0 : RankSpread))
        .SelectMany(shape => shape.OrderBy(_ => random.Next()).Take(CandidatesOfShapeMax));

    private bool IsOfThisLab(string shape) => Code.Own.Declares(shape.Split('(')[0]) || Code.Own == Code.All;

    private Question? Ask(NodeMoment moment, QuestionKind kind)
    {
        var history = moment.History(Code);
        if (!history.IsComplete || !Code.MayDisclose(moment.Answer) || !moment.CanBeAsked(history)) return null;
        if (history.Events.Count is < NodeMoment.RowsMin or > NodeHistory.EventsMax) return null;
        if (SkipsLookUps && kind == QuestionKind.Reply && IsLookUp(history)) return null;
        var rows = history.Rows(history.Events);
        if (rows.Any(row => GivesAway(row, moment.Record))) return null;

        if (DrawOptions(moment, rows) is not { } choice || moment.Word(rows) is not { } texts) return null;
        return new Question
        {
            Kind = kind,
            Setting = history.Caption,
            Rows = rows,
            Prompt = texts.Prompt,
            Options = choice.Options,
            Right = [choice.Right],
            Explanation = texts.Explanation,
            Lines = WithoutOverlaps(moment.LinesIn(Code.All)),
            Run = moment.Run.Until(moment.End),
        };
    }

    // A node that has only answered clients, without a restart, replies what an earlier row has stored.
    private static bool IsLookUp(NodeHistory history) => history.Events.All(happened => happened.Event == EventKind.Start
        ? happened.Variant == EventVariant.None
        : happened.Peer is null || TracedEvents.GroupOf(happened.Peer) == "client");

    private static List<CodeLines> WithoutOverlaps(IEnumerable<CodeLines> parts) =>
        parts.Aggregate(new List<CodeLines>(), (kept, part) => kept.Exists(part.Overlaps) ? kept : [.. kept, part]);

    private static bool GivesAway(Row row, string record) =>
        row.Events[0].Event is EventKind.Reply or EventKind.Start && row.Text.Contains(record, StringComparison.Ordinal);

    private (string[] Options, int Right)? DrawOptions(NodeMoment moment, IReadOnlyList<Row> rows)
    {
        var (run, answer) = (moment.Run, moment.Answer);
        var near = SimilarRecords(run.Trace.Where(happened => happened.Node == answer.Node), answer);
        var far = runs.Prepend(run).SelectMany(other => SimilarRecords(other.Trace, answer));
        return FieldOptions.Make(moment.Record, near, far, shown: string.Join('\n', rows.Select(row => row.Text)), random);
    }

    // The latest of the earlier records are the most tempting.
    private static IEnumerable<string> SimilarRecords(IEnumerable<TraceEvent> events, TraceEvent answer) => events
        .Where(happened => happened.Event == answer.Event && happened.Type == answer.Type)
        .Where(happened => NodeMoment.TypeOf(happened) == NodeMoment.TypeOf(answer))
        .OrderBy(happened => (happened.Id > answer.Id, Math.Abs(happened.Id - answer.Id)))
        .DistinctBy(happened => happened.Event == EventKind.Reply ? $"{happened.Content}" : happened.Value)
        .Take(SimilarRecordsMax)
        .Select(Wording.Content);

    // A replay must give the same table and answer. Without a step that the table lacks, or with other random numbers, the table may
    // change, but the same table must not have another answer.
    private bool IsConfirmedByReplay(NodeMoment moment, QuestionKind kind)
    {
        var run = moment.Run.Until(moment.End);
        if (!AnswersIn(runner.Repeat(Code.Job, run, keepTrace: true)).Contains(moment.Record)) return false;
        var withoutSteps = moment.History(Code).HiddenSteps.TakeLast(HiddenStepsMax).Select(step => run.With(run.Keys.Except([step])));
        foreach (var request in withoutSteps.Append(run.Varied(1)))
        {
            var replay = runner.Repeat(Code.Job, request, keepTrace: true);
            // A replay without a trace confirms nothing.
            if (replay.Trace.Count == 0) return false;
            var answers = AnswersIn(replay);
            if (answers.Count > 0 && !answers.Contains(moment.Record)) return false;
        }

        return true;

        List<string> AnswersIn(Run replay) =>
            [.. NodeMoment.In(replay, kind).Where(other => HaveSameTable(moment, other)).Select(other => other.Record)];
    }

    private bool HaveSameTable(NodeMoment first, NodeMoment second)
    {
        bool endAlike = (first.Last.Node, first.Last.Event, first.Last.Value) == (second.Last.Node, second.Last.Event, second.Last.Value);
        return endAlike && TextsOf(first.History(Code)).SequenceEqual(TextsOf(second.History(Code)));

        static IEnumerable<string> TextsOf(NodeHistory history) => history.Rows(history.Events).Select(row => row.Text);
    }
}
