using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Submissions;

/// <summary>Looks up what a call may have meant, if none of its method's overloads fits the arguments.</summary>
internal static class FailedCall
{
    /// <summary>Returns the overloads that the compiler has rejected; none if the call is correct.</summary>
    public static IEnumerable<IMethodSymbol> CandidatesOf(SyntaxNode call, SemanticModel model) =>
        model.GetSymbolInfo(call).CandidateSymbols.OfType<IMethodSymbol>();

    /// <summary>Returns the type that each rejected overload expects of an argument.</summary>
    public static IEnumerable<ITypeSymbol> TypesExpectedOf(ArgumentSyntax argument, SemanticModel model)
    {
        if (argument.Parent is not ArgumentListSyntax { Parent: { } call } list)
            return [];
        string? name = argument.NameColon?.Name.Identifier.Text;
        return CandidatesOf(call, model).SelectMany(method => method.Parameters)
            .Where(parameter => name is null ? parameter.Ordinal == list.Arguments.IndexOf(argument) : parameter.Name == name)
            .Select(parameter => parameter.Type);
    }
}
