using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Analyzers;

/// <summary>Lets a student's own type <c>LabCodec</c> win wherever that name is ambiguous.</summary>
/// <remarks>Solutions may be older than the framework's class, and must still compile.</remarks>
internal static class OwnCodec
{
    public const string Name = "LabCodec";

    private const string Framework = "Labs.Framework";

    /// <summary>Lists the uses of the name, with what each must mean. The list is empty if only the framework has such a type.</summary>
    public static IReadOnlyList<CodecUse> FindUses(Compilation compilation, CancellationToken cancel)
    {
        var assemblies = compilation.SourceModule.ReferencedAssemblySymbols.Where(UsesFramework).Append(compilation.Assembly);
        if (!assemblies.Any(assembly => assembly.TypeNames.Contains(Name)))
            return [];
        return
        [
            .. from file in compilation.SyntaxTrees
               let model = compilation.GetSemanticModel(file)
               from name in file.GetRoot(cancel).DescendantNodes().OfType<IdentifierNameSyntax>()
               where name.Identifier.ValueText == Name
               select UseOf(name, model.GetSymbolInfo(name, cancel)),
        ];
    }

    /// <summary>Writes the full name of the student's type at each ambiguous use in some files. No code moves to another line.</summary>
    public static Compilation Qualify(Compilation compilation, IReadOnlyList<SyntaxTree> files, CancellationToken cancel)
    {
        var ambiguous = FindUses(compilation, cancel).Where(use => use.IsAmbiguous && files.Contains(use.Name.SyntaxTree));
        foreach (var uses in ambiguous.GroupBy(use => use.Name.SyntaxTree))
        {
            var text = uses.Key.GetText(cancel).WithChanges(uses.Select(use => new TextChange(use.Name.Span, use.Meaning)));
            compilation = compilation.ReplaceSyntaxTree(uses.Key, uses.Key.WithChangedText(text));
        }

        return compilation;
    }

    private static bool UsesFramework(IAssemblySymbol assembly) =>
        assembly.Modules.SelectMany(module => module.ReferencedAssemblies).Any(used => used.Name == Framework);

    private static CodecUse UseOf(IdentifierNameSyntax name, SymbolInfo found)
    {
        var types = found.CandidateSymbols.OfType<INamedTypeSymbol>().ToList();
        var own = types.FindAll(type => type.ContainingAssembly?.Name != Framework);
        bool isAmbiguous = types.Count == 2 && own.Count == 1;
        var meaning = isAmbiguous ? own[0] : found.Symbol;
        return new CodecUse(name, meaning?.ToDisplayString() ?? "", isAmbiguous);
    }
}

/// <summary>A use of the name <c>LabCodec</c>.</summary>
internal sealed class CodecUse(IdentifierNameSyntax name, string meaning, bool isAmbiguous)
{
    public IdentifierNameSyntax Name => name;

    /// <summary>The full name of what it must mean; empty if it means nothing.</summary>
    public string Meaning => meaning;

    /// <summary>Whether the compiler can't choose between the student's type and the framework's.</summary>
    public bool IsAmbiguous => isAmbiguous;
}
