using System.Text.RegularExpressions;
using Labs.Grader.Terminal;
using Spectre.Console;

namespace Labs.Grader.Grading;

/// <summary>Measures and writes the screens of <c>watch</c>: blocks of rows that fit the window's width, and a last line.</summary>
/// <param name="console">The terminal, or a pipe.</param>
internal sealed partial class WatchScreen(IAnsiConsole console)
{
    private const int PipeHeight = 24;

    // The last line, a line that is added later, and the cursor.
    private const int RowsBelow = 3;

    private readonly bool _isTerminal = console.Profile.Capabilities.Interactive;

    /// <summary>Whether these blocks fit on one screen. A pipe counts as a small terminal.</summary>
    public bool Fits(params string[][] blocks) => blocks.Sum(HeightOf) + RowsBelow <= (_isTerminal ? console.Profile.Height : PipeHeight);

    /// <summary>Whether the top of these blocks would scroll out of sight.</summary>
    public bool Scrolls(params string[][] blocks) => _isTerminal && !Fits(blocks);

    /// <summary>Replaces a terminal's screen with one line. A pipe gets nothing.</summary>
    public void ShowMeanwhile(string line)
    {
        if (_isTerminal) Show([], line);
    }

    /// <summary>Replaces the screen. An empty row follows each block that has rows.</summary>
    /// <param name="end">The last line; empty for none.</param>
    public void Show(string[][] blocks, string end)
    {
        if (_isTerminal) console.Clear();
        // Writing a block line by line would flicker.
        foreach (string[] block in blocks.Where(block => block.Length > 0))
            console.PrintFitted(string.Join(Environment.NewLine, block.Append("")));
        if (end.Length > 0) console.Print(end);
    }

    private int HeightOf(string[] block) => block.Length == 0 ? 0 : block.SelectMany(rows => rows.Split('\n')).Sum(HeightOf) + 1;

    // Only the terminal wraps a command, or a line of code.
    private int HeightOf(string row) => (Math.Max(0, Invisible().Replace(row, "").Length - 1) / console.Profile.Width) + 1;

    [GeneratedRegex(@"\e\[\d+m|\r", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Invisible();
}
