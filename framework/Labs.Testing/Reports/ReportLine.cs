namespace Labs.Testing;

/// <summary>One line of a report, before it is wrapped.</summary>
/// <param name="Head">The columns before the text, such as a label, or a time and a node. Wrapped rows are indented as far.</param>
/// <param name="Text">The text. It is safe to print.</param>
/// <param name="Style">The role of the line, by which a terminal chooses its look.</param>
internal sealed record ReportLine(string Head, string Text, LineStyle Style = LineStyle.Plain)
{
    public const int ScreenWidth = 80;

    /// <summary>Whether it must stay one line, so that it can be pasted or clicked.</summary>
    public bool StaysWhole => Style is LineStyle.Command or LineStyle.Link;

    /// <summary>Creates a line with a label in its own column.</summary>
    public static ReportLine Labelled(string label, string text, LineStyle style = LineStyle.Plain) => new($"  {label,-7}  ", text, style);

    /// <summary>Breaks prose into rows for a small terminal. It must contain no path and no command.</summary>
    public static List<string> Prose(string text) => WordWrap.Rows("", text, indent: 0, ScreenWidth);

    /// <summary>Counts the rows that some lines take in a small terminal.</summary>
    public static int RowsOf(IEnumerable<ReportLine> lines) =>
        lines.SelectMany(line => line.Wrap(ScreenWidth)).Sum(row => ((row.Length - 1) / ScreenWidth) + 1);

    /// <summary>Breaks the line between its words, unless it must stay whole.</summary>
    public List<string> Wrap(int width) => StaysWhole ? [ToString()] : WordWrap.Rows(Head, Text, Math.Max(1, Head.Length), width);

    public override string ToString() => Head + Text;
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
    Link,
}
