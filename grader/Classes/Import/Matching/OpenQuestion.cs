using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>A case that the grader can't settle by itself, and that the instructor must decide before the affected scores are
/// final.</summary>
/// <remarks>The instructor usually answers by filling in a row of <c>decisions.csv</c> (see <see cref="Decisions"/>).</remarks>
/// <param name="Problem">What is unclear, as a sentence without the full stop.</param>
/// <param name="Fix">What the instructor can do, in the same form.</param>
/// <param name="DecisionRowNames">The names of the submissions or versions that need a row in <c>decisions.csv</c>; empty if the question
/// adds no rows, as when the roster must be corrected.</param>
/// <param name="Members">For a question about authors, the students whose scores wait for the answer; null if it lists none.</param>
internal sealed record OpenQuestion(
    QuestionKind Kind, string Problem, string Fix, IReadOnlyList<string> DecisionRowNames, IReadOnlyList<RosterStudent>? Members = null)
{
    /// <summary>Whether the question asks again, for example because newer work has arrived, so that even a name with a filled-in row needs
    /// a new row.</summary>
    public bool IsRepeated { get; init; }

    /// <summary>Whether the answer is a time for the column 'submitted'. Other answers go into the column 'student'.</summary>
    public bool AsksForTime { get; init; }

    /// <summary>Whether <c>--attempts best</c>, under which the version with the most points counts, would settle the question.</summary>
    public bool IsSettledByBest { get; init; }

    /// <summary>Returns a sentence that suggests <c>--attempts best</c>, or nothing if that would settle no question.</summary>
    public static IEnumerable<string> SuggestAttemptsBest(IEnumerable<OpenQuestion> questions)
    {
        int settled = questions.Count(question => question.IsSettledByBest);
        if (settled > 0)
            yield return $"If your course counts each student's best version, say so with --attempts best, which should settle {Count(settled, "case")}. Otherwise decide each case.";
    }
}

/// <summary>The things that can be unclear about a submission.</summary>
internal enum QuestionKind
{
    /// <summary>Whose work the submission is.</summary>
    Author,

    /// <summary>What the submission contains, because it can't be opened.</summary>
    Content,

    /// <summary>How the submission is scored, such as which version counts, or how late it is.</summary>
    Score,
}
