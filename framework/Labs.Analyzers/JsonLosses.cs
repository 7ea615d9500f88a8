using Labs.Wire;
using Microsoft.CodeAnalysis;

namespace Labs.Analyzers;

/// <summary>Finds the data that a round trip through System.Text.Json would lose, and words a warning for each loss.</summary>
/// <remarks>
/// <para>The serializer drops some data without an exception, so a student would notice only much later, as when a restarted server has
/// lost its state. This class walks a type, its members and its collections' elements, as the serializer would. For example, a property
/// <c>List&lt;(int, int)&gt; Log</c> of a class <c>State</c> gives a message that begins with "State.Log contains a tuple".</para>
/// <para>It assumes the serializer's default options. The messages are only warnings, and don't affect a grade.</para>
/// <para>Each message must have the form "what is wrong; what to do instead", because the grader splits it at the first "; ".</para>
/// </remarks>
internal sealed class JsonLosses
{
    // A generic type can expand forever, as in "record Endless<T>(Endless<List<T>> Next)". The walk silently stops at these limits.
    private const int DepthMax = 12;
    private const int TypesMax = 256;

    // LabCodec is the course's own serializer. Give this advice only where LabCodec accepts the data: it refuses public fields and stacks.
    private const string UseLabCodec = "use LabCodec.Encode and LabCodec.Decode instead";

    private readonly HashSet<ITypeSymbol> _seen = new(SymbolEqualityComparer.Default);
    private readonly List<string> _losses = [];
    private readonly DeclaredTypes _declared;
    private readonly bool _isDeserialized;

    private JsonLosses(bool isDeserialized, DeclaredTypes declared) => (_isDeserialized, _declared) = (isDeserialized, declared);

    /// <summary>Returns a message for each loss in a type.</summary>
    /// <param name="isDeserialized">Whether the call deserializes the type. Some data is written correctly and lost only on reading, so it
    /// is reported only for such a call.</param>
    public static IEnumerable<string> Of(ITypeSymbol type, bool isDeserialized, DeclaredTypes declared)
    {
        var search = new JsonLosses(isDeserialized, declared);
        search.CheckValue(type, new Subject("The value"), depth: 0);
        return search._losses;
    }

    // The order of the cases matters. Tuples must come before the other types of the base library (.NET itself), and the base library's
    // collections before custom ones, such as "class Log : List<Entry>". JsonTypes.Element returns the T of any IEnumerable<T>.
    private void CheckValue(ITypeSymbol type, Subject subject, int depth)
    {
        if (depth > DepthMax || _seen.Count > TypesMax || type.TypeKind is TypeKind.Enum or TypeKind.Error or TypeKind.Delegate)
            return;
        if (type is IArrayTypeSymbol array)
            CheckValue(array.ElementType, subject.OfItems, depth + 1);
        else if (type is INamedTypeSymbol { IsTupleType: true })
            _losses.Add($"{subject.Name} {subject.Verb} a tuple, which comes back from JsonSerializer empty; {UseLabCodec}.");
        else if (type is INamedTypeSymbol named && JsonTypes.IsFromBaseLibrary(named))
            CheckLibraryType(named, subject, depth);
        else if (type is INamedTypeSymbol collection && JsonTypes.Element(collection) is { } element)
            CheckValue(element, subject.OfItems, depth + 1);
        else if (type is INamedTypeSymbol custom)
            CheckCustomType(custom, depth);
    }

    // A type that is neither from the base library nor a collection is written member by member.
    private void CheckCustomType(INamedTypeSymbol type, int depth)
    {
        bool isNew = _seen.Add(type);
        if (!isNew)
            return;
        CheckDerivedTypes(type, depth);
        CheckMembers(type, depth);
    }

    private void CheckLibraryType(INamedTypeSymbol type, Subject subject, int depth)
    {
        if (_isDeserialized && type is { IsGenericType: true, Name: "Stack" or "ImmutableStack" or "IImmutableStack" })
            _losses.Add($"{subject.Name} {subject.Verb} a stack, which comes back from JsonSerializer in reverse order; use a List instead.");
        // A dictionary's keys become JSON property names, so they can't be tuples or records.
        bool hasCompositeKeys = type.Arity == 2 && JsonTypes.Element(type)?.Name == "KeyValuePair"
            && type.TypeArguments[0] is { IsTupleType: true } or { IsRecord: true };
        if (hasCompositeKeys)
            _losses.Add($"{subject.Name} has a tuple or a record as its key, which JsonSerializer can't write; {UseLabCodec}.");
        foreach (var argument in type.TypeArguments.Skip(hasCompositeKeys ? 1 : 0))
            CheckValue(argument, type.Name == "Nullable" ? subject : subject.OfItems, depth + 1);
    }

