namespace Labs.Wire;

/// <summary>Works out how a record is serialized (which properties are sent, and which constructor recreates it), and reports anything that
/// would be lost on the way.</summary>
/// <remarks>
/// <para>A property is sent if it has a public getter, and the receiver can set it through a public setter or through a constructor
/// parameter of the same name, ignoring case. Such a property is called a <i>member</i>.</para>
/// <para>Lost data is detected from the fields: every instance field must be the backing field of a member. A <see cref="FieldView"/> gives
/// a backing field the name of its property, so the two are matched by name. A computed property such as <c>int Count =&gt; Items.Count</c>
/// has no field, so it is simply not sent.</para>
/// <para>The serializer runs these rules at run time, and throws at the first report. The analyzer runs them at compile time, and collects
/// all reports, so the code must be able to go on after one.</para>
/// </remarks>
internal sealed class RecordRules
{
    private readonly TypeView _record;
    private readonly Action<string, object> _report;

    /// <summary>Checks a record, but not the types of its members.</summary>
    /// <param name="report">Receives each problem, and the <c>Source</c> (the reflection object or compiler symbol) of the member or type
    /// that has it.</param>
    public RecordRules(TypeView record, Action<string, object> report)
    {
        (_record, _report) = (record, report);
        // The record and its base records, with the topmost base first.
        var levels = record.Hierarchy.Where(type => type.Id is not ("System.Object" or "System.ValueType")).Reverse().ToList();
        var properties = PropertiesOf(levels);
        bool isCreatable = ChooseConstructor();
        var parameters = Constructor?.Parameters ?? [];
        foreach (var parameter in parameters)
        {
            if (ProblemOf(parameter, properties.FindAll(p => parameter.Matches(p) && p.HasPublicGetter)) is { } problem)
                _report(problem, parameter.Source);
        }

        // If no constructor could be chosen, it isn't known which properties it would set. To avoid false reports of missing setters, all
        // readable properties then count as members while the fields are checked. Computed properties are removed afterwards.
        Members =
            properties.FindAll(p => p.HasPublicGetter && (p.HasPublicSetter || !isCreatable || parameters.Any(param => param.Matches(p))));
        foreach (var level in levels)
            CheckFields(level);
        if (!isCreatable)
            Members = [.. Members.Where(p => p.HasPublicSetter || p.DeclaringType.Fields.Any(field => field.Name == p.Name))];
    }

    /// <summary>The constructor that the receiver calls with the values of members; null if it creates an empty record and uses only
    /// setters, or if no constructor could be chosen.</summary>
    public ConstructorView? Constructor { get; private set; }

    /// <summary>The properties that are sent, in declaration order, with those of base records first. This is their order in the
    /// bytes.</summary>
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

    // Returns whether the receiver can create the record. A struct, or a class with a public parameterless constructor, is created empty.
    // Any other record must have exactly one public constructor, which is stored in Constructor.
    private bool ChooseConstructor()
    {
        var constructors = _record.Constructors.ToList();
        if (_record.Category == TypeCategory.Struct || constructors.Exists(constructor => constructor.Parameters.Count == 0))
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

    // A constructor parameter must be passed by value, and match exactly one readable property, of the same type. Returns null if it does.
    private string? ProblemOf(ParameterView parameter, List<PropertyView> matches)
    {
        string name = parameter.Name;
        if (matches.Count > 1)
            return $"{_record}'s constructor parameter '{name}' matches both {_record}.{matches[0].Name} and {_record}.{matches[1].Name}; rename one.";
        if (matches.Count == 0)
            return $"{_record}'s constructor has a parameter '{name}', but {_record} has no public property of that name; add one.";
        if (parameter.IsByRef)
            return $"{_record}'s constructor takes '{name}' by reference, so the receiver can't call it; remove 'in', 'ref' or 'out'.";
        return matches[0].Type.Equals(parameter.Type)
            ? null
            : $"{_record}.{matches[0].Name} is {SourceName.WithArticle(matches[0].Type)}, but the constructor's parameter '{name}' is "
                + $"{SourceName.WithArticle(parameter.Type)}; make them the same type.";
    }

    // Reports each field that this level (the record or one of its bases) declares, and whose value would not be sent.
    private void CheckFields(TypeView level)
    {
        var properties = level.Properties.ToList();
        foreach (var field in level.Fields)
        {
            var ownProperty = properties.Find(p => p.Name == field.Name);
            var member = Members.FirstOrDefault(p => p.Name == field.Name);
            if (member is null)
                _report($"{level}.{field.Name} {WhyNotSent(level, field, ownProperty)}", field.Source);
            // The member may belong to a derived record. That is fine if it overrides the field's property, in which case both have the
            // same FirstDeclaringType. Otherwise it hides the field's property.
            else if (!member.DeclaringType.Equals(level) && !member.FirstDeclaringType.Equals(ownProperty?.FirstDeclaringType))
                _report($"{level}.{field.Name} is hidden by {_record}.{field.Name}, so it would not be sent; rename one.", member.Source);
        }
    }

    // Returns the rest of a sentence that begins with the field's name. The property is null if the field is not a backing field.
    private static string WhyNotSent(TypeView level, FieldView field, PropertyView? property)
    {
        if (property is null)
            return field.Access == "public"
                ? $"is a field, but only properties are sent; {SuggestedFix.ForField(field.IsReadOnly)}."
                : $"is {SourceName.WithArticle(field.Access)} field, so it would not be sent; make it a public property, or remove it.";
        if (!property.HasPublicGetter)
            return "is not public, so it would not be sent; make it public, or remove it.";
        return $"has no public setter, so the receiver can't set it; {SuggestedFix.ForSetter(property.HasSetter)}"
            + (level.Category == TypeCategory.Struct || property.HasSetter ? "." : ", or make it a parameter of the record.");
    }
}
