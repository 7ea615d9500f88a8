using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Something that the instructor must decide before points can count.</summary>
/// <param name="Kind">What it is about.</param>
/// <param name="Problem">What is unclear, as a sentence without the full stop.</param>
/// <param name="Fix">What the instructor can do, in the same form.</param>
/// <param name="Rows">The names for which the file of decisions gets a row.</param>
/// <param name="Members">The students who may be the authors, if that is the question.</param>
internal sealed record OpenQuestion(
    QuestionKind Kind, string Problem, string Fix, IReadOnlyList<string> Rows, IReadOnlyList<RosterStudent>? Members = null)
{
    /// <summary>Whether it asks for an answer again, so that it needs new rows beside the old one.</summary>
    public bool IsRepeated { get; init; }

    /// <summary>Whether its answer goes into the column 'submitted', and not into 'student'.</summary>
    public bool AsksForTime { get; init; }

    /// <summary>Whether <c>--attempts best</c> would settle it.</summary>
    public bool IsSettledByBest { get; init; }

    /// <summary>Returns a sentence about the option that would settle some of the questions, if there is one.</summary>
    public static IEnumerable<string> Shortcut(IEnumerable<OpenQuestion> questions)
    {
        int settled = questions.Count(question => question.IsSettledByBest);
        if (settled > 0)
            yield return $"--attempts best should settle {Count(settled, "case")}: the version with the most points then counts.";
    }
}

/// <summary>The things that can be unclear about a submission.</summary>
internal enum QuestionKind
{
    /// <summary>The author.</summary>
    Author,

    /// <summary>The content, because the submission can't be opened.</summary>
    Content,

    /// <summary>The score: which version counts, or how late it is.</summary>
    Score,
}
