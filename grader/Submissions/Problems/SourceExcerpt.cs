using Labs.Reporting;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Grader.Submissions;

/// <summary>The line of code that has a problem, safe to print and short enough for a terminal.</summary>
/// <param name="Before">The code before the marked part, without the indentation.</param>
/// <param name="Marked">The marked part; empty if something is missing.</param>
internal sealed record SourceExcerpt(string Before, string Marked, string After)
{
    private const int WidthMax = 68;
    private const int BeforeMax = 32;
    private const string Cut = "...";

    /// <summary>Returns the first line of a place; null if the place is not in a file.</summary>
    public static SourceExcerpt? Of(Location place) => place.SourceTree is { } tree ? Of(tree.GetText(), place.SourceSpan) : null;

    /// <summary>Returns the line of a position, with the word there marked; null if there is no such line.</summary>
    public static SourceExcerpt? Of(Compilation compilation, SourceLocation place)
    {
        var tree = compilation.SyntaxTrees.FirstOrDefault(one => one.FilePath == place.Path);
        if (tree?.GetText() is not { } text || place.Line < 1 || place.Line > text.Lines.Count) return null;
        var line = text.Lines[place.Line - 1];
        int start = Math.Clamp(line.Start + place.Column - 1, line.Start, line.End);
        return Of(text, TextSpan.FromBounds(start, Math.Max(start, tree.GetRoot().FindToken(start).Span.End)));
    }

    private static SourceExcerpt Of(SourceText text, TextSpan span)
    {
        var line = text.Lines.GetLineFromPosition(span.Start);
        int start = Math.Min(span.Start, line.End), end = Math.Min(span.End, line.End), first = line.Start;
        while (first < start && char.IsWhiteSpace(text[first])) first++;
        int from = end - first > WidthMax - Cut.Length ? Math.Max(first, start - BeforeMax) : first;
        string head = from > first ? Cut : "";
        int room = from + WidthMax - head.Length;
        int to = line.End <= room ? line.End : room - Cut.Length;
        end = Math.Min(end, to);
        return new SourceExcerpt(head + Part(from, start), Part(start, end), Part(end, to).TrimEnd() + (to < line.End ? Cut : ""));

        string Part(int left, int right) => PlainText.Line(text.ToString(TextSpan.FromBounds(left, right)));
    }
}
