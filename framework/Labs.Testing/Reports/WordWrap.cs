using System.Text;
using System.Text.RegularExpressions;

namespace Labs.Testing;

/// <summary>Wraps text into rows of a given width, for terminals and for report files.</summary>
/// <remarks>This file is also compiled into <c>Labs.Reporting</c>, which references no other project. So it must not use any other type of
/// Labs.</remarks>
internal static partial class WordWrap
{
    /// <summary>Breaks a text between its words. A word that is wider than a row stays whole.</summary>
    /// <param name="head">The columns before the text in the first row, which are never broken.</param>
    /// <param name="indent">The number of spaces before each later row. A row gets fewer if its first word wouldn't fit otherwise, but a
    /// positive indent never drops to zero.</param>
    public static List<string> Rows(string head, string text, int indent, int width)
    {
        string[] words = BreakableSpace().Split(text);
        List<string> rows = [];
        var row = new StringBuilder(head + words[0]);
        foreach (string word in words.Skip(1))
        {
            // GitHub Actions would execute a row that starts with "::" as a workflow command. Empty words come from repeated spaces.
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

    /// <summary>Wraps a line of a Markdown code block, which no viewer will wrap, so even a word is split if it is wider than a
    /// row.</summary>
    public static IEnumerable<string> RowsOfBlock(string line, int width)
    {
        const int HangingIndent = 4;
        string text = line.TrimStart(' ');
        string head = line[..^text.Length];
        int indent = Math.Min(head.Length + HangingIndent, width / 2);
        foreach (string row in Rows(head, text, indent, width))
        {
            string rest = row.TrimEnd(' ');
            while (rest.Length > width)
            {
                // Don't split a surrogate pair.
                int end = char.IsLowSurrogate(rest[width]) ? width - 1 : width;
                yield return rest[..end];
                rest = new string(' ', indent) + rest[end..];
            }

            yield return rest;
        }
    }

    // Matches a space, except between a noun and its number or letter ("server 2", "part A"), or before a unit of time ("5 ms", "2 s").
    [GeneratedRegex(@"(?<!\b(?:server|client|term|index|view|part)(?= [0-9A-Z])) (?!m?s\b)",
        RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex BreakableSpace();
}
