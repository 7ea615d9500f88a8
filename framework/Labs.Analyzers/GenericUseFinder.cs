using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Analyzers;

/// <summary>Finds where a compilation uses a generic method, and which concrete types reach that use through other generic code.</summary>
/// <remarks>
/// <para>Suppose a student calls <c>persister.Save&lt;T&gt;(...)</c> inside a <i>helper</i> of their own, <c>Store&lt;T&gt;</c>. To learn
/// which types are saved, an analyzer must find the uses of <c>Store</c> and substitute their type arguments. Those uses may be inside
/// generic helpers again.</para>
/// <para>Asking the compiler what a name means is expensive. So all names in the source are indexed by their text, and only names with the
/// wanted text are resolved. A use that doesn't spell out the name is not found.</para>
/// </remarks>
internal sealed class GenericUseFinder(Compilation compilation, CancellationToken cancel)
{
    // The longest chain of helpers that is followed. Without a limit, the search might never end, because a generic method can call itself
    // with ever longer type arguments.
    private const int HelperDepthMax = 6;

    private readonly Dictionary<SyntaxTree, SemanticModel> _models = [];

    private readonly ILookup<string, SimpleNameSyntax> _namesByText = compilation.SyntaxTrees
        .SelectMany(tree => tree.GetRoot(cancel).DescendantNodes().OfType<SimpleNameSyntax>())
        .ToLookup(name => name.Identifier.ValueText, StringComparer.Ordinal);

    /// <summary>Finds the uses of all generic methods that a type declares, each with the method's name in the source.</summary>
    /// <param name="typeName">The full metadata name. If the compilation has no such type, the result is empty.</param>
    public IEnumerable<(IMethodSymbol Method, SimpleNameSyntax Name)> OfGenericMethods(string typeName)
    {
        var type = compilation.GetTypeByMetadataName(typeName);
        var methods = type?.GetMembers().OfType<IMethodSymbol>().Where(method => method.IsGenericMethod) ?? [];
        return
            from text in methods.Select(method => method.Name).Distinct(StringComparer.Ordinal)
            from name in _namesByText[text]
            let method = SymbolOf(name) as IMethodSymbol
            where method is { IsGenericMethod: true } && SymbolEqualityComparer.Default.Equals(method.ContainingType, type)
            select (method, name);
    }

    public SemanticModel ModelOf(SyntaxNode node) => _models.TryGetValue(node.SyntaxTree, out var model)
        ? model
        : _models[node.SyntaxTree] = compilation.GetSemanticModel(node.SyntaxTree);

    /// <summary>Lists the concrete types that a type can stand for at run time, each with the use that supplied its last missing type
    /// argument.</summary>
    /// <remarks>For example, take <c>List&lt;T&gt;</c> inside <c>Store&lt;T&gt;</c>. A call of <c>Store&lt;int&gt;</c> yields
    /// <c>List&lt;int&gt;</c> with the location of that call. If <c>Store</c> is never used, the result is empty. A type without type
    /// parameters is returned unchanged, with <paramref name="place"/>.</remarks>
    public IEnumerable<(ITypeSymbol Type, Location Place)> Instantiations(ITypeSymbol type, SyntaxNode place)
    {
        var seen = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        var pending = new Queue<(ITypeSymbol Type, SyntaxNode Place, int HelperDepth)>([(type, place, 0)]);
        while (pending.Count > 0)
        {
            var next = pending.Dequeue();
            if (InnermostGenericOwner(next.Type) is not { } helper)
            {
                yield return (next.Type, next.Place.GetLocation());
            }
            else if (next.HelperDepth < HelperDepthMax && seen.Add(next.Type))
            {
                // The type arguments of a use may be another helper's type parameters, so queue the result.
                foreach (var (use, name) in UsesOf(helper))
                    pending.Enqueue((TypeArguments.Substitute(next.Type, use, compilation), name, next.HelperDepth + 1));
            }
        }
    }

    // Returns the helper whose uses must be found next; null if the type is concrete. The type parameters in it can have several owners:
    // in (T, U) inside Box<T>.Send<U>, Box owns T and Send owns U. The innermost owner is chosen, because a use such as
    // Box<int>.Send<string> supplies the arguments of the enclosing owners too.
    private static ISymbol? InnermostGenericOwner(ITypeSymbol type) =>
        TypeArguments.ParametersIn(type).Select(parameter => parameter.ContainingSymbol).OrderBy(NestingDepth).LastOrDefault();

    private static int NestingDepth(ISymbol? symbol) => symbol is null ? 0 : 1 + NestingDepth(symbol.ContainingSymbol);

    // Declaration strips the type arguments, so that the use Store<int> matches the helper Store<T>.
    private IEnumerable<(ISymbol Use, SimpleNameSyntax Name)> UsesOf(ISymbol helper) =>
        from name in _namesByText[helper.Name]
        let use = SymbolOf(name)
        where use is not null && SymbolEqualityComparer.Default.Equals(TypeArguments.Declaration(use), TypeArguments.Declaration(helper))
        select (use, name);

    private ISymbol? SymbolOf(SimpleNameSyntax name) => ModelOf(name).GetSymbolInfo(name, cancel).Symbol;
}
