namespace Labs.Grader.Classes;

/// <summary>Finds the other attempts (uploads) that the instructor may have meant when entering a submission time for a student's whole
/// submission.</summary>
/// <remarks>
/// <para>Such a time is an <i>override</i>. It names no attempt, so the grader applies it to one attempt, its <i>target</i>. The other
/// attempts that it could be meant for are the <i>candidates</i>. If that guess affects the score, the instructor is asked.</para>
/// <para>Usually an override makes its target less late, and the candidates are earlier attempts that were late, too. For example, Ana
/// uploads an hour late, and again two days later. After a run has seen both uploads, the instructor enters the deadline as her time, to
/// forgive the hour. The override goes to her latest upload, and her first upload is a candidate.</para>
/// <para>A <i>postponement</i> is an override that makes its target later. That is unusual, and the time may really be that of a later
/// attempt, so the later attempts are the candidates.</para>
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
        // MayBeForOtherAttempt is true if the attempt has the whole submission's override. Lateness.At is then the override's time.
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

        // GradeAndCompare may take minutes. It returns true if a candidate would get other points with the override than the target does,
        // or if the sources have changed since the override was first read. A postponement matters even with equal points, because the
        // target would get its own, earlier time back.
        bool changesPoints = SubmissionOverride.GradeAndCompare(target, candidates);
        if (!changesPoints && !IsPostponed(target))
            return [];

        // There is no need to ask if another version counts, and none of these attempts could beat it. The override could remove the whole
        // penalty, so their scores before the penalty are compared with the counted version's points after it. The Recall methods only read
        // the results that are already known.
        var all = EarliestFirst(candidates.Append(target));
        bool noneCanWin = !all.Contains(counted) && all.TrueForAll(attempt => attempt.Recall().Score <= counted.RecallPoints(lateDays: 0));
        return noneCanWin ? [] : all;
    }

    private static List<WorkVersion> LaterCandidates(WorkVersion target, DateTimeOffset overrideTime, List<WorkVersion> others)
    {
        // Skip the attempts that have an override of their own. FirstFewAfter keeps the first few attempts whose own time is after the
        // override's time, or unknown. It takes only a few, because each will be graded.
        var later = others.Where(attempt => IsEarlier(target, than: attempt) && TimeOverride.OfUpload(attempt.LoadSources()) is null);
        return [.. new SubmissionOverride(target, overrideTime, OwnTimeOf).FirstFewAfter(later)];
    }

    private static List<WorkVersion> EarlierCandidates(WorkVersion target, DateTimeOffset overrideTime, List<WorkVersion> others)
    {
        // There are no candidates if the target is on time even without the override, as with an extension, because every earlier attempt
        // is then on time too. Nor are there any unless the override moves the target into an earlier day or hour of the penalty
        // (ReducesLateness).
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

    // Whether an attempt has readable sources with some work of the student, which differ from the target's. Refusal says why sources can't
    // be read, and ResultKey is their hash.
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
