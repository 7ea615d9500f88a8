using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Submissions;

/// <summary>Explains a type or a member that is defined twice. Usually, one file is a copy of another.</summary>
internal static class DoubleDefinition
{
    public static bool Is(Diagnostic error) => IsOfType(error) || error.Id is "CS0102" or "CS0111" or "CS8863";

    /// <summary>Whether an error says that a whole type is defined twice.</summary>
    public static bool IsOfType(Diagnostic error) => error.Id is "CS0101" or "CS0260";

    /// <summary>Names both places of such an error.</summary>
    public static SourceProblem Explain(SourceProblem problem, Diagnostic error, SyntaxNode node, SemanticModel model)
    {
        var defined = node.AncestorsAndSelf().Where(one => one is MemberDeclarationSyntax or VariableDeclaratorSyntax)
            .Select(one => model.GetDeclaredSymbol(one)).FirstOrDefault(symbol => symbol is not null);
        if (defined?.ContainingSymbol is not INamespaceOrTypeSymbol owner) return problem;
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
