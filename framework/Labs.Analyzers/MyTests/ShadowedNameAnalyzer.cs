using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Labs.Analyzers;

/// <summary>Explains to a student why the editor shows errors in their own tests (<c>my-tests</c>) that a build doesn't report.</summary>
/// <remarks>If a student's class has the name of a type that a scenario needs, <see cref="MyTestsGenerator"/> writes that type's full name
/// during a build. But an editor works on the files as they are written, and takes the name for the student's class. This analyzer puts a
/// note on each such name. It must select the same names as <see cref="MyTestsNames"/>.</remarks>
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
            // WholeProgramCheck runs Check once per compilation, in such a way that an editor shows the results without a build.
            if (MyTestsCode.IsMyTestsProject(start.Compilation))
                WholeProgramCheck.Register(start, Check);
        });
    }

    private static IEnumerable<Diagnostic> Check(Compilation compilation, CancellationToken cancel)
    {
        var code = new MyTestsCode(compilation, cancel);
        // In code that only plain NUnit tests use, the name does mean the student's class, so the editor is right.
        return ShadowedName.FindIn(code, cancel)
            .Where(name => !code.IsOnlyForPlainTests(name.Syntax))
            .Select(name => name.CreateDiagnostic(Rules.ShadowedInEditor, name.Syntax.GetLocation()));
    }
}
