using System.Collections.Concurrent;
using System.Collections.Immutable;
using Labs.Analyzers;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.BannedApiAnalyzers;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Labs.Grader.Submissions;

/// <summary>Checks a submission's sources with the same analyzers and the same list as a student's build.</summary>
/// <remarks>Nothing in the sources can disable a rule, unless it only warns.</remarks>
internal static class SourceRules
{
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

    /// <summary>Lists the violations and the warnings.</summary>
    public static IEnumerable<SourceProblem> Check(CSharpCompilation compilation, BanList bans, CancellationToken cancel)
    {
        var faults = new ConcurrentQueue<SourceProblem>();
        var options = new CompilationWithAnalyzersOptions(
            new AnalyzerOptions([bans]),
            (fault, analyzer, _) => faults.Enqueue(WarningOf(fault, analyzer, compilation)),
            concurrentAnalysis: true,
            logAnalyzerExecutionTime: false,
            reportSuppressedDiagnostics: true);
        return compilation.WithAnalyzers(Analyzers, options).GetAnalyzerDiagnosticsAsync(cancel).GetAwaiter().GetResult()
            .Where(found => found.Id == BanList.Rule || found.Id.StartsWith("LABS", StringComparison.Ordinal))
            .Where(found => !(found.IsSuppressed && Rules.IsWarning(found.Id)))
            .Select(ProblemOf)
            .Concat(faults.Take(1));
    }

    public static SourceProblem ProblemOf(Diagnostic found) =>
        SourceProblem.OfRule(SourceLocation.Of(found), found.Id, found.GetMessage()) with { Excerpt = SourceExcerpt.Of(found.Location) };

    // A check that only warns must not stop a grade, even if it has a bug.
    private static SourceProblem WarningOf(Exception fault, DiagnosticAnalyzer analyzer, Compilation compilation) =>
        analyzer.SupportedDiagnostics[0] is var rule && Rules.IsWarning(rule.Id)
            ? new SourceProblem(
                new SourceLocation(compilation.SyntaxTrees.Last().FilePath, 1, 1),
                rule.Id,
                $"The check for this warning failed, which is not your fault: {fault.Message}")
            : throw new GraderException($"{analyzer} failed: {fault}");
}
