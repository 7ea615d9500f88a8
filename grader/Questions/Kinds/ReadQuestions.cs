using Labs.Checking;
using Labs.Simulation;

namespace Labs.Grader.Questions;

/// <summary>Asks which values a read may return. The linearizability checker decides each option.</summary>
/// <param name="runner">The runner of the student's code.</param>
/// <param name="runs">Traced runs of that code.</param>
/// <param name="random">Chooses the questions.</param>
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
        var questions = runs.Where(run => run.Passes && !_used.Contains(run))
            .SelectMany(KeyHistory.In, (run, history) => (Source: run, History: history, Draft: Ask(run, history)))
            .Where(one => one.Draft is not null)
            .Select(one => (one.Source, one.History, one.Draft!.Value.Question, one.Draft.Value.States))
            .Where(one => one.Question.Fits(height) && one.History.HasRace)
            .OrderBy(one => one.Question.Right.Count > 1 != wantsSeveral)
            .ThenBy(one => -one.Question.Options.Count).ThenBy(_ => random.Next());
        foreach (var (source, history, question, states) in questions.Where(one => Holds(one.Question)))
        {
            var orders = question.Right.Select(option => (Option: option, Rows: history.OrderFor(states[option]))).ToList();
            if (orders.Exists(order => order.Rows is null)) continue;
            _used.Add(source);
            string reasons = string.Concat(orders.Select(order =>
                $"For {Question.Letter(order.Option)}, the calls take effect in the order of rows {string.Join(", ", order.Rows!)}. "));
            return question with { Explanation = reasons + question.Explanation };
        }

        return null;
    }

    private (Question Question, KeyState[] States)? Ask(Run run, KeyHistory history)
    {
        var seen = new KeyState(history.Get.Value, history.Get.Version);
        if (history.Others.Count(operation => !operation.IsRead) < 2 || !history.Allows(seen)) return null;
        var states = history.States().Append(seen).Distinct().OrderBy(_ => random.Next()).ToLookup(history.Allows);
        KeyState[] options = [.. states[true].Take(OptionsMax - 1).Concat(states[false]).Take(OptionsMax)];
        if (options.Length < OptionsMin || !states[false].Any()) return null;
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
            Right = [.. Enumerable.Range(0, options.Length).Where(i => states[true].Contains(options[i]))],
            Explanation = "No other option is consistent with the table. "
                + $"In the replay, the get returns {history.Describe(seen)}.",
            Lines = runner.Code.All.HandlerOf(answer?.Type ?? ""),
            Run = run.Until(end),
        };
        return (question, options);
    }

    // The answer needs only the table, so the replay only has to show the same operations.
    private bool Holds(Question question) => KeyHistory.In(runner.Repeat(runner.Code.Job, question.Run, keepTrace: true))
        .Any(history => history.Events.Select(history.Describe).SequenceEqual(question.Rows.Select(row => row.Text)));
}
