namespace Labs.Grader.Classes;

/// <summary>The submission times that the instructor has entered in those rows of <c>decisions.csv</c> that refer to one version's
/// upload.</summary>
/// <remarks>
/// <para>Such a time is called an <i>override</i>. This record only collects the times, each null if its row has none.
/// <see cref="TimeOverride"/> decides which of them applies, and also considers the rows for Git commits.</para>
/// <para>A student may upload several times. Each <i>attempt</i> holds one <i>version</i> for each folder with sources. The
/// <i>download</i>, the platform's export of the class, may lack attempts that an earlier run saw.</para>
/// <para>Most rows name a particular upload or folder. But the row for the whole submission, such as <c>ana</c>, names no attempt. Its time
/// goes to only one attempt, the <i>recipient</i>, so that a later upload doesn't inherit the time. <see cref="OverrideTargetFinder"/>
/// traces that attempt through the records of earlier runs.</para>
/// </remarks>
internal sealed record OverrideRows
{
    /// <summary>No row has a time.</summary>
    public static readonly OverrideRows None = new();

    /// <summary>The time in the row for the exact sources, such as <c>lab.zip~3f2a91c</c>.</summary>
    public Moment? OfSources { get; init; }

    /// <summary>The time in the row for the whole submission, if it is meant for this version's attempt.</summary>
    public Moment? OfSubmission { get; init; }

    /// <summary>How certain it is that <see cref="OfSubmission"/> is meant for this attempt.</summary>
    public OverrideScope ScopeOfSubmission { get; init; }

    /// <summary>The time in the row for the version's folder (its label), such as <c>lab.zip/old</c>.</summary>
    public Moment? OfFolder { get; init; }

    /// <summary>The time in the row for an uploaded file or folder, such as <c>lab.zip</c>. Of several, the first is used.</summary>
    public Moment? OfEntry { get; init; }

    /// <summary>The time in the row for the whole submission, if it is meant for an attempt that is no longer in the download. It never
    /// applies to this version, but is a reason to ask for this version's time.</summary>
    public Moment? OfReplaced { get; init; }

    /// <summary>Whether a new time for this version must go into a row such as <c>lab.zip</c>, because in the row for the whole submission
    /// it would apply to another attempt.</summary>
    public bool NeedsOwnRow { get; init; }

    /// <summary>Returns a copy of a downloaded submission in which each version has its rows.</summary>
    public static ClassSubmission AddTo(ClassSubmission submission, ImportSettings settings)
    {
        var decisions = settings.Decisions;
        var (recipient, target) = FindRecipient(submission, settings);
        return submission with
        {
            Candidates = [.. submission.Candidates.Select(WithRows)],
            SetAside = [.. submission.SetAside.Select(WithRows)],
            OverrideTarget = target,
        };

        SubmittedVersion WithRows(SubmittedVersion version)
        {
            // AttemptsAgo identifies an attempt, so all versions of the recipient attempt get the time.
            bool isRecipient = version.AttemptsAgo == recipient?.AttemptsAgo;
            var rows = new OverrideRows
            {
                OfSources = decisions.TimeOf(version.LabelWithHash),
                OfSubmission = isRecipient ? decisions.TimeOf(submission.Name) : null,
                ScopeOfSubmission = target?.Scope ?? OverrideScope.Submission,
                OfFolder = TimeOfEntry(version.Label),
                OfEntry = version.Entries.Select(TimeOfEntry).FirstOrDefault(time => time is not null),
                OfReplaced = recipient is null ? target?.At : null,
                NeedsOwnRow = !isRecipient,
            };
            return version with { OverrideRows = rows };
        }

        // A student's folder may be called 'ana', like the submission. The row 'ana' must still apply only to the recipient.
        Moment? TimeOfEntry(string name) => name == submission.Name ? null : decisions.TimeOf(name);
    }

    // Finds the attempt that the row for the whole submission applies to. Recipient is a version of that attempt, or null if the attempt is
    // no longer in the download. Target is null if the recipient is only presumed.
    private static (SubmittedVersion? Recipient, OverrideTarget? Target) FindRecipient(ClassSubmission submission, ImportSettings settings)
    {
        // Presume that the row is for the default version, which counts unless there is a reason to prefer another. But if Canvas marks
        // that version as on time, it needs no override, so presume the latest attempt. (IsLate is null on other platforms.)
        bool isDefaultOnTime = settings.Decisions.TimeOf(submission.Name) is not null && submission.DefaultVersion.IsLate == false;
        var presumed = isDefaultOnTime ? submission.Versions.MinBy(version => version.AttemptsAgo)! : submission.DefaultVersion;

        // A Git clone to which the download gives no time is timed by its commits. It has no attempts to choose from.
        if (presumed is { Git: not null, IsTimedByDownload: false }) return (presumed, null);

        // The records of earlier runs may point to a different attempt. The finder treats the first hash as the default, and returns null
        // if there is no override or the presumption stands.
        var versionsByPreference = submission.Versions.Prepend(presumed).ToList();
        var target = settings.FindOverrideTarget(submission.Name, [.. versionsByPreference.Select(version => version.Hash)]);
        return target is null ? (presumed, null) : (versionsByPreference.Find(version => version.Hash == target.Hash), target);
    }
}
