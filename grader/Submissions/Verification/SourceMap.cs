using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Grader.Submissions;

/// <summary>Maps an instruction or a member of a submission's assembly back to the student's sources, so that a violation found in the
/// assembly can be reported with a file and a line.</summary>
/// <remarks>
/// <para>The assembly is seen through Mono.Cecil (<c>MethodDefinition</c>, <c>Instruction</c>), and the sources through Roslyn
/// (<c>ISymbol</c>, <c>SyntaxNode</c>). A declaration is located by finding Roslyn's symbol of the same name.</para>
/// <para>An instruction is located through the <i>sequence points</i> of the debug symbols, each of which marks where the code of a
/// statement begins. A <i>hidden</i> sequence point marks code that belongs to no statement.</para>
/// <para>Compiler-generated code may have no position, so a lookup falls back to the enclosing method, then to its type, and finally to the
/// start of a file.</para>
/// </remarks>
internal sealed class SourceMap(CSharpCompilation compilation)
{
    // A #line directive can make the debug symbols point anywhere, so sequence points are trusted only in files that have no such
    // directive.
    private readonly Lazy<HashSet<string>> _reliableFiles =
        new(() => [.. compilation.SyntaxTrees.Where(tree => !HasLineDirective(tree)).Select(tree => tree.FilePath)]);

    public CSharpCompilation Compilation => compilation;

    /// <summary>Finds the statement that an instruction belongs to, or else the closest enclosing declaration that has a
    /// position.</summary>
    /// <param name="within">The type or member that contains the instruction.</param>
    /// <param name="at">The instruction; null to find the declaration of <paramref name="within"/>.</param>
    public SourceSpan Find(IMemberDefinition within, Instruction? at)
    {
        if (within is not MethodDefinition method) return FindDeclaration(within);
        var statements = method.DebugInformation.SequencePoints
            .Where(point => !point.IsHidden && _reliableFiles.Value.Contains(point.Document.Url))
            .ToList();
        if (statements.Count == 0) return FindDeclaration(method);
        if (at is not null) return FindStatement(method, statements, at);
        // A generated method, such as that of a lambda, has no declaration, so its first statement is used instead.
        return FindSymbol(method) is { } declared ? SpanOfDeclaration(declared) : SpanOfStatement(statements[0]);
    }

    /// <summary>Finds the place where an attribute of the given type is applied to the assembly.</summary>
    public SourceSpan FindAttribute(TypeReference type)
    {
        var attribute = compilation.Assembly.GetAttributes().FirstOrDefault(attribute => attribute.AttributeClass?.Name == type.Name);
        return attribute?.ApplicationSyntaxReference is { } syntax
            ? SpanOfLines(syntax.SyntaxTree.GetLineSpan(syntax.Span))
            : UnknownPlace();
    }

    /// <summary>Finds Roslyn's symbol for a type or member; returns null if the compiler generated it and it has no place in the
    /// sources.</summary>
    public ISymbol? FindSymbol(IMemberDefinition member)
    {
        if (member is TypeDefinition definition)
        {
            // Cecil separates the names of nested types with '/', and Roslyn with '+'.
            var found = compilation.Assembly.GetTypeByMetadataName(definition.FullName.Replace('/', '+'));
            return found is not null && IsInSources(found) ? found : null;
        }

        var type = FindSymbol(member.DeclaringType) as INamedTypeSymbol;
        var candidates = (type?.GetMembers(member.Name) ?? []).Where(IsInSources).ToList();
        if (member is not MethodDefinition method || candidates.Count < 2) return candidates.FirstOrDefault();
        // The method is overloaded, so compare the signatures by means of their documentation ids.
        var ids = DocumentationId.Of((MemberReference)method).ToHashSet();
        return candidates.Find(candidate => ids.Contains(candidate.GetDocumentationCommentId() ?? "")) ?? candidates[0];
    }

