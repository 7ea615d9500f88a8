namespace Labs.Grader.Classes;

/// <summary>The attempt (upload) that an <i>override</i> applies to: a submission time that the instructor has entered by hand.</summary>
/// <remarks>A time that is entered for a whole submission applies to only one of the student's attempts, which
/// <see cref="OverrideTargetFinder"/> determines. A newer upload may since have replaced that attempt in the download.</remarks>
/// <param name="Hash">The hash of the attempt's sources.</param>
/// <param name="At">The time that the instructor entered.</param>
internal sealed record OverrideTarget(string Hash, Moment At, OverrideKind Kind);

/// <summary>How the row of an override in <c>decisions.csv</c> refers to a version, and thus how certain it is that the instructor meant
/// that version.</summary>
internal enum OverrideKind
{
    /// <summary>The row names a file or a folder of the download, such as <c>lab.zip</c>.</summary>
    ForEntry,

    /// <summary>The row names the whole submission, such as <c>ana</c>, so the override may be meant for an earlier attempt.</summary>
    ForSubmission,

    /// <summary>The row names the whole submission, and its time is later than the attempt's own, so the override may be meant for a later
    /// attempt.</summary>
    Postponement,

    /// <summary>A row such as <c>lab.zip~3f2a91c</c> names the exact sources, so there is no doubt. Either that row has the time, or it
    /// says 'counts' and the time in the submission's row is plausible for these sources.</summary>
    ForSources,
}
