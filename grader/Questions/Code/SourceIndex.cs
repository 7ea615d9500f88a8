using System.Text;
using Labs.Grader.Authoring;
using Labs.Simulation;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Questions;

/// <summary>Finds the parts of a student's source code that explain the answer to a quiz question, such as the handler of a
/// request.</summary>
/// <remarks>There are only syntax trees and no semantic model, so types and methods are matched by their simple names, and a lookup may
/// miss. Parsing outside the sandbox is safe, because the sandboxed compiler has already accepted the files.</remarks>
internal sealed class SourceIndex
{
    // HandlerOf adds no further excerpt once it has this many lines.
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

    /// <summary>Returns excerpts of the code that handles a type of request; empty if none is found.</summary>
    /// <remarks>A student registers a handler with a call such as <c>node.Handle&lt;Vote, VoteReply&gt;(OnVote)</c>. That call comes first,
    /// followed by the methods that it refers to, breadth first.</remarks>
    public IReadOnlyList<CodeLines> HandlerOf(string request)
    {
        var pending = new Queue<SyntaxNode>(_calls.Where(call => MutationWalker.MethodOf(call) == "Handle" && Handles(call, request)));
        var seen = pending.ToHashSet();
        List<CodeLines> found = [];
        while (found.Sum(part => part.Lines.Count) < LinesWanted && pending.TryDequeue(out var node))
        {
            found.Add(CodeLines.Of(node));
            foreach (var method in MethodsNamedIn(node).Where(seen.Add)) pending.Enqueue(method);
        }

        return found;
    }

    /// <summary>Returns the calls of the form <c>Load&lt;T&gt;()</c> that read a type of saved state from the disk.</summary>
    public IReadOnlyList<CodeLines> LoadsOf(string state) =>
    [
        .. _calls.Where(call => MutationWalker.MethodOf(call) == "Load" && MentionsType(call.Expression, state))
            .Select(call => CodeLines.Of(call)),
    ];

    /// <summary>Returns the method, constructor or property around a line; empty if the line is null or not in these files.</summary>
    public IReadOnlyList<CodeLines> MemberAt(SourceLine? source)
    {
        if (source is null) return [];
        return Trees.Where(tree => tree.FilePath == source.File && source.Line >= 1 && source.Line <= tree.GetText().Lines.Count)
            .Select(tree => tree.GetRoot().FindToken(tree.GetText().Lines[source.Line - 1].Start).Parent)
            .Select(node => node?.FirstAncestorOrSelf<MemberDeclarationSyntax>())
            .OfType<SyntaxNode>()
            .Select(member => CodeLines.Of(member, source.Line)).ToList();
    }

    private static bool MentionsType(SyntaxNode? node, string type) =>
        node?.DescendantNodesAndSelf().OfType<SimpleNameSyntax>().Any(name => name.Identifier.Text == type) == true;

    // A Handle call can name its request type in three ways: as a type argument, in the parameter list of a lambda, or in the parameter
    // list of a method that its argument refers to.
    private bool Handles(InvocationExpressionSyntax call, string request) => MentionsType(call.Expression, request)
        || call.ArgumentList.Arguments.Any(argument => argument.Expression is ParenthesizedLambdaExpressionSyntax lambda
            ? MentionsType(lambda.ParameterList, request)
            : MethodsNamedIn(argument).Any(method => MentionsType(method.ParameterList, request)));

    // Guesses which methods the names within a node refer to. A plain "Foo" means every Foo of the same class. "x.Foo" means the Foo of
    // another class, provided that there is exactly one such method.
    private IEnumerable<MethodDeclarationSyntax> MethodsNamedIn(SyntaxNode node) =>
        from name in node.DescendantNodes().OfType<SimpleNameSyntax>()
        let sameName = _methods[name.Identifier.Text].Where(method => method.Body is not null || method.ExpressionBody is not null).ToList()
        let followsDot = name.Parent is MemberAccessExpressionSyntax access && access.Name == name
        from method in sameName
        where followsDot != (ClassOf(method) == ClassOf(node))
        where !followsDot || sameName.Count(other => ClassOf(other) != ClassOf(node)) == 1
        select method;

    private static string? ClassOf(SyntaxNode node) => node.FirstAncestorOrSelf<TypeDeclarationSyntax>()?.Identifier.Text;
}
