using NodaTime;

namespace Labs.Grader.Classes;

/// <summary>Collects the times that the decisions, the roster, the download and Git give to one version of a submission.</summary>
/// <param name="name">The submission's name.</param>
/// <param name="version">The version.</param>
/// <param name="authors">The students who have handed it in.</param>
/// <param name="zone">The zone of times that have none.</param>
/// <param name="known">The sources that the written times are for.</param>
internal sealed class SubmissionTimes(
    string name, SubmittedVersion version, IReadOnlyList<RosterStudent> authors, DateTimeZone zone, KnownTimes known)
{
    private readonly ListedTimes _listed = new(version, authors, zone, known);

    /// <summary>The time that these sources had when they were graded; null if it is unknown.</summary>
    public DateTimeOffset? GradedAt { get; init; }

    /// <inheritdoc cref="ListedTimes.Rows"/>
    public IReadOnlyList<RosterStudent> Rows => _listed.Rows;

    /// <summary>All times. The first one counts, unless another has a different penalty.</summary>
    public IReadOnlyList<SourcedTime> All => field ??= Find();

    /// <summary>The times from the decisions or the roster, which don't change by themselves when the sources do.</summary>
    public IEnumerable<WrittenTime> Written => version switch
    {
        { IsOtherCommit: true } or { Former: not null } or { TimeBasis: TimeBasis.Sources } => [],
        _ when OfName is { } decided => [new WrittenTime(version.HasOwnRow ? version.Label : name, decided, WrittenTime.OfDecision)],
        _ => InRoster,
    };

    /// <summary>The times from the roster, even if a decision replaces them.</summary>
    public IEnumerable<WrittenTime> InRoster => _listed.Written;

    /// <summary>The time that the instructor has given to this commit, or else to the submission; null for most.</summary>
    public Moment? Decided => OfCommit ?? OfName;

    /// <summary>The commit that has its time only from a row with the clone's name; null for most.</summary>
    public CloneState? TimedByName => OfName is null ? null : Committed;

    /// <summary>Whether the time comes from a clone's history alone, so that an earlier commit would have its own.</summary>
    public bool IsOfCommit => Commit() is not null && !Written.Any();

    /// <summary>Another time that the history suggests; null if there is none, or if the commit's time is not the only one.</summary>
    public OtherTime? Doubt => All.Count == 1 && Decided is null ? Commit()?.Snapshot?.Doubt : null;

    /// <summary>The name beside which the instructor writes the time of this version, and of no other.</summary>
    public string Row
    {
        get
        {
            if (Committed?.Name is { } commit) return commit;
            if (version is { TimeOfReplaced: not null } or { TimeBasis: TimeBasis.Sources }) return version.LastingName;
            return version is { HasOwnRow: true } or { Age: > 0, DecidedAt: null, IsOtherCommit: false } ? version.Label : name;
        }
    }

    private bool DownloadSaysNothing => !version.IsTimedByDownload;

    private CloneState? Committed => DownloadSaysNothing && version.Git?.Value is { Snapshot: not null } clone ? clone : null;

    private Moment? OfCommit => Committed?.Decisions.Select(one => one.At).FirstOrDefault(at => at is not null);

    private bool IsNameForOtherCommit => Committed?.Commits?.OwnerOf(version.DecidedAt) is { } owner && owner != Committed.Snapshot;

    private Moment? OfName => OfCommit is null && !IsNameForOtherCommit ? version.DecidedAt : null;

    /// <summary>Returns the clone if the time of its commit matters; otherwise null.</summary>
    public CloneState? Commit()
    {
        if (!DownloadSaysNothing || OfName is not null)
            return null;

        if (version.Git?.Value is not { At: { } committed } clone)
            return null;

        // Work is committed before it is handed in, so only a later commit contradicts the roster.
        bool isAfterRoster = _listed.Times.All(time => time.At.In(zone) < committed);
        return isAfterRoster ? clone : null;
    }

    /// <summary>Returns a written time that was first read with other sources, and that nothing confirms; null if there is none.</summary>
    public WrittenTime? Outdated()
    {
        bool hasOwnEvidence = version.At is not null || version.IsLate == false || Commit() is not null || OfCommit is not null;
        if (hasOwnEvidence && OfName is null)
            return null;

        return Written.FirstOrDefault(time => known.IsOutdated(time, version.Hash));
    }

    private List<SourcedTime> Find()
    {
        if (Decided is { } decided)
            return [new SourcedTime(decided, Committed?.Name is { } row ? $"{Decisions.FileName}, for {row}" : Decisions.FileName)];

        var times = _listed.Times.ToList();
        // Moodle's time is that of the last change of any file, such as a report.
        bool isFromMoodle = Rows.Any(row => row.LateMark is not null);
        if (isFromMoodle && times is [var listed, ..])
        {
            var earlier = known.Of(authors[0].Login, version.Hash).Where(at => at.Clock < listed.At.Clock);
            times.AddRange(earlier.Select(at => new SourcedTime(at, ListedTimes.EarlierWorksheet)));
        }

        if (version.At is { } own)
            times.Add(new SourcedTime(own, version.Former is null ? "the download" : "an earlier download"));

        if (version.Uploads is [{ ReceiptAt: { } receipt }, ..])
            times.Add(new SourcedTime(receipt, "its receipt"));

        var clone = Commit();
        if (clone?.Snapshot?.First is { } commit)
            times.Add(new SourcedTime(Moment.Of(commit.At), $"commit {commit.ShortId}"));

        // The same sources were handed in again, or the history was rewritten.
        var current = version.At?.In(zone) ?? clone?.At;
        if (GradedAt is { } graded && graded < current)
            times.Add(new SourcedTime(Moment.Of(graded), "when these sources were graded"));

        return times;
    }
}

/// <summary>A time of a submission, and where it comes from.</summary>
internal sealed record SourcedTime(Moment At, string Source)
{
    /// <inheritdoc/>
    public override string ToString() => $"{At} ({Source})";
}
