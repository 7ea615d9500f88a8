using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Analyzers;

/// <summary>Finds what a source generator of .NET needs from the files that only <see cref="MyTestsGenerator"/> adds.</summary>
/// <param name="seen">The compilation that all generators get.</param>
/// <param name="whole">The same with all files of <c>my-tests</c>.</param>
internal sealed class UnseenNames(Compilation seen, Compilation whole, CancellationToken cancel)
{
    public IEnumerable<Diagnostic> Errors() =>
        from file in seen.SyntaxTrees
        from attribute in file.GetRoot(cancel).DescendantNodes().OfType<AttributeSyntax>()
        let generator = GeneratorOf(attribute)
        where generator is not null
        from name in NamesFor(attribute).Distinct(StringComparer.Ordinal)
        select Diagnostic.Create(Rules.UnseenByGenerator, attribute.GetLocation(), generator, name);

    private static string? GeneratorOf(AttributeSyntax attribute) => attribute.Name.GetLastToken().ValueText switch
    {
        "GeneratedRegex" or "GeneratedRegexAttribute" => "GeneratedRegex",
        "JsonSerializable" or "JsonSerializableAttribute" => "JsonSerializable",
        _ => null,
    };

    private IEnumerable<string> NamesFor(AttributeSyntax attribute)
    {
        var withOneFile = seen.GetSemanticModel(attribute.SyntaxTree);
        var withAll = whole.GetSemanticModel(attribute.SyntaxTree);
        var written = attribute.DescendantNodes().OfType<SimpleNameSyntax>()
            .Where(name => IsUnknown(withOneFile.GetSymbolInfo(name, cancel)) && !IsUnknown(withAll.GetSymbolInfo(name, cancel)))
            .Select(name => name.Identifier.ValueText);
        var serialized = attribute.DescendantNodes().OfType<TypeOfExpressionSyntax>()
            .SelectMany(expression => PartsOf(withOneFile.GetTypeInfo(expression.Type, cancel).Type))
            .OfType<IErrorTypeSymbol>()
            .Select(type => type.Name)
            .Where(name => whole.ContainsSymbolsWithName(name, SymbolFilter.Type, cancel));
        return written.Take(1).Concat(serialized);
    }

    private static bool IsUnknown(SymbolInfo found) => found.Symbol is null or IErrorTypeSymbol && found.CandidateSymbols.IsEmpty;

    // The serializer needs the code for a type, and for the types of its properties.
    private static HashSet<ITypeSymbol> PartsOf(ITypeSymbol? root)
    {
        var parts = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        Add(root);
        return parts;

        void Add(ITypeSymbol? type)
        {
            if (type is IArrayTypeSymbol array)
                Add(array.ElementType);
            if (type is not INamedTypeSymbol named)
                return;
            foreach (var argument in named.TypeArguments)
                Add(argument);
            var declared = named.OriginalDefinition;
            bool isNew = parts.Add(declared);
            if (!isNew || declared.DeclaringSyntaxReferences.IsEmpty)
                return;
            Add(declared.BaseType);
            foreach (var property in declared.GetMembers().OfType<IPropertySymbol>().Where(IsSerialized))
                Add(property.Type);
        }
    }

    private static bool IsSerialized(IPropertySymbol property) =>
        property is { DeclaredAccessibility: Accessibility.Public, IsStatic: false }
        && !property.GetAttributes().Any(attribute => attribute.AttributeClass?.Name == "JsonIgnoreAttribute");
}
