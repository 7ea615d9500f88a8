namespace Labs.Grader.Classes;

/// <summary>The different sources that a clone has had, their times, and how they follow each other.</summary>
/// <remarks>
/// <para>Commits with the same graded files form one <see cref="Snapshot"/>, which has the date of the earliest. For example, Ana commits
/// her solution on Monday, and starts the next lab on Tuesday. On Wednesday she changes the solution, and on Thursday she undoes that.
/// These four commits are two snapshots, and the checked-out one is from Monday.</para>
/// <para>Other branches are read, too. They may have later work, or the same sources before a squash merged them as one commit.</para>
/// </remarks>
internal sealed class CloneHistory
{
    // The checked-out commit is first, then its history, and then the other branches. In each part, a commit comes before its parents.
    // Only GitCommit.Missing, which counts as part of the checked-out history, comes last.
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

    /// <summary>The sources of the checked-out commit.</summary>
    public Snapshot Head => SnapshotOf(_commits[0]);

    /// <summary>The sources of all commits, even of those that lack the lab.</summary>
    public IEnumerable<Snapshot> AllSnapshots => _commits.Select(SnapshotOf).Distinct();

    /// <summary>All sources that the lab has had, the latest first.</summary>
    /// <remarks>The commit before the lab's folder appeared is among them, because the lab may have been moved.</remarks>
    public IEnumerable<Snapshot> SnapshotsOfLab => _commits.Where(commit => commit.HasLab)
        .SelectMany(commit => ParentsOf(commit).Prepend(commit)).Select(SnapshotOf).Distinct();

    /// <summary>The sources of the oldest commits that were read, if the clone is shallow or its history is too long to read; otherwise
    /// none.</summary>
    public IEnumerable<Snapshot> OldestIfShallow => _commits.Where(commit => commit.IsCut).Select(SnapshotOf);

    private IEnumerable<GitCommit> CommitsOfOtherBranches => _commits.Where(commit => !commit.IsInHeadHistory);

    // A tip is a commit that is nobody's parent.
    private IEnumerable<Snapshot> UnmergedTips => _commits.ExceptBy(_commits.SelectMany(commit => commit.Parents), commit => commit.Id)
        .Select(SnapshotOf).Where(snapshot => !snapshot.IsInHeadHistory);

    /// <summary>Finds the sources of a commit by the start of its id; null unless exactly one commit fits.</summary>
    public Snapshot? Find(string id)
    {
        var found = _commits.FindAll(commit => commit.Id.StartsWith(id, StringComparison.OrdinalIgnoreCase));
        return found is [var only] ? SnapshotOf(only) : null;
    }

    /// <summary>Lists the sources that a snapshot has directly replaced in the checked-out history.</summary>
    public IEnumerable<Snapshot> Before(Snapshot later) => _byFingerprint[later.Fingerprint]
        .Where(commit => commit.IsInHeadHistory && commit.HasLab).SelectMany(ParentsOf).Select(SnapshotOf).Except([later]);

    /// <summary>Lists the last sources of each period, such as a late day, and the latest sources of each unmerged branch.</summary>
    /// <remarks>A commit is the last of its period if one of its children is in another period. So of two commits before the deadline and
    /// one after it, the second is listed. The checked-out history and the other branches are examined separately.</remarks>
    /// <param name="periodOf">Returns the period of a time.</param>
    /// <param name="timeOf">Returns the time that counts for some sources, which the instructor may have overridden.</param>
    public IEnumerable<Snapshot> LastOfEachPeriod<TPeriod>(Func<DateTimeOffset, TPeriod> periodOf, Func<Snapshot, DateTimeOffset> timeOf)
    {
        var periodsById = _byId.Values.ToDictionary(commit => commit.Id, PeriodsOf);
        var periodEnds =
            from child in _commits
            from parent in ParentsOf(child)
            let isSameLine = child.IsInHeadHistory == parent.IsInHeadHistory
            where isSameLine && !periodsById[child.Id].Equals(periodsById[parent.Id])
            select parent;
        return periodEnds.Select(SnapshotOf).Union(UnmergedTips);

        // A rebase or a squash gives a commit a later date than its work has, so a difference in any of its times ends a period.
        (TPeriod Committed, TPeriod Written, TPeriod Counted) PeriodsOf(GitCommit commit) =>
            (periodOf(commit.At), periodOf(commit.WrittenAt), periodOf(timeOf(SnapshotOf(commit))));
    }

