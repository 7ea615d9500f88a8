using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that a correct Raft keeps its points with a timer whose elections often fail.</summary>
[Category("Thorough")]
public sealed class ElectionTimerTests
{
    private const StringComparison Exactly = StringComparison.Ordinal;

    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);

    // An attempt takes about two seconds and six requests, so this many of them exceed the scenario's usual limit.
    [TestCase("raft", "Any_four_of_seven_servers_elect_a_leader", 16)]
    [TestCase("raft", "A_quiet_group_sends_few_messages", 6)]
    [TestCase("kv-raft", "Clients_leave_a_leader_that_is_cut_off", 4)]
    [TestCase("shard-kv", "The_first_group_serves_all_shards", 3)]
    public void Votes_that_split_again_and_again_cost_no_points(string lab, string name, int attempts)
    {
        var scenario = Catalog.LoadSuite(lab).Suite.Find(name)!;
        var subject = LowerLabTests.LoadOn(lab, "raft", PollingRaft(text => text));

        var runs = Enumerable.Range(0, 10).Select(trial => TrialRunner.Run(scenario, subject, Seeds.Derive(1, name, trial)).Run).ToList();

        Assert.That(runs.Select(run => run.Failure?.Reason ?? run.Inconclusive), Is.All.Null);
        var elections = runs.SelectMany(run => run.Margins).Where(margin => margin.What == "elections in one wait");
        Assert.That(elections.Select(margin => margin.Used), Has.Some.AtLeast(attempts));
    }

    // With this seed, lost messages spoil so many elections in a row that agreement takes over 10 s.
    [Test]
    public void Lost_votes_cost_no_points_with_long_timeouts()
    {
        var scenario = Catalog.LoadSuite("raft").Suite.Find("A_server_that_was_down_gets_a_snapshot_on_an_unreliable_network")!;
        var subject = LowerLabTests.LoadOn("raft", "raft", Variant("rare-heartbeats").Files);

        var run = TrialRunner.Run(scenario, subject, Seeds.Derive(0xeb327b7c46d1b95f, scenario.SeedName, 0)).Run;

        Assert.That(run.Failure?.Reason ?? run.Inconclusive, Is.Null);
        Assert.That(run.Margins.Single(margin => margin.What == "elections in one wait").Used, Is.AtLeast(6));
    }

    // With this seed, votes split so often that the clients need rounds of faults that begin after the usual minute.
    [Test]
    public void Clients_under_faults_get_more_time_while_elections_fail()
    {
        var scenario = Catalog.LoadSuite("kv-raft").Suite.Find("Clients_see_one_copy_through_all_faults")!;
        var files = PollingRaft(text => text.Replace("TimeoutMax = 1950.", "TimeoutMax = 1920.", Exactly));
        var subject = LowerLabTests.LoadOn("kv-raft", "raft", files);

        var run = TrialRunner.Run(scenario, subject, 218).Run;

        Assert.That(run.Failure?.Reason ?? run.Inconclusive, Is.Null);
        var faults = run.Margins.Single(margin => margin.What == "enough operations to complete during the faults");
        Assert.That(TimeSpan.FromTicks(faults.Used), Is.GreaterThan(TimeSpan.FromSeconds(75)));
    }

    [Test]
    public void Followers_that_sleep_for_a_whole_timeout_may_keep_a_slow_leader()
    {
        var scenario = Catalog.LoadSuite("raft").Suite.Find("Agreement_costs_few_messages")!;
        var files = PollingRaft(text => text.Replace("_node.Delay(100.Milliseconds())", "_node.Delay(_electionTimeout)", Exactly));
        var subject = LowerLabTests.LoadOn("raft", "raft", files);
        var options = new TrialOptions { KeepTrace = true };

        var runs = Enumerable.Range(1, 30).Select(seed => TrialRunner.Run(scenario, subject, (ulong)seed, options).Run).ToList();

        Assert.That(runs.Select(run => run.Failure?.Reason ?? run.Inconclusive), Is.All.Null);
        Assert.That(runs.SelectMany(run => run.Trace).Count(one => one.Text == "the followers have kept their slow leader"), Is.Positive);
    }

    // With the seeds of the first case, three cuts of 90 ms meet a timeout of exactly 150 ms. In the second case, about eight do.
    [TestCase("_node.Random.Next(150, 300)", new[] { 0xd7fffde0e2466539, 0x1c8724aa7f050d39UL, 0xf9c369066ea938b7 })]
    [TestCase("(50 * _node.Random.Next(3, 6))", new[] { 1UL, 2UL })]
    public void Timeouts_of_exactly_three_heartbeats_survive_the_short_cuts(string draw, ulong[] seeds)
    {
        var scenario = Catalog.LoadSuite("raft").Suite.Find("Leaders_are_elected_on_an_unreliable_network")!;
        var files = Edited("timeouts-of-the-paper", text => text.Replace("_node.Random.Next(150, 300)", draw, Exactly));
        var subject = LowerLabTests.LoadOn("raft", "raft", files);

        var runs = seeds.Select(seed => TrialRunner.Run(scenario, subject, seed).Run).ToList();

        Assert.That(runs.Select(run => run.Failure?.Reason ?? run.Inconclusive), Is.All.Null);
        Assert.That(runs.Select(run => run.Margins.Count(margin => margin.What.Contains("(45 ms)", Exactly))), Is.All.EqualTo(1));
    }

    [Test]
    public void Heartbeats_do_not_use_up_the_requests_for_commands_that_are_applied_late()
    {
        var scenario = Catalog.LoadSuite("raft").Suite.Find("Agreement_costs_few_messages")!;
        var files = Edited("applies-on-a-timer", text => text
            .Replace("Every(50.", "Every(850.", Exactly)
            .Replace("HeartbeatInterval = 100.", "HeartbeatInterval = 50.", Exactly)
            .Replace("_followers.Where(follower => follower.IsIdle)", "_followers", Exactly));

        var run = TrialRunner.Run(scenario, LowerLabTests.LoadOn("raft", "raft", files), 1).Run;

        Assert.That(run.Failure?.Reason ?? run.Inconclusive, Is.Null);
        Assert.That(run.Margins.Single(margin => margin.What == "requests to replicate 12 commands on 3 servers").Used, Is.GreaterThan(42));
    }

    [Test]
    public void Clients_that_rejoin_get_time_for_the_election_that_a_resigned_leader_causes()
    {
        var scenario = Catalog.LoadSuite("kv-raft").Suite.Find("A_minority_completes_no_operation")!;

        var run = TrialRunner.Run(scenario, LowerLabTests.LoadOn("kv-raft", "raft", Variant("check-quorum").Files), 1).Run;

        Assert.That(run.Failure?.Reason ?? run.Inconclusive, Is.Null);
        var rejoin = run.Margins.Single(margin => margin.What == "the operations of a reconnected client");
        Assert.That(TimeSpan.FromTicks(rejoin.Limit), Is.EqualTo(TimeSpan.FromSeconds(3 + 5)));
    }

    [Test]
    public void The_page_states_the_number_of_restarts([Values("raft", "kv-raft", "shard-kv")] string lab)
    {
        string page = string.Join(' ', File.ReadLines(Path.Combine(BuiltLab.RootFolder, "labs", lab, "README.md")));

        Assert.That(page, Does.Contain($"up to {ElectionLog.RestartsMax} times"));
    }

    private static Mutant Variant(string name) =>
        MutantBank.Open(Catalog, Catalog.LabOf("raft")).CorrectVariants().Single(one => one.Name == name);

    private static SourceFile[] Edited(string variant, Func<string, string> edit) =>
        [.. Variant(variant).Files.Select(file => SourceFile.OfText(file.Path, edit(file.Text())))];

    // Its timeouts of 1,800 to 1,950 ms end at one of only two ticks.
    private static SourceFile[] PollingRaft(Func<string, string> edit)
    {
        return Edited("polls-every-100-ms", text => edit(Slower(text)));

        static string Slower(string text) => text
            .Replace("TimeoutMin = 300.", "TimeoutMin = 1800.", Exactly)
            .Replace("TimeoutMax = 500.", "TimeoutMax = 1950.", Exactly);
    }
}
