using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Labs.Analyzers;

/// <summary>Warns of a static initializer that reads a static field of its class before that field is set.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class InitializerOrderAnalyzer : DiagnosticAnalyzer
{
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => ImmutableArray.Create(Rules.InitializerOrder);

    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(Rules.AllCode);
        context.EnableConcurrentExecution();
        ServerCode.Register(
            context, start => start.RegisterOperationAction(Check, OperationKind.FieldInitializer, OperationKind.PropertyInitializer));
    }

    private static void Check(OperationAnalysisContext context)
    {
        var reader = context.ContainingSymbol;
        if (!StaticReads.IsStaticField(reader))
            return;
        var reads = new StaticReads(context.Compilation, context.CancellationToken).In(context.Operation);
        foreach (var read in reads.Where(read => SymbolEqualityComparer.Default.Equals(read.ContainingType, reader.ContainingType)))
        {
            if (Explain(reader, read) is { } message)
                context.ReportDiagnostic(Diagnostic.Create(Rules.InitializerOrder, reader.Locations[0], message));
        }
    }

    // Returns null if the field is set in time.
    private static string? Explain(ISymbol reader, ISymbol read)
    {
        string problem = $"'{read.Name}' is still zero or null when '{reader.Name}' reads it";
        if (StaticReads.InitializerOf(read) is null)
        {
            bool hasConstructor = read.ContainingType.StaticConstructors.Any(constructor => !constructor.IsImplicitlyDeclared);
            return hasConstructor ? $"{problem}, because the static constructor runs later; set '{reader.Name}' there, too" : null;
        }

        var here = reader.Locations[0];
        var there = read.Locations[0];
        if (here.SourceTree == there.SourceTree)
            return here.SourceSpan.Start < there.SourceSpan.Start ? $"{problem}; move '{read.Name}' above '{reader.Name}'" : null;

        // An editor may have the files in any order, so the paths decide, as in a grade.
        if (string.CompareOrdinal(PathOf(there), PathOf(here)) < 0)
            return null;
        string file = Path.GetFileName(PathOf(there));
        return $"{problem}, because {file} is compiled after this file; "
            + $"move '{reader.Name}' below '{read.Name}' in {file}, or make it a static property with '=>'";
    }

    private static string PathOf(Location place) => place.GetLineSpan().Path.Replace('\\', '/');
}
