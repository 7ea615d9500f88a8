using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Analyzers;

/// <summary>Gives the name <c>LabCodec</c> the meanings in a build that <see cref="OwnCodec"/> has chosen.</summary>
/// <remarks>A generator can't change a file, so it adds a global alias. If none fits all files, an error gives the line to add.</remarks>
[Generator(LanguageNames.CSharp)]
internal sealed class OwnCodecGenerator : IIncrementalGenerator
{
    public void Initialize(IncrementalGeneratorInitializationContext context) =>
        context.RegisterSourceOutput(context.CompilationProvider, Write);

    private static void Write(SourceProductionContext output, Compilation compilation)
    {
        var uses = OwnCodec.FindUses(compilation, output.CancellationToken);
        var ambiguous = uses.Where(use => use.IsAmbiguous).ToList();
        if (ambiguous.Count == 0)
            return;

        string alias = $"global using {OwnCodec.Name} = {ambiguous[0].Meaning};";
        if (Fits(alias, uses, compilation, output.CancellationToken))
        {
            output.AddSource("OwnCodec.g.cs", alias);
            return;
        }

        foreach (var first in ambiguous.GroupBy(use => use.Name.SyntaxTree).Select(file => file.First()))
            output.ReportDiagnostic(Diagnostic.Create(Rules.AmbiguousCodec, first.Name.GetLocation(), first.Meaning));
    }

    private static bool Fits(string alias, IReadOnlyList<CodecUse> uses, Compilation compilation, CancellationToken cancel)
    {
        // A file's own alias would clash with the global one.
        if (uses.Any(use => use.Name.Parent is NameEqualsSyntax { Parent: UsingDirectiveSyntax }))
            return false;
        var file = CSharpSyntaxTree.ParseText(alias, (CSharpParseOptions)uses[0].Name.SyntaxTree.Options, cancellationToken: cancel);
        var withAlias = OwnCodec.FindUses(compilation.AddSyntaxTrees(file), cancel);
        return uses.Zip(withAlias, (wanted, found) => !found.IsAmbiguous && found.Meaning == wanted.Meaning).All(isSame => isSame);
    }
}
