namespace Labs.Grader.Classes;

/// <summary>Looks up the submission times that the instructor has entered by hand for one version of a student's work.</summary>
/// <remarks>
/// <para>The instructor enters a time beside a name in <c>decisions.csv</c>, for example to waive a delay. This record has a property for
/// each name that can refer to the version, which is null if that row has no time. <see cref="TimeOverride"/> later picks the time that
/// applies.</para>
/// <para>Most names refer to one file or folder. The hard case is the row for the whole submission, such as <c>ana</c>, because Ana may
/// make several attempts. Its time must stay with one attempt, the <i>target</i>, or all her later work would be on time, too:</para>
/// <list type="number">
/// <item>Ana's attempt A is late, and the instructor enters a time. The next run takes A as the target, and records that.</item>
/// <item>Ana uploads B, and the class is downloaded again. If the download has both, A gets <see cref="OfSubmission"/> and B
/// doesn't.</item>
/// <item>If the download has only B, A is still the target. B gets the time only as <see cref="OfReplaced"/>.</item>
/// </list>
/// <para><c>NewDownloadTests</c> and <c>KeptAttemptTests</c> check which attempt gets the time.</para>
/// </remarks>
internal sealed record OverrideRows
{
    /// <summary>No row has a time.</summary>
    public static readonly OverrideRows None = new();

    /// <summary>The time in the row for the exact sources, such as <c>lab.zip~3f2a91c</c>.</summary>
    public Moment? OfSources { get; init; }

    /// <summary>The time in the row for the whole submission, if this version belongs to the target.</summary>
    public Moment? OfSubmission { get; init; }

    /// <summary>Whether the target is certain (<c>Sources</c>), or the instructor may have meant an earlier attempt (<c>Submission</c>) or
    /// a later one (<c>Postponement</c>). It means nothing if <see cref="OfSubmission"/> is null.</summary>
    public OverrideScope ScopeOfSubmission { get; init; }

    /// <summary>The time in the row for the version's folder (its label), such as <c>lab.zip/old</c>.</summary>
    public Moment? OfFolder { get; init; }

    /// <summary>The time in the row for an uploaded file or folder, such as <c>lab.zip</c>. Of several, the first is used.</summary>
    public Moment? OfEntry { get; init; }

    /// <summary>The time in the row for the whole submission, if the target is no longer in the download.</summary>
    /// <remarks>It never applies to this version. If the version has no time of its own, it makes the grader ask for one.</remarks>
    public Moment? OfReplaced { get; init; }

    /// <summary>Whether the row for the whole submission stands for another attempt, so that the instructor must enter this version's time
    /// beside its own name, such as <c>lab.zip</c>.</summary>
    public bool NeedsOwnRow { get; init; }

    /// <summary>Returns a copy of a downloaded submission in which each version has its rows.</summary>
    public static ClassSubmission AddTo(ClassSubmission submission, ImportSettings settings)
    {
        var decisions = settings.Decisions;
        var (versionOfTarget, target) = FindTarget(submission, settings);
        // Together, these two lists make up submission.Versions: those that may count, and those that the instructor has chosen against.
        return submission with
        {
            Candidates = [.. submission.Candidates.Select(WithRows)],
            SetAside = [.. submission.SetAside.Select(WithRows)],
            OverrideTarget = target,
        };

        SubmittedVersion WithRows(SubmittedVersion version)
        {
            // An attempt has one version for each folder with sources. They all share its AttemptsAgo, and so all get the time.
            bool isInTarget = version.AttemptsAgo == versionOfTarget?.AttemptsAgo;
            var rows = new OverrideRows
            {
                OfSources = decisions.TimeOf(version.LabelWithHash),
                OfSubmission = isInTarget ? decisions.TimeOf(submission.Name) : null,
                ScopeOfSubmission = target?.Scope ?? OverrideScope.Submission,
                OfFolder = TimeOfFileOrFolder(version.Label),
                OfEntry = version.Entries.Select(TimeOfFileOrFolder).FirstOrDefault(time => time is not null),
                OfReplaced = versionOfTarget is null ? target?.At : null,
                NeedsOwnRow = !isInTarget,
            };
            return version with { OverrideRows = rows };
        }

        // A student's folder may be called 'ana', like the submission. The row 'ana' must still apply only to the target.
        Moment? TimeOfFileOrFolder(string name) => name == submission.Name ? null : decisions.TimeOf(name);
    }

    // Finds the attempt that the row for the whole submission stands for. The three outcomes match the steps of the example above:
    // 1. (version, null): nothing contradicts the guess below, or the row has no time.
    // 2. (version, target): the records of earlier runs identify the target, and the version belongs to it.
    // 3. (null, target): the records identify a target that is no longer in the download. Only its hash and the entered time remain.
    private static (SubmittedVersion? VersionOfTarget, OverrideTarget? Target) FindTarget(
        ClassSubmission submission, ImportSettings settings)
    {
        // Guess the default version, which is usually in the latest attempt. But suppose that the instructor has chosen an earlier attempt,
        // which Canvas marks as on time. That attempt needs no waiver, so guess the latest one. IsLate is null on other platforms.
        bool hasTimeThatDefaultDoesNotNeed =
            settings.Decisions.TimeOf(submission.Name) is not null && submission.DefaultVersion.IsLate == false;
        var guess = hasTimeThatDefaultDoesNotNeed
            ? submission.Versions.MinBy(version => version.AttemptsAgo)!
            : submission.DefaultVersion;

        // A Git clone to which the download gives no time is timed by its commits. It has no attempts to choose from.
        if (guess is { Git: not null, IsTimedByDownload: false }) return (guess, null);

        // Let OverrideTargetFinder check the guess against the records. It expects the guess first, and returns null to accept it.
        var versionsByPreference = submission.Versions.Prepend(guess).ToList();
        var target = settings.FindOverrideTarget(submission.Name, [.. versionsByPreference.Select(version => version.Hash)]);
        return target is null ? (guess, null) : (versionsByPreference.Find(version => version.Hash == target.Hash), target);
    }
}
