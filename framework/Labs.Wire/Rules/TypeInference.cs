namespace Labs.Wire;

/// <summary>Infers the type arguments of a declared type, such as <c>Ok&lt;T&gt;</c>, from those of its base type.</summary>
internal sealed class TypeInference(TypeView declared)
{
    private readonly IReadOnlyList<TypeView> _parameters = declared.Arguments;
    private readonly Dictionary<TypeView, TypeView> _arguments = [];

    /// <summary>The first type parameter that has no argument; null if all have one.</summary>
    public TypeView? Unknown => _parameters.FirstOrDefault(parameter => !_arguments.ContainsKey(parameter));

    /// <summary>Chooses the missing arguments so that a pattern becomes a given type, and returns whether that is possible.</summary>
    public bool Match(TypeView pattern, TypeView actual)
    {
        if (!_parameters.Contains(pattern))
            return pattern.HasSameDefinition(actual) && pattern.Arguments.Zip(actual.Arguments, Match).All(matches => matches);
        if (_arguments.TryGetValue(pattern, out var earlier))
            return earlier.Equals(actual);
        _arguments.Add(pattern, actual);
        return true;
    }

    /// <summary>Returns the type with its arguments, which must all be known; null if they break a constraint.</summary>
    public TypeView? Result()
    {
        if (_parameters.Count == 0)
            return declared;
        return _parameters.All(MeetsConstraints) ? declared.With([.. _parameters.Select(parameter => _arguments[parameter])]) : null;
    }

    // Reflection checks constraints only by throwing, and a trace would show that exception in the first trial of a process.
    private bool MeetsConstraints(TypeView parameter)
    {
        var constraints = parameter.Constraints();
        var argument = _arguments[parameter];
        bool isValue = argument.Sort is TypeSort.Struct or TypeSort.Enum;
        bool isCreatable = isValue || (!argument.IsAbstract && argument.Constructors.Any(one => one.Parameters.Count == 0));
        return (!constraints.NeedsClass || !isValue)
            && (!constraints.NeedsStruct || (isValue && WireForms.Of(argument) != WireForm.Nullable))
            && (!constraints.NeedsConstructor || isCreatable)
            && constraints.Types.All(wanted => argument.Hierarchy.Concat(argument.Interfaces).Any(actual => Match(wanted, actual)));
    }
}
