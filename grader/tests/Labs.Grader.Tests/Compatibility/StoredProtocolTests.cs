namespace Labs.Grader.Tests;

/// <summary>Checks that the protocol from the guide of release 1.5.0 still works. Never edit that lab; its src is a solution.</summary>
[Category("Thorough")]
public sealed class StoredProtocolTests
{
    private static readonly string Course = Releases.PathOf("1.5.0", "course");

    private static IEnumerable<string> Plans =>
        new DirectoryInfo(Releases.PathOf("1.5.0", "plans/detector")).GetFiles("*.plan").Select(file => file.Name);

    [Test]
    public void Its_result_with_all_points_is_verified()
    {
        var outcome = Run("grade", "--verify", "../detector-result.json", "--jobs", "1");

        Assert.That(outcome.Status, Is.Zero, outcome.Output + outcome.Error);
        Assert.That(outcome.Output, Does.Contain("100 of 100 points"));
    }

    [TestCaseSource(nameof(Plans))]
    public void Its_plan_gives_the_same_run(string name)
    {
        string traceHash = Path.GetFileNameWithoutExtension(name).Split('-')[^1];

        var outcome = Run("replay", "--plan", $"../plans/detector/{name}", "--last", "1");

        Assert.That(outcome.Status, Is.Zero, outcome.Output + outcome.Error);
        Assert.That(outcome.Output, Does.Contain(traceHash));
    }

    private static LabsProcess.Outcome Run(string verb, params string[] options) =>
        LabsProcess.RunWith([("LABS_ROOT", Course)], Course, [verb, "detector", .. options]);
}
