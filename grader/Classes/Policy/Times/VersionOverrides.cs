namespace Labs.Grader.Classes;

/// <summary>Finds the time override that applies to one version of a submission.</summary>
/// <remarks>The import has already found the override for the version's upload, folder or clone, in a row such as <c>ana</c> or
/// <c>lab.zip</c>. An override for a commit, in a row such as <c>ana~3f2a91c</c>, comes before it. But if the download has a time or a late
/// mark for a clone, that applies to all its commits, and their rows are ignored.</remarks>
/// <param name="submission">The submission's name.</param>
internal sealed class VersionOverrides(string submission, SubmittedVersion version)
{
    /// <summary>The override that applies; null for most versions.</summary>
    public Moment? Time => OfCommit ?? OfUpload;

    /// <summary>The override in the row of the version's commit.</summary>
    public Moment? OfCommit => Commit?.Decisions.Select(decision => decision.At).FirstOrDefault(at => at is not null);

    /// <summary>The override for the version's upload, folder or clone, unless a commit's row takes precedence.</summary>
    public Moment? OfUpload => OfCommit is null && !IsCloneOverrideClaimedByOtherCommit ? version.TimeOverride : null;

    /// <summary>The place of the override, for messages.</summary>
    public string Place => Commit?.Name is { } commitName ? $"{Decisions.FileName}, for {commitName}" : Decisions.FileName;

    /// <summary>Whether the version is an attempt, and not a commit, whose time is the override for the whole submission.</summary>
    public bool IsAttemptWithSubmissionOverride
    {
        get
        {
            bool isAttempt = version.Git is null || version.IsTimedByDownload;
            return isAttempt && (version.OverrideKind is OverrideKind.ForSubmission or OverrideKind.Postponement);
        }
    }

    /// <summary>The version's commit, if its time is the override for the whole clone; null for most versions.</summary>
    public CloneState? CommitWithCloneOverride => OfUpload is null ? null : Commit;

    /// <summary>The name of the row in <c>decisions.csv</c> in which the instructor is asked to enter this version's time.</summary>
    public string RowName
    {
        get
        {
            // A commit: ana~3f2a91c.
            if (Commit?.Name is { } commitName)
                return commitName;

            // The sources, because the upload's plain name has stood for other ones: lab.zip~3f2a91c.
            if (version.OverrideOfReplaced is not null || version.OverrideKind == OverrideKind.ForSources)
                return version.LastingName;

            // The upload, if the submission's row would go to another attempt: lab.zip. Otherwise the submission: ana.
            bool isEarlierAttempt = version is { AttemptsAgo: > 0, TimeOverride: null, IsOtherCommit: false };
            return version.OverrideNeedsOwnRow || isEarlierAttempt ? version.Label : submission;
        }
    }

    // The version's commit. It is null for uncommitted sources, and for a clone that has its time from the download.
    private CloneState? Commit => !version.IsTimedByDownload && version.Git?.Value is { Snapshot: not null } clone ? clone : null;

    // Another commit takes the clone's override if its own row repeats that time, or says 'counts'.
    private bool IsCloneOverrideClaimedByOtherCommit =>
        Commit?.Commits?.Decisions.TargetOf(version.TimeOverride) is { } target && target != Commit.Snapshot;
}
