using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Tests that a failure of Paxos about forgetting shows each server's Min, as its hints assume.</summary>
[Category("Thorough")]
public sealed class PaxosReasonTests
{
    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);

    [Test]
    public void A_wrong_Min_is_named_and_no_forgotten_instance_is_called_unknown()
    {
        var lab = Catalog.LoadSuite("paxos");
        var mutant = MutantBank.Open(Catalog, lab.Suite.Lab).Find("min-is-done-itself");
        var subject = new MutantCompiler(lab, Catalog, checksBans: false).Load(mutant);

        var result = TrialRunner.Run(lab.Suite.Find("Min_rises_when_all_services_are_done")!, subject, seed: 0x4104a3ade4027854);

        string? reason = result.Run.Failure?.Reason;
        Assert.That(reason, Does.Contain("(it should be 3): the servers' Min is 2, 2, 2, 2, 2, 2, and their highest Done is "));
        Assert.That(reason, Does.Not.Contain("not that of"));
    }
}
