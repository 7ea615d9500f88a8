using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Labs.Analyzers;

/// <summary>Finds the static fields that some code reads, also in the methods, properties and constructors that it calls.</summary>
internal sealed class StaticReads(Compilation compilation, CancellationToken cancel)
{
    /// <summary>Whether a member is a static field, or a static property that stores its value.</summary>
    public static bool IsStaticField(ISymbol member) => member switch
    {
        IFieldSymbol { IsStatic: true, IsConst: false } => true,
        IPropertySymbol { IsStatic: true } => member.ContainingType.GetMembers().OfType<IFieldSymbol>()
            .Any(field => SymbolEqualityComparer.Default.Equals(field.AssociatedSymbol, member)),
        _ => false,
    };

    /// <summary>Returns the initializer of a field or a property; null if it has none.</summary>
    public static SyntaxNode? InitializerOf(ISymbol member) => DeclarationOf(member) switch
    {
        VariableDeclaratorSyntax field => field.Initializer,
        PropertyDeclarationSyntax property => property.Initializer,
        _ => null,
    };

    /// <summary>Lists each static field that the code reads once.</summary>
    public IEnumerable<ISymbol> In(IOperation code)
    {
        var seen = new HashSet<ISymbol>(SymbolEqualityComparer.Default);
        List<IOperation> reached = [code];
        for (int i = 0; i < reached.Count; i++)
        {
            if (!RunsNow(reached[i]))
                continue;
            reached.AddRange(reached[i].ChildOperations);
            var used = UsedBy(reached[i])?.OriginalDefinition;
            if (used is null || seen.Contains(used))
                continue;
            seen.Add(used);
            if (IsStaticField(used))
                yield return used;
            else
                reached.AddRange(CodeOf(used).Select(Bind).OfType<IOperation>());
        }
    }

    // A method usually calls the lambda that it gets. A lambda that is only stored runs later.
    private static bool RunsNow(IOperation operation) => operation switch
    {
        INameOfOperation => false,
        IDelegateCreationOperation => operation.Parent is IArgumentOperation { Parent: IInvocationOperation },
        _ => true,
    };

    private static ISymbol? UsedBy(IOperation operation) => operation switch
    {
        IMemberReferenceOperation reference => reference.Member,
        IInvocationOperation call => call.TargetMethod,
        IObjectCreationOperation creation => creation.Constructor,
        _ => null,
    };

    private static IEnumerable<SyntaxNode?> CodeOf(ISymbol member) => member switch
    {
        IMethodSymbol { MethodKind: MethodKind.Constructor } =>
            [DeclarationOf(member), .. member.ContainingType.GetMembers().Where(other => !other.IsStatic).Select(InitializerOf)],
        IMethodSymbol method => [DeclarationOf(method.PartialImplementationPart ?? method)],
        IPropertySymbol { GetMethod: { } getter } => [DeclarationOf(getter)],
        _ => [],
    };

    private static SyntaxNode? DeclarationOf(ISymbol member) => member.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax();

    // In an editor, a member of another project has a syntax, too.
    private IOperation? Bind(SyntaxNode? code) => code is not null && compilation.ContainsSyntaxTree(code.SyntaxTree)
        ? compilation.GetSemanticModel(code.SyntaxTree).GetOperation(code, cancel)
        : null;
}
