using System.Text;
using Labs.Grader;
using Labs.Simulation;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Benchmarks;

/// <summary>The members in which a mutant differs from the reference solution. A member that uses a changed field, such as a constant,
/// counts as edited, too.</summary>
internal sealed class EditedCode
{
    private const string HookName = "Labs.EditedMemberRuns";

    // It has no line break, so all lines keep their numbers.
    private const string Hook = $"(global::System.AppContext.GetData(\"{HookName}\") as global::System.Action)?.Invoke(); ";

    private readonly Dictionary<SourceFile, SyntaxNode> _roots;
    private readonly List<MemberDeclarationSyntax> _members;

    public EditedCode(IReadOnlyList<SourceFile> reference, IReadOnlyList<SourceFile> mutant)
    {
        _roots = mutant.ToDictionary(file => file, Parse);
        var known = reference.Select(Parse).SelectMany(MembersIn).Select(TokensOf).ToHashSet();
        var all = _roots.Values.SelectMany(MembersIn).ToList();
        var changed = all.FindAll(member => !known.Contains(TokensOf(member)));
        var fields = changed.OfType<FieldDeclarationSyntax>().SelectMany(field => field.Declaration.Variables);
        var names = fields.Select(variable => variable.Identifier.Text).ToHashSet();
        _members = all.FindAll(member => changed.Contains(member) || member.DescendantTokens().Any(token => names.Contains(token.Text)));
    }

    /// <summary>Runs a traced trial of <see cref="WatchedFiles"/>, and notes the turns that run an edited member.</summary>
    public static (T Result, HashSet<(string Node, TimeSpan At)> Turns) Watch<T>(Func<T> run)
    {
        HashSet<(string Node, TimeSpan At)> turns = [];
        AppContext.SetData(HookName, (Action)NoteTurn);
        var result = run();
        AppContext.SetData(HookName, null);
        return (result, turns);

        void NoteTurn()
        {
            if (SourceMarks.Kernel?.ActingNode is { } live)
                turns.Add((live.Node.Address, live.Node.World.Now));
        }
    }

    /// <summary>Returns the mutant's files, with a hook before each statement of an edited member.</summary>
    public List<SourceFile> WatchedFiles() => [.. _roots.Select(pair => WithHooks(pair.Key, pair.Value))];

    /// <summary>Whether a line is in an edited member.</summary>
    public bool Has(SourceLine line) => _members.Select(member => member.GetLocation().GetLineSpan()).Any(span =>
        Path.GetFileName(span.Path) == Path.GetFileName(line.File)
        && line.Line > span.StartLinePosition.Line
        && line.Line <= span.EndLinePosition.Line + 1);

    private static SyntaxNode Parse(SourceFile file) => CSharpSyntaxTree.ParseText(file.Text(), path: file.Path).GetRoot();

    private static IEnumerable<MemberDeclarationSyntax> MembersIn(SyntaxNode root) => root.DescendantNodes()
        .OfType<MemberDeclarationSyntax>()
        .Where(member => member is BaseMethodDeclarationSyntax or BasePropertyDeclarationSyntax or FieldDeclarationSyntax);

    private static string TokensOf(MemberDeclarationSyntax member) => string.Join(' ', member.DescendantTokens());

    private static IEnumerable<TextChange> HooksIn(MemberDeclarationSyntax member)
    {
        var starts = member.DescendantNodes().OfType<BlockSyntax>().SelectMany(block =>
            block.Statements.Select(statement => statement.SpanStart).DefaultIfEmpty(block.CloseBraceToken.SpanStart));
        var hooks = starts.Select(start => new TextChange(new TextSpan(start, 0), Hook));
        return member switch
        {
            MethodDeclarationSyntax { ExpressionBody: { } body } method =>
                [.. hooks, .. AsBlock(body, method.SemicolonToken, HasResult(method))],
            PropertyDeclarationSyntax { ExpressionBody: { } body } property => [.. hooks, .. AsGetter(body, property.SemicolonToken)],
            _ => hooks,
        };
    }

    private static bool HasResult(MethodDeclarationSyntax method)
    {
        bool isPlainTask = method.Modifiers.Any(SyntaxKind.AsyncKeyword) && method.ReturnType is not GenericNameSyntax;
        return !isPlainTask && method.ReturnType.ToString() != "void";
    }

    private static TextChange[] AsBlock(ArrowExpressionClauseSyntax body, SyntaxToken end, bool hasResult)
    {
        string verb = hasResult && body.Expression is not ThrowExpressionSyntax ? "return " : "";
        return [new(body.ArrowToken.Span, $"{{ {Hook}"), new(new TextSpan(body.Expression.SpanStart, 0), verb), new(end.Span, "; }")];
    }

    private static TextChange[] AsGetter(ArrowExpressionClauseSyntax body, SyntaxToken end) =>
    [
        new(new TextSpan(body.SpanStart, 0), "{ get "), .. AsBlock(body, end, hasResult: true), new(new TextSpan(end.Span.End, 0), " }"),
    ];

    private SourceFile WithHooks(SourceFile file, SyntaxNode root)
    {
        var changes = _members.Where(member => member.SyntaxTree == root.SyntaxTree).SelectMany(HooksIn);
        var text = root.SyntaxTree.GetText().WithChanges(changes.OrderBy(change => change.Span));
        return file with { Content = Encoding.UTF8.GetBytes(text.ToString()) };
    }
}
