using NodaTime;

namespace Labs.Grader.Classes;

/// <summary>Finds the times in the roster and the grade file that are about a downloaded version.</summary>
/// <remarks>Moodle's worksheet has only the time of the latest upload, and may be older or newer than the download.</remarks>
internal sealed class ListedTimes
{
    /// <summary>The source of a time that only an earlier run has read.</summary>
    public const string EarlierWorksheet = "an earlier worksheet";

    private readonly SubmittedVersion _version;
    private readonly IReadOnlyList<RosterStudent> _authors;
    private readonly DateTimeZone _zone;
    private readonly KnownTimes _known;

    /// <summary>Sorts the times of a version's authors.</summary>
    /// <param name="version">The version.</param>
    /// <param name="authors">The students who have handed it in.</param>
    /// <param name="zone">The zone of times that have none.</param>
    /// <param name="known">The sources that earlier runs have read the times with.</param>
    public ListedTimes(SubmittedVersion version, IReadOnlyList<RosterStudent> authors, DateTimeZone zone, KnownTimes known)
    {
        (_version, _authors, _zone, _known) = (version, authors, zone, known);
        NewerUpload = FindNewerUpload();
        Rows = [.. authors.SelectMany(RowsOf)];
        Times = FindTimes();
    }

    /// <summary>The upload that the download seems to lack; null for most.</summary>
    public NewerUpload? NewerUpload { get; }

    /// <summary>The authors' rows, without those that are about an earlier or a later upload.</summary>
    public IReadOnlyList<RosterStudent> Rows { get; }

    /// <summary>The version's times, the latest first.</summary>
    public IReadOnlyList<SourcedTime> Times { get; }

    /// <summary>These times as the results folder records them.</summary>
    public IEnumerable<WrittenTime> Written => Times.Select(time => WrittenOf(time.At));

    /// <summary>The hash of the version's sources.</summary>
    public string Hash => _version.Hash;

    private static bool IsOfMoodle(RosterStudent row) => row.LateMark is not null;

    private NewerUpload? FindNewerUpload()
    {
        if (_version is { Age: > 0 } or { IsOtherCommit: true }) return null;
        var latest = LatestOf(_authors.SelectMany(author => author.Rows()));
        if (latest is not { HandedInAt: { IsDateOnly: false } at }) return null;

        // The roster is exported with the download, unless its time belongs to sources that the download no longer has.
        var upload = new SourcedTime(at, latest.Place);
        var ofRoster = LatestOf(_authors.Where(IsOfMoodle));
        if (ofRoster?.HandedInAt is { } listed && IsOfMoodle(latest) && IsLater(at, listed) && !IsOutdated(listed))
            return new NewerUpload(upload, new SourcedTime(listed, ofRoster.Place));

        // An instructor may correct a time of their own, but a platform's time changes only with an upload.
        bool isOfPlatform = IsOfMoodle(latest) || IsLater(at, _version.At);
        var recorded = _known.Of(_authors[0].Login, Hash).MaxBy(time => time.Clock);
        if (!isOfPlatform || recorded is null || recorded.Clock >= at.Clock || _known.Has(WrittenOf(at))) return null;

        // If a new download has the same sources, the student has changed another file, such as a report.
        return IsDownloadedAgainAfter(at) ? null : new NewerUpload(upload, new SourcedTime(recorded, EarlierWorksheet));
    }

    // A download that is newer than the last run may still be older than the upload, whose time has no seconds.
    private bool IsDownloadedAgainAfter(Moment upload)
    {
        var savedAt = _version.Uploads.Max(one => one.Entry.SavedAt?.Value);
        var uploadedBy = upload.In(_zone).UtcDateTime.AddMinutes(1);
        return savedAt >= _known.WrittenAt && savedAt >= uploadedBy;
    }

    private IEnumerable<RosterStudent> RowsOf(RosterStudent author)
    {
        var rows = author.Rows().Where(row => !IsLater(row.HandedInAt, NewerUpload?.Downloaded.At)).ToList();
        return rows.Where(row => !rows.Exists(other => Replaces(other, row)));
    }

    // If only one of the two rows is Moodle's, they may also disagree about a single upload.
    private bool Replaces(RosterStudent later, RosterStudent row)
    {
        if (row.HandedInAt is not { } at || !IsLater(later.HandedInAt, at)) return false;
        if (IsOfMoodle(later) && IsOfMoodle(row)) return true;
        return (IsOfMoodle(later) || IsOfMoodle(row)) && IsOutdated(at);
    }

    private List<SourcedTime> FindTimes()
    {
        // A roster has only the time of the latest attempt.
        if (_version is { IsOtherCommit: true } or { Age: > 0, IsTimedByDownload: true })
            return [];

        List<SourcedTime> times = [];
        foreach (var row in Rows)
        {
            if (row.HandedInAt is not { } at) continue;
            bool isOnlyDayOfDownload = at.IsDateOnly && at.Clock.Date == _version.At?.Clock.Date;
            if (!isOnlyDayOfDownload) times.Add(new SourcedTime(at, row.Place));
        }

        if (NewerUpload is not null) times.Add(NewerUpload.Downloaded);
        return [.. times.OrderByDescending(time => time.At.In(_zone))];
    }

    private RosterStudent? LatestOf(IEnumerable<RosterStudent> rows) => rows.MaxBy(row => row.HandedInAt?.In(_zone));

    private bool IsLater(Moment? time, Moment? other) => time?.In(_zone) > other?.In(_zone);

    private bool IsOutdated(Moment at) => _known.IsOutdated(WrittenOf(at), Hash);

    private WrittenTime WrittenOf(Moment at) => new(_authors[0].Login, at, WrittenTime.OfRoster);
}

/// <summary>An upload that was made after the download.</summary>
/// <param name="Time">Its time.</param>
/// <param name="Downloaded">The time of the work that the download has instead.</param>
internal sealed record NewerUpload(SourcedTime Time, SourcedTime Downloaded)
{
    /// <summary>Asks for a new download. No time in the decisions settles this, because it would go to the old sources.</summary>
    public OpenQuestion QuestionAbout(string name) => new(
        QuestionKind.Score,
        $"{name} was changed at {Time}, but the download seems to have the work of {Downloaded}",
        $"download the submissions again, and use a roster that is as new as the download; or set the score in {ResultsLayout.Adjustments}",
        []);
}
