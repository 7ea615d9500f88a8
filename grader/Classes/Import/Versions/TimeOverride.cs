namespace Labs.Grader.Classes;

/// <summary>Decides which of the submission times that the instructor has entered by hand applies to one version of a student's work (an
/// upload, a folder or a commit), and holds the result.</summary>
/// <remarks>
/// <para>An <i>override</i> is a time in a row of <c>decisions.csv</c>, entered for example to waive a delay. It replaces all other
/// evidence of when the work was handed in. Several rows can refer to the same version, and the first of these with a time wins:</para>
/// <list type="number">
/// <item>The row for the version's commit, such as <c>ana~3f2a91c</c>.</item>
/// <item>The row for the exact sources, such as <c>lab.zip~3f2a91c</c>.</item>
/// <item>The row for the whole submission, such as <c>ana</c>, if it is meant for the version's attempt (upload).</item>
/// <item>The row for the version's folder, such as <c>lab.zip/old</c>, and then the row for its file, such as <c>lab.zip</c>.</item>
/// </list>
/// <para>Rules 2 to 4 give the <i>upload's override</i>. Typical results are:</para>
/// <code>
/// version                      time entered in    Scope        Row                RowToAsk
/// latest upload, lab.zip       ana                Submission   ana                ana
/// latest upload, lab.zip       lab.zip            Entry        ana                ana
/// latest upload, lab.zip       lab.zip~3f2a91c    Sources      lab.zip~3f2a91c    lab.zip~3f2a91c
/// earlier upload, old.zip      no row             None         null               old.zip
/// any commit of a clone        ana~3f2a91c        Commit       ana~3f2a91c        ana~3f2a91c
/// checked-out commit           ana                Clone        ana                ana~3f2a91c
/// uncommitted files            ana                Entry        ana                ana
/// </code>
/// <para>The last three lines are for a clone that the instructor has pulled. A clone that was uploaded to a platform is treated like any
/// other upload if the platform gives a time or a late mark (<c>IsTimedByDownload</c>). All its commits then share the upload's override,
/// and rule 1 is skipped.</para>
/// <para>An override must never spread to work that it wasn't meant for. <c>KeptAttemptTests</c> checks that for uploads, and
/// <c>PulledCloneTests</c> for commits.</para>
/// </remarks>
internal sealed record TimeOverride
{
    private TimeOverride()
    {
    }

    /// <summary>The time that applies; null if the version has no override.</summary>
    public required Moment? Time { get; init; }

    /// <summary>The name under which later runs look up which sources this override belongs to; null if there is no time.</summary>
    /// <remarks>It is stored in <c>times.csv</c>, so it must not change between releases.</remarks>
    public required string? Row { get; init; }

    /// <summary>What the override's row stands for, and thus whether the instructor may have meant another version.</summary>
    public required OverrideScope Scope { get; init; }

    /// <summary>The row in which the instructor should enter a time for this version, if the grader has to ask for one.</summary>
    public required string RowToAsk { get; init; }

    /// <summary>Whether the upload's override has the scope <c>Sources</c>, so that later work can't inherit it. This holds even if rule 1
    /// has won.</summary>
    public required bool IsTiedToSources { get; init; }

    /// <summary>Whether the time is the upload's override, rather than a commit's own.</summary>
    public bool IsOfUpload => Scope is not (OverrideScope.None or OverrideScope.Commit);

    /// <summary>Whether the time comes from the whole submission's row, and so may be meant for another attempt.</summary>
    public bool MayBeForOtherAttempt => Scope is OverrideScope.Submission or OverrideScope.Postponement;

    /// <summary>The version's commit if its time was entered for the whole clone, and so may be meant for another commit; otherwise
    /// null.</summary>
    public CloneState? CommitWithCloneOverride => Scope == OverrideScope.Clone ? Commit : null;

