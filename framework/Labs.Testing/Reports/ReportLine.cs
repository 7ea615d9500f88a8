using System.Text.RegularExpressions;

namespace Labs.Testing;

/// <summary>One line of a report, before it is wrapped.</summary>
/// <param name="Head">The columns before the text, such as a label, or a time and a node. Wrapped rows are indented as far.</param>
/// <param name="Text">The text. It is safe to print.</param>
/// <param name="Style">The role of the line, by which a terminal chooses its look.</param>
internal sealed partial record ReportLine(string Head, string Text, LineStyle Style = LineStyle.Plain)
{
    /// <summary>The width of a small terminal.</summary>
    public const int ScreenWidth = 80;

    /// <summary>Creates a line with a label in its own column.</summary>
    public static ReportLine Labelled(string label, string text, LineStyle style = LineStyle.Plain) => new($"  {label,-7}  ", text, style);

    /// <summary>Counts the rows that some lines take in a small terminal.</summary>
    public static int RowsOf(IEnumerable<ReportLine> lines) =>
        lines.SelectMany(line => line.Wrap(ScreenWidth)).Sum(row => ((row.Length - 1) / ScreenWidth) + 1);

    /// <summary>Breaks the line between its words. A command stays one line, so that it can be pasted.</summary>
    public List<string> Wrap(int width)
    {
        if (Style == LineStyle.Command)
            return [ToString()];
        string[] words = Break().Split(Text);
        List<string> rows = [Head + words[0]];
        foreach (string word in words.Skip(1))
        {
            // At the start of a row, two colons would be a command for GitHub's runner.
            bool canBeginRow = word.Length > 0 && !word.TrimStart().StartsWith("::", StringComparison.Ordinal);
            if (canBeginRow && rows[^1].Length + 1 + word.Length > width)
                rows.Add(new string(' ', Math.Max(1, Math.Min(Head.Length, width - word.Length))) + word);
            else
                rows[^1] += $" {word}";
        }

        return rows;
    }

    public override string ToString() => Head + Text;

    // A number stays with its unit and with its noun.
    [GeneratedRegex(@"(?<!\b(?:server|client|term|index|view|part)(?= [0-9A-Z])) (?!m?s\b)",
        RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Break();
}

/// <summary>The roles of a report's lines.</summary>
internal enum LineStyle
{
    Plain,
    Title,
    Reason,
    Lead,
    Code,
    Command,
}
