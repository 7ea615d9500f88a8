using Labs.Checking;
using Labs.Simulation;

namespace Labs.Grader.Questions;

/// <summary>Makes quiz questions on linearizability: given all operations on one key, which results may the final get return?</summary>
/// <remarks>
/// <para>The operations come from a passing run of the student's code. Each completed get gives a <see cref="KeyHistory"/>: that
/// <c>Get</c>, and the <c>Others</c> that were called on its key before it returned. Their calls and returns are the question's
/// table.</para>
/// <para>The answer depends only on that table, and not on the student's code. The linearizability checker (<c>KeyHistory.Allows</c>)
/// decides each option, and several options may be right.</para>
/// </remarks>
/// <param name="runs">Traced runs of the student's code. Each is used for at most one question.</param>
internal sealed class ReadQuestions(QuizTrialRunner runner, IReadOnlyList<QuizRun> runs, Random random)
{
    private const int OptionsMin = 3;
    private const int OptionsMax = 4;

    private readonly HashSet<QuizRun> _askedRuns = [];

    /// <summary>Makes a question; returns null if no run contains a suitable get.</summary>
    /// <param name="height">The maximum number of printed lines.</param>
    public Question? Make(int height)
    {
        // Most gets have only one possible result. To offset that, prefer gets with several results two times out of three.
        bool wantsSeveral = random.Next(3) > 0;
        // HasRace requires a write that overlaps the get or another write, or whose outcome is unknown. Otherwise the answer is obvious.
        var drafts = runs.Where(run => run.Passes && !_askedRuns.Contains(run))
            .SelectMany(KeyHistory.FindIn, DraftOf).OfType<Draft>()
            .Where(draft => draft.Question.Fits(height) && draft.History.HasRace)
            .OrderBy(draft => draft.HasSeveralAnswers != wantsSeveral)
            .ThenByDescending(draft => draft.Options.Length).ThenBy(_ => random.Next());
        foreach (var draft in drafts)
        {
            if (!IsConfirmedByReplay(draft.Question) || Explain(draft) is not { } explanation) continue;
            _askedRuns.Add(draft.Source);
            return draft.Question with { Explanation = explanation };
        }

        return null;
    }

    // Justifies each right option with an order in which the calls can take effect. Returns null if no order is found for some option.
    private static string? Explain(Draft draft)
    {
        var history = draft.History;
        var orders = draft.Question.Right.Select(option => (Option: option, Rows: history.OrderFor(draft.Options[option]))).ToList();
        if (orders.Exists(order => order.Rows is null)) return null;
        string reasons = string.Concat(orders.Select(order =>
            $"For {Question.Letter(order.Option)}, the calls take effect in the order of rows {string.Join(", ", order.Rows!)}. "));
        return $"{reasons}No other option is consistent with the table. In the replay, the get returns {history.Describe(Seen(history))}.";
    }

    // The result that the get actually returned in the run.
    private static KeyState Seen(KeyHistory history) => new(history.Get.Value, history.Get.Version);

    // Builds a question with at least one right and one wrong option, or returns null if the history is unsuitable. The explanation needs a
    // backtracking search, so it is left empty until the draft is chosen.
    private Draft? DraftOf(QuizRun run, KeyHistory history)
    {
        var actual = Seen(history);
        if (history.Others.Count(operation => !operation.IsRead) < 2 || !history.Allows(actual)) return null;
        // States lists plausible results of the get, both right and wrong.
        var states = history.States().Append(actual).Distinct().OrderBy(_ => random.Next()).ToLookup(history.Allows);
        var (allowed, forbidden) = (states[true], states[false]);
        KeyState[] options = [.. allowed.Take(OptionsMax - 1).Concat(forbidden).Take(OptionsMax)];
        if (options.Length < OptionsMin || !forbidden.Any()) return null;
        random.Shuffle(options);

        var end = history.Events[^1];
        // The answer key prints the handler that served the get. To find it, take the last reply that reached the client (an Answer event)
        // before the get returned. A reply's Type is the type of its request.
        var lastReply = run.Trace.LastOrDefault(one => one.Id < end.Id && one.Node == end.Node && one.Event == EventKind.Answer);
        var question = new Question
        {
            Kind = QuestionKind.Read,
            Setting = $"The table has all operations on one key, which {(history.HasVersions ? "does not exist" : "is empty")} at first. "
                + "An operation that has not returned may take effect at any time after its call, or never."
                + (history.HasVersions ? " A put needs the key's version (0 for a missing key), and adds 1 to it. After Maybe, it was executed before it returned, or never." : ""),
            Rows = [.. history.Events.Select(happened => new Row(history.Describe(happened), [happened]))],
            Prompt = "Which results may the get in the last row return, if the service is linearizable? Mark all that are possible.",
            Options = [.. options.Select(history.Describe)],
            Right = [.. Enumerable.Range(0, options.Length).Where(i => allowed.Contains(options[i]))],
            Explanation = "",
            Lines = runner.Code.FullIndex.HandlerOf(lastReply?.Type ?? ""),
            Run = run.WithDeviationsUntil(end),
        };
        return new Draft(run, history, question, options);
    }

    // The answer key offers a replay of question.Run, from which WithDeviationsUntil has removed the steps and faults that follow the get.
    // That replay only has to show the same table, because the answer depends on nothing else.
    private bool IsConfirmedByReplay(Question question) => KeyHistory.FindIn(runner.Replay(runner.Code.Job, question.Run, keepTrace: true))
        .Any(history => history.Events.Select(history.Describe).SequenceEqual(question.Rows.Select(row => row.Text)));

    // Options holds the results that the question's options describe, in the same order. Question.Right holds indexes into both.
    private sealed record Draft(QuizRun Source, KeyHistory History, Question Question, KeyState[] Options)
    {
        public bool HasSeveralAnswers => Question.Right.Count > 1;
    }
}
