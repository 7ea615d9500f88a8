using NodaTime;

namespace Labs.Grader.Classes;

/// <summary>Collects all evidence of when one version of a submission was handed in, in the order of precedence.</summary>
/// <remarks>
/// <para>A <i>time override</i> is a time that the instructor has entered in <c>decisions.csv</c>. It replaces all other evidence
/// (<see cref="VersionOverrides"/>).</para>
/// <para>Without an override, the first of these times counts: the roster's, the download's, a receipt's, and the commit's date. Times
/// that the same sources had in earlier runs are listed, too. If any of them would give other points, <see cref="TimeDoubts"/> asks the
/// instructor. For example, each late day costs points, the roster says 23:50, and the download 00:10. With a deadline at midnight, that
/// is a question; with a deadline at noon, 23:50 counts.</para>
/// <para>Overrides and the roster's times are <i>declared</i> times: unlike the others, they don't change by themselves when the student's
/// sources do. So <see cref="TimeBindings"/> remembers which sources they were for.</para>
/// </remarks>
/// <param name="submission">The submission's name.</param>
/// <param name="authors">The students who have handed in the version.</param>
/// <param name="zone">The zone of times that have none.</param>
internal sealed class VersionTimes(
    string submission, SubmittedVersion version, IReadOnlyList<RosterStudent> authors, DateTimeZone zone, TimeBindings bindings)
{
    private readonly RosterTimes _roster = new(version, authors, zone, bindings);

    /// <summary>The instructor's overrides.</summary>
    public VersionOverrides Overrides { get; } = new(submission, version);

    /// <summary>The time that these sources had when an earlier run graded them; null if it is unknown.</summary>
    public DateTimeOffset? TimeWhenGraded { get; init; }

    /// <summary>All times. The first one counts, unless another has a different penalty.</summary>
    public IReadOnlyList<SourcedTime> All =>
        field ??= Overrides.Time is { } at ? [new SourcedTime(at, Overrides.Place)] : ListEvidence();

    /// <inheritdoc cref="RosterTimes.Rows"/>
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
            bool hasFixedSources = version.IsOtherCommit || version.Recorded is not null || version.OverrideKind == OverrideKind.ForSources;
            if (hasFixedSources)
                return [];

            if (Overrides.OfUpload is not { } at)
                return DeclaredInRoster;

            return [new DeclaredTime(version.OverrideNeedsOwnRow ? version.Label : submission, at, DeclaredTime.FromDecision)];
        }
    }

    /// <summary>Whether the time comes from a clone's history alone, so that an earlier commit would have its own.</summary>
    public bool IsTimedOnlyByCommit => CloneWithRelevantDate is not null && !Declared.Any();

    /// <summary>Another time that the history suggests; null if there is none, or if the commit's date is not the only time.</summary>
    public OtherTime? DoubtAboutCommit => All.Count == 1 && Overrides.Time is null ? CloneWithRelevantDate?.Snapshot?.Doubt : null;

    /// <summary>A declared time that was bound to other sources, and that nothing confirms for these; null if there is none.</summary>
    public DeclaredTime? BoundToOtherSources
    {
        get
        {
            // If the version has its own evidence, TimeDoubts checks the roster's time against it. An override for the upload replaces
            // that evidence, so then only the binding can show a change.
            bool onlyBindingCanTell = Overrides.OfUpload is not null || !HasOwnEvidence;
            return onlyBindingCanTell ? Declared.FirstOrDefault(time => bindings.IsBoundToOtherSources(time, version.Hash)) : null;
        }
    }

    // Whether anything that changes together with the sources says when they were handed in.
    private bool HasOwnEvidence =>
        version.At is not null || version.IsLate == false || CloneWithRelevantDate is not null || Overrides.OfCommit is not null;

    // The clone's state, if its commit's date is evidence of the version's time; otherwise null.
    private CloneState? CloneWithRelevantDate
    {
        get
        {
            if (version.IsTimedByDownload || Overrides.OfUpload is not null)
                return null;

            if (version.Git?.Value is not { At: { } committedAt } clone)
                return null;

            // Work is committed before it is handed in, so only a later commit contradicts the roster.
            bool isAfterRoster = _roster.Times.All(time => time.At.In(zone) < committedAt);
            return isAfterRoster ? clone : null;
        }
    }

    private List<SourcedTime> ListEvidence()
    {
        List<SourcedTime> times = [.. _roster.Times, .. TimesOfEarlierWorksheets()];

        if (version.At is { } downloaded)
            times.Add(new SourcedTime(downloaded, version.Recorded is null ? "the download" : "an earlier download"));

        if (version.Uploads is [{ ReceiptAt: { } receipt }, ..])
            times.Add(new SourcedTime(receipt, "its receipt"));

        var clone = CloneWithRelevantDate;
        if (clone?.Snapshot?.First is { } commit)
            times.Add(new SourcedTime(Moment.Of(commit.At), $"commit {commit.ShortId}"));

        // The same sources were handed in again, or the history was rewritten.
        var current = version.At?.In(zone) ?? clone?.At;
        if (TimeWhenGraded is { } graded && graded < current)
            times.Add(new SourcedTime(Moment.Of(graded), "when these sources were graded"));

        return times;
    }

    // Moodle's time is that of the last change of any file, such as a report. So the same sources may have had an earlier time.
    private IEnumerable<SourcedTime> TimesOfEarlierWorksheets()
    {
        if (!RosterRows.Any(row => row.IsFromMoodle) || _roster.Times is not [var latest, ..])
            return [];

        return bindings.RosterTimesOf(authors[0].Login, version.Hash)
            .Where(at => at.Clock < latest.At.Clock)
            .Select(at => new SourcedTime(at, RosterTimes.EarlierWorksheet));
    }
}

/// <summary>A time of a submission, and where it comes from.</summary>
internal sealed record SourcedTime(Moment At, string Source)
{
    /// <inheritdoc/>
    public override string ToString() => $"{At} ({Source})";
}
