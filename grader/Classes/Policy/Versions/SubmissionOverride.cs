namespace Labs.Grader.Classes;

/// <summary>A time override that was entered for a whole submission, and that may be meant for another version than the one that got it.
/// </summary>
/// <remarks>
/// <para>For example, Ana uploads one hour late, and again two days later. After a run has seen both uploads, the instructor forgives the
/// hour by entering the deadline in the row <c>ana</c>. The override goes to her latest upload, which is its <i>target</i>, but the first
/// upload is a <i>candidate</i> for it, too. If the two have different points, the instructor is asked which one was meant.</para>
/// <para><see cref="CandidateAttempts"/> and <see cref="CandidateCommits"/> find the candidates. This class has what both need.</para>
/// </remarks>
/// <param name="at">The override's time.</param>
/// <param name="ownTimeOf">Returns a version's time without the override; null if that is unknown.</param>
internal sealed class SubmissionOverride(WorkVersion target, DateTimeOffset at, Func<WorkVersion, DateTimeOffset?> ownTimeOf)
{
    private const int CandidatesMax = 3;

    /// <summary>Whether the override moves its target into an earlier penalty period. That is assumed if its own time is unknown.</summary>
    public bool ReducesLateness => IsAfterOverride(target) && ChangesPeriodOf(target);

    /// <summary>Grades the target and the candidates, and returns whether it matters which of them gets the override.</summary>
    public static bool GradeAndCompare(WorkVersion target, List<WorkVersion> candidates)
    {
        var overridden = target.Lateness;
        decimal points = overridden.ScoreOf(target.Grade().Score);
        foreach (var candidate in candidates) candidate.GradeWithoutLimit();

        // An override that was first read with other sources needs an answer anyway, and that answer must name a version.
        bool needsAnswerAnyway = overridden.Times.BoundToOtherSources is not null;
        return needsAnswerAnyway || candidates.Exists(candidate => overridden.ScoreOf(candidate.Recall().Score) != points);
    }

    /// <summary>Whether the override would put a version into another penalty period. That is assumed if its own time is unknown.</summary>
    public bool ChangesPeriodOf(WorkVersion version) =>
        ownTimeOf(version) is not { } own || target.Lateness.PeriodOf(own) != target.Lateness.PeriodOf(at);

    /// <summary>Lists the first few versions that were made after the override's time, because it usually forgives one of these.</summary>
    public IEnumerable<WorkVersion> FirstFewAfter(IEnumerable<WorkVersion> earliestFirst) =>
        earliestFirst.Where(IsAfterOverride).Take(CandidatesMax);

    private bool IsAfterOverride(WorkVersion version) => ownTimeOf(version) is not { } own || own > at;
}
