using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Analyzers;

/// <summary>Finds where a compilation uses a method, and follows type parameters through generic helpers.</summary>
/// <remarks>Only code that has a wanted name is bound.</remarks>
internal sealed class Uses(Compilation compilation, CancellationToken cancel)
{
    // A generic method can call itself with ever longer type arguments.
    private const int HelpersMax = 6;

    private readonly Dictionary<SyntaxTree, SemanticModel> _models = [];

    private readonly ILookup<string, SimpleNameSyntax> _names = compilation.SyntaxTrees
        .SelectMany(tree => tree.GetRoot(cancel).DescendantNodes().OfType<SimpleNameSyntax>())
        .ToLookup(name => name.Identifier.ValueText, StringComparer.Ordinal);

    /// <summary>Finds the uses of all generic methods that a type declares, each with the place of the method's name.</summary>
    public IEnumerable<(IMethodSymbol Method, SimpleNameSyntax Name)> OfGenericMethods(string typeName)
    {
        var type = compilation.GetTypeByMetadataName(typeName);
        var methods = type?.GetMembers().OfType<IMethodSymbol>().Where(method => method.IsGenericMethod) ?? [];
        return
            from text in methods.Select(method => method.Name).Distinct(StringComparer.Ordinal)
            from name in _names[text]
            let method = SymbolOf(name) as IMethodSymbol
            where method is { IsGenericMethod: true } && SymbolEqualityComparer.Default.Equals(method.ContainingType, type)
            select (method, name);
    }

    public SemanticModel ModelOf(SyntaxNode node) => _models.TryGetValue(node.SyntaxTree, out var model)
        ? model
        : _models[node.SyntaxTree] = compilation.GetSemanticModel(node.SyntaxTree);

    /// <summary>Returns the types that a type stands for at run time, each with the place that gave its last type argument.</summary>
    public IEnumerable<(ITypeSymbol Type, Location Place)> Instantiations(ITypeSymbol type, SyntaxNode place)
    {
        var seen = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        var waiting = new Queue<(ITypeSymbol Type, SyntaxNode Place, int Helpers)>([(type, place, 0)]);
        while (waiting.Count > 0)
        {
            var next = waiting.Dequeue();
            if (Innermost(next.Type) is not { } helper)
            {
                yield return (next.Type, next.Place.GetLocation());
            }
            else if (next.Helpers < HelpersMax && seen.Add(next.Type))
            {
                foreach (var (use, name) in Of(helper))
                    waiting.Enqueue((TypeArguments.Fill(next.Type, use, compilation), name, next.Helpers + 1));
            }
        }
    }

    // A use of the innermost method or type gives the arguments of the outer ones, too.
    private static ISymbol? Innermost(ITypeSymbol type) =>
        TypeArguments.ParametersIn(type).Select(parameter => parameter.ContainingSymbol).OrderBy(Depth).LastOrDefault();

    private static int Depth(ISymbol? symbol) => symbol is null ? 0 : 1 + Depth(symbol.ContainingSymbol);

    private IEnumerable<(ISymbol Use, SimpleNameSyntax Name)> Of(ISymbol helper) =>
        from name in _names[helper.Name]
        let use = SymbolOf(name)
        where use is not null && SymbolEqualityComparer.Default.Equals(TypeArguments.Declaration(use), TypeArguments.Declaration(helper))
        select (use, name);

    private ISymbol? SymbolOf(SimpleNameSyntax name) => ModelOf(name).GetSymbolInfo(name, cancel).Symbol;
}
