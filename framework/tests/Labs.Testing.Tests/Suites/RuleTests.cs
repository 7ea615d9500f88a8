using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Suites;

/// <summary>Checks that a failure names its rule, and which broken rules cost points.</summary>
public sealed class RuleTests
{
    private const string Source = """
        using System;
        using System.Threading.Tasks;
        using Labs.Testing;

        static class Rules
        {
            const string Path = "/course/labs/toy/tests/Rules.cs";
            public static readonly Rule Kept = Rule.Safety("kept", "A", "A value is kept.", path: Path);
            public static readonly TimeRule Soon = Rule.Within("soon", "A", "Within {}.", TimeSpan.FromSeconds(2), "slow", Path) with { IsAdvice = true };
            public static readonly AmountRule Calls = Rule.AtMost("calls", "A", "At most {}.", 10, path: Path);
        }

        public sealed class Empty(Trial trial) : Cluster(trial);

        sealed class Spending : PlanSearch
        {
            readonly Action _spend;

            public Spending(Empty cluster, int percentLarge) : base(cluster)
            {
                _spend = Steps.Define("spend", () => Time.Wait(TimeSpan.FromSeconds(1)));
                Scale.Allow(Dimensions.Repetitions, percentLarge);
            }

            protected override void Draw() => _spend();

            protected override async Task FinishAsync() => Rules.Calls.Check(World, 11, "calls");
        }

        public class S
        {
            [Scenario(Part = "A")] public async Task Lost(Empty cluster) => Rules.Kept.WithHints("disk").Check(false, $"{1 + 1} is lost");
            [Scenario(Part = "A")] public Task Late(Empty cluster) => cluster.UntilAsync(Rules.Soon, "an answer", "server 0", () => false);
            [Scenario(Part = "A")] public Task Search_usual(Empty cluster) => new Spending(cluster, 0).RunAsync();
            [Scenario(Part = "A")] public Task Search_large(Empty cluster) => new Spending(cluster, 100).RunAsync();
        }
        """;

    private static readonly string[] Names = ["Lost", "Late", "Search_usual", "Search_large"];
    private static readonly Subject Toy = Submissions.Load(Submissions.Toy());
    private static readonly Suite Lenient = Submissions.LoadSuite(Source, Names);

    [Test]
    public void A_suite_has_its_rules_in_their_order()
    {
        Assert.That(Lenient.Rules.Select(rule => rule.Sentence), Is.EqualTo(["A value is kept.", "Within 2 s.", "At most 10."]));
    }

    [Test]
    public void A_failure_names_its_rule_and_its_hints()
    {
        var violation = Run(Lenient, "Lost").Run.Failure!.Violation;

        Assert.That(violation, Is.EqualTo(new Violation("2 is lost", "labs/toy/FAILURES.md#disk", "kept") { Demand = "A value is kept." }));
    }

    [Test]
    public void A_report_states_the_broken_rule_with_its_limit()
    {
        var report = FailureReport.Of(Lenient.Find("Search_usual")!, Run(Lenient, "Search_usual"));

        Assert.That(report.Lines(), Has.Member("  rule     calls: At most 10."));
    }

    [Test]
    public void A_rule_that_is_advice_costs_points_only_if_the_course_demands_it()
    {
        var (advised, demanded) = (Run(Lenient, "Late"), Run(Submissions.LoadSuite(Source, Names, "\"soon\""), "Late"));

        Assert.That((advised.Verdict, advised.Run.Advice?.Rule), Is.EqualTo((Verdict.Passed, "soon")));
        Assert.That((demanded.Verdict, demanded.Run.Failure?.Violation), Is.EqualTo((Verdict.Failed, advised.Run.Advice)));
    }

    [Test]
    public void A_course_can_demand_only_a_rule_that_exists()
    {
        Assert.That(
            () => Submissions.LoadSuite(Source, Names, "\"son\""),
            Throws.TypeOf<LabException>().With.Message.EndsWith("'demands' lists son, but toy has no such rule; choose from soon."));
    }

    [Test]
    public void A_budget_does_not_apply_to_a_large_trial()
    {
        Assert.That(Run(Lenient, "Search_usual").Run.Failure?.Rule, Is.EqualTo("calls"));
        Assert.That(Run(Lenient, "Search_large").Verdict, Is.EqualTo(Verdict.Passed));
    }

    private static TrialResult Run(Suite suite, string scenario) => TrialRunner.Run(suite.Find(scenario)!, Toy, seed: 1);
}
