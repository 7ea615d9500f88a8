using System.Text.RegularExpressions;
using Labs.Grader.Terminal;
using Spectre.Console;

namespace Labs.Grader.Grading;

/// <summary>Writes the screens of <c>labs watch</c>, and predicts their height, so that the caller can keep the important rows in
/// sight.</summary>
/// <remarks>A screen is a list of <i>blocks</i> and a last line. A block is an array of strings that the caller has already fitted to the
/// window's width, so a string may contain line breaks. The height calculation must match the layout that <see cref="Show"/>
/// writes.</remarks>
internal sealed partial class WatchScreen(IAnsiConsole console)
{
    // A pipe has no height, so it is assumed to have that of a classic terminal.
    private const int PipeHeight = 24;

    // The rows needed below the blocks: the last line, one line that the caller may add later, and the cursor's row.
    private const int RowsBelow = 3;

    private readonly bool _isTerminal = console.Profile.Capabilities.Interactive;

    /// <summary>Whether these blocks fit on one screen. A pipe counts as a small terminal.</summary>
    public bool Fits(params string[][] blocks) => blocks.Sum(HeightOf) + RowsBelow <= (_isTerminal ? console.Profile.Height : PipeHeight);

    /// <summary>Whether the top of these blocks would scroll out of sight.</summary>
    public bool Scrolls(params string[][] blocks) => _isTerminal && !Fits(blocks);

    /// <summary>Replaces a terminal's screen with a temporary line. A pipe gets nothing, because it couldn't erase the line.</summary>
    public void ShowMeanwhile(string line)
    {
        if (_isTerminal) Show(blocks: [], end: line);
    }

    /// <summary>Replaces the screen. An empty row follows each block that has rows.</summary>
    /// <param name="end">The last line; empty for none.</param>
    public void Show(string[][] blocks, string end)
    {
        if (_isTerminal) console.Clear();
        // Writing a block line by line would flicker. PrintWrapped prints text as it is, whereas Print wraps it first.
        foreach (string[] block in blocks.Where(block => block.Length > 0))
            console.PrintWrapped(string.Join(Environment.NewLine, block.Append("")));
        if (end.Length > 0) console.Print(end);
    }

    // Includes the empty row after the block.
    private int HeightOf(string[] block) => block.Length == 0 ? 0 : block.SelectMany(rows => rows.Split('\n')).Sum(HeightOf) + 1;

    // Commands and lines of code are not broken in advance. The terminal wraps them, so such a row can take several lines.
    private int HeightOf(string row) => (Math.Max(0, InvisibleCharacters().Replace(row, "").Length - 1) / console.Profile.Width) + 1;

    // Matches what takes no room on the screen: an ANSI code for a color or style, or a carriage return.
    [GeneratedRegex(@"\e\[\d+m|\r", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex InvisibleCharacters();
}
