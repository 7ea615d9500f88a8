namespace Labs.Grader.Classes;

/// <summary>The graded sources that one or more commits of a clone have.</summary>
/// <param name="First">The earliest of these commits, on any branch. Its date is the time of the sources.</param>
/// <param name="Doubt">Another time that the sources may have; null if the history leaves no doubt.</param>
/// <param name="Branch">The other branch that has them; null if the checked-out history has them.</param>
internal sealed record Snapshot(GitCommit First, OtherTime? Doubt, string? Branch)
{
    /// <summary>The fingerprint that all these commits share.</summary>
    public string Fingerprint => First.Fingerprint;

    /// <summary>Whether the checked-out commit, or one that it builds on, has these sources.</summary>
    public bool IsInHeadHistory => Branch is null;
}

/// <summary>A time that some sources may have instead of their commit's.</summary>
/// <param name="Reason">What speaks for it, as a clause.</param>
internal sealed record OtherTime(DateTimeOffset At, string Reason);
