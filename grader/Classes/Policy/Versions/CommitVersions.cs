namespace Labs.Grader.Classes;

/// <summary>The commits of one clone, as versions of a submission. It grades nothing.</summary>
/// <remarks>A <see cref="Snapshot"/> stands for all commits with the same sources, and each snapshot is one version.</remarks>
/// <param name="head">The clone's checked-out commit. The clone may be a teammate's, because a team has one score.</param>
/// <param name="checkedOut">The submission's version with the same sources as the clone.</param>
internal sealed class CommitVersions(
    CloneState head, CloneCommits commits, WorkVersion checkedOut, Func<SubmittedVersion, Lateness> latenessOf, VersionResults results)
{
    // A team that squashes its pull requests leaves many old branches behind.
    private const int UnmergedMax = 3;

    private readonly Dictionary<Snapshot, WorkVersion> _versions = [];

    /// <summary>The checked-out commit.</summary>
    public CloneState Head => head;

    /// <summary>The version with the checked-out sources.</summary>
    public WorkVersion CheckedOut => checkedOut;

    /// <summary>All commits, the latest first.</summary>
    public IEnumerable<WorkVersion> All => VersionsOf(History.SnapshotsOfLab);

    /// <summary>The later work on other branches; none for most clones.</summary>
    public IEnumerable<WorkVersion> LaterOnBranches => VersionsOf(History.LaterWork().Select(History.SnapshotOf));

    /// <summary>The work that only the upstream branch has, the latest first; none for most clones.</summary>
    public IEnumerable<WorkVersion> Unpulled => head.Unpulled is { } upstream ? VersionsOf(History.OnlyOn(upstream).Distinct()) : [];

    private CloneHistory History => commits.History;

    // If the time comes from the roster, the download or an override for the whole clone, no other commit counts unless it is chosen.
    private bool CommitsCompete => checkedOut.Lateness.Times.IsTimedOnlyByCommit;

    /// <summary>Lists the versions for which the instructor has written 'counts', each with that decision.</summary>
    public IEnumerable<ChosenVersion> Chosen()
    {
        foreach (var snapshot in commits.Decisions.DecidedSnapshots)
        {
            // A decision about uncommitted sources has no snapshot. It lapses once the clone has no such sources.
            if (snapshot is null && head.Snapshot is not null) continue;
            foreach (var decision in commits.Decisions.About(snapshot).Where(decision => decision.IsChoice))
                yield return new ChosenVersion(snapshot is null ? checkedOut : VersionOf(snapshot), decision);
        }
    }

    /// <summary>Lists the commits that compete with the checked-out one: the last of each penalty period.</summary>
    /// <remarks>Of unmerged branches, only a few commits take part, and only if they are less late than the checked-out one.</remarks>
    public IEnumerable<WorkVersion> Competing()
    {
        if (!CommitsCompete)
            return [];

        var ends = History.LastOfEachPeriod(checkedOut.Lateness.PeriodOf, snapshot => VersionOf(snapshot).Lateness.At ?? snapshot.First.At);
        var others = VersionsOf(ends).Except([checkedOut]).ToList();
        var merged = others.Where(commit => commit.Branch is null);
        var unmerged = others.Where(commit => commit.Branch is not null && commit.Lateness.Days < checkedOut.Lateness.Days)
            .OrderBy(commit => commit.Lateness.Days)
            .ThenByDescending(commit => commit.Lateness.At);
        return merged.Concat(unmerged.Take(UnmergedMax));
    }

    /// <summary>Lists the last commit of each penalty period, by the commits' own dates, whatever the instructor has overridden.</summary>
    public List<WorkVersion> PeriodEndsByDate() =>
        [.. VersionsOf(History.LastOfEachPeriod(checkedOut.Lateness.PeriodOf, snapshot => snapshot.First.At))];

    /// <summary>Lists the commits that the checked-out one has replaced.</summary>
    public IEnumerable<WorkVersion> ParentsOfHead() => CommitsCompete ? VersionsOf(History.Before(History.Head)) : [];

    /// <summary>Picks those of some commits that are in the checked-out commit's history, and sorts them, the earliest first.</summary>
    public List<WorkVersion> AncestorsAmong(IEnumerable<WorkVersion> some) =>
        [.. some.Where(commit => commit != checkedOut && commit.Branch is null).OrderBy(commit => commit.CommittedAt)];

    private IEnumerable<WorkVersion> VersionsOf(IEnumerable<Snapshot> snapshots) => snapshots.Select(VersionOf);

    // Versions are compared by reference, so each snapshot must always give the same object.
    private WorkVersion VersionOf(Snapshot snapshot)
    {
        if (snapshot == head.Snapshot) return checkedOut;
        if (_versions.GetValueOrDefault(snapshot) is { } known) return known;

        var latest = checkedOut.Open();
        var unopened = commits.VersionOf(snapshot, latest);
        var version = new WorkVersion(latenessOf(unopened), () => commits.VersionOf(snapshot, latest, commits.Open(snapshot)), results)
        {
            Git = unopened.Git?.Value,
            Parents = () => VersionsOf(History.Before(snapshot)),
        };
        _versions[snapshot] = version;
        return version;
    }
}

/// <summary>A commit or a replaced upload, and the instructor's decision that it counts.</summary>
internal sealed record ChosenVersion(WorkVersion Version, Decision Decision);
