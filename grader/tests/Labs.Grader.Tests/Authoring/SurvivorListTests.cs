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
        var generated = GeneratedMutants.Of(bank.Reference);

        var listed = SurvivorList.All.SelectMany(list => list.Find(bank.Folder, generated));

        Assert.That(listed.Select(mutant => mutant.Name), Is.Not.Empty.And.Unique);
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
}
