using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that designs which a handout allows pass in situations that a drawn trial seldom reaches.</summary>
[Category("Thorough")]
public sealed class AllowedDesignTests
{
    // Server 2 becomes the backup in a view that the primary never learns, and the old backup refuses the next operation.
    private const string PrimaryMissesAView = """
        format: labs-plan/1
        lab: primary-backup
        scenario: Search_in_asynchronous_mode
        servers: 3
        seed: 0x2

        crash server/1 for 2500 ms
        crash server/2 for 6 s
        wait 7 s
        client/1 appends "[a]" to "key"
        wait 200 ms
        cut the link from view/0 to server/0 forever
        cut the link from server/1 to view/0 for 2 s
        wait 2500 ms
        client/1 appends "[b]" to "key"
        wait 700 ms
        client/1 appends "[c]" to "key"
        wait 3 s
        """;

    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);

    [Test]
    public void An_asynchronous_primary_may_stop_until_it_has_learned_a_view_that_its_backup_knows()
    {
        var plan = PlanFile.Read(PrimaryMissesAView);
        var lab = Catalog.Open(plan.Lab);
        var variant = MutantBank.Open(Catalog, Catalog.LabOf(plan.Lab)).CorrectVariants().Single(one => one.Name == "early-and-often");
        var subject = new MutantCompiler(lab, Catalog, hasRules: false).Load(variant);
        var options = new TrialOptions { Schedule = plan.Attempt.Schedule, Servers = plan.Attempt.Servers };

        var result = TrialRunner.Run(lab.Suite.Find(plan.Scenario)!, subject, plan.Attempt.Seed, options);

        Assert.That(result.Verdict, Is.EqualTo(Verdict.Passed), result.Run.Failure?.Violation.Text);
    }
}
