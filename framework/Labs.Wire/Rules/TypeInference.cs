namespace Labs.Wire;

/// <summary>Infers the type arguments of a generic derived record from those of its base type, by unification.</summary>
/// <remarks>A member of type <c>Result&lt;int&gt;</c> may hold an <c>Ok&lt;T&gt; : Result&lt;T&gt;</c>, and the receiver must know which
/// <c>T</c> to create it with. Matching the pattern <c>Result&lt;T&gt;</c> against <c>Result&lt;int&gt;</c> binds <c>T</c> to <c>int</c>,
/// which gives <c>Ok&lt;int&gt;</c>. Call <see cref="Match"/> first, then check <see cref="UnboundParameter"/>, and only then call
/// <see cref="Result"/>.</remarks>
/// <param name="declared">The derived record as it is declared, such as <c>Ok&lt;T&gt;</c>. It need not be generic.</param>
internal sealed class TypeInference(TypeView declared)
{
    // The Arguments of a generic definition are its type parameters.
    private readonly IReadOnlyList<TypeView> _parameters = declared.Arguments;
    private readonly Dictionary<TypeView, TypeView> _bindings = [];

    /// <summary>The first type parameter that is still unbound; null if all are bound.</summary>
    public TypeView? UnboundParameter => _parameters.FirstOrDefault(parameter => !_bindings.ContainsKey(parameter));

    /// <summary>Binds the type parameters in <paramref name="pattern"/> so that it equals <paramref name="actual"/>, and returns whether
    /// that is possible. A failed match may leave bindings behind.</summary>
    public bool Match(TypeView pattern, TypeView actual)
    {
        // Unless the pattern is a type parameter, both must be the same type apart from their arguments, which are matched in turn.
        if (!_parameters.Contains(pattern))
            return pattern.HasSameDefinition(actual) && pattern.Arguments.Zip(actual.Arguments, Match).All(matches => matches);
        if (_bindings.TryGetValue(pattern, out var earlier))
            return earlier.Equals(actual);
        _bindings.Add(pattern, actual);
        return true;
    }

    /// <summary>Returns the record with the inferred arguments, which must all be known; null if they violate a <c>where</c>
    /// clause.</summary>
    public TypeView? Result()
    {
        if (_parameters.Count == 0)
            return declared;
        return _parameters.All(MeetsConstraints) ? declared.MakeGeneric([.. _parameters.Select(parameter => _bindings[parameter])]) : null;
    }

    // Constraints are checked by hand, because reflection checks them only by throwing. A trial's trace shows even caught exceptions. This
    // one would appear only in a process's first trial, since serializers are cached, so the same seed could give different traces.
    private bool MeetsConstraints(TypeView parameter)
    {
        var constraints = parameter.Constraints();
        var argument = _bindings[parameter];
        bool isValue = argument.Category is TypeCategory.Struct or TypeCategory.Enum;
        bool isCreatable = isValue || (!argument.IsAbstract && argument.Constructors.Any(ctor => ctor.Parameters.Count == 0));
        return (!constraints.NeedsClass || !isValue)
            && (!constraints.NeedsStruct || (isValue && WireForms.Of(argument) != WireForm.Nullable))
            && (!constraints.NeedsConstructor || isCreatable)
            && constraints.Types.All(wanted => argument.Hierarchy.Concat(argument.Interfaces).Any(actual => Match(wanted, actual)));
    }
}
