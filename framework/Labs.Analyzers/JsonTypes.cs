using Microsoft.CodeAnalysis;

namespace Labs.Analyzers;

/// <summary>Decides from its type whether a value is plain data, so that a serializer can write all its public members.</summary>
internal static class JsonTypes
{
    // A generic type can contain itself with ever longer type arguments.
    private const int TypesMax = 512;

    /// <summary>Returns the part of a type that is not plain data; null if there is none.</summary>
    /// <remarks>A type parameter counts as data, because it is checked at run time.</remarks>
    public static string? Problem(ITypeSymbol type)
    {
        var seen = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        return Problem(type, seen) ?? (seen.Count > TypesMax ? $"{Name(type)}, which contains more than {TypesMax} types," : null);
    }

    private static string? Problem(ITypeSymbol type, HashSet<ITypeSymbol> seen)
    {
        if (type is IArrayTypeSymbol array)
            return Problem(array.ElementType, seen);
        if (type is ITypeParameterSymbol || IsLeaf(type) || seen.Count > TypesMax || !seen.Add(type))
            return null;
        if (type is not INamedTypeSymbol named || type.TypeKind is TypeKind.Delegate || type.SpecialType is SpecialType.System_Object)
            return Name(type);
        if (IsCollection(named))
            return named.TypeArguments.Select(argument => Problem(argument, seen)).FirstOrDefault(found => found is not null);
        if (IsFromBaseLibrary(named))
            return Name(named);
        if (Element(named) is { } element)
            return Problem(element, seen);
        return WithBaseTypes(named).Any(IsFromBaseLibrary) ? Name(named) : ProblemOfMember(named, seen);
    }

    private static string? ProblemOfMember(INamedTypeSymbol type, HashSet<ITypeSymbol> seen)
    {
        var shown = MembersOf(type).OfType<IPropertySymbol>()
            .Where(property => property is { IsStatic: false, IsIndexer: false, DeclaredAccessibility: Accessibility.Public })
            .Where(property => !IsIgnored(property));
        foreach (var property in shown)
        {
            if (Problem(property.Type, seen) is { } found)
                return $"{type.Name}.{property.Name} ({found})";
        }

        return null;
    }

    public static bool IsIgnored(ISymbol member) => member.GetAttributes().Any(attribute =>
        attribute is { AttributeClass.Name: "JsonIgnoreAttribute", NamedArguments.Length: 0 });

    private static bool IsLeaf(ITypeSymbol type) =>
        Immutability.IsScalar(type)
        || (NamespaceOf(type), type.Name) is ("System.Text.Json", "JsonElement" or "JsonDocument")
            or ("System.Text.Json.Nodes", "JsonNode" or "JsonObject" or "JsonArray" or "JsonValue");

    // Collections, tuples and the like of the base library, which are plain data if their type arguments are.
    private static bool IsCollection(INamedTypeSymbol type) => type.IsGenericType && NamespaceOf(type) switch
    {
        "System" => type.Name is "Nullable" or "ValueTuple" or "Tuple" or "Memory" or "ReadOnlyMemory",
        // Sorted and grouped sequences.
        "System.Linq" => Element(type) is not null,
        var space => space.StartsWith("System.Collections.", StringComparison.Ordinal)
            && (type.Name is "KeyValuePair" || Element(type) is not null),
    };

    public static ITypeSymbol? Element(INamedTypeSymbol type) => type.AllInterfaces.Concat([type])
        .FirstOrDefault(one => one.OriginalDefinition.SpecialType == SpecialType.System_Collections_Generic_IEnumerable_T)
        ?.TypeArguments[0];

    public static bool IsFromBaseLibrary(INamedTypeSymbol type) => !type.Locations.Any(location => location.IsInSource)
        && type.ContainingAssembly is { Name: var name }
        && (name.StartsWith("System", StringComparison.Ordinal) || name is "mscorlib" or "netstandard");

    /// <summary>Lists the members that a type declares or inherits.</summary>
    public static IEnumerable<ISymbol> MembersOf(INamedTypeSymbol type) =>
        WithBaseTypes(type).Concat(type.TypeKind == TypeKind.Interface ? type.AllInterfaces : []).SelectMany(level => level.GetMembers());

    private static IEnumerable<INamedTypeSymbol> WithBaseTypes(INamedTypeSymbol? type)
    {
        for (; type is { SpecialType: not (SpecialType.System_Object or SpecialType.System_ValueType) }; type = type.BaseType)
            yield return type;
    }

    private static string NamespaceOf(ITypeSymbol type) => type.ContainingNamespace?.ToDisplayString() ?? "";

    public static string Name(ITypeSymbol type) => type.ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat);
}
