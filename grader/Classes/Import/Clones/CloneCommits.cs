using System.Collections.Concurrent;

namespace Labs.Grader.Classes;

/// <summary>Gives the commits of a clone their names, the instructor's decisions, and their sources.</summary>
internal sealed class CloneCommits
{
    private const string Uncommitted = "uncommitted";

    private readonly UserPath _copies;
    private readonly Func<GitCommit, Inspection> _read;
    private readonly ILookup<Snapshot?, Decision> _decisions;
    private readonly ConcurrentDictionary<Snapshot, Inspection> _opened = new();
    private readonly ConcurrentDictionary<string, Inspection> _skeletons = new();

    /// <summary>Finds the decisions about the commits of a clone.</summary>
    /// <param name="history">The clone's history.</param>
    /// <param name="copies">The beginning of the paths for copies of commits.</param>
    /// <param name="decisions">All decisions of the class.</param>
    /// <param name="read">Reads the sources of a commit.</param>
    public CloneCommits(CloneHistory history, UserPath copies, Decisions decisions, Func<GitCommit, Inspection> read)
    {
        History = history;
        _copies = copies;
        _read = read;
        var own =
            from decision in decisions.All
            where decision.Submission.StartsWith(Prefix, StringComparison.Ordinal)
            let id = decision.Submission[Prefix.Length..]
            let snapshot = history.Find(id)
            where snapshot is not null || id == Uncommitted
            select (Snapshot: snapshot, Decision: decision);
        _decisions = own.ToLookup(one => (Snapshot?)one.Snapshot, one => one.Decision);
    }

    /// <summary>The clone's history.</summary>
    public CloneHistory History { get; }

    /// <summary>The sources about which the instructor has decided something. Null stands for those that are not committed.</summary>
    public IEnumerable<Snapshot?> Decided => _decisions.Select(same => same.Key);

    private string Prefix => $"{Path.GetFileName(_copies)}~";

    /// <summary>Lists the decisions about some of these sources.</summary>
    public IEnumerable<Decision> DecisionsAbout(Snapshot? snapshot) => _decisions[snapshot];

    /// <summary>Finds the commit that a time beside the clone's name is for: one with that time, or else the nearest chosen one.</summary>
    public Snapshot? TargetOf(Moment? time)
    {
        if (time is null) return null;
        var decided = Decided.OfType<Snapshot>().OrderBy(snapshot => (snapshot.First.At.UtcDateTime - time.SortKey).Duration()).ToList();
        return decided.Find(snapshot => _decisions[snapshot].Any(decision => decision.At == time))
            ?? decided.Find(snapshot => _decisions[snapshot].Any(decision => decision.Chooses));
    }

    /// <summary>Whether a decision is about one of these commits.</summary>
    public bool Has(Decision decision) => _decisions.Any(same => same.Contains(decision));

    /// <summary>Adds the name and the decisions to the state of some sources.</summary>
    public CloneState Named(CloneState state) => state with
    {
        Name = Prefix + (state.Snapshot?.First.ShortId ?? Uncommitted),
        Decisions = [.. _decisions[state.Snapshot]],
    };

    /// <summary>Makes the version of a commit.</summary>
    /// <param name="snapshot">The commit's sources.</param>
    /// <param name="checkedOut">The clone's own version. The time of an upload applies to all its commits.</param>
    /// <param name="sources">The opened sources; null if only the time is needed.</param>
    public SubmittedVersion VersionOf(Snapshot snapshot, SubmittedVersion checkedOut, Inspection? sources = null) =>
        new($"commit {snapshot.First.ShortId}", _copies.Change(path => $"{path}~{snapshot.First.ShortId}"), sources)
        {
            IsOtherCommit = true,
            Git = new(Named(new CloneState(snapshot.First.Id, snapshot.First.At) { Snapshot = snapshot })),
            AttemptsAgo = checkedOut.AttemptsAgo,
            Uploads = checkedOut.Uploads,
            At = checkedOut.At,
            TimeOverride = checkedOut.IsTimedByDownload || TargetOf(checkedOut.TimeOverride) == snapshot ? checkedOut.TimeOverride : null,
        };

    /// <summary>Returns the sources of a commit. They are read only once.</summary>
    public Inspection Open(Snapshot snapshot) => _opened.GetOrAdd(snapshot, Read);

    private Inspection Read(Snapshot snapshot)
    {
        var commit = snapshot.First;
        if (commit == GitCommit.Missing)
            return new Inspection { Refusal = "the clone lacks its older commits", IsEmpty = !History.Oldest.Any(HasWork) };

        // Each change of a lower lab is a new snapshot, so hundreds of them may have the same skeleton of this lab.
        string ofLab = commit.LabSources ?? commit.Id;
        var sources = _skeletons.GetValueOrDefault(ofLab) ?? _read(commit);
        if (sources.IsUnchanged) _skeletons[ofLab] = sources;
        return sources;
    }

    private bool HasWork(Snapshot snapshot) => Open(snapshot).MayHaveWork;
}
