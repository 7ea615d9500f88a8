namespace Labs.Grader.Classes;

/// <summary>The commits of one clone, as versions of a submission.</summary>
/// <param name="head">The clone's checked-out commit. The clone may be a teammate's, because a team has one score.</param>
/// <param name="commits">The clone's commits.</param>
/// <param name="checkedOut">The submission's version with the same sources as the clone.</param>
/// <param name="latenessOf">Returns the time of a version.</param>
/// <param name="results">The results of the submission's versions.</param>
internal sealed class CommitVersions(
    CloneState head, CloneCommits commits, WorkVersion checkedOut, Func<SubmittedVersion, Lateness> latenessOf, VersionResults results)
{
    // A team that squashes its pull requests leaves many old branches behind.
    private const int UnmergedMax = 3;
    private const int MeantMax = 3;

    private readonly Dictionary<Snapshot, WorkVersion> _versions = [];

    /// <summary>The checked-out commit.</summary>
    public CloneState Head => head;

    /// <summary>All commits, the latest first.</summary>
    public IEnumerable<WorkVersion> All => VersionsOf(History.All);

    /// <summary>The commits beside which the instructor has written 'counts', each with that decision.</summary>
    public IEnumerable<(WorkVersion Version, Decision Decision)> Chosen =>
        from snapshot in commits.Decided
        from decision in commits.DecisionsAbout(snapshot)
        where decision.Chooses && (snapshot is not null || head.Snapshot is null)
        select (snapshot is null ? checkedOut : VersionOf(snapshot), decision);

    /// <summary>The later work on other branches; none for most clones.</summary>
    public IEnumerable<WorkVersion> Later => VersionsOf(History.LaterWork().Select(History.SnapshotOf));

    private CloneHistory History => commits.History;

    // With any other time, no commit counts unless the instructor chooses it.
    private bool CommitsCompete => checkedOut.Lateness.IsOfCommit;

    /// <summary>Lists the commits with which the work stood at the deadline and at the end of each late day.</summary>
    public IEnumerable<WorkVersion> LastOfEachDay()
    {
        if (!CommitsCompete) return [];
        var ends = History.LastOfEach(checkedOut.Lateness.PeriodOf, snapshot => VersionOf(snapshot).Lateness.At ?? snapshot.First.At);
        var last = VersionsOf(ends).Except([checkedOut]).ToList();
        var unmerged = last.Where(version => version.Branch is not null && version.Lateness.Days < checkedOut.Lateness.Days)
            .OrderBy(version => version.Lateness.Days).ThenByDescending(version => version.Lateness.At);
        return last.Where(version => version.Branch is null).Concat(unmerged.Take(UnmergedMax));
    }

    /// <summary>Lists the commits that the checked-out one has replaced.</summary>
    public IEnumerable<WorkVersion> BeforeHead() => CommitsCompete ? VersionsOf(History.Before(History.Head)) : [];

    /// <summary>Grades the commits that a time beside the clone's name may be meant for, or may hide.</summary>
    /// <returns>These commits and the checked-out one; none without such a time, or if the choice changes no score.</returns>
    public List<WorkVersion> GradeOtherMeanings(AttemptPolicy policy)
    {
        var time = checkedOut.Lateness;
        if (!time.IsBesideNameOf(head) || time.At is not { } at) return [];

        var ends = Merged(History.LastOfEach(time.PeriodOf, snapshot => snapshot.First.At));
        List<WorkVersion> meant = [];
        if (checkedOut.CommittedAt > at && IsMoved(checkedOut))
        {
            // A time usually excuses one of the next few commits. But it may also say when the one before it was pushed.
            var all = Merged(History.All);
            bool isNextNear = NextOf(all).Append(checkedOut).First().CommittedAt < at.AddDays(1);
            var before = all.Where(commit => commit.CommittedAt <= at).TakeLast(1).Where(commit => IsMoved(commit) || !isNextNear);
            meant = [.. before.Union(NextOf(all)).Union(NextOf(ends)).Where(commit => commit.Open().MayHaveWork)];
        }

        int score = checkedOut.Grade().Score;
        foreach (var commit in meant) commit.GradeWithoutLimit();
        bool matters = time.IsOutdated || meant.Exists(commit => time.ScoreOf(commit.Recall().Score) != time.ScoreOf(score));
        if (!matters) meant.Clear();
        if (policy == AttemptPolicy.Best && !time.IsInRoster)
            meant = [.. meant.Union(ends.Where(commit => commit.GradeToBeat(time.ScoreOf(score), lateDays: 0)))];

        meant.RemoveAll(commit => !commit.Recall().HasResult);
        return meant.Count == 0 ? [] : [.. meant, checkedOut];

        bool IsMoved(WorkVersion commit) => time.PeriodOf(commit.CommittedAt) != time.PeriodOf(at);

        IEnumerable<WorkVersion> NextOf(List<WorkVersion> some) => some.Where(commit => commit.CommittedAt > at).Take(MeantMax);
    }

    private List<WorkVersion> Merged(IEnumerable<Snapshot> snapshots) =>
        [.. VersionsOf(snapshots).Where(commit => commit != checkedOut && commit.Branch is null).OrderBy(commit => commit.CommittedAt)];

    private IEnumerable<WorkVersion> VersionsOf(IEnumerable<Snapshot> snapshots) => snapshots.Select(VersionOf);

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
