using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Analyzers;

/// <summary>Reports names that <c>[GeneratedRegex]</c> or <c>[JsonSerializable]</c> needs in a student's own tests (<c>my-tests</c>), but
/// that its source generator can't see.</summary>
/// <remarks>Most files of <c>my-tests</c> reach the compiler only as the output of <see cref="MyTestsGenerator"/>, and generators don't see
/// each other's output. So in <c>[GeneratedRegex(Row.Pattern)]</c>, the regex generator can't resolve <c>Row</c> if such a file declares
/// it. This class looks for names that resolve only when all files are present, and tells the student to move their declarations.</remarks>
/// <param name="seen">The compilation that source generators get.</param>
/// <param name="whole">The same compilation with all files of <c>my-tests</c> added.</param>
internal sealed class UnseenNames(Compilation seen, Compilation whole, CancellationToken cancel)
{
    public IEnumerable<Diagnostic> Errors() =>
        from file in seen.SyntaxTrees
        from attribute in file.GetRoot(cancel).DescendantNodes().OfType<AttributeSyntax>()
        let generator = GeneratorOf(attribute)
        where generator is not null
        from name in MissingNamesFor(attribute).Distinct(StringComparer.Ordinal)
        select Diagnostic.Create(Rules.UnseenByGenerator, attribute.GetLocation(), generator, name);

    private static string? GeneratorOf(AttributeSyntax attribute) => attribute.Name.GetLastToken().ValueText switch
    {
        "GeneratedRegex" or "GeneratedRegexAttribute" => "GeneratedRegex",
        "JsonSerializable" or "JsonSerializableAttribute" => "JsonSerializable",
        _ => null,
    };

    private IEnumerable<string> MissingNamesFor(AttributeSyntax attribute)
    {
        var generatorModel = seen.GetSemanticModel(attribute.SyntaxTree);
        var wholeModel = whole.GetSemanticModel(attribute.SyntaxTree);
        var missingInAttribute = attribute.DescendantNodes().OfType<SimpleNameSyntax>()
            .Where(name => IsUnknown(generatorModel.GetSymbolInfo(name, cancel)) && !IsUnknown(wholeModel.GetSymbolInfo(name, cancel)))
            .Select(name => name.Identifier.ValueText);
        // The JSON generator also needs the types that the operand of typeof(...) contains. An error type is one that didn't resolve.
        var missingInSerializedTypes = attribute.DescendantNodes().OfType<TypeOfExpressionSyntax>()
            .SelectMany(expression => TypesSerializedWith(generatorModel.GetTypeInfo(expression.Type, cancel).Type))
            .OfType<IErrorTypeSymbol>()
            .Select(type => type.Name)
            .Where(name => whole.ContainsSymbolsWithName(name, SymbolFilter.Type, cancel));
        // If Row is missing, both names in Row.Pattern are unresolved, so report only the attribute's first missing name.
        return missingInAttribute.Take(1).Concat(missingInSerializedTypes);
    }

    private static bool IsUnknown(SymbolInfo found) => found.Symbol is null or IErrorTypeSymbol && found.CandidateSymbols.IsEmpty;

    // Collects the types for which the JSON generator must write code: the root and, recursively, the types that it contains.
    private static HashSet<ITypeSymbol> TypesSerializedWith(ITypeSymbol? root)
    {
        var types = new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default);
        Add(root);
        return types;

        void Add(ITypeSymbol? type)
        {
            if (type is IArrayTypeSymbol array)
                Add(array.ElementType);
            if (type is not INamedTypeSymbol named)
                return;
            foreach (var argument in named.TypeArguments)
                Add(argument);
            var declared = named.OriginalDefinition;
            bool isNew = types.Add(declared);
            // A type without a declaration in the source is unresolved or comes from a library, so don't look at its members.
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
