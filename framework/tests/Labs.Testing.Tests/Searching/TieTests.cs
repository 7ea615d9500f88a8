using Labs.Simulation;
using NUnit.Framework;
using static Labs.Testing.Tests.Searching.CounterSearch;

namespace Labs.Testing.Tests.Searching;

/// <summary>Checks the steps that let several nodes read the same time.</summary>
public sealed class TieTests
{
    private const string Agree = "all clocks agree from the start";
    private const string Tie = "operations that follow each other begin at the same instant";

    // Two clients start before the search does, and one during its plan. The run tells how many different times they have read.
    private const string Source = """
        using System;
        using System.Collections.Generic;
        using System.Linq;
        using System.Threading.Tasks;
        using Labs.Framework;
        using Labs.Simulation;
        using Labs.Testing;

        sealed class Client(SimulatedNode node) : NodeHandle(node, node.Address);

        public sealed class Reading(Trial trial) : Cluster(trial)
        {
            public HashSet<long> Offsets { get; } = [];

            public IReadOnlyList<SimulatedNode> Add(string name, int count) => World.AddClients(name, count, (node, _) =>
            {
                Offsets.UnionWith([node.Clock.GetUtcNow().Ticks - World.Now.Ticks, node.Clock.GetTimestamp() - World.Now.Ticks]);
                return node;
            });
        }

        sealed class Tying : PlanSearch
        {
            readonly Reading _cluster;
            readonly HashSet<long> _times = [];
            readonly Action<SimulatedNode> _read;

            public Tying(Reading cluster) : base(cluster)
            {
                _cluster = cluster;
                _read = Steps.Define("{} reads", StepWord.OneOf(World.Nodes), client =>
                    Operate(new Client(client), () => client.InvokeAsync((INode node) => _times.Add(node.Clock.GetTimestamp()))));
            }

            protected override void Draw() => World.Nodes.ToList().ForEach(_read);

            protected override async Task FinishAsync()
            {
                _cluster.Add("late", 1);
                await _cluster.PassAsync(1.Seconds());
                World.Tell($"clocks: {_cluster.Offsets.Count / 2}, times: {_times.Count}");
            }
        }

        public class S
        {
            [Scenario(Part = "A")]
            public async Task Search_it(Reading cluster)
            {
                cluster.Add("client", 2);
                await cluster.PassAsync(1.Seconds());
                await new Tying(cluster).RunAsync();
            }
        }
        """;

    private static readonly Suite Suite = Submissions.LoadSuite(Source, ["Search_it"]);
    private static readonly Scenario Search = Suite.Scenarios[0];
    private static readonly Subject Toy = Submissions.Load(Submissions.Toy());

    [TestCase("clocks: 3, times: 2")]
    [TestCase("clocks: 1, times: 2", Agree)]
    [TestCase("clocks: 3, times: 2", Tie)]
    [TestCase("clocks: 1, times: 1", Agree, Tie)]
    public void Times_are_equal_only_if_the_plan_says_so(string expected, params string[] steps) =>
        Assert.That(Told(Run(Plan([.. steps, "client/0 reads", "client/1 reads"]), seed: 1)), Is.EqualTo(expected));

    [Test]
    public void Some_drawn_plans_have_each_step_and_their_steps_repeat_them()
    {
        var drawn = Enumerable.Range(0, 100).Select(seed => Run(Schedule.Everything, (ulong)seed)).ToList();

        var repeated = drawn.Select(trial => Run(new Schedule([.. trial.Run.Deviations.Select(one => one.Key)]), trial.Seed));

        Assert.That(repeated.Select(Told), Is.EqualTo(drawn.Select(Told)));
        Assert.That(drawn.Select(Told).Distinct(), Is.EquivalentTo(["clocks: 3, times: 2", "clocks: 1, times: 2", "clocks: 1, times: 1"]));
    }

    [TestCase("clocks: 3, times: 2", Tie)]
    [TestCase("clocks: 1, times: 2", Agree)]
    public void A_hidden_plan_has_the_same_clocks_as_its_search(string expected, string step)
    {
        var trial = TrialRunner.Run(HiddenPlan(step), Toy, seed: 1, new TrialOptions { KeepTrace = true });

        Assert.That(Told(trial), Is.EqualTo(expected));
    }

    [TestCase(Tie, ExpectedResult = null)]
    [TestCase(Agree, ExpectedResult = "1.18.0")]
    public string? Only_a_hidden_plan_with_equal_clocks_has_a_release_mark(string step) =>
        LastChange.FindRelease(Suite.Lab, HiddenPlan(step), changedIn: null, isDeclaredLab: false);

    [Test]
    public void A_lab_need_not_say_that_a_release_has_changed_all_searches() => Assert.That(Search.DrawnSince, Is.EqualTo("1.7.0"));

    private static Scenario HiddenPlan(string step)
    {
        const string Header = "format: labs-plan/1\nlab: toy\nscenario: Search_it\nservers: 3\nseed: 0x1";
        var file = new MyPlan("exam.plan", $"{Header}\n{step}\nclient/0 reads\nclient/1 reads");
        return PlanScenario.Create(file, Suite, new LabScenario("exam", 1, 1, Tolerance.None));
    }

    private static TrialResult Run(Schedule schedule, ulong seed) =>
        TrialRunner.Run(Search, Toy, seed, new TrialOptions { Schedule = schedule, KeepTrace = true });

    private static string Told(TrialResult trial) => trial.Run.Inconclusive ?? trial.Run.Trace.Last(one => one.Kind == "story").Text;
}
