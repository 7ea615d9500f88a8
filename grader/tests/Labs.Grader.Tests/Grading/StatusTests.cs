using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Tests the command that shows the last points.</summary>
public sealed class StatusTests
{
    [Test]
    public void A_lab_is_begun_when_a_file_changes_in_more_than_its_line_ends()
    {
        using var course = new KeeperCourse();
        course.Write($"labs/keeper/{Skeleton.FileName}", Skeleton.Listing(course.PathOf("labs/keeper")));
        course.Write(KeeperCourse.Server, File.ReadAllText(course.PathOf(KeeperCourse.Server)).ReplaceLineEndings("\r\n"));
        course.Write("labs/keeper/src/obj/Generated.cs", "");

        string before = course.Run("status").Output;
        course.WriteMine("");

        Assert.That(before, Does.StartWith("Not begun: keeper\n  next: choose a lab"));
        Assert.That(course.Run("status").Output, Does.StartWith("keeper: not graded yet\n").And.Contain("  next: ./lab grade keeper\n"));
    }

    [Test]
    public void The_status_follows_the_grades_and_the_sources()
    {
        using var course = new KeeperCourse();
        string server = File.ReadAllText(course.PathOf(KeeperCourse.Server));

        course.Grade("--scenario", "A_written*", "--trials", "1");
        Expect("not graded yet", "not graded", "grade keeper");
        course.Grade("--trials", "1");
        Expect("100 of 100 points", "100 of 100, with fewer trials than a grade", "grade keeper");
        course.Grade();
        course.WriteMine(MyTestsTests.Failing);
        course.Grade("--mine");
        Expect("100 of 100 points", "100 of 100", "search keeper");
        course.Write(KeeperCourse.Server, server.Replace("new Saved(value)", "new Saved(\"\")", StringComparison.Ordinal));
        Expect("100 of 100 points", "100 of 100, sources changed since", "grade keeper");
        course.Grade();
        Expect("0 of 100 points", "0 of 100, 2 of 2 scenarios failed", "watch keeper --part A");
        course.Write(".labs/keeper/part-A.json", "{");
        Expect("not graded yet", "not graded", "grade keeper");

        void Expect(string points, string part, string next) => Assert.That(
            course.Run("status", "keeper").Output, Is.EqualTo($"keeper: {points}\n  A  A value that survives  {part}\n  next: ./lab {next}\n\n"));
    }
}
