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
                var rows = WindowLine.Fit(line, width).Split(Environment.NewLine).SelectMany(part => part.Chunk(width));
                Assert.That(rows.SelectMany(row => WordsOf(new string(row))), Is.EqualTo(WordsOf(line)), $"{width} columns");
            }

            Assert.That(WindowLine.Fit(Command, width), Does.Not.Contain("\n").And.EndWith("'my own labs'"));
            Assert.That(WordsOf(WindowLine.Fit(Command, width)), Is.EqualTo(WordsOf(Command)));
        }
    }

    private static string[] WordsOf(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
