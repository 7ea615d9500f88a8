using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that each time limit in the service labs is long enough for the slowest allowed steps.</summary>
[Category("Thorough")]
public sealed class SlowDesignTests
{
    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);

    [Test]
    public void The_time_of_a_slow_change_does_not_count_for_the_clients_that_wait_for_it()
    {
        var variant = Find("shard-kv", "looks-for-the-leader-at-each-order");

        AssertPasses("shard-kv", variant, "A_group_that_joins_serves_its_share", seeds: [1, 2, 3]);
    }

    [Test]
    public void Ten_clients_have_time_for_their_turns_if_each_operation_takes_almost_a_second()
    {
        var variant = Find("kv-server", "server-executes-ten-times-a-second");
        var files = variant.Files.Select(file => SourceFile.OfText(
            file.Path, file.Text().Replace("Every(100.", "Every(950.", StringComparison.Ordinal)));

        AssertPasses("kv-server", variant with { Files = [.. files] }, "Ten_clients_take_turns", seeds: [1]);
    }

    private static Mutant Find(string lab, string name) =>
        MutantBank.Open(Catalog, Catalog.LabOf(lab)).CorrectVariants().Single(variant => variant.Name == name);

    private static void AssertPasses(string lab, Mutant design, string scenario, ulong[] seeds)
    {
        var built = Catalog.LoadSuite(lab);
        var subject = new MutantCompiler(built, Catalog, checksBans: false, built.Suite.Lab.Models).Load(design);

        foreach (ulong seed in seeds)
        {
            var result = TrialRunner.Run(built.Suite.Find(scenario)!, subject, seed);
            Assert.That(result.Verdict, Is.EqualTo(Verdict.Passed), result.Run.Failure?.Violation.Text);
        }
    }
}