    // An instruction belongs to the last sequence point at or before it. Code that the compiler has added is shown at the preceding
    // statement, too. But its cause may be anywhere in the method, so its range is widened to all of the method's statements. Verifier then
    // drops the finding if the check of the sources has reported the same mistake in that range.
    private static SourceSpan FindStatement(MethodDefinition method, List<SequencePoint> statements, Instruction at)
    {
        var span = SpanOfStatement(statements.LastOrDefault(point => point.Offset <= at.Offset) ?? statements[0]);
        return HasNoStatement(method, at) ? span with { Start = StartOf(statements), End = EndOf(statements) } : span;
    }

    // Code that the compiler adds, such as the disposal at the end of a 'using' block, has a hidden sequence point or none at all.
    private static bool HasNoStatement(MethodDefinition method, Instruction at) =>
        method.DebugInformation.SequencePoints.LastOrDefault(point => point.Offset <= at.Offset) is not { IsHidden: false };

    private static SourceLocation StartOf(List<SequencePoint> points) => points.Select(point => SpanOfStatement(point).Start).Min()!;

    private static SourceLocation EndOf(List<SequencePoint> points) => points.Select(point => SpanOfStatement(point).End).Max()!;

    /// <summary>Finds the declaration of a member, or of the type around it if the compiler generated the member.</summary>
    private SourceSpan FindDeclaration(IMemberDefinition member)
    {
        for (IMemberDefinition? current = member; current is not null; current = current.DeclaringType)
        {
            if (FindSymbol(current) is { } symbol) return SpanOfDeclaration(symbol);
        }

        return UnknownPlace();
    }

    // The last resort, because every message needs a position: the start of the submitted file whose path sorts first. UsingsPath is the
    // file of implicit usings that the grader adds.
    private SourceSpan UnknownPlace()
    {
        var submitted = compilation.SyntaxTrees.Select(tree => tree.FilePath).Where(path => path != RoslynCompiler.UsingsPath);
        string first = submitted.Min(StringComparer.Ordinal) ?? RoslynCompiler.UsingsPath;
        return new SourceSpan(
            Shown: new SourceLocation(first, 1, 1), Start: new SourceLocation(first, 1, 1), End: new SourceLocation(first, 1, 2));
    }

    private static bool HasLineDirective(SyntaxTree tree) => tree.GetRoot() is { ContainsDirectives: true } root
        && root.DescendantTrivia().Any(trivia => trivia.GetStructure() is LineOrSpanDirectiveTriviaSyntax);

    private static bool IsInSources(ISymbol symbol) => symbol.Locations.Any(location => location.IsInSource);

    private static SourceSpan SpanOfDeclaration(ISymbol symbol)
    {
        var location = symbol.Locations.First(location => location.IsInSource);
        // For a backing field, use the declaration of its property or event.
        var node = (symbol as IFieldSymbol)?.AssociatedSymbol is { } owner ? Declaration(owner) : Declaration(symbol);
        var nameSpan = location.GetLineSpan();
        var span = node is null ? nameSpan : node.SyntaxTree.GetLineSpan(SpanWithoutBody(node));
        return SpanOfLines(span) with { Shown = LocationOf(nameSpan.Path, nameSpan.StartLinePosition) };
    }

    private static SyntaxNode? Declaration(ISymbol symbol) => symbol.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() switch
    {
        // The declarator is only the "x" of "int x". The field declaration around it includes the type and the attributes.
        VariableDeclaratorSyntax { Parent.Parent: { } field } => field,
        var node => node,
    };

    // Returns a declaration without its body, whose statements have their own positions.
    private static TextSpan SpanWithoutBody(SyntaxNode node)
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

    // Roslyn counts lines and columns from 0, while SourceLocation and sequence points count from 1.
    private static SourceLocation LocationOf(string path, LinePosition position) =>
        new(path, position.Line + 1, position.Character + 1);
}

/// <summary>The source range of a statement, or of a declaration without its body.</summary>
/// <remarks>The range lets <see cref="Verifier"/> recognize a violation that the check of the sources has already found, at a more exact
/// position.</remarks>
/// <param name="Shown">The position to show in messages: a declaration's name, or a statement's start.</param>
/// <param name="End">The end of the range, exclusive.</param>
internal sealed record SourceSpan(SourceLocation Shown, SourceLocation Start, SourceLocation End)
{
    public bool Contains(SourceLocation place) => Start.CompareTo(place) <= 0 && place.CompareTo(End) < 0;
}
