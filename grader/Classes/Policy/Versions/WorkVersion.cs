namespace Labs.Grader.Classes;

/// <summary>One version of a student's work that may count (an attempt, a folder or a commit), with its lateness and its points.</summary>
/// <remarks>
/// <para>A student can have hundreds of versions, so the expensive steps happen only on demand. The lateness is known from the start, and
/// gives an upper bound on the points (<see cref="PointsUpperBound"/>). <see cref="LoadSources"/> reads the sources. Only the methods whose
/// names begin with <c>Grade</c> can start grading, which may take minutes. The <c>Recall</c> methods use only the results fetched so
/// far.</para>
/// <para>In this class, a <i>score</i> is before the late penalty, and <i>points</i> are after it. A parameter <c>lateDays</c> is the
/// number of shared late days that the student spends on this lab to reduce the penalty. Versions are compared by reference.</para>
/// </remarks>
/// <param name="open">Reads the version's sources.</param>
/// <param name="results">The cache of results that all versions of the submission share.</param>
internal sealed class WorkVersion(Lateness lateness, Func<SubmittedVersion> open, VersionResults results)
{
    private readonly Lazy<SubmittedVersion> _opened = new(open);

    /// <summary>When the version was handed in, and the penalty for that time.</summary>
    public Lateness Lateness => lateness;

    /// <summary>The version's commit; null if the version is not from a clone.</summary>
    public CloneState? Git { get; init; }

    /// <summary>The unmerged branch that holds this commit; null if the version is in the checked-out history, or is not a
    /// commit.</summary>
    public string? Branch => Git?.Snapshot?.Branch;

    /// <summary>What earlier runs have recorded about the version; null unless the version was read from those records.</summary>
    public RecordedWork? PastRecord { get; init; }

    /// <summary>The name of the version's row in <c>decisions.csv</c>, such as <c>ana~3f2a91c</c> or <c>lab.zip</c>.</summary>
    public string Name => Git?.Name ?? LoadSources().Label;

    /// <summary>Whether the version can count only if the instructor chooses it. An unmerged branch, for example, may be somebody else's
    /// work.</summary>
    public bool CountsOnlyIfChosen => Branch is not null || PastRecord is { NeedsAnswer: true };

    /// <summary>The commit's date, ignoring any time that the instructor has entered; the minimum value if there is no such date.</summary>
    public DateTimeOffset CommittedAt => Git?.At ?? default;

    /// <summary>Lists the versions that directly precede this commit, to fall back on if it doesn't compile or has no work.</summary>
    public Func<IEnumerable<WorkVersion>> Parents { get; init; } = () => [];

    /// <summary>Returns the version with its sources, which are read on the first call. For a commit, that runs Git.</summary>
    public SubmittedVersion LoadSources() => _opened.Value;

    /// <summary>Returns a key that identifies the sources from one run to the next, without reading a commit's files.</summary>
    public string Fingerprint() => Git?.Snapshot?.Fingerprint ?? LoadSources().ResultKey;

    /// <summary>Returns the points that a perfect solution would get with this version's lateness, without opening or grading the
    /// version.</summary>
    /// <remarks>If the time is unclear, the most favorable time is assumed, so that the result is a true upper bound.</remarks>
    public decimal PointsUpperBound(int lateDays) => lateness.ScoreUpperBound(results.MaxScore, lateDays);

    /// <summary>Returns the score as far as it is known, without grading; an upper bound if there is no result.</summary>
    public VersionGrade Recall() => results.Recall(LoadSources());

    /// <summary>Returns the version's points without grading it; null if they depend on a result that has not been fetched.</summary>
    public decimal? RecallPoints(int lateDays)
    {
        if (IsTooLate(lateDays)) return 0;
        var grade = Recall();
        if (grade.IsUngraded) return null;
        // An unreadable version's Score is only an upper bound, and earns no points.
        return grade.Stage == VersionStage.Unreadable ? 0 : lateness.ScoreAfterPenalty(grade.Score, lateDays);
    }

    /// <summary>Grades the version, or reuses the result for the same sources.</summary>
    /// <remarks>The version may still have no result: in a dry run, if there is nothing to grade, or if it is a commit beyond the
    /// submission's limit (<see cref="VersionResults.CommitsMax"/>).</remarks>
    public VersionGrade Grade() => results.Grade(LoadSources());

    /// <summary>Like <see cref="Grade"/>, but neither checks the limit on commits nor counts towards it.</summary>
    public void GradeWithoutLimit() => results.GradeWithoutLimit(LoadSources());

    /// <summary>Grades the version unless it is too late for any points, and returns its points; null if it has no result.</summary>
    public decimal? GradeForPoints(int lateDays)
    {
        if (!IsTooLate(lateDays)) Grade();
        return RecallPoints(lateDays);
    }

    /// <summary>Returns whether the version beats the given points, and grades it unless <see cref="PointsUpperBound"/> already rules that
    /// out.</summary>
    /// <remarks>It is optimistic: a missing result counts as a full score, and an unclear time as the most favorable time.</remarks>
    public bool GradeToBeat(decimal points, int lateDays)
    {
        if (PointsUpperBound(lateDays) <= points) return false;
        return lateness.ScoreUpperBound(Grade().Score, lateDays) > points;
    }

    private bool IsTooLate(int lateDays) => lateness.ScoreAfterPenalty(results.MaxScore, lateDays) == 0;
}
