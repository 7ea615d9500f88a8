using System.Text.Json;
using System.Text.Json.Nodes;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Tests the command that shows the last points.</summary>
public sealed class StatusTests
{
    private const string TestRun = """
        {"schema":"labs-test/1","sources":{"sourceHash":"","labHash":"","models":[]},"scenarios":2,
         "outcomes":{"A_written_value_survives_a_crash":"Failed"},"requiredParts":["A"]}
        """;

    [Test]
    public void A_run_of_dotnet_test_is_shown_without_points()
    {
        using var course = new KeeperCourse();
        course.Write(".labs/keeper/test-A.json", TestRun);

        Assert.That(course.Run("status").Output, Does.StartWith("""
            keeper: not graded yet
              A  A value that survives  dotnet test: 1 failed, 1 not run, sources changed since
              next: dotnet test labs/keeper/tests --filter TestCategory=A
            """));
    }

    [Test]
    public void A_grade_replaces_a_run_of_dotnet_test()
    {
        using var course = new KeeperCourse();
        course.Write(".labs/keeper/test-A.json", TestRun);

        course.Grade("--trials", "1");
        course.Write("labs/keeper/src/New.cs", "");

        Assert.That(course.Run("status").Output, Does.Contain("100 of 100").And.Not.Contain("dotnet test"));
    }

    [TestCase("--trials", "1")]
    [TestCase("--seed", "0xc")]
    public void A_grade_with_other_trials_replaces_no_failure_of_the_same_sources(string option, string value)
    {
        const string Name = "A_written_value_survives_a_crash";
        using var course = new KeeperCourse();
        var catalog = new LabCatalog(course.Root);
        var suite = catalog.LoadSuite("keeper").Suite;
        course.Grade("--trials", "1");
        var grade = new LastGrades(catalog).Find("keeper", "A")!;

        course.Write(".labs/keeper/test-A.json", TestRunOfToday(course, suite.Lab));
        Assert.That(StatusAfterGrade(), Does.Contain("dotnet test: 1 failed"));

        new WatchRecords(catalog, "keeper").Store("A", grade.SubmissionHash, WatchOutcome.Failed, Name);
        Assert.That(StatusAfterGrade(), Does.Contain("failed in watch"));

        var failed = grade.Tests.Select(test => test with { Verdict = TestVerdict.Failed, Score = 0 });
        new LastGrades(catalog).Store(catalog.LoadSuite("keeper"), grade with { Tests = [.. failed] });
        Assert.That(StatusAfterGrade(), Does.Contain("2 of 2 scenarios failed"));

        course.Write("labs/keeper/src/Fixed.cs", "internal class Fixed;");
        Assert.That(StatusAfterGrade(), Does.Contain("100 of 100"));

        string StatusAfterGrade()
        {
            Assert.That(course.Grade(option, value).Status, Is.Zero);
            return course.Run("status").Output;
        }
    }

    [Test]
    public void A_pass_in_watch_keeps_its_points_until_the_next_grade()
    {
        using var course = new KeeperCourse();
        string server = File.ReadAllText(course.PathOf(KeeperCourse.Server));
        var records = new WatchRecords(new LabCatalog(course.Root), "keeper");
        course.Write(KeeperCourse.Server, server.Replace("new Saved(value)", "new Saved(\"\")", StringComparison.Ordinal));
        course.Grade("--trials", "1");

        WatchFinds(server, WatchOutcome.AllTrials, points: 100);
        WatchFinds($"{server}// one", WatchOutcome.OneTrial);
        Expect("100 of 100 in watch; then one trial of each scenario passed in watch", "grade");
        WatchFinds($"{server}// two", WatchOutcome.Failed, "Search_in_crashes");
        Expect("100 of 100 in watch; then 'Search in crashes' failed in watch", "watch");
        WatchFinds(server, WatchOutcome.OneTrial);
        Expect("100 of 100, all scenarios passed in watch", "search");
        course.Grade("--trials", "1");
        Expect("100 of 100, with fewer trials than a grade", "grade");

        void WatchFinds(string source, WatchOutcome outcome, string scenario = "", int points = 0)
        {
            course.Write(KeeperCourse.Server, source);
            records.Store("A", SourceHashOf(course), outcome, scenario, points);
        }

        void Expect(string part, string next) => Assert.That(
            course.Run("status", "keeper").Output,
            Is.EqualTo($"keeper: 100 of 100 points\n  A  A value that survives  {part}\n  next: ./lab {next} keeper\n\n"));
    }

