using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that the first hints of the labs quote real reports, so that a student can search a page for a message.</summary>
[Category("Thorough")]
public sealed class HintQuoteTests
{
    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);

    [TestCase("kv-server", "node.Handle((PutRequest", "has no handler")]
    [TestCase("raft", "node.Handle((RequestVote", "has no handler")]
    [TestCase("map-reduce", "node.Handle((TaskRequest", "has no handler")]
    [TestCase("shard-kv", "node.Handle(async (Request", "has no handler")]
    [TestCase("primary-backup", "node.Handle((GetView", "has no handler")]
    [TestCase("primary-backup", "_alive.RemoveAll(", "as primary and no server as backup")]
    public void A_hint_quotes_the_report_about_a_missing_line(string lab, string line, string words)
    {
        var files = MutantBank.Open(Catalog, Catalog.LabOf(lab)).Reference
            .Select(file => SourceFile.OfText(file.Path, file.Text().Replace(line, $"// {line}", StringComparison.Ordinal)));

        AssertQuoted(lab, new Mutant("unfinished", "", "", [], [.. files]), words);
    }

    [TestCase("paxos", "phase-2-proposes-the-own-value", "was chosen in ballot")]
    [TestCase("paxos", "promise-not-saved", "the promise of")]
    public void A_hint_quotes_the_report_about_a_mutant(string lab, string mutant, string words) =>
        AssertQuoted(lab, MutantBank.Open(Catalog, Catalog.LabOf(lab)).Find(mutant), words);

    private static void AssertQuoted(string lab, Mutant mutant, string words)
    {
        var built = Catalog.LoadSuite(lab);
        var subject = new MutantCompiler(built, Catalog, checksBans: false, built.Suite.Lab.Models).Load(mutant);
        var scenarios = built.Suite.Scenarios.Where(scenario => scenario.Part == "A").OrderBy(scenario => scenario.Name != mutant.ShownIn);
        var reasons = scenarios.Select(scenario => FailureReport.Of(scenario, TrialRunner.Run(scenario, subject, seed: 1)).Headline);
        var quotes = File.ReadLines(Path.Combine(Catalog.LabsFolder, lab, "README.md")).SelectMany(row => row.Split('`').Skip(1).Take(1));

        Assert.That(WithoutDigits(reasons.First(HasWords)), Does.Contain(WithoutDigits(quotes.First(HasWords))));

        bool HasWords(string text) => text.Contains(words, StringComparison.Ordinal);
    }

    private static string WithoutDigits(string text) => string.Concat(text.Where(letter => !char.IsDigit(letter)));
}
