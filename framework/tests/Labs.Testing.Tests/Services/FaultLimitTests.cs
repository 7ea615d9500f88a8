using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests;

/// <summary>Checks the limits that a declared service sets on its faults, on a quorum without disks.</summary>
[Category("Thorough")]
public sealed class FaultLimitTests
{
    private const string Crashes = "The_service_works_with_crashes";
    private const string Losses = "The_service_works_with_lost_messages";
    private const string AllFaults = "The_service_works_with_all_faults";
    private const string Search = "Search_in_all_situations";
    private const string Recovery = "Recovery = 5.Seconds();";
    private const string CatchUp = "CatchUp = 5.Seconds();";
    private const string CountsDown = """World.AddInvariant(_ => World.NoteMargin("down", Down, 0));""";

    private static readonly string[] Listed = [Crashes, Losses, "The_service_works_with_partitions", AllFaults, Search];
    private static readonly Subject Any = Submissions.Load(Submissions.Toy());

    private static string Example => Read("LAB-AUTHORS.md").Split("```")
        .Single(block => block.Contains("void DefineSteps", StringComparison.Ordinal))["csharp".Length..];

    [Test]
    public void Permits_holds_in_each_scenario_with_that_fault()
    {
        var suite = Load(Source(CountsDown, Steps("faults.Permits = (harm, _, _) => harm != Harm.Crash || Down == 0;")));

        string[] names = [Crashes, AllFaults, Search];

        Assert.That(names.Select(name => Runs(suite, name, 15).Max(MostDown)), Is.All.EqualTo(1));
    }

    [TestCase("at the end, the links of server/0 keep losing 50 % of their messages")]
    [TestCase("at the end, messages from and to server/0 keep taking 50 ms")]
    public void Permits_can_forbid_bad_links_at_the_end(string ending)
    {
        string source = Source("Parts = (\"B\", \"B\", \"A\");", Steps("faults.Permits = (_, _, _) => Servers.Count == 3;"))
            .Replace("Harm.Lose", "Harm.Messages", StringComparison.Ordinal).Replace("Harm.Cut", "Harm.Messages", StringComparison.Ordinal);
        var suite = Submissions.LoadSuite(source, [AllFaults, Search]);
        long limit = suite.Rules.OfType<TimeRule>().Single(rule => rule.Id == "bad-links").Limit.Ticks;

        Assert.That(Run(suite, servers: 3, ending).Margins.Select(margin => margin.Limit), Has.Member(limit));
        Assert.That(Run(suite, servers: 5, ending).Margins.Select(margin => margin.Limit), Is.Not.Empty.And.No.Member(limit));
    }

    [TestCase("faults.Permits = (_, _, _) => true;")]
    [TestCase("faults.Changed = (_, _, _) => { };")]
    [TestCase("var (permits, changed) = (faults.Permits!, faults.Changed!); faults.Permits = permits.Invoke; faults.Changed = changed.Invoke;")]
    public void Recovery_holds_whatever_a_declaration_assigns(string assignment)
    {
        var plain = Load(Source(Recovery));

        var assigning = Load(Source(Recovery, Steps(assignment)));

        Assert.That(Hashes(assigning, Crashes, AllFaults), Is.EqualTo(Hashes(plain, Crashes, AllFaults)));
    }

    [Test]
    public void Further_steps_and_faults_change_only_the_scenarios_with_all_faults()
    {
        var plain = Load(Source(Recovery));

        var extended = Load(Source(Recovery, Steps("""faults.Allow(Harm.Pause, Servers); steps.Define("rest", () => { });""")));

        Assert.That(Hashes(extended, Crashes, Losses), Is.EqualTo(Hashes(plain, Crashes, Losses)));
        Assert.That(Hashes(extended, AllFaults), Is.Not.EqualTo(Hashes(plain, AllFaults)));
    }

    [Test]
    public void The_guides_limit_passes_a_quorum_that_recovers_and_lets_a_whole_minority_stay_down()
    {
        var suite = Load(Source(CatchUp + CountsDown, Example));

        var runs = Listed.SelectMany(name => Runs(suite, name, 30));

        Assert.That(runs.Select(run => run.Failure?.Reason ?? run.Inconclusive), Is.All.Null);
        Assert.That(MostDown(Run(suite, servers: 5, "at the end, these nodes stay down: server/0, server/1")), Is.EqualTo(2));
    }

    [Test]
    public void The_guides_limit_fails_a_quorum_without_recovery()
    {
        var suite = Load(Source(CatchUp, Example).Replace("recovers: true", "recovers: false", StringComparison.Ordinal));

        var failure = Runs(suite, Search, 500).Select(run => run.Failure).FirstOrDefault(one => one is not null);

        Assert.That(failure?.Rule, Is.EqualTo("linearizable"));
    }

    [TestCase("Harm.Cut", "1 of 3 or 2 of 5", " At most one of them has crashed.", "")]
    [TestCase("Harm.Drift", "1 of 3 or 1 of 5", "", ", apart from wrong clocks")]
    public void The_rules_state_only_what_is_tested_with_recovery(string secondFault, string away, string crashed, string except)
    {
        string source = Source(Recovery + "Parts = (\"B\", \"B\", \"A\");").Replace("Harm.Cut", secondFault, StringComparison.Ordinal);

        var rules = Submissions.LoadSuite(source, [AllFaults, Search]).Rules.ToDictionary(rule => rule.Id, rule => rule.Sentence);

        Assert.That(rules["servers-away"], Does.Contain(away).And.EndWith($"if they leave after 5 s without any fault.{crashed}"));
        Assert.That(rules["after-faults"], Does.Contain($"A server crashes only after 5 s without any fault{except}."));
    }

    private static string Read(string path) => File.ReadAllText(Path.Combine(Submissions.Root, "framework", path));

    private static string Steps(string body) =>
        $"protected override void DefineSteps(StepKinds steps, SearchFaults faults, SearchTime time) {{ {body} }}";

    private static string Source(string settings, string members = "") => Read("tests/Labs.Testing.Tests/Services/Quorum.cs.txt")
        .Replace("/* settings */", settings, StringComparison.Ordinal).Replace("/* members */", members, StringComparison.Ordinal);

    private static Suite Load(string source) => Submissions.LoadSuite(source, Listed);

    private static long MostDown(RunResult run) => run.Margins.Single(margin => margin.What == "down").Used;

    private static List<ulong> Hashes(Suite suite, params string[] names) =>
        [.. names.SelectMany(name => Runs(suite, name, 10)).Select(run => run.TraceHash)];

    private static IEnumerable<RunResult> Runs(Suite suite, string name, int trials) =>
        Enumerable.Range(0, trials).Select(trial => TrialRunner.Run(suite.Find(name)!, Any, Seeds.Derive(1, name, trial)).Run);

    private static RunResult Run(Suite suite, int servers, string step)
    {
        var options = new TrialOptions { Schedule = Searching.CounterSearch.Plan(step), Servers = servers };
        return TrialRunner.Run(suite.Find(Search)!, Any, seed: 1, options).Run;
    }
}
