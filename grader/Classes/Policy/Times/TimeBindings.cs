using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Binds each declared time to the sources that it was first read with. The bindings are stored in <c>times.csv</c>.</summary>
/// <remarks>For example, the roster says that Ana has handed in on Monday, and a run reads that time together with her sources. If the next
/// download has other sources, but the roster still says Monday, the binding shows that this time is not for the new sources.</remarks>
internal sealed class TimeBindings(IEnumerable<TimeBinding> stored)
{
    /// <summary>The bindings of a class that is read for the first time.</summary>
    public static readonly TimeBindings None = new([]);

    private static readonly string[] Header = ["student", "handed_in", "source", "submission_hash"];

    private readonly ILookup<DeclaredTime, string> _hashes = stored.ToLookup(binding => binding.Time, binding => binding.Hash);

    /// <summary>When the last run wrote the file, in UTC.</summary>
    public DateTime WrittenAt { get; private init; }

    private IEnumerable<TimeBinding> Stored => _hashes.SelectMany(hashes => hashes, (hashes, hash) => new TimeBinding(hashes.Key, hash));

    /// <summary>Reads the bindings of a results folder. Before release 1.4.0, only the gradebook had the times with their
    /// sources.</summary>
    /// <param name="deadline">The deadline, which settles the order of day and month; null if there is none.</param>
    /// <exception cref="InputException">The file is damaged.</exception>
    public static TimeBindings Read(UserPath folder, Moment? deadline = null)
    {
        var path = ResultsLayout.Find(folder, ResultsLayout.Times);
        var writtenAt = File.GetLastWriteTimeUtc(path);
        var rows = TimeRecord.Read(path, deadline, needsTimes: true);

        // A missing times.csv doesn't show that the folder is old, because a class without any times has none. So this looks for
        // inputs.csv, which came with the same release, and which each batch writes.
        bool isFromOldRelease = !File.Exists(ResultsLayout.Find(folder, ResultsLayout.Inputs));
        if (isFromOldRelease) rows.AddRange(TimeRecord.ReadGradebook(folder, deadline));

        var bindings =
            from row in rows
            let at = row.At
            where at is not null && row.Hash.Length > 0
            from name in new[] { row.Text("student"), row.Text("login") }.Except([""])
            select new TimeBinding(new DeclaredTime(name, at, row.Text("source")), row.Hash);
        return new(bindings) { WrittenAt = writtenAt };
    }

    /// <summary>Whether an earlier run has bound a time to any sources.</summary>
    public bool IsBound(DeclaredTime time) => HashesOf(time).Length > 0;

    /// <summary>Whether an earlier run has bound a time, but not to the sources with this hash.</summary>
    public bool IsBoundToOtherSources(DeclaredTime time, string hash) => IsBound(time) && !HashesOf(time).Contains(hash);

    /// <summary>Lists the hashes of the sources that a submission's override is bound to; none if the override is new.</summary>
    public string[] HashesOfOverride(string submission, Moment at) => HashesOf(new(submission, at, DeclaredTime.FromDecision));

    /// <summary>Whether any override of a submission is bound to the sources with this hash.</summary>
    public bool HadOverride(string submission, string hash) => TimesBoundTo(hash, submission, DeclaredTime.FromDecision).Any();

    /// <summary>Lists the times that a roster had for a student's sources with this hash.</summary>
    public IEnumerable<Moment> RosterTimesOf(string login, string hash) =>
        TimesBoundTo(hash, login, DeclaredTime.FromRoster).Select(time => Moment.Parse(time.ClockText));

    /// <summary>Returns the file's text, with the stored bindings and those of this run; null if there are none.</summary>
    public string? ToCsv(IEnumerable<GradedSubmission> rows)
    {
        // An old gradebook's bindings have no origin. Those that are still in use come back below, with one.
        var lines = Stored.Where(binding => binding.Time.Origin != DeclaredTime.FromGradebook)
            .Union(rows.SelectMany(BindingsOfVersions))
            .Union(rows.SelectMany(BindingOfOverrideTarget))
            .Union(rows.SelectMany(BindingsOfLatestUploads))
            .Select(binding => new[] { CsvFile.Plain(binding.Time.Name), binding.Time.ClockText, binding.Time.Origin, binding.Hash })
            .ToList();
        return lines.Count == 0 ? null : "\uFEFF" + CsvFile.Write(lines.Prepend(Header));
    }

    // The attempt that the override is for may be missing from the download.
    private static IEnumerable<TimeBinding> BindingOfOverrideTarget(GradedSubmission row)
    {
        if (row.Submission.OverrideTarget is { Kind: not OverrideKind.ForSources } target)
            yield return new TimeBinding(new DeclaredTime(row.Submission.Name, target.At, DeclaredTime.FromDecision), target.Hash);
    }

    // A time that is bound keeps its sources. A new one is bound to the downloaded version. The counted version's roster times are
    // included, because they may be those of a teammate's copy.
    private IEnumerable<TimeBinding> BindingsOfVersions(GradedSubmission row) =>
        from version in row.HandedIn
        where version.Recorded is null
        let times = version.Lateness.Times
        from time in times.Declared.Union(times.DeclaredInRoster).Union(row.Lateness.Times.DeclaredInRoster)
        from hash in HashesOf(time).DefaultIfEmpty(version.Open().Hash)
        where hash.Length > 0
        select new TimeBinding(time, hash);

    // A teammate's upload may not count, but a later run must still see whether its time has changed.
    private IEnumerable<TimeBinding> BindingsOfLatestUploads(GradedSubmission row) =>
        from upload in row.Uploads
        from time in upload.Declared
        where upload.Hash.Length > 0 && !IsBound(time)
        select new TimeBinding(time, upload.Hash);

    private IEnumerable<DeclaredTime> TimesBoundTo(string hash, string name, string origin) => _hashes
        .Where(hashes => hashes.Key.Name == name && hashes.Key.Origin == origin && hashes.Contains(hash))
        .Select(hashes => hashes.Key);

    // An old gradebook doesn't say where a time came from, so its bindings hold for both origins.
    private string[] HashesOf(DeclaredTime time) =>
        [.. _hashes[_hashes.Contains(time) ? time : time with { Origin = DeclaredTime.FromGradebook }]];
}

/// <summary>A declared time, and the hash of the sources that it was first read with.</summary>
internal sealed record TimeBinding(DeclaredTime Time, string Hash);

/// <summary>A time that the roster or an override gives to a submission.</summary>
/// <param name="Name">For a roster's time, the login, because the next upload may have another name. For an override, its row.</param>
/// <param name="ClockText">The date and the time of day, to the minute.</param>
/// <param name="Origin">One of this type's constants, as it stands in the column <c>source</c> of <c>times.csv</c>.</param>
internal sealed record DeclaredTime(string Name, string ClockText, string Origin)
{
    /// <summary>The origin of an override.</summary>
    public const string FromDecision = "decision";

    /// <summary>The origin of a time in the roster or the grade file.</summary>
    public const string FromRoster = "roster";

    /// <summary>The origin of a time that is known only from the gradebook of an earlier release.</summary>
    public const string FromGradebook = "";

    /// <summary>Leaves out the zone, which a time may get only from the deadline.</summary>
    public DeclaredTime(string name, Moment at, string origin)
        : this(name, $"{at with { Zone = null }}", origin)
    {
    }
}
