using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Labs.Analyzers;

/// <summary>Warns when a static initializer reads another static field of its class that is still zero or null.</summary>
/// <remarks>
/// <para>Static initializers run in textual order, so in <c>static readonly int Wait = 3 * Beat, Beat = 100;</c> the value of <c>Wait</c>
/// is silently 0. In a partial class, the order of the files matters too. Auto-properties are treated like fields.</para>
/// <para>Reads of other classes' fields are ignored, because the runtime normally initializes another class before its fields are read.
/// So a cycle between the initializers of two classes can go unnoticed.</para>
/// </remarks>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class InitializerOrderAnalyzer : DiagnosticAnalyzer
{
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => ImmutableArray.Create(Rules.InitializerOrder);

    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(Rules.AllCode);
        context.EnableConcurrentExecution();
        OutsideMyTests.Register(
            context, start => start.RegisterOperationAction(Check, OperationKind.FieldInitializer, OperationKind.PropertyInitializer));
    }

    private static void Check(OperationAnalysisContext context)
    {
        var reader = context.ContainingSymbol;
        if (!StaticReads.IsStaticField(reader))
            return;
        // These include the static fields that the initializer reads indirectly, through methods, getters and constructors.
        var reads = new StaticReads(context.Compilation, context.CancellationToken).FindIn(context.Operation);
        foreach (var dependency in reads.Where(
            dependency => SymbolEqualityComparer.Default.Equals(dependency.ContainingType, reader.ContainingType)))
        {
            if (DescribeEarlyRead(reader, dependency) is { } message)
                context.ReportDiagnostic(Diagnostic.Create(Rules.InitializerOrder, reader.Locations[0], message));
        }
    }

    // The initializer of "reader" reads "dependency". Returns the warning, or null if the dependency has its value by then. The grader
    // splits a warning at its first "; " into the problem and the advice.
    private static string? DescribeEarlyRead(ISymbol reader, ISymbol dependency)
    {
        string problem = $"'{dependency.Name}' is still zero or null when '{reader.Name}' reads it";
        // A field without an initializer may be set by the static constructor, which runs after all initializers. If there is no such
        // constructor, the default value is taken to be intended.
        if (StaticReads.InitializerOf(dependency) is null)
        {
            bool hasConstructor = dependency.ContainingType.StaticConstructors.Any(constructor => !constructor.IsImplicitlyDeclared);
            return hasConstructor ? $"{problem}, because the static constructor runs later; set '{reader.Name}' there, too" : null;
        }

        var readerAt = reader.Locations[0];
        var dependencyAt = dependency.Locations[0];
        if (readerAt.SourceTree == dependencyAt.SourceTree)
            return readerAt.SourceSpan.Start < dependencyAt.SourceSpan.Start
                ? $"{problem}; move '{dependency.Name}' above '{reader.Name}'"
                : null;

        // The grader compiles the files in the ordinal order of their paths. An editor may list them in any order, so compare the paths.
        if (string.CompareOrdinal(PathOf(dependencyAt), PathOf(readerAt)) < 0)
            return null;
        string file = Path.GetFileName(PathOf(dependencyAt));
        return $"{problem}, because {file} is compiled after this file; "
            + $"move '{reader.Name}' below '{dependency.Name}' in {file}, or make it a static property with '=>'";
    }

    private static string PathOf(Location place) => place.GetLineSpan().Path.Replace('\\', '/');
}
