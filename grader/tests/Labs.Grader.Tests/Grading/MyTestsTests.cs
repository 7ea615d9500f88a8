using System.Text.RegularExpressions;

namespace Labs.Grader.Tests;

/// <summary>Tests the commands on a student's own scenarios and plans.</summary>
public sealed class MyTestsTests
{
    /// <summary>A scenario that passes.</summary>
    internal const string Passing =
        "[Scenario(Part = \"A\", Servers = 1, Trials = 2)] public Task It_writes(KeeperCluster c) => c.Servers[0].WriteAsync(\"a\");";

    /// <summary>A scenario that fails on a correct solution.</summary>
    internal const string Failing = """
        [Scenario(Part = "A", Servers = 1, Trials = 2)] public async Task It_forgets(KeeperCluster c)
        {
            await c.Servers[0].WriteAsync("a");
            Expect.Safety(await c.Servers[0].ReadAsync() == "", "it remembers");
        }
        """;

    private const string Plan = "format: labs-plan/1\nlab: keeper\nscenario: Search_in_crashes\nservers: 1\nseed: 0x1\n";

    private KeeperCourse _course = null!;

    [SetUp]
    public void MakeCourse() => _course = new KeeperCourse();

    [TearDown]
    public void RemoveCourse() => _course.Dispose();

    [Test]
    public void A_failure_has_a_picture_and_commands_that_work()
    {
        _course.WriteMine(Passing + Failing);

        var graded = _course.Grade("--mine");
        var commands = Regex.Matches(graded.Output, "(?:run|shorter) +\\S*lab (.*)")
            .Select(line => _course.Run(line.Groups[1].Value.Split(' '))).ToList();

        Assert.That((graded.Status, graded.Error), Is.EqualTo((1, "")));
        Assert.That(graded.Output, Does.Contain("safety: it remembers").And.Contain("1 of your 2 tests passed; 2 of 4 trials failed."));
        Assert.That(graded.Output, Does.Not.Contain("oints").And.Not.Contain("optional"));
        Assert.That(_course.PathOf(".labs/keeper/It_forgets.html"), Does.Exist);
        Assert.That(commands.Select(outcome => (outcome.Status, outcome.Error)), Is.EqualTo([(1, ""), (0, "")]));
        Assert.That(commands.Select(outcome => outcome.Output), Is.All.Contains("it remembers"));
    }

    [TestCase("await Task.Delay(2000);", "\n  help: use cluster.PassAsync(time)")]
    [TestCase("await node.Delay(2.Seconds());", "\n  help: a scenario has no node; to wait, use await cluster.PassAsync(time)")]
    [TestCase("Assert.That(await c.Servers[0].ReadAsync() == \"\");", "\n  help: a scenario checks with Expect.Safety(")]
    public void The_error_for_a_habit_from_other_tests_says_what_to_write(string statement, string advice)
    {
        _course.WriteMine($"[Scenario(Part = \"A\")] public async Task It_waits(KeeperCluster c) {{ {statement} }}");

        Assert.That(_course.Grade("--mine").Error, Does.Contain(advice));
    }

    [Test]
    public void The_error_for_a_handler_without_its_type_says_what_to_write()
    {
        _course.Write("labs/keeper/src/Ping.cs", """
            using Labs.Framework;
            public sealed record Ping : IRequest<Ping>;
            public class Pinged { public Pinged(INode node) => node.Handle(OnPing); Ping OnPing(Ping ping) => ping; }
            """);

        Assert.That(_course.Grade().Error, Does.Contain("CS0411").And.Contain("\n  help: name the request's type in a lambda, "));
    }

