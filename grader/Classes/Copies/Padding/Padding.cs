using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Grader.Classes;

/// <summary>Removes the statements that can't change what a program does, so that adding such statements can't hide a copy.</summary>
/// <remarks>The <see cref="PaddingFinder"/> decides which statements these are. They are overwritten with spaces, and the file is parsed
/// again. So the rules of the <see cref="PlainStyle"/> see the code as if it had never been padded, and each token keeps its position. For
/// example, <c>int unused = 1 + Save();</c> becomes <c>Save();</c>.</remarks>
internal static class Padding
{
    /// <summary>Parses the files of one program without their padding. A method that only logs may be in any of the files.</summary>
    public static ParsedFile[] RemoveFrom(IEnumerable<SourceFile> files)
    {
        ParsedFile[] parsed = [.. files.Select(ParsedFile.Of)];
        var (padding, keptParts) = PaddingFinder.Find(parsed.Select(file => file.Root));
        var byFile = padding.ToLookup(code => code.SyntaxTree);
        return Array.ConvertAll(parsed, file => Without(byFile[file.Root.SyntaxTree], file, keptParts));
    }

    private static ParsedFile Without(IEnumerable<SyntaxNode> padding, ParsedFile file, IReadOnlySet<SyntaxNode> keptParts)
    {
        if (!padding.Any()) return file;
        char[] text = new char[file.Text.Length];
        file.Text.CopyTo(0, text, 0, text.Length);
        foreach (var code in padding) Erase(code, text, keptParts);
        return file with { Root = ParsedFile.Parse(SourceText.From(new string(text))) };
    }

    // Erases only tokens, because the text between them may have one half of an '#if'.
    private static void Erase(SyntaxNode code, char[] text, IReadOnlySet<SyntaxNode> keptParts)
    {
        List<SyntaxNodeOrToken> contents = [.. code.DescendantNodesAndTokens(node => !keptParts.Contains(node))
            .Where(one => one.AsNode() is { } node ? keptParts.Contains(node) : !one.Span.IsEmpty)];
        int parts = contents.Count(one => one.IsNode);
        // The body of an 'if' or a loop, if it has no braces, must remain exactly one statement.
        bool isBody = code is StatementSyntax && code.Parent is not (BlockSyntax or SwitchSectionSyntax or GlobalStatementSyntax);
        if (isBody && parts > 1) return;

        bool needsSemicolon = isBody && parts == 0;
        foreach (var one in contents)
        {
            if (one.IsToken) text.AsSpan(one.SpanStart, one.Span.Length).Fill(' ');
            if (one.IsToken && needsSemicolon) text[one.SpanStart] = ';';
            needsSemicolon = one.IsNode;
        }
    }
}
