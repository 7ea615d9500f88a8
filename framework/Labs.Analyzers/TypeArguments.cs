using Microsoft.CodeAnalysis;

namespace Labs.Analyzers;

/// <summary>Reads and replaces the type arguments of types.</summary>
internal static class TypeArguments
{
    /// <summary>Returns the type arguments, those of an outer type first. An array has one: the type of its elements.</summary>
    public static IEnumerable<ITypeSymbol> Of(ITypeSymbol? type) => type switch
    {
        IArrayTypeSymbol array => [array.ElementType],
        INamedTypeSymbol named => Of(named.ContainingType).Concat(named.TypeArguments),
        _ => [],
    };

    public static IEnumerable<ITypeParameterSymbol> ParametersIn(ITypeSymbol type) =>
        type is ITypeParameterSymbol parameter ? [parameter] : Of(type).SelectMany(ParametersIn);

    /// <summary>Replaces the type parameters in a type with the arguments that one use of a generic method or type gives them.</summary>
    public static ITypeSymbol Fill(ITypeSymbol type, ISymbol use, Compilation compilation)
    {
        switch (type)
        {
            case ITypeParameterSymbol parameter:
                return ArgumentOf(parameter, use) ?? type;
            case IArrayTypeSymbol array:
                return compilation.CreateArrayTypeSymbol(Fill(array.ElementType, use, compilation), array.Rank);
            case INamedTypeSymbol named when ParametersIn(named).Any():
                var definition = named.ContainingType is { } outer
                    ? Fill(outer, use, compilation).GetTypeMembers(named.Name, named.Arity).FirstOrDefault() ?? named.OriginalDefinition
                    : named.OriginalDefinition;
                ITypeSymbol[] arguments = [.. named.TypeArguments.Select(one => Fill(one, use, compilation))];
                return named.Arity == 0 ? definition : definition.Construct(arguments);
            default:
                return type;
        }
    }

    /// <summary>Gives a declared type its type arguments, those of an outer type first.</summary>
    public static INamedTypeSymbol Construct(INamedTypeSymbol type, ITypeSymbol[] arguments)
    {
        int ofOuter = arguments.Length - type.Arity;
        if (ofOuter > 0)
            type = Construct(type.ContainingType, [.. arguments.Take(ofOuter)]).GetTypeMembers(type.Name, type.Arity)[0];
        return type.Arity == 0 ? type : type.Construct([.. arguments.Skip(ofOuter)]);
    }

    /// <summary>Returns the declaration that a use of a method or a type refers to.</summary>
    public static ISymbol Declaration(ISymbol use) => ((use as IMethodSymbol)?.ReducedFrom ?? use).OriginalDefinition;

    private static ITypeSymbol? ArgumentOf(ITypeParameterSymbol parameter, ISymbol? use)
    {
        while (use is not null && !SymbolEqualityComparer.Default.Equals(Declaration(use), Declaration(parameter.ContainingSymbol)))
            use = use.ContainingType;
        return use switch
        {
            IMethodSymbol method => method.TypeArguments[parameter.Ordinal],
            INamedTypeSymbol type => type.TypeArguments[parameter.Ordinal],
            _ => null,
        };
    }
}
