using Labs.Grader.Grading;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>The part of grading a class that runs students' code. Tests that simulate whole semesters replace it, so that they need no
/// trials.</summary>
/// <remarks>A <i>version</i> is one set of sources that a student has handed in, such as an upload or a commit.</remarks>
internal interface IVersionGrader
{
    /// <summary>Grades a version of a submission.</summary>
    /// <param name="previewTrials">The number of trials of each scenario for a quick preview; null for the full grading.</param>
    GradingOutcome Grade(ClassSubmission submission, SubmittedVersion version, int? previewTrials, CancellationToken cancel);

    /// <summary>Replays the failures of the version that counts, writes their pictures into the submission's folder, and returns the result
    /// with their explanations added.</summary>
    GradingOutcome Explain(ClassSubmission submission, SubmittedVersion version, GradingOutcome graded, CancellationToken cancel);
}

/// <summary>The result of grading a version.</summary>
/// <param name="Request">The compiled submission and its settings, so that <see cref="IVersionGrader.Explain"/> needn't compile again; null
/// if the result is from an earlier run, or if the version could not be run.</param>
internal sealed record GradingOutcome(LabResult Result, GradeRequest? Request = null);
