using System.Text;
using System.Text.RegularExpressions;

namespace Labs.Testing;

/// <summary>Breaks text into rows, for terminals and for report files.</summary>
/// <remarks><c>Labs.Reporting</c> references no project, so it compiles this file, too.</remarks>
internal static partial class WordWrap
{
    /// <summary>Breaks a text between its words. A word that is wider than a row stays whole.</summary>
    /// <param name="head">The columns before the text, which are never broken.</param>
    /// <param name="indent">The number of spaces before each later row. A long word gets fewer, but keeps one.</param>
    public static List<string> Rows(string head, string text, int indent, int width)
    {
        string[] words = Break().Split(text);
        List<string> rows = [];
        var row = new StringBuilder(head + words[0]);
        foreach (string word in words.Skip(1))
        {
            // At the start of a row, two colons would be a command for GitHub's runner.
            bool canBeginRow = word.Length > 0 && !word.TrimStart().StartsWith("::", StringComparison.Ordinal);
            if (canBeginRow && row.Length + 1 + word.Length > width)
            {
                rows.Add(row.ToString());
                row.Clear().Append(' ', Math.Min(indent, Math.Max(1, width - word.Length))).Append(word);
            }
            else
            {
                row.Append(' ').Append(word);
            }
        }

        rows.Add(row.ToString());
        return rows;
    }

    /// <summary>Breaks a line of a block of code, which nothing else will wrap. A word that is wider than a row is broken, too.</summary>
    public static IEnumerable<string> RowsOfBlock(string line, int width)
    {
        const int Hang = 4;
        string text = line.TrimStart(' ');
        string head = line[..^text.Length];
        int indent = Math.Min(head.Length + Hang, width / 2);
        foreach (string row in Rows(head, text, indent, width))
        {
            string rest = row.TrimEnd(' ');
            while (rest.Length > width)
            {
                int end = char.IsLowSurrogate(rest[width]) ? width - 1 : width;
                yield return rest[..end];
                rest = new string(' ', indent) + rest[end..];
            }

            yield return rest;
        }
    }

    // A number stays with its unit and with its noun.
    [GeneratedRegex(@"(?<!\b(?:server|client|term|index|view|part)(?= [0-9A-Z])) (?!m?s\b)",
        RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Break();
}
