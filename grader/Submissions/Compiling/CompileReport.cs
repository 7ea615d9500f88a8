namespace Labs.Grader.Submissions;

/// <summary>The answer to a <see cref="CompilerRequest"/>, in which exactly one value is set.</summary>
/// <param name="Submission">The compiled submission.</param>
/// <param name="Refused">The student's mistake: the submission is missing, invalid, or does not compile.</param>
/// <param name="Exhausted">The limit that the process has reached, which counts as the student's mistake, too.</param>
/// <param name="Broken">The error in the grader or the lab.</param>
/// <param name="Read">The sources, if only these were requested.</param>
internal sealed record CompileReport(
    CheckedSubmission? Submission = null,
    string? Refused = null,
    string? Exhausted = null,
    string? Broken = null,
    ReadSubmission? Read = null);
