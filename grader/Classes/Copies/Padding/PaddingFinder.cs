using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Classes;

/// <summary>Finds the statements of a program that only log, or only compute local variables that nothing else reads.</summary>
/// <remarks>
/// <para>This is dead-code elimination by mark and sweep. One walk over the syntax builds a graph, in which an edge says "if this is kept,
/// so is that". A statement keeps the statement around it, and the locals that it reads. A local keeps the code that assigns it. A
/// function that has an effect keeps its calls. Marking begins at whatever has an effect by itself, such as an assignment to a field, an
/// <c>await</c> or a <c>return</c>. The unmarked statements are padding.</para>
/// <para>A call or an assignment inside a statement is a <i>part</i>, which can be kept without the rest of the statement. There are no
/// types here, so all functions of one name count as one, and reading a property is assumed to have no effect.</para>
/// </remarks>
internal sealed class PaddingFinder
{
    // Stands for all code that is kept in any case.
    private readonly Item _always = new();

    private readonly List<(SyntaxNode Node, Item Item, Item Outer)> _statements = [];
    private readonly List<(SyntaxNode Node, Item Item, Item Outer)> _parts = [];
    private readonly List<(InvocationExpressionSyntax Node, Place Inside)> _calls = [];
    private readonly Dictionary<string, Function> _functions = [];
    private readonly CallResolver _resolver = new();

    // The latest local of each name, at the walk's position.
    private readonly Dictionary<string, Local> _locals = [];

    /// <summary>Finds the padding in the files of one program. A method that only logs may be in any of them.</summary>
    public static Padding Find(IEnumerable<ParsedFile> files)
    {
        var finder = new PaddingFinder();
        foreach (var file in files) finder.Walk(file.Root);
        finder.ConnectCalls();
        finder.Mark();
        return finder.Sweep();
    }

    // Visits the nodes in the order of the text. Recursion would overflow the stack on a long chain of operators.
    private void Walk(SyntaxNode file)
    {
        _locals.Clear();
        List<(SyntaxNode Node, Place Place)> pending = [(file, new Place(_always, _always, new Function(name: "")))];
        while (pending is [.., var (node, place)])
        {
            pending.RemoveAt(pending.Count - 1);
            int first = pending.Count;
            AddChildren(node, node is ExpressionSyntax expression ? VisitExpression(expression, place) : Visit(node, place), pending);
            pending.Reverse(first, pending.Count - first);
        }
    }

    // Roslyn's general list of children is slow, so the most frequent nodes have cases of their own. A member's name is no child here,
    // because it can't be that of a local.
    private static void AddChildren(SyntaxNode node, Place inside, List<(SyntaxNode, Place)> pending)
    {
        switch (node)
        {
            case IdentifierNameSyntax or LiteralExpressionSyntax or MemberBindingExpressionSyntax or PredefinedTypeSyntax or ParameterSyntax
                or UsingDirectiveSyntax:
                break;
            case MemberAccessExpressionSyntax access:
                pending.Add((access.Expression, inside));
                break;
            case BinaryExpressionSyntax binary:
                pending.AddRange((binary.Left, inside), (binary.Right, inside));
                break;
            case AssignmentExpressionSyntax assignment:
                pending.AddRange((assignment.Left, inside), (assignment.Right, inside));
                break;
            case ExpressionStatementSyntax statement:
                pending.Add((statement.Expression, inside));
                break;
            case InvocationExpressionSyntax call:
                pending.Add((call.Expression, inside));
                foreach (var argument in call.ArgumentList.Arguments) pending.Add((argument.Expression, inside));
                break;
            default:
                foreach (var child in node.ChildNodes()) pending.Add((child, inside));
                break;
        }
    }

    private void ConnectCalls()
    {
        foreach (var (call, inside) in _calls)
        {
            var effect = _resolver.Resolve(call, caller: inside.Function.Name);
            if (effect != CallEffect.None) KeepWith(effect == CallEffect.Possible ? _always : FunctionOf(call.MethodName()!), inside);
        }
    }

    private void Mark()
    {
        Stack<Item> pending = new([_always]);
        while (pending.TryPop(out var item))
        {
            if (item.IsKept) continue;
            item.IsKept = true;
            for (var edge = item.Edges; edge is not null; edge = edge.Next) pending.Push(edge.Kept);
        }
    }

