using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>The outcome for one submission, from which the gradebook and the reports are written: the work that counts, its result, and
/// each author's grade.</summary>
/// <remarks>A submission may contain several <i>versions</i> (uploads, folders or commits), of which one counts.
/// <see cref="CourseRules.ComputeGrades"/> also builds this record before any trials have run, so the result and the scores may be missing.
/// A <i>decision</i> is a row that the instructor has filled in, in <c>decisions.csv</c>.</remarks>
/// <param name="Result">The result of the version that counts, rescored with the scenarios' current points. It includes neither the late
/// penalty nor a student's adjustments. Null before the grading, or if the grader failed.</param>
internal sealed record GradedSubmission(ClassSubmission Submission, LabResult? Result)
{
    /// <summary>The version that counts, to which <see cref="Result"/> belongs.</summary>
    public required SubmittedVersion CountedVersion { get; init; }

    /// <summary>The uploads and folders that may count, the latest first.</summary>
    public IReadOnlyList<WorkVersion> HandedIn { get; init; } = [];

    /// <inheritdoc cref="VersionList.WhoseTimeMatters"/>
    public IEnumerable<WorkVersion> VersionsWhoseTimeMatters { get; init; } = [];

    /// <summary>The uploads and folders that can't count because a decision chooses another version.</summary>
    public IReadOnlyList<WorkVersion> SetAside { get; init; } = [];

    /// <summary>The submission times that the roster gives for the team's latest uploads.</summary>
    /// <remarks>There is one entry for this submission, and one for each teammate's submission that a decision rejects in favor of it. The
    /// times are recorded, so that a later run can notice when they change.</remarks>
    public IReadOnlyList<RosterTimes> RosterUploadTimes { get; init; } = [];

    /// <summary>The names of the uploads that earlier runs saw, but that the current download no longer contains.</summary>
    public IReadOnlyList<string> Replaced { get; init; } = [];

    /// <summary>The students of the roster who get the points.</summary>
    public IReadOnlyList<RosterStudent> Authors { get; init; } = [];

    /// <summary>When <see cref="CountedVersion"/> was handed in, and the late penalty for that time.</summary>
    public required Lateness Lateness { get; init; }

    /// <summary>Whether a version that could change a score has no result yet.</summary>
    public bool AwaitsResult { get; init; }

    /// <inheritdoc cref="CountedWork.IsChoiceOpen"/>
    public bool IsChoiceOpen { get; init; }

    /// <summary>Why there is no result, as a <see cref="GradeState"/> constant; null if there is one, or before grading.</summary>
    public string? NoResultReason { get; init; }

    /// <summary>The part of the score's explanation that all authors share: the submission time, and the choice of the version.</summary>
    public IReadOnlyList<ScoreFact> Facts { get; init; } = [];

    /// <summary>The grade of each author; empty while it is unclear who the authors are.</summary>
    public IReadOnlyList<StudentGrade> Grades { get; init; } = [];

    /// <summary>The grade to show in the report that a team shares; null unless there are several authors.</summary>
    /// <remarks>It leaves out any adjustment or excuse that doesn't apply to every member, because that is private.</remarks>
    public StudentGrade? TeamGrade { get; init; }

    /// <summary>The instructor's remarks for the report. All authors read it, so a remark for only some of them is left out.</summary>
    public IEnumerable<Remark> Remarks => Grades.Take(1).SelectMany(first => first.Recipient.Remarks).Where(IsForAllAuthors);

    /// <summary>What the instructor must decide before the points count; null if nothing is open.</summary>
    public OpenQuestion? Question { get; init; }

    /// <summary>Whether the result lacks the course's hidden scenarios.</summary>
    public bool IsIncomplete => Result?.HiddenPoints > 0;

    /// <summary>The final score, or the highest if the authors have different ones; null if there is none.</summary>
    public decimal? FinalScore => Grades.Max(grade => grade.Score);

    /// <summary>The names of the authors, for display.</summary>
    public string Names => Authors.Count == 0 ? Submission.Name : string.Join("; ", Authors.Select(author => author.Name));

    /// <summary>Whether the authors are known, and a remark is meant for each of them.</summary>
    public bool IsForAllAuthors(Remark remark) => Grades.Count > 0 && Grades.All(grade => grade.Recipient.Gets(remark));

    /// <summary>Lists the authors other than the given ones for a message, each as in "Ana Rivera (team-7)".</summary>
    public IEnumerable<string> NamesExcept(IEnumerable<GradeRecipient> leftOut) => Grades.Count == 0
        ? [$"the author of {Submission.Name}"]
        : Grades.Select(grade => grade.Recipient).Except(leftOut).Select(student => $"{student.Name} ({Submission.Name})");
}
