using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>The facts about a version that an earlier run has seen.</summary>
/// <param name="Result">Its latest result; null if it was never graded.</param>
internal sealed record RecordedWork(LabResult? Result)
{
    /// <summary>Whether it is no longer among the attempts and folders of the download.</summary>
    public bool IsGone { get; init; }

    /// <summary>Whether Canvas marked it as late; null if its time is known, or if it had no such mark.</summary>
    public bool? IsLate { get; init; }

    /// <summary>Whether a decision leaves it out.</summary>
    public bool IsIgnored { get; init; }

    /// <summary>Whether it is an upload that a later one has replaced, and so may still count.</summary>
    public bool MayCount { get; init; }

    /// <summary>Whether it counts only if the instructor says so.</summary>
    public bool NeedsAnswer { get; init; }

    /// <summary>The decision that it counts; null for most.</summary>
    public Decision? Choice { get; init; }
}
