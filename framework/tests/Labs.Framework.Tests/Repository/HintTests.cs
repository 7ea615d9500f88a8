using System.Text.RegularExpressions;

namespace Labs.Repository.Tests;

/// <summary>Checks that the handouts fold their hints away, and leave their headings and rules visible.</summary>
/// <remarks>A browser opens a <c>details</c> element only if it follows a link by itself. GitHub and the previews of editors scroll with a
/// script, which can't reach a heading in it. So a failure links to a visible heading, whose section states the rule and then folds its
/// hints. The failure's picture shows the same section unfolded.</remarks>
[TestFixture]
internal sealed class HintTests
{
    private const string Open = "<details>";
    private const string Close = "</details>";
    private const string Failures = "What failures mean";
    private const string Folded = $"{Open}\n<summary>Hints: the steps</summary>\n\n";

    private static IEnumerable<RepositoryFile> Handouts =>
        WorkingTree.Files.Where(file => Regex.IsMatch(file.Path, @"^labs/[^/]+/[A-Z]+\.md$"));

    [Test]
    public void Steps_and_frequent_mistakes_are_folded_and_the_rest_is_visible()
    {
        Assert.That(Handouts, Is.Not.Empty);
        Assert.That(Handouts.SelectMany(file => Faults(file.Text).Select(fault => $"{file.Path}{fault}")), Is.Empty);
    }

    [TestCase($"## Part A\n{Folded}1. Vote.\n\n{Close}\n", null)]
    [TestCase("## Part A\n1. Vote.", "(2): fold the steps")]
    [TestCase("## Part A\n| you see | what to write |", "(2): fold the steps")]
    [TestCase("## Frequent mistakes\n- No vote.", "(2): fold the frequent mistakes")]
    [TestCase($"{Folded}### Votes\n\n{Close}\n", "(4): a link can't reach a folded heading")]
    [TestCase($"{Folded}| | limit |\n\n{Close}\n", "(4): limits must be visible")]
    [TestCase($"## Rules\n{Folded}{Close}\n", "(2): this section must be visible")]
    [TestCase($"## What failures mean\n### Votes\n\nVote once.\n\n{Folded}Is it saved?\n\n{Close}\n", null)]
    [TestCase($"## What failures mean\n### Votes\n\n{Folded}{Close}\n", "(4): state the rule before its hints")]
    [TestCase("## What failures mean\n### Votes\n\nVote once. Is it saved?", "(4): fold what to look for")]
    [TestCase("## What failures mean\n### Votes\n\nVote once. Look for:", "(4): fold what to look for")]
    [TestCase($"{Open}\n<summary>Hints: all</summary>\ntext\n{Close}\n", "(1): write <summary>Hints: ...</summary> and an empty line")]
    [TestCase($"{Folded}{Close}\ntext", "(4): write an empty line after it")]
    [TestCase($"{Folded}text", "(4): a fold is not closed")]
    public void A_fault_of_the_form_is_found(string text, string? fault)
    {
        Assert.That(Faults(text).SingleOrDefault(), Is.EqualTo(fault));
    }

    private static IEnumerable<string> Faults(string text)
    {
        string[] lines = text.ReplaceLineEndings("\n").Split('\n');
        var (section, isFolded) = (lines[0] == $"# {Failures}" ? Failures : "", false);
        foreach (var (at, line) in lines.Index())
        {
            // The catalogue of failures is a separate page, so all headings of that page belong to it.
            if (line.StartsWith("## ", StringComparison.Ordinal) && (lines[0] != $"# {Failures}" || line == "## Frequent mistakes"))
                section = line[3..];
            string? fault = line switch
            {
                Open when section is "Rules" => "this section must be visible",
                Open when section is Failures && lines[..at] is [.., ['#', ..], ""] => "state the rule before its hints",
                Open when lines[(at + 1)..] is not [var summary, "", ..] || !Regex.IsMatch(summary, "^<summary>Hints: .+</summary>$") =>
                    "write <summary>Hints: ...</summary> and an empty line",
                Close when lines[(at + 1)..] is not ["", ..] => "write an empty line after it",
                _ => isFolded ? FaultOfFolded(line) : FaultOfVisible(line, section),
            };
            if (fault is not null)
                yield return $"({at + 1}): {fault}";
            isFolded = line == Open || (isFolded && line != Close);
        }

        if (isFolded)
            yield return $"({lines.Length}): a fold is not closed";
    }

    private static string? FaultOfFolded(string line) =>
        line.StartsWith('#') ? "a link can't reach a folded heading"
        : line.EndsWith("| limit |", StringComparison.Ordinal) || line == "| rule | what must hold |" ? "limits must be visible"
        : null;

    private static string? FaultOfVisible(string line, string section) =>
        section.StartsWith("Part ", StringComparison.Ordinal) && Regex.IsMatch(line, @"^(1\. |\| you see )") ? "fold the steps"
        : section == "Frequent mistakes" && line.StartsWith("- ", StringComparison.Ordinal) ? "fold the frequent mistakes"
        : section == Failures && Regex.IsMatch(line, @"^(?!- \*\*).*(\?( |$)|[Ll]ook for:)") ? "fold what to look for"
        : null;
}
