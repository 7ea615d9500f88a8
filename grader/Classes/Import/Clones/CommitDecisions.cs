namespace Labs.Grader.Classes;

/// <summary>Matches the instructor's decisions to the commits of one student's Git clone.</summary>
/// <remarks>
/// <para>A <i>decision</i> is a row of <c>decisions.csv</c>. For example, it can say that a commit 'counts', or override its submission
/// time. For the clone <c>ana</c>, the row <c>ana~3f2a91c</c> names a commit. The row applies to that commit's whole
/// <see cref="Snapshot"/>: all commits with the same graded files.</para>
/// <para>The row <c>ana~uncommitted</c> applies to files that are not committed. These have no snapshot, so a null snapshot stands for them
/// throughout this class, as in <see cref="CloneState.Snapshot"/>.</para>
/// </remarks>
internal sealed class CommitDecisions
{
    private const string Uncommitted = "uncommitted";

    private readonly string _rowPrefix;
    private readonly ILookup<Snapshot?, Decision> _bySnapshot;

    /// <summary>Selects this clone's rows from the decisions for the whole class. A row whose id matches no commit, or several, is
    /// skipped.</summary>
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

    /// <summary>The snapshots that have a decision. This includes null if the uncommitted files have a decision.</summary>
    public IEnumerable<Snapshot?> DecidedSnapshots => _bySnapshot.Select(rows => rows.Key);

    /// <summary>Lists the decisions about a snapshot, or about the uncommitted files.</summary>
    public IEnumerable<Decision> About(Snapshot? snapshot) => _bySnapshot[snapshot];

    /// <summary>Whether a decision is about one of this clone's commits, or about its uncommitted files.</summary>
    public bool Contains(Decision decision) => _bySnapshot.Any(rows => rows.Contains(decision));

    /// <summary>Returns a copy of the state with its row name, such as <c>ana~3f2a91c</c>, and its decisions filled in.</summary>
    public CloneState AddTo(CloneState state) => state with
    {
        Name = _rowPrefix + (state.Snapshot?.EarliestCommit.ShortId ?? Uncommitted),
        Decisions = [.. About(state.Snapshot)],
    };
}
