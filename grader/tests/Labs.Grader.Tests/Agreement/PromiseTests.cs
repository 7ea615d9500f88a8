using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that each suite keeps what its lab promises to students, with solutions that rely on it.</summary>
[Category("Thorough")]
public sealed class PromiseTests
{
    private const string Checker = "checks-promises";
    private const string NoPart = "string Part => \"\";";
    private const string NoSearch = "bool IsSearch => false;";

    private const string DelayForEachReset = """
        file: src/Raft.cs
        <<<<<<<
        node.Start(RunElectionTimerAsync);
        =======
        >>>>>>>
        file: src/Raft.Elections.cs
        <<<<<<<
        _timerStarted = _node.Clock.GetTimestamp();
        =======
        _timerStarted = _node.Clock.GetTimestamp();
        _node.Start(async () =>
        {
            var (start, timeout) = (_node.Clock.GetTimestamp(), _electionTimeout);
            await _node.Delay(timeout);
            if (_node.Clock.GetElapsedTime(start) < timeout)
                throw new InvalidOperationException("a delay has ended early");
            if (_role != RaftRole.Leader && _node.Clock.GetElapsedTime(_timerStarted) >= _electionTimeout)
                StartElection();
        });
        >>>>>>>
        """;

    // The scenario's first command has index 1, and its twelve commands follow.
    private const string WatchesTheBurst = """
        file: src/Raft.Replication.cs
        <<<<<<<
        return new Proposal(
        =======
        _node.Start(() => _log.LastIndex is > 1 and < 13 ? throw new InvalidOperationException("not together") : Task.CompletedTask);
        return new Proposal(
        >>>>>>>
        """;

    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);

    private static IEnumerable<TestCaseData> Variants =>
        BuiltLab.All.Select(lab => new TestCaseData(lab.Name, Checker)).Append(new TestCaseData("shard-kv", "table-of-clients"));

    [TestCaseSource(nameof(Variants))]
    public void One_trial_of_each_scenario_keeps_the_promises(string lab, string variant) =>
        Assert.That(Failures(lab, variant, _ => 1), Is.Empty);

    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    [Category("Long")]
    public void All_trials_of_a_grade_keep_the_promises(BuiltLab lab) =>
        Assert.That(Failures(lab.Name, Checker, scenario => scenario.Trials), Is.Empty);

    [TestCase("A_request_of_an_old_term_gets_no_vote")]
    [TestCase("Servers_that_cannot_win_do_not_prevent_an_election")]
    public void No_delay_ends_early_in_a_scenario_that_needs_a_certain_timeout(string scenario) =>
        Assert.That(FailuresOfRaft(DelayForEachReset, scenario), Is.Empty);

    [Test]
    public void No_activity_runs_between_commands_that_arrive_together() =>
        Assert.That(FailuresOfRaft(WatchesTheBurst, "Agreement_costs_few_messages"), Is.Empty);

    // In these trials, a server stops acknowledging at a view that it never gets.
    [Test]
    public void A_server_that_stops_acknowledging_pings_with_a_view_that_it_got()
    {
        ulong[] seeds = [0x36826ef77366d00b, 0xdc0390e277d73e54];
        var suite = Catalog.LoadSuite("primary-backup");
        var search = suite.Suite.Find("Search_in_views")!;
        var subject = new MutantCompiler(suite, Catalog, checksBans: false).Load(FillIn(VariantOf(suite, Checker), search));

        var verdicts = seeds.Select(seed => TrialRunner.Run(search, subject, seed).Verdict);

        Assert.That(verdicts, Is.All.EqualTo(Verdict.Passed));
    }

    private static Mutant VariantOf(BuiltSuite suite, string name) =>
        MutantBank.Open(Catalog, suite.Suite.Lab).CorrectVariants().Single(one => one.Name == name);

    private static List<string> FailuresOfRaft(string edits, string scenario)
    {
        var suite = Catalog.LoadSuite("raft");
        var files = EditFile.Parse("edits", edits).ApplyTo(MutantBank.Open(Catalog, suite.Suite.Lab).Reference, "raft");
        var subject = new MutantCompiler(suite, Catalog, checksBans: false).Load(new Mutant("edited", "", "", [], files));
        return [.. Failures("raft", suite.Suite.Find(scenario)!, subject, trials: 2)];
    }

    private static List<string> Failures(string lab, string name, Func<Scenario, int> trialsOf)
    {
        var suite = Catalog.LoadSuite(lab);
        var variant = VariantOf(suite, name);
        var compiler = new MutantCompiler(suite, Catalog, checksBans: false, suite.Suite.Lab.Models);
        string source = string.Concat(variant.Files.Select(file => file.Text()));
        List<string> failures = [];
        foreach (var alike in suite.Suite.Scenarios.GroupBy(scenario => FillIn(source, scenario), StringComparer.Ordinal))
        {
            var subject = compiler.Load(FillIn(variant, alike.First()));
            failures.AddRange(alike.SelectMany(scenario => Failures(lab, scenario, subject, trialsOf(scenario))));
        }

        return failures;
    }

    private static Mutant FillIn(Mutant variant, Scenario scenario) =>
        variant with { Files = [.. variant.Files.Select(file => SourceFile.OfText(file.Path, FillIn(file.Text(), scenario)))] };

    // Some promises hold only in one part, or only in a search. A solution can't see that at run time.
    private static string FillIn(string source, Scenario scenario) => source
        .Replace(NoPart, $"string Part => \"{scenario.Part}\";", StringComparison.Ordinal)
        .Replace(NoSearch, scenario.IsSearch ? "bool IsSearch => true;" : NoSearch, StringComparison.Ordinal);

    private static IEnumerable<string> Failures(string lab, Scenario scenario, Subject subject, int trials) =>
        from trial in Enumerable.Range(0, trials)
        let seed = Seeds.Derive(Seeds.OfLab(lab), scenario.SeedName, trial)
        let result = TrialRunner.Run(scenario, subject, seed)
        where scenario.IsSearch ? result.Verdict == Verdict.Failed : result.Verdict != Verdict.Passed
        select $"{scenario.Name}, seed {Seeds.Format(seed)}: {result.Run.Failure?.Reason ?? result.Run.Inconclusive}";
}
