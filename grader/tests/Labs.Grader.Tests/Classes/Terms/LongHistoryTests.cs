namespace Labs.Grader.Tests.Terms;

/// <summary>Tests a student who commits on each of twelve days after the deadline, and never gets all points.</summary>
[Platform(Exclude = "Win")]
[Category("Thorough")]
public sealed class LongHistoryTests
{
    private static readonly DateTimeOffset Due = new(2026, 10, 1, 23, 59, 0, TimeSpan.FromHours(2));
    private static readonly Week Week = new(0, Due, Weight: 30) { Cost = 10, IsPercent = true, Period = "day" };

    [Test]
    public void A_question_about_many_late_days_holds_back_only_a_total_that_can_spend_them()
    {
        using var run = new TermRun(TermOf(extensionHours: null));
        var student = run.Term.Students.Single();
        decimal? right = new TrueScore(run.Term, student, Week).With(lateDays: 0);
        Assert.That((run.Score(student, Week), run.Score(student, null)), Is.EqualTo((right, right)));

        string output = run.Course(lateDays: 20);
        Assert.That(run.Score(student, null), Is.Null);
        Assert.That(output, Does.Contain("only 8 earlier commits are graded. To decide, in decisions.csv, write 'counts'"));

        string first = SampleGradebook.Column(run.Folder.Read("A/decisions.csv"), "submission")[0];
        run.Folder.Write("A/decisions.csv", $"submission,student\n{first},counts\n");
        run.Grade();
        Assert.That(run.Score(student, null), Is.EqualTo(right));
    }

    [Test]
    public void A_long_extension_raises_no_question()
    {
        using var run = new TermRun(TermOf(extensionHours: 14 * 24));

        TermCheck.AssertTrue(run);
    }

    private static Term TermOf(int? extensionHours)
    {
        var student = new Student(0, [new StudentWeek(extensionHours, null, null, IsExcused: false, IsExcusedOnPlatform: false)]);
        var steps = Enumerable.Range(0, 13).Select(day => new Step(new Work(6, day + 1), Week.Due.AddDays(day), day == 0 ? [] : [day - 1]));
        return new Term(Seed: 1, "git", "best", LateDays: 3, [Week], [new Team([student], [new History([.. steps])], HasCopy: false)]);
    }
}
