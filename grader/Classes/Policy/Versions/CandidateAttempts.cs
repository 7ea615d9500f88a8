namespace Labs.Grader.Classes;

/// <summary>Finds the other attempts that a <see cref="SubmissionOverride"/> may be meant for.</summary>
/// <remarks>An override that makes its target less late may be meant for an earlier attempt that was late, too. An override that makes its
/// target later is unusual, so it may just be the time of a later attempt.</remarks>
internal static class CandidateAttempts
{
    /// <summary>Returns the time that an attempt has without the submission's override; null if it is unknown.</summary>
    public static DateTimeOffset? OwnTimeOf(WorkVersion attempt)
    {
        var lateness = attempt.Lateness;
        if (lateness.WithoutOverride.At is { } own)
            return own;

        // An override in the attempt's own row can't be meant for another attempt, so it counts as the attempt's own time.
        return lateness.Times.Overrides.IsAttemptWithSubmissionOverride ? null : lateness.At;
    }

    /// <summary>Lists the candidates, the earliest first. There are none unless the target has its whole submission's override.</summary>
    public static List<WorkVersion> Find(WorkVersion target, IEnumerable<WorkVersion> attempts)
    {
        if (!target.Lateness.Times.Overrides.IsAttemptWithSubmissionOverride || target.Lateness.At is not { } overrideTime)
            return [];

        var others = EarliestFirst(attempts.Where(attempt => IsOtherWork(attempt, target)));
        return IsPostponed(target) ? LaterCandidates(target, overrideTime, others) : EarlierCandidates(target, overrideTime, others);
    }

    /// <summary>Grades the candidates, to see whether the instructor must say which attempt the override is for.</summary>
    /// <param name="counted">The version that counts so far, which need not be the target.</param>
    /// <returns>The candidates and the target, the earliest first; none if the answer would change no score.</returns>
    public static List<WorkVersion> Grade(WorkVersion target, IEnumerable<WorkVersion> attempts, WorkVersion counted)
    {
        var candidates = Find(target, attempts);
        if (candidates.Count == 0)
            return [];

        // A postponement matters even with equal points, because the target would get its own, earlier time back.
        bool changesPoints = SubmissionOverride.GradeAndCompare(target, candidates);
        if (!changesPoints && !IsPostponed(target))
            return [];

        // The override could remove the whole penalty, so each of these attempts could get its score before the penalty.
        var all = EarliestFirst(candidates.Append(target));
        bool noneCanWin = !all.Contains(counted) && all.TrueForAll(attempt => attempt.Recall().Score <= counted.RecallPoints(lateDays: 0));
        return noneCanWin ? [] : all;
    }

    private static List<WorkVersion> LaterCandidates(WorkVersion target, DateTimeOffset overrideTime, List<WorkVersion> others)
    {
        var later = others.Where(attempt => IsEarlier(target, than: attempt) && attempt.Open().TimeOverride is null);
        return [.. new SubmissionOverride(target, overrideTime, OwnTimeOf).FirstFewAfter(later)];
    }

    private static List<WorkVersion> EarlierCandidates(WorkVersion target, DateTimeOffset overrideTime, List<WorkVersion> others)
    {
        // If an extension already puts the target on time, the override changes nothing for it or for any earlier attempt.
        bool targetMayBeLate = target.Lateness.WithoutOverride is { At: null } or { Days: > 0 };
        var timeOverride = new SubmissionOverride(target, overrideTime, OwnTimeOf);
        if (!targetMayBeLate || !timeOverride.ReducesLateness)
            return [];

        var earlier = others.Where(attempt => IsEarlier(attempt, than: target) && WouldBeForgiven(attempt, target, overrideTime));
        return [.. timeOverride.FirstFewAfter(earlier)];
    }

    private static List<WorkVersion> EarliestFirst(IEnumerable<WorkVersion> attempts) =>
        [.. attempts.OrderByDescending(attempt => attempt.Open().AttemptsAgo)];

    private static bool IsEarlier(WorkVersion attempt, WorkVersion than) => attempt.Open().AttemptsAgo > than.Open().AttemptsAgo;

    private static bool IsOtherWork(WorkVersion attempt, WorkVersion target) =>
        attempt.Open() is { MayHaveWork: true, Refusal: null } && attempt.Open().ResultKey != target.Open().ResultKey;

    private static bool IsPostponed(WorkVersion target) => target.Lateness.Version.OverrideKind == OverrideKind.Postponement;

    private static bool WouldBeForgiven(WorkVersion attempt, WorkVersion target, DateTimeOffset overrideTime)
    {
        if (OwnTimeOf(attempt) is { } own)
            return target.Lateness.IsAfterClassDeadline(own);

        // Canvas has no times, so an override after the deadline usually just says when the latest attempt came.
        return attempt.Open().IsLate == true && !target.Lateness.IsAfterClassDeadline(overrideTime);
    }
}
