using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that the report about a transaction's lost write shows the step that has lost it.</summary>
[Category("Thorough")]
public sealed class LostWriteTests
{
    private const int TrialsMax = 20;

    [TestCase("any-lock-is-released", "\"release\".*IsDone=false", Category = "Long")]
    [TestCase("locks-not-in-the-snapshot", "restarts")]
    public void The_timeline_has_the_step_that_removed_the_lock_of_the_conflicts_key(string name, string step)
    {
        var catalog = new LabCatalog(BuiltLab.RootFolder);
        var built = catalog.LoadSuite("shard-kv");
        var mutant = MutantBank.Open(catalog, built.Suite.Lab).Find(name);
        var subject = new MutantCompiler(built, catalog, checksBans: false, built.Suite.Lab.Models).Load(mutant);
        var scenario = built.Suite.Find(mutant.ShownIn!)!;
        var trials = Enumerable.Range(1, TrialsMax).Select(seed => TrialRunner.Run(scenario, subject, (ulong)seed));
        var failed = trials.First(trial => trial.Run.Failure?.Rule == "serializable");

        var traced = TrialRunner.Run(scenario, subject, failed.Seed, new TrialOptions { KeepTrace = true, KeepFields = true });

        string conflict = "it reads (?<key>\"[^\"]+\") without";
        Assert.That($"{FailureReport.Of(scenario, traced)}", Does.Match($@"{conflict}(?s:.*){step}.*\n +removes \S+Locks\[\k<key>\]"));
    }
}
