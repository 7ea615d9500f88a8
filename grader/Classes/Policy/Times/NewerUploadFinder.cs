using NodaTime;

namespace Labs.Grader.Classes;

/// <summary>Detects that a student uploaded again after the instructor downloaded the class's submissions, so that the old work is not
/// graded with the new upload's time.</summary>
/// <remarks>
/// <para>For example, the instructor downloads Ana's work on Monday, she uploads again on Tuesday, and Moodle's grading worksheet, exported
/// on Wednesday, says Tuesday. The new upload can be detected only if something shows that the downloaded sources had an earlier
/// time.</para>
/// <para>A student can have two rows with a time, one in the roster and one in the grade file (the learning platform's export that receives
/// the scores). Either file may be a worksheet from Moodle. The latest time in these rows is the suspected upload. The earlier time is
/// looked for first in the roster, and then in the records of earlier runs.</para>
/// </remarks>
/// <param name="authors">The authors' rows in the roster. <see cref="RosterStudent.Rows"/> adds their rows in the grade file.</param>
/// <param name="zone">The time zone to assume for times that were written without one.</param>
/// <param name="bindings">The records of earlier runs, which <i>bind</i> each roster time to the hash of the sources that it was first seen
/// with.</param>
internal sealed class NewerUploadFinder(
    SubmittedVersion version, IReadOnlyList<RosterStudent> authors, DateTimeZone zone, TimeBindings bindings)
{
    /// <summary>Returns the upload that seems to be missing from the download, or null if there is no sign of one.</summary>
    public NewerUpload? Find()
    {
        // A row has only the time of the latest upload, so it says nothing about earlier attempts or commits that are not checked out.
        if (version is { AttemptsAgo: > 0 } or { IsCommitNotCheckedOut: true })
            return null;

        var latestRow = LatestOf(authors.SelectMany(author => author.Rows()));
        if (latestRow is not { HandedInAt: { IsDateOnly: false } uploadedAt })
            return null;

        var downloadedTime = EarlierTimeInRoster(latestRow, uploadedAt) ?? EarlierTimeInLastRun(latestRow, uploadedAt);
        return downloadedTime is null ? null : new NewerUpload(new SourcedTime(uploadedAt, latestRow.Place), downloadedTime);
    }

    // Returns the downloaded work's time if both files are Moodle worksheets and the roster's time is earlier, and otherwise null. The
    // roster is assumed to have been exported together with the download, while the grade file may be newer.
    private SourcedTime? EarlierTimeInRoster(RosterStudent latestRow, Moment uploadedAt)
    {
        var rosterRow = LatestOf(authors.Where(author => author.IsFromMoodle));
        if (!latestRow.IsFromMoodle || rosterRow?.HandedInAt is not { } inRoster || !IsLater(uploadedAt, inRoster))
            return null;

        // If an earlier run saw the roster's time with different sources, the roster is out of date, and not the download.
        bool isRosterOutOfDate = bindings.IsBoundToOtherSources(DeclaredTime.InRoster(authors, inRoster), version.Hash);
        return isRosterOutOfDate ? null : new SourcedTime(inRoster, rosterRow.Place);
    }

    // Returns the time that an earlier run saw with these same sources, if the time has moved forward since then although the files were
    // not downloaded again. Otherwise returns null.
    private SourcedTime? EarlierTimeInLastRun(RosterStudent latestRow, Moment uploadedAt)
    {
        // A changed time indicates an upload only if a platform wrote it, because an instructor may simply have corrected a time. Rows that
        // are not Moodle's don't say who wrote them. But if the download has its own time (version.At), a later time in the row probably
        // comes from the same platform.
        bool isFromPlatform = latestRow.IsFromMoodle || (version.At is not null && IsLater(uploadedAt, version.At));
        bool isNewTime = !bindings.IsBound(DeclaredTime.InRoster(authors, uploadedAt));
        if (!isFromPlatform || !isNewTime)
            return null;

        // A team's times are bound under its first author's login. They are stored without a zone, so compare wall-clock times (Clock).
        var previousTime = bindings.RosterTimesOf(authors[0].Login, version.Hash).MaxBy(time => time.Clock);
        if (previousTime is null || previousTime.Clock >= uploadedAt.Clock)
            return null;

        // If a fresh download still has the same sources, nothing is missing: the student changed some other file, such as a report.
        return IsDownloadedAgainAfter(uploadedAt) ? null : new SourcedTime(previousTime, RosterTimes.EarlierWorksheet);
    }

    // Whether the downloaded files were saved to the instructor's disk after both the last run (WrittenAt) and the upload. The upload's
    // time has no seconds, so the end of its minute is used. This relies on file timestamps, so a copy of an old download can pass for a
    // new download.
    private bool IsDownloadedAgainAfter(Moment upload)
    {
        var savedAt = version.Uploads.Max(part => part.Entry.SavedAt?.Value);
        var uploadedBy = upload.ToInstant(zone).UtcDateTime.AddMinutes(1);
        return savedAt >= bindings.WrittenAt && savedAt >= uploadedBy;
    }

    private RosterStudent? LatestOf(IEnumerable<RosterStudent> rows) => rows.MaxBy(row => row.HandedInAt?.ToInstant(zone));

    private bool IsLater(Moment time, Moment other) => time.ToInstant(zone) > other.ToInstant(zone);
}

/// <summary>An upload that was made after the download.</summary>
/// <param name="Time">The time of the missing upload.</param>
/// <param name="Downloaded">The time of the older work that the download has instead.</param>
internal sealed record NewerUpload(SourcedTime Time, SourcedTime Downloaded)
{
    /// <summary>Asks the instructor to download the named submission again. The question adds no row to <c>decisions.csv</c>, because a
    /// time entered there would only apply to the old sources.</summary>
    public OpenQuestion QuestionAbout(string name) => new(
        QuestionKind.Score,
        $"{name} was changed at {Time}, but the download seems to have the work of {Downloaded}",
        $"download the submissions again, and use a roster that is as new as the download; or set the score in {ResultsLayout.Adjustments}",
        DecisionRowNames: []);
}
