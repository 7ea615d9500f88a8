using System.Text;
using System.Text.RegularExpressions;
using Labs.Grader.Authoring;
using Labs.Grader.Files;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that a handout can't differ from the rules of its suite.</summary>
public sealed class RuleTableTests
{
    private const string Source = "/course/labs/toy/tests/Rules.cs";
    private const string Page = "# Toy\n\n<!-- rules: A -->\n\nMore text.\n";

    private static readonly Rule[] Rules =
    [
        Rule.Safety("kept", "A", "A value is kept, even `a|b`.", path: Source),
        Rule.Within("answer", "A", "A get returns within {}.", TimeSpan.FromSeconds(1.5), "kept", Source),
        Rule.AtMost("calls", "A", "A get takes at most {} calls.", 3000, "kept", Source) with { IsAdvice = true },
    ];

    private string _folder = "";

    private string Readme => Path.Combine(_folder, "README.md");

    [SetUp]
    public void CreateLab()
    {
        _folder = Directory.CreateTempSubdirectory("labs-rules").FullName;
        File.WriteAllText(Path.Combine(_folder, Rule.HintsFile), "# What failures mean\n\n## Kept\n");
    }

    [TearDown]
    public void DeleteLab() => Directory.Delete(_folder, recursive: true);

    [TestCase("\n")]
    [TestCase("\r\n")]
    public void A_table_is_written_with_the_limits_that_are_checked(string end)
    {
        File.WriteAllText(Readme, Page.ReplaceLineEndings(end));

        Tables().Write();

        Assert.That(File.ReadAllText(Readme), Is.EqualTo("""
            # Toy

            <!-- rules: A -->
            | rule | what must hold |
            |---|---|
            | [kept](FAILURES.md#kept) | A value is kept, even `a\|b`. |
            | [answer](FAILURES.md#kept) | A get returns within 1.5 s. |
            | [calls](FAILURES.md#kept) | A get takes at most 3,000 calls. *This is advice, and costs no points.* |

            More text.

            """.ReplaceLineEndings(end)));
        Assert.That(Tables().Problems(), Is.Empty);
    }

    [TestCase("<!-- limits: A -->", "kept", "answer calls")]
    [TestCase("<!-- limits: A except answer -->", "kept answer", "calls")]
    public void A_second_table_takes_the_times_and_counts(string mark, string rules, string limits)
    {
        File.WriteAllText(Readme, $"{Page}\n{mark}\n");

        Tables().Write();

        var tables = File.ReadAllText(Readme).Split(mark).Select(text => string.Join(' ', Regex.Matches(text, @"(?<=\| \[)\w+")));
        Assert.That(tables, Is.EqualTo([rules, limits]));
        Assert.That(Tables().Problems(), Is.Empty);
    }

    [Test]
    public void A_page_for_release_1_10_keeps_its_table_of_limits()
    {
        File.Copy(Releases.PathOf("1.10.0", "page.txt"), Readme);

        Tables().Write();

        Assert.That(File.ReadAllText(Readme), Does.Match(@"(?s)\[kept.*\[answer.*The limits:.*\[calls"));
    }

    [TestCase("rules: A", "limits: A", "no page of labs/toy states the rules of 'A'")]
    [TestCase("More text.", "<!-- limits: A except answer, cals -->", "the table 'A' has no rule 'cals'")]
    [TestCase("1.5 s", "2 s", "labs/toy/README.md differs from the suite's rules")]
    [TestCase("<!-- rules: A -->", "", "no page of labs/toy states the rules of 'A'")]
    [TestCase("# Toy", "<details>", "the rules of 'A' are inside a <details> block")]
    [TestCase("# Toy", "<details open>", "the rules of 'A' are inside a <details> block")]
    [TestCase("# Toy", "<DETAILS>", "the rules of 'A' are inside a <details> block")]
    [TestCase("# Toy", "<details>\n<details>\n</details>", "the rules of 'A' are inside a <details> block")]
    [TestCase("More text.", "<!-- rules: B -->", "no rule belongs to the table 'B'")]
    public void A_page_that_differs_is_named(string before, string after, string problem)
    {
        File.WriteAllText(Readme, Page);
        Tables().Write();
        File.WriteAllText(Readme, File.ReadAllText(Readme).Replace(before, after, StringComparison.Ordinal));

        Assert.That(Tables().Problems(), Has.Some.Contains(problem));
    }

    [TestCase("Hints are in `<details>` blocks.")]
    [TestCase("<details open>\nA hint.\n</details>")]
    public void A_table_that_a_handout_without_hints_keeps_is_accepted(string above)
    {
        File.WriteAllText(Readme, $"{above}\n\n{Page}");
        Tables().Write();

        Assert.That(Tables().Problems(), Is.Empty);
    }

    [TestCase("utf-8", "Caf\u00e9 hours")]
    [TestCase("utf-16", "Caf\u00e9 hours")]
    public void A_page_keeps_its_encoding_and_its_byte_order_mark(string name, string words)
    {
        var encoding = Encodings.Named(name);
        string hints = Path.Combine(_folder, Rule.HintsFile);
        byte[] start = [.. encoding.GetPreamble(), .. encoding.GetBytes($"{words}\r\n\r\n")];
        File.WriteAllBytes(Readme, [.. start, .. encoding.GetBytes(Page)]);
        File.WriteAllBytes(hints, start);
        var tables = TablesOf(Rules[0] with { GeneralHints = "Save first." });

        tables.Write();

        Assert.That(File.ReadAllBytes(Readme)[..start.Length], Is.EqualTo(start));
        Assert.That(File.ReadAllBytes(hints), Is.EqualTo(start.Concat(encoding.GetBytes("\r\n## Kept\r\n\r\nSave first.\r\n"))));
        Assert.That(tables.Problems(), Is.Empty);
    }

    [TestCase(new byte[] { 0x43, 0x61, 0x66, 0xE9 }, "line 1: the text is not valid UTF-8; save the file as UTF-8")]
    [TestCase(new byte[] { 0xEF, 0xBB, 0xBF, 0xE9 }, "correct the line")]
    public void A_page_that_would_be_damaged_is_refused(byte[] start, string reason)
    {
        byte[] content = [.. start, .. Encoding.ASCII.GetBytes($"\n{Page}")];
        File.WriteAllBytes(Readme, content);
        var tables = TablesOf(Rule.Safety("kept", "A", "The \u503c is kept.", path: Source));

        Assert.That(tables.Write, Throws.TypeOf<InputException>().With.Message.StartsWith(Readme).And.Message.Contains(reason));
        Assert.That(File.ReadAllBytes(Readme), Is.EqualTo(content));
    }

    [Test]
    public void A_rule_needs_its_hints()
    {
        File.Delete(Path.Combine(_folder, Rule.HintsFile));

        Assert.That(Tables().Problems(),
            Has.Some.Contains("the rule kept links to labs/toy/FAILURES.md#kept, but there is no such heading"));
    }

    [Test]
    public void A_course_that_demands_a_rule_does_not_call_it_advice()
    {
        File.WriteAllText(Readme, Page);

        Tables("calls").Write();

        Assert.That(File.ReadAllText(Readme), Does.Not.Contain("advice"));
    }

    private RuleTables TablesOf(Rule rule) =>
        new(_folder, new Suite(new Lab("toy", "Toy", "Labs.Toy", [], [], [], []), []) { Rules = [rule] });

    private RuleTables Tables(params string[] demands) =>
        new(_folder, new Suite(new Lab("toy", "Toy", "Labs.Toy", [], [], [], []) { Demands = demands }, []) { Rules = Rules });
}
