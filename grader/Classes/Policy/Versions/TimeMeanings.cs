namespace Labs.Grader.Classes;

/// <summary>Finds the other commits or attempts that a time beside a submission's name may be meant for.</summary>
/// <param name="owner">The version that has got the time.</param>
/// <param name="at">The time.</param>
/// <param name="ownTimeOf">Returns when a version was really made; null if that is unknown.</param>
internal sealed class TimeMeanings(WorkVersion owner, DateTimeOffset at, Func<WorkVersion, DateTimeOffset?> ownTimeOf)
{
    private const int MeantMax = 3;

    /// <summary>Whether the time makes its owner less late, or may.</summary>
    public bool IsExcuse => IsLater(owner) && IsMoved(owner);

    /// <summary>Returns the time that an attempt has without the one beside the submission's name; null if it is unknown.</summary>
    public static DateTimeOffset? OwnTimeOf(WorkVersion attempt) =>
        attempt.Lateness.Undecided.At ?? (attempt.Lateness.IsBesideName ? null : attempt.Lateness.At);

    /// <summary>Lists the other attempts that an attempt's time fits, the earliest first. It grades nothing.</summary>
    public static List<WorkVersion> OtherAttempts(WorkVersion owner, IEnumerable<WorkVersion> attempts)
    {
        if (owner.Lateness is not { IsBesideName: true, At: { } at } time) return [];
        var meanings = new TimeMeanings(owner, at, OwnTimeOf);
        var others = attempts.Where(one => one.Open() is { MayHaveWork: true, Refusal: null } && one.Open().Key != owner.Open().Key)
            .OrderByDescending(one => one.Open().Age).ToList();
        if (time.Version.TimeBasis == TimeBasis.Postponement)
            return [.. meanings.NextOf(others.Where(one => one.Open().Age < owner.Open().Age && one.Open().DecidedAt is null))];

        bool isLate = time.Undecided is { At: null } or { Days: > 0 };
        var earlier = others.Where(one => one.Open().Age > owner.Open().Age && NeedsExcuse(one));
        return isLate && meanings.IsExcuse ? [.. meanings.NextOf(earlier)] : [];

        // Canvas has no times, so a late time usually just says when the latest attempt came.
        bool NeedsExcuse(WorkVersion attempt) =>
            OwnTimeOf(attempt) is { } own ? time.IsAfterDeadline(own) : attempt.Open().IsLate == true && !time.IsAfterDeadline(at);
    }

    /// <summary>Grades the attempts that an attempt's time fits.</summary>
    /// <returns>These attempts and the owner, the earliest first; none if the choice changes no score.</returns>
    public static List<WorkVersion> GradeAttempts(WorkVersion owner, IEnumerable<WorkVersion> attempts, WorkVersion counted)
    {
        var others = OtherAttempts(owner, attempts);
        List<WorkVersion> all = [.. others.Append(owner).OrderByDescending(one => one.Open().Age)];
        if (others.Count == 0) return [];

        bool matters = GradeAndCompare(owner, others) || owner.Lateness.Version.TimeBasis == TimeBasis.Postponement;
        bool areAllBeaten = !all.Contains(counted) && all.TrueForAll(one => one.Recall().Score <= counted.RecallPoints(lateDays: 0));
        return matters && !areAllBeaten ? all : [];
    }

    /// <summary>Grades some versions, and returns whether one would get other points with the time than its owner does.</summary>
    public static bool GradeAndCompare(WorkVersion owner, List<WorkVersion> others)
    {
        var time = owner.Lateness;
        decimal points = time.ScoreOf(owner.Grade().Score);
        foreach (var other in others) other.GradeWithoutLimit();
        return time.IsOutdated || others.Exists(other => time.ScoreOf(other.Recall().Score) != points);
    }

    /// <summary>Whether the time may give a version another penalty than its own.</summary>
    public bool IsMoved(WorkVersion version) =>
        ownTimeOf(version) is not { } own || owner.Lateness.PeriodOf(own) != owner.Lateness.PeriodOf(at);

    /// <summary>Lists the next few versions after the time, because it usually excuses one of these.</summary>
    public IEnumerable<WorkVersion> NextOf(IEnumerable<WorkVersion> earliestFirst) => earliestFirst.Where(IsLater).Take(MeantMax);

    private bool IsLater(WorkVersion version) => ownTimeOf(version) is not { } own || own > at;
}
