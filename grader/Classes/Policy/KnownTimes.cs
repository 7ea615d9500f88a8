using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Remembers which sources each time in the roster and the decisions was first read with.</summary>
internal sealed class KnownTimes(IEnumerable<(WrittenTime Time, string Hash)> stored)
{
    /// <summary>The record of a class that is read for the first time.</summary>
    public static readonly KnownTimes None = new([]);

    private static readonly string[] Header = ["student", "handed_in", "source", "submission_hash"];

    private readonly ILookup<WrittenTime, string> _hashes = stored.ToLookup(one => one.Time, one => one.Hash);

    /// <summary>When the last run wrote the record, in UTC.</summary>
    public DateTime WrittenAt { get; private init; }

    /// <summary>Reads the record of a results folder. Before release 1.4.0, only the gradebook had the times with their sources.</summary>
    /// <exception cref="InputException">The file is damaged.</exception>
    public static KnownTimes Read(UserPath folder, Moment? deadline = null)
    {
        var path = ResultsLayout.Find(folder, ResultsLayout.Times);
        var writtenAt = File.GetLastWriteTimeUtc(path);
        var rows = TimeRecord.Read(path, deadline, needsTimes: true);
        if (!File.Exists(ResultsLayout.Find(folder, ResultsLayout.Inputs))) rows.AddRange(TimeRecord.ReadGradebook(folder, deadline));
        var times =
            from row in rows
            let at = row.At
            where at is not null && row.Hash.Length > 0
            from name in new[] { row.Text("student"), row.Text("login") }.Except([""])
            select (new WrittenTime(name, at, row.Text("source")), row.Hash);
        return new(times) { WrittenAt = writtenAt };
    }

    /// <summary>Whether an earlier run has recorded a time.</summary>
    public bool Has(WrittenTime time) => HashesOf(time).Length > 0;

    /// <summary>Whether a time was first read with other sources.</summary>
    public bool IsOutdated(WrittenTime time, string hash) => HashesOf(time) is [_, ..] known && !known.Contains(hash);

    /// <summary>Lists the hashes of the sources that a time beside a submission's name was first read with; none if it is new.</summary>
    public string[] DecidedFor(string name, Moment at) => HashesOf(new(name, at, WrittenTime.OfDecision));

    /// <summary>Whether any time beside a submission's name was read with some sources.</summary>
    public bool WasDecided(string name, string hash) =>
        _hashes.Any(same => same.Key.Student == name && same.Key.Source == WrittenTime.OfDecision && same.Contains(hash));

    /// <summary>Lists the times that a roster had for some sources of a student.</summary>
    public IEnumerable<Moment> Of(string login, string hash) => _hashes
        .Where(same => same.Key.Student == login && same.Key.Source == WrittenTime.OfRoster && same.Contains(hash))
        .Select(same => Moment.Parse(same.Key.Clock));

    /// <summary>Returns the file with the times that are new; null if there are no times.</summary>
    public string? With(IEnumerable<GradedSubmission> rows)
    {
        var current =
            from row in rows
            from version in row.HandedIn
            where version.Former is null
            from time in version.Lateness.Written.Union(version.Lateness.InRoster).Union(row.Lateness.InRoster)
            from hash in HashesOf(time).DefaultIfEmpty(version.Open().Hash)
            where hash.Length > 0
            select (Time: time, Hash: hash);
        var owned =
            from row in rows
            let owner = row.Submission.TimeOwner
            where owner is { Basis: not TimeBasis.Sources }
            select (Time: new WrittenTime(row.Submission.Name, owner.At, WrittenTime.OfDecision), owner.Hash);
        // A teammate's upload may not count, but a later run must still see whether its time has changed.
        var uploaded =
            from upload in rows.SelectMany(row => row.Uploads)
            from time in upload.Written
            where upload.Hash.Length > 0 && !Has(time)
            select (Time: time, upload.Hash);
        var lines = _hashes.SelectMany(same => same, (same, hash) => (Time: same.Key, Hash: hash)).Where(one => one.Time.Source.Length > 0)
            .Union(current).Union(owned).Union(uploaded)
            .Select(one => (string[])[CsvFile.Plain(one.Time.Student), one.Time.Clock, one.Time.Source, one.Hash]).ToList();
        return lines.Count == 0 ? null : "\uFEFF" + CsvFile.Write(lines.Prepend(Header));
    }

    private string[] HashesOf(WrittenTime time) => [.. _hashes[_hashes.Contains(time) ? time : time with { Source = "" }]];
}

/// <summary>A time that was written down for a submission.</summary>
/// <param name="Student">The login for a time in the roster, because the files may get another name; otherwise the submission.</param>
/// <param name="Clock">The date and the time of day, to the minute.</param>
/// <param name="Source">The word "roster" or "decision"; empty if the time is from a gradebook.</param>
internal sealed record WrittenTime(string Student, string Clock, string Source)
{
    /// <summary>The source of a time in the decisions.</summary>
    public const string OfDecision = "decision";

    /// <summary>The source of a time in the roster or the grade file.</summary>
    public const string OfRoster = "roster";

    /// <summary>Leaves out the zone, which a time may get only from the deadline.</summary>
    public WrittenTime(string student, Moment at, string source)
        : this(student, $"{at with { Zone = null }}", source)
    {
    }
}
