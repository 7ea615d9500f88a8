using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Labs.Analyzers;

/// <summary>Lets an analyzer that needs all files of a compilation show its results in an editor while the user types.</summary>
/// <remarks>Roslyn's usual hook for such a check runs at the end of the compilation, but an editor shows those diagnostics only after a
/// build. So this class registers an action for each file instead. The first action runs the whole check, and every action reports the
/// results for its own file. A diagnostic whose location isn't in a source file is therefore never reported.</remarks>
internal static class WholeProgramCheck
{
    public static void Register(CompilationStartAnalysisContext start, Func<Compilation, CancellationToken, IEnumerable<Diagnostic>> check)
    {
        object gate = new();
        ILookup<SyntaxTree?, Diagnostic>? diagnosticsByFile = null;
        start.RegisterSemanticModelAction(file =>
        {
            // Don't use a Lazy here. If the first run were canceled, it would cache the exception and rethrow it for every other file.
            lock (gate)
                diagnosticsByFile ??= check(start.Compilation, file.CancellationToken).ToLookup(found => found.Location.SourceTree);
            foreach (var diagnostic in diagnosticsByFile[file.SemanticModel.SyntaxTree])
                file.ReportDiagnostic(diagnostic);
        });
    }
}
