namespace Labs.Grader.Classes;

/// <summary>Rebuilds a <see cref="SubmittedVersion"/> for work that an earlier run recorded but the current download lacks.</summary>
/// <remarks>For example, Ana replaces her on-time upload with a late one, and the platform keeps only the latter. Restoring the first
/// upload from the results folder lets it compete with the second. But if its time or its points are unknown, or if it may have been
/// removed on purpose, it is marked with <see cref="RecordedWork.NeedsAnswer"/>, and then counts only if the instructor chooses
/// it.</remarks>
/// <param name="past">The record of the work: its entry in the log of uploads (<c>Attempt</c>), and its stored result, if it was graded.
/// Its <c>Label</c>, such as <c>lab.zip~3f2a91c</c>, names the work in <c>decisions.csv</c>.</param>
/// <param name="decisions">The instructor's <c>decisions.csv</c>, which can ignore the work, choose it, or override its time.</param>
/// <param name="downloaded">The submission of the same name in the current download; empty if the whole submission was removed.</param>
internal sealed class MissingVersionBuilder(PastAttempt past, Decisions decisions, IEnumerable<ClassSubmission> downloaded)
{
    /// <summary>The work's sources; null if they are lost.</summary>
    public required InspectedSources? Sources { get; init; }

    /// <summary>Whether the work was an upload of a submission that counts.</summary>
    /// <remarks>It is false for the earlier states of a Git clone, for example, because these already compete as commits.</remarks>
    public required bool MayCount { get; init; }

    /// <summary>Whether the instructor may have taken the work away, by replacing a folder's files or removing a submission.</summary>
    public required bool MayBeGoneOnPurpose { get; init; }

    /// <summary>Builds the version, with a placeholder for its sources if they are lost.</summary>
    /// <param name="copy">The path at which the results folder keeps its copy of the sources.</param>
    public SubmittedVersion ToVersion(UserPath copy)
    {
        var rows = ReadOverrideRows();
        var recorded = BuildRecord(hasOverride: rows.OfSources is not null || rows.OfSubmission is not null);
        var sources = Sources ?? past.WithoutSources(isChosen: recorded.Choice is not null);
        return new SubmittedVersion(past.Label, copy, sources)
        {
            AttemptsAgo = past.AttemptsAgo,
            At = past.Attempt.At,
            OverrideRows = rows,
            PastRecord = recorded,
        };
    }

    private RecordedWork BuildRecord(bool hasOverride)
    {
        var attempt = past.Attempt;
        // Canvas gives no times, only a mark that says whether an attempt is late. That mark counts as a time here.
        bool hasTime = attempt.At is not null || attempt.IsLate is not null || hasOverride;
        // Without sources, a missing or outdated result can't be replaced by grading again.
        bool hasUnknownPoints = Sources is null && past.LacksCurrentResult;
        // 'ignore' may be written beside the work's own name, its folder, its upload or the whole submission.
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

    // An override is a submission time that the instructor has entered in decisions.csv. Only two rows can give one to this work: its own
    // row (OfSources), and the row for the whole submission, such as ana (OfSubmission).
    private OverrideRows ReadOverrideRows()
    {
        var target = FindSubmissionOverride();
        return new OverrideRows
        {
            OfSources = decisions.TimeOf(past.Label),
            OfSubmission = target?.At,
            ScopeOfSubmission = target?.Scope ?? OverrideScope.None,
            // A new time in the submission's row could go to another attempt.
            NeedsOwnRow = true,
        };
    }

    // Returns null unless the row for the whole submission has a time that is meant for this work.
    private OverrideTarget? FindSubmissionOverride()
    {
        // An attempt that Canvas has marked as on time needs no override, so the time must be meant for another attempt.
        if (past.Attempt.IsLate == false)
            return null;

        // The import has already worked out which attempt the time is meant for: the OverrideTarget. OfReplaced is set, on all of a
        // submission's versions, if that attempt is missing from the download. It remains to check that the attempt is this work.
        var withOverrideForGoneAttempt = downloaded.Where(submission => submission.DefaultVersion.OverrideRows.OfReplaced is not null);
        return withOverrideForGoneAttempt.Select(submission => submission.OverrideTarget)
            .FirstOrDefault(target => target?.Hash == past.Attempt.Hash);
    }
}
