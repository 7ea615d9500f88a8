using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Makes quiz questions that show everything that has happened to one server, and ask what the server replies next, or with which
/// state it restarts after a crash.</summary>
/// <remarks>
/// <para>The candidates are the <see cref="NodeMoment"/>s of the given runs: the points at which a server replies or crashes. A moment's
/// <c>Answer</c> is the trace event of the reply or of the last save, and its <c>AnswerText</c> is that event's <i>record</i>, such as
/// <c>VoteReply(Term=3)</c>. The question's table is the server's <see cref="NodeHistory"/>, and its options are variants of the
/// record.</para>
/// <para>A question is fair only if the table and the student's code determine the answer. The answer could also depend on something that
/// the table doesn't show, such as a random number, so each question is checked by replays before it is accepted.</para>
/// </remarks>
/// <param name="runs">Traced runs of the student's code.</param>
internal sealed class NodeQuestions(QuizTrialRunner runner, IReadOnlyList<QuizRun> runs, Random random)
{
    // The most moments that are tried for one question. The second limit keeps a common shape of answer from using them all up.
    private const int CandidatesMax = 200;
    private const int CandidatesOfShapeMax = 20;

    // The range of the random ranks by which the shapes are shuffled. Adding it to a rank puts that shape after all others.
    private const int RankSpread = 100;

    // The most records from each run that may supply values for wrong options.
    private const int SimilarRecordsMax = 12;

    // Checking a test step that the table doesn't show costs a replay, so only the last few such steps are checked.
    private const int HiddenStepsMax = 6;

    // For variety, each run and each shape of answer gets at most one question. A shape is a record with placeholders for its numbers and
    // strings, such as VoteReply(Term=#).
    private readonly HashSet<string> _askedShapes = [];
    private readonly HashSet<QuizRun> _askedRuns = [];

    /// <summary>Whether to skip replies that can be looked up in an earlier row, as for a get after a put. They are too easy.</summary>
    public bool SkipsLookUps { get; init; }

    private StudentCode Code => runner.Code;

    /// <summary>Makes a question about a reply or a restart; returns null if no suitable moment is found.</summary>
    /// <param name="height">The maximum number of printed lines.</param>
    public Question? Make(QuestionKind kind, int height)
    {
        foreach (var moment in Candidates(kind).Take(CandidatesMax))
        {
            if (Ask(moment, kind) is not { } question || !question.Fits(height) || !IsConfirmedByReplay(moment, kind)) continue;
            _askedShapes.Add(FieldOptions.ShapeOf(moment.AnswerText));
            _askedRuns.Add(moment.Run);
            return question;
        }

        return null;
    }

    // Shuffles the shapes first, and then the moments within each shape, so that a rare kind of answer is as likely to be asked about as a
    // common kind. Shapes from the labs that this lab builds on get a penalty that sorts them last.
    private IEnumerable<NodeMoment> Candidates(QuestionKind kind) => runs.Where(run => !_askedRuns.Contains(run))
        .SelectMany(run => NodeMoment.FindIn(run, kind))
        .GroupBy(moment => FieldOptions.ShapeOf(moment.AnswerText))
        .Where(shape => !_askedShapes.Contains(shape.Key))
        .OrderBy(shape => random.Next(RankSpread) + (IsOfThisLab(shape.Key) ? 0 : RankSpread))
        .SelectMany(shape => shape.OrderBy(_ => random.Next()).Take(CandidatesOfShapeMax));

    // LabIndex covers this lab's sources, and FullIndex adds those of the labs below it. They are the same object if nothing is added.
    private bool IsOfThisLab(string shape) => Code.LabIndex.Declares(shape.Split('(')[0]) || Code.LabIndex == Code.FullIndex;

    // Applies the checks that need no replay, and builds the question. Returns null if the moment is unsuitable.
    private Question? Ask(NodeMoment moment, QuestionKind kind)
    {
        var history = moment.History(Code);
        // The table must show all that the server knows (IsComplete), and the answer must not disclose a reference solution's data.
        if (!history.IsComplete || !Code.MayDisclose(moment.Answer) || !moment.CanBeAsked(history)) return null;
        if (history.Events.Count is < NodeMoment.RowsMin or > NodeHistory.EventsMax) return null;
        if (SkipsLookUps && kind == QuestionKind.Reply && IsLookUp(history)) return null;
        var rows = history.Rows(history.Events);
        if (rows.Any(row => GivesAway(row, moment.AnswerText))) return null;

        if (DrawOptions(moment, rows) is not { } choice || moment.ComposeTexts(rows) is not { } texts) return null;
        return new Question
        {
            Kind = kind,
            Setting = history.Caption,
            Rows = rows,
            Prompt = texts.Prompt,
            Options = choice.Options,
            Right = [choice.Right],
            Explanation = texts.Explanation,
            // For the answer key: excerpts of the student's code, and a replay without the steps and faults that follow the moment.
            Lines = WithoutOverlaps(moment.LinesIn(Code.FullIndex)),
            Run = moment.Run.WithDeviationsUntil(moment.End),
        };
    }

