using System.Security.Cryptography;
using System.Text;
using Labs.Grader.Authoring;
using Labs.Reporting;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Grader.Questions;

/// <summary>A mutation of one line of a student's code, such as <c>&lt;</c> to <c>&lt;=</c>, that a quiz or a bug hunt can plant as a
/// bug.</summary>
/// <remarks>
/// <para><see cref="MutationWalker"/> finds all possible mutations, each a span of the text and its replacement. Compiling and trying each
/// is expensive, so <see cref="ListShuffled"/> drops those that would teach nothing about the protocol, and tends to put subtle ones first.
/// It judges by syntax alone, so a change may still turn out to be harmless, or not compile.</para>
/// <para>The framework's methods are recognized by name. <c>Handle</c> registers a request handler, <c>Start</c> starts a background
/// activity, <c>Delay</c> waits, and <c>Show</c> adds a value to the diagram of a run.</para>
/// </remarks>
internal sealed class CodeChange
{
    private const int LineLengthMax = 170;

    // MutationWalker removes a statement by replacing it with this text.
    private const string RemovedStatement = "{ }";

    // The search for mutations is recursive and runs outside the sandbox, so files with a deeper syntax tree are skipped.
    private const int DepthMax = 200;

    // Changes are sorted by a random rank. The rank of a change that is not subtle, such as a negated condition, is multiplied by this
    // factor, so that it tends to come later.
    private const int BlatantRankFactor = 6;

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

    /// <summary>The method, constructor or property that contains the line.</summary>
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

    /// <summary>A short hash of the file's path and the line's original text, by which later hunts avoid the same line. It stays the same
    /// if the line moves, and can be stored without giving the line away.</summary>
    public string Fingerprint => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{Path}\n{Before}")), 0, 4);

    private TextLine WholeLine => _text.Lines[Line - 1];

    private string ReplacedText => _text.ToString(_mutation.Span);

    // A change is subtle if it removes a statement, moves the bound of a comparison, or keeps only a part of an expression ("a && b"
    // becomes "a"). The last test excludes an empty replacement, which removes a "!" and so inverts a condition.
    private bool IsSubtle => _mutation.Replacement == RemovedStatement
        || (ReplacedText, _mutation.Replacement) is ("<", "<=") or ("<=", "<") or (">", ">=") or (">=", ">")
        || (_mutation.Replacement.Length > 0 && ReplacedText.Contains(_mutation.Replacement, StringComparison.Ordinal));

    // Whether the change would break no rule of the protocol: the server would just throw at once, run at another speed, or report another
    // state. If the mutated node is a whole statement, the change removes that statement.
    private bool IsDull => _node.AncestorsAndSelf().Any(node => IsOutsideProtocol(node) || IsProbe(node))
        || (_node is ExpressionStatementSyntax statement && (IsIndispensable(statement) || IsCallOf(statement.Expression, "Show")));

    /// <summary>Lists the changes worth trying in a random order, in which subtle ones tend to come first. Changes that span several lines,
    /// or whose line is too long to print, are left out.</summary>
    public static IReadOnlyList<CodeChange> ListShuffled(SourceIndex sources, Random random) =>
    [
        .. sources.Trees.Where(tree => !tree.GetRoot().DescendantNodes().Any(node => node.Ancestors().Skip(DepthMax).Any()))
            .SelectMany(MutationWalker.Find, (tree, mutation) => new CodeChange(tree, mutation))
            .Where(change => change._mutation.Span.End <= change.WholeLine.End && change.WholeLine.Span.Length <= LineLengthMax
                && !change.IsDull)
            .Select(change => (Change: change, Rank: random.Next(1 << 20) * (change.IsSubtle ? 1 : BlatantRankFactor)))
            .OrderBy(drawn => drawn.Rank)
            .Select(drawn => drawn.Change),
    ];

    /// <summary>Returns a copy of the files with this change made.</summary>
    public IReadOnlyList<SourceFile> Apply(IReadOnlyList<SourceFile> files) =>
    [
        .. files.Select(file => file.Path == Path
            ? file with { Content = Encoding.UTF8.GetBytes(_text.Replace(_mutation.Span, _mutation.Replacement).ToString()) }
            : file),
    ];

    public override string ToString() => $"{Place} `{Before}` {(After.Length == 0 ? "is removed" : $"becomes `{After}`")}";

    // Syntax that holds no protocol logic, such as declarations, error messages, logging and the lengths of delays.
    private static bool IsOutsideProtocol(SyntaxNode node) => node switch
    {
        BaseFieldDeclarationSyntax or EnumDeclarationSyntax or AttributeSyntax or ParameterSyntax or ThrowStatementSyntax => true,
        InterpolatedStringExpressionSyntax => true,
        InvocationExpressionSyntax call => MutationWalker.MethodOf(call) is "Log" or "Show" or "Delay",
        IfStatementSyntax { Condition: MemberAccessExpressionSyntax { Name.Identifier.Text: "IsLogging" } } => true,
        _ => false,
    };

    // A probe is code through which a suite inspects a server's state. It is recognized by its interface's name: an explicit implementation
    // such as "long IMyProbe.Term", or a type that implements only IMyProbe.
    private static bool IsProbe(SyntaxNode node) => node switch
    {
        MemberDeclarationSyntax member when member.ChildNodes().OfType<ExplicitInterfaceSpecifierSyntax>().FirstOrDefault() is { } owner =>
            owner.Name.ToString().EndsWith("Probe", StringComparison.Ordinal),
        TypeDeclarationSyntax { BaseList.Types: [var only] } => only.ToString().EndsWith("Probe", StringComparison.Ordinal),
        _ => false,
    };

    // Whether the code would fail to compile, throw at once or spin without this statement.
    private static bool IsIndispensable(ExpressionStatementSyntax statement)
    {
        bool isInConstructor = statement.Parent?.Parent is ConstructorDeclarationSyntax;
        return statement.Expression switch
        {
            InvocationExpressionSyntax call => IsCallOf(call, "Handle") || (isInConstructor && IsCallOf(call, "Start")),
            AssignmentExpressionSyntax { Left: DeclarationExpressionSyntax } => true, // var (term, vote) = saved;
            // A constructor's assignments count as needed, except those from a member access, such as "_term = saved.Term".
            AssignmentExpressionSyntax { Right: not MemberAccessExpressionSyntax } => isInConstructor, // _node = node;
            AwaitExpressionSyntax wait => IsCallOf(wait.Expression, "Delay"),
            _ => false,
        };
    }

    private static bool IsCallOf(ExpressionSyntax expression, string method) =>
        expression is InvocationExpressionSyntax call && MutationWalker.MethodOf(call) == method;
}
