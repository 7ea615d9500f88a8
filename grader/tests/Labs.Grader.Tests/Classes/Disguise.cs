using System.Text;
using Labs.Grader.Classes;
using Labs.Grader.Submissions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Tests;

/// <summary>Disguises a copy of a file: the names are new, the members are in another order, comments are removed, and the layout is
/// different.</summary>
internal sealed class Disguise : CSharpSyntaxRewriter
{
    // A copy must compile, so it can't rename what belongs to C#, .NET and Labs. Of those names, the comparison reads only these.
    private static readonly string[] Fixed =
        ["_", "var", "Console", "INode", "HasValue", "Value", "NotImplementedException", .. CallResolver.Harmless];

    private readonly Random _random;

    private Disguise(int seed) => _random = new Random(seed);

    /// <summary>Returns the disguised copy.</summary>
    public static SourceFile Of(SourceFile file, int seed)
    {
        var root = CSharpSyntaxTree.ParseText(RoslynCompiler.TextOf(file)).GetRoot();
        string text = new Disguise(seed).Visit(root).NormalizeWhitespace("\t", "\r\n").ToFullString();
        return new SourceFile($"copy/{file.Path.GetHashCode(StringComparison.Ordinal):x}.cs", Encoding.UTF8.GetBytes(text));
    }

    /// <inheritdoc/>
    public override SyntaxToken VisitToken(SyntaxToken token)
    {
        if (!token.IsKind(SyntaxKind.IdentifierToken) || Fixed.Contains(token.Text)) return token.WithLeadingTrivia().WithTrailingTrivia();
        // A name must get the same new name in all files of the copy.
        return SyntaxFactory.Identifier($"n{Convert.ToHexString(Encoding.UTF8.GetBytes(token.ValueText))}");
    }

    /// <inheritdoc/>
    public override SyntaxNode? VisitClassDeclaration(ClassDeclarationSyntax node)
    {
        var type = (ClassDeclarationSyntax)base.VisitClassDeclaration(node)!;
        return type.WithMembers([.. type.Members.OrderBy(_ => _random.Next())]);
    }
}
