namespace Labs.Grader.Tests.Terms;

/// <summary>Tests students who have more competing commits than the grader grades, and who never get all points.</summary>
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

    [TestCase(8, false)]
    [TestCase(9, true)]
    public void Late_work_raises_a_question_only_after_more_than_eight_commits_that_do_not_compile(int brokenCommits, bool isAsked)
    {
        var skeleton = new Step(Work.Skeleton, Due.AddDays(-7));
        var broken = Enumerable.Range(1, brokenCommits).Select(id => new Step(new Work(Passes: null, id), Due.AddHours(id - 24), id - 1));
        var late = new Step(new Work(Passes: 6, Id: 100), Due.AddDays(2), brokenCommits);

        using var run = new TermRun(TermOf(extensionHours: null, [skeleton, .. broken, late]));

        var student = run.Term.Students.Single();
        Assert.That(run.Cell(student, Week, "state") == "unresolved", Is.EqualTo(isAsked));
        Assert.That(new TrueScore(run.Term, student, Week).IsOrdinary, Is.EqualTo(!isAsked));
        TermCheck.AssertTrue(run);
    }

    // The student commits at the deadline, and on each of the next twelve days.
    private static Term TermOf(int? extensionHours)
    {
        var steps = Enumerable.Range(0, 13).Select(day => new Step(new Work(6, day + 1), Week.Due.AddDays(day), day == 0 ? [] : [day - 1]));
        return TermOf(extensionHours, steps);
    }

    private static Term TermOf(int? extensionHours, IEnumerable<Step> steps)
    {
        var student = new Student(0, [new StudentWeek(extensionHours, null, null, IsExcused: false, IsExcusedOnPlatform: false)]);
        return new Term(Seed: 1, "git", "best", LateDays: 3, [Week], [new Team([student], [new History([.. steps])], HasCopy: false)]);
    }
}
