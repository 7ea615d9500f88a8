namespace Labs.Grader.Classes;

/// <summary>Works out from a student's Git history when each state of the graded files first appeared, and which other states may be worth
/// grading.</summary>
/// <remarks>
/// <para>Editing a README after the deadline must not make a solution late. So commits with identical graded files (<i>sources</i>) form
/// one <see cref="Snapshot"/>, which has the date of the earliest of them. Below, letters are commits in order of time, numbers are their
/// snapshots, and the deadline falls between C and D:</para>
/// <code>
/// A:1 --- B:2 --- C:2 --- D:3           HEAD
///                    \
///                     ---------- E:4    an unmerged branch
///
/// Query                Returns   Purpose
/// Head                 3         dates the checked-out work
/// LastOfEachPeriod     2, 4      finds commits that may beat HEAD; 2 is on time, with B's date
/// SnapshotsBefore(3)   2         steps back from a commit to the previous state
/// LaterWork            E         warns of newer work on any branch
/// HasOtherWork(E)      true      finds an upstream branch that was fetched but not pulled
/// OnlyOn(E's branch)   4         lists the work on that branch
/// </code>
/// <para>The <i>checked-out history</i> is HEAD and its ancestors, here A to D. A snapshot is in it if any of its commits is. So after a
/// squash merge, a branch's commit is outside it while that commit's snapshot is inside.</para>
/// <para>A commit without C# files in the lab's folder (<see cref="GitCommit.HasLab"/> is false) always has a snapshot of its own.</para>
/// <para>The dates decide late penalties, so check any change with <c>CloneTests</c> and <c>LaterBranchTests</c>.</para>
/// </remarks>
internal sealed class CloneHistory
{
    // The code relies on this order:
    // 1. HEAD and its ancestors, each commit before its parents.
    // 2. The commits of other branches, again each before its parents.
    // 3. GitCommit.Missing, if the history is cut off. This placeholder is the parent of the commits at the cut (IsCut). It is dated 1970,
    //    has no files, and counts as part of the checked-out history.
    // Every parent of a commit is in the list.
    private readonly List<GitCommit> _commits;
    private readonly Dictionary<string, GitCommit> _byId;
    private readonly ILookup<string, GitCommit> _byFingerprint;
    private readonly Dictionary<string, Snapshot> _snapshotByFingerprint;

    /// <summary>Groups the commits that <see cref="CommitGraph"/> has read by their sources.</summary>
    public CloneHistory(List<GitCommit> commits)
    {
        _commits = commits;
        _byId = commits.DistinctBy(commit => commit.Id).ToDictionary(commit => commit.Id);
        _byFingerprint = commits.ToLookup(commit => commit.Fingerprint);
        var latestChanges = LatestChanges();
        _snapshotByFingerprint = _byFingerprint.ToDictionary(group => group.Key, group => NewSnapshot([.. group], latestChanges));
    }

    /// <summary>The snapshot of the checked-out commit.</summary>
    public Snapshot Head => SnapshotOf(_commits[0]);

    /// <summary>The snapshots of all commits, even of those without files of the lab.</summary>
    public IEnumerable<Snapshot> AllSnapshots => _commits.Select(SnapshotOf).Distinct();

    /// <summary>The snapshots that have files of the lab: first the checked-out history from HEAD backwards, and then the other
    /// branches.</summary>
    /// <remarks>The commit just before the lab's folder appeared is included, because it may have the lab in another folder.</remarks>
    public IEnumerable<Snapshot> SnapshotsOfLab => _commits.Where(commit => commit.HasLab)
        .SelectMany(commit => ParentsOf(commit).Prepend(commit)).Select(SnapshotOf).Distinct();

    /// <summary>The snapshots at which the known history is cut off, because the clone is shallow or has too many commits to read; usually
    /// empty.</summary>
    public IEnumerable<Snapshot> OldestIfShallow => _commits.Where(commit => commit.IsCut).Select(SnapshotOf);

    private IEnumerable<GitCommit> CommitsOfOtherBranches => _commits.Where(commit => !commit.IsInHeadHistory);

