using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Analyzers;

/// <summary>One use of a name in a student's own tests (<c>my-tests</c>) at which the student's solution shadows another type or extension
/// method.</summary>
/// <remarks>For example, a student's class <c>Cluster</c> shadows <c>Labs.Testing.Cluster</c>, which a scenario needs. Such uses are found
/// by resolving a name twice, with and without the reference to the submission, and comparing the results.</remarks>
/// <param name="shadowed">What the name means without the submission.</param>
/// <param name="shadowing">What the name means with the submission.</param>
internal sealed class ShadowedName(SimpleNameSyntax syntax, ISymbol shadowed, ISymbol shadowing)
{
    public SimpleNameSyntax Syntax => syntax;

    public string Text => syntax.Identifier.ValueText;

    /// <summary>Finds all shadowed names, in scenarios and in plain NUnit tests alike.</summary>
    public static IEnumerable<ShadowedName> FindIn(MyTestsCode code, CancellationToken cancel)
    {
        if (code.Submission is not { } submission)
            return [];
        // Only a name that the submission declares can shadow anything, so no other name needs to be resolved.
        var extensions = new DeclaredTypes().ListIn(submission).SelectMany(type => type.GetMembers().OfType<IMethodSymbol>())
            .Where(method => method.IsExtensionMethod).Select(method => method.Name);
        var submissionNames =
            new HashSet<string>([.. submission.TypeNames, .. submission.NamespaceNames, .. extensions], StringComparer.Ordinal);
        return
            from tree in code.Compilation.SyntaxTrees
            let withSubmission = code.Compilation.GetSemanticModel(tree)
            let withoutSubmission = code.WithoutSubmission.GetSemanticModel(tree)
            from name in tree.GetRoot(cancel).DescendantNodes().OfType<SimpleNameSyntax>()
            where submissionNames.Contains(name.Identifier.ValueText)
            let shadowed = withoutSubmission.GetSymbolInfo(name, cancel).Symbol
            where CanBeShadowed(name, shadowed)
            let shadowing = OtherMeaning(withSubmission.GetSymbolInfo(name, cancel), shadowed)
            where shadowing is not null
            select new ShadowedName(name, shadowed, shadowing);
    }

    /// <summary>Returns the edits that make the name refer to the shadowed symbol, by writing it in full.</summary>
    /// <remarks>The edits must not move code to another line, because errors and breakpoints are mapped to the original file by line
    /// number.</remarks>
    public IEnumerable<TextChange> Qualify()
    {
        if (shadowed is INamedTypeSymbol type)
            return [new TextChange(syntax.Identifier.Span, FullName(type))];

        // Turn an extension call into a static call: list.Pick(random) becomes Labs.Extensions.Pick(list, random). Only the tokens around
        // the receiver and the arguments are edited, because those may contain shadowed names with edits of their own. The casts are safe
        // because of CanBeShadowed.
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

    /// <summary>Creates a diagnostic whose message gets the name as {0}, the shadowed symbol as {1}, and the student's symbol as
    /// {2}.</summary>
    public Diagnostic CreateDiagnostic(DiagnosticDescriptor rule, Location place) =>
        Diagnostic.Create(rule, place, Text, NameOf(shadowed), NameOf(shadowing));

    // Accepts only what Qualify can rewrite: an unqualified type name, or an extension method that is called as receiver.Method(...).
    private static bool CanBeShadowed(SimpleNameSyntax name, ISymbol? meaning) => meaning switch
    {
        INamedTypeSymbol => !IsQualified(name),
        IMethodSymbol { ReducedFrom: not null } => IsPlainCall(name),
        _ => false,
    };

    // Whether the name is the method in receiver.Method(...). In a?.b.Method(), the receiver ".b" is not a complete expression, and can't
    // become the first argument. So a receiver that follows ?. is excluded.
    private static bool IsPlainCall(SimpleNameSyntax name) =>
        name.Parent is MemberAccessExpressionSyntax { Parent: InvocationExpressionSyntax } access
        && !access.GetFirstToken().GetPreviousToken().Parent.IsKind(SyntaxKind.ConditionalAccessExpression);

    // Whether the name follows a dot, or is part of alias::Name. The left side of "Name =", as in a using alias, also counts, because it
    // must not be rewritten either.
    private static bool IsQualified(SimpleNameSyntax name) => name.Parent switch
    {
        QualifiedNameSyntax qualified => qualified.Right == name,
        MemberAccessExpressionSyntax access => access.Name == name,
        var parent => parent is AliasQualifiedNameSyntax or NameEqualsSyntax,
    };

    // Returns a meaning that differs from the shadowed one; null if there is none. An ambiguous name has no symbol, only candidates.
    // Symbols are compared by name, because they come from two compilations.
    private static ISymbol? OtherMeaning(SymbolInfo found, ISymbol shadowed) =>
        found.CandidateSymbols.Prepend(found.Symbol).FirstOrDefault(symbol => symbol is not null && NameOf(symbol) != NameOf(shadowed));

    private static string NameOf(ISymbol symbol) =>
        symbol is IMethodSymbol ? $"{NameOf(symbol.ContainingType)}.{symbol.Name}" : symbol.OriginalDefinition.ToDisplayString();

    // Returns the type's name with its namespace. The prefix global:: is left out, because in an interpolated string its colon would start
    // a format specifier. Only a type without a namespace keeps the prefix, since nothing else can qualify it.
    private string FullName(INamedTypeSymbol type)
    {
        var format = SymbolDisplayFormat.FullyQualifiedFormat;
        if (!type.ContainingNamespace.IsGlobalNamespace)
            format = format.WithGlobalNamespaceStyle(SymbolDisplayGlobalNamespaceStyle.Omitted);
        // Only the identifier of a generic name is replaced, so omit the type arguments. Those that the student wrote stay in place.
        if (syntax.IsKind(SyntaxKind.GenericName))
            format = format.WithGenericsOptions(SymbolDisplayGenericsOptions.None);
        return type.ToDisplayString(format);
    }
}
