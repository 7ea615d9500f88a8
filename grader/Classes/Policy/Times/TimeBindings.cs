namespace Labs.Grader.Classes;

/// <summary>Binds each declared time to the sources that it was first read with. <see cref="TimeBindingsWriter"/> stores the bindings in
/// <c>times.csv</c>.</summary>
/// <remarks>For example, the roster says that Ana has handed in on Monday, and a run reads that time together with her sources. If the next
/// download has other sources, but the roster still says Monday, the binding shows that this time is not for the new sources.</remarks>
internal sealed class TimeBindings(IEnumerable<TimeBinding> stored)
{
    /// <summary>The bindings of a class that is read for the first time.</summary>
    public static readonly TimeBindings None = new([]);

    private readonly ILookup<DeclaredTime, string> _hashes = stored.ToLookup(binding => binding.Time, binding => binding.Hash);

    /// <summary>When the last run wrote the file, in UTC.</summary>
    public DateTime WrittenAt { get; private init; }

    /// <summary>All bindings, grouped by their times.</summary>
    public IEnumerable<TimeBinding> All => _hashes.SelectMany(hashes => hashes, (hashes, hash) => new TimeBinding(hashes.Key, hash));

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

    /// <summary>Lists the hashes of the sources that a time is bound to; none if the time is new.</summary>
    /// <remarks>An old gradebook doesn't say where a time came from, so its bindings hold for both origins.</remarks>
    public string[] HashesOf(DeclaredTime time) =>
        [.. _hashes[_hashes.Contains(time) ? time : time with { Origin = DeclaredTime.FromGradebook }]];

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

    private IEnumerable<DeclaredTime> TimesBoundTo(string hash, string name, string origin) => _hashes
        .Where(hashes => hashes.Key.Name == name && hashes.Key.Origin == origin && hashes.Contains(hash))
        .Select(hashes => hashes.Key);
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

    /// <summary>Returns a time from the roster. A team's roster times are all bound under the login of its first author.</summary>
    public static DeclaredTime InRoster(IReadOnlyList<RosterStudent> authors, Moment at) => new(authors[0].Login, at, FromRoster);
}
