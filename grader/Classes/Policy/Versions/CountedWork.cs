using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Works out which version of a submission counts for the score, what the instructor must be asked first, and what the submission
/// would get with shared late days.</summary>
/// <remarks>
/// <para>A student may have several <i>versions</i> (<see cref="WorkVersion"/>): uploads, folders within an upload, and commits. Given the
/// list of those that may count, <see cref="GradeAndChoose"/> takes three steps:</para>
/// <para>1. <see cref="VersionChoice"/> selects one version, and names any <i>rivals</i>: versions that should perhaps count
/// instead.</para>
/// <para>2. <see cref="VersionQuestions"/> turns a rival or an unclear time into a question, which holds back the score until the
/// instructor answers it.</para>
/// <para>3. If there is no question, both steps are repeated for each number of <i>shared late days</i>. These are penalty-free days that a
/// student can spend on any lab. Each day may let a later version win, and it is not yet known how many days this lab will get.</para>
/// <para>Within one penalty period, usually a day, a commit that compiles supersedes its ancestors. Otherwise <c>--attempts best</c> would
/// have to grade each student's whole history. Uploads don't supersede each other in this way.</para>
/// <para>Grading a version may take minutes, so a version must be graded only if it can change the score. In this folder, a public method
/// may start grading only if its name begins with <c>Grade</c>; <c>Recall</c> methods use the results fetched so far. The dry run, the real
/// grading and the gradebook all use this code, and differ only in how they supply the results.</para>
/// </remarks>
internal sealed class CountedWork
{
    // The most shared late days that can go to one lab, as documented in grader/reference/limits.md.
    private const int LateDaysMax = 60;

    private readonly VersionSelection _selection;
    private readonly VersionResults _results;
    private readonly AttemptPolicy _policy;

    private CountedWork(VersionSelection selection, VersionResults results, AttemptPolicy policy)
    {
        _selection = selection;
        _results = results;
        _policy = policy;
    }

    /// <summary>The version that counts without shared late days.</summary>
    public WorkVersion Counted => _selection.Counted;

    /// <summary>The versions from which <see cref="Counted"/> was chosen.</summary>
    public required VersionList Versions { get; init; }

    /// <summary>What the instructor must decide before the score is final; null if nothing is unclear.</summary>
    public required OpenQuestion? Question { get; init; }

    /// <summary>The points with shared late days.</summary>
    public required LateDayScores WithLateDays { get; init; }

    /// <summary>Whether the choice needed a result that doesn't exist yet, as in a dry run.</summary>
    public bool AwaitsResult => _results.AwaitsResult;

    /// <summary>Chooses a version for each number of late days, grading only the versions that can affect the outcome.</summary>
    /// <param name="submission">The submission's name.</param>
    /// <param name="othersHaveTimes">Whether most of the class's submissions have a time, which makes a missing time suspicious.</param>
    public static CountedWork GradeAndChoose(
        string submission, VersionList versions, VersionResults results, AttemptPolicy policy, bool othersHaveTimes)
    {
        // The order of these steps matters. They share one limit on the number of graded commits, and each step sees whether the earlier
        // steps have found a result missing.
        var questions = new VersionQuestions(submission, versions, results, policy, othersHaveTimes);
        var selection = VersionChoice.GradeAndChoose(versions, policy, lateDays: 0);
        // An override is a submission time that the instructor has entered. The first question is which version it was meant for.
        var question = questions.GradeAndAskAboutOverride(selection) ?? questions.GradeAndAsk(selection, lateDays: 0);
        var withLateDays = question is null ? GradeWithLateDays(versions, policy, questions) : LateDayScores.None;

        // A question that arises only with late days normally holds back the course total, and not this lab's score. But a 0 must not be
        // published while another version could still get points, so in that case ask right away.
        if (withLateDays.HasRivals && selection.Counted.RecallPoints(lateDays: 0) == 0)
            question = withLateDays.Question;

        return new CountedWork(selection, results, policy) { Versions = versions, Question = question, WithLateDays = withLateDays };
    }

    /// <summary>Lists the notes about other versions for the explanation of the score, such as why an earlier commit counts.</summary>
    public IEnumerable<ScoreFact> FactsAboutOtherVersions() =>
        new[] { VersionText.WhyThisVersion(Versions, _selection, _policy), VersionText.AboutLaterWork(Versions, Counted) }
            .OfType<ScoreFact>();

    // Repeats the choice with one late day, with two, and so on, until more days can't help, or until a question arises.
    private static LateDayScores GradeWithLateDays(VersionList versions, AttemptPolicy policy, VersionQuestions questions)
    {
        int usefulDays = Math.Min(LateDaysMax, MaxDaysLate(versions));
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

            // The points are null if the result is missing, as in a dry run.
            points.Add(selection.Counted.RecallPoints(days) ?? 0);
        }

        return new LateDayScores(points, Question: null);
    }

    // Returns how many days late the latest relevant version is, since more late days than that change nothing.
    private static int MaxDaysLate(VersionList versions)
    {
        // Two kinds of work can't count, but may raise a question once there are enough late days:
        // - versions that arrived after the instructor's answer (a choice of the version that counts), and that the answer excludes;
        // - commits that were fetched into a clone, but not pulled.
        var newerThanAnswer = versions.Answers
            .SelectMany(answer => answer.ExcludedVersions.HandedIn.Concat(answer.ExcludedVersions.AllCommits).Where(answer.Predates));
        var unpulled = versions.Clones.SelectMany(clone => clone.Unpulled);
        return versions.HandedIn.Concat(versions.CompetingCommits).Concat(newerThanAnswer).Concat(unpulled)
            .Max(version => version.Lateness.Days);
    }
}

/// <summary>The points that a submission would get with each number of shared late days.</summary>
/// <param name="Points">The points after the penalty: index 0 is for one late day, index 1 for two, and so on.</param>
/// <param name="Question">The question that arises with one more day than <paramref name="Points"/> covers; null if further days change
/// nothing.</param>
internal sealed record LateDayScores(IReadOnlyList<decimal> Points, OpenQuestion? Question)
{
    /// <summary>The scores of a student whom late days don't help.</summary>
    public static readonly LateDayScores None = new([], Question: null);

    /// <summary>Whether the choice that raised <see cref="Question"/> had rivals: versions that should perhaps count instead.</summary>
    public bool HasRivals { get; init; }
}
