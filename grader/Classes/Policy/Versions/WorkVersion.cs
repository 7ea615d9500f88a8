using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>An attempt, a folder or a commit, with its time and its points. It is opened and graded only when that is needed.</summary>
/// <param name="lateness">Its time.</param>
/// <param name="open">Reads its sources.</param>
/// <param name="results">The results of the submission's versions.</param>
internal sealed class WorkVersion(Lateness lateness, Func<Candidate> open, VersionResults results)
{
    /// <summary>Its time.</summary>
    public Lateness Lateness => lateness;

    /// <summary>Its sources.</summary>
    public Candidate Sources => field ??= open();

    /// <summary>Its commit; null if it is not from a clone.</summary>
    public CloneState? Git { get; init; }

    /// <summary>The branch that has it; null unless that branch was never merged.</summary>
    public string? Branch => Git?.Snapshot?.Branch;

    /// <summary>Lists the commits that it has replaced.</summary>
    public Func<IEnumerable<WorkVersion>> Parents { get; init; } = () => [];

    /// <summary>Its result; null if it is not graded.</summary>
    public LabResult? Result => results.Of(Sources);

    /// <summary>Whether it has work that can be graded.</summary>
    public bool IsGradable => Sources is { MayHaveWork: true, Refusal: null };

    /// <summary>Whether it is not graded because too many other commits are.</summary>
    public bool IsBeyondLimit => IsGradable && Result is null && results.IsBeyondLimit(Sources);

    /// <summary>Whether it has no work, or doesn't compile.</summary>
    public bool IsUnfinished => !Sources.MayHaveWork || (IsGradable && Result?.Refusal is not null);

    /// <summary>The points of its scenarios, or the most that they could be if it has no result.</summary>
    public int AssumedScore
    {
        get
        {
            if (!Sources.MayHaveWork) return 0;
            return IsGradable && Result is { } result ? result.Score : results.MaxScore;
        }
    }

    /// <summary>Returns the same version without the commits that it has replaced.</summary>
    public WorkVersion Alone() => new(lateness, open, results) { Git = Git };

    /// <summary>Returns its points after the penalty; null if it has yet to be graded.</summary>
    public decimal? Points(int lateDays)
    {
        bool isTooLate = lateness.ScoreOf(results.MaxScore, lateDays) == 0;
        if (isTooLate || !IsGradable) return 0;
        return Result is { } result ? lateness.ScoreOf(result.Score, lateDays) : null;
    }

    /// <summary>Returns the most points that any work of its time could get. This needs neither its sources nor its result.</summary>
    public decimal Ceiling(int lateDays) => lateness.HighestScoreOf(results.MaxScore, lateDays);

    /// <summary>Whether it gets more than some points, or could once everything about it is known.</summary>
    public bool MayExceed(decimal points, int lateDays) =>
        Ceiling(lateDays) > points && lateness.HighestScoreOf(AssumedScore, lateDays) > points;
}
