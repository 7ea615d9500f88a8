namespace Labs.Grader.Classes;

/// <summary>Presents the commits of one Git clone as versions of a submission, so that an earlier commit can count instead of the
/// checked-out one.</summary>
/// <remarks>
/// <para>Students go on committing after the deadline, which must not make their punctual work late. Grading every commit would take too
/// long, so only the last commit of each <i>penalty period</i> competes for the score. A period is a span with a constant late penalty,
/// usually a day, and all time before the deadline is one period. This class only lists commits, and grades nothing.</para>
/// <para>Commits with the same graded sources form one <see cref="Snapshot"/>, and each snapshot is one version. So "commit" below means a
/// snapshot. A version's <see cref="WorkVersion.Branch"/> is null unless only an unmerged branch has it.</para>
/// </remarks>
/// <param name="head">What the clone has checked out. The clone may be a teammate's, because a team has one score.</param>
/// <param name="commits">The clone's history, the instructor's decisions about its commits, and access to their files.</param>
/// <param name="checkedOut">The submission's existing version for the checked-out sources.</param>
/// <param name="latenessOf">Works out a version's submission time and late penalty.</param>
internal sealed class CommitVersions(
    CloneState head, CloneCommits commits, WorkVersion checkedOut, Func<SubmittedVersion, Lateness> latenessOf, VersionResults results)
{
    // The most commits of unmerged branches that compete. A team that squashes its pull requests leaves many old branches behind.
    private const int UnmergedMax = 3;

    private readonly Dictionary<Snapshot, WorkVersion> _versions = [];

    /// <summary>The checked-out commit.</summary>
    public CloneState Head => head;

    /// <summary>The version with the checked-out sources.</summary>
    public WorkVersion CheckedOut => checkedOut;

    /// <summary>All commits of the lab: first the checked-out history, from the latest commit backwards, and then the other
    /// branches.</summary>
    public IEnumerable<WorkVersion> All => VersionsOf(History.SnapshotsOfLab);

    /// <summary>The commits of unmerged branches that change the lab and are not older than the checked-out sources, the latest
    /// first.</summary>
    public IEnumerable<WorkVersion> LaterOnBranches => VersionsOf(History.LaterWork().Select(History.SnapshotOf));

    /// <summary>The commits that were fetched from upstream but not pulled, the latest first; empty for most clones.</summary>
    public IEnumerable<WorkVersion> Unpulled => head.Unpulled is { } upstream ? VersionsOf(History.OnlyOn(upstream).Distinct()) : [];

    private CloneHistory History => commits.History;

    // Commits compete only if each is timed by its own date. Otherwise, as with a time from the roster, the download or the instructor's
    // override for the whole clone, another commit counts only if the instructor chooses it.
    private bool CommitsCompete => checkedOut.Lateness.Times.IsTimedOnlyByCommit;

    /// <summary>Lists the versions that the instructor has chosen by writing 'counts' in <c>decisions.csv</c>.</summary>
    public IEnumerable<ChosenVersion> Chosen()
    {
        foreach (var snapshot in commits.Decisions.DecidedSnapshots)
        {
            // A null snapshot stands for uncommitted sources. A decision about them lapses once the clone has no uncommitted sources.
            if (snapshot is null && head.Snapshot is not null) continue;
            foreach (var decision in commits.Decisions.About(snapshot).Where(decision => decision.IsChoice))
                yield return new ChosenVersion(snapshot is null ? checkedOut : VersionOf(snapshot), decision);
        }
    }

    /// <summary>Lists the commits that compete with the checked-out commit: the last commit of each penalty period.</summary>
    /// <remarks>Only a few commits of unmerged branches are included, and only if they are less late than the checked-out commit.</remarks>
    public IEnumerable<WorkVersion> Competing()
    {
        if (!CommitsCompete)
            return [];

        // The result also has the tip of each unmerged branch. Lateness.At is the time that counts, which the instructor may have
        // overridden. EarliestCommit.At is the date on which Git first had these sources.
        var periodEnds = History.LastOfEachPeriod(
            checkedOut.Lateness.PeriodOf, snapshot => VersionOf(snapshot).Lateness.At ?? snapshot.EarliestCommit.At);
        var others = VersionsOf(periodEnds).Except([checkedOut]).ToList();
        var merged = others.Where(commit => commit.Branch is null);
        var unmerged = others.Where(commit => commit.Branch is not null && commit.Lateness.Days < checkedOut.Lateness.Days)
            .OrderBy(commit => commit.Lateness.Days)
            .ThenByDescending(commit => commit.Lateness.At);
        return merged.Concat(unmerged.Take(UnmergedMax));
    }

    /// <summary>Lists the last commit of each penalty period, going by Git's dates and ignoring the instructor's time overrides.</summary>
    /// <remarks>Unlike <see cref="Competing"/>, it includes all branches, and works even if the commits don't compete.</remarks>
    public List<WorkVersion> PeriodEndsByDate() =>
        [.. VersionsOf(History.LastOfEachPeriod(checkedOut.Lateness.PeriodOf, snapshot => snapshot.EarliestCommit.At))];

    /// <summary>Lists the versions that directly precede the checked-out commit; empty if the commits don't compete.</summary>
    public IEnumerable<WorkVersion> ParentsOfHead() => CommitsCompete ? VersionsOf(History.SnapshotsBefore(History.Head)) : [];

    /// <summary>Filters the given commits down to the ancestors of the checked-out commit, and sorts them, the earliest first.</summary>
    public List<WorkVersion> AncestorsAmong(IEnumerable<WorkVersion> some) =>
        [.. some.Where(commit => commit != checkedOut && commit.Branch is null).OrderBy(commit => commit.CommittedAt)];

    private IEnumerable<WorkVersion> VersionsOf(IEnumerable<Snapshot> snapshots) => snapshots.Select(VersionOf);

    // Versions are compared by reference, so each snapshot must always give the same object.
    private WorkVersion VersionOf(Snapshot snapshot)
    {
        if (snapshot == head.Snapshot) return checkedOut;
        if (_versions.GetValueOrDefault(snapshot) is { } known) return known;

        var checkedOutSources = checkedOut.LoadSources();
        // commits.VersionOf reads no files, and copies the facts about the upload from the checked-out version. That is enough for the
        // lateness. Only commits.Open reads the sources from Git, so it is put off until they are needed.
        var unopened = commits.VersionOf(snapshot, checkedOutSources);
        var version = new WorkVersion(
            latenessOf(unopened), open: () => commits.VersionOf(snapshot, checkedOutSources, commits.Open(snapshot)), results)
        {
            Git = unopened.Git?.Value,
            Parents = () => VersionsOf(History.SnapshotsBefore(snapshot)),
        };
        _versions[snapshot] = version;
        return version;
    }
}

/// <summary>A version that the instructor has chosen to count, and the decision that says so. The version is a commit, or an upload that a
/// later download has replaced.</summary>
internal sealed record ChosenVersion(WorkVersion Version, Decision Decision);
