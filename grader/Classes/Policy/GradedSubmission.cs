using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>A submission with its result, and the points that its authors get.</summary>
/// <param name="Result">The result, with the points that its scenarios have now; null before the grading, or if the grader failed.</param>
internal sealed record GradedSubmission(ClassSubmission Submission, LabResult? Result)
{
    /// <summary>The version that the result is for.</summary>
    public required SubmittedVersion Counted { get; init; }

    /// <summary>The attempts and folders that may count.</summary>
    public IReadOnlyList<WorkVersion> HandedIn { get; init; } = [];

    /// <summary>The attempts and folders that a decision leaves out.</summary>
    public IReadOnlyList<WorkVersion> SetAside { get; init; } = [];

    /// <summary>The roster's times for its latest upload, and for those of teammates that a decision leaves out.</summary>
    public IReadOnlyList<RosterTimes> Uploads { get; init; } = [];

    /// <summary>The names of the uploads that the download no longer has.</summary>
    public IReadOnlyList<string> Replaced { get; init; } = [];

    /// <summary>The students of the roster who get the points.</summary>
    public IReadOnlyList<RosterStudent> Authors { get; init; } = [];

    /// <summary>The time of that version.</summary>
    public required Lateness Lateness { get; init; }

    /// <summary>Whether a version that could change a score has no result yet.</summary>
    public bool IsWaiting { get; init; }

    /// <summary>Why there is no result, as one of <see cref="GradeState"/>; null if there is one, or if no grading has begun.</summary>
    public string? Absence { get; init; }

    /// <summary>The facts that decide the score of all authors: the time, and the choice of the version.</summary>
    public IReadOnlyList<Fact> Facts { get; init; } = [];

    /// <summary>The final score of each author; none if it is not settled who they are.</summary>
    public IReadOnlyList<StudentGrade> Grades { get; init; } = [];

    /// <summary>The grade in the report that several authors share; null unless there are several.</summary>
    /// <remarks>It leaves out each adjustment or excuse that is not for all of them, because that is private.</remarks>
    public StudentGrade? TeamGrade { get; init; }

    /// <summary>Why the points don't count yet; null if they do.</summary>
    public OpenQuestion? Question { get; init; }

    /// <summary>Whether the result lacks the course's hidden scenarios.</summary>
    public bool IsIncomplete => Result?.HiddenPoints > 0;

    /// <summary>The final score, or the highest if the authors have different ones; null if there is none.</summary>
    public decimal? FinalScore => Grades.Max(grade => grade.Score);

    /// <summary>The names of the authors, for display.</summary>
    public string Names => Authors.Count == 0 ? Submission.Name : string.Join("; ", Authors.Select(author => author.Name));

    /// <summary>Names the students of the submission, each with the submission's name, but leaves some of them out.</summary>
    public IEnumerable<string> NamesExcept(IEnumerable<Recipient> leftOut) => Grades.Count == 0
        ? [$"the author of {Submission.Name}"]
        : Grades.Select(grade => grade.Recipient).Except(leftOut).Select(student => $"{student.Name} ({Submission.Name})");
}
