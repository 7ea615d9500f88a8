using Labs.Grader.Grading;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>The part of a batch that runs students' code. Tests of whole terms replace it, so that they need no trials.</summary>
internal interface IVersionGrader
{
    /// <summary>Grades a version of a submission, with all trials or with those of a preview.</summary>
    Graded Grade(ClassSubmission submission, SubmittedVersion version, int? previewTrials, CancellationToken cancel);

    /// <summary>Writes the pictures of the version that counts, and adds the evidence of the same runs to its result.</summary>
    Graded Explain(ClassSubmission submission, SubmittedVersion version, Graded graded, CancellationToken cancel);
}

/// <summary>The result of a version.</summary>
/// <param name="Request">The compiled version; null if the result was kept, or if nothing ran.</param>
internal sealed record Graded(LabResult Result, GradeRequest? Request = null);
