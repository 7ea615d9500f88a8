using NodaTime;

namespace Labs.Grader.Classes;

/// <summary>Picks out the submission times in the roster and the grade file that refer to a downloaded version of a student's work, and not
/// to some other upload.</summary>
/// <remarks>
/// <para>Each author is a row of the roster, and <see cref="RosterStudent.Rows"/> adds that student's row of the grade file (the learning
/// platform's export that receives the scores). Either file may be a grading worksheet from Moodle.</para>
/// <para>A row has only one time (<c>HandedInAt</c>), that of the student's latest upload when the file was exported. For example, Ana
/// uploads on Monday and on Wednesday. A worksheet from Tuesday is the roster, and a worksheet from Thursday is the grade file. If the
/// download seems to have Monday's work, the grade file's row refers to a <see cref="NewerUpload"/>, and is dropped. Otherwise the roster's
/// row refers to an older upload, and is dropped instead.</para>
/// </remarks>
internal sealed class RosterTimes
{
    /// <summary>How messages cite a time that an earlier run read, but that today's files no longer have.</summary>
    public const string EarlierWorksheet = "an earlier worksheet";

    private readonly SubmittedVersion _version;
    private readonly IReadOnlyList<RosterStudent> _authors;
    private readonly DateTimeZone _zone;
    private readonly TimeBindings _bindings;

    /// <param name="zone">The time zone to assume for times that were written without one.</param>
    /// <param name="bindings">Records which sources each roster time belonged to in earlier runs.</param>
    public RosterTimes(SubmittedVersion version, IReadOnlyList<RosterStudent> authors, DateTimeZone zone, TimeBindings bindings)
    {
        (_version, _authors, _zone, _bindings) = (version, authors, zone, bindings);
        NewerUpload = new NewerUploadFinder(version, authors, zone, bindings).Find();
        Rows = [.. authors.SelectMany(author => RowsAboutDownload(author, NewerUpload))];
        Times = TimesIn(Rows, NewerUpload);
    }

    /// <summary>An upload that seems to have been made after the download, or null if there is no sign of one.</summary>
    public NewerUpload? NewerUpload { get; }

    /// <summary>The authors' rows in the roster and the grade file, except those that refer to an older or a newer upload.</summary>
    public IReadOnlyList<RosterStudent> Rows { get; }

    /// <summary>The version's times, the latest first.</summary>
    public IReadOnlyList<SourcedTime> Times { get; }

    /// <summary><see cref="Times"/> in the form that <see cref="TimeBindings"/> stores.</summary>
    public IEnumerable<DeclaredTime> Declared => Times.Select(time => DeclaredOf(time.At));

    /// <summary>The hash of the version's sources.</summary>
    public string Hash => _version.Hash;

    private IEnumerable<RosterStudent> RowsAboutDownload(RosterStudent author, NewerUpload? newerUpload)
    {
        var rows = author.Rows().ToList();
        // Downloaded is the time of the older work that the download has instead of the newer upload.
        if (newerUpload is not null) rows.RemoveAll(row => IsLater(row.HandedInAt, newerUpload.Downloaded.At));
        return rows.Where(row => !rows.Exists(other => IsAboutEarlierUpload(row, than: other)));
    }

    private bool IsAboutEarlierUpload(RosterStudent row, RosterStudent than)
    {
        if (row.HandedInAt is not { } at || !IsLater(than.HandedInAt, at))
            return false;

        // Moodle records its times automatically, so two different times mean two different uploads.
        if (row.IsFromMoodle && than.IsFromMoodle)
            return true;

        // If only one row is Moodle's, the instructor wrote the other row, and the two may just disagree about the same upload. So the
        // earlier time is taken for another upload's only if an earlier run saw that time with different sources.
        return (row.IsFromMoodle || than.IsFromMoodle) && _bindings.IsBoundToOtherSources(DeclaredOf(at), Hash);
    }

    private List<SourcedTime> TimesIn(IReadOnlyList<RosterStudent> rows, NewerUpload? newerUpload)
    {
        // A row has only the time of the latest attempt. It doesn't apply to a commit that is not checked out, or to an earlier attempt for
        // which the download has a time or a late mark.
        if (_version is { IsCommitNotCheckedOut: true } or { AttemptsAgo: > 0, IsTimedByDownload: true })
            return [];

        List<SourcedTime> times = [];
        foreach (var row in rows)
        {
            if (row.HandedInAt is not { } at) continue;
            // A date without a time of day adds nothing if the download's own time (_version.At) is on that same day.
            bool repeatsDateOfDownload = at.IsDateOnly && at.Clock.Date == _version.At?.Clock.Date;
            if (!repeatsDateOfDownload) times.Add(new SourcedTime(at, row.Place));
        }

        // The rows about the newer upload were dropped, so the downloaded work's time may be known only from an earlier run.
        if (newerUpload is not null) times.Add(newerUpload.Downloaded);
        return [.. times.OrderByDescending(time => time.At.ToInstant(_zone))];
    }

    // False if either time is unknown.
    private bool IsLater(Moment? time, Moment? other) => time?.ToInstant(_zone) > other?.ToInstant(_zone);

    private DeclaredTime DeclaredOf(Moment at) => DeclaredTime.InRoster(_authors, at);
}
