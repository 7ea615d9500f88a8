using System.Text.RegularExpressions;

namespace Labs.Grader.Tests;

/// <summary>Checks that messages show warnings, and name files by paths that exist.</summary>
public sealed class SourcePathTests
{
    private const string Save = "_node.Persister.Save(new Saved(value));";
    private const string Scenarios = "labs/keeper/tests/KeeperScenarios.cs";

    [TestCase("retur;")]
    [TestCase("Thread.Sleep(1);")]
    [TestCase("if (value.Length > 0) throw new FormatException();", Scenarios)]
    [TestCase("while (value.Length > 0) { }", Scenarios)]
    [Category("Thorough")]
    public void Every_path_exists_from_the_root_also_in_annotations_and_reports(string statement, params string[] otherPaths)
    {
        using var course = With(statement);

        var outcome = LabsProcess.RunWith(
            [("LABS_ROOT", course.Root), ("GITHUB_ACTIONS", "true"), ("GITHUB_WORKSPACE", course.Root)],
            course.Root,
            ["grade", "keeper", "--scenario", "A_written*", "--trials", "1", "--jobs", "1", "--markdown", "report.md"]);

        string all = outcome.Output + outcome.Error + File.ReadAllText(course.PathOf("report.md"));
        var paths = Regex.Matches(all, @"[\w/.-]+\.cs\b").Select(path => path.Value).Distinct().ToList();
        Assert.That(paths, Is.EqualTo(otherPaths.Prepend(KeeperCourse.Server)), all);
        Assert.That(paths.Select(course.PathOf), Has.All.Exist);
        Assert.That(outcome.Output, Does.Contain($"::error file={KeeperCourse.Server},line="));
    }

    [Test]
    public void A_path_begins_at_the_working_directory_in_any_layout()
    {
        using var course = With("retur;");
        Directory.Move(course.PathOf("labs/keeper/src"), course.PathOf("loose"));

        Assert.That(course.Run("check", "keeper", "--submission", "loose").Error, Does.Contain("\nloose/KeeperServer.cs:"));
    }

    [Test]
    public void Warnings_are_shown_and_cost_nothing()
    {
        using var course = With($"int unused; string? none = value.Length < 0 ? null : value; value = none.Trim(); {Save}");

        var check = course.Run("check", "keeper");
        var grade = course.Grade("--trials", "1");

        Assert.That((check.Status, grade.Status), Is.EqualTo((0, 0)));
        Assert.That(
            new[] { check.Output, grade.Output },
            Is.All.Match($@"(?m)^{KeeperCourse.Server}:\d+:\d+: warning CS8602: (.*\n)+{KeeperCourse.Server}:\d+:\d+: warning CS0168: "));
    }

    [Test]
    public void The_analyzers_warnings_come_first()
    {
        using var course = With($"int unused; _ = System.Text.Json.JsonSerializer.Serialize((1, 2)); {Save}");

        Assert.That(course.Run("check", "keeper").Output, Does.Match($@"^{KeeperCourse.Server}:\d+:\d+: warning LABS008: "));
    }

    private static KeeperCourse With(string statement)
    {
        var course = new KeeperCourse();
        course.Write(
            KeeperCourse.Server, File.ReadAllText(course.PathOf(KeeperCourse.Server)).Replace(Save, statement, StringComparison.Ordinal));
        return course;
    }
}
