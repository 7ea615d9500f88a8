using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Grader.Submissions;

/// <summary>Finds the sources of a part of a submission's assembly.</summary>
/// <param name="compilation">The compilation that created the assembly.</param>
internal sealed class SourceMap(CSharpCompilation compilation)
{
    // The files without #line directives, whose positions in the symbols are correct.
    private readonly Lazy<HashSet<string>> _reliable =
        new(() => [.. compilation.SyntaxTrees.Where(tree => !HasLineDirective(tree)).Select(tree => tree.FilePath)]);

    public CSharpCompilation Compilation => compilation;

    /// <summary>Finds the statement of an instruction.</summary>
    public SourceSpan Find(IMemberDefinition within, Instruction? at)
    {
        if (within is not MethodDefinition method) return FindDeclaration(within);
        var points = method.DebugInformation.SequencePoints
            .Where(point => !point.IsHidden && _reliable.Value.Contains(point.Document.Url))
            .ToList();
        if (at is null && FindSymbol(method) is { } declared) return Of(declared);
        var point = points.LastOrDefault(point => at is not null && point.Offset <= at.Offset) ?? points.FirstOrDefault();
        if (point is null) return FindDeclaration(method);
        return at is not null && IsHidden(method, at) ? Of(point) with { Start = First(points), End = Last(points) } : Of(point);
    }

    // Code that the compiler adds at the end of a block has no statement, such as the disposal after 'using'.
    private static bool IsHidden(MethodDefinition method, Instruction at) =>
        method.DebugInformation.SequencePoints.LastOrDefault(point => point.Offset <= at.Offset) is not { IsHidden: false };

    private static SourceLocation First(List<SequencePoint> points) => points.Select(point => Of(point).Start).Min()!;

    private static SourceLocation Last(List<SequencePoint> points) => points.Select(point => Of(point).End).Max()!;

    /// <summary>Finds an attribute of the assembly.</summary>
    public SourceSpan FindAttribute(TypeReference type)
    {
        var attribute = compilation.Assembly.GetAttributes().FirstOrDefault(attribute => attribute.AttributeClass?.Name == type.Name);
        return attribute?.ApplicationSyntaxReference is { } syntax ? Of(syntax.SyntaxTree.GetLineSpan(syntax.Span)) : Anywhere();
    }

    /// <summary>Finds the declaration of a member, or of the type around it if the compiler generated the member.</summary>
    private SourceSpan FindDeclaration(IMemberDefinition member)
    {
        for (IMemberDefinition? at = member; at is not null; at = at.DeclaringType)
        {
            if (FindSymbol(at) is { } symbol) return Of(symbol);
        }

        return Anywhere();
    }

    private SourceSpan Anywhere()
    {
        string first = compilation.SyntaxTrees.Select(tree => tree.FilePath).Order(StringComparer.Ordinal).First();
        return new SourceSpan(new SourceLocation(first, 1, 1), new SourceLocation(first, 1, 1), new SourceLocation(first, 1, 2));
    }

    private static bool HasLineDirective(SyntaxTree tree) => tree.GetRoot() is { ContainsDirectives: true } root
        && root.DescendantTrivia().Any(trivia => trivia.GetStructure() is LineOrSpanDirectiveTriviaSyntax);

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

    private static bool IsWritten(ISymbol symbol) => symbol.Locations.Any(location => location.IsInSource);

    private static SourceSpan Of(ISymbol symbol)
    {
        var location = symbol.Locations.First(location => location.IsInSource);
        var node = (symbol as IFieldSymbol)?.AssociatedSymbol is { } owner ? Declaration(owner) : Declaration(symbol);
        var name = location.GetLineSpan();
        var span = node is null ? name : node.SyntaxTree.GetLineSpan(Head(node));
        return Of(span) with { Name = Of(name.Path, name.StartLinePosition) };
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

    private static SourceSpan Of(SequencePoint point)
    {
        var start = new SourceLocation(point.Document.Url, point.StartLine, point.StartColumn);
        return new SourceSpan(start, start, new SourceLocation(point.Document.Url, point.EndLine, point.EndColumn));
    }

    private static SourceSpan Of(FileLinePositionSpan span)
    {
        var start = Of(span.Path, span.StartLinePosition);
        return new SourceSpan(start, start, Of(span.Path, span.EndLinePosition));
    }

    private static SourceLocation Of(string path, LinePosition position) =>
        new(path, position.Line + 1, position.Character + 1);
}

/// <summary>The range of a statement or a declaration's head in a file.</summary>
/// <param name="Name">The position to show in messages.</param>
/// <param name="Start">The start position.</param>
/// <param name="End">The position after the end.</param>
internal sealed record SourceSpan(SourceLocation Name, SourceLocation Start, SourceLocation End)
{
    /// <summary>Whether a position is in this range.</summary>
    public bool Contains(SourceLocation place) => Start.CompareTo(place) <= 0 && place.CompareTo(End) < 0;
}
