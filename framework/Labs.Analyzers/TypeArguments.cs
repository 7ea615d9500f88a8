using Microsoft.CodeAnalysis;

namespace Labs.Analyzers;

/// <summary>Reads and substitutes the type arguments of Roslyn's type symbols, so that analyzers can work out the concrete types in generic
/// code.</summary>
/// <remarks>For <c>Outer&lt;int&gt;.Inner&lt;string&gt;</c>, Roslyn lists only <c>string</c> as an argument, and keeps <c>int</c> on the
/// containing type. These methods use one flat list, as reflection does: <c>int</c>, <c>string</c>.</remarks>
internal static class TypeArguments
{
    /// <summary>Returns the type arguments, with those of enclosing types first. An array's element type counts as its only
    /// argument.</summary>
    public static IEnumerable<ITypeSymbol> Of(ITypeSymbol? type) => type switch
    {
        IArrayTypeSymbol array => [array.ElementType],
        INamedTypeSymbol named => Of(named.ContainingType).Concat(named.TypeArguments),
        _ => [],
    };

    /// <summary>Lists the type parameters that occur in a type at any depth, such as <c>T</c> in <c>List&lt;T[]&gt;</c>.</summary>
    public static IEnumerable<ITypeParameterSymbol> ParametersIn(ITypeSymbol type) =>
        type is ITypeParameterSymbol parameter ? [parameter] : Of(type).SelectMany(ParametersIn);

    /// <summary>Replaces the type parameters in a type with the arguments from one use of a generic method or type.</summary>
    /// <remarks>For example, <c>List&lt;T&gt;</c> inside <c>Send&lt;T&gt;</c> becomes <c>List&lt;int&gt;</c> for the use
    /// <c>Send&lt;int&gt;</c>. A parameter for which the use has no argument stays in place.</remarks>
    public static ITypeSymbol Substitute(ITypeSymbol type, ISymbol use, Compilation compilation)
    {
        switch (type)
        {
            case ITypeParameterSymbol parameter:
                return ArgumentOf(parameter, use) ?? type;
            case IArrayTypeSymbol array:
                return compilation.CreateArrayTypeSymbol(Substitute(array.ElementType, use, compilation), array.Rank);
            case INamedTypeSymbol named when ParametersIn(named).Any():
                // For a nested type, fill the enclosing type first, and look the nested type up again in the result.
                var definition = named.ContainingType is { } outer
                    ? Substitute(outer, use, compilation).GetTypeMembers(named.Name, named.Arity).FirstOrDefault()
                        ?? named.OriginalDefinition
                    : named.OriginalDefinition;
                ITypeSymbol[] arguments = [.. named.TypeArguments.Select(argument => Substitute(argument, use, compilation))];
                return named.Arity == 0 ? definition : definition.Construct(arguments);
            default:
                return type;
        }
    }

    /// <summary>Constructs a type from its generic definition and a flat list of arguments, in the order of <see cref="Of"/>.</summary>
    public static INamedTypeSymbol Construct(INamedTypeSymbol type, ITypeSymbol[] arguments)
    {
        int outerArgumentCount = arguments.Length - type.Arity;
        if (outerArgumentCount > 0)
            type = Construct(type.ContainingType, [.. arguments.Take(outerArgumentCount)]).GetTypeMembers(type.Name, type.Arity)[0];
        return type.Arity == 0 ? type : type.Construct([.. arguments.Skip(outerArgumentCount)]);
    }

    /// <summary>Returns the declaration that a use of a method or a type refers to, without the use's type arguments.</summary>
    /// <remarks>An extension method that is called as <c>x.M()</c> has a separate, <i>reduced</i> symbol, which is mapped back to the
    /// static method.</remarks>
    public static ISymbol Declaration(ISymbol use) => ((use as IMethodSymbol)?.ReducedFrom ?? use).OriginalDefinition;

    // Returns the argument that a use supplies for a type parameter; null if it supplies none. The search goes outwards through the
    // enclosing types: the use Box<int>.Send<string> supplies string for Send's parameter, and int for Box's.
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
