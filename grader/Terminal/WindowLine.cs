using System.Text;
using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Terminal;

/// <summary>Fits text into a window, so that the terminal breaks no word, path or seed.</summary>
internal static partial class WindowLine
{
    // The later rows of a wrapped line are indented to the end of its prefix. Each example shows a prefix, and the text after it.
    private const string Columns = @".*\S  +(?=\S)"; // "raft  3 of 4"
    private const string IndentedLabel = @" +\w+: "; // "  next: run it"
    private const string ListMark = @" *(?:\d+\.|-) "; // "1. Run it"
    private const string Spaces = " *"; // "  Run it"

    /// <summary>Breaks each line between its words, and indents the rest. A word that is wider than the window stays whole.</summary>
    /// <remarks>A command must stay one line, so that it can be pasted into any shell. If it is too long, it gets spaces up to the
    /// window's edge instead.</remarks>
    public static string Fit(string text, int width)
    {
        if (text.Length <= width || width <= 0) return text;
        return string.Join(Environment.NewLine, text.Split(["\r\n", "\n"], StringSplitOptions.None).SelectMany(line => Rows(line, width)));
    }

    private static IEnumerable<string> Rows(string line, int width)
    {
        // A line with colors is already fitted.
        bool hasColors = line.Contains('\e');
        if (line.Length <= width || hasColors || CodeExcerpt().IsMatch(line)) return [line];

        string glued = InlineCommands.Glue(line);
        // Later rows are indented as far as the prefix reaches, but a third of the window remains for the text.
        int indent = Prefix().Match(glued[..(width * 2 / 3)]).Length;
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

    // A line of code, as in "    12 | int x;", and the marks below it must break at the same column.
    [GeneratedRegex(@"\A[ \d]{6} \| ", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex CodeExcerpt();

    [GeneratedRegex($@"\A(?:{Columns}|{IndentedLabel}|{ListMark}|{Spaces})", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Prefix();
}
