using Microsoft.CodeAnalysis.Diagnostics;

namespace Labs.Analyzers;

/// <summary>Registers an analyzer's actions for all code except a student's own tests.</summary>
/// <remarks>The rules are meant for a student's servers, and for a lab's <c>api</c> project, which declares the interfaces that those
/// servers implement. Tests may use static state and the like. Yet the project with a student's tests, <c>my-tests</c>, loads these
/// analyzers too, because it needs a source generator from the same assembly. That project is recognized by the suffix of its assembly
/// name.</remarks>
internal static class OutsideMyTests
{
    public static void Register(AnalysisContext context, Action<CompilationStartAnalysisContext> register) =>
        context.RegisterCompilationStartAction(start =>
        {
            if (!MyTestsCode.IsMyTestsProject(start.Compilation))
                register(start);
        });
}
