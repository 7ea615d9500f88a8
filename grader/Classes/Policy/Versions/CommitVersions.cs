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

    /// <summary>The work that only the upstream branch has, the latest first; none for most clones.</summary>
    public IEnumerable<WorkVersion> Unpulled => head.Unpulled is { } upstream ? VersionsOf(History.OnlyOn(upstream).Distinct()) : [];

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
        var meanings = new TimeMeanings(checkedOut, at, commit => commit.CommittedAt);
        List<WorkVersion> meant = [];
        if (meanings.IsExcuse)
        {
            // A time may also say when the commit before it was pushed.
            var all = Merged(History.All);
            bool isNextNear = meanings.NextOf(all).Append(checkedOut).First().CommittedAt < at.AddDays(1);
            var before = all.Where(commit => commit.CommittedAt <= at).TakeLast(1).Where(commit => meanings.IsMoved(commit) || !isNextNear);
            meant = [.. before.Union(meanings.NextOf(all)).Union(meanings.NextOf(ends)).Where(commit => commit.Open().MayHaveWork)];
        }

        bool matters = TimeMeanings.GradeAndCompare(checkedOut, meant);
        if (!matters) meant.Clear();
        int score = checkedOut.Recall().Score;
        if (policy == AttemptPolicy.Best && !time.IsInRoster)
            meant = [.. meant.Union(ends.Where(commit => commit.GradeToBeat(time.ScoreOf(score), lateDays: 0)))];

        meant.RemoveAll(commit => !commit.Recall().HasResult);
        return meant.Count == 0 ? [] : [.. meant, checkedOut];
    }

    /// <summary>Grades the commits of the upstream branch that a pull would bring into the choice, if they are early enough.</summary>
    /// <returns>Those that would change the points, or still could.</returns>
    public List<WorkVersion> GradeUnpulled(WorkVersion counted, AttemptPolicy policy, int lateDays)
    {
        var all = Unpulled.ToList();
        if (all.Count == 0) return [];
        decimal points = counted.RecallPoints(lateDays) ?? counted.Ceiling(lateDays);
        if (policy != AttemptPolicy.Best)
            return [.. all.Take(1).Where(tip => tip.Ceiling(lateDays) > 0 && tip.GradeForPoints(lateDays) != points)];

        var time = checkedOut.Lateness;
        var ends = History.LastOfEach(time.PeriodOf, snapshot => snapshot.First.At).ToList();
        List<WorkVersion> found = [];
        foreach (var day in all.GroupBy(commit => time.PeriodOf(commit.Lateness.At ?? commit.CommittedAt)).Reverse())
        {
            // A commit replaces the earlier ones of its day, even if it gets fewer points.
            bool replaces = counted == checkedOut && points > 0 && day.Key == time.PeriodOf(checkedOut.CommittedAt);
            var inTime = day.Where(commit => replaces || commit.Ceiling(lateDays) > points).ToList();
            var last = inTime.Where(commit => !commit.Grade().IsUnfinished).Take(1).ToList();
            if (replaces) found.AddRange(last.Where(commit => commit.RecallPoints(lateDays) != points && !GradeForTie()));
            found.AddRange(last.Union(inTime.Intersect(VersionsOf(ends))).Where(commit => commit.GradeToBeat(points, lateDays)));
        }

        return [.. found.Distinct()];

        bool GradeForTie() => Merged(ends).Concat(all.Intersect(VersionsOf(ends)))
            .Any(commit => commit.Ceiling(lateDays) >= points && commit.GradeForPoints(lateDays) == points);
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