    private Padding Sweep()
    {
        var padding = _statements.Where(one => !one.Item.IsKept && one.Outer.IsKept)
            .ToDictionary(one => one.Node, _ => new List<SyntaxNode>());
        foreach (var part in _parts.Where(one => one.Item.IsKept && !one.Outer.IsKept))
            padding[part.Node.Ancestors().First(padding.ContainsKey)].Add(part.Node);
        return new(padding);
    }

    // Adds the edges for a node that is no expression, and returns the place of its children.
    private Place Visit(SyntaxNode node, Place place)
    {
        _resolver.Add(node);
        var inside = VisitStatementOrVariable(node, place);
        return CallResolver.FunctionDeclaredBy(node) is { } name ? inside with { Function = FunctionOf(name) } : inside;
    }

    private Place VisitStatementOrVariable(SyntaxNode node, Place place) => node switch
    {
        LocalFunctionStatementSyntax local => Statement(local, place, IsVoid(local.ReturnType), isWhole: true),
        // The braces of a body belong to the statement or the function around them.
        BlockSyntax { Parent: not (BlockSyntax or SwitchSectionSyntax) } => place,
        StatementSyntax or ElseClauseSyntax => Statement(node, place, MayBePadding(node), IsLoop(node)),
        VariableDeclaratorSyntax variable => VisitVariable(variable, place),
        MethodDeclarationSyntax { ExpressionBody: not null } method => Statement(method, place, IsVoid(method.ReturnType), isWhole: true),
        _ => place,
    };

    private static bool MayBePadding(SyntaxNode statement) => statement switch
    {
        // A variable outside any method is in a sample on a page, and the student's code will read it. So its value must stay starter code,
        // as an awaited value does anyway.
        LocalDeclarationStatementSyntax { Parent: GlobalStatementSyntax } sample =>
            sample is { UsingKeyword.RawKind: 0, Declaration.Variables: [{ Initializer.Value: AwaitExpressionSyntax }] },
        LocalDeclarationStatementSyntax locals => locals is { UsingKeyword.RawKind: 0, Declaration.Type: not RefTypeSyntax },
        CommonForEachStatementSyntax loop => loop.AwaitKeyword.RawKind == 0,
        _ => IsLoop(statement) || statement is ExpressionStatementSyntax or IfStatementSyntax or ElseClauseSyntax or SwitchStatementSyntax
            or TryStatementSyntax or BlockSyntax or EmptyStatementSyntax,
    };

    private static bool IsLoop(SyntaxNode statement) =>
        statement is ForStatementSyntax or CommonForEachStatementSyntax or WhileStatementSyntax or DoStatementSyntax;

    private static bool IsVoid(TypeSyntax type) => type is PredefinedTypeSyntax { Keyword.Text: "void" };

    // 'isWhole' says that a part can't be kept without the statement, as the condition of a loop can't.
    private Place Statement(SyntaxNode statement, Place place, bool mayBePadding, bool isWhole)
    {
        var item = new Item();
        item.Keeps(place.Owner);
        // The parser may have misread a statement with a syntax error.
        if (mayBePadding && !statement.ContainsDiagnostics) _statements.Add((statement, item, place.Owner));
        else _always.Keeps(item);
        if (statement is ThrowStatementSyntax) _always.Keeps(place.Function);
        return place with { Owner = item, Host = isWhole ? item : place.Owner };
    }

    private Place VisitVariable(VariableDeclaratorSyntax variable, Place place)
    {
        var declaration = (VariableDeclarationSyntax)variable.Parent!;
        // An assignment to a 'ref' local changes another variable.
        if (declaration is { Type: not RefTypeSyntax, Parent: StatementSyntax statement })
        {
            var scope = statement is LocalDeclarationStatementSyntax
                ? statement.Ancestors().First(outer => outer is not (SwitchSectionSyntax or GlobalStatementSyntax))
                : statement;
            string name = variable.Identifier.ValueText;
            (_locals[name] = new(scope.Span.End, place.Function, hidden: LocalAt(name, variable))).Keeps(place.Owner);
        }

        return place;
    }

