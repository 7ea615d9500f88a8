using Microsoft.CodeAnalysis;

namespace Labs.Analyzers;

/// <summary>Decides whether a type is deeply immutable, so that a student may keep a value of it in a <c>static readonly</c>
/// field.</summary>
/// <remarks>All simulated servers and many trials share one process, so a static value that can change would be a hidden channel between
/// them. The check must therefore be conservative: a type counts as mutable unless a rule here proves otherwise. For example,
/// <c>ImmutableArray&lt;int&gt;</c> passes, but <c>ImmutableArray&lt;int[]&gt;</c> and <c>IReadOnlyList&lt;int&gt;</c> don't.</remarks>
internal static class Immutability
{
    // Ends the recursion. A type that is nested more deeply, or that contains itself, counts as mutable.
    private const int DepthMax = 8;

    public static bool Holds(ITypeSymbol type) => Holds(type, depth: 0);

    /// <summary>Whether a type is a single value, such as a number, a string, an enum or a time.</summary>
    public static bool IsScalar(ITypeSymbol type) =>
        type.TypeKind == TypeKind.Enum
        // This range of SpecialType covers bool, char, string, and the built-in numeric types except nint and nuint.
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
        if (IsImmutableContainer(named))
            return named.TypeArguments.All(argument => Holds(argument, depth + 1));
        return named.Locations.Any(location => location.IsInSource)
            ? IsImmutableSourceType(named, depth)
            : IsImmutableReferencedRecord(named, depth);
    }

    /// <summary>Whether a type is a container of the base library that is immutable if its type arguments are.</summary>
    private static bool IsImmutableContainer(INamedTypeSymbol type) => type.ContainingNamespace?.ToDisplayString() switch
    {
        "System" => type.Name is "Nullable" or "ValueTuple" or "Tuple",
        "System.Collections.Generic" => type.Name is "KeyValuePair",
        "System.Collections.Immutable" => type.Name is
            // Sets and dictionaries are left out: they hold a comparer, which could be a mutable object of any type.
            "ImmutableArray" or "ImmutableList" or "ImmutableQueue" or "ImmutableStack",
        _ => false,
    };

    /// <summary>Whether a type from another assembly, such as a message that a lab defines, is a sealed record of immutable init-only
    /// properties.</summary>
    /// <remarks>Roslyn doesn't show the private members of a referenced type, so its fields can't be checked. Instead, all visible methods
    /// other than constructors must be compiler-generated. Then no method can change a hidden field.</remarks>
    private static bool IsImmutableReferencedRecord(INamedTypeSymbol type, int depth) =>
        type is { IsRecord: true, IsSealed: true, BaseType.SpecialType: SpecialType.System_Object }
        && type.GetMembers().Where(member => !member.IsStatic).All(member => member switch
        {
            IMethodSymbol method => method.MethodKind == MethodKind.Constructor || IsGenerated(method),
            IPropertySymbol property => property.SetMethod is { IsInitOnly: true } && Holds(property.Type, depth + 1),
            _ => false,
        });

    private static bool IsGenerated(IMethodSymbol method) =>
        method.GetAttributes().Any(attribute => attribute.AttributeClass?.Name is "CompilerGeneratedAttribute");

    /// <summary>Whether a type that is declared in the code being compiled is immutable, judging by its instance fields.</summary>
    private static bool IsImmutableSourceType(INamedTypeSymbol type, int depth)
    {
        // A subclass could add mutable fields, and a base class could contain some.
        if (!(type.IsSealed || type.IsValueType))
            return false;
        if (type.BaseType is { SpecialType: not (SpecialType.System_Object or SpecialType.System_ValueType) })
            return false;
        // A field-like event stores its handlers in a mutable field, which GetMembers does not list.
        if (type.GetMembers().Any(member => member is IEventSymbol { IsStatic: false, AddMethod.IsImplicitlyDeclared: true }))
            return false;
        // A struct's fields need not be readonly: the struct itself is stored in a read-only place, so they can't be assigned.
        return type.GetMembers().OfType<IFieldSymbol>().Where(field => !field.IsStatic).All(field =>
            (field.IsReadOnly || type.IsValueType) && Holds(field.Type, depth + 1));
    }
}