    // A tip is a commit that is nobody's parent.
    private IEnumerable<Snapshot> UnmergedTips => _commits.ExceptBy(_commits.SelectMany(commit => commit.Parents), commit => commit.Id)
        .Select(SnapshotOf).Where(snapshot => !snapshot.IsInHeadHistory);

    /// <summary>Finds the snapshot of a commit by a prefix of the commit's id; null unless exactly one commit matches.</summary>
    public Snapshot? Find(string id)
    {
        var found = _commits.FindAll(commit => commit.Id.StartsWith(id, StringComparison.OrdinalIgnoreCase));
        return found is [var only] ? SnapshotOf(only) : null;
    }

    /// <summary>Lists the snapshots that directly precede the given snapshot in the checked-out history.</summary>
    public IEnumerable<Snapshot> SnapshotsBefore(Snapshot later) => _byFingerprint[later.Fingerprint]
        .Where(commit => commit.IsInHeadHistory && commit.HasLab).SelectMany(ParentsOf).Select(SnapshotOf).Except([later]);

    /// <summary>Lists the snapshots after which the late penalty changes, and the snapshot at the tip of each unmerged branch.</summary>
    /// <remarks>A period is a span with the same late penalty, such as one late day, or all time before the deadline. A commit ends its
    /// period if one of its children is in another period. So the HEAD commit ends none, and the caller must consider it separately. Merges
    /// and rebases can give a period several ends.</remarks>
    /// <param name="periodOf">Returns the period that a time falls into.</param>
    /// <param name="timeOf">Returns the submission time that counts for a snapshot, which the instructor may have overridden.</param>
    public IEnumerable<Snapshot> LastOfEachPeriod<TPeriod>(Func<DateTimeOffset, TPeriod> periodOf, Func<Snapshot, DateTimeOffset> timeOf)
    {
        var periodsById = _byId.Values.ToDictionary(commit => commit.Id, PeriodsOf);
        var periodEnds =
            // Branching off after the deadline doesn't end a period of the checked-out history.
            from child in _commits
            from parent in ParentsOf(child)
            let isNoFork = child.IsInHeadHistory == parent.IsInHeadHistory
            where isNoFork && !periodsById[child.Id].Equals(periodsById[parent.Id])
            select parent;
        return periodEnds.Select(SnapshotOf).Union(UnmergedTips);

        // A rebase or a squash makes a commit's date later than the work in it. So a period ends wherever any of the three times crosses
        // into another period: the committer date, the author date, or the time that counts.
        (TPeriod Committed, TPeriod Written, TPeriod Counted) PeriodsOf(GitCommit commit) =>
            (periodOf(commit.At), periodOf(commit.WrittenAt), periodOf(timeOf(SnapshotOf(commit))));
    }

    /// <summary>Lists the commits on unmerged branches that change the lab and are not older than the checked-out sources, each before its
    /// parents.</summary>
    public IEnumerable<GitCommit> LaterWork()
    {
        // A squash-merged branch still looks unmerged to Git, so skip the commit whose sources were merged, and all its ancestors. A commit
        // comes before its parents, so one pass finds them all.
        HashSet<string> squashed = [];
        foreach (var commit in CommitsOfOtherBranches)
        {
            bool isWork = ChangesLab(commit);
            if (squashed.Contains(commit.Id) || (isWork && IsSquashMerged(commit)))
                squashed.UnionWith(commit.Parents);
            else if (isWork && !IsAbandoned(commit))
                yield return commit;
        }
    }

    /// <summary>Whether a commit is outside the checked-out history, and has sources of the lab that differ from HEAD's.</summary>
    public bool HasOtherWork(string id) =>
        _byId.GetValueOrDefault(id) is { IsInHeadHistory: false, HasLab: true } commit && SnapshotOf(commit) != Head;

    /// <summary>Lists the snapshots that merging a branch would bring in, from its tip backwards and possibly with repeats.</summary>
    /// <remarks>Unlike <see cref="LaterWork"/>, this ignores dates.</remarks>
    public IEnumerable<Snapshot> OnlyOn(Branch branch)
    {
        HashSet<string> reached = [branch.Tip];
        foreach (var commit in CommitsOfOtherBranches)
        {
            if (!reached.Contains(commit.Id)) continue;
            reached.UnionWith(commit.Parents);
            if (HasOtherWork(commit.Id)) yield return SnapshotOf(commit);
        }
    }

