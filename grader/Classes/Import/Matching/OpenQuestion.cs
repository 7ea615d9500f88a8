namespace Labs.Grader.Classes;

/// <summary>Something that the instructor must decide before points can count.</summary>
/// <param name="Kind">What it is about.</param>
/// <param name="Problem">What is unclear, as a sentence without the full stop.</param>
/// <param name="Fix">What the instructor can do, in the same form.</param>
/// <param name="Rows">The names for which the file of decisions gets a row.</param>
/// <param name="Members">The students who may be the authors, if that is the question.</param>
internal sealed record OpenQuestion(
    QuestionKind Kind, string Problem, string Fix, IReadOnlyList<string> Rows, IReadOnlyList<RosterStudent>? Members = null);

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
