using Microsoft.CodeAnalysis;

namespace Labs.Analyzers;

/// <summary>Decides whether a type is plain data, which a student may pass to System.Text.Json.</summary>
/// <remarks>
/// <para>The serializer writes all public properties of any object, and some of these differ between runs, such as a task's <c>Id</c>. So
/// this class walks a type as the serializer would. It accepts only scalars, JSON values, collections of plain data, and types from outside
/// the base library whose public properties are plain data.</para>
/// <para>A type that fails is a compile error, also in the grader, so a stricter check can reject submissions that have passed before. In
/// generic code, the actual type is known only at run time, where the simulator's <c>JsonContent</c> checks it. A type that is newly
/// accepted here must be accepted there too.</para>
/// </remarks>
internal static class JsonTypes
{
    // A generic type can expand forever, as in "record Endless<T>(Endless<List<T>> Next)". A type that exceeds this limit is refused.
    private const int TypesMax = 512;

    /// <summary>Names the first part of a type that is not plain data, such as "Note.Work (Task)"; null if there is none.</summary>
    /// <remarks>The error message continues this text with "can't be converted to JSON". A type parameter is always accepted.</remarks>
    public static string? FindNonDataPart(ITypeSymbol type)
    {
        var seen = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        return FindNonDataPart(type, seen) ?? (seen.Count > TypesMax ? $"{Name(type)}, which contains more than {TypesMax} types," : null);
    }

    private static string? FindNonDataPart(ITypeSymbol type, HashSet<ITypeSymbol> seen)
    {
        if (type is IArrayTypeSymbol array)
            return FindNonDataPart(array.ElementType, seen);
        // Skipping the types already seen ends the walk of a recursive type. Past TypesMax, the public overload reports the refusal.
        if (type is ITypeParameterSymbol || IsLeaf(type) || seen.Count > TypesMax || !seen.Add(type))
            return null;
        // Refuses "dynamic" and pointers (which are not named types), delegates, and "object", which could hold anything at run time.
        if (type is not INamedTypeSymbol named || type.TypeKind is TypeKind.Delegate || type.SpecialType is SpecialType.System_Object)
            return Name(type);
        if (IsLibraryContainer(named))
            return named.TypeArguments.Select(argument => FindNonDataPart(argument, seen)).FirstOrDefault(found => found is not null);
        if (IsFromBaseLibrary(named))
            return Name(named);
        // A custom collection is written as its elements, and its properties are ignored.
        if (Element(named) is { } element)
            return FindNonDataPart(element, seen);
        // A subclass of a library type, such as Exception, inherits properties that are not known to be plain data.
        return WithBaseTypes(named).Any(IsFromBaseLibrary) ? Name(named) : FindNonDataProperty(named, seen);
    }

    private static string? FindNonDataProperty(INamedTypeSymbol type, HashSet<ITypeSymbol> seen)
    {
        var serialized = MembersOf(type).OfType<IPropertySymbol>()
            .Where(property => property is { IsStatic: false, IsIndexer: false, DeclaredAccessibility: Accessibility.Public })
            .Where(property => !IsIgnored(property));
        foreach (var property in serialized)
        {
            if (FindNonDataPart(property.Type, seen) is { } found)
                return $"{type.Name}.{property.Name} ({found})";
        }

        return null;
    }

    /// <summary>Whether a member has a plain <c>[JsonIgnore]</c>. With a <c>Condition</c>, the member may still be written.</summary>
    public static bool IsIgnored(ISymbol member) => member.GetAttributes().Any(attribute =>
        attribute is { AttributeClass.Name: "JsonIgnoreAttribute", NamedArguments.Length: 0 });

    // The types that are accepted without looking inside.
    private static bool IsLeaf(ITypeSymbol type) =>
        Immutability.IsScalar(type)
        || (NamespaceOf(type), type.Name) is ("System.Text.Json", "JsonElement" or "JsonDocument")
            or ("System.Text.Json.Nodes", "JsonNode" or "JsonObject" or "JsonArray" or "JsonValue");

    // Collections, tuples and the like of the base library, which are plain data if their type arguments are.
    private static bool IsLibraryContainer(INamedTypeSymbol type) => type.IsGenericType && NamespaceOf(type) switch
    {
        "System" => type.Name is "Nullable" or "ValueTuple" or "Tuple" or "Memory" or "ReadOnlyMemory",
        // The results of OrderBy, GroupBy and the like.
        "System.Linq" => Element(type) is not null,
        var space => space.StartsWith("System.Collections.", StringComparison.Ordinal)
            && (type.Name is "KeyValuePair" || Element(type) is not null),
    };

    /// <summary>Returns the <c>T</c> of a type that is or implements <c>IEnumerable&lt;T&gt;</c>; null for any other type.</summary>
    public static ITypeSymbol? Element(INamedTypeSymbol type) => type.AllInterfaces.Concat([type])
        .FirstOrDefault(one => one.OriginalDefinition.SpecialType == SpecialType.System_Collections_Generic_IEnumerable_T)
        ?.TypeArguments[0];

    /// <summary>Whether a type belongs to .NET itself, judging by the name of its assembly.</summary>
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