    public Snapshot SnapshotOf(GitCommit commit) => _snapshotByFingerprint[commit.Fingerprint];

    // A snapshot is dated by its earliest commit, but Git's dates can be wrong. Returns another plausible time for the snapshot, or null if
    // there is no reason for doubt. 'latestChange' is the date of the latest change to the lab in that commit or its ancestors.
    private static OtherTime? AlternativeTimeOf(GitCommit earliest, DateTimeOffset latestChange)
    {
        // The sources may already have been in the missing commits, so they could be of any age.
        if (earliest.IsCut)
        {
            return new OtherTime(
                DateTimeOffset.UnixEpoch, "the clone is shallow, so its sources may be older; run 'git fetch --unshallow' in it");
        }

        // A commit can't really be older than its ancestors.
        if (latestChange > earliest.At)
            return new OtherTime(latestChange, $"that commit builds on one of {Moment.Format(latestChange)}");

        var written = earliest.WrittenAt;
        if (written < earliest.At)
            return new OtherTime(written, $"that commit was first made {Moment.Format(written)}, and then amended or rebased");

        return null;
    }

    private IEnumerable<GitCommit> ParentsOf(GitCommit commit) => commit.Parents.Select(id => _byId[id]);

    private bool IntroducesSources(GitCommit commit) => ParentsOf(commit).All(parent => parent.Fingerprint != commit.Fingerprint);

    private bool ChangesLab(GitCommit commit) => commit.HasLab && IntroducesSources(commit);

    // Whether a branch's commit seems to have been squash-merged: HEAD has its sources, or a later commit of the checked-out history does.
    // The second case matters after a revert:
    // 1. Monday: main has the sources X.
    // 2. Tuesday: a branch changes them to Y.
    // 3. Wednesday: the student squashes Y into main, and then reverts to X.
    // HEAD's snapshot is now from Monday again, so IsAbandoned would not filter out Tuesday's commit.
    private bool IsSquashMerged(GitCommit branchCommit) =>
        SnapshotOf(branchCommit) == Head
        || _byFingerprint[branchCommit.Fingerprint].Any(commit => commit.IsInHeadHistory && commit.At > branchCommit.At);

    // A branch's commit that is older than the checked-out sources was usually abandoned.
    private bool IsAbandoned(GitCommit branchCommit) => Head.EarliestCommit.HasLab && branchCommit.At < Head.EarliestCommit.At;

    private Snapshot NewSnapshot(List<GitCommit> withSameSources, Dictionary<string, DateTimeOffset> latestChanges)
    {
        // Some commit always introduces the sources, unless the history is damaged and has a cycle.
        var earliest = withSameSources.Where(IntroducesSources).MinBy(commit => commit.At) ?? withSameSources[^1];
        bool isInHeadHistory = withSameSources.Exists(commit => commit.IsInHeadHistory);
        return new Snapshot(
            earliest, AlternativeTimeOf(earliest, latestChanges[earliest.Id]), Branch: isInHeadHistory ? null : earliest.Branch);
    }

    // Maps each commit's id to the latest date on which that commit or one of its ancestors changed the lab.
    private Dictionary<string, DateTimeOffset> LatestChanges()
    {
        Dictionary<string, DateTimeOffset> latest = [];

        // Parents must be visited before their children. Reversing gives that order within the checked-out history, and within the other
        // branches. The stable sort then puts the checked-out history first, because the other branches build on it.
        var parentsFirst = Enumerable.Reverse(_commits).OrderBy(commit => !commit.IsInHeadHistory);
        foreach (var commit in parentsFirst)
        {
            var changedAt = ChangesLab(commit) ? commit.At : DateTimeOffset.MinValue;
            latest[commit.Id] = commit.Parents.Select(id => latest.GetValueOrDefault(id)).Append(changedAt).Max();
        }

        return latest;
    }
}
