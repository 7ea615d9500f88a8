using System.Text;
using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Terminal;

/// <summary>Word-wraps plain text to a terminal's width, because the terminal itself would break it in the middle of a word, path or
/// seed.</summary>
/// <remarks>
/// <para>A <i>line</i> of the text becomes one or more <i>rows</i>. Continuation rows get a hanging indent, which is inferred from how the
/// line begins.</para>
/// <para>A shell command must not contain a line break, or it could not be pasted. So a command that is too wide is left for the terminal
/// to wrap, and is padded with spaces so that the window's edge falls between its words.</para>
/// </remarks>
internal static partial class WindowLine
{
    // The kinds of prefix that determine the hanging indent: table columns up to the last wide gap, an indented label, a list marker, or
    // just leading spaces. Continuation rows line up with the text after the prefix.
    private const string Columns = @".*\S  +(?=\S)"; // "raft  3 of 4"
    private const string IndentedLabel = @" +\w+: "; // "  next: run it"
    private const string ListMark = @" *(?:\d+\.|-) "; // "1. Run it"
    private const string Spaces = " *"; // "  Run it"

    /// <summary>Wraps each line of a text. A word that is wider than the window stays whole, and a width of 0 or less disables
    /// wrapping.</summary>
    public static string Wrap(string text, int width)
    {
        if (text.Length <= width || width <= 0) return text;
        return string.Join(Environment.NewLine, text.Split(["\r\n", "\n"], StringSplitOptions.None).SelectMany(line => Rows(line, width)));
    }

    private static IEnumerable<string> Rows(string line, int width)
    {
        // A line with ANSI color codes has already been wrapped, and its length is not its visible width.
        bool hasColors = line.Contains('\e');
        if (line.Length <= width || hasColors || CodeExcerpt().IsMatch(line)) return [line];

        // Glue replaces the spaces in each shell command with a placeholder, so that the command wraps as one word. Unglue undoes this.
        string glued = InlineCommands.Glue(line);
        // Look for the prefix only in the first two thirds of the window, so that at least a third remains for the text.
        int indent = Prefix().Match(glued[..(width * 2 / 3)]).Length;
        // ReportLine.Wrap breaks the text between words, and indents continuation rows by the length of the prefix. It indents by at least
        // one space, which is trimmed again if there is no prefix.
        return new ReportLine(glued[..indent], glued[indent..]).Wrap(width)
            .Select(row => indent == 0 ? row.TrimStart(' ') : row)
            .Select(InlineCommands.Unglue)
            .Select(row => row.Length <= width ? row : PadAtEdges(row, indent, width));
    }

    // The terminal itself wraps a row that is too long, at the window's edge. If a word would straddle the edge, this fills the screen's
    // line with spaces, so that the word begins on the next one, after the indent. A shell ignores these spaces.
    private static string PadAtEdges(string row, int indent, int width)
    {
        var padded = new StringBuilder();
        // WordsOf splits as a shell does, so no padding lands inside a quoted argument. Each word includes the spaces before it.
        foreach (string spacesAndWord in ShellWord.WordsOf(row))
        {
            string word = spacesAndWord.TrimStart();
            int columnsToEdge = (width - (padded.Length % width)) % width;
            bool straddlesEdge = padded.Length > 0 && spacesAndWord.Length > columnsToEdge;
            if (straddlesEdge && word.Length < width)
            {
                // At least one space must separate the words.
                int indentThatFits = Math.Clamp(indent, 1, width - word.Length);
                padded.Append(' ', columnsToEdge + indentThatFits).Append(word);
            }
            else
            {
                padded.Append(spacesAndWord);
            }
        }

        return padded.ToString();
    }

    // Matches the source excerpt under a compile error, such as "    12 | int x;", and the line of ^^^ markers below it. The line number
    // takes six columns. These lines are left for the terminal to wrap, so that both break at the same column.
    [GeneratedRegex(@"\A[ \d]{6} \| ", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex CodeExcerpt();

    [GeneratedRegex($@"\A(?:{Columns}|{IndentedLabel}|{ListMark}|{Spaces})", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Prefix();
}
