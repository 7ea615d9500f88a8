using NodaTime;

namespace Labs.Grader.Classes;

/// <summary>Determines when a student's upload, folder or Git commit was handed in, by listing all the evidence in order of
/// precedence.</summary>
/// <remarks>
/// <para>The first job is <see cref="All"/>, whose first time decides the late penalty. The order is: the roster, the download of the
/// submissions, the platform's receipt, and last the commit's date, which is left out if better evidence makes it irrelevant. For example,
/// if the roster says 23:50 and the download 00:10, then 23:50 counts. If the two would give different scores, <see cref="TimeDoubts"/>
/// asks the instructor. Earlier times that previous runs saw with the same sources are listed, too. An <i>override</i>, a time that the
/// instructor has entered in <c>decisions.csv</c>, replaces the whole list.</para>
/// <para>The second job is to keep new work from inheriting an old time. If Ana uploads again, the download's time changes with her
/// sources, but an old roster still says 23:50. So each run <i>binds</i> the times that can go stale (<see cref="Declared"/>) to the hash
/// of the sources, and a later run notices a mismatch (<see cref="BoundToOtherSources"/>). Which times can go stale depends on the
/// override's row:</para>
/// <list type="bullet">
/// <item>No override, or a row for a commit (<c>ana~3f2a91c</c>): the roster's times. Only in these cases is <c>IsOfUpload</c>
/// false.</item>
/// <item>A row for the submission or a file (<c>ana</c> or <c>lab.zip</c>): the override, because the next upload may have that
/// name.</item>
/// <item>A row for the exact sources (<c>lab.zip~3f2a91c</c>, <c>IsTiedToSources</c>): none.</item>
/// </list>
/// <para>Take care with <see cref="Declared"/> and <see cref="CloneWithRelevantDate"/>: they also decide whether a clone's earlier commits
/// compete for the score (<see cref="IsTimedOnlyByCommit"/>). Check a change with <c>NewDownloadTests</c>, <c>PulledCloneTests</c> and
/// <c>TermTruthTests</c>.</para>
/// </remarks>
/// <param name="submission">The submission's name.</param>
/// <param name="authors">The students who have handed in the version.</param>
/// <param name="zone">The time zone to assume for times that were written without one.</param>
internal sealed class VersionTimes(
    string submission, SubmittedVersion version, IReadOnlyList<RosterStudent> authors, DateTimeZone zone, TimeBindings bindings)
{
    private readonly RosterTimes _roster = new(version, authors, zone, bindings);

    /// <summary>The instructor's override. Its time is null if there is none.</summary>
    public TimeOverride Override => field ??= TimeOverride.Resolve(submission, version);

    /// <summary>The submission time that an earlier run used when it graded these sources, or null if it is unknown.</summary>
    public DateTimeOffset? TimeWhenGraded { get; init; }

    /// <summary>All known times, in order of precedence. The first one counts, and the others are checked against it. The list is empty if
    /// the time is unknown.</summary>
    public IReadOnlyList<SourcedTime> All =>
        field ??= Override.Time is { } at ? [new SourcedTime(at, Override.Place)] : ListEvidence();

    /// <summary>The authors' rows in the roster and in the platform's grade file, except those about an older or a newer upload.</summary>
    public IReadOnlyList<RosterStudent> RosterRows => _roster.Rows;

    /// <summary>Whether the roster has a time for the version's authors.</summary>
    public bool HasRosterTime => RosterRows.Any(row => row.HandedInAt is not null);

    /// <summary>The times from the roster, even if an override replaces them.</summary>
    public IEnumerable<DeclaredTime> DeclaredInRoster => _roster.Declared;

    /// <summary>The version's times that would stay the same if the student handed in new sources, and so must be bound.</summary>
    public IEnumerable<DeclaredTime> Declared
    {
        get
        {
            // Nothing can go stale if the sources can't change: a specific commit, work that an earlier run saved (PastRecord), or sources
            // whose hash the override names.
            bool hasFixedSources = version.IsCommitNotCheckedOut || version.PastRecord is not null || Override.IsTiedToSources;
            if (hasFixedSources)
                return [];

            return Override is { IsOfUpload: true, Row: { } row, Time: { } at }
                ? [new DeclaredTime(row, at, DeclaredTime.FromDecision)]
                : DeclaredInRoster;
        }
    }

    /// <summary>Whether the time comes from Git history alone, so that each earlier commit can be timed by its own date.</summary>
    public bool IsTimedOnlyByCommit => CloneWithRelevantDate is not null && !Declared.Any();

    /// <summary>Another time that the Git history suggests for these sources, as when the clone is shallow or its history was rewritten. It
    /// is null if there is none, or if the commit's date is not the only evidence.</summary>
    public OtherTime? DoubtAboutCommit => All.Count == 1 && Override.Time is null ? CloneWithRelevantDate?.Snapshot?.AlternativeTime : null;

    /// <summary>A declared time that is probably stale, because an earlier run saw it with different sources and no other evidence can
    /// confirm it for these. It is null if there is none.</summary>
    public DeclaredTime? BoundToOtherSources
    {
        get
        {
            // The binding is needed only if nothing else would reveal the new sources. If the roster still says Monday but the download
            // says Wednesday, TimeDoubts compares the two times anyway. That fails if an override for the upload has replaced both, or if
            // there is no second time to compare.
            bool needsBinding = Override.IsOfUpload || !HasOwnEvidence;
            return needsBinding ? Declared.FirstOrDefault(time => bindings.IsBoundToOtherSources(time, version.Hash)) : null;
        }
    }

    // Whether there is evidence that changes together with the sources: a time in the download (At), Canvas reporting the work as on time
    // (IsLate is null on other platforms), a commit's date, or an override for that very commit.
    private bool HasOwnEvidence =>
        version.At is not null || version.IsLate == false || CloneWithRelevantDate is not null || Override.Scope == OverrideScope.Commit;

    // The state of the version's Git clone if the commit's date is evidence of the submission time, and otherwise null.
    private CloneState? CloneWithRelevantDate
    {
        get
        {
            // The commit's date is irrelevant if the download has a time or Canvas's late mark, or if the upload has an override.
            if (version.IsTimedByDownload || Override.IsOfUpload)
                return null;

            // Git is null outside a clone, and reading its Value runs Git. At is the date of the earliest commit that has these sources.
            if (version.Git?.Value is not { At: { } committedAt } clone)
                return null;

            // Work is committed before it is handed in, so the commit's date matters only if the roster has no time, or if the commit is
            // later than the roster's times and so contradicts them.
            bool isRosterSilentOrEarlier = _roster.Times.All(time => time.At.ToInstant(zone) < committedAt);
            return isRosterSilentOrEarlier ? clone : null;
        }
    }

    private List<SourcedTime> ListEvidence()
    {
        List<SourcedTime> times = [.. _roster.Times, .. TimesOfEarlierWorksheets()];

        if (version.At is { } downloaded)
            times.Add(new SourcedTime(downloaded, version.PastRecord is null ? "the download" : "an earlier download"));

        // The platform Blackboard adds a receipt with the time to each attempt. The attempt's files (Uploads) share it, so any will do.
        if (version.Uploads is [{ ReceiptAt: { } receipt }, ..])
            times.Add(new SourcedTime(receipt, "its receipt"));

        var clone = CloneWithRelevantDate;
        if (clone?.Snapshot?.EarliestCommit is { } commit)
            times.Add(new SourcedTime(Moment.Of(commit.At), $"commit {commit.ShortId}"));

        // The same sources had an earlier time when they were graded, so they were handed in again, or the Git history was rewritten.
        var current = version.At?.ToInstant(zone) ?? clone?.At;
        if (TimeWhenGraded is { } graded && graded < current)
            times.Add(new SourcedTime(Moment.Of(graded), "when these sources were graded"));

        return times;
    }

    // Moodle's grading worksheet gives the time of the last change to any file, even a report. So list the earlier times that previous runs
    // saw with these same sources: the code may have been on time although the worksheet says otherwise.
    private IEnumerable<SourcedTime> TimesOfEarlierWorksheets()
    {
        // _roster.Times is sorted with the latest time first.
        if (!RosterRows.Any(row => row.IsFromMoodle) || _roster.Times is not [var latest, ..])
            return [];

        // A team's times are bound under its first author's login. They are stored without a zone, so compare wall-clock times (Clock).
        return bindings.RosterTimesOf(authors[0].Login, version.Hash)
            .Where(at => at.Clock < latest.At.Clock)
            .Select(at => new SourcedTime(at, RosterTimes.EarlierWorksheet));
    }
}

/// <summary>A submission time, and the phrase with which messages cite its source, such as "the download".</summary>
internal sealed record SourcedTime(Moment At, string Source)
{
    /// <inheritdoc/>
    public override string ToString() => $"{At} ({Source})";
}
