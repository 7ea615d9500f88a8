using Microsoft.CodeAnalysis;

namespace Labs.Analyzers;

/// <summary>Decides whether a type is deeply immutable, so that a student may keep a value of it in a <c>static readonly</c>
/// field.</summary>
/// <remarks>All simulated servers and many trials share one process, so a static value that can change would be a hidden channel between
/// them. The check must therefore be conservative: a type counts as mutable unless a rule here proves otherwise. For example,
/// <c>ImmutableArray&lt;int&gt;</c> passes, but <c>ImmutableArray&lt;int[]&gt;</c> and <c>IReadOnlyList&lt;int&gt;</c> don't.</remarks>
/// <param name="program">The student's assembly, which is searched for subclasses.</param>
internal sealed class Immutability(IAssemblySymbol program)
{
    // Ends the recursion, in which each field, property or type argument adds one level. A type that goes deeper counts as mutable. So does
    // a type that contains itself, because nothing else detects cycles.
    private const int DepthMax = 8;

    private readonly DeclaredTypes _declaredTypes = new();

    public bool IsImmutable(ITypeSymbol type) => IsImmutable(type, depth: 0);

    /// <summary>Whether a type is a single value, such as a number, a string, an enum or a time.</summary>
    /// <remarks>The rule for JSON accepts these types too, so a type that is added here may also be passed to System.Text.Json.</remarks>
    public static bool IsScalar(ITypeSymbol type) =>
        type.TypeKind == TypeKind.Enum
        // This range of SpecialType covers bool, char, string, and the built-in numeric types except nint and nuint.
        || type.SpecialType is (>= SpecialType.System_Boolean and <= SpecialType.System_String) or SpecialType.System_DateTime
        || (IsInSystem(type) && type.Name is
            "TimeSpan" or "DateTimeOffset" or "DateOnly" or "TimeOnly" or "Guid" or "Int128" or "UInt128" or "Half" or "Version");

    private static bool IsInSystem(ITypeSymbol type) => type.ContainingNamespace?.ToDisplayString() == "System";

    private bool IsImmutable(ITypeSymbol type, int depth)
    {
        if (depth > DepthMax)
            return false;
        if (IsScalar(type) || (IsInSystem(type) && type.Name is "Index" or "Range"))
            return true;
        if (type is not INamedTypeSymbol named)
            return false;
        // System.Type has no type arguments. It shares this branch because, like Tuple, it can have subclasses.
        if (IsImmutableContainer(named) || (IsInSystem(named) && named.Name is "Type"))
            return named.TypeArguments.All(argument => IsImmutable(argument, depth + 1)) && HasOnlyImmutableSubclasses(named, depth);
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

    /// <summary>Whether the program's subclasses of an immutable library type, if there are any, add only immutable fields.</summary>
    /// <remarks><c>Tuple</c> and <c>Type</c> are not sealed, so a field of such a type could hold an object of a subclass.</remarks>
    private bool HasOnlyImmutableSubclasses(INamedTypeSymbol type, int depth) =>
        type.IsSealed
        || _declaredTypes.ListIn(program).Where(other => MayDeriveFrom(other, type))
            .All(subclass => HasOnlyImmutableFields(subclass, depth));

    private static bool MayDeriveFrom(INamedTypeSymbol type, INamedTypeSymbol ancestor) =>
        type.BaseType is { } parent && (MayStandFor(parent, ancestor) || MayDeriveFrom(parent, ancestor));

    // A type parameter matches any type. So the base class Tuple<T> may stand for Tuple<int>, but Tuple<long> may not.
    private static bool MayStandFor(ITypeSymbol pattern, ITypeSymbol type) =>
        pattern is ITypeParameterSymbol
        || (pattern is INamedTypeSymbol one && type is INamedTypeSymbol other
            && SymbolEqualityComparer.Default.Equals(one.OriginalDefinition, other.OriginalDefinition)
            && one.TypeArguments.Zip(other.TypeArguments, MayStandFor).All(matches => matches));

    /// <summary>Whether a type from another assembly, such as a message that a lab defines, is a sealed record of immutable init-only
    /// properties.</summary>
    /// <remarks>Roslyn doesn't show the private members of a referenced type, so its fields can't be checked. Instead, all visible methods
    /// other than constructors must be compiler-generated. Then no method can change a hidden field. Accessors count as methods, so only
    /// auto-properties pass.</remarks>
    private bool IsImmutableReferencedRecord(INamedTypeSymbol type, int depth) =>
        type is { IsRecord: true, IsSealed: true, BaseType.SpecialType: SpecialType.System_Object }
        && type.GetMembers().Where(member => !member.IsStatic).All(member => member switch
        {
            IMethodSymbol method => method.MethodKind == MethodKind.Constructor || IsGenerated(method),
            IPropertySymbol property => property.SetMethod is { IsInitOnly: true } && IsImmutable(property.Type, depth + 1),
            _ => false,
        });

    private static bool IsGenerated(IMethodSymbol method) =>
        method.GetAttributes().Any(attribute => attribute.AttributeClass?.Name is "CompilerGeneratedAttribute");

    /// <summary>Whether a type that is declared in the code being compiled is immutable, judging by its instance fields.</summary>
    private bool IsImmutableSourceType(INamedTypeSymbol type, int depth)
    {
        // A subclass could add mutable fields, and a base class could contain some.
        if (!(type.IsSealed || type.IsValueType))
            return false;
        if (type.BaseType is { SpecialType: not (SpecialType.System_Object or SpecialType.System_ValueType) })
            return false;
        return HasOnlyImmutableFields(type, depth);
    }

    /// <summary>Whether the instance fields that a type itself declares can't change. Inherited fields are not checked.</summary>
    private bool HasOnlyImmutableFields(INamedTypeSymbol type, int depth)
    {
        // A field-like event stores its handlers in a mutable field, which GetMembers does not list.
        if (type.GetMembers().Any(member => member is IEventSymbol { IsStatic: false, AddMethod.IsImplicitlyDeclared: true }))
            return false;
        // A struct's fields need not be readonly: the struct itself is stored in a read-only place, so they can't be assigned.
        return type.GetMembers().OfType<IFieldSymbol>().Where(field => !field.IsStatic).All(field =>
            (field.IsReadOnly || type.IsValueType) && IsImmutable(field.Type, depth + 1));
    }
}
