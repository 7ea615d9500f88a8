using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Labs.Analyzers;

/// <summary>Lets an XML comment mention a banned API, as in <c>&lt;see cref="Thread"/&gt;</c>, without failing the student's
/// build.</summary>
/// <remarks>The banned-API analyzer (RS0030) reports a name in a comment like any other use. The grader doesn't read comments, so without
/// this suppressor a student's build would refuse code that the grader accepts.</remarks>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class CommentSuppressor : DiagnosticSuppressor
{
    private static readonly SuppressionDescriptor InComment =
        new(id: "LABS017", suppressedDiagnosticId: "RS0030", justification: "A comment doesn't run.");

    public override ImmutableArray<SuppressionDescriptor> SupportedSuppressions => ImmutableArray.Create(InComment);

    public override void ReportSuppressions(SuppressionAnalysisContext context)
    {
        foreach (var diagnostic in context.ReportedDiagnostics)
        {
            var root = diagnostic.Location.SourceTree?.GetRoot(context.CancellationToken);
            // Roslyn represents an XML comment as structured trivia. A position in ordinary code is not in any trivia.
            if (root?.FindTrivia(diagnostic.Location.SourceSpan.Start).HasStructure == true)
                context.ReportSuppression(Suppression.Create(InComment, diagnostic));
        }
    }
}