    /// <summary>Lists the commits of other branches that are later work on the lab, the latest first.</summary>
    public IEnumerable<GitCommit> LaterWork()
    {
        // A commit comes before its parents, so one pass finds all commits that a squash includes.
        HashSet<string> squashed = [];
        foreach (var commit in CommitsOfOtherBranches)
        {
            bool isWork = ChangesLab(commit);
            if (squashed.Contains(commit.Id) || (isWork && IsTakenOver(commit)))
                squashed.UnionWith(commit.Parents);
            else if (isWork && !IsAbandoned(commit))
                yield return commit;
        }
    }

    /// <summary>Whether a commit is missing from the checked-out history, and has other sources of the lab.</summary>
    public bool HasOtherWork(string id) =>
        _byId.GetValueOrDefault(id) is { IsInHeadHistory: false, HasLab: true } commit && SnapshotOf(commit) != Head;

    /// <summary>Lists the sources that a merge of a branch would bring, the latest first.</summary>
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

    /// <summary>Returns the sources of a commit.</summary>
    public Snapshot SnapshotOf(GitCommit commit) => _snapshotByFingerprint[commit.Fingerprint];

    private static OtherTime? DoubtAbout(GitCommit first, DateTimeOffset latestChange)
    {
        if (first.IsCut)
        {
            return new OtherTime(
                DateTimeOffset.UnixEpoch, "the clone is shallow, so its sources may be older; run 'git fetch --unshallow' in it");
        }

        // A commit can't be older than one that it builds on.
        if (latestChange > first.At)
            return new OtherTime(latestChange, $"that commit builds on one of {Moment.Write(latestChange)}");

        var written = first.WrittenAt;
        if (written < first.At)
            return new OtherTime(written, $"that commit was first made {Moment.Write(written)}, and then amended or rebased");

        return null;
    }

    private IEnumerable<GitCommit> ParentsOf(GitCommit commit) => commit.Parents.Select(id => _byId[id]);

    private bool IntroducesSources(GitCommit commit) => ParentsOf(commit).All(parent => parent.Fingerprint != commit.Fingerprint);

    private bool ChangesLab(GitCommit commit) => commit.HasLab && IntroducesSources(commit);

    // Whether the checked-out history contains a branch's sources, as after a squash merge. This holds even if the student has reverted the
    // squash since. The restored sources then have their old date, so the branch would wrongly look like later work.
    private bool IsTakenOver(GitCommit ofBranch) =>
        SnapshotOf(ofBranch) == Head
        || _byFingerprint[ofBranch.Fingerprint].Any(commit => commit.IsInHeadHistory && commit.At > ofBranch.At);

    // An older branch is usually one that was abandoned.
    private bool IsAbandoned(GitCommit ofBranch) => Head.First.HasLab && ofBranch.At < Head.First.At;

    private Snapshot NewSnapshot(List<GitCommit> withSameSources, Dictionary<string, DateTimeOffset> latestChanges)
    {
        // Some commit always introduces the sources, unless the history is damaged and has a cycle.
        var first = withSameSources.Where(IntroducesSources).MinBy(commit => commit.At) ?? withSameSources[^1];
        bool isInHeadHistory = withSameSources.Exists(commit => commit.IsInHeadHistory);
        return new Snapshot(first, DoubtAbout(first, latestChanges[first.Id]), Branch: isInHeadHistory ? null : first.Branch);
    }

    // For each commit, the date of the latest change of the lab that it includes.
    private Dictionary<string, DateTimeOffset> LatestChanges()
    {
        Dictionary<string, DateTimeOffset> latest = [];

        // Other branches build on the checked-out history, so it comes first. The sort is stable, and keeps parents before children.
        var parentsFirst = Enumerable.Reverse(_commits).OrderBy(commit => !commit.IsInHeadHistory);
        foreach (var commit in parentsFirst)
        {
            var changedAt = ChangesLab(commit) ? commit.At : DateTimeOffset.MinValue;
            latest[commit.Id] = commit.Parents.Select(id => latest.GetValueOrDefault(id)).Append(changedAt).Max();
        }

        return latest;
    }
}
