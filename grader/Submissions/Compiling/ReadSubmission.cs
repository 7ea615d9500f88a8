namespace Labs.Grader.Submissions;

/// <summary>The sources of a submission for one lab.</summary>
/// <param name="Labs">Those of the lab, then those of the labs that it builds on.</param>
/// <param name="Root">The folder to which their paths are relative; null if they are in an archive.</param>
internal sealed record ReadSubmission(IReadOnlyList<LabSources> Labs, string? Root);
