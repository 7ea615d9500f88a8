using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>The version of a submission that counts, and the points that it would get with late days.</summary>
/// <remarks>
/// <para>A <i>version</i> is an upload, a folder or a commit (<see cref="WorkVersion"/>). <see cref="VersionFinder"/> lists them, and sets
/// aside those that the instructor has excluded. <see cref="StoredWork"/> adds the uploads that a newer download has replaced. <i>Shared
/// late days</i> are free days that a student can spend on any lab, and each day may let a later version count.</para>
/// <para>For each number of late days, <see cref="VersionChoice"/> returns the version that counts, and any <i>rivals</i>: versions that
/// should perhaps count instead. <see cref="VersionQuestions"/> turns a rival or an unclear time into a question for the instructor.</para>
/// <para>A change must preserve this: a version is graded only if it can change the score (<see cref="VersionSearch"/>), because a grade
/// may take minutes. In this folder, a public method may start one only if its name begins with <c>Grade</c>. The dry run, the grading and
/// the gradebook all use this code, and differ only in how they supply the results.</para>
/// <para>Within one penalty period, usually a day, a commit that compiles replaces those that it builds on; all time before the deadline is
/// one period. Otherwise <c>--attempts best</c> would have to grade each student's whole history. Uploads don't replace each other in this
/// way. An unmerged branch never counts by itself, because it may be somebody else's work.</para>
/// </remarks>
internal sealed class CountedWork
{
    private const int LateDaysMax = 60;

    private readonly Selection _selection;
    private readonly VersionResults _results;
    private readonly AttemptPolicy _policy;

    private CountedWork(Selection selection, VersionResults results, AttemptPolicy policy)
    {
        _selection = selection;
        _results = results;
        _policy = policy;
    }

    /// <summary>The version that counts without shared late days.</summary>
    public WorkVersion Counted => _selection.Counted;

    /// <summary>The versions that it was chosen from.</summary>
    public required VersionList Versions { get; init; }

    /// <summary>What the instructor must decide before its points count; null for most.</summary>
    public required OpenQuestion? Question { get; init; }

    /// <summary>The points with shared late days.</summary>
    public required LateDayScores WithLateDays { get; init; }

    /// <inheritdoc cref="VersionResults.IsWaiting"/>
    public bool IsWaiting => _results.IsWaiting;

    /// <summary>Chooses a version for each number of late days. This grades all versions that matter, and no other.</summary>
    /// <param name="submission">The submission's name.</param>
    /// <param name="othersHaveTimes">Whether most submissions have a time.</param>
    public static CountedWork GradeAndChoose(
        string submission, VersionList versions, VersionResults results, AttemptPolicy policy, bool othersHaveTimes)
    {
        // The order of these steps matters: they share one limit of graded commits, and each sees which results are still missing.
        var questions = new VersionQuestions(submission, versions, results, policy, othersHaveTimes);
        var selection = VersionChoice.GradeAndChoose(versions, policy, lateDays: 0);
        var question = questions.GradeAndAskAboutOverride(selection) ?? questions.GradeAndAsk(selection, lateDays: 0);
        var withLateDays = question is null ? GradeWithLateDays(versions, policy, questions) : LateDayScores.None;

        // A question about late days holds back only the total. But a 0 is not final while another version could get points.
        if (withLateDays.HasRivals && selection.Counted.RecallPoints(lateDays: 0) == 0)
            question = withLateDays.Question;

        return new CountedWork(selection, results, policy) { Versions = versions, Question = question, WithLateDays = withLateDays };
    }

    /// <summary>Says what the instructor should know about the versions that don't count.</summary>
    public IEnumerable<Fact> FactsAboutOtherVersions() =>
        new[] { VersionText.WhyThisVersion(Versions, _selection, _policy), VersionText.AboutLaterWork(Versions, Counted) }.OfType<Fact>();

    // Repeats the choice with one late day, with two, and so on, until more days can't help, or until a question arises.
    private static LateDayScores GradeWithLateDays(VersionList versions, AttemptPolicy policy, VersionQuestions questions)
    {
        int usefulDays = Math.Min(LateDaysMax, DaysOfLatestWork(versions));
        List<decimal> points = [];
        for (int days = 1; days <= usefulDays; days++)
        {
            var selection = VersionChoice.GradeAndChoose(versions, policy, days);
            var question = questions.GradeAndAsk(selection, days);
            if (question is not null)
            {
                string problem = $"with {Count(days, "shared late day")}, {question.Problem}";
                return new LateDayScores(points, question with { Problem = problem }) { HasRivals = selection.Rivals.Count > 0 };
            }

            points.Add(selection.Counted.RecallPoints(days) ?? 0);
        }

        return new LateDayScores(points, Question: null);
    }

    // Work that is newer than an answer, or that was not pulled, can't count. But with enough late days, it raises a question.
    private static int DaysOfLatestWork(VersionList versions)
    {
        var newerThanAnswer = versions.Answers
            .SelectMany(answer => answer.LeftOut.HandedIn.Concat(answer.LeftOut.AllCommits).Where(answer.IsNewer));
        var unpulled = versions.Clones.SelectMany(clone => clone.Unpulled);
        return versions.HandedIn.Concat(versions.CompetingCommits).Concat(newerThanAnswer).Concat(unpulled)
            .Max(version => version.Lateness.Days);
    }
}

/// <summary>What shared late days would give a submission.</summary>
/// <param name="Points">The points after the penalty with one day, with two, and so on.</param>
/// <param name="Question">What must be decided before more days can be spent; null if more days change nothing.</param>
internal sealed record LateDayScores(IReadOnlyList<decimal> Points, OpenQuestion? Question)
{
    /// <summary>The scores of a student whom late days don't help.</summary>
    public static readonly LateDayScores None = new([], Question: null);

    /// <summary>Whether the question is about another version than the one that counts.</summary>
    public bool HasRivals { get; init; }
}
