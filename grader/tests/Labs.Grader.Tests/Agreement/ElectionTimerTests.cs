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
        var scenario = Catalog.Open(lab).Suite.Find(name)!;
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
        var scenario = Catalog.Open("raft").Suite.Find("A_server_that_was_down_gets_a_snapshot_on_an_unreliable_network")!;
        var subject = LowerLabTests.LoadOn("raft", "raft", Variant("rare-heartbeats").Files);

        var run = TrialRunner.Run(scenario, subject, Seeds.Derive(0xeb327b7c46d1b95f, scenario.SeedName, 0)).Run;

        Assert.That(run.Failure?.Reason ?? run.Inconclusive, Is.Null);
        Assert.That(run.Margins.Single(margin => margin.What == "elections in one wait").Used, Is.AtLeast(6));
    }

    // With this seed, votes split so often that the clients need rounds of faults that begin after the usual minute.
    [Test]
    public void Clients_under_faults_get_more_time_while_elections_fail()
    {
        var scenario = Catalog.Open("kv-raft").Suite.Find("Clients_see_one_copy_through_all_faults")!;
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
        var scenario = Catalog.Open("raft").Suite.Find("Agreement_costs_few_messages")!;
        var files = PollingRaft(text => text.Replace("_node.Delay(100.Milliseconds())", "_node.Delay(_electionTimeout)", Exactly));
        var subject = LowerLabTests.LoadOn("raft", "raft", files);
        var options = new TrialOptions { KeepTrace = true };

        var runs = Enumerable.Range(1, 30).Select(seed => TrialRunner.Run(scenario, subject, (ulong)seed, options).Run).ToList();

        Assert.That(runs.Select(run => run.Failure?.Reason ?? run.Inconclusive), Is.All.Null);
        Assert.That(runs.SelectMany(run => run.Trace).Count(one => one.Text == "the followers have kept their slow leader"), Is.Positive);
    }

    [Test]
    public void The_page_states_the_number_of_restarts([Values("raft", "kv-raft", "shard-kv")] string lab)
    {
        string page = string.Join(' ', File.ReadLines(Path.Combine(BuiltLab.RootFolder, "labs", lab, "README.md")));

        Assert.That(page, Does.Contain($"up to {ElectionLog.RestartsMax} times"));
    }

    private static Mutant Variant(string name) =>
        MutantBank.Open(Catalog, Catalog.LabOf("raft")).CorrectVariants().Single(one => one.Name == name);

    // Its timeouts of 1,800 to 1,950 ms end at one of only two ticks.
    private static SourceFile[] PollingRaft(Func<string, string> edit)
    {
        return [.. Variant("polls-every-100-ms").Files.Select(file => SourceFile.OfText(file.Path, edit(Slower(file.Text()))))];

        static string Slower(string text) => text
            .Replace("TimeoutMin = 300.", "TimeoutMin = 1800.", Exactly)
            .Replace("TimeoutMax = 500.", "TimeoutMax = 1950.", Exactly);
    }
}
