using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that the suites' models of lower labs are fair to correct solutions, and show bugs.</summary>
/// <remarks><c>.ci/long</c> soaks the references and runs the variants on the models, with the trials of a grade.</remarks>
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

    [TestCase("leader-reads-its-own-copy", "A_deposed_leader_answers_no_get", TestName = "An old leader goes on believing that it leads")]
    [TestCase("answers-by-index-only", "An_answer_goes_to_the_caller_of_its_command", TestName = "Uncommitted entries are lost")]
    [TestCase("snapshot-restored-only-at-the-start", "A_server_that_lags_behind_gets_a_snapshot", TestName = "A server that lags gets a snapshot")]
    public void The_model_of_Raft_does_what_the_contract_allows(string mutant, string name)
    {
        var suite = Catalog.Open("kv-raft");
        var compiler = new MutantCompiler(suite, Catalog, hasRules: false, ["raft"]);
        var subject = compiler.Load(MutantBank.Open(Catalog, suite.Suite.Lab).All().Single(one => one.Name == mutant));

        var results = Enumerable.Range(1, 20).Select(seed => TrialRunner.Run(suite.Suite.Find(name)!, subject, (ulong)seed));

        Assert.That(results.FirstOrDefault(result => result.Verdict != Verdict.Passed)?.Run.Failure?.Kind, Is.EqualTo(Simulation.FailureKind.Safety));
    }
}
