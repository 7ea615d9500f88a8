namespace Labs.Grader.Classes;

/// <summary>The attempt that the time beside a submission's name is for. The download may no longer have it.</summary>
/// <param name="Hash">The hash of its sources.</param>
/// <param name="At">The time.</param>
/// <param name="Basis">What ties the time to this attempt.</param>
internal sealed record TimeOwner(string Hash, Moment At, TimeBasis Basis);

/// <summary>What ties a decided time to a version.</summary>
internal enum TimeBasis
{
    /// <summary>It stands beside a file or a folder of the download.</summary>
    Entry,

    /// <summary>It stands beside the submission's name, so it may be meant for an earlier attempt.</summary>
    Name,

    /// <summary>It stands there, and is later than the attempt's recorded time, so it may also be meant for a later attempt.</summary>
    Postponement,

    /// <summary>The instructor has named the sources, as <c>FILE~HASH</c>.</summary>
    Sources,
}
