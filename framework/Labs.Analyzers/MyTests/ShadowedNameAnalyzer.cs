using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Labs.Analyzers;

/// <summary>Marks the names that an editor misreads, because it works on the files as they are written.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class ShadowedNameAnalyzer : DiagnosticAnalyzer
{
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => ImmutableArray.Create(Rules.ShadowedInEditor);

    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.EnableConcurrentExecution();
        context.RegisterCompilationStartAction(start =>
        {
            if (MyTestsCode.IsIn(start.Compilation))
                WholeProgram.Register(start, Check);
        });
    }

    private static IEnumerable<Diagnostic> Check(Compilation compilation, CancellationToken cancel)
    {
        var code = new MyTestsCode(compilation, cancel);
        return ShadowedName.In(code, cancel)
            .Where(name => !code.IsOnlyForPlainTests(name.Syntax))
            .Select(name => name.Report(Rules.ShadowedInEditor, name.Syntax.GetLocation()));
    }
}
