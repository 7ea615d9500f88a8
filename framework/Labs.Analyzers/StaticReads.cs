using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Labs.Analyzers;

/// <summary>Finds the static fields that a piece of code reads, directly or through the methods, getters and constructors that it calls, so
/// that <see cref="InitializerOrderAnalyzer"/> can warn of a field that is read before it is set.</summary>
/// <remarks>It is a breadth-first search over Roslyn's operation trees, and only an approximation. It follows every branch, doesn't resolve
/// virtual calls, can't see into other assemblies, and counts an assignment to a field as a read.</remarks>
internal sealed class StaticReads(Compilation compilation, CancellationToken cancel)
{
    /// <summary>Whether a member is a static field other than a constant, or a static property with a backing field.</summary>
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

    /// <summary>Lists, without duplicates, the static fields and auto-properties that the code may read when it runs.</summary>
    public IEnumerable<ISymbol> FindIn(IOperation code)
    {
        var seen = new HashSet<ISymbol>(SymbolEqualityComparer.Default);
        List<IOperation> worklist = [code];
        for (int i = 0; i < worklist.Count; i++)
        {
            if (!RunsNow(worklist[i]))
                continue;
            worklist.AddRange(worklist[i].ChildOperations);
            var member = ReferencedMember(worklist[i])?.OriginalDefinition;
            if (member is null || seen.Contains(member))
                continue;
            seen.Add(member);
            if (IsStaticField(member))
                yield return member;
            else
                worklist.AddRange(CodeRunBy(member).Select(OperationOf).OfType<IOperation>());
        }
    }

    // Guesses whether an operation runs as part of the surrounding code.
    // - A delegate that is passed to a method, as in Sum(n => n * Timeout), is taken to be called at once.
    // - A delegate that is stored or passed to a constructor, as in new Lazy<int>(() => Timeout), is taken to run later.
    private static bool RunsNow(IOperation operation) => operation switch
    {
        INameOfOperation => false,
        IDelegateCreationOperation => operation.Parent is IArgumentOperation { Parent: IInvocationOperation },
        _ => true,
    };

    private static ISymbol? ReferencedMember(IOperation operation) => operation switch
    {
        IMemberReferenceOperation reference => reference.Member,
        IInvocationOperation call => call.TargetMethod,
        IObjectCreationOperation creation => creation.Constructor,
        _ => null,
    };

    // Lists the code that runs when a member is used. A constructor also runs its type's instance initializers. Entries are null where
    // there is no source or no initializer.
    private static IEnumerable<SyntaxNode?> CodeRunBy(ISymbol member) => member switch
    {
        IMethodSymbol { MethodKind: MethodKind.Constructor } =>
            [DeclarationOf(member), .. member.ContainingType.GetMembers().Where(other => !other.IsStatic).Select(InitializerOf)],
        IMethodSymbol method => [DeclarationOf(method.PartialImplementationPart ?? method)],
        IPropertySymbol { GetMethod: { } getter } => [DeclarationOf(getter)],
        _ => [],
    };

    private static SyntaxNode? DeclarationOf(ISymbol member) => member.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax();

    // In an editor, a member of another project also has source code. But that code is not in this compilation, and asking for its semantic
    // model would throw.
    private IOperation? OperationOf(SyntaxNode? code) => code is not null && compilation.ContainsSyntaxTree(code.SyntaxTree)
        ? compilation.GetSemanticModel(code.SyntaxTree).GetOperation(code, cancel)
        : null;
}
