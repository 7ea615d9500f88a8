using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Decides which of a student's uploads or commits counts for a lab's score, and whether the instructor must be asked something
/// first.</summary>
/// <remarks>
/// <para>The decision depends on <i>shared late days</i>: penalty-free days that a student can spend on any lab. They are allotted later,
/// when the course total is computed, so this class works out the points for every useful number of days.</para>
/// <para>For example, the version with the most points counts, and each late day costs 10 %. Ana's punctual upload scores 85 of 100, and
/// her second upload, two days late, scores 100. <see cref="GradeAndChoose"/> takes three steps:</para>
/// <list type="number">
/// <item><see cref="VersionChoice"/> selects a version without late days. That is the first upload, because 85 beats 80. It also names any
/// <i>rivals</i>: versions that should perhaps count instead.</item>
/// <item><see cref="VersionQuestions"/> turns a rival or an unclear time into a question, which holds back the score.</item>
/// <item>If there is no question, both steps are repeated with one late day, and with two. The second upload then wins, so
/// <see cref="WithLateDays"/> has the points 90 and 100.</item>
/// </list>
/// <para>Grading a version may take minutes, so grade only what can change the score. In this folder, a public method may start grading
/// only if its name begins with <c>Grade</c>; <c>Recall</c> methods use the results fetched so far. The dry run, the real grading and the
/// gradebook all use this code, and differ only in how they supply the results. Check a change with <c>VersionChoiceTests</c> and
/// <c>TermTruthTests</c>.</para>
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

    /// <summary>Whether <see cref="Counted"/> is only a placeholder, because the best of several versions counts, and one of them has no
    /// result yet.</summary>
    public bool IsChoiceOpen => _policy == AttemptPolicy.Best && !Versions.IsChosenByInstructor
        && (Versions.HandedIn.Count > 1 || Counted.PastRecord is not null || Counted.LoadSources().IsCommitNotCheckedOut)
        && _selection.Rivals.Append(Counted).Any(version => version.Recall().Stage == VersionStage.NotGradedYet);

    /// <summary>Chooses a version for each number of late days, grading only the versions that can affect the outcome.</summary>
    /// <param name="submission">The submission's name.</param>
    /// <param name="results">The cache through which every version in <paramref name="versions"/> is graded.</param>
    /// <param name="othersHaveTimes">Whether most of the class's submissions have a time, which makes a missing time suspicious.</param>
    public static CountedWork GradeAndChoose(
        string submission, VersionList versions, VersionResults results, AttemptPolicy policy, bool othersHaveTimes)
    {
        // The order of these steps matters, because they all change 'results'. They share its budget of graded commits, first come, first
        // served. It also remembers that a result was missing, which suppresses some later questions.
        var questions = new VersionQuestions(submission, versions, results, policy, othersHaveTimes);
        var selection = VersionChoice.GradeAndChoose(versions, policy, lateDays: 0);
        // If the instructor has entered a submission time by hand (an override), first settle which version it was meant for.
        var question = questions.GradeAndAskAboutOverride(selection) ?? questions.GradeAndAsk(selection, lateDays: 0);
        var withLateDays = question is null ? GradeWithLateDays(versions, policy, questions) : LateDayScores.None;

        // A question that arises only with late days normally leaves this lab's score alone, and holds back just the student's total over
        // all labs. But if the lab's score is 0 and the question is about rivals, another version could still get points. That 0 must not
        // be published, so ask right away. Null points are a missing result, and not a 0.
        if (withLateDays.HasRivals && selection.Counted.RecallPoints(lateDays: 0) == 0)
            question = withLateDays.Question;

        return new CountedWork(selection, results, policy) { Versions = versions, Question = question, WithLateDays = withLateDays };
    }

    /// <summary>Lists the notes about other versions for the explanation of the score, such as why an earlier commit counts.</summary>
    public IEnumerable<ScoreFact> FactsAboutOtherVersions() => IsChoiceOpen
        ? [new(VersionText.OpenChoice, ReviewReasons.Version)]
        : new[] { VersionText.WhyThisVersion(Versions, _selection, _policy), VersionText.AboutLaterWork(Versions, Counted) }
            .OfType<ScoreFact>();

    // Repeats the choice with one late day, with two, and so on, until more days can't help, or until a question arises.
    private static LateDayScores GradeWithLateDays(VersionList versions, AttemptPolicy policy, VersionQuestions questions)
    {
        // More late days than the latest version needs change nothing.
        int usefulDays = Math.Min(LateDaysMax, versions.WhoseTimeMatters.Max(version => version.Lateness.Days));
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

            // If the result is missing, as in a dry run, 0 fills the day's place in the list.
            points.Add(selection.Counted.RecallPoints(days) ?? 0);
        }

        return new LateDayScores(points, Question: null);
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
