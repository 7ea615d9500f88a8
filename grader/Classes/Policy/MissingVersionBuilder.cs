namespace Labs.Grader.Classes;

/// <summary>Restores an upload that an earlier run saw but that the latest download of the class lacks, so that it can still
/// count.</summary>
/// <remarks>
/// <para>For example, Ana replaces her on-time upload with a late one, and the platform keeps only the latter. This class rebuilds the
/// first upload from the results folder. The <see cref="RecordedWork"/> that it attaches tells <see cref="VersionFinder"/> what the upload
/// may do:</para>
/// <code>
/// not MayCount              never counts, but is mentioned if it would get more points
/// MayCount and a Choice     counts, because the instructor has written 'counts' beside it, unless a later choice replaces that
/// MayCount and NeedsAnswer  counts only if the instructor chooses it
/// MayCount alone            competes with Ana's other uploads; if its sources are lost, only under --attempts best
/// </code>
/// <para>The upload keeps its logged time, unless the instructor has entered an <i>override</i>, a corrected time, in
/// <c>decisions.csv</c>:</para>
/// <code>
/// lab.zip~3f2a91c   24 Oct 23:00    always reaches this upload, because the name includes its hash
/// ana               24 Oct 23:00    reaches only one of Ana's uploads; see FindSubmissionOverride
/// lab.zip           24 Oct 23:00    is not read here, because the name may now be that of the new upload
/// </code>
/// <para>Check a change with <c>KeptAttemptTests</c> and <c>StoredAttemptsTests</c>.</para>
/// </remarks>
/// <param name="past">What the results folder has about the upload: its log entry (<c>Attempt</c>), and its result, if it was graded. Its
/// <c>Label</c> is a name such as <c>lab.zip~3f2a91c</c>.</param>
/// <param name="downloadedOrNone">The download's submission of the same name, as a sequence that is empty if there is none.</param>
internal sealed class MissingVersionBuilder(PastAttempt past, Decisions decisions, IEnumerable<ClassSubmission> downloadedOrNone)
{
    /// <summary>The upload's sources; null if they are lost.</summary>
    public required InspectedSources? Sources { get; init; }

    /// <summary>Whether the upload may count unless the instructor ignores it; the record's <c>MayCount</c> adds that condition.</summary>
    /// <remarks>It is false if the student's score comes from another submission. It is also false for the earlier states of a Git clone,
    /// which are restored like uploads but already compete as commits.</remarks>
    public required bool MayCount { get; init; }

    /// <summary>Whether the instructor may have removed the upload, by replacing a folder's files or deleting a submission.</summary>
    public required bool MayBeGoneOnPurpose { get; init; }

    /// <summary>Builds the version, with a placeholder for its sources if they are lost.</summary>
    /// <param name="copy">The path at which the results folder keeps its copy of the sources.</param>
    public SubmittedVersion ToVersion(UserPath copy)
    {
        var rows = ReadOverrideRows();
        var pastRecord = BuildRecord(hasOverride: rows.OfSources is not null || rows.OfSubmission is not null);
        // If the sources are lost, the stored result stands in for them. An outdated result does so only if the instructor has chosen it.
        var sources = Sources ?? past.WithoutSources(isChosen: pastRecord.Choice is not null);
        return new SubmittedVersion(past.Label, copy, sources)
        {
            AttemptsAgo = past.AttemptsAgo,
            At = past.Attempt.At,
            OverrideRows = rows,
            PastRecord = pastRecord,
        };
    }

    private RecordedWork BuildRecord(bool hasOverride)
    {
        var attempt = past.Attempt;
        // Canvas gives no times, only a mark that says whether an attempt is late. That mark counts as a time here.
        bool hasTime = attempt.At is not null || attempt.IsLate is not null || hasOverride;
        // Without sources, a missing or outdated result can't be replaced by grading again.
        bool hasUnknownPoints = Sources is null && past.LacksCurrentResult;
        // 'ignore' may be written beside the name with the hash, the folder, the uploaded file or the whole submission.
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

    private OverrideRows ReadOverrideRows()
    {
        var target = FindSubmissionOverride();
        return new OverrideRows
        {
            OfSources = decisions.TimeOf(past.Label),
            OfSubmission = target?.At,
            // The scope says whether it is certain, or only a guess, that the time is meant for this upload.
            ScopeOfSubmission = target?.Scope ?? OverrideScope.None,
            // If the grader asks for this upload's time, it must offer the row lab.zip~3f2a91c. A new time in the row 'ana' could go to
            // another upload.
            NeedsOwnRow = true,
        };
    }

    // Returns the override in the row for the whole submission, such as 'ana', if it is meant for this upload, and otherwise null.
    private OverrideTarget? FindSubmissionOverride()
    {
        // An upload that Canvas has marked as on time needs no override, so the time must be meant for another upload.
        if (past.Attempt.IsLate == false)
            return null;

        // OverrideRows.AddTo has already decided which upload the time is for, so only two checks remain:
        // 1. That upload is missing from the download. This is so if the downloaded versions have OfReplaced.
        // 2. That upload (OverrideTarget) has this upload's hash.
        var withOverrideForGoneAttempt =
            downloadedOrNone.Where(submission => submission.DefaultVersion.OverrideRows.OfReplaced is not null);
        return withOverrideForGoneAttempt.Select(submission => submission.OverrideTarget)
            .FirstOrDefault(target => target?.Hash == past.Attempt.Hash);
    }
}