    /// <summary>How messages cite the override: "decisions.csv" or, for a commit, "decisions.csv, for ana~3f2a91c".</summary>
    public string Place => Commit?.Name is { } commitName ? $"{Decisions.FileName}, for {commitName}" : Decisions.FileName;

    // Null if the sources are not in a clone, are not committed, or get their time from the download.
    private CloneState? Commit { get; init; }

    /// <summary>Applies all rules to a version. This may run Git.</summary>
    /// <param name="submission">The name of the submission, such as <c>ana</c>.</param>
    public static TimeOverride Resolve(string submission, SubmittedVersion version)
    {
        // Rule 1 needs a commit. Git is null outside a clone, and reading its Value runs Git. The Snapshot is the group of commits that
        // have exactly these sources, and is null if the sources are not committed.
        var commit = !version.IsTimedByDownload && version.Git?.Value is { Snapshot: not null } state ? state : null;
        var ofUpload = FindForUpload(version.OverrideRows);
        var winner = commit is null ? FindWithoutCommit(version, ofUpload) : FindForCommit(commit, ofUpload.Time);
        return new TimeOverride
        {
            Time = winner.Time,
            Scope = winner.Scope,
            Row = winner.Scope switch
            {
                OverrideScope.None => null,
                OverrideScope.Commit => commit?.Name,
                _ => RowOfUpload(submission, version, ofUpload.Scope),
            },
            RowToAsk = commit?.Name ?? RowToAskForUpload(submission, version, ofUpload.Scope),
            IsTiedToSources = ofUpload.Scope == OverrideScope.Sources,
            Commit = commit,
        };
    }

    /// <summary>Returns the upload's override, whatever the rows for commits say; null if there is none.</summary>
    public static Moment? OfUpload(SubmittedVersion version) => FindForUpload(version.OverrideRows).Time;

    /// <summary>Returns the upload's override if it passes to a commit that is not checked out, and otherwise null.</summary>
    /// <remarks>This runs before <see cref="Resolve"/>. The result becomes the only time in the <c>OverrideRows</c> of the commit's
    /// version. So in a pulled clone, the override reaches just one commit: the one that the instructor has tied it to, or else the
    /// checked-out commit.</remarks>
    public static Moment? InheritedBy(Snapshot otherCommit, SubmittedVersion checkedOut, CommitDecisions decisions)
    {
        if (OfUpload(checkedOut) is not { } time) return null;
        return checkedOut.IsTimedByDownload || FindTiedCommit(time, decisions) == otherCommit ? time : null;
    }

    // Applies rule 1, and falls back on the upload's override. A CloneState describes one commit, with the rows about it (Decisions).
    private static Finding FindForCommit(CloneState commit, Moment? ofUpload)
    {
        if (commit.Decisions.Select(decision => decision.At).FirstOrDefault(at => at is not null) is { } own)
            return new(own, OverrideScope.Commit);

        if (ofUpload is null)
            return Finding.None;

        // Only the checked-out commit has Commits, the whole clone with all its rows. That commit loses the override if it is tied to
        // another. For any other commit, InheritedBy has already made the check, or ofUpload would be null.
        var tied = commit.Commits is { } commits ? FindTiedCommit(ofUpload, commits.Decisions) : null;
        return tied is null || tied == commit.Snapshot ? new(ofUpload, OverrideScope.Clone) : Finding.None;
    }

    // Rules 2 to 4. OverrideRows has already looked up each row's time, and sets OfSubmission only for the attempt that it is meant for.
    private static Finding FindForUpload(OverrideRows rows)
    {
        if (rows.OfSources is { } ofSources) return new(ofSources, OverrideScope.Sources);
        if (rows.OfSubmission is { } ofSubmission) return new(ofSubmission, rows.ScopeOfSubmission);
        if (rows.OfFolder is { } ofFolder) return new(ofFolder, OverrideScope.Entry);
        if (rows.OfEntry is { } ofEntry) return new(ofEntry, OverrideScope.Entry);
        return Finding.None;
    }

