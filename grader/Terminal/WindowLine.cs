using System.Text;
using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Terminal;

/// <summary>Fits a line of a report into a window, so that the terminal breaks no word, path or seed.</summary>
internal static partial class WindowLine
{
    /// <summary>Breaks a line between its words, and indents the rest. A word that is wider than the window stays whole.</summary>
    /// <remarks>A command must stay one line, so that it can be pasted into any shell. It gets spaces up to the window's edge
    /// instead.</remarks>
    public static string Fit(string line, int width)
    {
        if (line.Length <= width || width <= 0) return line;
        bool isCommand = line.Contains($"{ShellWord.Launcher} ", StringComparison.Ordinal);
        int indent = Indent().Match(line).Length;
        if (!isCommand) return string.Join(Environment.NewLine, new ReportLine(line[..indent], line[indent..]).Wrap(width));

        var text = new StringBuilder();
        int column = 0;
        foreach (Match match in Argument().Matches(line))
        {
            string word = match.Value;
            if (column > 0 && column + word.Length > width)
            {
                text.Append(' ', width - column);
                word = word.TrimStart();
                word = new string(' ', Math.Max(1, Math.Min(indent, width - word.Length))) + word;
                column = 0;
            }

            text.Append(word);
            column = ((column + word.Length - 1) % width) + 1;
        }

        return text.ToString();
    }

    // Matches the spaces at the start, with a label in a column of its own.
    [GeneratedRegex(@"\A *(?:\w+  +)?", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Indent();

    [GeneratedRegex(""" *(?:'[^']*'|"[^"]*"|\\'|[^ ])+""", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Argument();
}
