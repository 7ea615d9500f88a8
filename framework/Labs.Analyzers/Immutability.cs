using Microsoft.CodeAnalysis;

namespace Labs.Analyzers;

/// <summary>Decides from its type whether a value, and everything in it, is immutable.</summary>
internal static class Immutability
{
    private const int DepthMax = 8;

    public static bool Holds(ITypeSymbol type) => Holds(type, depth: 0);

    /// <summary>Whether a type is a single value, such as a number, a string, an enum or a time.</summary>
    public static bool IsScalar(ITypeSymbol type) =>
        type.TypeKind == TypeKind.Enum
        || type.SpecialType is (>= SpecialType.System_Boolean and <= SpecialType.System_String) or SpecialType.System_DateTime
        || (IsInSystem(type) && type.Name is
            "TimeSpan" or "DateTimeOffset" or "DateOnly" or "TimeOnly" or "Guid" or "Int128" or "UInt128" or "Half" or "Version");

    private static bool IsInSystem(ITypeSymbol type) => type.ContainingNamespace?.ToDisplayString() == "System";

    private static bool Holds(ITypeSymbol type, int depth)
    {
        if (depth > DepthMax)
            return false;
        if (IsScalar(type) || (IsInSystem(type) && type.Name is "Index" or "Range" or "Type"))
            return true;
        if (type is not INamedTypeSymbol named)
            return false;
        if (IsTransparent(named))
            return named.TypeArguments.All(argument => Holds(argument, depth + 1));
        return named.Locations.Any(location => location.IsInSource) ? IsOwnAndFrozen(named, depth) : IsPlainRecord(named, depth);
    }

    /// <summary>Whether a library type is as immutable as its type arguments.</summary>
    private static bool IsTransparent(INamedTypeSymbol type) => type.ContainingNamespace?.ToDisplayString() switch
    {
        "System" => type.Name is "Nullable" or "ValueTuple" or "Tuple",
        "System.Collections.Generic" => type.Name is "KeyValuePair",
        "System.Collections.Immutable" => type.Name is
            // Not the sorted ones: they hold a comparer, which can have any type.
            "ImmutableArray" or "ImmutableList" or "ImmutableQueue" or "ImmutableStack",
        _ => false,
    };

    /// <summary>Whether a type of a referenced assembly, such as a lab's contract, is an immutable record without hand-written
    /// members.</summary>
    /// <remarks>The private members of a referenced type have no symbols. But if the compiler has written all the others, they can't change
    /// anything.</remarks>
    private static bool IsPlainRecord(INamedTypeSymbol type, int depth) =>
        type is { IsRecord: true, IsSealed: true, BaseType.SpecialType: SpecialType.System_Object }
        && type.GetMembers().Where(member => !member.IsStatic).All(member => member switch
        {
            IMethodSymbol method => method.MethodKind == MethodKind.Constructor || IsGenerated(method),
            IPropertySymbol property => property.SetMethod is { IsInitOnly: true } && Holds(property.Type, depth + 1),
            _ => false,
        });

    private static bool IsGenerated(IMethodSymbol method) =>
        method.GetAttributes().Any(attribute => attribute.AttributeClass?.Name is "CompilerGeneratedAttribute");

    private static bool IsOwnAndFrozen(INamedTypeSymbol type, int depth)
    {
        if (!(type.IsSealed || type.IsValueType))
            return false;
        if (type.BaseType is { SpecialType: not (SpecialType.System_Object or SpecialType.System_ValueType) })
            return false;
        // The field behind an event has no symbol.
        if (type.GetMembers().Any(member => member is IEventSymbol { IsStatic: false, AddMethod.IsImplicitlyDeclared: true }))
            return false;
        return type.GetMembers().OfType<IFieldSymbol>().Where(field => !field.IsStatic).All(field =>
            (field.IsReadOnly || type.IsValueType) && Holds(field.Type, depth + 1));
    }
}
