namespace Labs.Grader.Classes;

/// <summary>The attempt (upload) that an <i>override</i> applies to: a submission time that the instructor has entered by hand.</summary>
/// <remarks>A time that is entered for a whole submission applies to only one of the student's attempts, which
/// <see cref="OverrideTargetFinder"/> determines. A newer upload may since have replaced that attempt in the download.</remarks>
/// <param name="Hash">The hash of the attempt's sources.</param>
/// <param name="At">The time that the instructor entered.</param>
/// <param name="Scope">How certain it is that the instructor meant this attempt.</param>
internal sealed record OverrideTarget(string Hash, Moment At, OverrideScope Scope);
