namespace Labs.Grader.Classes;

/// <summary>Rebuilds a <see cref="SubmittedVersion"/> for work that an earlier run recorded but the current download lacks.</summary>
/// <remarks>For example, Ana replaces her on-time upload with a late one, and the platform keeps only the latter. Restoring the first
/// upload from the results folder lets it compete with the second. But if its time or its points are unknown, or if it may have been
/// removed on purpose, it is marked with <see cref="RecordedWork.NeedsAnswer"/>, and then counts only if the instructor chooses
/// it.</remarks>
/// <param name="past">The record of the work: its entry in the log of attempts, and its stored result.</param>
/// <param name="decisions">The instructor's <c>decisions.csv</c>, which can ignore the work, choose it, or override its time.</param>
/// <param name="downloaded">The submission of the same name in the current download; empty if the whole submission was removed.</param>
internal sealed class MissingVersionBuilder(PastAttempt past, Decisions decisions, IEnumerable<ClassSubmission> downloaded)
{
    /// <summary>The work's sources; null if they are lost.</summary>
    public required InspectedSources? Sources { get; init; }

    /// <summary>Whether the work was an upload of a submission that counts. It is false for a clone's earlier states, for example, which
    /// compete as commits instead.</summary>
    public required bool MayCount { get; init; }

    /// <summary>Whether the instructor may have taken the work away, by replacing a folder's files or removing a submission.</summary>
    public required bool MayBeGoneOnPurpose { get; init; }

    /// <summary>Builds the version, with a placeholder for its sources if they are lost.</summary>
    /// <param name="copy">The path at which the results folder keeps its copy of the sources.</param>
    public SubmittedVersion ToVersion(UserPath copy)
    {
        var rows = ReadOverrideRows();
        var recorded = Describe(hasOverride: rows.OfSources is not null || rows.OfSubmission is not null);
        var sources = Sources ?? past.WithoutSources(isChosen: recorded.Choice is not null);
        return new SubmittedVersion(past.Label, copy, sources)
        {
            AttemptsAgo = past.AttemptsAgo,
            At = past.Attempt.At,
            OverrideRows = rows,
            PastRecord = recorded,
        };
    }

    private RecordedWork Describe(bool hasOverride)
    {
        var attempt = past.Attempt;
        // Canvas gives no times, only a mark that says whether an attempt is late. That mark counts as a time here.
        bool hasTime = attempt.At is not null || attempt.IsLate is not null || hasOverride;
        bool hasUnknownPoints = Sources is null && past.LacksCurrentResult;
        bool isIgnored = past.RowNames.Any(row => decisions.ReasonToIgnore(row) is not null);
        bool canBeScored = Sources is not null || past.Result is not null;
        return new RecordedWork(past.Result)
        {
            IsMissingFromDownload = true,
            IsLate = attempt.At is null ? attempt.IsLate : null,
            IsIgnored = isIgnored,
            MayCount = MayCount && !isIgnored,
            NeedsAnswer = !hasTime || MayBeGoneOnPurpose || hasUnknownPoints,
            Choice = canBeScored ? decisions.ChoiceOf(past.Label) : null,
        };
    }

    // Only two rows can give this work a time: its own, such as lab.zip~3f2a91c, and the row for the whole submission, such as ana.
    private OverrideRows ReadOverrideRows()
    {
        var target = FindSubmissionOverride();
        return new OverrideRows
        {
            OfSources = decisions.TimeOf(past.Label),
            OfSubmission = target?.At,
            ScopeOfSubmission = target?.Scope ?? OverrideScope.None,
            NeedsOwnRow = true,
        };
    }

    // Returns null unless the row for the whole submission has a time that is meant for this work.
    private OverrideTarget? FindSubmissionOverride()
    {
        // An attempt that Canvas has shown as on time never takes the submission's override.
        if (past.Attempt.IsLate == false)
            return null;

        // The submission's override applies only if the import has traced it to an attempt that the download lacks (OfReplaced),
        // and that attempt is this one.
        var withOverrideForGoneAttempt = downloaded.Where(submission => submission.DefaultVersion.OverrideRows.OfReplaced is not null);
        return withOverrideForGoneAttempt.Select(submission => submission.OverrideTarget)
            .FirstOrDefault(target => target?.Hash == past.Attempt.Hash);
    }
}
