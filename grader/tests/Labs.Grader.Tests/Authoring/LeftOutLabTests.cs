using CsCheck;
using Labs.Grader.Authoring;

namespace Labs.Grader.Tests;

/// <summary>Checks that the pages of a handout don't list the labs that it leaves out.</summary>
public sealed class LeftOutLabTests
{
    private const string Open = "[`open`](open/README.md)";
    private const string Exam = "[`exam`](exam/README.md)";

    [TestCase($"1. {Exam}: Secret.\n2. {Open}: One.\n3. Two.\n\nText.\n\n4. Other.", $"1. {Open}: One.\n2. Two.\n\nText.\n\n4. Other.")]
    [TestCase($"1. {Exam}\n2. {Exam}\n3. {Open}\n4. {Exam}", $"1. {Open}")]
    [TestCase($"1. {Open}\n1. {Exam}\n1. Last.", $"1. {Open}\n1. Last.")]
    [TestCase($"1. {Exam}: Top\nsecret.\n   - Part A\n\n   More.\n\n2. {Open}", $"\n1. {Open}")]
    [TestCase("- Week 9: **[Secret](./exam)**\n- Week 10: nothing", "- Week 10: nothing")]
    [TestCase("- `exam`: Secret\n- `examples`: None", "- `examples`: None")]
    [TestCase($"| lab |\n|---|\n| {Exam} |\n| `exam` |\n| {Open} |", $"| lab |\n|---|\n| {Open} |")]
    [TestCase($"# Labs\n\n## {Exam}\n\nSecret.\n\n## End", "# Labs\n\n## End")]
    [TestCase($"Begin here. The last lab is {Exam}. Good luck.", "Begin here. Good luck.")]
    public void An_entry_is_removed_whole_and_leaves_no_gap(string page, string expected) =>
        Assert.That(Cut("labs/README.md", page), Is.EqualTo(expected + "\n"));

    [TestCase("labs/README.md", $"1. {Open}, which prepares for {Exam}.\r\n")]
    [TestCase("labs/README.md", $"```\n- {Exam}\n| {Exam} |\n```")]
    [TestCase("labs/REFERENCE.md", "| `exam` | a command |")]
    [TestCase("labs/open/README.md", "- Follow the rules of [the exam](../exam/README.md).")]
    public void Other_text_keeps_its_bytes(string path, string page) => Assert.That(Cut(path, page), Is.EqualTo(page));

    [Test]
    public void No_mix_of_lines_keeps_an_entry_of_a_lab_that_is_left_out()
    {
        string[] pieces = [$"1. {Exam}", $"2. {Exam}", $"- {Exam}", $"| {Exam} |", $"2. {Open}", "3. Three", "   - Below", "", "Text"];
        var pages = Gen.Int[0, pieces.Length - 1].Select(index => pieces[index]).Array[1, 12].Select(lines => string.Join('\n', lines));

        Seeded.Check(pages, page => Assert.That(Cut("labs/README.md", page), Does.Not.Contain("exam")));
    }

    private static string Cut(string path, string page) =>
        new LeftOutLabs(["exam"], ["open"]).RemoveFrom(new SourceFile(path, System.Text.Encoding.UTF8.GetBytes(page))).Text();
}
