using System.Collections.Immutable;
using Labs.Wire;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Labs.Analyzers;

/// <summary>Warns of all messages, saved states and values for <c>LabCodec</c> that the codec would refuse, by its own rules.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WireTypeAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => ImmutableArray.Create(Rules.UnsendableType);

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(Rules.AllCode);
        context.EnableConcurrentExecution();
        ServerCode.Register(context, start => WholeProgram.Register(start, Check));
    }

    private static IEnumerable<Diagnostic> Check(Compilation compilation, CancellationToken cancel)
    {
        var declared = new DeclaredTypes();
        var uses = new Uses(compilation, cancel);
        var problems = new Problems();
        var messages = new List<(TypeView Type, Location Use)>();

        // ReplyOf is a check, too: it reports a request that is a struct, is abstract, or doesn't name exactly one reply.
        foreach (var (request, use) in ViewsOf(Requests(compilation, uses, declared, cancel), declared))
        {
            if (problems.CheckFor(request, use).ReplyOf(request) is { } reply)
                messages.AddRange([(request, use), .. ViewsOf([((ITypeSymbol)reply.Source, use)], declared)]);
        }

        messages.AddRange(ViewsOf(TypesPassedTo(uses, "Labs.Framework.IPersister"), declared));
        messages.AddRange(ViewsOf(TypesPassedTo(uses, "Labs.Framework.IFifoLinks"), declared).SelectMany(WithKinds));
        foreach (var (type, use) in FirstUses(messages))
            problems.CheckFor(type, use).Message(type);

        // LabCodec takes whatever can be a part of a message.
        foreach (var (type, use) in FirstUses(ViewsOf(TypesPassedTo(uses, "Labs.Framework.LabCodec"), declared)))
            problems.CheckFor(type, use).Part(type);
        return problems.Diagnostics;
    }

    // Wraps the types in the form that the codec's rules take, and leaves out those that the compiler doesn't know.
    private static IEnumerable<(TypeView, Location)> ViewsOf(IEnumerable<(ITypeSymbol Type, Location Use)> roots, DeclaredTypes declared) =>
        roots.Where(root => !IsUnknown(root.Type)).Select(root => ((TypeView)new SymbolType(root.Type, declared), root.Use));

    private static IEnumerable<(TypeView Type, Location Use)> FirstUses(IEnumerable<(TypeView Type, Location Use)> uses) =>
        uses.GroupBy(use => use.Type, (_, same) => same.First());

    // A link sends each kind of an abstract record as a message of its own.
    private static IEnumerable<(TypeView, Location)> WithKinds((TypeView Type, Location Use) message) =>
        message.Type is { IsRecord: true, IsAbstract: true }
            ? RecordKind.Of(message.Type, (_, _) => { }).Select(kind => (kind.Type, message.Use)).Prepend(message)
            : [message];

    // Finds the types of requests that are declared, sent or handled. A declared request counts before it is sent. Declared and sent types
    // are left out if others derive from them, because a call sends the object's own type, which a base type doesn't tell.
    private static IEnumerable<(ITypeSymbol Type, Location Place)> Requests(
        Compilation compilation, Uses uses, DeclaredTypes declared, CancellationToken cancel)
    {
        var declarations =
            from type in declared.In(compilation.Assembly)
            where !type.IsGenericType && new SymbolType(type, declared).As(TypeCheck.RequestId) is not null
            select (Type: (ITypeSymbol)type, Place: type.Locations[0]);
        var calls =
            from call in uses.OfGenericMethods("Labs.Framework.IPeer")
            let request = RequestTypeIn(call.Name, uses.ModelOf(call.Name), cancel)
            where request is not null
            from root in uses.Instantiations(request, call.Name)
            select root;
        return declarations.Concat(calls)
            .Where(root => root.Type is INamedTypeSymbol { IsAbstract: false } && !declared.DerivedFrom(root.Type).Any())
            .Concat(TypesPassedTo(uses, "Labs.Framework.INode", "Handle"));
    }

    // Finds the first type argument of each call of the owner's generic methods, such as State in persister.Save<State>(...).
    private static IEnumerable<(ITypeSymbol Type, Location Place)> TypesPassedTo(Uses uses, string owner, string? method = null) =>
        from call in uses.OfGenericMethods(owner)
        where method is null || call.Method.Name == method
        from root in uses.Instantiations(call.Method.TypeArguments[0], call.Name)
        select root;

    private static ITypeSymbol? RequestTypeIn(SimpleNameSyntax method, SemanticModel model, CancellationToken cancel)
    {
        var call = method.Parent as InvocationExpressionSyntax ?? method.Parent?.Parent as InvocationExpressionSyntax;
        var argument = call?.ArgumentList.Arguments
            .FirstOrDefault(one => one.NameColon is null or { Name.Identifier.ValueText: "request" });
        var type = argument is null ? null : model.GetTypeInfo(argument.Expression, cancel).Type;
        return type is ITypeParameterSymbol || type?.AllInterfaces.Any(one => one.Name == "IRequest") == true ? type : null;
    }

    // Returns null for a member outside the sources. It also does if a type argument decides a property's type, because the mistake is
    // where that argument is given.
    private static Location? PlaceOf(ISymbol member) =>
        member is IPropertySymbol property && TypeArguments.ParametersIn(property.OriginalDefinition.Type).Any()
            ? null
            : member.Locations.FirstOrDefault(place => place.IsInSource);

    // The compiler already reports a name that it doesn't know. The depth only bounds the walk through nested type arguments.
    private static bool IsUnknown(ITypeSymbol type, int depth = 8) =>
        type.TypeKind == TypeKind.Error || (depth > 0 && TypeArguments.Of(type).Any(argument => IsUnknown(argument, depth - 1)));

    /// <summary>Collects the warnings. A problem is reported once: at the member that has it, or else at the first use of the
    /// type.</summary>
    private sealed class Problems
    {
        private readonly HashSet<(string Problem, object Place)> _reported = [];

        public List<Diagnostic> Diagnostics { get; } = [];

        /// <summary>Returns the codec's rules, whose methods add each problem that they find to these warnings.</summary>
        public TypeCheck CheckFor(TypeView type, Location use) => new((problem, path) =>
        {
            // The path has the members that lead from the type to the problem.
            var memberPlace = path.Cast<ISymbol>().Select(PlaceOf).LastOrDefault(place => place is not null);
            if (path.OfType<IPropertySymbol>().Any(property => IsUnknown(property.Type)))
                return;
            bool isNew = _reported.Add((problem, (object?)memberPlace ?? type));
            if (isNew)
                Diagnostics.Add(Diagnostic.Create(Rules.UnsendableType, memberPlace ?? use, problem));
        });
    }
}
