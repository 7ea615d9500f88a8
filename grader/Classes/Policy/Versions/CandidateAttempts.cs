namespace Labs.Grader.Classes;

/// <summary>Finds the other uploads that the instructor may have meant when entering a submission time beside a student's name.</summary>
/// <remarks>
/// <para>Such a time is an <i>override</i>. It names no upload (an attempt, in the code), so the grader has applied it to one attempt, the
/// <i>target</i>. The other attempts that it could be meant for are the <i>candidates</i>. There are two cases:</para>
/// <list type="bullet">
/// <item>Usually the override makes the target less late. Ana uploads an hour late, and again two days later. After a run has seen both
/// uploads, the instructor enters the deadline as her time, to forgive the hour. The target is her latest upload, and the candidates are
/// earlier attempts that were late, too.</item>
/// <item>Rarely, the override postpones the target. If the target is from Monday and the override says Wednesday, the time may be meant for
/// an upload from Thursday. So the candidates are later attempts.</item>
/// </list>
/// <para><see cref="Find"/> lists the candidates cheaply, and <see cref="Grade"/> then grades them to see whether the guess affects the
/// score. Rules that concern only uploads belong here. Rules that also hold for Git commits belong in <see cref="SubmissionOverride"/>:
/// comparing times and points, and the limit on candidates. Check a change with <c>KeptAttemptTests</c> and
/// <c>TermTruthTests</c>.</para>
/// </remarks>
internal static class CandidateAttempts
{
    /// <summary>Returns the time that an attempt would have without the override for the whole submission; null if it is unknown.</summary>
    public static DateTimeOffset? OwnTimeOf(WorkVersion attempt)
    {
        var lateness = attempt.Lateness;
        if (lateness.WithoutOverride.At is { } ownTime)
            return ownTime;

        // Only an override can supply a time now, and lateness.At is that time, if any. It is the attempt's own if its row names this
        // attempt, as in 'lab.zip'. It is not if its row names the whole submission, as in 'ana' (MayBeForOtherAttempt).
        return lateness.Times.Override.MayBeForOtherAttempt ? null : lateness.At;
    }

    /// <summary>Lists the candidates, the earliest first, without grading them.</summary>
    /// <param name="target">Any attempt. The list is empty unless its time is the override for the whole submission.</param>
    public static List<WorkVersion> Find(WorkVersion target, IEnumerable<WorkVersion> attempts)
    {
        // Times.Override is the override that this attempt ended up with. Go on only if it came from the whole submission's row.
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

        // There is no need to ask if another version counts, and none of these attempts could beat it even with its whole penalty removed.
        // So compare their scores before the penalty with the counted version's points after it.
        // A missing result errs towards asking: an attempt's Score is then the maximum, and null points make the comparison false.
        var all = EarliestFirst(candidates.Append(target));
        bool noneCanWin = !all.Contains(counted) && all.TrueForAll(attempt => attempt.Recall().Score <= counted.RecallPoints(lateDays: 0));
        return noneCanWin ? [] : all;
    }

    private static List<WorkVersion> LaterCandidates(WorkVersion target, DateTimeOffset overrideTime, List<WorkVersion> others)
    {
        // Skip the attempts to which any row of decisions.csv already gives a time. Of the rest, keep the first few whose own time is after
        // the override's time, or unknown.
        var later = others.Where(attempt => IsEarlier(target, than: attempt) && TimeOverride.OfUpload(attempt.LoadSources()) is null);
        return [.. new SubmissionOverride(target, overrideTime, OwnTimeOf).FirstFewAfter(later)];
    }

    private static List<WorkVersion> EarlierCandidates(WorkVersion target, DateTimeOffset overrideTime, List<WorkVersion> others)
    {
        // There are no candidates if the target is on time even without the override, as with an extension, because every earlier attempt
        // is then on time too. Nor are there any unless the override moves the target into an earlier day or hour of the penalty
        // (ReducesLateness).
        bool targetMayBeLate = target.Lateness.WithoutOverride is { At: null } or { Days: > 0 };
        var sharedRules = new SubmissionOverride(target, overrideTime, OwnTimeOf);
        if (!targetMayBeLate || !sharedRules.ReducesLateness)
            return [];

        var earlier = others.Where(attempt => IsEarlier(attempt, than: target) && WouldBeForgiven(attempt, target, overrideTime));
        return [.. sharedRules.FirstFewAfter(earlier)];
    }

    // LoadSources is cheap for an attempt, whose sources have already been read.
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

        // Canvas only marks an attempt as late, and gives no times, so the grader has to ask for the time of late work.
        // - An override after the deadline is probably just that missing time, for the latest attempt.
        // - An override before the deadline excuses a delay, which could be this attempt's.
        return attempt.LoadSources().IsLate == true && !target.Lateness.IsAfterClassDeadline(overrideTime);
    }
}
