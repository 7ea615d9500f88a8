using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that a saved plan gives the same run: one of this release, and one of an earlier release.</summary>
/// <remarks>The name of a sample ends with the trace hash of its run on the reference solution.</remarks>
public sealed class SavedPlanTests
{
    private const int Plans = 10;

    // The release of each of these samples cut its steps short. It now runs as it is written, with this hash.
    private static readonly Dictionary<string, string> AtFullSize = new()
    {
        ["Search_in_the_service-0xab59fb7161f810e5"] = "0x4d9eed3ea202280b",
    };

    // A new lab gets its samples with its first release.
    private static IEnumerable<BuiltLab> Sampled => BuiltLab.All.Where(lab => Samples(lab, "*").Any());

    // Loading a lab takes longer than its plans, so the quick tests have only one.
    private static IEnumerable<TestCaseData> Released => Sampled.Select(lab =>
        lab.Name == "kv-server" ? new TestCaseData(lab) : new TestCaseData(lab).SetCategory("Thorough"));

    [TestCaseSource(typeof(GateSample), nameof(GateSample.OfLabs))]
    [Category("Thorough")]
    public void Every_step_of_every_search_can_be_written_and_read(BuiltLab lab)
    {
        HashSet<string> all = [], read = [];
        foreach (var search in lab.Suite.Scenarios.Where(scenario => scenario.IsSearch))
        {
            var check = new PlanRoundTripCheck(search, lab.Subject);

            Assert.That(check.Run([.. Enumerable.Range(0, Plans).Select(i => Seeds.Derive(1, search.SeedName, i))]), Is.Null, search.Name);
            all.UnionWith(check.Unchecked);
            read.UnionWith(check.Checked);
        }

        // A search without clients can't have their steps, but another search of the lab has them.
        Assert.That(all.Except(read), Is.Empty);
    }

    // This seed has a single server, which is both the first and the last one of a list.
    [Test]
    [Category("Thorough")]
    public void A_plan_that_draws_a_server_twice_can_be_saved()
    {
        var lab = BuiltLab.All.Single(one => one.Name == "paxos");
        var check = new PlanRoundTripCheck(lab.Suite.Find("Search_in_a_sequence")!, lab.Subject);

        Assert.That(check.Run([0x00437f9fd4180b9d]), Is.Null);
    }

    [TestCaseSource(nameof(Released))]
    public void A_plan_of_an_earlier_release_gives_the_same_run(BuiltLab lab)
    {
        var samples = Samples(lab, "*" + PlanFile.Extension).ToDictionary(path => path, path => PlanFile.Read(File.ReadAllText(path)));

        Assert.That(samples, Is.Not.Empty);
        foreach (var (path, plan) in samples)
        {
            var result = Run(lab, lab.Suite.Find(plan.Scenario)!, plan.Attempt);

            Assert.That(result.Verdict, Is.EqualTo(Verdict.Passed), $"{path}: {result.Run.Failure?.Reason ?? result.Run.Inconclusive}");
            string name = Path.GetFileNameWithoutExtension(path);
            Assert.That(AtFullSize.GetValueOrDefault(name, name), Does.EndWith(Seeds.Format(result.Run.TraceHash)));
        }
    }

    [TestCaseSource(nameof(Released))]
    public void Every_step_of_an_earlier_release_is_still_defined(BuiltLab lab)
    {
        var defined = lab.Suite.Scenarios.Where(scenario => scenario.IsSearch)
            .SelectMany(search => Run(lab, search, new Attempt(1, search.Servers, new Schedule([]))).Run.Search!.Steps);

        Assert.That(
            Samples(lab, "steps.txt").SelectMany(File.ReadLines).Distinct(),
            Is.Not.Empty.And.SubsetOf(defined.Select(step => step.Sentence)));
    }

    private static IEnumerable<string> Samples(BuiltLab lab, string pattern) =>
        Directory.EnumerateDirectories(Path.Combine(BuiltLab.RootFolder, "grader", "tests", "releases"))
            .Select(release => Path.Combine(release, "plans", lab.Name)).Where(Directory.Exists)
            .SelectMany(folder => Directory.EnumerateFiles(folder, pattern));

    private static TrialResult Run(BuiltLab lab, Scenario search, Attempt attempt) => TrialRunner.Run(
        search,
        lab.Subject,
        attempt.Seed,
        new TrialOptions { Schedule = attempt.Schedule, Servers = attempt.Servers, Probing = Probing.Always });
}
