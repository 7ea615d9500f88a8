using Labs.Grader.Running;

namespace Labs.Grader.Tests;

public sealed class PrintedLinesTests
{
    [Test]
    public void A_long_line_loses_no_character([Values(999, 1000, 1001, 2999)] int dots, [Values("MARKED", "😀", "")] string end)
    {
        string line = new string('.', dots) + end;
        List<string> pieces = [];
        using var console = new PrintedLines(report => pieces.Add(PrintedLines.Safe(report.Printed!)));

        console.Write($"{line}\r\n");

        Assert.That(string.Concat(pieces), Is.EqualTo(line));
        Assert.That(pieces, Is.All.Length.InRange(1, 1001));
    }
}
