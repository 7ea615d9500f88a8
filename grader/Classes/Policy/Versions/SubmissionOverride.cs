namespace Labs.Grader.Classes;

/// <summary>A time that the instructor has entered for a whole submission, which leaves open which of its versions was meant.</summary>
/// <remarks>
/// <para>For example, Ana uploads one hour late, and again two days later. After a run has seen both uploads, the instructor forgives the
/// hour by entering the deadline in the row <c>ana</c> of <c>decisions.csv</c>. Labs applies this override to her latest upload, its
/// <i>target</i>. But it may be meant for the first upload, which is therefore a <i>candidate</i>. If the two uploads would get different
/// points, the instructor is asked which was meant.</para>
/// <para>This class holds the logic that <see cref="CandidateAttempts"/> and <see cref="CandidateCommits"/> share. A <i>penalty period</i>
/// is a span with a constant late penalty, usually a day.</para>
/// </remarks>
/// <param name="at">The override's time.</param>
/// <param name="ownTimeOf">Returns a version's time without the override; null if that is unknown.</param>
internal sealed class SubmissionOverride(WorkVersion target, DateTimeOffset at, Func<WorkVersion, DateTimeOffset?> ownTimeOf)
{
    // Keep this small: every candidate is graded, which may take minutes, and the usual limit on graded commits does not apply.
    private const int CandidatesMax = 3;

    /// <summary>Whether the override moves its target into an earlier penalty period; true if the target's own time is unknown.</summary>
    public bool ReducesLateness => IsAfterOverride(target) && ChangesPeriodOf(target);

    /// <summary>Grades the target and the candidates, and returns whether it matters which of them gets the override.</summary>
    public static bool GradeAndCompare(WorkVersion target, List<WorkVersion> candidates)
    {
        // The target's lateness is based on the override, so it gives the penalty that any version would get with the override.
        var withOverride = target.Lateness;
        decimal points = withOverride.ScoreAfterPenalty(target.Grade().Score);
        foreach (var candidate in candidates) candidate.GradeWithoutLimit();

        // BoundToOtherSources is set if an earlier run saw this override with different sources, so that the time is probably stale. The
        // instructor must then name a version even if the points are equal.
        bool needsAnswerAnyway = withOverride.Times.BoundToOtherSources is not null;
        return needsAnswerAnyway || candidates.Exists(candidate => withOverride.ScoreAfterPenalty(candidate.Recall().Score) != points);
    }

    /// <summary>Whether the override would move a version into another penalty period; true if the version's own time is unknown.</summary>
    public bool ChangesPeriodOf(WorkVersion version) =>
        ownTimeOf(version) is not { } own || target.Lateness.PeriodOf(own) != target.Lateness.PeriodOf(at);

    /// <summary>Lists the first few versions whose own time is after the override's time, or unknown.</summary>
    /// <remarks>An override is usually meant to forgive one of these versions.</remarks>
    public IEnumerable<WorkVersion> FirstFewAfter(IEnumerable<WorkVersion> earliestFirst) =>
        earliestFirst.Where(IsAfterOverride).Take(CandidatesMax);

    private bool IsAfterOverride(WorkVersion version) => ownTimeOf(version) is not { } own || own > at;
}
