namespace Labs.Grader.Submissions;

/// <summary>All that the compiler needs, so that it opens no file of the course or of a submission.</summary>
/// <remarks>The same job always gets the same answer from the same grader.</remarks>
/// <param name="Kind">What the sources are.</param>
/// <param name="Labs">The sources of the lab, then those of the labs that it builds on.</param>
/// <param name="Libraries">The assemblies of the course that the sources may use, such as the contracts.</param>
internal sealed record CompileJob(CompileKind Kind, IReadOnlyList<LabSources> Labs, IReadOnlyList<byte[]> Libraries);
