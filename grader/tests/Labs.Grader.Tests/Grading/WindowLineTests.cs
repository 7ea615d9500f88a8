using Labs.Grader.Terminal;
using Labs.Testing;

namespace Labs.Grader.Tests;

public sealed class WindowLineTests
{
    private const string Prose =
        "  why      server 0 hasn't replied, and its handler's wait began at 1.234 s (labs/raft/src/Raft.Log.cs:12).";

    private static readonly string Command =
        $"  run      {ShellWord.Launcher} replay raft --scenario Logs_survive --seed 0x0123456789abcdef --submission 'my own labs'";

    [Test]
    public void No_window_breaks_a_word_and_a_command_stays_one_line()
    {
        for (int width = 40; width <= 130; width++)
        {
            foreach (string line in (string[])[Prose, Command])
            {
                var rows = WindowLine.Wrap(line, width).Split(Environment.NewLine).SelectMany(part => part.Chunk(width));
                Assert.That(rows.SelectMany(row => WordsOf(new string(row))), Is.EqualTo(WordsOf(line)), $"{width} columns");
            }

            Assert.That(WindowLine.Wrap(Command, width), Does.Not.Contain("\n").And.EndWith("'my own labs'"));
            Assert.That(WordsOf(WindowLine.Wrap(Command, width)), Is.EqualTo(WordsOf(Command)));
        }
    }

    [TestCase("one two three four five six seven eight nine ten", "one two three four five six seven eight\nnine ten")]
    [TestCase("  shrink   Removes the faults that a trial doesn't need.",
        "  shrink   Removes the faults that a\n           trial doesn't need.")]
    [TestCase("  2. 0.125 s  server 0 crashes before it has saved", "  2. 0.125 s  server 0 crashes before it\n              has saved")]
    [TestCase("  help: remove or rename one of the two methods", "  help: remove or rename one of the two\n        methods")]
    [TestCase("there is no failure; run ./lab grade one, or name a trial", "there is no failure; run\n./lab grade one, or name a trial")]
    [TestCase("the page is old; run 'labs rules one --write' again", "the page is old; run\n'labs rules one --write' again")]
    [TestCase("short\nthe labs of this course have no such part", "short\nthe labs of this course have no such\npart")]
    public void Text_is_broken_between_words_and_goes_on_in_its_column(string text, string expected) =>
        Assert.That(WindowLine.Wrap(text, 40).ReplaceLineEndings("\n"), Is.EqualTo(expected));

    [TestCase("  next: dotnet test labs/one/tests --filter TestCategory=A -e LABS_TRIALS=1 -p:WithModel=none")]
    [TestCase("  ../lab replay one --submission . --scenario Logs_survive --plan 'one, two; three.plan' --with-model none")]
    [TestCase("  '/my course/lab' replay one --scenario Logs_survive --seed 0x0123456789abcdef")]
    [TestCase(@"  run      .\lab replay one --scenario Logs_survive --submission ""my own, new labs"" --with-model none")]
    [TestCase("  labs batch one downloads --out results --deadline '2027-01-01 12:00, 10% a day' --resume")]
    [TestCase("  cd '/courses/a term/with a very long name/of a folder for the course'")]
    public void Each_kind_of_command_stays_one_line_even_if_it_is_fitted_twice(string command)
    {
        for (int width = 40; width <= 100; width++)
        {
            string fitted = WindowLine.Wrap(command, width);

            Assert.That(WordsOf(fitted), Is.EqualTo(WordsOf(command)), $"{width} columns");
            Assert.That(WindowLine.Wrap(fitted, width), Is.EqualTo(fitted), $"{width} columns");
        }
    }

    [Test]
    public void A_line_of_code_stays_above_its_marks()
    {
        string excerpt = $"     5 | public sealed record Ping(int Term) : IRequest<Ping>;{Environment.NewLine}"
            + $"       | {new string(' ', 47)}^^^^";

        Assert.That(WindowLine.Wrap(excerpt, 40), Is.EqualTo(excerpt));
    }

    private static string[] WordsOf(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
