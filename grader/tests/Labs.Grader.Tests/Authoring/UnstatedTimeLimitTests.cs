using System.Text.RegularExpressions;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks which times in a hidden scenario <c>labs rules</c> reports as limits that no rule states.</summary>
[Category("Thorough")]
public sealed class UnstatedTimeLimitTests
{
    private const string Kv = "kv-server";
    private const string Unstated = " sets a time limit that no rule states";

    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);

    [TestCase(Kv, """await cluster.WithinAsync(400.Milliseconds(), "it", "all", task, "why?");""", "WithinAsync" + Unstated)]
    [TestCase(Kv, """await cluster.UntilAsync(time, "it", "all", () => true, "why?");""", "UntilAsync" + Unstated)]
    [TestCase(Kv, """await cluster.WithinAsync(what: "it", of: "all", task: task, see: "why?", within: time);""", "WithinAsync" + Unstated)]
    [TestCase(Kv, """await cluster.WithinAsync(Rules.AfterFaults.Limit / 9, "it", "all", task, "why?");""", "WithinAsync" + Unstated)]
    [TestCase(Kv, """await cluster.WithinAsync(Rules.AfterFaults.Plus(-time), "it", "all", task);""", "Plus" + Unstated)]
    [TestCase(Kv, "await task.WaitAsync(time, TimeProvider.System);", "WaitAsync" + Unstated)]
    [TestCase(Kv, "cluster.Patience = time;", "Patience" + Unstated)]
    [TestCase(Kv, "cluster.ExpectFaults(patience: time);", "ExpectFaults" + Unstated)]
    [TestCase(Kv, """await cluster.PassAsync(time); Rules.AfterFaults.Check(task.IsCompleted, "late");""", "Rules.AfterFaults.Check checks")]
    [TestCase(Kv, "await Unknown.SoonAsync(time);", "Labs can't tell whether Unknown.SoonAsync")]
    [TestCase("paxos", "await cluster.DecidesAsync(cluster.Servers, within: time);", "DecidesAsync" + Unstated)]
    [TestCase("map-reduce", "await cluster.FinishAsync(time);", "FinishAsync" + Unstated)]
    [TestCase("eventual", "await cluster.AgreeOnSetAsync(time);", "AgreeOnSetAsync" + Unstated)]
    public void A_limit_of_the_scenarios_own_is_reported_with_its_line(string lab, string code, string problem) =>
        Assert.That(ProblemsOf(lab, code), Has.One.Items.And.All.StartsWith($"labs/{lab}/tests/Hidden/Own.cs, line 4: {problem}"));

    [TestCase(Kv, """await cluster.WithinAsync(Rules.AfterFaults, "it", "all", task);""")]
    [TestCase(Kv, """var rule = Rules.AfterFaults.Plus(time); await cluster.UntilAsync(rule, "it", "all", () => true);""")]
    [TestCase(Kv, "await cluster.PassAsync(time); await cluster.PassUntilAsync(time, () => true); // WithinAsync(time)")]
    [TestCase(Kv, "cluster.Patience = null; cluster.ExpectFaults(); cluster.PatienceRule = Rules.Operation;")]
    [TestCase(Kv, """await cluster.PassAsync(Rules.AfterFaults.Limit); Rules.AfterFaults.Check(task.IsCompleted, "late");""")]
    [TestCase("map-reduce", "var longer = (2 * Rules.Job.Limit) + time; await cluster.FinishAsync(longer);")]
    [TestCase("raft", "await cluster.HasNoLeaderAsync(time, cluster.Servers); cluster.SlowDown(time, time);")]
    public void The_time_of_a_rule_and_a_time_that_only_passes_are_accepted(string lab, string code) =>
        Assert.That(ProblemsOf(lab, code), Is.Empty);

    [TestCase(2, 1)]
    [TestCase(1000, 0)]
    public void A_trial_may_not_have_less_time_than_the_visible_ones(int seconds, int problems) =>
        Assert.That(ProblemsOf(Kv, "", $", LimitSeconds = {seconds}").Count(), Is.EqualTo(problems));

    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    public void Each_call_in_a_labs_scenarios_is_understood(BuiltLab lab)
    {
        var suite = Catalog.LoadSuite(lab.Name);
        var hidden = suite.Sources.Select(file => file.Path.Contains("Scenarios.cs") ? file.UnderFolder("tests/Hidden") : file);

        Assert.That(UnstatedTimeLimits.FindInHidden(suite with { Sources = [.. hidden] }), Has.None.Contains("can't tell"));
    }

    private static IEnumerable<string> ProblemsOf(string lab, string code, string settings = "")
    {
        string cluster = lab switch
        {
            Kv => "KvCluster",
            "raft" => "RaftCluster",
            "paxos" => "PaxosCluster",
            "map-reduce" => "JobCluster",
            _ => "EventualCluster",
        };
        var suite = Catalog.LoadSuite(lab);
        string rules = suite.Sources.Single(file => file.Path == "tests/Rules.cs").Text();
        var own = SourceFile.OfText("tests/Hidden/Own.cs", $$"""
            {{Regex.Match(rules, "namespace .*;")}}
            public sealed class Own { [Scenario(Part = "A"{{settings}})] public async Task It({{cluster}} cluster) {
                var (time, task) = (400.Milliseconds(), Task.CompletedTask);
                {{code}}
            } }
            """);
        return UnstatedTimeLimits.FindInHidden(suite with { Sources = [.. suite.Sources, own] });
    }
}
