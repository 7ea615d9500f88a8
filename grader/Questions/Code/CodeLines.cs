using Labs.Reporting;
using Microsoft.CodeAnalysis;

namespace Labs.Grader.Questions;

/// <summary>Some consecutive lines of a student's file.</summary>
/// <param name="First">The number of the first line, from 1.</param>
internal sealed record CodeLines(string Path, int First, IReadOnlyList<string> Lines)
{
    private const int LinesMax = 30;
    private const int LineMax = 200;

    /// <summary>The number of the line that matters most; 0 if there is none.</summary>
    public int Marked { get; init; }

    public int Last => First + Lines.Count - 1;

    /// <summary>The lines with their numbers, safe to print. The marked one begins with an arrow.</summary>
    public string Text => string.Join(
        '\n', Lines.Select((line, i) => $"{(First + i == Marked ? '>' : ' ')}{First + i,4}  {PlainText.Line(line, LineMax)}".TrimEnd()));

    public bool Overlaps(CodeLines other) => Path == other.Path && First <= other.Last && other.First <= Last;

    /// <summary>Returns the lines of a part of the code. If it is long, those around one line are chosen.</summary>
    /// <param name="around">The number of the line to include and mark; 0 for none.</param>
    public static CodeLines Of(SyntaxNode node, int around = 0)
    {
        var (lines, span) = (node.SyntaxTree.GetText().Lines, node.SyntaxTree.GetLineSpan(node.Span));
        int first = Math.Max(span.StartLinePosition.Line, Math.Min(around - (LinesMax / 2), span.EndLinePosition.Line + 1 - LinesMax));
        int count = Math.Min(LinesMax, span.EndLinePosition.Line + 1 - first);
        return new CodeLines(span.Path, first + 1, [.. Enumerable.Range(first, count).Select(line => lines[line].ToString())])
        {
            Marked = around,
        };
    }
}