    // The serializer writes only the members of the declared type, unless that type lists its subtypes with [JsonDerivedType].
    // - If none are listed, the warning names one subtype from the type's own assembly as an example, preferably a concrete one.
    // - A listed subtype is written in full, but can be read back only if it has a discriminator.
    private void CheckDerivedTypes(INamedTypeSymbol type, int depth)
    {
        var listed = ListedDerivedTypes(type).ToList();
        string name = JsonTypes.Name(type);
        string fix = type is { IsRecord: true, IsAbstract: true } ? UseLabCodec : $"make {name} an abstract record, and {UseLabCodec}";
        if (listed.Count == 0 && _declared.DerivedFrom(type).OrderBy(derived => derived.IsAbstract).FirstOrDefault() is { } example)
            _losses.Add($"{example.Name} derives from {name}, but JsonSerializer keeps only the members of {name}; {fix}.");
        foreach (var (derived, hasDiscriminator) in listed)
        {
            if (derived is null || SymbolEqualityComparer.Default.Equals(derived, type))
                continue;
            if (_isDeserialized && !hasDiscriminator)
                _losses.Add($"JsonSerializer doesn't record that a value of type {name} is really a {derived.Name}, so it can't read it back; {fix}.");
            CheckMembers(derived, depth + 1);
        }
    }

    // Reads each attribute such as [JsonDerivedType(typeof(Put), "put")]. The optional second argument is the discriminator, which tells
    // the deserializer which subtype to create.
    private static IEnumerable<(INamedTypeSymbol? Type, bool HasDiscriminator)> ListedDerivedTypes(INamedTypeSymbol type) =>
        from attribute in type.GetAttributes()
        let arguments = attribute.ConstructorArguments
        where attribute.AttributeClass?.Name == "JsonDerivedTypeAttribute" && arguments.Length > 0
        select (arguments[0].Value as INamedTypeSymbol, arguments.Length > 1);

    private void CheckMembers(INamedTypeSymbol type, int depth)
    {
        // JsonMembers predicts what the serializer writes and reads back. It ignores omissions that are probably harmless, such as a
        // private cache.
        var members = new JsonMembers(type);
        _losses.AddRange(members.LeftOutFields().Select(DescribeLeftOut));
        foreach (var member in members.Written)
        {
            if (_isDeserialized && member is IPropertySymbol property && members.IsLostOnReading(property))
            {
                string fix = SuggestedFix.ForSetter(hasSetter: property.SetMethod is not null);
                _losses.Add($"{NameOf(member)} has no public setter, so JsonSerializer doesn't read it back; {fix}.");
            }

            var memberType = (member as IPropertySymbol)?.Type ?? ((IFieldSymbol)member).Type;
            CheckValue(memberType, new Subject(NameOf(member)), depth + 1);
        }
    }

    // The field may be the backing field of a non-public auto-property. Then SourceNameOf gives the property's name in place of
    // "<Name>k__BackingField", and DeclarationOf gives the property.
    private static string DescribeLeftOut(IFieldSymbol field)
    {
        string name = $"{JsonTypes.Name(field.ContainingType)}.{FieldView.SourceNameOf(field.Name)}";
        return JsonMembers.DeclarationOf(field) is IFieldSymbol { DeclaredAccessibility: Accessibility.Public }
            ? $"{name} is a field, but JsonSerializer keeps only properties; {SuggestedFix.ForField(field.IsReadOnly)}."
            : $"{name} is not public, so JsonSerializer leaves it out; make it a public property, or mark it [JsonInclude] or [JsonIgnore].";
    }

    private static string NameOf(ISymbol member) =>
        $"{(member.ContainingType.IsAnonymousType ? "The value" : JsonTypes.Name(member.ContainingType))}.{member.Name}";

    /// <summary>The member (or top-level value) that is being checked, as the first words of a message: "State.Log is" for the member
    /// itself, and "State.Log contains" for its elements.</summary>
    private readonly struct Subject(string name, string verb = "is")
    {
        public string Name => name;

        public string Verb => verb;

        public Subject OfItems => new(name, "contains");
    }
}
