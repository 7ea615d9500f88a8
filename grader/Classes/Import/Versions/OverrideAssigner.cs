namespace Labs.Grader.Classes;

/// <summary>Attaches the submission times that the instructor has entered by hand to the versions of a downloaded submission.</summary>
/// <remarks>
/// <para>Such a time is called an <i>override</i>, and is entered in <c>decisions.csv</c>, for example to waive a delay. A student may have
/// handed in several attempts, each with one or more versions (folders with sources). A version takes its override from the first of these
/// rows that has a time:</para>
/// <list type="number">
/// <item>The row for its exact sources, such as <c>lab.zip~3f2a91c</c>.</item>
/// <item>The row for the whole submission, such as <c>ana</c>. This row applies to only one attempt, so that a later upload doesn't inherit
/// the time. <see cref="OverrideTargetFinder"/> decides which attempt that is.</item>
/// <item>The row for its label, such as <c>lab.zip/old</c>, and then the rows for its uploads, such as <c>lab.zip</c>.</item>
/// </list>
/// <para>Rows for the commits of a Git clone are applied later, by <see cref="VersionOverrides"/>.</para>
/// </remarks>
internal static class OverrideAssigner
{
    /// <summary>Returns a copy of the submission in which each version has its override, if any.</summary>
    public static ClassSubmission Assign(ClassSubmission submission, ImportSettings settings)
    {
        var row = ReadSubmissionRow(submission, settings);
        return submission with
        {
            Candidates = [.. submission.Candidates.Select(version => WithOverride(version, row, settings.Decisions))],
            SetAside = [.. submission.SetAside.Select(version => WithOverride(version, row, settings.Decisions))],
            OverrideTarget = row.Target,
        };
    }

    // Reads the row for the whole submission, and works out which attempt it applies to.
    private static SubmissionRow ReadSubmissionRow(ClassSubmission submission, ImportSettings settings)
    {
        var time = settings.Decisions.TimeOf(submission.Name);

        // Start by presuming that the row is for the default version, First. But if Canvas marks that version as on time, it needs no
        // override, so the time must be meant for the latest attempt. (IsLate is null on other platforms.)
        bool isDefaultOnTime = time is not null && submission.First.IsLate == false;
        var presumedRecipient = isDefaultOnTime ? submission.Versions.MinBy(version => version.AttemptsAgo)! : submission.First;
        var presumedRow = new SubmissionRow(submission.Name, time, Target: null, presumedRecipient);

        // A clone that is timed by its commits has no attempts to choose from, and its commits have their own rows.
        if (presumedRecipient is { Git: not null, IsTimedByDownload: false }) return presumedRow;

        // The records of earlier runs may point to a different attempt. The finder treats the first hash as the default, and returns null
        // if there is no override or the presumption stands.
        var versionsByPreference = submission.Versions.Prepend(presumedRecipient).ToList();
        var target = settings.FindOverrideTarget(submission.Name, [.. versionsByPreference.Select(version => version.Hash)]);
        if (target is null) return presumedRow;

        // Recipient becomes null if the target attempt is no longer in the download.
        return presumedRow with { Target = target, Recipient = versionsByPreference.Find(version => version.Hash == target.Hash) };
    }

    private static SubmittedVersion WithOverride(SubmittedVersion version, SubmissionRow row, Decisions decisions)
    {
        bool isRowForThisAttempt = version.AttemptsAgo == row.Recipient?.AttemptsAgo;
        var marked = version with
        {
            OverrideNeedsOwnRow = !isRowForThisAttempt,
            OverrideOfReplaced = row.Recipient is null ? row.Target?.At : null,
        };
        if (decisions.TimeOf(version.LastingName) is { } sourcesTime)
            return marked with { TimeOverride = sourcesTime, OverrideKind = OverrideKind.ForSources };

        if (isRowForThisAttempt && row.Time is not null)
            return marked with { TimeOverride = row.Time, OverrideKind = row.Target?.Kind ?? OverrideKind.ForSubmission };

        // A student's folder may have the same name as the submission. That row was handled above, and must not apply to other attempts.
        var rowNames = version.Entries.Prepend(version.Label).Except([row.Name]);
        var entryTime = rowNames.Select(decisions.TimeOf).FirstOrDefault(time => time is not null);
        return marked with { TimeOverride = entryTime, OverrideKind = OverrideKind.ForEntry };
    }

    /// <summary>The row of <c>decisions.csv</c> for the whole submission, and the attempt that it applies to.</summary>
    /// <param name="Time">The row's override; null if there is none.</param>
    /// <param name="Target">The sources that the override was traced to; null if the recipient is only presumed.</param>
    /// <param name="Recipient">A version of the attempt that the row applies to; null if that attempt is no longer in the download.</param>
    private sealed record SubmissionRow(string Name, Moment? Time, OverrideTarget? Target, SubmittedVersion? Recipient);
}
