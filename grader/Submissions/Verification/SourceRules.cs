using System.Collections.Concurrent;
using System.Collections.Immutable;
using Labs.Analyzers;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.BannedApiAnalyzers;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Labs.Grader.Submissions;

/// <summary>Checks a submission's sources with the same Roslyn analyzers and the same list of banned APIs as a student's build.</summary>
/// <remarks>A student controls their own build and could turn the analyzers off, so the grader runs them again. A diagnostic is either a
/// <i>violation</i>, which keeps the submission from running, or a warning, which doesn't affect the grade. A pragma or an attribute may
/// silence a warning, but a suppressed violation still counts.</remarks>
internal static class SourceRules
{
    // An analyzer that is added to Labs.Analyzers doesn't run in the grader until it is listed here.
    private static ImmutableArray<DiagnosticAnalyzer> Analyzers =>
    [
        new CSharpSymbolIsBannedAnalyzer(),
        new AsyncVoidAnalyzer(),
        new ChannelTokenAnalyzer(),
        new DroppedTaskAnalyzer(),
        new InitializerOrderAnalyzer(),
        new JsonAnalyzer(),
        new JsonLossAnalyzer(),
        new ForbiddenConstructAnalyzer(),
        new LineDirectiveAnalyzer(),
        new MutableStaticAnalyzer(),
        new SuppressionAnalyzer(),
        new UnusedQueryAnalyzer(),
        new WireTypeAnalyzer(),
    ];

    /// <summary>Lists the violations and the warnings. <c>Rules.IsWarning</c> tells them apart.</summary>
    public static IEnumerable<SourceProblem> Check(CSharpCompilation compilation, BanList bans, CancellationToken cancel)
    {
        var analyzerCrashes = new ConcurrentQueue<SourceProblem>();
        var options = new CompilationWithAnalyzersOptions(
            // The banned API analyzer reads its list from an "additional file", and a BanList is one.
            new AnalyzerOptions([bans]),
            onAnalyzerException: (fault, analyzer, _) => analyzerCrashes.Enqueue(WarnOfCrashOrThrow(fault, analyzer, compilation)),
            concurrentAnalysis: true,
            logAnalyzerExecutionTime: false,
            reportSuppressedDiagnostics: true);
        return compilation.WithAnalyzers(Analyzers, options).GetAnalyzerDiagnosticsAsync(cancel).GetAwaiter().GetResult()
            // Keep the uses of banned APIs, and the diagnostics of our own analyzers, whose ids all begin with LABS.
            .Where(found => found.Id == BanList.Rule || found.Id.StartsWith("LABS", StringComparison.Ordinal))
            .Where(found => !(found.IsSuppressed && Rules.IsWarning(found.Id)))
            .Select(ProblemOf)
            .Concat(analyzerCrashes.Take(1));
    }

    /// <summary>Converts an analyzer's diagnostic to a problem, with an excerpt of the offending code.</summary>
    public static SourceProblem ProblemOf(Diagnostic found) =>
        SourceProblem.OfRule(SourceLocation.Of(found), found.Id, found.GetMessage()) with { Excerpt = SourceExcerpt.Of(found.Location) };

    // Handles an exception in an analyzer. An analyzer that only warns, as judged by its first rule, must not prevent a grade. So its crash
    // becomes a warning, at an arbitrary position. If any other analyzer crashes, a violation may have gone unnoticed, so that is an error
    // of the grader.
    private static SourceProblem WarnOfCrashOrThrow(Exception fault, DiagnosticAnalyzer analyzer, Compilation compilation) =>
        analyzer.SupportedDiagnostics[0] is var rule && Rules.IsWarning(rule.Id)
            ? new SourceProblem(
                new SourceLocation(compilation.SyntaxTrees.Last().FilePath, 1, 1),
                rule.Id,
                $"The check for this warning failed, which is not your fault: {fault.Message}")
            : throw new GraderException($"{analyzer} failed: {fault}");
}
