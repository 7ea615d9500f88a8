using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks what single mistakes cost in the repository's labs, and what their reports say without a probe.</summary>
[Category("Thorough")]
public sealed class PriceTests
{
    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);

    [TestCase("raft", "D", "late-snapshot-of-the-service-not-refused")]
    [TestCase("raft", "D", "service-called-from-the-constructor")]
    [TestCase("map-reduce", "A", "no-file-for-an-empty-partition")]
    [TestCase("map-reduce", "A", "one-worker-is-told-of-the-end")]
    [TestCase("primary-backup", "B", "clerk-expects-a-primary")]
    public void A_missed_edge_case_costs_at_most_a_quarter_of_its_part(string lab, string part, string mutant)
    {
        var scenarios = Catalog.LoadSuite(lab).Suite.Scenarios.Where(scenario => scenario.Part == part).ToList();
        var subject = Load(lab, Find(lab, mutant));

        var failed = scenarios.Where(one => !one.IsSearch && TrialRunner.Run(one, subject, seed: 1).Verdict != Verdict.Passed).ToList();

        Assert.That(failed, Is.Not.Empty);
        Assert.That(failed.Intersect(scenarios.Take(2)), Is.Empty);
        int lost = scenarios.Where(one => one.IsSearch).Concat(failed).Sum(one => one.Points);
        Assert.That(4 * lost, Is.AtMost(scenarios.Sum(one => one.Points)));
    }

    [Test]
    public void A_backup_that_joins_one_view_later_fails_only_the_scenario_about_it()
    {
        var subject = Load("primary-backup", Find("primary-backup", "idle-server-taken-in-one-view-later"));
        var scenarios = Catalog.LoadSuite("primary-backup").Suite.Scenarios.Where(scenario => scenario.Part == "A");

        var failed = scenarios.Where(scenario => TrialRunner.Run(scenario, subject, seed: 1).Verdict != Verdict.Passed);

        Assert.That(failed.Select(scenario => scenario.Name), Is.EqualTo(["An_idle_server_joins_in_the_same_view_change"]));
    }

    [Test]
    public void A_timeout_in_SubmitAsync_costs_at_most_three_points()
    {
        var subject = Load("kv-raft", Find("kv-raft", "gives-up-waiting"));
        var graded = Catalog.LoadSuite("kv-raft").Suite.Scenarios.Where(scenario => scenario.Points > 0);

        var failed = graded.Where(Fails).ToList();

        Assert.That(failed.Sum(scenario => scenario.Points), Is.InRange(1, 3), string.Join(", ", failed.Select(one => one.Name)));

        // Only some plans of a search keep a caller waiting.
        bool Fails(Scenario scenario) => Enumerable.Range(1, scenario.IsSearch ? 10 : 1)
            .Any(seed => TrialRunner.Run(scenario, subject, (ulong)seed).Verdict == Verdict.Failed);
    }

    [Test]
    public void A_join_without_its_configuration_fails_at_that_join()
    {
        var scenario = Catalog.LoadSuite("shard-kv").Suite.Find("Duplicated_and_late_orders_undo_nothing")!;
        var subject = Load("shard-kv", Find("shard-kv", "join-returns-before-it-is-stored"));

        var result = TrialRunner.Run(scenario, subject, seed: 1);

        Assert.That(result.Run.Failure?.Violation.Rule, Is.EqualTo("right-configuration"));
    }

    [Test]
    public void A_done_task_is_noticed_in_a_scenario_that_counts_no_tasks()
    {
        var scenario = Catalog.LoadSuite("map-reduce").Suite.Find("The_job_continues_after_a_crash_of_all_workers")!;
        var subject = Load("map-reduce", Find("map-reduce", "late-task-stays-free-after-its-report"));

        var result = TrialRunner.Run(scenario, subject, seed: 1);

        Assert.That(result.Run.Failure?.Violation.Rule, Is.EqualTo("no-needless-work"));
    }

    [Test]
    public void A_needless_election_is_explained_without_the_probe()
    {
        var scenario = Catalog.LoadSuite("raft").Suite.Find("Logs_survive_restarts")!;
        var mutant = Find("raft", "timer-reset-only-by-matching-entries");
        var files = mutant.Files.Select(file => SourceFile.OfText(
            file.Path, file.Text().Replace(".Role => _role", ".Role => throw new NotImplementedException()", StringComparison.Ordinal)));

        var result = TrialRunner.Run(scenario, Load("raft", mutant with { Files = [.. files] }), 1, new TrialOptions { KeepTrace = true });

        string report = FailureReport.Of(scenario, result).ToString();
        Assert.That(report, Does.Contain("begins an election").And.Contain("its last request from").And.Contain("IRaftProbe"));
    }

    private static Mutant Find(string lab, string name) =>
        MutantBank.Open(Catalog, Catalog.LabOf(lab)).ReadMutants().Single(mutant => mutant.Name == name);

    private static Subject Load(string lab, Mutant mutant) =>
        new MutantCompiler(Catalog.LoadSuite(lab), Catalog, checksBans: false).Load(mutant);
}
