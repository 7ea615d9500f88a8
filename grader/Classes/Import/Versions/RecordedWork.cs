using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>What the results folder remembers about a version of a student's work that an earlier run saw.</summary>
/// <remarks>Most platforms export only the latest upload, but an earlier one may deserve to count, for example because it was on time.
/// <see cref="WorkArchive"/> recovers such work. If the version is still in the download, only <see cref="LatestResult"/> is set.</remarks>
/// <param name="LatestResult">The version's latest grading result; null if it was never graded.</param>
internal sealed record RecordedWork(LabResult? LatestResult)
{
    /// <summary>Whether the version is missing from the current download, and was rebuilt from the records.</summary>
    public bool IsMissingFromDownload { get; init; }

    /// <summary>Whether Canvas, which exports no times, marked the work as late; null if its time is known or it has no mark.</summary>
    public bool? IsLate { get; init; }

    /// <summary>Whether the instructor has written 'ignore' for the version in <c>decisions.csv</c>.</summary>
    public bool IsIgnored { get; init; }

    /// <summary>Whether the version is a replaced upload that still competes with the student's current work.</summary>
    public bool MayCount { get; init; }

    /// <summary>Whether the version counts only if the instructor chooses it, because its time or its points are unknown, or because it may
    /// have been removed on purpose.</summary>
    public bool NeedsAnswer { get; init; }

    /// <summary>The row of <c>decisions.csv</c> that chooses this version to count; null if there is none.</summary>
    public Decision? Choice { get; init; }
}
