using Labs.Framework;
using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Reports;

/// <summary>Checks which story and which line of the test a report has.</summary>
public sealed class AnnouncementTests
{
    private const string Scenarios = "labs/toy/tests/Scenarios.cs";
    private const string Helper = "labs/toy/tests/Harness/Steps.cs";

    private static readonly Subject Toy = Submissions.Load(Submissions.Toy());
    private static readonly ReportDestination Place = new("toy") { PathFor = path => path, SourceTextOf = _ => null };

    [TestCase("second", Helper, 7, "second", $"{Helper}:7")]
    [TestCase("ending", Helper, 0, "ending", $"{Scenarios}:3")]
    [TestCase("", Helper, 7, null, $"{Scenarios}:3")]
    [TestCase("second", "labs/toy/tests/Hidden/Steps.cs", 7, "second", $"{Scenarios}:3")]
    [TestCase("second", "/course/common/Steps.cs", 7, "second", $"{Scenarios}:3")]
    public void A_story_holds_until_the_next(string text, string path, int line, string? during, string test)
    {
        var report = ReportOf(world =>
        {
            world.Announce("first", Scenarios, 5);
            world.Announce(text, path, line);
            return FailAsync(world);
        });

        Assert.That((report.During, report.TestPlace), Is.EqualTo((during, test)));
    }

    [Test]
    public void A_block_ends_its_stories_unless_the_failure_has_left_it([Values] bool failsInside)
    {
        var report = ReportOf(async world =>
        {
            world.Announce("outer");
            using (world.Announce("block"))
            {
                world.Announce("inner");
                await (failsInside ? FailAsync(world) : Task.CompletedTask);
            }

            await FailAsync(world);
        });

        Assert.That(report.During, Is.EqualTo(failsInside ? "inner" : "outer"));
    }

    [TestCase(true, "first")]
    [TestCase(false, null)]
    public void A_final_check_has_the_story_of_the_wrong_answer_or_none(bool namesAnswer, string? during)
    {
        var report = ReportOf(async world =>
        {
            var client = world.AddClients("client", 1, (node, _) => node)[0];
            world.Announce("first");
            int began = world.NoteOperation(client, "invoke", "a get", "k");
            int ended = world.NoteOperation(client, "return", "a value", "k", began);
            world.Announce("second");
            await world.Tester.Delay(1.Seconds());
            world.AtAnyEnd(() =>
            {
                if (namesAnswer)
                    world.NoteOperation(client, "conflict", "it is stale", "k", began, ended);
                world.Fail(FailureKind.Safety, "an answer is wrong");
            });
        });

        Assert.That(report.During, Is.EqualTo(during));
    }

    [Test]
    public void A_report_of_two_failures_says_which_is_which([Values] bool isInLaterPhase)
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = true, Explains = true });
        var run = world.Run(async () =>
        {
            world.Announce("first");
            world.AddExplanation(_ => Expect.Safety(false, "shard 7 has two owners"));
            await world.Tester.Delay(1.Seconds());
            var client = world.AddClients("client", 1, (node, _) => node)[0];
            await world.Tester.Delay(2.Seconds());
            if (isInLaterPhase)
                world.Announce("second");
            int began = world.NoteOperation(client, "invoke", "a get", "k");
            world.NoteOperation(client, "conflict", "it is stale", "k", began, world.NoteOperation(client, "return", "old", "k", began));
            world.Fail(FailureKind.Safety, "an answer is wrong");
        });

        var report = new FailureReport("A", "Steps", "safety", run.Failure!.Violation) { Diagnosis = Diagnosis.Of(run) };

        Assert.That(report.During, Is.EqualTo(isInLaterPhase ? "first (at the first failure, at 1.000 s)" : "first"));
        Assert.That(report.ToString(), Does.Contain("1.000 s  the first failure: shard 7 has two owners")
            .And.Contain("3.000 s  the tests find the second failure; the rows about clients' operations"));
    }

    [Test]
    public void A_story_changes_no_event_and_survives_a_full_trace()
    {
        var announced = Run(announces: true);
        var plain = Run(announces: false);

        Assert.That(announced.Trace, Is.EqualTo(plain.Trace).And.Count.LessThan(200));
        Assert.That(announced.TraceHash, Is.EqualTo(plain.TraceHash));
        Assert.That(new FailureReport("A", "Steps", "safety", new("")) { Diagnosis = Diagnosis.Of(announced) }.During, Is.EqualTo("early"));

        static RunResult Run(bool announces)
        {
            var world = new World(new WorldOptions { Seed = 1, KeepTrace = true, TraceLimit = 100 });
            return world.Run(async () =>
            {
                using var story = announces ? world.Announce("early") : null;
                for (int i = 0; i < 500; i++)
                    world.Note($"{i}");
                await FailAsync(world);
            });
        }
    }

    [Test]
    public void Only_a_visible_scenario_has_the_two_lines([Values] bool isHidden)
    {
        var report = ReportOf(AnnounceAsync, isHidden);

        string[] lines = ["  during   the story", $"  test     {Scenarios}:5"];
        var shown = report.Lines().Where(line => line.Trim().Split(' ')[0] is "during" or "test");
        Assert.That(shown, Is.EqualTo(isHidden ? [] : lines));

        static Task AnnounceAsync(World world)
        {
            world.Announce("the story", Scenarios, 5);
            return FailAsync(world);
        }
    }

    [TestCase("./labs/toy/tests/A.cs", "labs/toy/tests/A.cs:3")]
    [TestCase("/srv/labs/toy/tests/my labs/labs/toy/tests/labs/Größe 2.cs", "labs/toy/tests/labs/Größe 2.cs:3")]
    [TestCase(@"..\labs\Labs\Toy\tests\Optional\A.cs", "labs/toy/tests/Optional/A.cs:3")]
    [TestCase("toy/my-tests/Mine.cs", "labs/toy/my-tests/Mine.cs:3")]
    [TestCase("/srv/labs/common/A.cs", null)]
    [TestCase("", null)]
    public void A_place_has_no_path_of_the_machine(string compiled, string? place) =>
        Assert.That(new TestSource("toy", new SourceLine(compiled, 3)).PlaceOf(story: null), Is.EqualTo(place));

    private static async Task FailAsync(World world)
    {
        await world.Tester.Delay(1.Seconds());
        throw new FailureException(FailureKind.Safety, "it is wrong");
    }

    private static FailureReport ReportOf(Func<World, Task> steps, bool isHidden = false)
    {
        // A trial runs on its own thread, so it finds its steps by a name.
        string name = Guid.NewGuid().ToString();
        AppContext.SetData(name, steps);
        var method = typeof(Steps).GetMethod(nameof(Steps.RunAsync));
        var scenario = Scenario.From(method, new ScenarioAttribute(Scenarios, 3) { Part = "A" }, new("Steps", 1, 1, Tolerance.None));
        scenario.Owner = isHidden ? ScenarioOwner.Instructor : ScenarioOwner.Lab;
        var traced = TrialRunner.Run(scenario, Toy.WithModels([name]), seed: 1, new TrialOptions { KeepTrace = true });
        return ShownFailure.OfRun(scenario, traced, Place, origin: null).Report;
    }

    private sealed record Stage(Trial Trial);

    private sealed class Steps
    {
#pragma warning disable CA1822 // A scenario is an instance method.
        public Task RunAsync(Stage stage) => ((Func<World, Task>)AppContext.GetData(stage.Trial.Subject.Models[0])!)(stage.Trial.World);
#pragma warning restore CA1822
    }
}
