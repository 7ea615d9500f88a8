using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>A submission with its result, and the points that its authors get.</summary>
/// <param name="Submission">The submission.</param>
/// <param name="Result">The result, with the points that its scenarios have now; null before the grading, or if the grader failed.</param>
internal sealed record GradedSubmission(ClassSubmission Submission, LabResult? Result)
{
    /// <summary>The version that the result is for.</summary>
    public required Candidate Counted { get; init; }

    /// <summary>The students of the roster who get the points.</summary>
    public IReadOnlyList<RosterStudent> Authors { get; init; } = [];

    /// <summary>The time of that version.</summary>
    public required Lateness Lateness { get; init; }

    /// <summary>Why there is no result, as one of <see cref="GradeState"/>; null if there is one, or if no grading has begun.</summary>
    public string? Absence { get; init; }

    /// <summary>The facts that decide the score of all authors: the time, and the choice of the version.</summary>
    public IReadOnlyList<Fact> Facts { get; init; } = [];

    /// <summary>The final score of each author; none if it is not settled who they are.</summary>
    public IReadOnlyList<Grade> Grades { get; init; } = [];

    /// <summary>Why the points don't count yet; null if they do.</summary>
    public OpenQuestion? Hold { get; init; }

    /// <summary>The final score, or the highest if the authors have different ones; null if there is none.</summary>
    public decimal? FinalScore => Grades.Max(grade => grade.Score);

    /// <summary>The names of the authors, for display.</summary>
    public string Names => Authors.Count == 0 ? Submission.Name : string.Join("; ", Authors.Select(author => author.Name));
}

/// <summary>Something that the instructor must decide before points can count.</summary>
/// <param name="Kind">What it is about.</param>
/// <param name="Problem">What is unclear, as a sentence without the full stop.</param>
/// <param name="Fix">What the instructor can do, in the same form.</param>
/// <param name="Rows">The names for which the file of decisions gets a row.</param>
internal sealed record OpenQuestion(QuestionKind Kind, string Problem, string Fix, IReadOnlyList<string> Rows)
{
    /// <summary>Makes the question about whose submissions these are.</summary>
    public static OpenQuestion Of(UnresolvedCase open) =>
        new(QuestionKind.Author, open.Problem, open.Fix, [.. open.Submissions.Select(submission => submission.Name)]);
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
