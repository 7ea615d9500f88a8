using Microsoft.CodeAnalysis.Diagnostics;

namespace Labs.Analyzers;

/// <summary>Registers an analyzer's actions for all code except a student's own tests.</summary>
/// <remarks>The rules are meant for a student's servers and for the labs' contracts. The project with the student's tests,
/// <c>my-tests</c>, also loads this assembly, for its source generator. But tests may use static state and the like.</remarks>
internal static class OutsideMyTests
{
    public static void Register(AnalysisContext context, Action<CompilationStartAnalysisContext> register) =>
        context.RegisterCompilationStartAction(start =>
        {
            if (!MyTestsCode.IsMyTestsProject(start.Compilation))
                register(start);
        });
}
