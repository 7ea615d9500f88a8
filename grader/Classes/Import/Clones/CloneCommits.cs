using System.Collections.Concurrent;

namespace Labs.Grader.Classes;

/// <summary>Turns the commits of a student's Git clone into gradable versions, so that a commit that is not checked out can count, such as
/// the last one before the deadline.</summary>
/// <remarks>Commits with the same graded files form a <see cref="Snapshot"/>. Each snapshot gives one version, which is named after the
/// snapshot's earliest commit. Reading a commit's files means running Git, so that is a separate step (<see cref="Open"/>), and its results
/// are cached.</remarks>
/// <param name="copyPrefix">Where a commit's files are copied for grading: <c>submissions/ana</c> gives
/// <c>submissions/ana~3f2a91c</c>.</param>
/// <param name="read">Reads the sources of a commit from Git.</param>
internal sealed class CloneCommits(CloneHistory history, CommitDecisions decisions, UserPath copyPrefix,
    Func<GitCommit, InspectedSources> read)
{
    private readonly ConcurrentDictionary<Snapshot, InspectedSources> _opened = new();
    private readonly ConcurrentDictionary<string, InspectedSources> _skeletonByLabFingerprint = new();

    public CloneHistory History => history;

    /// <summary>The instructor's rows in <c>decisions.csv</c> that choose one of these commits, or correct its time.</summary>
    public CommitDecisions Decisions => decisions;

    /// <summary>Builds the version for a snapshot, without reading any files.</summary>
    /// <param name="checkedOut">The version for the clone's checked-out sources, from which the facts about the upload are copied.</param>
    /// <param name="sources">The result of <see cref="Open"/>; null if only the submission time is needed.</param>
    public SubmittedVersion VersionOf(Snapshot snapshot, SubmittedVersion checkedOut, InspectedSources? sources = null)
    {
        var commit = snapshot.EarliestCommit;
        return new SubmittedVersion(label: $"commit {commit.ShortId}", path: copyPrefix.Change(path => $"{path}~{commit.ShortId}"), sources)
        {
            IsCommitNotCheckedOut = true,
            // AddTo attaches the snapshot's name in decisions.csv, and the rows with that name.
            Git = new(decisions.AddTo(new CloneState(commit.Id, commit.At) { Snapshot = snapshot })),
            // All commits were handed in together. At is the time of that upload, if it is known, and not the commit's date.
            AttemptsAgo = checkedOut.AttemptsAgo,
            Uploads = checkedOut.Uploads,
            At = checkedOut.At,
            // The instructor may have entered a time for the upload. InheritedBy returns that time if it also applies to this commit, and
            // otherwise null.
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
            // This placeholder stands for the commits that a shallow clone lacks, so it gets a Refusal instead of sources. IsEmpty says
            // that no work can be lost by ignoring it. Assume so if the oldest known commits contain no work.
            bool mayHaveWork = history.OldestIfShallow.Any(oldest => Open(oldest).MayHaveWork);
            return new InspectedSources { Refusal = "the clone lacks its older commits", IsEmpty = !mayHaveWork };
        }

        // A snapshot also covers the labs that this lab builds on, whereas LabFingerprint covers only this lab's files. So hundreds of
        // snapshots may have the same untouched skeleton (starter code) for this lab, which IsUnchanged reports. They contain no work on
        // this lab, so read only one of them, and reuse the result.
        string labFingerprint = commit.LabFingerprint ?? commit.Id;
        var sources = _skeletonByLabFingerprint.GetValueOrDefault(labFingerprint) ?? read(commit);
        if (sources.IsUnchanged) _skeletonByLabFingerprint[labFingerprint] = sources;
        return sources;
    }
}
