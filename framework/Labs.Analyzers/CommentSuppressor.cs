using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Labs.Analyzers;

/// <summary>Lifts the bans for a name in an XML comment, which a grade doesn't read.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class CommentSuppressor : DiagnosticSuppressor
{
    private static readonly SuppressionDescriptor InComment = new("LABS017", "RS0030", "A comment doesn't run.");

    public override ImmutableArray<SuppressionDescriptor> SupportedSuppressions => ImmutableArray.Create(InComment);

    public override void ReportSuppressions(SuppressionAnalysisContext context)
    {
        foreach (var ban in context.ReportedDiagnostics)
        {
            var root = ban.Location.SourceTree?.GetRoot(context.CancellationToken);
            if (root?.FindTrivia(ban.Location.SourceSpan.Start).HasStructure == true)
                context.ReportSuppression(Suppression.Create(InComment, ban));
        }
    }
}