    // If a node has never restarted and has only talked to clients, its reply just repeats what an earlier row has stored. Only a node's
    // first start has the variant None.
    private static bool IsLookUp(NodeHistory history) => history.Events.All(happened => happened.Event == EventKind.Start
        ? happened.Variant == EventVariant.None
        : happened.Peer is null || TracedEvents.GroupOf(happened.Peer) == "client");

    private static List<CodeLines> WithoutOverlaps(IEnumerable<CodeLines> parts) =>
        parts.Aggregate(new List<CodeLines>(), (kept, part) => kept.Exists(part.Overlaps) ? kept : [.. kept, part]);

    // Whether a row already shows the answer, as an earlier reply or as the state with which the node restarted.
    private static bool GivesAway(Row row, string record) =>
        row.Events[0].Event is EventKind.Reply or EventKind.Start && row.Text.Contains(record, StringComparison.Ordinal);

    // The wrong options borrow values from real records of the same type: those of this node in this run, and those of all runs.
    private (string[] Options, int Right)? DrawOptions(NodeMoment moment, IReadOnlyList<Row> rows)
    {
        var (run, answer) = (moment.Run, moment.Answer);
        var ofSameNode = SimilarRecords(run.Trace.Where(happened => happened.Node == answer.Node), answer);
        var ofAllRuns = runs.Prepend(run).SelectMany(other => SimilarRecords(other.Trace, answer));
        return FieldOptions.Make(moment.AnswerText, ofSameNode, ofAllRuns, shown: string.Join('\n', rows.Select(row => row.Text)), random);
    }

    // Lists distinct records of the answer's type. Those just before the answer come first, as they are the most tempting wrong options.
    // For a reply, Type is the type of the request, TypeOf is that of the reply itself, and Content is a hash of the reply.
    private static IEnumerable<string> SimilarRecords(IEnumerable<TraceEvent> events, TraceEvent answer) => events
        .Where(happened => happened.Event == answer.Event && happened.Type == answer.Type)
        .Where(happened => NodeMoment.TypeOf(happened) == NodeMoment.TypeOf(answer))
        .OrderBy(happened => (happened.Id > answer.Id, Math.Abs(happened.Id - answer.Id)))
        .DistinctBy(happened => happened.Event == EventKind.Reply ? $"{happened.Content}" : happened.Value)
        .Take(SimilarRecordsMax)
        .Select(RunDescriber.PayloadText);

    // Checks that the table determines the answer:
    // 1. A plain replay must reproduce the table and the answer.
    // 2. Further replays perturb the run in ways that the student can't see. Each omits one test step that the table doesn't show, or gives
    //    the nodes other random numbers. The table may no longer occur in such a replay. If it does, it must lead to the same answer.
    private bool IsConfirmedByReplay(NodeMoment moment, QuestionKind kind)
    {
        var run = moment.Run.WithDeviationsUntil(moment.End);
        if (!AnswersIn(runner.Replay(Code.Job, run, keepTrace: true)).Contains(moment.AnswerText)) return false;
        // A run's DeviationKeys name its steps, faults and delays. The With methods only make a request, which Replay then runs.
        var withoutSteps =
            moment.History(Code).HiddenSteps.TakeLast(HiddenStepsMax).Select(step => run.WithDeviations(run.DeviationKeys.Except([step])));
        foreach (var request in withoutSteps.Append(run.WithRandomVariation(variation: 1)))
        {
            var replay = runner.Replay(Code.Job, request, keepTrace: true);
            // A replay without a trace confirms nothing.
            if (replay.Trace.Count == 0) return false;
            var answers = AnswersIn(replay);
            if (answers.Count > 0 && !answers.Contains(moment.AnswerText)) return false;
        }

        return true;

        // The answers at those moments of the replay that have the same table as this question.
        List<string> AnswersIn(QuizRun replay) =>
            [.. NodeMoment.FindIn(replay, kind).Where(other => HaveSameTable(moment, other)).Select(other => other.AnswerText)];
    }

    private bool HaveSameTable(NodeMoment first, NodeMoment second)
    {
        // Compare the last events first, which is much cheaper than building both tables.
        bool endAlike = (first.Last.Node, first.Last.Event, first.Last.Value) == (second.Last.Node, second.Last.Event, second.Last.Value);
        return endAlike && TextsOf(first.History(Code)).SequenceEqual(TextsOf(second.History(Code)));

        static IEnumerable<string> TextsOf(NodeHistory history) => history.Rows(history.Events).Select(row => row.Text);
    }
}
