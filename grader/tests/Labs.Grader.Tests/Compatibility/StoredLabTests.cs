namespace Labs.Grader.Tests;

/// <summary>Checks that the declared lab which <c>labs new</c> of release 1.4.0 wrote still works. Never edit that lab.</summary>
[Category("Thorough")]
public sealed class StoredLabTests
{
    private static readonly string Course = Releases.PathOf("1.4.0", "course");

    private static IEnumerable<string> Plans =>
        new DirectoryInfo(Releases.PathOf("1.4.0", "plans/auction")).GetFiles("*.plan").Select(file => file.Name);

    [Test]
    public void Its_solution_gets_all_points()
    {
        var outcome = Run("grade", "--submission", "solutions-private", "--trials", "2", "--jobs", "1");

        Assert.That(outcome.Status, Is.Zero, outcome.Output + outcome.Error);
        Assert.That(outcome.Output, Does.Contain("100 of 100 points"));
    }

    [Test]
    public void Its_skeleton_is_told_what_to_write()
    {
        var outcome = Run("grade", "--part", "A", "--trials", "1", "--jobs", "1");

        Assert.That(outcome.Output, Does.Contain("part A is not written yet"), outcome.Error);
    }

    [Test]
    public void Its_example_of_an_own_test_passes()
    {
        var outcome = Run("grade", "--mine", "--submission", "solutions-private", "--trials", "1", "--jobs", "1");

        Assert.That(outcome.Output, Does.Contain("1 of your 1 test passed"), outcome.Error);
    }

    [Test]
    public void Its_mutants_die()
    {
        var outcome = Run("mutants", "--until-dead", "--jobs", "1");

        Assert.That(outcome.Output, Does.Contain("3 of 3 mutants die"), outcome.Error);
    }

    [Test]
    public void Its_result_is_verified()
    {
        var outcome = Run("grade", "--submission", "solutions-private", "--verify", "../auction-result.json", "--jobs", "1");

        Assert.That(outcome.Status, Is.Zero, outcome.Output + outcome.Error);
    }

    [TestCaseSource(nameof(Plans))]
    public void Its_plan_gives_the_same_run(string name)
    {
        string traceHash = Path.GetFileNameWithoutExtension(name).Split('-')[^1];

        var outcome = Run("replay", "--submission", "solutions-private", "--plan", $"../plans/auction/{name}", "--last", "1");

        Assert.That(outcome.Status, Is.Zero, outcome.Output + outcome.Error);
        Assert.That(outcome.Output, Does.Contain(traceHash));
    }

    private static LabsProcess.Outcome Run(string verb, params string[] options) =>
        LabsProcess.RunWith([("LABS_ROOT", Course)], Course, [verb, "auction", .. options]);
}
