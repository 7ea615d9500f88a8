namespace Labs.Grader.Classes;

/// <summary>Remembers which sources each <see cref="DeclaredTime"/> was first seen with, so that a student's new work can't inherit the
/// submission time of older work.</summary>
/// <remarks>
/// <para>For example, the roster says that Ana handed in on Monday, and a run <i>binds</i> that time to the hash of her sources. If the
/// next download has different sources, but the roster still says Monday, the binding shows that the time is stale. The same applies to an
/// <i>override</i>, a time that the instructor enters in <c>decisions.csv</c>. A time can be bound to several hashes, as when one upload
/// has several folders with sources.</para>
/// <para><see cref="TimeBindingsWriter"/> stores the bindings in <c>times.csv</c>, one per row:</para>
/// <list type="bullet">
/// <item><c>student</c>: the login for a roster time, or the name of the submission or attempt for an override.</item>
/// <item><c>handed_in</c>: the time.</item>
/// <item><c>source</c>: <c>roster</c>, or <c>decision</c> for an override.</item>
/// <item><c>submission_hash</c>: the hash of the sources to which the time belongs.</item>
/// </list>
/// </remarks>
internal sealed class TimeBindings(IEnumerable<TimeBinding> stored)
{
    /// <summary>No bindings, as before the first run.</summary>
    public static readonly TimeBindings None = new([]);

    private readonly ILookup<DeclaredTime, string> _hashes = stored.ToLookup(binding => binding.Time, binding => binding.Hash);

    /// <summary>When <c>times.csv</c> was last written, in UTC; far in the past if there is no such file.</summary>
    public DateTime WrittenAt { get; private init; }

    /// <summary>All bindings, grouped by their times.</summary>
    public IEnumerable<TimeBinding> All => _hashes.SelectMany(hashes => hashes, (hashes, hash) => new TimeBinding(hashes.Key, hash));

    /// <summary>Reads the bindings of a results folder.</summary>
    /// <remarks>Releases of the grader before 1.4.0 wrote no <c>times.csv</c>, so the bindings of such a folder are taken from its
    /// gradebook, the table of scores.</remarks>
    /// <param name="deadline">Used to tell day from month if a spreadsheet has reformatted the dates. Null if there is no deadline.</param>
    /// <exception cref="InputException">The file is damaged.</exception>
    public static TimeBindings Read(UserPath folder, Moment? deadline = null)
    {
        var path = ResultsLayout.PathOf(folder, ResultsLayout.Times);
        var writtenAt = File.GetLastWriteTimeUtc(path);
        var rows = TimeTableReader.Read(path, deadline, needsTimes: true);

        // A missing times.csv doesn't prove that the folder is old, because a class without any times has no such file either. Look for
        // inputs.csv instead, which was introduced by the same release, and which every batch writes.
        bool isFromOldRelease = !File.Exists(ResultsLayout.PathOf(folder, ResultsLayout.Inputs));
        if (isFromOldRelease) rows.AddRange(TimeTableReader.ReadGradebook(folder, deadline));

        // An old gradebook has the submission's name in "student" and the author's in "login". A time may be looked up by either, so bind
        // both. A missing column reads as "", which for "source" is DeclaredTime.FromGradebook.
        var bindings =
            from row in rows
            let at = row.At
            where at is not null && row.Hash.Length > 0
            from name in new[] { row.Text("student"), row.Text("login") }.Except([""])
            select new TimeBinding(new DeclaredTime(name, at, row.Text("source")), row.Hash);
        return new(bindings) { WrittenAt = writtenAt };
    }

    /// <summary>Lists the hashes of the sources that a time is bound to. The list is empty if the time is new.</summary>
    /// <remarks>An old gradebook doesn't say where a time came from, so its bindings are the fallback for both origins.</remarks>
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

    /// <summary>Lists the roster times that earlier runs bound to a student's sources with this hash. They have no time zone.</summary>
    public IEnumerable<Moment> RosterTimesOf(string login, string hash) =>
        TimesBoundTo(hash, login, DeclaredTime.FromRoster).Select(time => Moment.Parse(time.ClockText));

    private IEnumerable<DeclaredTime> TimesBoundTo(string hash, string name, string origin) => _hashes
        .Where(hashes => hashes.Key.Name == name && hashes.Key.Origin == origin && hashes.Contains(hash))
        .Select(hashes => hashes.Key);
}

/// <summary>A declared time, and the hash of the sources that it was first read with.</summary>
internal sealed record TimeBinding(DeclaredTime Time, string Hash);

/// <summary>A submission time from the roster or from an override. Unlike a commit's date, such a time is kept apart from the sources, so
/// it doesn't automatically change when they do.</summary>
/// <param name="Name">For a roster time, the student's login, because the next upload may have another name. For an override, the name in
/// its row of <c>decisions.csv</c>.</param>
/// <param name="ClockText">The date and the time of day, to the minute.</param>
/// <param name="Origin">One of this type's constants, as written in the column <c>source</c> of <c>times.csv</c>.</param>
internal sealed record DeclaredTime(string Name, string ClockText, string Origin)
{
    /// <summary>The origin of an override.</summary>
    public const string FromDecision = "decision";

    /// <summary>The origin of a time in the roster or the grade file.</summary>
    public const string FromRoster = "roster";

    /// <summary>The origin of a time that is known only from the gradebook of an earlier release.</summary>
    public const string FromGradebook = "";

    /// <summary>Drops the time zone, so that times are compared by their clock values.</summary>
    /// <remarks>The zone may merely have been taken from the deadline. The text must stay readable by <c>Moment.Parse</c>.</remarks>
    public DeclaredTime(string name, Moment at, string origin)
        : this(name, $"{at with { Zone = null }}", origin)
    {
    }

    /// <summary>Returns a time from the roster. A team's roster times are all bound under the login of its first author.</summary>
    public static DeclaredTime InRoster(IReadOnlyList<RosterStudent> authors, Moment at) => new(authors[0].Login, at, FromRoster);
}
