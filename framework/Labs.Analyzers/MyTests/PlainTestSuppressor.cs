using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Labs.Analyzers;

/// <summary>Lifts the bans for the code in <c>my-tests</c> that no scenario uses.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class PlainTestSuppressor : DiagnosticSuppressor
{
    private static readonly SuppressionDescriptor NotSimulated = new("LABS012", "RS0030", "A plain test runs in no simulation.");

    public override ImmutableArray<SuppressionDescriptor> SupportedSuppressions => ImmutableArray.Create(NotSimulated);

    public override void ReportSuppressions(SuppressionAnalysisContext context)
    {
        if (!MyTestsCode.IsIn(context.Compilation))
            return;
        var code = new MyTestsCode(context.Compilation, context.CancellationToken);
        foreach (var ban in context.ReportedDiagnostics)
        {
            var root = ban.Location.SourceTree?.GetRoot(context.CancellationToken);
            if (root?.FindToken(ban.Location.SourceSpan.Start).Parent is { } node && !code.IsSimulated(node))
                context.ReportSuppression(Suppression.Create(NotSimulated, ban));
        }
    }
}
