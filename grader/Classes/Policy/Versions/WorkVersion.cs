namespace Labs.Grader.Classes;

/// <summary>An attempt, a folder or a commit, with its time. It is opened and graded only when that is needed.</summary>
/// <remarks>Only the methods whose names begin with "Grade" can start a grade, which may take minutes.</remarks>
/// <param name="open">Reads its sources.</param>
/// <param name="results">The results of the submission's versions.</param>
internal sealed class WorkVersion(Lateness lateness, Func<SubmittedVersion> open, VersionResults results)
{
    private readonly Lazy<SubmittedVersion> _opened = new(open);

    /// <summary>Its time, and the penalty for it.</summary>
    public Lateness Lateness => lateness;

    /// <summary>Its commit; null if it is not from a clone.</summary>
    public CloneState? Git { get; init; }

    /// <summary>The branch that has it; null unless that branch was never merged.</summary>
    public string? Branch => Git?.Snapshot?.Branch;

    /// <inheritdoc cref="SubmittedVersion.Recorded"/>
    public RecordedWork? Recorded { get; init; }

    /// <summary>Its name in decisions.</summary>
    public string Name => Git?.Name ?? Open().Label;

    /// <summary>Whether it counts only if the instructor says so.</summary>
    public bool NeedsAnswer => Branch is not null || Recorded is { NeedsAnswer: true };

    /// <summary>The date of its commit, ignoring any time override.</summary>
    public DateTimeOffset CommittedAt => Git?.At ?? default;

    /// <summary>Lists the commits that it has replaced.</summary>
    public Func<IEnumerable<WorkVersion>> Parents { get; init; } = () => [];

    /// <summary>Reads its sources on the first call. For a commit, that runs Git.</summary>
    public SubmittedVersion Open() => _opened.Value;

    /// <summary>Returns its <see cref="SubmittedVersion.Fingerprint"/>, without opening a commit.</summary>
    public string Fingerprint() => Git?.Snapshot?.Fingerprint ?? Open().ResultKey;

    /// <summary>Returns the most points that any work of its time could get. This needs neither its sources nor its result.</summary>
    public decimal Ceiling(int lateDays) => lateness.HighestScoreOf(results.MaxScore, lateDays);

    /// <inheritdoc cref="VersionResults.Recall"/>
    public VersionGrade Recall() => results.Recall(Open());

    /// <summary>Returns its points after the penalty, and grades nothing; null if they need a result that it lacks.</summary>
    public decimal? RecallPoints(int lateDays)
    {
        if (IsTooLate(lateDays)) return 0;
        var grade = Recall();
        if (grade.IsUngraded) return null;
        return grade.Stage == VersionStage.Unreadable ? 0 : lateness.ScoreOf(grade.Score, lateDays);
    }

    /// <inheritdoc cref="VersionResults.Grade"/>
    public VersionGrade Grade() => results.Grade(Open());

    /// <inheritdoc cref="VersionResults.GradeWithoutLimit"/>
    public void GradeWithoutLimit() => results.GradeWithoutLimit(Open());

    /// <summary>Grades it unless it is too late for any points, and returns its points after the penalty; null without a result.</summary>
    public decimal? GradeForPoints(int lateDays)
    {
        if (!IsTooLate(lateDays)) Grade();
        return RecallPoints(lateDays);
    }

    /// <summary>Grades it unless it is too late to beat some points, and returns whether it beats them, or still could.</summary>
    public bool GradeToBeat(decimal points, int lateDays)
    {
        if (Ceiling(lateDays) <= points) return false;
        return lateness.HighestScoreOf(Grade().Score, lateDays) > points;
    }

    private bool IsTooLate(int lateDays) => lateness.ScoreOf(results.MaxScore, lateDays) == 0;
}
