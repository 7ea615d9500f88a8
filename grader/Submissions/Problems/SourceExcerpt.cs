using Labs.Reporting;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Grader.Submissions;

/// <summary>The line of code to show under an error message, split around the part that is underlined.</summary>
/// <remarks>The text is safe to print, and a long line is shortened with "..." at either end to fit a terminal.</remarks>
/// <param name="Before">The code before the underlined part, without the indentation.</param>
/// <param name="Marked">The underlined part; empty if the error is about something missing, such as a semicolon.</param>
internal sealed record SourceExcerpt(string Before, string Marked, string After)
{
    // The excerpt's width, with its ellipses. With the line number that is printed in front, it fits into 80 columns.
    private const int WidthMax = 68;

    private const int BeforeMax = 32;
    private const string Ellipsis = "...";

    /// <summary>Returns the excerpt for the first line of a location; null if the location is not in a source file.</summary>
    public static SourceExcerpt? Of(Location place) => place.SourceTree is { } tree ? Of(tree.GetText(), place.SourceSpan) : null;

    /// <summary>Returns the excerpt for a position, marked up to the end of the token there; null if there is no such line.</summary>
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
        int start = Math.Min(span.Start, line.End), end = Math.Min(span.End, line.End), codeStart = line.Start;
        while (codeStart < start && char.IsWhiteSpace(text[codeStart])) codeStart++;
        // All numbers are offsets in the file. The excerpt shows [from, to), and marks [start, end). It normally begins at codeStart, after
        // the indentation. If the mark would then not fit, the excerpt begins at most BeforeMax characters before the mark.
        int from = end - codeStart > WidthMax - Ellipsis.Length ? Math.Max(codeStart, start - BeforeMax) : codeStart;
        string head = from > codeStart ? Ellipsis : "";
        // The offset at which the width is used up. If the line goes on beyond it, leave room for a closing ellipsis.
        int limit = from + WidthMax - head.Length;
        int to = line.End <= limit ? line.End : limit - Ellipsis.Length;
        end = Math.Min(end, to);
        return new SourceExcerpt(head + Part(from, start), Part(start, end), Part(end, to).TrimEnd() + (to < line.End ? Ellipsis : ""));

        string Part(int left, int right) => PlainText.Line(text.ToString(TextSpan.FromBounds(left, right)));
    }
}
