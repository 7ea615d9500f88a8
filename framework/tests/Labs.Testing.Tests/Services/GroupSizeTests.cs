using System.Reflection;
using NUnit.Framework;

namespace Labs.Testing.Tests;

/// <summary>Tests how many servers the handwritten scenarios of a declared lab get.</summary>
public sealed class GroupSizeTests
{
    private const string Service = """
        public sealed class Declared : Service<object, int>
        {
            public Declared(Trial trial)
                : base(trial, initial: 0)
            {
                AddServers(Harm.None, _ => new object());
                AddClients(Harm.None, _ => new object());
                (GroupSizes, Parts) = (SIZES, ("B", "B", "B"));
                Read("zero", _ => Task.FromResult(0), state => state);
                Write("touch", _ => Task.CompletedTask, state => state);
            }
        }
        """;

    private const string Protocol = """
        public sealed class Declared : Protocol<object>
        {
            public Declared(Trial trial)
                : base(trial)
            {
                AddServers(Harm.None, _ => new object());
                (GroupSizes, Parts) = (SIZES, ("B", "B", "B"));
                Always("zero", "It is zero.", View("zero", _ => 0), now => Require(now.Value == 0, "it is not"));
            }
        }
        """;

    private const string Head = "using System.Threading.Tasks; using Labs.Testing;\n";

    private const string Scenarios = """
        public sealed class Staged
        {
            [Scenario(Part = "A")] public Task Unstated(Declared lab) => Count(lab);
            [Scenario(Part = "A")] public Task Search_by_hand(Declared lab) => Count(lab);
            [Scenario(Part = "A", Servers = 3)] public Task Three(Declared lab) => Count(lab);
            [Scenario(Part = "A", ServersFrom = [4])] public Task Drawn(Declared lab) => Count(lab);

            private static Task Count(Declared lab)
            {
                Expect.Safety(false, $"{lab.Servers.Count} servers");
                return Task.CompletedTask;
            }
        }
        """;

    private static readonly Subject Any = Submissions.Load(Submissions.Toy());

    [Test]
    public void A_scenario_without_a_number_gets_the_first_size([Values("service", "protocol")] string kind, [Values(1, 3, 5)] int first)
    {
        var suite = Load(kind, $"[{first}, 3, 4]");

        var seen = suite.Scenarios.Select(scenario => TrialRunner.Run(scenario, Any, seed: 1).Run.Failure?.Violation.Text);

        Assert.That(seen, Is.EqualTo([$"{first} servers", $"{first} servers", "3 servers", "4 servers"]));
    }

    [TestCase("[5, 3]", "Unstated Search_by_hand")]
    [TestCase("[3, 5]", "")]
    public void Only_a_scenario_that_had_another_number_counts_as_changed(string sizes, string changed)
    {
        var marked = Load("service", sizes).Scenarios.Where(scenario => Release.IsBefore("1.18.0", scenario.DrawnSince));

        Assert.That(string.Join(' ', marked.Select(scenario => scenario.Name)), Is.EqualTo(changed));
    }

    [Test]
    public void A_students_own_scenario_gets_the_first_size()
    {
        var own = Submissions.CompileSuite("Own", Source("service", "[5]").Replace("] public Task ", "] public Task My_"));

        var mine = MyTests.Load(Load("service", "[5]"), Assembly.Load(own.Assembly), []);

        Assert.That(mine.Scenarios.Select(scenario => scenario.Servers), Is.EqualTo([5, 5, 3, 4]));
    }

    [Test]
    public void A_plan_of_a_handwritten_search_may_have_any_declared_size()
    {
        var plan = new MyPlan("saved.plan", "format: labs-plan/1\nlab: toy\nscenario: Search_by_hand\nservers: 3\nseed: 0x1\n");

        var mine = MyTests.Load(Load("protocol", "[2, 3]"), assembly: null, [plan]);

        Assert.That(mine.Scenarios.Single().ParsedPlan?.Attempt.Servers, Is.EqualTo(3));
    }

    private static string Source(string kind, string sizes) =>
        Head + (kind == "service" ? Service : Protocol).Replace("SIZES", sizes, StringComparison.Ordinal) + Scenarios;

    // The generated scenarios are in part B, which this course drops.
    private static Suite Load(string kind, string sizes) =>
        Submissions.LoadSuite(Source(kind, sizes), ["Unstated", "Search_by_hand", "Three", "Drawn"]);
}