    [TestCase("write \"a\"\nread", 0, "1 of your 1 test passed; no failure in 1 trial")]
    [TestCase("read\nwrite a", 1, "labs/keeper/my-tests/more/my own.plan, line 7: 'a' doesn't fit")]
    public void A_plan_is_a_test_with_one_trial(string steps, int status, string text)
    {
        _course.Write("labs/keeper/my-tests/more/my own.plan", Plan + steps);

        var outcome = _course.Grade("--mine", "--trials", "5");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((status, "")));
        Assert.That(outcome.Output, Does.Contain(text));
    }

    [Test]
    public void A_plan_that_fails_is_replayed_from_its_file()
    {
        string server = File.ReadAllText(_course.PathOf(KeeperCourse.Server));
        _course.Write(KeeperCourse.Server, server.Replace("new Saved(value)", "new Saved(\"\")", StringComparison.Ordinal));
        _course.Write("labs/keeper/my-tests/crash.plan", Plan + "write \"a\"\ncrash keeper/0 for a moment\nread");

        Assert.That(_course.Grade("--mine").Output, Does.Contain("lab replay keeper --plan labs/keeper/my-tests/crash.plan\n"));
    }

    [TestCase("[Scenario(Part = \"A\")] public Task One(KeeperCluster c) => 5;", 2, "my-tests does not compile:\nlabs/keeper/my-tests/Mine.cs:3:")]
    [TestCase("[Scenario(Part = \"A\")] public Task One(KeeperCluster c) => Task.Delay(5);", 2, "labs/keeper/my-tests/Mine.cs:3:")]
    [TestCase("[Scenario(Part = \"A\")] public void One() { }", 2, "labs/keeper/my-tests: Mine.One: a scenario is an instance method")]
    [TestCase("[Scenario(Part = \"A\", Trials = 0)] public Task One(KeeperCluster c) => null!;", 2, "Trials must be at least 1")]
    [TestCase("[Scenario(Part = \"A\")] public Task search_in_crashes(KeeperCluster c) => null!;", 2, "is named search_in_crashes, too; rename yours")]
    [TestCase("", 2, "labs/keeper/my-tests has no scenario and no plan")]
    [TestCase(
        "[Scenario(Part = \"A\", Trials = 1)] public Task One(KeeperCluster c) => throw new FormatException(\"no\");",
        1,
        "your scenario threw FormatException: no\n*code     labs/keeper/my-tests/Mine.cs:3 in Mine.One")]
    [TestCase(
        "[Scenario(Part = \"A\", Trials = 1)] public Task One(KeeperCluster c) { while (true) { } }",
        1,
        "busy-loop: *Mine.cs:3",
        Category = "Thorough")]
    public void A_mistake_is_explained_and_changes_no_grade(string members, int status, string message)
    {
        string before = Result();
        _course.WriteMine(members);

        var outcome = _course.Grade("--mine");

        Assert.That(outcome.Status, Is.EqualTo(status), outcome.Error);
        Assert.That(outcome.Output + outcome.Error, Does.Match(string.Join("(?s:.*)", message.Split('*').Select(Regex.Escape))));
        Assert.That(Result(), Is.EqualTo(before));

        string Result()
        {
            Assert.That(_course.Grade("--trials", "1", "--scenario", "A_written*", "--json", "result.json").Status, Is.Zero);
            return Regex.Replace(File.ReadAllText(_course.PathOf("result.json")), "\"wallSeconds\": [0-9.]+", "");
        }
    }

    [Test]
    public void Scenarios_run_beside_a_unit_test_of_an_internal_class()
    {
        _course.Write("labs/keeper/src/Log.cs", "internal class Log { internal int Last => 1; }");
        _course.WriteMine(Passing);
        _course.Write("labs/keeper/my-tests/LogTests.cs", """
            using NUnit.Framework;
            internal class LongLog : Log;
            public class LogTests { [Test] public void It_counts() => Assert.That(new LongLog().Last, Is.EqualTo(1)); }
            """);

        var outcome = _course.Grade("--mine");

        Assert.That(outcome.Error, Is.Empty);
        Assert.That(outcome.Output, Does.Contain("1 of your 1 test passed").And.Contain("a [Test] runs only under dotnet test"));
    }

    [Test]
    public void Without_unit_tests_no_class_of_the_student_hides_one_of_the_suite()
    {
        _course.Write("labs/keeper/src/Same.cs", "public class KeeperCluster;");
        _course.Write("labs/keeper/my-tests/Usings.cs", "global using NUnit.Framework;");
        _course.WriteMine(Passing);

        Assert.That(_course.Grade("--mine").Output, Does.Contain("1 of your 1 test passed"));
    }

    [Test]
    public void Own_tests_are_no_submission_and_have_no_result()
    {
        _course.Write("theirs/my-tests/Mine.cs", "class Mine;");

        Assert.That(_course.Grade("--submission", "theirs").Error, Does.Contain("has no C# files for the lab keeper"));
        Assert.That(_course.Grade("--mine", "--json", "result.json").Error, Does.Contain("no result for --json"));
    }
}
