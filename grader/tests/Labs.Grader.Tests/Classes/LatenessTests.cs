using Labs.Grader.Classes;

namespace Labs.Grader.Tests;

/// <summary>Tests a late penalty together with a student's late days and other attempts.</summary>
public sealed class LatenessTests
{
    private static readonly Deadline Due = Deadline.Read("2026-10-15 23:59 UTC, 10% a day, 1 free day");

    [TestCase(0, 80)]
    [TestCase(1, 90)]
    [TestCase(2, 100)]
    [TestCase(3, 100)]
    public void A_students_late_days_add_to_the_free_days_of_the_lab(int lateDays, int score) =>
        Assert.That(LatenessOf(Attempt(day: 18)).ScoreAfterPenalty(100, lateDays), Is.EqualTo(score));

    // The late attempt keeps 48 of its 60 points.
    [TestCase(47, true)]
    [TestCase(49, false)]
    public void The_best_attempt_is_the_one_with_the_most_points_after_its_penalty(int punctualScore, bool lateCounts)
    {
        var late = Attempt(day: 18);
        var punctual = Attempt(day: 15) with { AttemptsAgo = 1 };
        var results = new VersionResults(maxScore: 100, one => SampleResult.Of("a", one.AttemptsAgo == 0 ? 60 : punctualScore));
        var versions =
            new VersionFinder(new ClassSubmission("ana", [late, punctual]), [], (_, one) => LatenessOf(one), results, VersionRounds.None)
            .Find(replaced: [], AttemptPolicy.Ask);

        var counted = VersionChoice.GradeAndChoose(versions, AttemptPolicy.Best, lateDays: 0).Counted.LoadSources();

        Assert.That(counted.Label, Is.EqualTo(lateCounts ? late.Label : punctual.Label));
    }

    private static SubmittedVersion Attempt(int day) => new($"day {day}", "") { At = Moment.Parse($"2026-10-{day} 12:00") };

    private static Lateness LatenessOf(SubmittedVersion attempt) => new("ana", attempt, authors: [], team: [], Due, TimeBindings.None);
}
