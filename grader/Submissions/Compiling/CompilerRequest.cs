namespace Labs.Grader.Submissions;

/// <summary>A message to a <see cref="CompilerProcess"/>, in which exactly one value is set.</summary>
/// <param name="Job">The sources to compile and check.</param>
/// <param name="Read">The submission to read.</param>
internal sealed record CompilerRequest(CompileJob? Job = null, ReadOrder? Read = null);
