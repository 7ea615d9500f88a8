using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Submissions;

/// <summary>Explains a compile error about a type or member that is defined twice, by pointing to the other definition.</summary>
/// <remarks>The compiler names only one of the two places. The usual cause is a copy of a file, such as a backup, in the source
/// folder.</remarks>
internal static class DoubleDefinition
{
    /// <summary>Whether an error reports a duplicate type, member (CS0102), method signature (CS0111) or primary constructor
    /// (CS8863).</summary>
    public static bool Is(Diagnostic error) => IsOfType(error) || error.Id is "CS0102" or "CS0111" or "CS8863";

    /// <summary>Whether an error reports a duplicate type (CS0101), or a duplicate of which only one is marked <c>partial</c>
    /// (CS0260).</summary>
    public static bool IsOfType(Diagnostic error) => error.Id is "CS0101" or "CS0260";

    /// <summary>Adds the other definition's place to the problem; returns the problem unchanged if that place can't be found.</summary>
    /// <param name="node">The syntax at the error's location.</param>
    public static SourceProblem Explain(SourceProblem problem, Diagnostic error, SyntaxNode node, SemanticModel model)
    {
        var defined = node.AncestorsAndSelf().Where(one => one is MemberDeclarationSyntax or VariableDeclaratorSyntax)
            .Select(one => model.GetDeclaredSymbol(one)).FirstOrDefault(symbol => symbol is not null);
        if (defined?.ContainingSymbol is not INamespaceOrTypeSymbol owner) return problem;
        // Prefer a definition in another file (false sorts first). In the same file, the name may just belong to an overload.
        var other = owner.GetMembers(defined.Name).SelectMany(symbol => symbol.Locations)
            .Where(place => place.IsInSource && place != error.Location)
            .OrderBy(place => place.SourceTree == node.SyntaxTree).FirstOrDefault();
        if (other?.SourceTree is not { } tree) return problem;
        int line = other.GetLineSpan().StartLinePosition.Line + 1;
        if (tree == node.SyntaxTree) return problem with { Help = $"remove or rename one of them; line {line} has that name, too" };
        string name = defined.ToDisplayString(SymbolDisplayFormat.CSharpShortErrorMessageFormat);
        return problem with
        {
            Message = $"two files define '{name}': {node.SyntaxTree.FilePath} and {tree.FilePath}",
            Note = "Every .cs file in this folder and its subfolders is compiled.",
            Help = "if one file is a copy, delete it, or move it out of the folder; otherwise remove one of the definitions",
        };
    }
}
