namespace Labs.Wire;

/// <summary>The rules for a record that is sent: all of its content must arrive.</summary>
internal sealed class RecordRules
{
    private readonly TypeView _record;
    private readonly Action<string, object> _report;

    /// <summary>Checks a record, but not the types of its members.</summary>
    /// <param name="report">Takes each problem, and the source of the member or type that has it.</param>
    public RecordRules(TypeView record, Action<string, object> report)
    {
        (_record, _report) = (record, report);
        var levels = record.Hierarchy.Where(type => type.Id is not ("System.Object" or "System.ValueType")).Reverse().ToList();
        var properties = PropertiesOf(levels);
        bool isCreatable = ChooseConstructor();
        var parameters = Constructor?.Parameters ?? [];
        foreach (var parameter in parameters)
        {
            if (ProblemOf(parameter, properties.FindAll(p => parameter.Matches(p) && p.IsReadable)) is { } problem)
                _report(problem, parameter.Source);
        }

        // Without a constructor, it isn't known which properties need a setter.
        Members = properties.FindAll(p => p.IsReadable && (p.IsWritable || !isCreatable || parameters.Any(one => one.Matches(p))));
        foreach (var level in levels)
            CheckFields(level);
        if (!isCreatable)
            Members = [.. Members.Where(p => p.IsWritable || p.Owner.Fields.Any(field => field.Name == p.Name))];
    }

    /// <summary>The constructor with which the receiver creates the record; null if the record is created empty.</summary>
    public ConstructorView? Constructor { get; private set; }

    /// <summary>The properties that are sent, in the order of their declaration, a base record's first.</summary>
    public IReadOnlyList<PropertyView> Members { get; }

    private static List<PropertyView> PropertiesOf(List<TypeView> levels)
    {
        var properties = new List<PropertyView>();
        foreach (var property in levels.SelectMany(level => level.Properties))
        {
            // A property that overrides or hides another one takes its place.
            int at = properties.FindIndex(p => p.Name == property.Name);
            if (at < 0)
                properties.Add(property);
            else
                properties[at] = property;
        }

        return properties;
    }

    private bool ChooseConstructor()
    {
        // A struct is always created empty.
        var constructors = _record.Constructors.ToList();
        if (_record.Sort == TypeSort.Struct || constructors.Exists(one => one.Parameters.Count == 0))
            return true;
        if (constructors.Count == 1)
            Constructor = constructors[0];
        else if (constructors.Count == 0)
            _report($"{_record} has no public constructor, so the receiver can't create it; make one public.", _record.Source);
        else
            _report(
                $"{_record} has {constructors.Count} public constructors, so the receiver can't know which one to call; keep one, and make the others static methods.",
                _record.Source);
        return Constructor is not null;
    }

    private string? ProblemOf(ParameterView parameter, List<PropertyView> matches)
    {
        string name = parameter.Name;
        if (matches.Count > 1)
            return $"{_record}'s constructor parameter '{name}' matches both {_record}.{matches[0].Name} and {_record}.{matches[1].Name}; rename one.";
        if (matches.Count == 0)
            return $"{_record}'s constructor has a parameter '{name}', but {_record} has no public property of that name; add one.";
        if (parameter.IsReference)
            return $"{_record}'s constructor takes '{name}' by reference, so the receiver can't call it; remove 'in', 'ref' or 'out'.";
        return matches[0].Type.Equals(parameter.Type)
            ? null
            : $"{_record}.{matches[0].Name} is {SourceName.WithArticle(matches[0].Type)}, but the constructor's parameter '{name}' is "
                + $"{SourceName.WithArticle(parameter.Type)}; make them the same type.";
    }

    private void CheckFields(TypeView level)
    {
        var properties = level.Properties.ToList();
        foreach (var field in level.Fields)
        {
            var own = properties.Find(p => p.Name == field.Name);
            var member = Members.FirstOrDefault(p => p.Name == field.Name);
            if (member is null)
                _report($"{level}.{field.Name} {WhyNotSent(level, field, own)}", field.Source);
            else if (!member.Owner.Equals(level) && !member.Origin.Equals(own?.Origin))
                _report($"{level}.{field.Name} is hidden by {_record}.{field.Name}, so it would not be sent; rename one.", member.Source);
        }
    }

    private static string WhyNotSent(TypeView level, FieldView field, PropertyView? property)
    {
        if (property is null)
            return field.Access == "public"
                ? $"is a field, but only properties are sent; {SuggestedFix.ForField(field.IsReadOnly)}."
                : $"is {SourceName.WithArticle(field.Access)} field, so it would not be sent; make it a public property, or remove it.";
        if (!property.IsReadable)
            return "is not public, so it would not be sent; make it public, or remove it.";
        return $"has no public setter, so the receiver can't set it; {SuggestedFix.ForSetter(property.HasSetter)}"
            + (level.Sort == TypeSort.Struct || property.HasSetter ? "." : ", or make it a parameter of the record.");
    }
}
