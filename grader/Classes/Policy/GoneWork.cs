namespace Labs.Grader.Classes;

/// <summary>Turns an earlier run's record of work that the download no longer has into a version.</summary>
/// <remarks>If the work's time or points are unknown, or if it may have been removed on purpose, only the instructor can say whether it
/// counts. It is then marked with <see cref="RecordedWork.NeedsAnswer"/>.</remarks>
/// <param name="downloaded">The download's submission of the same name; none if it was removed.</param>
internal sealed class GoneWork(PastWork past, Decisions decisions, IEnumerable<ClassSubmission> downloaded)
{
    /// <summary>The work's sources; null if they are lost.</summary>
    public required Inspection? Sources { get; init; }

    /// <summary>Whether the work was an upload of a submission that counts.</summary>
    public required bool MayCount { get; init; }

    /// <summary>Whether the instructor may have taken the work away, by replacing a folder's files or removing a submission.</summary>
    public required bool MayBeGoneOnPurpose { get; init; }

    /// <summary>Makes the version.</summary>
    /// <param name="copy">The folder for the copy of its sources.</param>
    public SubmittedVersion ToVersion(UserPath copy)
    {
        var timeOverride = FindOverride();
        var recorded = Describe(hasOverride: timeOverride is not null);
        var sources = Sources ?? past.WithoutSources(isChosen: recorded.Choice is not null);
        return new SubmittedVersion(past.Label, copy, sources)
        {
            AttemptsAgo = past.AttemptsAgo,
            At = past.Attempt.At,
            TimeOverride = timeOverride?.At,
            OverrideKind = timeOverride?.Kind ?? OverrideKind.ForEntry,
            OverrideNeedsOwnRow = true,
            Recorded = recorded,
        };
    }

    private RecordedWork Describe(bool hasOverride)
    {
        var attempt = past.Attempt;
        bool hasTime = attempt.At is not null || attempt.IsLate is not null || hasOverride;
        bool hasUnknownPoints = Sources is null && past.LacksCurrentResult;
        bool isIgnored = past.RowNames.Any(row => decisions.ReasonToIgnore(row) is not null);
        bool canBeScored = Sources is not null || past.Result is not null;
        return new RecordedWork(past.Result)
        {
            IsGone = true,
            IsLate = attempt.At is null ? attempt.IsLate : null,
            IsIgnored = isIgnored,
            MayCount = MayCount && !isIgnored,
            NeedsAnswer = !hasTime || MayBeGoneOnPurpose || hasUnknownPoints,
            Choice = canBeScored ? decisions.ChoiceOf(past.Label) : null,
        };
    }

    // An override in the attempt's own row comes before the one for the whole submission.
    private OverrideTarget? FindOverride()
    {
        if (decisions.TimeOf(past.Label) is { } at)
            return new OverrideTarget(past.Attempt.Hash, at, OverrideKind.ForSources);

        // An attempt that Canvas has shown as on time never takes the submission's override.
        if (past.Attempt.IsLate == false)
            return null;

        // The submission's override applies only if the import has found that it is for this attempt, and for none in the download.
        var withOverrideForGoneAttempt = downloaded.Where(submission => submission.First.OverrideOfReplaced is not null);
        return withOverrideForGoneAttempt.Select(submission => submission.OverrideTarget)
            .FirstOrDefault(target => target?.Hash == past.Attempt.Hash);
    }
}
