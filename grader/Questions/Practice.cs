namespace Labs.Grader.Questions;

/// <summary>Lets a student practise a quiz in the terminal: asks each multiple-choice question, and explains its answer at once.</summary>
internal static class Practice
{
    /// <summary>Asks the questions in order, stopping early if the input ends. A wrong answer also shows the relevant code.</summary>
    /// <returns>The number of right answers.</returns>
    public static int Run(Dialogue dialogue, IReadOnlyList<Question> questions)
    {
        int rightCount = 0;
        foreach (var (i, question) in questions.Index())
        {
            dialogue.Say($"\nQuestion {i + 1} of {questions.Count}. {question.Setting}\n\nrow        ms");
            foreach (var (n, row) in question.Rows.Index()) dialogue.Say($"{n + 1,3} {row.Time,9}  {row.Text}");
            dialogue.Say($"\n{question.Prompt}");
            foreach (var (n, option) in question.Options.Index()) dialogue.Say($"  {Question.Letter(n)}  {option}");
            if (Ask(dialogue, question) is not { } chosen) break;
            bool isRight = chosen.SequenceEqual(question.Right);
            if (isRight) rightCount++;
            dialogue.Say($"{(isRight ? "Right." : $"The answer is {question.Answer}.")} {question.Explanation}");
            foreach (var lines in isRight ? [] : question.Lines) dialogue.Show(lines);
        }

        return rightCount;
    }

    // Prompts until the answer is valid, and returns the indexes of the chosen options in ascending order. Returns an empty array for "?",
    // which counts as wrong and so reveals the answer, and null at the end of the input.
    private static int[]? Ask(Dialogue dialogue, Question question)
    {
        while (dialogue.Ask("Your answer:") is { } answer)
        {
            if (answer == "?") return [];
            // Accepts "AC", "a, c" and "A and C" alike. Digits are kept so that they fail the range check: their indexes are negative.
            var letters = answer.ToUpperInvariant().Replace("AND", "", StringComparison.Ordinal).Where(char.IsLetterOrDigit);
            int[] chosen = [.. letters.Select(letter => letter - 'A').Distinct().Order()];
            // A Read question asks which results a get may return. It is the only kind that can have several right options.
            bool allowsSeveral = question.Kind == QuestionKind.Read;
            if (chosen is [>= 0, ..] && chosen[^1] < question.Options.Count && (allowsSeveral || chosen.Length == 1)) return chosen;
            dialogue.Say($"Write {(allowsSeveral ? "one or more letters" : "a letter")} from A to {Question.Letter(question.Options.Count - 1)}, or ? to see the answer.");
        }

        return null;
    }
}
