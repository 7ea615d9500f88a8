namespace Labs.Grader.Tests.Terms;

/// <summary>Counts the questions and the grades of 40 ordinary students, who are graded as the guide says.</summary>
[Platform(Exclude = "Win")]
[Category("Thorough")]
public sealed class OrdinaryClassTests
{
    private const int Students = 40;

    private static readonly Week Week = new(0, new DateTimeOffset(2026, 10, 15, 23, 59, 0, TimeSpan.FromHours(2)), Weight: 30)
    {
        Cost = 10,
        IsPercent = true,
        Period = "day",
        LastDay = 3,
    };

    [TestCase(1, 2, 14)]
    [TestCase(2, 8, 30, Category = "Long")]
    public void A_later_week_has_at_most_two_questions_and_one_extra_grade_for_each_student(int seed, int commitsMin, int commitsMax) =>
        AssertCosts(seed, commitsMin, commitsMax, hasNextPart: false, extraGradesMax: Students);

    // Each late day's last commit could raise the score of a student who lacks points.
    [TestCase(1, 2, 14, Category = "Long")]
    [TestCase(2, 8, 30)]
    public void Work_on_the_next_part_costs_some_more_grades_but_no_question(int seed, int commitsMin, int commitsMax) =>
        AssertCosts(seed, commitsMin, commitsMax, hasNextPart: true, extraGradesMax: Students * 3 / 2);

    private static void AssertCosts(int seed, int commitsMin, int commitsMax, bool hasNextPart, int extraGradesMax)
    {
        var random = new Random(seed);
        var teams =
            from team in Enumerable.Range(0, Students)
            let student = new Student(2 * team, [new StudentWeek(null, null, null, IsExcused: false, IsExcusedOnPlatform: false)])
            let history = new OrdinaryHistory(random, Week, commitsMin, commitsMax) { HasNextPart = hasNextPart }
            select new Team([student], [history.Draw()], HasCopy: false);

        using var run = new TermRun(new Term(seed, "git", "best", LateDays: 0, [Week], [.. teams]));

        int questions = run.Term.Students.Count(one => run.Cell(one, Week, "state") == "unresolved");
        int grades = run.Term.Students.Sum(one => run.VersionsGraded(one, Week));
        TestContext.Out.WriteLine($"Seed {seed}: {questions} questions, and {grades - Students} extra grades.");
        Assert.That(questions, Is.AtMost(2));
        Assert.That(grades, Is.InRange(Students, Students + extraGradesMax));
    }
}
