using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Labs.Analyzers;

/// <summary>Allows banned APIs, such as threads or the real clock, in the parts of a student's own tests (<c>my-tests</c>) that no scenario
/// uses.</summary>
/// <remarks>The analyzer for banned APIs reports RS0030 throughout the project. But the bans are meant for <i>simulated</i> code: the
/// scenarios and every declaration that they use. A plain NUnit test runs outside the simulator. In a project without plain tests, all code
/// counts as simulated.</remarks>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class PlainTestSuppressor : DiagnosticSuppressor
{
    private static readonly SuppressionDescriptor NotSimulated = new("LABS012", "RS0030", "A plain test runs in no simulation.");

    public override ImmutableArray<SuppressionDescriptor> SupportedSuppressions => ImmutableArray.Create(NotSimulated);

    public override void ReportSuppressions(SuppressionAnalysisContext context)
    {
        if (!MyTestsCode.IsMyTestsProject(context.Compilation))
            return;
        var code = new MyTestsCode(context.Compilation, context.CancellationToken);
        foreach (var violation in context.ReportedDiagnostics)
        {
            var root = violation.Location.SourceTree?.GetRoot(context.CancellationToken);
            if (root?.FindToken(violation.Location.SourceSpan.Start).Parent is { } node && !code.IsSimulated(node))
                context.ReportSuppression(Suppression.Create(NotSimulated, violation));
        }
    }
}