    private Place Read(ExpressionSyntax name, Place place)
    {
        if (name is IdentifierNameSyntax own && LocalAt(own.Identifier.ValueText, name) is { } local) place.Owner.Keeps(local);
        // An argument may be a function, as in 'peers.Select(Send)'.
        return name.Parent is ArgumentSyntax ? KeepWith(FunctionOf(name.LastName()!), place) : place;
    }

    private Place VisitExpression(ExpressionSyntax expression, Place place) => expression switch
    {
        IdentifierNameSyntax or MemberAccessExpressionSyntax => Read(expression, place),
        InvocationExpressionSyntax call => Call(call, place),
        ObjectCreationExpressionSyntax creation => KeepWith(FunctionOf(creation.Type.LastName() ?? ""), Part(creation, place)),
        ImplicitObjectCreationExpressionSyntax { ArgumentList.Arguments.Count: > 0 } or AwaitExpressionSyntax or ThrowExpressionSyntax =>
            KeepWith(_always, Part(expression, place)),
        AssignmentExpressionSyntax { Parent: not InitializerExpressionSyntax } change => Assign(change.Left, change, place),
        PrefixUnaryExpressionSyntax { OperatorToken.Text: "++" or "--" } step => Assign(step.Operand, step, place),
        PostfixUnaryExpressionSyntax { OperatorToken.Text: "++" or "--" } step => Assign(step.Operand, step, place),
        // Neither the body of a lambda nor the call in 'a?.F()' can stand alone.
        AnonymousFunctionExpressionSyntax => place with { Host = place.Owner },
        ConditionalAccessExpressionSyntax when Part(expression, place) is var inside => inside with { Host = inside.Owner },
        _ => place,
    };

    private Place Part(ExpressionSyntax part, Place place)
    {
        // Such a part is the whole statement.
        if (part.Parent is ExpressionStatementSyntax) return place;
        var item = new Item();
        _parts.Add((part, item, place.Owner));
        place.Owner.Keeps(item);
        item.Keeps(place.Host);
        return place with { Owner = item };
    }

    private Place Call(InvocationExpressionSyntax call, Place place)
    {
        var inside = Part(call, place);
        _calls.Add((call, inside));
        return inside;
    }

    private Place Assign(ExpressionSyntax target, ExpressionSyntax assignment, Place place)
    {
        string name = (target as IdentifierNameSyntax)?.Identifier.ValueText ?? "";
        if (LocalAt(name, target) is not { } local) return name == "_" ? place : KeepWith(_always, Part(assignment, place));

        var inside = Part(assignment, place);
        local.Keeps(inside.Owner);
        // For a local function, changing a variable of the function around it is an effect.
        if (local.Function != place.Function) local.Keeps(place.Function);
        return inside;
    }

    // Notes that the code in a place has an effect if the cause is kept. Then so has the function that contains the code.
    private static Place KeepWith(Item cause, Place place)
    {
        cause.Keeps(place.Owner);
        cause.Keeps(place.Function);
        return place;
    }

    private Function FunctionOf(string name) => _functions.TryGetValue(name, out var known) ? known : _functions[name] = new(name);

    // Returns null if the name is not that of a local in scope.
    private Local? LocalAt(string name, SyntaxNode use)
    {
        var local = _locals.GetValueOrDefault(name);
        while (local is not null && local.ScopeEnd <= use.SpanStart) local = local.Hidden;
        return local;
    }

    /// <summary>Where a node is in the program.</summary>
    /// <param name="Owner">The innermost statement or part around the node.</param>
    /// <param name="Host">The code in which a part of the owner would stand, if the part were kept without the owner.</param>
    private readonly record struct Place(Item Owner, Item Host, Function Function);

    // A vertex of the graph: a statement, a part, a local or a function.
    private class Item
    {
        public bool IsKept { get; set; }

        // A linked list of the items that are kept if this one is. Most items have only one or two.
        public Edge? Edges { get; private set; }

        public void Keeps(Item other) => Edges = new(other, Next: Edges);
    }

    private sealed record Edge(Item Kept, Edge? Next);

    // All functions of one name. It is kept if one of them has an effect.
    private sealed class Function(string name) : Item
    {
        public string Name => name;
    }

    private sealed class Local(int scopeEnd, Function function, Local? hidden) : Item
    {
        public int ScopeEnd => scopeEnd;

        public Function Function => function;

        // The local of the same name outside the lambda or local function that declares this one.
        public Local? Hidden => hidden;
    }
}
