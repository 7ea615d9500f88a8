namespace Labs.Grader.Classes;

/// <summary>Finds the other attempts that the instructor may have meant when entering a time for a student's whole submission.</summary>
/// <remarks>
/// <para>Such a time (a <see cref="SubmissionOverride"/>) names no attempt, so Labs applies it to one attempt, its <i>target</i>. The other
/// attempts that it could be meant for are the <i>candidates</i>. If that guess affects the score, the instructor is asked.</para>
/// <para>Usually an override makes its target less late, and then it may be meant to forgive an earlier attempt that was late, too. A
/// <i>postponement</i>, which makes its target later, is unusual, so it may really be the time of a later attempt.</para>
/// </remarks>
internal static class CandidateAttempts
{
    /// <summary>Returns the time that an attempt would have without the override for the whole submission; null if it is unknown.</summary>
    public static DateTimeOffset? OwnTimeOf(WorkVersion attempt)
    {
        var lateness = attempt.Lateness;
        if (lateness.WithoutOverride.At is { } ownTime)
            return ownTime;

        // The attempt has no time except perhaps an override. An override that names this very attempt is unambiguous, so it counts as the
        // attempt's own time.
        return lateness.Times.Override.MayBeForOtherAttempt ? null : lateness.At;
    }

    /// <summary>Lists the candidates, the earliest first, without grading them.</summary>
    /// <param name="target">Any attempt. The list is empty unless its time is the override for the whole submission.</param>
    public static List<WorkVersion> Find(WorkVersion target, IEnumerable<WorkVersion> attempts)
    {
        if (!target.Lateness.Times.Override.MayBeForOtherAttempt || target.Lateness.At is not { } overrideTime)
            return [];

        var others = EarliestFirst(attempts.Where(attempt => HasDifferentWork(attempt, target)));
        return IsPostponed(target) ? LaterCandidates(target, overrideTime, others) : EarlierCandidates(target, overrideTime, others);
    }

    /// <summary>Grades the candidates, to see whether the instructor must say which attempt the override is for.</summary>
    /// <param name="counted">The version that is currently selected for the student's score, which need not be the target.</param>
    /// <returns>The candidates and the target, the earliest first; empty if the instructor's answer could not change the score.</returns>
    public static List<WorkVersion> Grade(WorkVersion target, IEnumerable<WorkVersion> attempts, WorkVersion counted)
    {
        var candidates = Find(target, attempts);
        if (candidates.Count == 0)
            return [];

        // A postponement matters even with equal points, because the target would get its own, earlier time back.
        bool changesPoints = SubmissionOverride.GradeAndCompare(target, candidates);
        if (!changesPoints && !IsPostponed(target))
            return [];

        // There is no need to ask if another version counts, and none of these attempts could beat it. The override could remove the whole
        // penalty, so the comparison uses their scores before the penalty.
        var all = EarliestFirst(candidates.Append(target));
        bool noneCanWin = !all.Contains(counted) && all.TrueForAll(attempt => attempt.Recall().Score <= counted.RecallPoints(lateDays: 0));
        return noneCanWin ? [] : all;
    }

    private static List<WorkVersion> LaterCandidates(WorkVersion target, DateTimeOffset overrideTime, List<WorkVersion> others)
    {
        var later = others.Where(attempt => IsEarlier(target, than: attempt) && TimeOverride.OfUpload(attempt.LoadSources()) is null);
        return [.. new SubmissionOverride(target, overrideTime, OwnTimeOf).FirstFewAfter(later)];
    }

    private static List<WorkVersion> EarlierCandidates(WorkVersion target, DateTimeOffset overrideTime, List<WorkVersion> others)
    {
        // If the target is on time even without the override, as with an extension, then so is every earlier attempt, and the override
        // changes nothing.
        bool targetMayBeLate = target.Lateness.WithoutOverride is { At: null } or { Days: > 0 };
        var timeOverride = new SubmissionOverride(target, overrideTime, OwnTimeOf);
        if (!targetMayBeLate || !timeOverride.ReducesLateness)
            return [];

        var earlier = others.Where(attempt => IsEarlier(attempt, than: target) && WouldBeForgiven(attempt, target, overrideTime));
        return [.. timeOverride.FirstFewAfter(earlier)];
    }

    private static List<WorkVersion> EarliestFirst(IEnumerable<WorkVersion> attempts) =>
        [.. attempts.OrderByDescending(attempt => attempt.LoadSources().AttemptsAgo)];

    private static bool IsEarlier(WorkVersion attempt, WorkVersion than) =>
        attempt.LoadSources().AttemptsAgo > than.LoadSources().AttemptsAgo;

    // Whether an attempt has gradable sources that differ from the target's. ResultKey is the hash of the sources.
    private static bool HasDifferentWork(WorkVersion attempt, WorkVersion target) =>
        attempt.LoadSources() is { MayHaveWork: true, Refusal: null } && attempt.LoadSources().ResultKey != target.LoadSources().ResultKey;

    private static bool IsPostponed(WorkVersion target) => target.Lateness.Times.Override.Scope == OverrideScope.Postponement;

    // Whether an earlier attempt was late, so that the override could be meant to excuse it.
    private static bool WouldBeForgiven(WorkVersion attempt, WorkVersion target, DateTimeOffset overrideTime)
    {
        if (OwnTimeOf(attempt) is { } ownTime)
            return target.Lateness.IsAfterClassDeadline(ownTime);

        // Canvas only marks an attempt as late, and gives no times. So an override after the deadline usually just supplies the missing
        // time of the latest attempt, and only an override before the deadline looks like an excuse.
        return attempt.LoadSources().IsLate == true && !target.Lateness.IsAfterClassDeadline(overrideTime);
    }
}
