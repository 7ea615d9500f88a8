using Microsoft.CodeAnalysis;

namespace Labs.Analyzers;

/// <summary>Lists the types that an assembly declares, so that an analyzer can find the subtypes of a type.</summary>
/// <remarks>A Roslyn symbol knows its base type, but not the types that derive from it. Finding those takes a scan of the whole assembly,
/// so the list of each assembly is cached. The cache is not thread-safe.</remarks>
internal sealed class DeclaredTypes
{
    private readonly Dictionary<IAssemblySymbol, List<INamedTypeSymbol>> _types = new(SymbolEqualityComparer.Default);

    /// <summary>Returns all types of an assembly, including nested ones.</summary>
    public IReadOnlyList<INamedTypeSymbol> ListIn(IAssemblySymbol assembly) =>
        _types.TryGetValue(assembly, out var types) ? types : _types[assembly] = [.. TypesInside(assembly.GlobalNamespace)];

    /// <summary>Returns the types that directly extend or implement a type, searching only the assembly that declares it.</summary>
    public IEnumerable<INamedTypeSymbol> DerivedFrom(ITypeSymbol type) => type.IsSealed || type.ContainingAssembly is null
        ? []
        : ListIn(type.ContainingAssembly)
            .Where(other => SameDefinition(other.BaseType, type) || other.Interfaces.Any(one => SameDefinition(one, type)));

    // Ignores type arguments, so a class that extends Base<int> counts as derived from Base<T>.
    private static bool SameDefinition(ITypeSymbol? one, ITypeSymbol other) =>
        SymbolEqualityComparer.Default.Equals(one?.OriginalDefinition, other.OriginalDefinition);

    private static IEnumerable<INamedTypeSymbol> TypesInside(INamespaceOrTypeSymbol outer) =>
        outer.GetTypeMembers().SelectMany(type => TypesInside(type).Prepend(type))
            .Concat((outer as INamespaceSymbol)?.GetNamespaceMembers().SelectMany(TypesInside) ?? []);
}
