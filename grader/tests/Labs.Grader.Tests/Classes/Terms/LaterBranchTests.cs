namespace Labs.Grader.Tests.Terms;

/// <summary>Tests a clone that has the skeleton checked out, and later work on other branches, under <c>--attempts latest</c>.</summary>
[Platform(Exclude = "Win")]
[Category("Thorough")]
public sealed class LaterBranchTests
{
    private static readonly DateTimeOffset Due = new(2026, 10, 1, 23, 59, 0, TimeSpan.FromHours(2));
    private static readonly Week Week = new(0, Due, Weight: 30) { Cost = 10 };
    private static readonly Work Begun = new(Passes: 2, Id: 1);
    private static readonly Work Finished = new(Passes: 99, Id: 2);
    private static readonly Work Failing = new(Passes: 0, Id: 3);

    [Test]
    public void A_squashed_branch_does_not_hide_an_unmerged_one() =>
        Assert.That(ScoreAfter((Finished, 0), (Begun, 0), (Begun, 0), (Work.Skeleton, 3)), Is.Null);

    [Test]
    public void A_branch_that_undoes_its_work_does_not_hide_another() =>
        Assert.That(ScoreAfter((Finished, 0), (Begun, 0), (Work.Skeleton, 2), (Work.Skeleton, 0)), Is.Null);

    [TestCase(0)]
    [TestCase(1)]
    public void A_commit_without_points_does_not_hide_unmerged_work(int parent) =>
        Assert.That(ScoreAfter((Finished, 0), (Failing, parent), (Work.Skeleton, 0)), Is.Null);

    [Test]
    public void A_squash_includes_the_earlier_commits_of_its_branch() =>
        Assert.That(ScoreAfter((Begun, 0), (Finished, 1), (Finished, 0), (Work.Skeleton, 3)), Is.Zero);

    [Test]
    public void A_branch_without_points_raises_no_question() => Assert.That(ScoreAfter((Failing, 0), (Work.Skeleton, 0)), Is.Zero);

    // Commit 0 is the skeleton, and the last commit is checked out. The score is null while a question is open.
    private static decimal? ScoreAfter(params (Work Work, int Parent)[] commits)
    {
        var start = Week.Due.AddDays(-1);
        var steps = commits.Select((commit, index) => new Step(commit.Work, start.AddHours(index + 1), commit.Parent));
        var history = new History([new Step(Work.Skeleton, start), .. steps]);
        var student = new Student(0, [new StudentWeek(null, null, null, IsExcused: false, IsExcusedOnPlatform: false)]);
        var team = new Team([student], [history], HasCopy: false);
        using var run = new TermRun(new Term(Seed: 1, "git", "latest", LateDays: 0, [Week], [team]));
        return run.Score(student, Week);
    }
}
