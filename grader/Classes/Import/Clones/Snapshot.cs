namespace Labs.Grader.Classes;

/// <summary>One state of the graded files in a student's Git clone, shared by all commits in which those files are identical.</summary>
/// <remarks>Work is dated by snapshot and not by commit, so that a commit after the deadline which changes only other files doesn't make
/// the work late.</remarks>
/// <param name="EarliestCommit">The earliest of these commits, on any branch. Its date counts as the time of the sources.</param>
/// <param name="AlternativeTime">Another plausible time, as when that commit was rebased; null if the history leaves no doubt.</param>
/// <param name="Branch">The unmerged branch that has these sources; null if the checked-out history has them.</param>
internal sealed record Snapshot(GitCommit EarliestCommit, OtherTime? AlternativeTime, string? Branch)
{
    /// <summary>The fingerprint that all these commits share.</summary>
    public string Fingerprint => EarliestCommit.Fingerprint;

    /// <summary>Whether the checked-out commit or one of its ancestors has these sources.</summary>
    public bool IsInHeadHistory => Branch is null;
}

/// <summary>A time at which some sources may really have been written, instead of at their commit's date.</summary>
/// <param name="Reason">The evidence for this time, as a clause for a message to the instructor.</param>
internal sealed record OtherTime(DateTimeOffset At, string Reason);
