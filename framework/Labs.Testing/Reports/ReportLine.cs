namespace Labs.Testing;

/// <summary>One logical line of a report, which is later wrapped into <i>rows</i> of the width of a terminal or a file.</summary>
/// <param name="Head">The columns before the text, such as a label, or a time and a node. Continuation rows are indented by its
/// width.</param>
/// <param name="Text">The text, which must already be safe to print.</param>
/// <param name="Style">The role of the line, which decides how a terminal highlights it and whether it may be wrapped.</param>
internal sealed record ReportLine(string Head, string Text, LineStyle Style = LineStyle.Plain)
{
    /// <summary>The width of a small terminal, in columns.</summary>
    public const int ScreenWidth = 80;

    /// <summary>Whether the line must not be wrapped, so that it can be pasted or clicked.</summary>
    public bool StaysWhole => Style is LineStyle.Command or LineStyle.Link;

    /// <summary>Creates a line with a label, such as <c>rule</c>, in a column that fits the longest label in use.</summary>
    public static ReportLine Labelled(string label, string text, LineStyle style = LineStyle.Plain) => new($"  {label,-7}  ", text, style);

    /// <summary>Wraps prose for a small terminal. The text must contain no path and no command, because these could be split.</summary>
    public static List<string> WrapProse(string text) => WordWrap.Rows("", text, indent: 0, ScreenWidth);

    /// <summary>Counts the rows that lines take up in a small terminal, including those that the terminal adds for overlong rows.</summary>
    public static int CountRows(IEnumerable<ReportLine> lines) =>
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

    /// <summary>The fact in a timeline that is marked as the likely cause of the failure.</summary>
    Lead,

    Code,
    Command,
    Link,
}
