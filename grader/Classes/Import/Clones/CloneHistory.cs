namespace Labs.Grader.Classes;

/// <summary>Reduces the commits of a student's Git clone to the distinct states of the graded files, so that the grader can date the work
/// and find other versions that may count.</summary>
/// <remarks>
/// <para>Commits with the same graded files (the <i>sources</i>) have the same fingerprint, and form one <see cref="Snapshot"/>, which has
/// the date of the earliest of them. For example, Ana commits her solution on Monday, and starts the next lab on Tuesday. On Wednesday she
/// changes the solution, and on Thursday she undoes that. These four commits are two snapshots, and the checked-out one is from
/// Monday.</para>
/// <para>The <i>checked-out history</i> is HEAD and its ancestors. Other branches are included, too. They may have later work, or an
/// earlier date for sources that were then squash-merged.</para>
/// <para>A commit <i>has the lab</i> (<see cref="GitCommit.HasLab"/>) if it has C# files in the lab's folder. A commit without the lab has
/// a unique fingerprint, and so a snapshot of its own. <see cref="GitCommit.At"/> is the committer date, and
/// <see cref="GitCommit.WrittenAt"/> is the author date, which survives an amend or a rebase.</para>
/// </remarks>
internal sealed class CloneHistory
{
    // The code relies on this order:
    // 1. HEAD and its ancestors, each commit before its parents.
    // 2. The commits of other branches, again each before its parents.
    // 3. GitCommit.Missing, if the history is cut off. This placeholder is the parent of the commits at the cut (IsCut).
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

    /// <summary>Lists the last snapshot of each period, and the snapshot at the tip of each unmerged branch.</summary>
    /// <remarks>The search for the best commit starts from these snapshots. A period is a span with the same late penalty, such as one late
    /// day, or all time before the deadline. A commit is the last of its period if one of its children is in another period. So of two
    /// commits before the deadline and one after it, the second is listed. A child on an unmerged branch doesn't end the period of a parent
    /// in the checked-out history.</remarks>
    /// <param name="periodOf">Returns the period that a time falls into.</param>
    /// <param name="timeOf">Returns the submission time that counts for a snapshot, which the instructor may have overridden.</param>
    public IEnumerable<Snapshot> LastOfEachPeriod<TPeriod>(Func<DateTimeOffset, TPeriod> periodOf, Func<Snapshot, DateTimeOffset> timeOf)
    {
        var periodsById = _byId.Values.ToDictionary(commit => commit.Id, PeriodsOf);
        var periodEnds =
            from child in _commits
            from parent in ParentsOf(child)
            let areBothMergedOrUnmerged = child.IsInHeadHistory == parent.IsInHeadHistory
            where areBothMergedOrUnmerged && !periodsById[child.Id].Equals(periodsById[parent.Id])
            select parent;
        return periodEnds.Select(SnapshotOf).Union(UnmergedTips);

        // A rebase or a squash makes a commit's date later than the work in it. So a period ends wherever any of the three times crosses
        // into another period: the committer date, the author date, or the time that counts.
        (TPeriod Committed, TPeriod Written, TPeriod Counted) PeriodsOf(GitCommit commit) =>
            (periodOf(commit.At), periodOf(commit.WrittenAt), periodOf(timeOf(SnapshotOf(commit))));
    }

    /// <summary>Lists the commits on unmerged branches that change the lab and are not older than the checked-out sources, the latest
    /// first.</summary>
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

    /// <summary>Lists the snapshots that merging a branch would bring in, the latest first. A snapshot may occur more than once.</summary>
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
    private static OtherTime? DoubtAbout(GitCommit earliest, DateTimeOffset latestChange)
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
    // The second case matters after a revert. Suppose HEAD has sources from Monday, a branch changes them on Tuesday, and the student
    // squashes the branch on Wednesday and then reverts that. HEAD's snapshot is from Monday again, so the branch would wrongly look like
    // later work.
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
        return new Snapshot(earliest, DoubtAbout(earliest, latestChanges[earliest.Id]), Branch: isInHeadHistory ? null : earliest.Branch);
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
