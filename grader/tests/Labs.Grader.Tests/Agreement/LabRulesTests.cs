using Labs.Grader.Authoring;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks that each lab's handout is its specification. <c>.ci/long</c> lets the searches find the rules' mutants.</summary>
public sealed class LabRulesTests
{
    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);

    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    public void The_handout_states_each_rule_and_a_mutant_breaks_it(BuiltLab lab)
    {
        Assert.That(lab.Suite.Rules, Is.Not.Empty);
        Assert.That(new RuleTables(Path.Combine(Catalog.LabsFolder, lab.Name), lab.Suite).Problems(), Is.Empty);
        Assert.That(new RuleEvidence(Catalog, Catalog.LoadSuite(lab.Name)).Problems(), Is.Empty);
    }

    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    public void Every_check_belongs_to_a_rule(BuiltLab lab) => Assert.That(LooseChecks.FindIn(Catalog.LoadSuite(lab.Name)), Is.Empty);

    [Test]
    [Category("Thorough")]
    public void A_property_that_applies_in_no_trial_is_reported()
    {
        var lab = BuiltLab.All.Single(one => one.Name == "broadcast");
        var partA = lab.Suite with { Scenarios = [lab.Suite.Scenarios[0]] };

        var ofGrade = UnusedProperties.FindIn(lab.Suite, () => lab.Subject, CancellationToken.None);
        var ofPartA = UnusedProperties.FindIn(partA, () => lab.Subject, CancellationToken.None);

        Assert.That(ofGrade, Is.Empty);
        Assert.That(ofPartA, Has.Some.Contain("causal-order never applied").And.None.Contain("validity"));
    }
}
