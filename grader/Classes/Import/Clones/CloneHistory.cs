namespace Labs.Grader.Classes;

/// <summary>The different sources that a clone has had, their times, and how they follow each other.</summary>
/// <remarks>The repository has all labs, so the latest commit may be work on the next one. A late change may have been undone. And another
/// branch may have later work, or the same sources before they were merged as a single commit.</remarks>
internal sealed class CloneHistory
{
    private readonly List<GitCommit> _commits;
    private readonly Dictionary<string, GitCommit> _byId;
    private readonly ILookup<string, GitCommit> _bySources;
    private readonly Dictionary<string, Snapshot> _snapshots;

    /// <summary>Groups the commits that <see cref="CommitGraph"/> has read by their sources.</summary>
    public CloneHistory(List<GitCommit> commits)
    {
        _commits = commits;
        _byId = commits.DistinctBy(commit => commit.Id).ToDictionary(commit => commit.Id);
        _bySources = commits.ToLookup(commit => commit.Sources);
        var latestChanges = LatestChanges();
        _snapshots = _bySources.ToDictionary(same => same.Key, same => NewSnapshot([.. same], latestChanges));
    }

    /// <summary>The sources of the checked-out commit.</summary>
    public Snapshot Head => SnapshotOf(_commits[0]);

    /// <summary>The sources of all commits, even of those that lack the lab.</summary>
    public IEnumerable<Snapshot> Snapshots => _commits.Select(SnapshotOf).Distinct();

    /// <summary>All sources that the lab has had, the latest first.</summary>
    /// <remarks>The commit before the lab's folder appeared is among them, because the lab may have been moved.</remarks>
    public IEnumerable<Snapshot> All => _commits.Where(commit => commit.LabSources is not null)
        .SelectMany(commit => ParentsOf(commit).Prepend(commit)).Select(SnapshotOf).Distinct();

    /// <summary>The oldest sources of a shallow clone.</summary>
    public IEnumerable<Snapshot> Oldest => _commits.Where(commit => commit.IsCut).Select(SnapshotOf);

    /// <summary>Finds the sources of a commit by the start of its id; null unless exactly one commit fits.</summary>
    public Snapshot? Find(string id)
    {
        var found = _commits.FindAll(commit => commit.Id.StartsWith(id, StringComparison.OrdinalIgnoreCase));
        return found is [var only] ? SnapshotOf(only) : null;
    }

    /// <summary>Lists the sources that others have directly replaced in the checked-out history.</summary>
    public IEnumerable<Snapshot> Before(Snapshot later) => _bySources[later.First.Sources]
        .Where(commit => commit is { Branch: null, LabSources: not null }).SelectMany(ParentsOf).Select(SnapshotOf).Except([later]);

    /// <summary>Lists the sources with which each line of work ended a day.</summary>
    /// <typeparam name="TDay">What tells days apart.</typeparam>
    /// <param name="dayOf">Returns the day of a time.</param>
    /// <param name="timeOf">Returns the time that counts for some sources, which the instructor may have corrected.</param>
    public IEnumerable<Snapshot> LastOfEach<TDay>(Func<DateTimeOffset, TDay> dayOf, Func<Snapshot, DateTimeOffset> timeOf)
    {
        // A rebase or a squash gives a commit a later date than its work has, so each of its dates can end a day.
        var days = _byId.Values.ToDictionary(
            commit => commit.Id, commit => (dayOf(commit.At), dayOf(commit.WrittenAt), dayOf(timeOf(SnapshotOf(commit)))));
        var continuedLater =
            from child in _commits
            from parent in ParentsOf(child)
            where (child.Branch is null) == (parent.Branch is null) && !days[child.Id].Equals(days[parent.Id])
            select parent;
        var neverContinued = _commits.ExceptBy(_commits.SelectMany(commit => commit.Parents), commit => commit.Id);
        var unmerged = neverContinued.Select(SnapshotOf).Where(snapshot => snapshot.Branch is not null);
        return continuedLater.Select(SnapshotOf).Union(unmerged);
    }

