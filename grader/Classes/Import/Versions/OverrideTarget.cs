namespace Labs.Grader.Classes;

/// <summary>The attempt that gets a time override which was entered for a whole submission. The download may no longer have it.</summary>
/// <param name="Hash">The hash of the attempt's sources.</param>
/// <param name="At">The override's time.</param>
internal sealed record OverrideTarget(string Hash, Moment At, OverrideKind Kind);

/// <summary>What the row of a time override in <c>decisions.csv</c> names. That tells how sure it is which version was meant.</summary>
internal enum OverrideKind
{
    /// <summary>The row names a file or a folder of the download.</summary>
    ForEntry,

    /// <summary>The row names the submission, so the override may be meant for an earlier attempt.</summary>
    ForSubmission,

    /// <summary>The row names the submission, and its time is after the attempt's, so it may be meant for a later attempt.</summary>
    Postponement,

    /// <summary>A row <c>FILE~HASH</c> names the attempt: it has the time, or it says 'counts' and the time is plausible.</summary>
    ForSources,
}
