using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Classes;

/// <summary>Some code on its way into the <see cref="PlainStyle"/>: a token, a node that still needs restyling, or other parts.</summary>
/// <remarks>The default is no code, and so is a null node. A token that a rule adds has no text and no position. A rule must
/// not put nodes into a new <see cref="SyntaxList{TNode}"/>, because that copies them without their positions.</remarks>
/// <param name="Content">A token's text, a <see cref="SyntaxNode"/>, an array of parts, a list of statements, a function that returns a
/// part, or a <see cref="SeparateMember"/>.</param>
/// <param name="Kind">The kind of a token; otherwise <c>None</c>.</param>
/// <param name="Position">Where a token begins in its file; -1 if the file doesn't have it.</param>
internal readonly record struct Part(object? Content, SyntaxKind Kind = SyntaxKind.None, int Position = -1)
{
    public static implicit operator Part(SyntaxNode? node) => new(node);

    public static implicit operator Part(SyntaxToken token) => new(token.ValueText, token.Kind(), token.SpanStart);

    public static implicit operator Part(SyntaxKind kind) => new(Content: null, kind);

    public static Part Join(params Part[] parts) => new(parts);

    /// <summary>Returns consecutive statements, which are restyled together.</summary>
    public static Part Statements(IReadOnlyList<StatementSyntax> statements) => new(statements);

    /// <summary>Defers a rule that calls itself, because a long chain of operators would otherwise overflow the stack.</summary>
    public static Part Later(Func<Part> rule) => new(rule);

    /// <summary>Takes code out of the code around it, so that it is compared as a member of its own.</summary>
    public static Part Member(Part code) => new(new SeparateMember(code));

    /// <summary>Returns a single token in the place of a whole node.</summary>
    public static Part Replace(SyntaxNode node, SyntaxKind kind) => new(Content: null, kind, node.SpanStart);

    /// <summary>Returns the parts with a token between them.</summary>
    public static Part Separated(SyntaxKind separator, IEnumerable<Part> parts)
    {
        List<Part> all = [];
        foreach (var part in parts)
        {
            if (all.Count > 0) all.Add(separator);
            all.Add(part);
        }

        return Join([.. all]);
    }

    /// <summary>Returns the parts as the arguments of a call.</summary>
    public static Part InParentheses(params IEnumerable<Part> parts) =>
        Join(SyntaxKind.OpenParenToken, Separated(SyntaxKind.CommaToken, parts), SyntaxKind.CloseParenToken);
}

/// <summary>The content of a <see cref="Part.Member"/>.</summary>
internal sealed record SeparateMember(Part Code);
