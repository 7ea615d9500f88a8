using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Submissions;

/// <summary>Advises a student who uses a type as a request, although the type doesn't implement <c>IRequest&lt;TReply&gt;</c>.</summary>
/// <remarks>The compiler then complains about the type arguments of the called method, and never about the request's declaration. Methods
/// are recognized by their signatures, so a student's own wrappers of <c>Handle</c> and <c>CallAsync</c> get the advice, too.</remarks>
internal static class RequestHint
{
    /// <summary>Returns the advice; null if the error is about something else.</summary>
    public static string? For(string id, SyntaxNode node, SemanticModel model)
    {
        var used = id switch
        {
            // The type arguments can't be inferred, or violate a constraint.
            "CS0411" or "CS0311" or "CS0315" or "CS0452" => RequestsOfCall(node, model),
            // An argument has the wrong type.
            "CS1503" => RequestsOfArgument(node.FirstAncestorOrSelf<ArgumentSyntax>(), model),
            // An assigned or returned value has the wrong type.
            "CS0029" or "CS0266" when IsRequestInterface(model.GetTypeInfo(node).ConvertedType) => [model.GetTypeInfo(node).Type],
            // With explicit type arguments, no overload of Handle fits, and the compiler may blame the result of the lambda instead.
            "CS0029" or "CS1662" => RequestsOfCall(node.FirstAncestorOrSelf<LambdaExpressionSyntax>(), model),
            _ => [],
        };
        if (used.OfType<INamedTypeSymbol>().FirstOrDefault(type => type.TypeKind != TypeKind.Error && !IsRequest(type)) is not { } lacking)
            return null;
        return lacking is { DeclaringSyntaxReferences.IsEmpty: false, TypeKind: TypeKind.Class, IsAnonymousType: false }
            ? $"add ': IRequest<Reply>' to the declaration of {lacking.Name}, with the type of its reply in place of Reply"
            : "a request must be a record that names the type of its reply, as in: record Ping(int Number) : IRequest<Reply>;";
    }

    // Lists the types that the call around a node passes as requests: as arguments, or as type arguments that must be requests.
    private static IEnumerable<ITypeSymbol?> RequestsOfCall(SyntaxNode? node, SemanticModel model)
    {
        if (node?.FirstAncestorOrSelf<InvocationExpressionSyntax>() is not { } call)
            return [];
        var typeArguments = FailedCall.CandidatesOf(call, model).SelectMany(method => method.TypeParameters.Zip(method.TypeArguments))
            .Where(pair => IsRequest(pair.First)).Select(pair => pair.Second);
        return call.ArgumentList.Arguments.SelectMany(argument => RequestsOfArgument(argument, model)).Concat(typeArguments);
    }

    private static IEnumerable<ITypeSymbol?> RequestsOfArgument(ArgumentSyntax? argument, SemanticModel model) =>
        argument is not null && FailedCall.TypesExpectedOf(argument, model).Any(IsExpectedRequest)
            ? [model.GetTypeInfo(argument.Expression).Type]
            : [];

    private static bool IsExpectedRequest(ITypeSymbol type) =>
        IsRequestInterface(type) || (type is ITypeParameterSymbol && IsRequest(type));

    private static bool IsRequest(ITypeSymbol type) => type is ITypeParameterSymbol parameter
        ? parameter.ConstraintTypes.Any(IsRequestInterface)
        : type.AllInterfaces.Prepend(type).Any(IsRequestInterface);

    private static bool IsRequestInterface(ITypeSymbol? type) =>
        type?.OriginalDefinition.ToDisplayString() == "Labs.Framework.IRequest<TReply>";
}
