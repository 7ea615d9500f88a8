using NodaTime;

namespace Labs.Grader.Classes;

/// <summary>Finds the times in the roster and the grade file that are about a downloaded version.</summary>
/// <remarks>
/// <para>An author is a row of the roster, and <see cref="RosterStudent.Rows"/> adds that student's row of the grade file.</para>
/// <para>Moodle's worksheet has only the time of the latest upload, and may be older or newer than the download. For example, the
/// instructor downloads Ana's work of Monday, she uploads again on Tuesday, and a worksheet of Wednesday says Tuesday. If the roster or an
/// earlier run shows that the downloaded sources are from Monday, Labs reports a <see cref="NewerUpload"/>. Otherwise it can't
/// notice.</para>
/// </remarks>
internal sealed class RosterTimes
{
    /// <summary>The source of a time that only an earlier run has read.</summary>
    public const string EarlierWorksheet = "an earlier worksheet";

    private readonly SubmittedVersion _version;
    private readonly IReadOnlyList<RosterStudent> _authors;
    private readonly DateTimeZone _zone;
    private readonly TimeBindings _bindings;

    /// <summary>Looks for a newer upload, keeps the rows that are about the downloaded one, and collects their times.</summary>
    /// <param name="zone">The zone of times that have none.</param>
    public RosterTimes(SubmittedVersion version, IReadOnlyList<RosterStudent> authors, DateTimeZone zone, TimeBindings bindings)
    {
        (_version, _authors, _zone, _bindings) = (version, authors, zone, bindings);
        NewerUpload = FindNewerUpload();
        Rows = [.. authors.SelectMany(author => RowsAboutDownload(author, NewerUpload))];
        Times = TimesIn(Rows, NewerUpload);
    }

    /// <summary>The upload that the download seems to lack; null for most.</summary>
    public NewerUpload? NewerUpload { get; }

    /// <summary>The authors' rows in the roster and the grade file, without those that are about an earlier or a later upload.</summary>
    public IReadOnlyList<RosterStudent> Rows { get; }

    /// <summary>The version's times, the latest first.</summary>
    public IReadOnlyList<SourcedTime> Times { get; }

    /// <summary>These times as the results folder records them.</summary>
    public IEnumerable<DeclaredTime> Declared => Times.Select(time => DeclaredOf(time.At));

    /// <summary>The hash of the version's sources.</summary>
    public string Hash => _version.Hash;

    // A team's times are all bound under one login. This is read only if a row has a time, so there is an author.
    private string LoginForBindings => _authors[0].Login;

    // The latest time in any row is that of a newer upload if there is evidence that the downloaded sources had an earlier time.
    private NewerUpload? FindNewerUpload()
    {
        if (_version is { AttemptsAgo: > 0 } or { IsOtherCommit: true })
            return null;

        var latestRow = LatestOf(_authors.SelectMany(author => author.Rows()));
        if (latestRow is not { HandedInAt: { IsDateOnly: false } uploadedAt })
            return null;

        var ofDownload = EarlierTimeInRoster(latestRow, uploadedAt) ?? EarlierTimeInLastRun(latestRow, uploadedAt);
        return ofDownload is null ? null : new NewerUpload(new SourcedTime(uploadedAt, latestRow.Place), ofDownload);
    }

    // If both files are Moodle's worksheets, the roster is assumed to be as old as the download, and the grade file may be newer.
    private SourcedTime? EarlierTimeInRoster(RosterStudent latestRow, Moment uploadedAt)
    {
        var rosterRow = LatestOf(_authors.Where(author => author.IsFromMoodle));
        if (!latestRow.IsFromMoodle || rosterRow?.HandedInAt is not { } inRoster || !IsLater(uploadedAt, inRoster))
            return null;

        // If the roster's time belongs to other sources, it is the roster that is out of date, and not the download.
        return IsBoundToOtherSources(inRoster) ? null : new SourcedTime(inRoster, rosterRow.Place);
    }

