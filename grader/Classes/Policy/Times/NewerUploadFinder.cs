using NodaTime;

namespace Labs.Grader.Classes;

/// <summary>Notices that a student has uploaded again after the instructor downloaded the class.</summary>
/// <remarks>For example, the instructor downloads Ana's work of Monday, she uploads again on Tuesday, and Moodle's worksheet of Wednesday
/// says Tuesday. That time must not go to Monday's work. Labs can notice this only if the roster or an earlier run shows that the
/// downloaded sources had an earlier time.</remarks>
/// <param name="zone">The zone of times that have none.</param>
internal sealed class NewerUploadFinder(
    SubmittedVersion version, IReadOnlyList<RosterStudent> authors, DateTimeZone zone, TimeBindings bindings)
{
    /// <summary>Returns the upload that the download seems to lack; null for most.</summary>
    public NewerUpload? Find()
    {
        if (version is { AttemptsAgo: > 0 } or { IsOtherCommit: true })
            return null;

        var latestRow = LatestOf(authors.SelectMany(author => author.Rows()));
        if (latestRow is not { HandedInAt: { IsDateOnly: false } uploadedAt })
            return null;

        var ofDownload = EarlierTimeInRoster(latestRow, uploadedAt) ?? EarlierTimeInLastRun(latestRow, uploadedAt);
        return ofDownload is null ? null : new NewerUpload(new SourcedTime(uploadedAt, latestRow.Place), ofDownload);
    }

    // If both files are Moodle's worksheets, the roster is assumed to be as old as the download, and the grade file may be newer.
    private SourcedTime? EarlierTimeInRoster(RosterStudent latestRow, Moment uploadedAt)
    {
        var rosterRow = LatestOf(authors.Where(author => author.IsFromMoodle));
        if (!latestRow.IsFromMoodle || rosterRow?.HandedInAt is not { } inRoster || !IsLater(uploadedAt, inRoster))
            return null;

        // If the roster's time belongs to other sources, it is the roster that is out of date, and not the download.
        bool isRosterOutOfDate = bindings.IsBoundToOtherSources(DeclaredTime.InRoster(authors, inRoster), version.Hash);
        return isRosterOutOfDate ? null : new SourcedTime(inRoster, rosterRow.Place);
    }

    // An earlier run has read the same sources with an earlier time, and no run has seen the new time yet.
    private SourcedTime? EarlierTimeInLastRun(RosterStudent latestRow, Moment uploadedAt)
    {
        // An instructor may correct a time of their own, but a platform's time changes only with an upload. If the download has times,
        // too, then a later time in the roster is probably from the same platform.
        bool isOfPlatform = latestRow.IsFromMoodle || (version.At is not null && IsLater(uploadedAt, version.At));
        bool isNewTime = !bindings.IsBound(DeclaredTime.InRoster(authors, uploadedAt));
        if (!isOfPlatform || !isNewTime)
            return null;

        var bound = bindings.RosterTimesOf(authors[0].Login, version.Hash).MaxBy(time => time.Clock);
        if (bound is null || bound.Clock >= uploadedAt.Clock)
            return null;

        // If a new download has the same sources, the student has changed another file, such as a report.
        return IsDownloadedAgainAfter(uploadedAt) ? null : new SourcedTime(bound, RosterTimes.EarlierWorksheet);
    }

    // A download that is newer than the last run may still be older than the upload, whose time has no seconds. This relies on
    // the dates of files, so a copy of an old download can pass for a new one.
    private bool IsDownloadedAgainAfter(Moment upload)
    {
        var savedAt = version.Uploads.Max(ofVersion => ofVersion.Entry.SavedAt?.Value);
        var uploadedBy = upload.In(zone).UtcDateTime.AddMinutes(1);
        return savedAt >= bindings.WrittenAt && savedAt >= uploadedBy;
    }

    private RosterStudent? LatestOf(IEnumerable<RosterStudent> rows) => rows.MaxBy(row => row.HandedInAt?.In(zone));

    private bool IsLater(Moment time, Moment other) => time.In(zone) > other.In(zone);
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
