using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Analyzers;

/// <summary>A use of a name in <c>my-tests</c>, at which a type or an extension method of the student shadows another one.</summary>
/// <param name="shadowed">What the name means without the student's classes.</param>
/// <param name="shadowing">What it means with them.</param>
internal sealed class ShadowedName(SimpleNameSyntax syntax, ISymbol shadowed, ISymbol shadowing)
{
    public SimpleNameSyntax Syntax => syntax;

    public string Text => syntax.Identifier.ValueText;

    public static IEnumerable<ShadowedName> In(MyTestsCode code, CancellationToken cancel)
    {
        if (code.Submission is not { } submission)
            return [];
        var extensions = new DeclaredTypes().In(submission).SelectMany(type => type.GetMembers().OfType<IMethodSymbol>())
            .Where(method => method.IsExtensionMethod).Select(method => method.Name);
        var declared = new HashSet<string>([.. submission.TypeNames, .. submission.NamespaceNames, .. extensions], StringComparer.Ordinal);
        return
            from tree in code.Compilation.SyntaxTrees
            let withClasses = code.Compilation.GetSemanticModel(tree)
            let withoutClasses = code.WithoutSubmission.GetSemanticModel(tree)
            from name in tree.GetRoot(cancel).DescendantNodes().OfType<SimpleNameSyntax>()
            where declared.Contains(name.Identifier.ValueText)
            let shadowed = withoutClasses.GetSymbolInfo(name, cancel).Symbol
            where CanBeShadowed(name, shadowed)
            let shadowing = OtherMeaning(withClasses.GetSymbolInfo(name, cancel), shadowed)
            where shadowing is not null
            select new ShadowedName(name, shadowed, shadowing);
    }

    /// <summary>Returns the changes that make the name mean what is shadowed. They move no code to another line.</summary>
    public IEnumerable<TextChange> Qualify()
    {
        if (shadowed is INamedTypeSymbol type)
            return [new TextChange(syntax.Identifier.Span, FullName(type))];

        // list.Pick(random) becomes Labs.Extensions.Pick(list, random).
        var access = (MemberAccessExpressionSyntax)syntax.Parent!;
        var arguments = ((InvocationExpressionSyntax)access.Parent!).ArgumentList;
        return
        [
            new TextChange(new TextSpan(access.SpanStart, 0), $"{FullName(shadowed.ContainingType)}.{syntax}("),
            new TextChange(access.OperatorToken.Span, ""),
            new TextChange(syntax.Span, ""),
            new TextChange(arguments.OpenParenToken.Span, arguments.Arguments.Count == 0 ? "" : ", "),
        ];
    }

    public Diagnostic Report(DiagnosticDescriptor rule, Location place) =>
        Diagnostic.Create(rule, place, Text, NameOf(shadowed), NameOf(shadowing));

    private static bool CanBeShadowed(SimpleNameSyntax name, ISymbol? meaning) => meaning switch
    {
        INamedTypeSymbol => !IsQualified(name),
        IMethodSymbol { ReducedFrom: not null } => IsPlainCall(name),
        _ => false,
    };

    // After ?., a call has no receiver that could become an argument.
    private static bool IsPlainCall(SimpleNameSyntax name) =>
        name.Parent is MemberAccessExpressionSyntax { Parent: InvocationExpressionSyntax } access
        && !access.GetFirstToken().GetPreviousToken().Parent.IsKind(SyntaxKind.ConditionalAccessExpression);

    private static bool IsQualified(SimpleNameSyntax name) => name.Parent switch
    {
        QualifiedNameSyntax qualified => qualified.Right == name,
        MemberAccessExpressionSyntax access => access.Name == name,
        var parent => parent is AliasQualifiedNameSyntax or NameEqualsSyntax,
    };

    // An ambiguous name has only candidates.
    private static ISymbol? OtherMeaning(SymbolInfo found, ISymbol shadowed) =>
        found.CandidateSymbols.Prepend(found.Symbol).FirstOrDefault(symbol => symbol is not null && NameOf(symbol) != NameOf(shadowed));

    private static string NameOf(ISymbol symbol) =>
        symbol is IMethodSymbol ? $"{NameOf(symbol.ContainingType)}.{symbol.Name}" : symbol.OriginalDefinition.ToDisplayString();

    // In an interpolated string, the colons of global:: would begin a format. So only a type without a namespace gets them.
    private string FullName(INamedTypeSymbol type)
    {
        var format = SymbolDisplayFormat.FullyQualifiedFormat;
        if (!type.ContainingNamespace.IsGlobalNamespace)
            format = format.WithGlobalNamespaceStyle(SymbolDisplayGlobalNamespaceStyle.Omitted);
        if (syntax.IsKind(SyntaxKind.GenericName))
            format = format.WithGenericsOptions(SymbolDisplayGenericsOptions.None);
        return type.ToDisplayString(format);
    }
}
