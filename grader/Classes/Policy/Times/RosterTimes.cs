using NodaTime;

namespace Labs.Grader.Classes;

/// <summary>Finds the times in the roster and the grade file that are about a downloaded version.</summary>
/// <remarks>
/// <para>An author is a row of the roster, and <see cref="RosterStudent.Rows"/> adds that student's row of the grade file.</para>
/// <para>A row has only the time of the student's latest upload, and may be older or newer than the download. So a row is left out if it
/// is about a <see cref="NewerUpload"/>, or if the student's other row shows that it is about an earlier one.</para>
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
        NewerUpload = new NewerUploadFinder(version, authors, zone, bindings).Find();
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
        return (row.IsFromMoodle || than.IsFromMoodle) && _bindings.IsBoundToOtherSources(DeclaredOf(at), Hash);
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

    // False if either time is unknown.
    private bool IsLater(Moment? time, Moment? other) => time?.In(_zone) > other?.In(_zone);

    private DeclaredTime DeclaredOf(Moment at) => DeclaredTime.InRoster(_authors, at);
}
