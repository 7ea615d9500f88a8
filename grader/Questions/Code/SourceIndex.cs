using System.Text;
using Labs.Grader.Authoring;
using Labs.Simulation;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Questions;

/// <summary>A student's parsed files, in which a key looks up the lines that decide an answer.</summary>
/// <remarks>The sandboxed compiler has accepted the files, so they are safe to parse.</remarks>
internal sealed class SourceIndex
{
    private const int LinesWanted = 30;

    private readonly HashSet<string> _types;
    private readonly ILookup<string, MethodDeclarationSyntax> _methods;
    private readonly List<InvocationExpressionSyntax> _calls;

    public SourceIndex(IReadOnlyList<SourceFile> files)
    {
        Trees = [.. files.Select(file => CSharpSyntaxTree.ParseText(Encoding.UTF8.GetString(file.Content), path: file.Path))];
        var nodes = Trees.SelectMany(tree => tree.GetRoot().DescendantNodes()).ToList();
        _types = [.. nodes.OfType<BaseTypeDeclarationSyntax>().Select(type => type.Identifier.Text)];
        _methods = nodes.OfType<MethodDeclarationSyntax>().ToLookup(method => method.Identifier.Text);
        _calls = [.. nodes.OfType<InvocationExpressionSyntax>()];
    }

    public IReadOnlyList<SyntaxTree> Trees { get; }

    public bool Declares(string type) => _types.Contains(type);

    /// <summary>Returns the handler of a type of request, and the methods that it calls; empty if the files have none.</summary>
    public IReadOnlyList<CodeLines> HandlerOf(string request)
    {
        var waiting = new Queue<SyntaxNode>(_calls.Where(call => MutationWalker.MethodOf(call) == "Handle" && Handles(call, request)));
        var seen = waiting.ToHashSet();
        List<CodeLines> found = [];
        while (found.Sum(part => part.Lines.Count) < LinesWanted && waiting.TryDequeue(out var node))
        {
            found.Add(CodeLines.Of(node));
            foreach (var method in MethodsNamedIn(node).Where(seen.Add)) waiting.Enqueue(method);
        }

        return found;
    }

    /// <summary>Returns the lines that load a type of state.</summary>
    public IReadOnlyList<CodeLines> LoadsOf(string state) =>
    [
        .. _calls.Where(call => MutationWalker.MethodOf(call) == "Load" && Names(call.Expression, state))
            .Select(call => CodeLines.Of(call)),
    ];

    /// <summary>Returns the method, constructor or property around a line; empty if the files don't have the line.</summary>
    public IReadOnlyList<CodeLines> MemberAt(SourceLine? source)
    {
        if (source is null) return [];
        return Trees.Where(tree => tree.FilePath == source.File && source.Line >= 1 && source.Line <= tree.GetText().Lines.Count)
            .Select(tree => tree.GetRoot().FindToken(tree.GetText().Lines[source.Line - 1].Start).Parent)
            .Select(node => node?.FirstAncestorOrSelf<MemberDeclarationSyntax>())
            .OfType<SyntaxNode>()
            .Select(member => CodeLines.Of(member, source.Line)).ToList();
    }

    private static bool Names(SyntaxNode? node, string type) =>
        node?.DescendantNodesAndSelf().OfType<SimpleNameSyntax>().Any(name => name.Identifier.Text == type) == true;

    // The type is a type argument, or that of the parameter of a lambda or a method.
    private bool Handles(InvocationExpressionSyntax call, string request) => Names(call.Expression, request)
        || call.ArgumentList.Arguments.Any(argument => argument.Expression is ParenthesizedLambdaExpressionSyntax lambda
            ? Names(lambda.ParameterList, request)
            : MethodsNamedIn(argument).Any(method => Names(method.ParameterList, request)));

    // Without a compilation, a plain name means the methods of the same class. A name after a dot means the only such method of another
    // class, and nothing if there are several.
    private IEnumerable<MethodDeclarationSyntax> MethodsNamedIn(SyntaxNode node) =>
        from name in node.DescendantNodes().OfType<SimpleNameSyntax>()
        let all = _methods[name.Identifier.Text].Where(method => method.Body is not null || method.ExpressionBody is not null).ToList()
        let isMember = name.Parent is MemberAccessExpressionSyntax access && access.Name == name
        from method in all
        where isMember != (ClassOf(method) == ClassOf(node))
        where !isMember || all.Count(other => ClassOf(other) != ClassOf(node)) == 1
        select method;

    private static string? ClassOf(SyntaxNode node) => node.FirstAncestorOrSelf<TypeDeclarationSyntax>()?.Identifier.Text;
}
