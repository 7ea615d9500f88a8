using Labs.Wire;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Analyzers;

/// <summary>Finds the types that a student's code will pass to the course's serializer (the <i>codec</i>), so that they can be checked at
/// compile time.</summary>
/// <remarks>
/// <para>Most are the type arguments of the framework's generic methods, such as <c>State</c> in <c>persister.Save&lt;State&gt;(...)</c>.
/// If the student's own generic code calls <c>Save&lt;T&gt;</c>, <see cref="GenericUseFinder.Instantiations"/> follows the uses of that
/// code, and lists each concrete type for <c>T</c>. Types that the compiler can't resolve are left out.</para>
/// <para>The framework's types and methods are named by strings here, so renaming one silently stops the search for it.</para>
/// </remarks>
internal sealed class WireTypeFinder(Compilation compilation, CancellationToken cancel)
{
    // Bounds the recursion of IsUnknown. Type arguments that are nested more deeply are assumed to be known.
    private const int DepthMax = 8;

    private readonly DeclaredTypes _declared = new();
    private readonly GenericUseFinder _uses = new(compilation, cancel);

    /// <summary>Finds the requests that are declared, sent or handled, in this order.</summary>
    public IEnumerable<TypeUse> Requests()
    {
        // A call sends the object's run-time type, so a base type says nothing about what is sent, and is skipped.
        var declaredOrSent = DeclaredRequests().Concat(SentRequests()).Where(request => IsConcreteLeafType(request.Type));
        // A handler is registered for exactly the type that it names, so that type is checked even if it is a base type.
        return WithoutUnknown(declaredOrSent).Concat(TypesPassedTo("Labs.Framework.INode", method: "Handle"));
    }

    public IEnumerable<TypeUse> SavedStates() => TypesPassedTo("Labs.Framework.IPersister");

    public IEnumerable<TypeUse> LinkMessages() => TypesPassedTo("Labs.Framework.IFifoLinks").SelectMany(WithKinds);

    public IEnumerable<TypeUse> CodecValues() => TypesPassedTo("Labs.Framework.LabCodec");

    /// <summary>Whether a type or one of its type arguments is a name that the compiler can't resolve, and so has already
    /// reported.</summary>
    public static bool IsUnknown(ITypeSymbol type, int depth = 0) =>
        type.TypeKind == TypeKind.Error || (depth < DepthMax && TypeArguments.Of(type).Any(argument => IsUnknown(argument, depth + 1)));

    // Finds the student's non-generic types that implement IRequest<TReply>.
    private IEnumerable<(ITypeSymbol Type, Location Place)> DeclaredRequests() =>
        from type in _declared.ListIn(compilation.Assembly)
        where !type.IsGenericType && new SymbolType(type, _declared).FindSupertype(TypeCheck.RequestId) is not null
        select ((ITypeSymbol)type, type.Locations[0]);

    // Finds the types that are sent with IPeer.CallAsync. Its type argument is the reply's type, so the request's type must be taken from
    // the argument expression.
    private IEnumerable<(ITypeSymbol Type, Location Place)> SentRequests() =>
        from call in _uses.OfGenericMethods("Labs.Framework.IPeer")
        let request = RequestTypeIn(call.Name)
        where request is not null
        from instantiation in _uses.Instantiations(request, call.Name)
        select instantiation;

    // Returns the type of the request in a call such as peer.CallAsync(request, timeout); null if that argument is not a request. A type
    // parameter is accepted too, because Instantiations replaces it with concrete types.
    private ITypeSymbol? RequestTypeIn(SimpleNameSyntax method)
    {
        var call = method.Parent as InvocationExpressionSyntax ?? method.Parent?.Parent as InvocationExpressionSyntax;
        // The request is the first positional argument, or else the argument with that name.
        var request = call?.ArgumentList.Arguments
            .FirstOrDefault(argument => argument.NameColon is null or { Name.Identifier.ValueText: "request" });
        var type = request is null ? null : _uses.ModelOf(method).GetTypeInfo(request.Expression, cancel).Type;
        return type is ITypeParameterSymbol || type?.AllInterfaces.Any(contract => contract.Name == "IRequest") == true ? type : null;
    }

    private bool IsConcreteLeafType(ITypeSymbol type) =>
        type is INamedTypeSymbol { IsAbstract: false } && !_declared.DerivedFrom(type).Any();

    // Finds the first type argument of each use of the owner type's generic methods. A null method means all of them.
    private IEnumerable<TypeUse> TypesPassedTo(string owner, string? method = null) => WithoutUnknown(
        from call in _uses.OfGenericMethods(owner)
        where method is null || call.Method.Name == method
        from instantiation in _uses.Instantiations(call.Method.TypeArguments[0], call.Name)
        select instantiation);

    // Drops the unresolved types, and wraps the others in a SymbolType, the form in which the codec's rules can inspect a Roslyn symbol.
    private IEnumerable<TypeUse> WithoutUnknown(IEnumerable<(ITypeSymbol Type, Location Place)> uses) =>
        uses.Where(use => !IsUnknown(use.Type)).Select(use => new TypeUse(new SymbolType(use.Type, _declared), use.Place));

    // A FIFO link sends each kind (concrete derived record) of an abstract record as a separate message type, so add the kinds. The empty
    // callback ignores problems with the kinds, because the check of the abstract record reports those.
    private static IEnumerable<TypeUse> WithKinds(TypeUse message) => message.Type is { IsRecord: true, IsAbstract: true }
        ? RecordKind.Of(message.Type, (_, _) => { }).Select(kind => new TypeUse(kind.Type, message.Place)).Prepend(message)
        : [message];
}

/// <summary>A type that will reach the codec, with a place where the source declares or uses it.</summary>
internal sealed class TypeUse(TypeView type, Location place)
{
    public TypeView Type => type;

    public Location Place => place;
}
