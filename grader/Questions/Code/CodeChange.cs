using System.Security.Cryptography;
using System.Text;
using Labs.Grader.Authoring;
using Labs.Reporting;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Grader.Questions;

/// <summary>A change of one line of a student's code, which may be a bug.</summary>
internal sealed class CodeChange
{
    private const int LineMax = 170;

    // What a mutation puts in the place of a statement that it removes.
    private const string RemovedStatement = "{ }";

    // The search for changes is recursive, and runs outside the sandbox. So it leaves out a file that is nested more deeply.
    private const int DepthMax = 200;

    // How much more often a change that leaves something out is drawn than one that turns a rule into its opposite.
    private const int SubtleWeight = 6;

    private readonly SourceText _text;
    private readonly Mutation _mutation;
    private readonly SyntaxNode _node;

    private CodeChange(SyntaxTree tree, Mutation mutation)
    {
        (_text, _mutation, Path) = (tree.GetText(), mutation, tree.FilePath);
        _node = tree.GetRoot().FindNode(mutation.Span, getInnermostNodeForTie: true);
        Line = _text.Lines.IndexOf(mutation.Span.Start) + 1;
    }

    public string Path { get; }

    /// <summary>The line's number, from 1.</summary>
    public int Line { get; }

    /// <summary>The file's name and the line's number, as in <c>Server.cs:12</c>.</summary>
    public string Place => $"{PlainText.Line(Path[(Path.LastIndexOf('/') + 1)..])}:{Line}";

    /// <summary>The method, constructor or property that has the line.</summary>
    public SyntaxNode Member => _node.FirstAncestorOrSelf<MemberDeclarationSyntax>() ?? _node;

    /// <summary>The line as the student wrote it.</summary>
    public string Before => PlainText.Line(WholeLine.ToString().Trim());

    /// <summary>The changed line; empty if it was removed.</summary>
    public string After
    {
        get
        {
            string head = _text.ToString(TextSpan.FromBounds(WholeLine.Start, _mutation.Span.Start));
            string tail = _text.ToString(TextSpan.FromBounds(_mutation.Span.End, WholeLine.End));
            string line = PlainText.Line((head + _mutation.Replacement + tail).Trim());
            return line == RemovedStatement ? "" : line;
        }
    }

    /// <summary>A short hash of the line's file and text. It stays the same if the line moves, and doesn't give the line away.</summary>
    public string Fingerprint => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{Path}\n{Before}")), 0, 4);

    private TextLine WholeLine => _text.Lines[Line - 1];

    private string ReplacedText => _text.ToString(_mutation.Span);

    // It leaves out a statement or a part of a condition, or moves a bound.
    private bool IsSubtle => _mutation.Replacement == RemovedStatement
        || (ReplacedText, _mutation.Replacement) is ("<", "<=") or ("<=", "<") or (">", ">=") or (">=", ">")
        || (_mutation.Replacement.Length > 0 && ReplacedText.Contains(_mutation.Replacement, StringComparison.Ordinal));

    // Such a change breaks no rule of a protocol: the server throws at once, runs at another speed, or only shows another state.
    private bool IsDull => _node.AncestorsAndSelf().Any(node => IsOutsideProtocol(node) || IsProbe(node))
        || (_node is ExpressionStatementSyntax statement && (IsNeeded(statement) || IsCallOf(statement.Expression, "Show")));

    /// <summary>Lists the changes of some files in a random order, in which subtle ones tend to come first.</summary>
    public static IReadOnlyList<CodeChange> Draw(SourceIndex sources, Random random) =>
    [
        .. sources.Trees.Where(tree => !tree.GetRoot().DescendantNodes().Any(node => node.Ancestors().Skip(DepthMax).Any()))
            .SelectMany(MutationWalker.Find, (tree, mutation) => new CodeChange(tree, mutation))
            .Where(change => change._mutation.Span.End <= change.WholeLine.End && change.WholeLine.Span.Length <= LineMax && !change.IsDull)
            .Select(change => (Change: change, Rank: random.Next(1 << 20) * (change.IsSubtle ? 1 : SubtleWeight)))
            .OrderBy(drawn => drawn.Rank)
            .Select(drawn => drawn.Change),
    ];

    public IReadOnlyList<SourceFile> Apply(IReadOnlyList<SourceFile> files) =>
    [
        .. files.Select(file => file.Path == Path
            ? file with { Content = Encoding.UTF8.GetBytes(_text.Replace(_mutation.Span, _mutation.Replacement).ToString()) }
            : file),
    ];

    public override string ToString() => $"{Place} `{Before}` {(After.Length == 0 ? "is removed" : $"becomes `{After}`")}";

    // Fields, enums, attributes, parameters, throw statements, interpolated strings, logging and the lengths of delays.
    private static bool IsOutsideProtocol(SyntaxNode node) => node switch
    {
        BaseFieldDeclarationSyntax or EnumDeclarationSyntax or AttributeSyntax or ParameterSyntax or ThrowStatementSyntax => true,
        InterpolatedStringExpressionSyntax => true,
        InvocationExpressionSyntax call => MutationWalker.MethodOf(call) is "Log" or "Show" or "Delay",
        IfStatementSyntax { Condition: MemberAccessExpressionSyntax { Name.Identifier.Text: "IsLogging" } } => true,
        _ => false,
    };

    // Code through which a suite reads a server's state: a member such as "long IMyProbe.Term", or a type that only implements IMyProbe.
    private static bool IsProbe(SyntaxNode node) => node switch
    {
        MemberDeclarationSyntax member when member.ChildNodes().OfType<ExplicitInterfaceSpecifierSyntax>().FirstOrDefault() is { } owner =>
            owner.Name.ToString().EndsWith("Probe", StringComparison.Ordinal),
        TypeDeclarationSyntax { BaseList.Types: [var only] } => only.ToString().EndsWith("Probe", StringComparison.Ordinal),
        _ => false,
    };

    // Without it, the code does not compile, throws at once, or spins.
    private static bool IsNeeded(ExpressionStatementSyntax statement)
    {
        bool isInConstructor = statement.Parent?.Parent is ConstructorDeclarationSyntax;
        return statement.Expression switch
        {
            InvocationExpressionSyntax call => IsCallOf(call, "Handle") || (isInConstructor && IsCallOf(call, "Start")),
            AssignmentExpressionSyntax { Left: DeclarationExpressionSyntax } => true, // var (term, vote) = saved;
            AssignmentExpressionSyntax { Right: not MemberAccessExpressionSyntax } => isInConstructor, // _node = node;
            AwaitExpressionSyntax wait => IsCallOf(wait.Expression, "Delay"),
            _ => false,
        };
    }

    private static bool IsCallOf(ExpressionSyntax expression, string method) =>
        expression is InvocationExpressionSyntax call && MutationWalker.MethodOf(call) == method;
}
