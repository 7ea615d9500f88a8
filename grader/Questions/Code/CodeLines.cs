using Labs.Reporting;
using Microsoft.CodeAnalysis;

namespace Labs.Grader.Questions;

/// <summary>A short excerpt of a student's source file, to print with the answer to a quiz question.</summary>
/// <param name="First">The number of the first line, from 1.</param>
internal sealed record CodeLines(string Path, int First, IReadOnlyList<string> Lines)
{
    private const int LinesMax = 30;
    private const int LineLengthMax = 200;

    /// <summary>The number of the line to highlight; 0 if there is none.</summary>
    public int Marked { get; init; }

    public int Last => First + Lines.Count - 1;

    /// <summary>The numbered lines, made safe to print, with an arrow before the marked line.</summary>
    public string Text => string.Join(
        '\n',
        Lines.Select((line, i) => $"{(First + i == Marked ? '>' : ' ')}{First + i,4}  {PlainText.Line(line, LineLengthMax)}".TrimEnd()));

    public bool Overlaps(CodeLines other) => Path == other.Path && First <= other.Last && other.First <= Last;

    /// <summary>Returns the lines of a syntax node. A long node is cut to a window around one line, or else to its beginning.</summary>
    /// <param name="around">The number of the line to include and mark, from 1; 0 for none.</param>
    public static CodeLines Of(SyntaxNode node, int around = 0)
    {
        var (lines, span) = (node.SyntaxTree.GetText().Lines, node.SyntaxTree.GetLineSpan(node.Span));
        // Center the window on "around", but keep it within the node. Roslyn's line numbers, and so "first", count from 0.
        int first = Math.Max(span.StartLinePosition.Line, Math.Min(around - (LinesMax / 2), span.EndLinePosition.Line + 1 - LinesMax));
        int count = Math.Min(LinesMax, span.EndLinePosition.Line + 1 - first);
        return new CodeLines(span.Path, first + 1, [.. Enumerable.Range(first, count).Select(line => lines[line].ToString())])
        {
            Marked = around,
        };
    }
}
