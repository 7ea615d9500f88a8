using NodaTime;

namespace Labs.Grader.Classes;

/// <summary>Reads a student's submission time from the class's spreadsheets, leaving out times that belong to another upload than the one
/// being graded.</summary>
/// <remarks>
/// <para>A student can have two <i>rows</i>, each a <see cref="RosterStudent"/>: one in the roster, and one in the grade file (the learning
/// platform's export that receives the scores). Either file may be a <i>worksheet</i> exported from Moodle, which has the time of the
/// student's latest upload. But the two files and the submissions may have been downloaded on different days.</para>
/// <para>For example, the roster says that Ana uploaded on Monday, and the grade file says Wednesday:</para>
/// <list type="bullet">
/// <item>At least one is a worksheet, and an earlier run saw Monday with different sources. So the downloaded work is the newer upload, and
/// only Wednesday is kept.</item>
/// <item>Both are worksheets, and no run saw Monday with different sources. The roster is assumed to be as old as the downloaded work, so
/// Wednesday's upload is missing from the download (<see cref="NewerUpload"/>). Only Monday is kept.</item>
/// <item>The instructor wrote one or both, and nothing shows that there were two uploads. Both times are kept.</item>
/// </list>
/// <para><see cref="VersionTimes"/> uses the latest time that is kept, and the instructor is asked if another would give a different score.
/// So dropping a row wrongly can hide a question. Check a change with <c>NewerUploadTests</c> and <c>TermTruthTests</c>.</para>
/// </remarks>
internal sealed class RosterTimes
{
    /// <summary>The source to cite in messages for a time that an earlier run read, but that today's files no longer have.</summary>
    public const string EarlierWorksheet = "an earlier worksheet";

    private readonly SubmittedVersion _version;
    private readonly IReadOnlyList<RosterStudent> _authors;
    private readonly DateTimeZone _zone;
    private readonly TimeBindings _bindings;

    /// <param name="authors">The authors' rows in the roster.</param>
    /// <param name="zone">The time zone to assume for times that were written without one.</param>
    /// <param name="bindings">The record of earlier runs, which says with which sources each time was first seen.</param>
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

    /// <summary>The times that apply to the version, the latest first, each with its source for messages.</summary>
    public IReadOnlyList<SourcedTime> Times { get; }

    /// <summary>The same times as keys of <see cref="TimeBindings"/>, under which a run records the sources that they belong to.</summary>
    public IEnumerable<DeclaredTime> Declared => Times.Select(time => DeclaredOf(time.At));

    /// <summary>The hash of the version's sources.</summary>
    public string Hash => _version.Hash;

    private IEnumerable<RosterStudent> RowsAboutDownload(RosterStudent author, NewerUpload? newerUpload)
    {
        // Start with the author's rows in both files. Drop those about a newer upload, and then those about an older one.
        var rows = author.Rows().ToList();
        // newerUpload.Downloaded is the time of the work that we do have (Monday in the second case above), not of the missing upload.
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
        // A row has the time of the latest upload. That doesn't apply to a commit that is not checked out, or to an earlier upload for
        // which the download has a time, or Canvas's flag for late or on time. Any other earlier upload does get the row's time, although
        // it may really have arrived sooner.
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
