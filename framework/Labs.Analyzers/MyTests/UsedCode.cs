using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Analyzers;

/// <summary>The set of declarations that are reachable from some roots, such as all the code that a student's scenarios use.</summary>
/// <remarks>
/// <para>This is a breadth-first search over declarations in the source. A declaration uses the symbols that its expressions refer to, and
/// the type that contains it. Using a type doesn't use all its members, because one class can hold both scenarios and plain NUnit tests. It
/// uses only those that can run without being named, such as constructors, overrides and implementations of interfaces.</para>
/// <para>In doubt, a declaration must count as used. Code that no scenario seems to use is taken for code outside the simulator. The grader
/// removes it before compiling, and the student's build doesn't check it for banned APIs.</para>
/// </remarks>
internal sealed class UsedCode
{
    private readonly Compilation _compilation;
    private readonly CancellationToken _cancel;
    private readonly Dictionary<SyntaxTree, SemanticModel> _models;
    private readonly HashSet<SyntaxNode> _used = [];
    private readonly Queue<SyntaxNode> _waiting = new();

    /// <summary>Finds what is used by the declarations that contain the roots.</summary>
    public UsedCode(Compilation compilation, IEnumerable<SyntaxNode> roots, CancellationToken cancel)
    {
        _compilation = compilation;
        _cancel = cancel;
        _models = compilation.SyntaxTrees.ToDictionary(tree => tree, tree => compilation.GetSemanticModel(tree));
        foreach (var root in roots)
            Add(root);
        while (_waiting.Count > 0)
            Visit(_waiting.Dequeue());
    }

    /// <summary>Whether a syntax node is a unit that counts as used or unused as a whole: a type, a member, a using directive, or a list of
    /// the assembly's attributes.</summary>
    /// <remarks>A type's members are separate units, except in an enum.</remarks>
    public static bool IsDeclaration(SyntaxNode node) => node switch
    {
        BaseNamespaceDeclarationSyntax or EnumMemberDeclarationSyntax => false,
        AttributeListSyntax => node.Parent is CompilationUnitSyntax,
        _ => node is MemberDeclarationSyntax or UsingDirectiveSyntax,
    };

    /// <summary>Whether the innermost declaration around a syntax node is used.</summary>
    public bool Contains(SyntaxNode node) => DeclarationOf(node) is { } declaration && _used.Contains(declaration);

    private static SyntaxNode? DeclarationOf(SyntaxNode? node) => node?.FirstAncestorOrSelf<SyntaxNode>(IsDeclaration);

    private void Add(SyntaxNode? node)
    {
        if (DeclarationOf(node) is not { } declaration || _used.Contains(declaration))
            return;
        // In an editor, symbols from other projects have source declarations too. Don't follow them out of this compilation.
        if (!_models.ContainsKey(declaration.SyntaxTree))
            return;
        _used.Add(declaration);
        _waiting.Enqueue(declaration);
    }

    private void AddSymbol(ISymbol? symbol)
    {
        if (symbol is null or INamespaceSymbol)
            return;
        foreach (var reference in symbol.DeclaringSyntaxReferences)
            Add(reference.GetSyntax(_cancel));
        AddSymbol(symbol.ContainingType);
        // A use of a partial member refers to its declaration without a body, so add the part with the body too.
        AddSymbol((symbol as IMethodSymbol)?.PartialImplementationPart);
        AddSymbol((symbol as IPropertySymbol)?.PartialImplementationPart);
    }

    private void Visit(SyntaxNode declaration)
    {
        var model = _models[declaration.SyntaxTree];
        Add(declaration.Parent);
        if (declaration is TypeDeclarationSyntax type)
            VisitType(type, model);
        // Don't descend into nested declarations. Each is visited separately, and only if it is used.
        var ownNodes = declaration.DescendantNodes(node => node == declaration || !IsDeclaration(node));
        foreach (var expression in ownNodes.OfType<ExpressionSyntax>())
            VisitExpression(expression, model);
    }

    private void VisitType(TypeDeclarationSyntax declaration, SemanticModel model)
    {
        foreach (var member in declaration.Members.Where(ImplicitUse.MayBeUsedWithType))
            Add(member);
        if (model.GetDeclaredSymbol(declaration, _cancel) is not { } type)
            return;
        // Add the other parts of a partial type.
        AddSymbol(type);
        foreach (var interfaceMember in type.AllInterfaces.SelectMany(contract => contract.GetMembers()))
        {
            AddSymbol(interfaceMember);
            AddSymbol(type.FindImplementationForInterfaceMember(interfaceMember));
        }
    }

    private void VisitExpression(ExpressionSyntax expression, SemanticModel model)
    {
        var found = model.GetSymbolInfo(expression, _cancel);
        AddSymbol(found.Symbol);
        // An ambiguous or invalid use has no symbol, only candidates. Any of them may be the intended one.
        foreach (var candidate in found.CandidateSymbols)
            AddSymbol(candidate);
        if (expression is not SimpleNameSyntax name)
            return;
        // If the name is an alias, this adds the using directive that declares it.
        AddSymbol(model.GetAliasInfo(name, _cancel));
        if (found.Symbol is not null)
            return;
        // The name didn't resolve, so assume that it refers to every type and member with that name.
        foreach (var namesake in _compilation.GetSymbolsWithName(name.Identifier.ValueText, SymbolFilter.TypeAndMember, _cancel))
            AddSymbol(namesake);
    }
}
