using System.Collections.Concurrent;

namespace Labs.Grader.Classes;

/// <summary>Turns the commits of a student's Git clone into gradable versions, so that a commit that is not checked out can count, such as
/// the last one before the deadline.</summary>
/// <remarks>A <see cref="Snapshot"/> is represented by its earliest commit. Reading a commit's files means running Git, so that is a
/// separate step (<see cref="Open"/>), and its results are cached.</remarks>
/// <param name="copyPrefix">Where a commit's files are copied for grading: <c>submissions/ana</c> gives
/// <c>submissions/ana~3f2a91c</c>.</param>
/// <param name="read">Reads the sources of a commit from Git.</param>
internal sealed class CloneCommits(CloneHistory history, CommitDecisions decisions, UserPath copyPrefix,
    Func<GitCommit, InspectedSources> read)
{
    private readonly ConcurrentDictionary<Snapshot, InspectedSources> _opened = new();
    private readonly ConcurrentDictionary<string, InspectedSources> _skeletonByLabFingerprint = new();

    public CloneHistory History => history;

    /// <summary>The instructor's decisions about the commits.</summary>
    public CommitDecisions Decisions => decisions;

    /// <summary>Builds the version for a snapshot, without reading any files.</summary>
    /// <param name="checkedOut">The version for the clone's checked-out sources, from which the facts about the upload are copied.</param>
    /// <param name="sources">The result of <see cref="Open"/>; null if only the submission time is needed.</param>
    public SubmittedVersion VersionOf(Snapshot snapshot, SubmittedVersion checkedOut, InspectedSources? sources = null)
    {
        var commit = snapshot.EarliestCommit;
        return new SubmittedVersion($"commit {commit.ShortId}", copyPrefix.Change(path => $"{path}~{commit.ShortId}"), sources)
        {
            IsCommitNotCheckedOut = true,
            Git = new(decisions.AddTo(new CloneState(commit.Id, commit.At) { Snapshot = snapshot })),
            AttemptsAgo = checkedOut.AttemptsAgo,
            Uploads = checkedOut.Uploads,
            At = checkedOut.At,
            OverrideRows = new() { OfEntry = TimeOverride.InheritedBy(snapshot, checkedOut, decisions) },
        };
    }

    /// <summary>Returns the sources of a snapshot, which are read from Git on first use.</summary>
    public InspectedSources Open(Snapshot snapshot) => _opened.GetOrAdd(snapshot, Read);

    private InspectedSources Read(Snapshot snapshot)
    {
        var commit = snapshot.EarliestCommit;
        if (commit == GitCommit.Missing)
        {
            // This placeholder stands for the commits that a shallow clone lacks. Assume that they contain no work if the oldest known
            // commits contain none.
            bool mayHaveWork = history.OldestIfShallow.Any(oldest => Open(oldest).MayHaveWork);
            return new InspectedSources { Refusal = "the clone lacks its older commits", IsEmpty = !mayHaveWork };
        }

        // Every change to a lab that this lab builds on makes a new snapshot. So hundreds of snapshots may have the same untouched skeleton
        // (starter code) for this lab. They contain no work on this lab, so read only one of them, and reuse the result.
        string labFingerprint = commit.LabFingerprint ?? commit.Id;
        var sources = _skeletonByLabFingerprint.GetValueOrDefault(labFingerprint) ?? read(commit);
        if (sources.IsUnchanged) _skeletonByLabFingerprint[labFingerprint] = sources;
        return sources;
    }
}