    [Test]
    public void The_grade_of_the_skeleton_is_dropped_once_later_work_has_run()
    {
        using var course = new KeeperCourse();
        string server = File.ReadAllText(course.PathOf(KeeperCourse.Server));
        course.Write(KeeperCourse.Server, File.ReadAllText(Path.Combine(LabsProcess.Root, KeeperCourse.Server)));
        course.Grade("--trials", "1");
        course.Write(KeeperCourse.Server, server);
        string before = course.Run("status").Output;

        new WatchRecords(new LabCatalog(course.Root), "keeper").Store("A", SourceHashOf(course), WatchOutcome.OneTrial);

        Assert.That(before, Does.StartWith("keeper: 0 of 100 points\n"));
        Assert.That(course.Run("status").Output, Does.StartWith(
            "keeper: not graded yet\n  A  A value that survives  one trial of each scenario passed in watch\n"));
    }

    [TestCase("A_written_value_survives_a_crash", "failed", true, false)]
    [TestCase("A_written_value_survives_a_crash", "failed", false, true)]
    [TestCase("A_written_value_survives_a_crash", "edited", true, true)]
    [TestCase("Search_in_crashes", "edited", false, false)]
    public void A_failure_in_watch_ends_when_its_scenario_passes_all_trials_or_one_with_other_sources(
        string passed, string sourceHash, bool isQuick, bool isForgotten)
    {
        using var course = new KeeperCourse();
        var catalog = new LabCatalog(course.Root);
        var records = new WatchRecords(catalog, "keeper");
        records.Store("A", "failed", WatchOutcome.Failed, "A_written_value_survives_a_crash");

        records.ForgetFailure(catalog.LoadSuite("keeper").Suite.Find(passed)!, sourceHash, isQuick);

        Assert.That(records.Find("A") is null, Is.EqualTo(isForgotten));
    }

    [Test]
    public void Labs_are_listed_in_the_order_of_the_course()
    {
        using var course = new KeeperCourse();
        course.Write("labs/echo/lab.json", File.ReadAllText(Path.Combine(LabsProcess.Root, "labs/echo/lab.json")));
        course.Write("labs/README.md", "1. [`keeper`](keeper/README.md)\n2. [`echo`](echo/README.md)\n");

        Assert.That(course.Run("status").Output, Does.StartWith("Not begun: keeper, echo\n"));
    }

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
    public void A_grade_is_old_after_an_update_of_the_course()
    {
        using var course = new KeeperCourse();
        course.Grade("--trials", "1");

        course.Write(CourseRelease.ManifestName, """{ "release": 2, "id": "5f0c2a9e" }""");

        Assert.That(
            course.Run("status", "keeper").Output,
            Does.Contain("100 points, graded before the last update\n").And.Contain("100 of 100, lab updated since\n"));
    }

    [Test]
    public void A_grade_on_a_model_is_shown_and_the_next_command_uses_the_model()
    {
        using var course = new KeeperCourse();
        foreach (string file in (string[])["labs/echo/lab.json", "labs/relay/lab.json", "labs/relay/src/RelayServer.cs"])
            course.Write(file, File.ReadAllText(Path.Combine(LabsProcess.Root, file)));
        string[] grade = ["grade", "relay", "--with-model", "echo", "--part", "A", "--submission", course.PathOf("labs")];
        LabsProcess.RunIn(course.Root, [.. grade, "--json", "result.json"]);

        course.Write(".labs/relay/part-A.json", File.ReadAllText(course.PathOf("result.json")));

        Assert.That(
            course.Run("status", "relay").Output,
            Does.Contain(", on the model of echo\n").And.Contain(" relay --with-model echo").And.Not.Contain("sources changed"));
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

    private static string SourceHashOf(KeeperCourse course)
    {
        var catalog = new LabCatalog(course.Root);
        return SourcesToCompile.HashOf(new SubmissionChoice(catalog, null, []), catalog.LabOf("keeper"));
    }

    // Only the framework knows how it hashes the sources.
    private static string TestRunOfToday(KeeperCourse course, Lab lab)
    {
        var read = typeof(Lab).Assembly.GetType("Labs.Testing.TestedSources")!.GetMethod("Read")!;
        var run = JsonNode.Parse(TestRun)!;
        object? sources = read.Invoke(null, [course.Root, lab, lab.WithModel, null]);
        run["sources"] = JsonSerializer.SerializeToNode(sources, JsonSerializerOptions.Web);
        return run.ToJsonString();
    }
}
