namespace Labs.Grader.Classes;

/// <summary>Gives each version of a downloaded submission the time override that is for it.</summary>
/// <remarks>
/// <para>A version takes its override from the first of these rows of <c>decisions.csv</c> that has a time:</para>
/// <list type="number">
/// <item>The row of its sources, such as <c>lab.zip~3f2a91c</c>.</item>
/// <item>The row of the submission, such as <c>ana</c>, but only in one attempt. <see cref="OverrideTargetFinder"/> says which.</item>
/// <item>The row of its label, such as <c>lab.zip/old</c>, and then those of its uploads, such as <c>lab.zip</c>.</item>
/// </list>
/// </remarks>
internal static class OverrideAssigner
{
    /// <summary>Returns the submission with the overrides of all its versions.</summary>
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

    private static SubmissionRow ReadSubmissionRow(ClassSubmission submission, ImportSettings settings)
    {
        var time = settings.Decisions.TimeOf(submission.Name);

        // An attempt that Canvas shows as on time needs no override, so the time is then meant for the latest attempt.
        bool isNeedlessForFirst = time is not null && submission.First.IsLate == false;
        var presumedRecipient = isNeedlessForFirst ? submission.Versions.MinBy(version => version.AttemptsAgo)! : submission.First;
        var presumedRow = new SubmissionRow(submission.Name, time, Target: null, presumedRecipient);

        // The commits of a clone have their own rows.
        if (presumedRecipient is { Git: not null, IsTimedByDownload: false }) return presumedRow;

        // The finder takes the first hash for its default version. It returns null if it leaves the override to that version.
        var presumedFirst = submission.Versions.Prepend(presumedRecipient).ToList();
        var target = settings.FindOverrideTarget(submission.Name, [.. presumedFirst.Select(version => version.Hash)]);
        if (target is null) return presumedRow;

        // There is no recipient if the download has lost the target's attempt.
        return presumedRow with { Target = target, Recipient = presumedFirst.Find(version => version.Hash == target.Hash) };
    }

    private static SubmittedVersion WithOverride(SubmittedVersion version, SubmissionRow row, Decisions decisions)
    {
        bool isRowForThisAttempt = version.AttemptsAgo == row.Recipient?.AttemptsAgo;
        var marked = version with
        {
            OverrideNeedsOwnRow = !isRowForThisAttempt,
            OverrideOfReplaced = row.Recipient is null ? row.Target?.At : null,
        };
        if (decisions.TimeOf(version.LastingName) is { } ofSources)
            return marked with { TimeOverride = ofSources, OverrideKind = OverrideKind.ForSources };

        if (isRowForThisAttempt && row.Time is not null)
            return marked with { TimeOverride = row.Time, OverrideKind = row.Target?.Kind ?? OverrideKind.ForSubmission };

        // A student's folder may have the submission's name, and that row is dealt with above.
        var rowNames = version.Entries.Prepend(version.Label).Except([row.Name]);
        var ofEntry = rowNames.Select(decisions.TimeOf).FirstOrDefault(time => time is not null);
        return marked with { TimeOverride = ofEntry, OverrideKind = OverrideKind.ForEntry };
    }

    /// <summary>The row for the whole submission, and the attempt that it is for.</summary>
    /// <param name="Time">The row's override; null if there is none.</param>
    /// <param name="Target">The sources that the override was found to be for; null if the recipient is only presumed.</param>
    /// <param name="Recipient">A version of the attempt that the row is for; null if the download has lost that attempt.</param>
    private sealed record SubmissionRow(string Name, Moment? Time, OverrideTarget? Target, SubmittedVersion? Recipient);
}
