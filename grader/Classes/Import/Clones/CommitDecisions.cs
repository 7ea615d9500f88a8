namespace Labs.Grader.Classes;

/// <summary>The rows of <c>decisions.csv</c> that are about the commits of one clone.</summary>
/// <remarks>In the clone <c>ana</c>, the row <c>ana~3f2a91c</c> is about the sources of that commit, and so about all commits of its
/// snapshot. The row <c>ana~uncommitted</c> is about files that are not committed. These have no snapshot, so null stands for them, as in
/// <see cref="CloneState.Snapshot"/>.</remarks>
internal sealed class CommitDecisions
{
    private const string Uncommitted = "uncommitted";

    private readonly string _rowPrefix;
    private readonly ILookup<Snapshot?, Decision> _bySnapshot;

    /// <summary>Picks the decisions about a clone from those of the class. An id must fit exactly one commit.</summary>
    public CommitDecisions(string cloneName, CloneHistory history, Decisions decisions)
    {
        _rowPrefix = $"{cloneName}~";
        var rows =
            from decision in decisions.All
            where decision.Submission.StartsWith(_rowPrefix, StringComparison.Ordinal)
            let id = decision.Submission[_rowPrefix.Length..]
            let snapshot = history.Find(id)
            where snapshot is not null || id == Uncommitted
            select (Snapshot: snapshot, Decision: decision);
        _bySnapshot = rows.ToLookup(row => (Snapshot?)row.Snapshot, row => row.Decision);
    }

    /// <summary>The snapshots that have a row, and null if the uncommitted files have one.</summary>
    public IEnumerable<Snapshot?> DecidedSnapshots => _bySnapshot.Select(rows => rows.Key);

    /// <summary>Lists the decisions about a snapshot, or about the uncommitted files.</summary>
    public IEnumerable<Decision> About(Snapshot? snapshot) => _bySnapshot[snapshot];

    /// <summary>Whether a decision is one of these.</summary>
    public bool Contains(Decision decision) => _bySnapshot.Any(rows => rows.Contains(decision));

    /// <summary>Finds the snapshot that a time override for the whole clone is meant for; null if there is no override, or if no commit's
    /// row shows it.</summary>
    /// <remarks>A snapshot whose row repeats the time comes before one whose row says 'counts'. If there are several, the one whose date is
    /// closest to the override's time wins.</remarks>
    public Snapshot? TargetOf(Moment? timeOverride)
    {
        if (timeOverride is null) return null;
        var nearestFirst = DecidedSnapshots.OfType<Snapshot>()
            .OrderBy(snapshot => (snapshot.First.At.UtcDateTime - timeOverride.SortKey).Duration())
            .ToList();
        return nearestFirst.Find(snapshot => About(snapshot).Any(decision => decision.At == timeOverride))
            ?? nearestFirst.Find(snapshot => About(snapshot).Any(decision => decision.IsChoice));
    }

    /// <summary>Returns a state with the name of its row, and with the decisions about it.</summary>
    public CloneState AddTo(CloneState state) => state with
    {
        Name = _rowPrefix + (state.Snapshot?.First.ShortId ?? Uncommitted),
        Decisions = [.. About(state.Snapshot)],
    };
}
