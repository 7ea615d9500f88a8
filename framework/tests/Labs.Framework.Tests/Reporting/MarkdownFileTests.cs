using System.Text;

namespace Labs.Reporting.Tests;

public sealed class MarkdownFileTests
{
    [Test]
    public void A_report_has_the_total_the_parts_the_first_bug_and_then_a_folded_table()
    {
        var report = Samples.Report(Samples.Test("A_leader_is_elected", "A", 4, 4), Samples.Test("Terms_rise", "A", 2, 1));

        Assert.That(Output.Markdown(report), Is.EqualTo("""
            # raft: 5 of 6 points

            | Part | Points | Outcome |
            |---|--:|---|
            | ✗ A | 5 of 6 | 1 of 2 scenarios failed |

            ## Start here\: Terms rise \(part A\)

            ```text
            safety: it was lost
              trial 0, seed 0x000000000000feed
            ```

            To repeat it: ` ./lab replay raft --scenario Terms_rise --seed 0x000000000000feed --release 1.0.0 `

            <details><summary>All scenarios</summary>

            | Scenario | Points | Outcome |
            |---|--:|---|
            | **A** | **5/6** | |
            | ✓ A leader is elected | 4/4 | no failure in 20 trials |
            | ✗ Terms rise | 1/2 | 1 failed in 21 trials |
            | **All** | **5/6** | |

            </details>

            seedSet 0x00000000000000ab, suiteHash bb, framework 1\.0\.0, submissionHash aa.

            """));
    }

    [Test]
    public void An_optional_part_that_is_not_written_yet_gets_only_one_line()
    {
        var unwritten = Samples.Unwritten("Nothing_is_lost", "A");
        var optional = unwritten with { Name = "Values_are_merged", Part = "B", Points = 0 };
        var started = Samples.Test("Carts_are_merged", "C", 1, 0) with { Points = 0 };

        string text = Output.Markdown(Samples.Report(unwritten, optional, optional, started));

        Assert.That(text.Split("Note: Part B is optional, and not written yet"), Has.Length.EqualTo(2), text);
        Assert.That(text, Does.Not.Contain("Values are merged"));
        Assert.That(text, Does.Contain("| ✗ A | 0 of 1 | not written yet |").And.Not.Contain("✗ Nothing is lost"));
        Assert.That(text, Does.Contain("✗ Carts are merged"));
        Assert.That(Output.Markdown(Samples.Report(optional)), Does.Contain("✗ B | optional | not written yet"), "if it is the only part");
    }

    [Test]
    public void A_failure_that_many_scenarios_share_is_reported_once()
    {
        var tests = Enumerable.Range(0, 8).Select(i =>
            Samples.Test($"Scenario_{i}", "A", 1, 0, i == 3 ? "it came twice" : "part A is missing"));

        foreach (string text in (string[])[Output.Markdown(Samples.Report([.. tests])), Output.PlainText(Samples.Report([.. tests]))])
        {
            Assert.That(text.Split("safety: part A is missing"), Has.Length.EqualTo(2), text);
            Assert.That(text, Does.Match(@"the same in 6 other scenarios: Scenario 1; Scenario 2; Scenario 4; Scenario 5; Scenario 6; and 1\s+more\n"));
            Assert.That(text, Does.Contain("safety: it came twice"));
        }
    }

    [Test]
    public void A_program_can_decide_which_failures_have_the_same_cause()
    {
        var tests = Enumerable.Range(0, 3).Select(i => Samples.Test($"Scenario_{i}", "A", 1, 0, $"no key '{i}'"));

        string text = Output.PlainText(Samples.Report([.. tests]) with { CauseOf = failure => failure.Kind });

        Assert.That(text, Does.Contain("safety: no key '0'").And.Contains("the same in 2 other scenarios: Scenario 1; Scenario 2\n"));
        Assert.That(text, Does.Not.Contain("no key '1'"));
    }

    [Test]
    public void No_row_of_a_block_is_wider_than_a_summary_and_no_character_is_lost()
    {
        var random = new Random(99);
        string[] pieces = [" ", "   ", "a", "term", "😀", new string('x', 60), "`"];
        for (int round = 0; round < 300; round++)
        {
            string line = string.Concat(Enumerable.Range(0, random.Next(1, 40)).Select(_ => pieces[random.Next(pieces.Length)]));

            string[] rows = Output.Markdown(Samples.Refused($"[\n{line}\n]")).Split('\n');

            string[] block = rows[(Array.IndexOf(rows, "[") + 1)..Array.IndexOf(rows, "]")];
            Assert.That(block.Select(row => row.Length), Is.All.LessThanOrEqualTo(100), line);
            Assert.That(string.Concat(block).Replace(" ", ""), Is.EqualTo(line.Replace(" ", "")));
        }
    }

    [Test]
    public void A_students_text_stays_inside_its_code_fence()
    {
        string text = Output.Markdown(Samples.Report(Samples.Test("Nothing_is_lost", "A", 3, 0, "`````` | <b> @everyone # x")));

        string[] lines = text.Split('\n');
        int open = Array.FindIndex(lines, line => line.StartsWith("```", StringComparison.Ordinal));
        int close = Array.FindIndex(lines, open + 1, line => line.StartsWith("```````", StringComparison.Ordinal));
        Assert.That(lines[open], Is.EqualTo("```````text"));
        var mentions = lines.Index().Where(line => line.Item.Contains('@', StringComparison.Ordinal)).Select(line => line.Index);
        Assert.That(mentions, Is.Not.Empty.And.All.InRange(open + 1, close - 1));
    }

    [Test]
    public void Names_are_escaped_for_Markdown_and_HTML()
    {
        var report = Samples.Report(Samples.Test("x|<img src=x>*y*[z](http://a.b)@c`d&lt;", "A", 1, 1));

        Assert.That(Output.Markdown(report), Does.Contain(
            @"| ✓ x\|&lt;img src\=x\>\*y\*\[z\]\(http\:\/\/a\.b\)&#64;c\`d&amp;lt; |"));
    }

    [Test]
    public void The_report_never_exceeds_the_size_limit_of_a_summary()
    {
        var tests = Enumerable.Range(0, 5000)
            .Select(i => Samples.Test($"Scenario_{i}", "A", 1, 0, $"{i} {new string('ä', 400)}"))
            .ToArray();

        string text = Output.Markdown(Samples.Report(tests));

        Assert.That(Encoding.UTF8.GetByteCount(text), Is.InRange(MarkdownFile.BytesMax - 2000, MarkdownFile.BytesMax));
        Assert.That(text, Does.Match(@"Only \d+ of \d+ failures are shown here"));
        Assert.That(text.Split('\n').Count(line => line.StartsWith("```", StringComparison.Ordinal)) % 2, Is.Zero, "each fence is closed");
    }
}
