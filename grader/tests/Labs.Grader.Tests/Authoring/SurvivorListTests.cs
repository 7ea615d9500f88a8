using Labs.Grader.Authoring;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks the lists of generated mutants that are equivalent, or known gaps.</summary>
public sealed class SurvivorListTests
{
    private static readonly Mutant[] Generated = [new("a => b", "", "", [], []), new("a => c", "", "", [], [])];

    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    public void The_lists_of_a_lab_name_only_mutants_of_its_reference_and_each_only_once(BuiltLab lab)
    {
        var bank = MutantBank.Open(new LabCatalog(BuiltLab.RootFolder), lab.Lab);
        var generated = GeneratedMutants.Generate(bank.Reference);

        var listed = SurvivorList.All.SelectMany(list => list.Find(bank.Folder, generated));

        Assert.That(listed.Select(mutant => mutant.Name), Is.Unique);
    }

    [Test]
    public void A_gap_does_not_count_as_equivalent()
    {
        using var folder = new ScratchFolder();
        File.WriteAllText(Path.Combine(folder.Path, "gaps.txt"), "# A comment.\r\n\r\na => c \r\n\tNo check sees it.");

        var found =
            from list in SurvivorList.All
            from mutant in list.Find(folder.Path, Generated)
            select (list.Judgment, mutant.Name);

        Assert.That(found, Is.EqualTo(new[] { ("known gaps", "a => c") }));
    }

    [TestCase("a => b\n  Right.\na => b\n  Right.\n", ":3: 'a => b' is listed twice")]
    [TestCase("a => b\n\n# A comment.\na => c\n  Right.\n", ":1: 'a => b' has no reason")]
    [TestCase("a => b\n\n\n", ":1: 'a => b' has no reason")]
    [TestCase("a => b\n  Right.\n  Really.\n", ":3: this reason has no name")]
    public void A_malformed_list_is_refused_with_its_line(string text, string message)
    {
        using var folder = new ScratchFolder();
        var list = SurvivorList.All[0];
        folder.Write(list.FileName, text);

        Assert.That(
            () => list.Find(folder.Path, Generated),
            Throws.TypeOf<InputException>().With.Message.Contains(list.FileName + message));
    }

    [Test]
    public void A_mutant_that_is_no_longer_generated_is_refused()
    {
        using var folder = new ScratchFolder();
        var list = SurvivorList.All[0];
        File.WriteAllText(Path.Combine(folder.Path, list.FileName), "a => d\n    It is right.\n");

        Assert.That(
            () => list.Find(folder.Path, Generated),
            Throws.TypeOf<InputException>().With.Message.Contains($"{list.FileName} lists 'a => d'"));
    }

    [Test]
    public void A_quiet_run_says_how_many_mutants_it_skips()
    {
        using var folder = new ScratchFolder();

        var outcome = LabsProcess.RunIn(folder.Path, "mutants", "echo", "--generated", "--quiet", "--sample", "1", "--trials", "1");

        Assert.That(outcome.Output, Does.Contain("2 generated mutants are skipped"), outcome.Error);
    }
}
