using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that the suites' models of lower labs are fair to correct solutions, and show bugs.</summary>
/// <remarks>
/// <para><c>.ci/long</c> soaks the references and runs the variants on the models, with the trials of a grade.</para>
/// <para>The model of Raft is in <c>labs/kv-raft/tests/Model</c>, and the suite of <c>shard-kv</c> compiles it, too. After changing it,
/// check both labs: run <c>./lab soak LAB --with-model raft</c>, and <c>./lab mutants LAB --with-model raft</c> with and without
/// <c>--variants</c>. Keep its description in <c>labs/REFERENCE.md</c> true.</para>
/// </remarks>
[Category("Thorough")]
public sealed class ModelTests
{
    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);

    private static IEnumerable<BuiltLab> LabsWithModels => BuiltLab.All.Where(lab => lab.Lab.Models.Count > 0);

    [TestCaseSource(nameof(LabsWithModels))]
    public void The_reference_passes_each_scenario_on_the_models(BuiltLab lab)
    {
        var subject = lab.Subject.WithModels(lab.Lab.Models);

        var failed =
            from scenario in lab.Suite.Scenarios
            let result = TrialRunner.Run(scenario, subject, Seeds.Derive(Seeds.OfLab(lab.Name), scenario.SeedName, 0))
            where result.Verdict != Verdict.Passed
            select $"{scenario.Name}: {result.Run.Failure?.Reason ?? result.Run.Inconclusive}";

        Assert.That(failed, Is.Empty);
    }

    [Test]
    public void A_course_on_the_model_needs_only_the_contract_of_the_lower_lab()
    {
        using var course = new ScratchFolder();
        string labs = Path.Combine(course.Path, "labs");
        string[] names = ["raft", "kv-raft", "shard-kv"];
        var labFiles = names.Select(lab => Path.Combine(Catalog.LabsFolder, lab, Lab.FileName));
        foreach (string path in SuiteInputs.FilesOf(Catalog.LabsFolder, "shard-kv").Concat(labFiles))
        {
            string copy = Path.Combine(labs, Path.GetRelativePath(Catalog.LabsFolder, path));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(path, copy);
        }

        var files = new LabSourceFiles(new LabCatalog(course.Path));
        UseModel("shard-kv");
        Assert.That(files.WithDependencies("shard-kv"), Is.EquivalentTo(names), "kv-raft still runs on the student's Raft");
        UseModel("kv-raft");
        Assert.That(files.WithDependencies("shard-kv"), Is.EquivalentTo(names[1..]));

        // The suite that comes with a handout is used only if the handout's files have the same hash.
        string hash = SuiteInputs.HashOf(labs, "shard-kv");
        var unused = Directory.GetFiles(Path.Combine(labs, "raft"), "*", SearchOption.AllDirectories)
            .Except(SuiteInputs.FilesOf(labs, "shard-kv"));
        unused.ToList().ForEach(File.Delete);
        Assert.That(SuiteInputs.HashOf(labs, "shard-kv"), Is.EqualTo(hash));
        string[] ofRaft = Directory.GetFiles(Path.Combine(labs, "raft/tests"), "*", SearchOption.AllDirectories);
        Assert.That(ofRaft.Select(Path.GetFileName).Single(), Is.EqualTo("ShownState.cs"));

        void UseModel(string lab)
        {
            string path = Path.Combine(labs, lab, Lab.FileName);
            File.WriteAllText(path, "{ \"withModel\": [\"raft\"]," + File.ReadAllText(path)[1..]);
        }
    }

    // An old leader goes on believing that it leads, uncommitted entries are lost, and a server that lags gets a snapshot.
    [TestCase("leader-reads-its-own-copy", "A_deposed_leader_answers_no_get")]
    [TestCase("answers-by-index-only", "An_answer_goes_to_the_caller_of_its_command")]
    [TestCase("snapshot-restored-only-at-the-start", "A_server_that_lags_behind_gets_a_snapshot")]
    public void The_model_of_Raft_does_what_the_contract_allows(string mutant, string name)
    {
        var suite = Catalog.LoadSuite("kv-raft");
        var compiler = new MutantCompiler(suite, Catalog, checksBans: false, ["raft"]);
        var subject = compiler.Load(MutantBank.Open(Catalog, suite.Suite.Lab).ReadMutants().Single(one => one.Name == mutant));

        var results = Enumerable.Range(1, 20).Select(seed => TrialRunner.Run(suite.Suite.Find(name)!, subject, (ulong)seed));

        var failure = results.FirstOrDefault(result => result.Verdict != Verdict.Passed)?.Run.Failure;
        Assert.That(failure?.Kind, Is.EqualTo(Simulation.FailureKind.Safety));
    }

    // The reference Raft elects too slowly to show this bug in a service that checks its leadership so often.
    [Test]
    public void A_caller_that_is_overwritten_is_found_even_if_the_service_checks_its_leadership_every_millisecond()
    {
        var suite = Catalog.LoadSuite("kv-raft");
        var bank = MutantBank.Open(Catalog, suite.Suite.Lab);
        var mutant = bank.Find(Path.GetFullPath("../checks/caller-overwritten-between-quick-checks.mutant", bank.Folder));
        var subject = new MutantCompiler(suite, Catalog, checksBans: false, ["raft"]).Load(mutant);
        var scenario = suite.Suite.Find("A_deposed_leader_answers_its_waiting_callers")!;

        var rules = Enumerable.Range(1, 3).Select(seed => TrialRunner.Run(scenario, subject, (ulong)seed).Run.Failure?.Rule);

        Assert.That(rules, Is.All.EqualTo("release"));
    }
}
