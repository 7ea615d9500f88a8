using Labs.Checking;
using Labs.Simulation;

namespace Labs.Grader.Questions;

/// <summary>Asks which values a read may return. The linearizability checker decides each option.</summary>
/// <param name="runs">Traced runs of the student's code.</param>
internal sealed class ReadQuestions(Runner runner, IReadOnlyList<Run> runs, Random random)
{
    private const int OptionsMin = 3;
    private const int OptionsMax = 4;

    private readonly HashSet<Run> _used = [];

    /// <summary>Makes a question; returns null if the runs offer none.</summary>
    /// <param name="height">The most printed lines.</param>
    public Question? Make(int height)
    {
        // Most reads have only one right value, so those with more come first for two sheets in three.
        bool wantsSeveral = random.Next(3) > 0;
        var drafts = runs.Where(run => run.Passes && !_used.Contains(run))
            .SelectMany(KeyHistory.In, DraftOf).OfType<Draft>()
            .Where(draft => draft.Question.Fits(height) && draft.History.HasRace)
            .OrderBy(draft => draft.HasSeveralAnswers != wantsSeveral)
            .ThenByDescending(draft => draft.Options.Length).ThenBy(_ => random.Next());
        foreach (var draft in drafts)
        {
            if (!IsConfirmedByReplay(draft.Question) || Explain(draft) is not { } explanation) continue;
            _used.Add(draft.Source);
            return draft.Question with { Explanation = explanation };
        }

        return null;
    }

    // Names an order of the calls for each right option; returns null if one has none.
    private static string? Explain(Draft draft)
    {
        var history = draft.History;
        var orders = draft.Question.Right.Select(option => (Option: option, Rows: history.OrderFor(draft.Options[option]))).ToList();
        if (orders.Exists(order => order.Rows is null)) return null;
        string reasons = string.Concat(orders.Select(order =>
            $"For {Question.Letter(order.Option)}, the calls take effect in the order of rows {string.Join(", ", order.Rows!)}. "));
        return $"{reasons}No other option is consistent with the table. In the replay, the get returns {history.Describe(Seen(history))}.";
    }

    private static KeyState Seen(KeyHistory history) => new(history.Get.Value, history.Get.Version);

    // The draft lacks its explanation, which needs a search. It has at least one right and one wrong option.
    private Draft? DraftOf(Run run, KeyHistory history)
    {
        var seen = Seen(history);
        if (history.Others.Count(operation => !operation.IsRead) < 2 || !history.Allows(seen)) return null;
        var states = history.States().Append(seen).Distinct().OrderBy(_ => random.Next()).ToLookup(history.Allows);
        var (allowed, forbidden) = (states[true], states[false]);
        KeyState[] options = [.. allowed.Take(OptionsMax - 1).Concat(forbidden).Take(OptionsMax)];
        if (options.Length < OptionsMin || !forbidden.Any()) return null;
        random.Shuffle(options);

        var end = history.Events[^1];
        var answer = run.Trace.LastOrDefault(one => one.Id < end.Id && one.Node == end.Node && one.Event == EventKind.Answer);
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
            Lines = runner.Code.All.HandlerOf(answer?.Type ?? ""),
            Run = run.Until(end),
        };
        return new Draft(run, history, question, options);
    }

    // The answer needs only the table, so the replay only has to show the same operations.
    private bool IsConfirmedByReplay(Question question) => KeyHistory.In(runner.Repeat(runner.Code.Job, question.Run, keepTrace: true))
        .Any(history => history.Events.Select(history.Describe).SequenceEqual(question.Rows.Select(row => row.Text)));

    private sealed record Draft(Run Source, KeyHistory History, Question Question, KeyState[] Options)
    {
        public bool HasSeveralAnswers => Question.Right.Count > 1;
    }
}