    /// <summary>Lists the commits of other branches that are later work on the lab, the latest first.</summary>
    public IEnumerable<GitCommit> LaterWork()
    {
        // A commit comes before its parents, so one pass finds all commits that a squash includes.
        HashSet<string> included = [];
        foreach (var commit in _commits.Where(commit => commit.Branch is not null))
        {
            bool isWork = commit.LabSources is not null && IsChange(commit);
            if (included.Contains(commit.Id) || (isWork && IsTakenOver(commit)))
                included.UnionWith(commit.Parents);
            else if (isWork && !IsAbandoned(commit))
                yield return commit;
        }
    }

    /// <summary>Whether a commit is missing from the checked-out history, and has other sources of the lab.</summary>
    public bool HasOtherWork(string id) =>
        _byId.GetValueOrDefault(id) is { Branch: not null, LabSources: not null } commit && SnapshotOf(commit) != Head;

    /// <summary>Lists the sources that a merge of a branch would bring, the latest first.</summary>
    public IEnumerable<Snapshot> OnlyOn(Branch branch)
    {
        HashSet<string> reached = [branch.Tip];
        foreach (var commit in _commits.Where(commit => commit.Branch is not null))
        {
            if (!reached.Contains(commit.Id)) continue;
            reached.UnionWith(commit.Parents);
            if (HasOtherWork(commit.Id)) yield return SnapshotOf(commit);
        }
    }

    /// <summary>Returns the sources of a commit.</summary>
    public Snapshot SnapshotOf(GitCommit commit) => _snapshots[commit.Sources];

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

    private bool IsChange(GitCommit commit) => ParentsOf(commit).All(parent => parent.Sources != commit.Sources);

    // A squash leaves its branch behind. If the squash is undone, that branch only looks newer than the restored sources.
    private bool IsTakenOver(GitCommit ofBranch) =>
        SnapshotOf(ofBranch) == Head || _bySources[ofBranch.Sources].Any(commit => commit.Branch is null && commit.At > ofBranch.At);

    // An older branch is usually one that was abandoned.
    private bool IsAbandoned(GitCommit ofBranch) => Head.First.LabSources is not null && ofBranch.At < Head.First.At;

    private Snapshot NewSnapshot(List<GitCommit> same, Dictionary<string, DateTimeOffset> latestChanges)
    {
        var first = same.Where(IsChange).MinBy(commit => commit.At) ?? same[^1];
        bool isMerged = same.Exists(commit => commit.Branch is null);
        return new Snapshot(first, DoubtAbout(first, latestChanges[first.Id]), isMerged ? null : first.Branch);
    }

    // For each commit, the date of the latest change of the lab that it includes. Parents are visited first.
    private Dictionary<string, DateTimeOffset> LatestChanges()
    {
        Dictionary<string, DateTimeOffset> latest = [];
        foreach (var commit in Enumerable.Reverse(_commits).OrderBy(commit => commit.Branch is not null))
        {
            var own = commit.LabSources is not null && IsChange(commit) ? commit.At : DateTimeOffset.MinValue;
            latest[commit.Id] = commit.Parents.Select(id => latest.GetValueOrDefault(id)).Append(own).Max();
        }

        return latest;
    }
}

/// <summary>The graded sources that one or more commits of a clone have.</summary>
/// <param name="First">The earliest of these commits, on any branch. Its date is the time of the sources.</param>
/// <param name="Doubt">Another time that the sources may have; null if the history leaves no doubt.</param>
/// <param name="Branch">The other branch that has them; null if the checked-out history has them.</param>
internal sealed record Snapshot(GitCommit First, OtherTime? Doubt, string? Branch);

/// <summary>A time that some sources may have instead of their commit's.</summary>
/// <param name="At">The time.</param>
/// <param name="Reason">What speaks for it, as a clause.</param>
internal sealed record OtherTime(DateTimeOffset At, string Reason);
