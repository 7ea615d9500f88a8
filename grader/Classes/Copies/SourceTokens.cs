using Labs.Grader.Submissions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Labs.Grader.Classes;

/// <summary>The tokens of a C# file, without its comments and layout, as the check for plagiarism compares them.</summary>
internal sealed class SourceTokens
{
    // Comments are dropped anyway, so their XML needn't be parsed.
    private static readonly CSharpParseOptions Options = new(documentationMode: DocumentationMode.None);

    private readonly SourceToken[] _tokens;

    public SourceTokens(SourceFile file)
    {
        var text = RoslynCompiler.TextOf(file);
        _tokens = [.. SyntaxFactory.ParseTokens(text.ToString(), options: Options)
            .Where(token => !token.IsKind(SyntaxKind.EndOfFileToken))
            .Select(token => new SourceToken(token.Kind(), token.Text, text.Lines.IndexOf(token.SpanStart)))];
    }

    public ReadOnlySpan<SourceToken> All => _tokens;

    /// <summary>Returns a hash of each run of this many consecutive tokens, by the index of the run's first token.</summary>
    /// <remarks>Only the kinds of the tokens are hashed, so renamed variables and changed numbers make no difference.</remarks>
    public static ulong[] HashRuns(ReadOnlySpan<SourceToken> tokens, int length)
    {
        ulong[] hashes = new ulong[Math.Max(0, tokens.Length - length + 1)];
        for (int begin = 0; begin < hashes.Length; begin++)
        {
            // A simple multiplicative hash. The constant is 2^64 divided by the golden ratio, and the shift mixes high bits into low ones.
            ulong hash = 0;
            foreach (var token in tokens.Slice(begin, length))
                hash = unchecked(((hash ^ (ulong)token.Kind) * 0x9E3779B97F4A7C15) ^ (hash >> 29));
            hashes[begin] = hash;
        }

        return hashes;
    }

    /// <summary>Lists the tokens of each line that has any. A segment's offset is the index of its first token.</summary>
    public IEnumerable<ArraySegment<SourceToken>> Lines()
    {
        for (int begin = 0, end = 1; end <= _tokens.Length; end++)
        {
            if (end < _tokens.Length && _tokens[end].Line == _tokens[begin].Line) continue;
            yield return new(_tokens, begin, end - begin);
            begin = end;
        }
    }

    /// <summary>Splits the tokens into the members of types, such as fields and methods, and the parts around them.</summary>
    /// <remarks>This only counts brackets. A parser would be slower, and a student's code may have any syntax errors.</remarks>
    public IEnumerable<ArraySegment<SourceToken>> Members()
    {
        int begin = 0, depth = 0;
        bool declaresType = false;
        for (int i = 0; i < _tokens.Length; i++)
        {
            var token = _tokens[i];
            declaresType |= depth == 0 && token.Kind == SyntaxKind.IdentifierToken && i > begin
                && _tokens[i - 1].Text is "namespace" or "class" or "struct" or "record" or "interface";
            // The braces of a type or a namespace add no depth, so that its body is split too.
            depth += token.Kind switch
            {
                SyntaxKind.OpenBraceToken when declaresType && depth == 0 => 0,
                SyntaxKind.OpenBraceToken or SyntaxKind.OpenParenToken or SyntaxKind.OpenBracketToken => 1,
                SyntaxKind.CloseBraceToken or SyntaxKind.CloseParenToken or SyntaxKind.CloseBracketToken when depth > 0 => -1,
                _ => 0,
            };
            bool isEnd = depth == 0 && (token.IsBrace || token.Kind == SyntaxKind.SemicolonToken);
            if (!isEnd && i < _tokens.Length - 1) continue;
            yield return new(_tokens, begin, i + 1 - begin);
            (begin, declaresType) = (i + 1, false);
        }
    }
}

/// <summary>A word, a literal or a punctuation mark.</summary>
/// <param name="Line">The line in which the token begins, counted from 0.</param>
internal readonly record struct SourceToken(SyntaxKind Kind, string Text, int Line)
{
    public bool IsBrace => Kind is SyntaxKind.OpenBraceToken or SyntaxKind.CloseBraceToken;
}