    // An earlier run has read the same sources with an earlier time, and no run has seen the new time yet.
    private SourcedTime? EarlierTimeInLastRun(RosterStudent latestRow, Moment uploadedAt)
    {
        // An instructor may correct a time of their own, but a platform's time changes only with an upload. If the download has times,
        // too, then a later time in the roster is probably from the same platform.
        bool isOfPlatform = latestRow.IsFromMoodle || (_version.At is not null && IsLater(uploadedAt, _version.At));
        bool isNewTime = !_bindings.IsBound(DeclaredOf(uploadedAt));
        if (!isOfPlatform || !isNewTime)
            return null;

        var bound = _bindings.RosterTimesOf(LoginForBindings, Hash).MaxBy(time => time.Clock);
        if (bound is null || bound.Clock >= uploadedAt.Clock)
            return null;

        // If a new download has the same sources, the student has changed another file, such as a report.
        return IsDownloadedAgainAfter(uploadedAt) ? null : new SourcedTime(bound, EarlierWorksheet);
    }

    // A download that is newer than the last run may still be older than the upload, whose time has no seconds. This relies on
    // the dates of files, so a copy of an old download can pass for a new one.
    private bool IsDownloadedAgainAfter(Moment upload)
    {
        var savedAt = _version.Uploads.Max(one => one.Entry.SavedAt?.Value);
        var uploadedBy = upload.In(_zone).UtcDateTime.AddMinutes(1);
        return savedAt >= _bindings.WrittenAt && savedAt >= uploadedBy;
    }

    private IEnumerable<RosterStudent> RowsAboutDownload(RosterStudent author, NewerUpload? newerUpload)
    {
        var rows = author.Rows().ToList();
        if (newerUpload is not null) rows.RemoveAll(row => IsLater(row.HandedInAt, newerUpload.Downloaded.At));
        return rows.Where(row => !rows.Exists(other => IsAboutEarlierUpload(row, than: other)));
    }

    private bool IsAboutEarlierUpload(RosterStudent row, RosterStudent than)
    {
        if (row.HandedInAt is not { } at || !IsLater(than.HandedInAt, at))
            return false;

        // Two different times of Moodle are two uploads.
        if (row.IsFromMoodle && than.IsFromMoodle)
            return true;

        // Moodle and the instructor may also disagree about one upload. So the earlier time must be known to belong to other sources.
        return (row.IsFromMoodle || than.IsFromMoodle) && IsBoundToOtherSources(at);
    }

    private List<SourcedTime> TimesIn(IReadOnlyList<RosterStudent> rows, NewerUpload? newerUpload)
    {
        // A roster has only the time of the latest attempt.
        if (_version is { IsOtherCommit: true } or { AttemptsAgo: > 0, IsTimedByDownload: true })
            return [];

        List<SourcedTime> times = [];
        foreach (var row in rows)
        {
            if (row.HandedInAt is not { } at) continue;
            bool isOnlyDayOfDownload = at.IsDateOnly && at.Clock.Date == _version.At?.Clock.Date;
            if (!isOnlyDayOfDownload) times.Add(new SourcedTime(at, row.Place));
        }

        if (newerUpload is not null) times.Add(newerUpload.Downloaded);
        return [.. times.OrderByDescending(time => time.At.In(_zone))];
    }

    private RosterStudent? LatestOf(IEnumerable<RosterStudent> rows) => rows.MaxBy(row => row.HandedInAt?.In(_zone));

    // False if either time is unknown.
    private bool IsLater(Moment? time, Moment? other) => time?.In(_zone) > other?.In(_zone);

    private bool IsBoundToOtherSources(Moment at) => _bindings.IsBoundToOtherSources(DeclaredOf(at), Hash);

    private DeclaredTime DeclaredOf(Moment at) => new(LoginForBindings, at, DeclaredTime.FromRoster);
}

/// <summary>An upload that was made after the download.</summary>
/// <param name="Downloaded">The time of the work that the download has instead.</param>
internal sealed record NewerUpload(SourcedTime Time, SourcedTime Downloaded)
{
    /// <summary>Asks for a new download. No time override settles this, because it would go to the old sources.</summary>
    public OpenQuestion QuestionAbout(string name) => new(
        QuestionKind.Score,
        $"{name} was changed at {Time}, but the download seems to have the work of {Downloaded}",
        $"download the submissions again, and use a roster that is as new as the download; or set the score in {ResultsLayout.Adjustments}",
        []);
}
