using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks the mutants of the repository's labs without running them. <see cref="KillTests"/> runs some.</summary>
public sealed class MutantBankTests
{
    private static readonly LabCatalog Catalog = new(Repository.RootAbove(AppContext.BaseDirectory)!);

    private static IEnumerable<string> Banks =>
        Catalog.Labs().Where(lab => Directory.Exists(Path.Combine(Catalog.SolutionsFolder, lab, "mutants")));

    [TestCaseSource(nameof(Banks))]
    public void Every_mutant_changes_its_reference_and_names_a_scenario(string lab)
    {
        var suite = Catalog.LoadSuite(lab).Suite;
        var bank = MutantBank.Open(Catalog, suite.Lab);

        var mutants = bank.ReadMutantsAndAdvice();

        Assert.That(mutants, Is.Not.Empty);
        Assert.That(mutants.SelectMany(mutant => mutant.Warnings), Is.Empty);
        Assert.That(mutants.Where(IsUnchanged).Select(mutant => mutant.Name), Is.Empty);
        Assert.That(
            mutants.Where(mutant => mutant.ShownIn is { } name && suite.Find(name) is null).Select(mutant => mutant.Name),
            Is.Empty,
            "'shows:' must begin with the name of a scenario");

        bool IsUnchanged(Mutant mutant) => mutant.Files.All(file =>
            bank.Reference.Any(known => known.Path == file.Path && known.Content.AsSpan().SequenceEqual(file.Content)));
    }

    [Test]
    public void A_sample_depends_only_on_its_key_and_can_contain_any_mutant()
    {
        Mutant[] bank = [.. Enumerable.Range(10, 20).Select(number => new Mutant($"m{number}", "", "", [], []))];

        var samples = Enumerable.Range(0, 100).Select(key => MutantSample.Pick(bank, 3, $"{key}")).ToList();

        Assert.That(samples.Select(sample => sample.Count), Is.All.EqualTo(3));
        Assert.That(samples.SelectMany(sample => sample).Distinct().Count(), Is.EqualTo(bank.Length));
        Assert.That(MutantSample.Pick(bank, 3, "0"), Is.EqualTo(samples[0]));
        Assert.That(MutantSample.Pick(bank, 99, "0"), Is.EqualTo(bank));
    }
}
