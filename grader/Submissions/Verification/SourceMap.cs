using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Grader.Submissions;

/// <summary>Finds the sources of a part of a submission's assembly.</summary>
internal sealed class SourceMap(CSharpCompilation compilation)
{
    // The files without #line directives, whose positions in the symbols are correct.
    private readonly Lazy<HashSet<string>> _reliableFiles =
        new(() => [.. compilation.SyntaxTrees.Where(tree => !HasLineDirective(tree)).Select(tree => tree.FilePath)]);

    public CSharpCompilation Compilation => compilation;

    /// <summary>Finds the statement of an instruction, or else the closest thing that has a position.</summary>
    /// <param name="at">The instruction; null to find the member's declaration.</param>
    public SourceSpan Find(IMemberDefinition within, Instruction? at)
    {
        if (within is not MethodDefinition method) return FindDeclaration(within);
        var statements = method.DebugInformation.SequencePoints
            .Where(point => !point.IsHidden && _reliableFiles.Value.Contains(point.Document.Url))
            .ToList();
        if (statements.Count == 0) return FindDeclaration(method);
        if (at is not null) return FindStatement(method, statements, at);
        // A generated method, such as that of a lambda, has no declaration.
        return FindSymbol(method) is { } declared ? SpanOfDeclaration(declared) : SpanOfStatement(statements[0]);
    }

    /// <summary>Finds an attribute of the assembly.</summary>
    public SourceSpan FindAttribute(TypeReference type)
    {
        var attribute = compilation.Assembly.GetAttributes().FirstOrDefault(attribute => attribute.AttributeClass?.Name == type.Name);
        return attribute?.ApplicationSyntaxReference is { } syntax
            ? SpanOfLines(syntax.SyntaxTree.GetLineSpan(syntax.Span))
            : UnknownPlace();
    }

    /// <summary>Finds the symbol of a type or member; null if the compiler has generated it.</summary>
    public ISymbol? FindSymbol(IMemberDefinition member)
    {
        if (member is TypeDefinition definition)
        {
            var found = compilation.Assembly.GetTypeByMetadataName(definition.FullName.Replace('/', '+'));
            return found is not null && IsWritten(found) ? found : null;
        }

        var type = FindSymbol(member.DeclaringType) as INamedTypeSymbol;
        var candidates = (type?.GetMembers(member.Name) ?? []).Where(IsWritten).ToList();
        if (member is not MethodDefinition method || candidates.Count < 2) return candidates.FirstOrDefault();
        var ids = DocumentationId.Of((MemberReference)method).ToHashSet();
        return candidates.Find(candidate => ids.Contains(candidate.GetDocumentationCommentId() ?? "")) ?? candidates[0];
    }

    // An instruction without a statement is shown at the one before it, but its cause may be anywhere in the method.
    private static SourceSpan FindStatement(MethodDefinition method, List<SequencePoint> statements, Instruction at)
    {
        var span = SpanOfStatement(statements.LastOrDefault(point => point.Offset <= at.Offset) ?? statements[0]);
        return IsHidden(method, at) ? span with { Start = StartOf(statements), End = EndOf(statements) } : span;
    }

    // Code that the compiler adds at the end of a block has no statement, such as the disposal after 'using'.
    private static bool IsHidden(MethodDefinition method, Instruction at) =>
        method.DebugInformation.SequencePoints.LastOrDefault(point => point.Offset <= at.Offset) is not { IsHidden: false };

    private static SourceLocation StartOf(List<SequencePoint> points) => points.Select(point => SpanOfStatement(point).Start).Min()!;

    private static SourceLocation EndOf(List<SequencePoint> points) => points.Select(point => SpanOfStatement(point).End).Max()!;

    /// <summary>Finds the declaration of a member, or of the type around it if the compiler generated the member.</summary>
    private SourceSpan FindDeclaration(IMemberDefinition member)
    {
        for (IMemberDefinition? at = member; at is not null; at = at.DeclaringType)
        {
            if (FindSymbol(at) is { } symbol) return SpanOfDeclaration(symbol);
        }

        return UnknownPlace();
    }

    // A message needs a position, so this is the start of the submitted file whose path sorts first.
    private SourceSpan UnknownPlace()
    {
        var submitted = compilation.SyntaxTrees.Select(tree => tree.FilePath).Where(path => path != RoslynCompiler.UsingsPath);
        string first = submitted.Min(StringComparer.Ordinal) ?? RoslynCompiler.UsingsPath;
        return new SourceSpan(new SourceLocation(first, 1, 1), new SourceLocation(first, 1, 1), new SourceLocation(first, 1, 2));
    }

    private static bool HasLineDirective(SyntaxTree tree) => tree.GetRoot() is { ContainsDirectives: true } root
        && root.DescendantTrivia().Any(trivia => trivia.GetStructure() is LineOrSpanDirectiveTriviaSyntax);

    private static bool IsWritten(ISymbol symbol) => symbol.Locations.Any(location => location.IsInSource);

    private static SourceSpan SpanOfDeclaration(ISymbol symbol)
    {
        var location = symbol.Locations.First(location => location.IsInSource);
        var node = (symbol as IFieldSymbol)?.AssociatedSymbol is { } owner ? Declaration(owner) : Declaration(symbol);
        var name = location.GetLineSpan();
        var span = node is null ? name : node.SyntaxTree.GetLineSpan(Head(node));
        return SpanOfLines(span) with { Shown = LocationOf(name.Path, name.StartLinePosition) };
    }

    private static SyntaxNode? Declaration(ISymbol symbol) => symbol.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() switch
    {
        // The outer declaration includes the type and the attributes.
        VariableDeclaratorSyntax { Parent.Parent: { } field } => field,
        var node => node,
    };

    // Ends before the body, whose statements have their own positions.
    private static TextSpan Head(SyntaxNode node)
    {
        var body = node.ChildNodesAndTokens().FirstOrDefault(child => child.Kind()
            is SyntaxKind.Block or SyntaxKind.ArrowExpressionClause or SyntaxKind.AccessorList or SyntaxKind.OpenBraceToken);
        return body == default ? node.Span : TextSpan.FromBounds(node.SpanStart, body.SpanStart);
    }

    private static SourceSpan SpanOfStatement(SequencePoint point)
    {
        var start = new SourceLocation(point.Document.Url, point.StartLine, point.StartColumn);
        return new SourceSpan(start, start, new SourceLocation(point.Document.Url, point.EndLine, point.EndColumn));
    }

    private static SourceSpan SpanOfLines(FileLinePositionSpan span)
    {
        var start = LocationOf(span.Path, span.StartLinePosition);
        return new SourceSpan(start, start, LocationOf(span.Path, span.EndLinePosition));
    }

    private static SourceLocation LocationOf(string path, LinePosition position) =>
        new(path, position.Line + 1, position.Character + 1);
}

/// <summary>The range of a statement or a declaration's head in a file.</summary>
/// <param name="Shown">The position to show in messages: a declaration's name, or a statement's start.</param>
/// <param name="End">The position after the end.</param>
internal sealed record SourceSpan(SourceLocation Shown, SourceLocation Start, SourceLocation End)
{
    public bool Contains(SourceLocation place) => Start.CompareTo(place) <= 0 && place.CompareTo(End) < 0;
}
