using Labs.Grader.Updating;
using static Labs.Grader.Tests.UpdateCourse;

namespace Labs.Grader.Tests;

/// <summary>Stops an update after each of its steps.</summary>
[TestFixture]
internal sealed class UpdateKillTests
{
    private static readonly (string, string?)[] Work =
        [("labs/a/src/Server.cs", "mine"), ("labs/a/src/Own.cs", "own"), ("labs/a/tests/Suite.cs", "with a log")];

    private static readonly (string, string?)[] Second =
    [
        ("lab", "#!/bin/sh\n# 2\n"), ("course/version", "2\n"), ("course/packages/tool.1.nupkg", null),
        ("course/packages/tool.2.nupkg", "\0two"),
        ("README.md", null), ("README.md/index.md", "2"), ("labs/a/tests/Suite.cs", null), ("labs/a/tests/suite.cs", "2"),
        ("labs/a/src/Server.cs", "2"), ("labs/a/src/Reply.cs", null), ("labs/a/src/Own.cs", "2"), ("labs/a/src/New.cs", "2"),
        ("labs/a/my-tests/Mine.cs", "2"), ("labs/b/lab.json", LabFile("b")), ("labs/b/src/B.cs", "2"),
    ];

    private static readonly (string, string?)[] Third =
    [
        ("course/version", "3\n"), ("course/packages/tool.1.nupkg", null), ("course/packages/tool.3.nupkg", "\0three"),
        ("labs/a/tests/Suite.cs", "3"), ("labs/a/my-tests/Mine.cs", "3"), ("labs/b/lab.json", LabFile("b")), ("labs/b/src/B.cs", "3"),
    ];

    [TestCase(false)]
    [TestCase(true)]
    [Category("Thorough")]
    public void After_a_kill_at_any_step_the_same_update_or_a_later_one_gives_the_same_repository(bool isLater)
    {
        using var handouts = new UpdateCourse();
        string second = handouts.Release(2, Second);
        string last = isLater ? handouts.Release(3, Third) : second;
        var expected = Snapshot(last);
        (expected["labs/a/src/Server.cs"], expected["labs/a/src/Own.cs"]) = ("mine", "own");
        int count = Writer(handouts, second, Work).Steps().Count();
        Assert.That(count, Is.GreaterThan(Second.Length));

        for (int done = 0; done <= count; done++)
        {
            using var course = new UpdateCourse();
            foreach (var (_, step) in Writer(course, second, Work).Steps().Take(done)) step();
            string version = File.ReadAllText(course.In("course/version")).Trim();
            Assert.That(course.In($"course/packages/tool.{version}.nupkg"), Does.Exist, $"the tool after {done} steps");

            course.Update(last);

            Assert.That(Snapshot(course.Repository), Is.EqualTo(expected), $"after {done} steps");
            Assert.That(course.Copies("labs/a/tests/"), Is.Not.Empty.And.All.EqualTo("with a log"), $"after {done} steps");
            Assert.That(course.Update(last), Does.StartWith("You already have"));
        }
    }

    [Test]
    public void A_file_that_is_saved_during_the_update_is_not_replaced()
    {
        using var course = new UpdateCourse();
        string handout = course.Release(2, ("labs/a/src/Server.cs", "2"), ("labs/a/src/New.cs", "2"));

        foreach (string path in (string[])["labs/a/src/New.cs", "labs/a/src/Server.cs"])
        {
            var writer = Writer(course, handout, []);
            course.Edit((path, "just saved"));
            Assert.That(
                () => writer.Run(CommandHost.Silent()),
                Throws.TypeOf<InputException>().With.Message.Contains($"stopped at {path}"));
        }

        course.Update(handout);
        Assert.That(Snapshot(course.In("labs/a/src")).Values.Count(text => text == "just saved"), Is.EqualTo(2));
    }

    private static UpdateWriter Writer(UpdateCourse course, string handout, (string, string?)[] work)
    {
        course.Edit(work);
        var from = RepositoryState.Read(course.Repository, force: false);
        return new UpdateWriter(
            UpdatePlanner.Plan(from, HandoutSource.Read(handout, null, CommandHost.Silent()), force: false), "report");
    }
}
