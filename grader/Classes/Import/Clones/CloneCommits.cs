using System.Collections.Concurrent;

namespace Labs.Grader.Classes;

/// <summary>Turns the commits of a clone into versions, so that one that is not checked out can be graded, too.</summary>
/// <param name="copyPrefix">With <c>submissions/ana</c>, a commit's copy is <c>submissions/ana~3f2a91c</c>.</param>
/// <param name="read">Reads the sources of a commit from Git.</param>
internal sealed class CloneCommits(CloneHistory history, CommitDecisions decisions, UserPath copyPrefix, Func<GitCommit, Inspection> read)
{
    private readonly ConcurrentDictionary<Snapshot, Inspection> _opened = new();
    private readonly ConcurrentDictionary<string, Inspection> _skeletonByLabFingerprint = new();

    public CloneHistory History => history;

    /// <summary>The instructor's decisions about the commits.</summary>
    public CommitDecisions Decisions => decisions;

    /// <summary>Makes the version of a commit.</summary>
    /// <param name="checkedOut">The clone's own version. The time of an upload applies to all its commits.</param>
    /// <param name="sources">The result of <see cref="Open"/>; null if only the time is needed.</param>
    public SubmittedVersion VersionOf(Snapshot snapshot, SubmittedVersion checkedOut, Inspection? sources = null)
    {
        var commit = snapshot.First;
        // If the clone was uploaded, its upload time applies to all its commits, and so does an override of that time. Otherwise, the
        // clone's override goes only to the commit that CommitDecisions.TargetOf picks.
        bool getsOverride = checkedOut.IsTimedByDownload || decisions.TargetOf(checkedOut.TimeOverride) == snapshot;
        return new SubmittedVersion($"commit {commit.ShortId}", copyPrefix.Change(path => $"{path}~{commit.ShortId}"), sources)
        {
            IsOtherCommit = true,
            Git = new(decisions.AddTo(new CloneState(commit.Id, commit.At) { Snapshot = snapshot })),
            AttemptsAgo = checkedOut.AttemptsAgo,
            Uploads = checkedOut.Uploads,
            At = checkedOut.At,
            TimeOverride = getsOverride ? checkedOut.TimeOverride : null,
        };
    }

    /// <summary>Returns the sources of a commit. They are read only once.</summary>
    public Inspection Open(Snapshot snapshot) => _opened.GetOrAdd(snapshot, Read);

    private Inspection Read(Snapshot snapshot)
    {
        var commit = snapshot.First;
        if (commit == GitCommit.Missing)
        {
            // The commits that a shallow clone lacks are taken to have no work if its oldest ones have none.
            bool mayHaveWork = history.OldestIfShallow.Any(oldest => Open(oldest).MayHaveWork);
            return new Inspection { Refusal = "the clone lacks its older commits", IsEmpty = !mayHaveWork };
        }

        // Each change of a lower lab is a new snapshot, so hundreds of them may have the same skeleton of this lab.
        string labFingerprint = commit.LabFingerprint ?? commit.Id;
        var sources = _skeletonByLabFingerprint.GetValueOrDefault(labFingerprint) ?? read(commit);
        if (sources.IsUnchanged) _skeletonByLabFingerprint[labFingerprint] = sources;
        return sources;
    }
}
