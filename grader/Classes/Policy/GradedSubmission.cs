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

    /// <summary>The time of the submission; null if unknown.</summary>
    public DateTimeOffset? HandedInAt { get; init; }

    /// <inheritdoc cref="Lateness.Time"/>
    public Moment? Time { get; init; }

    /// <summary>The number of late days.</summary>
    public int DaysLate { get; init; }

    /// <summary>The score after the penalty for late submission, before adjustments.</summary>
    public decimal Score { get; init; }

    /// <summary>The final score of each author; none if it is not settled who they are.</summary>
    public IReadOnlyList<Grade> Grades { get; init; } = [];

    /// <summary>Why the points don't count yet; null if they do.</summary>
    public OpenQuestion? Hold { get; init; }

    /// <summary>The final score, or the highest if the authors have different ones; null if there is none.</summary>
    public decimal? FinalScore => Grades.Max(grade => grade.Score);

    /// <summary>The names of the authors, for display.</summary>
    public string Names => Authors.Count == 0 ? Submission.Name : string.Join("; ", Authors.Select(author => author.Name));
}

/// <summary>The points that count for one student.</summary>
/// <param name="Recipient">The student.</param>
/// <param name="Score">The points after the penalty and the adjustments; null if none can be entered.</param>
/// <param name="MaxScore">The maximum points.</param>
/// <param name="State">Why there is a score or none; one of <see cref="GradeState"/>.</param>
internal sealed record Grade(Recipient Recipient, decimal? Score, int MaxScore, string State)
{
    /// <summary>The scores that the student would have with one more free late day, with two, and so on while they help.</summary>
    public IReadOnlyList<decimal> WithLateDays { get; init; } = [];
}

/// <summary>The values of the gradebook's column <c>state</c>. Programs read them, so they never change.</summary>
internal static class GradeState
{
    public const string Graded = "graded";
    public const string NoSubmission = "no submission";
    public const string Unresolved = "unresolved";
    public const string Failed = "grader failed";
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

    /// <summary>The attempt or folder that counts.</summary>
    Version,

    /// <summary>The content, because the submission can't be opened.</summary>
    Content,

    /// <summary>The time, or an extension.</summary>
    Time,
}