    // Returns the upload's override, with one correction for the uncommitted files of a pulled clone (the table's last line). The scopes
    // Submission and Postponement mean that another attempt may have been meant, but such a clone has no attempts. So it gets the scope
    // Entry, which raises no such doubt.
    private static Finding FindWithoutCommit(SubmittedVersion version, Finding ofUpload)
    {
        bool isAttempt = version.Git is null || version.IsTimedByDownload;
        bool namesSubmission = ofUpload.Scope is OverrideScope.Submission or OverrideScope.Postponement;
        return namesSubmission && !isAttempt ? ofUpload with { Scope = OverrideScope.Entry } : ofUpload;
    }

    // Returns the commit to which the instructor has tied a clone's time, or null if there is none. The instructor does so by repeating the
    // time in the commit's row or, failing that, by choosing the commit, as with 'counts'. If several commits qualify, the one whose date
    // is closest to the time wins.
    private static Snapshot? FindTiedCommit(Moment time, CommitDecisions decisions)
    {
        // OfType drops the null that stands for the uncommitted files. SortKey takes a time without a zone as UTC.
        var nearestFirst = decisions.DecidedSnapshots.OfType<Snapshot>()
            .OrderBy(snapshot => (snapshot.EarliestCommit.At.UtcDateTime - time.SortKey).Duration())
            .ToList();
        return nearestFirst.Find(snapshot => decisions.About(snapshot).Any(decision => decision.At == time))
            ?? nearestFirst.Find(snapshot => decisions.About(snapshot).Any(decision => decision.IsChoice));
    }

    // The submission's name (ana) stands for one attempt, usually the latest. That attempt goes by this name even if its time is written
    // beside its file's name, and existing times.csv files depend on that. Every other attempt (NeedsOwnRow) goes by its label (old.zip).
    private static string RowOfUpload(string submission, SubmittedVersion version, OverrideScope scope)
    {
        if (scope == OverrideScope.Sources) return version.LabelWithHash;
        return version.OverrideRows.NeedsOwnRow ? version.Label : submission;
    }

    private static string RowToAskForUpload(string submission, SubmittedVersion version, OverrideScope scope)
    {
        // The submission's row has the time of an upload that has since been replaced. The new upload may have the same file name, so only
        // the hash tells the two apart.
        if (version.OverrideRows.OfReplaced is not null)
            return version.LabelWithHash;

        // Ask about an earlier attempt by its label, because a new time in the submission's row could go to a later attempt.
        if (scope == OverrideScope.None && version is { AttemptsAgo: > 0, IsCommitNotCheckedOut: false })
            return version.Label;

        return RowOfUpload(submission, version, scope);
    }

    private sealed record Finding(Moment? Time, OverrideScope Scope)
    {
        public static readonly Finding None = new(null, OverrideScope.None);
    }
}

/// <summary>What the row of an override in <c>decisions.csv</c> stands for, and thus how certain it is that the instructor meant the
/// version that gets the time.</summary>
internal enum OverrideScope
{
    /// <summary>The version has no override.</summary>
    None,

    /// <summary>The row names the version's commit, such as <c>ana~3f2a91c</c>.</summary>
    Commit,

    /// <summary>The row stands for a whole clone, so the time may be meant for another commit.</summary>
    Clone,

    /// <summary>A row such as <c>lab.zip~3f2a91c</c> names the exact sources. Either that row has the time, or it says 'counts' and the
    /// time in the submission's row is plausible for these sources.</summary>
    Sources,

    /// <summary>The row names the whole submission, such as <c>ana</c>, so the time may be meant for an earlier attempt.</summary>
    Submission,

    /// <summary>The row names the whole submission, and its time is later than the attempt's own, so it may be meant for a later
    /// attempt.</summary>
    Postponement,

    /// <summary>The row stands for one file or folder of the download, such as <c>lab.zip</c>, or for a clone's uncommitted
    /// files.</summary>
    Entry,
}
