using NodaTime;

namespace Labs.Grader.Classes;

/// <summary>Determines when one version of a submission (an upload, a folder or a Git commit) was handed in, by collecting all the evidence
/// in order of precedence. The late penalty is based on the first time in the list.</summary>
/// <remarks>
/// <para>An <i>override</i> is a time that the instructor has entered in <c>decisions.csv</c>. It replaces all other evidence
/// (<see cref="TimeOverride"/>).</para>
/// <para>Without an override, the order is: the roster's time, the time in the download of the submissions, the time in the platform's
/// receipt, and the commit's date. Times that the same sources had in earlier runs are listed, too. If any listed time would give a
/// different score than the first, <see cref="TimeDoubts"/> asks the instructor. For example, if the roster says 23:50 and the download
/// 00:10, a deadline at midnight raises a question. If both times give the same penalty, 23:50 simply counts.</para>
/// <para>Overrides and the roster's times are <i>declared</i> times: unlike the others, they don't automatically change when the student's
/// sources do. So that new work can't inherit an old time, <see cref="TimeBindings"/> <i>binds</i> each declared time to the hash of the
/// sources that it was first seen with.</para>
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

    /// <summary>The declared times that apply to this version, and that could pass to other sources with the next download.</summary>
    public IEnumerable<DeclaredTime> Declared
    {
        get
        {
            // A specific commit, work from an earlier run, and an override that names a hash all refer to sources that can't change.
            bool hasFixedSources = version.IsCommitNotCheckedOut || version.PastRecord is not null || Override.IsTiedToSources;
            if (hasFixedSources)
                return [];

            // IsOfUpload is true for any override except one that was entered for a specific commit.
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
            // A stale time from the roster needs no binding to be noticed if the version has evidence of its own, because TimeDoubts
            // compares the two. An override for the upload hides that evidence, so then only the binding can reveal that the sources have
            // changed.
            bool onlyBindingCanTell = Override.IsOfUpload || !HasOwnEvidence;
            return onlyBindingCanTell ? Declared.FirstOrDefault(time => bindings.IsBoundToOtherSources(time, version.Hash)) : null;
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
            // The download's time or late mark, or an override for the upload, makes the commit's date irrelevant.
            if (version.IsTimedByDownload || Override.IsOfUpload)
                return null;

            // Git is null outside a clone, and reading its Value runs Git. At is the date of the earliest commit that has these sources.
            if (version.Git?.Value is not { At: { } committedAt } clone)
                return null;

            // Work is committed before it is handed in, so the commit's date matters only if the roster has no time, or if the commit is
            // later than the roster's times and so contradicts them.
            bool isAfterRoster = _roster.Times.All(time => time.At.ToInstant(zone) < committedAt);
            return isAfterRoster ? clone : null;
        }
    }

    private List<SourcedTime> ListEvidence()
    {
        List<SourcedTime> times = [.. _roster.Times, .. TimesOfEarlierWorksheets()];

        if (version.At is { } downloaded)
            times.Add(new SourcedTime(downloaded, version.PastRecord is null ? "the download" : "an earlier download"));

        // The platform Blackboard adds a receipt file with the time to each upload.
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
