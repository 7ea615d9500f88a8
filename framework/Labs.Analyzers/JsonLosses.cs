using Labs.Wire;
using Microsoft.CodeAnalysis;

namespace Labs.Analyzers;

/// <summary>Finds the data of a type that System.Text.Json leaves out, or doesn't read back.</summary>
/// <remarks>It walks the type and all its parts. For example, a property <c>List&lt;(int, int)&gt; Log</c> of a class <c>State</c> gives
/// a message that begins with "State.Log contains a tuple".</remarks>
internal sealed class JsonLosses
{
    // A generic type can contain itself with ever longer type arguments.
    private const int DepthMax = 12;
    private const int TypesMax = 256;

    // LabCodec also refuses fields, stacks and the like, so these losses have their own advice.
    private const string UseLabCodec = "use LabCodec.Encode and LabCodec.Decode instead";

    private readonly HashSet<ITypeSymbol> _seen = new(SymbolEqualityComparer.Default);
    private readonly List<string> _losses = [];
    private readonly DeclaredTypes _declared;
    private readonly bool _isDeserialized;

    private JsonLosses(bool isDeserialized, DeclaredTypes declared) => (_isDeserialized, _declared) = (isDeserialized, declared);

    /// <summary>Returns a message for each loss.</summary>
    /// <param name="isDeserialized">Whether the type is read. Some data is written correctly, and lost only when it is read.</param>
    public static IEnumerable<string> Of(ITypeSymbol type, bool isDeserialized, DeclaredTypes declared)
    {
        var search = new JsonLosses(isDeserialized, declared);
        search.CheckValue(type, new Holder("The value"), depth: 0);
        return search._losses;
    }

    private void CheckValue(ITypeSymbol type, Holder holder, int depth)
    {
        if (depth > DepthMax || _seen.Count > TypesMax || type.TypeKind is TypeKind.Enum or TypeKind.Error or TypeKind.Delegate)
            return;
        if (type is IArrayTypeSymbol array)
            CheckValue(array.ElementType, holder.OfItems, depth + 1);
        else if (type is INamedTypeSymbol { IsTupleType: true })
            _losses.Add($"{holder.Name} {holder.Verb} a tuple, which comes back from JsonSerializer empty; {UseLabCodec}.");
        else if (type is INamedTypeSymbol named && JsonTypes.IsFromBaseLibrary(named))
            CheckLibraryType(named, holder, depth);
        else if (type is INamedTypeSymbol collection && JsonTypes.Element(collection) is { } element)
            CheckValue(element, holder.OfItems, depth + 1);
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

    private void CheckLibraryType(INamedTypeSymbol type, Holder holder, int depth)
    {
        if (_isDeserialized && type is { IsGenericType: true, Name: "Stack" or "ImmutableStack" or "IImmutableStack" })
            _losses.Add($"{holder.Name} {holder.Verb} a stack, which comes back from JsonSerializer in reverse order; use a List instead.");
        bool hasCompositeKeys = type.Arity == 2 && JsonTypes.Element(type)?.Name == "KeyValuePair"
            && type.TypeArguments[0] is { IsTupleType: true } or { IsRecord: true };
        if (hasCompositeKeys)
            _losses.Add($"{holder.Name} has a tuple or a record as its key, which JsonSerializer can't write; {UseLabCodec}.");
        foreach (var argument in type.TypeArguments.Skip(hasCompositeKeys ? 1 : 0))
            CheckValue(argument, type.Name == "Nullable" ? holder : holder.OfItems, depth + 1);
    }

    // JSON has only the members of the declared type, unless that type lists those that derive from it.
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

    // Reads each attribute such as [JsonDerivedType(typeof(Put), "put")]. By the optional discriminator, a reader tells the types apart.
    private static IEnumerable<(INamedTypeSymbol? Type, bool HasDiscriminator)> ListedDerivedTypes(INamedTypeSymbol type) =>
        from attribute in type.GetAttributes()
        let arguments = attribute.ConstructorArguments
        where attribute.AttributeClass?.Name == "JsonDerivedTypeAttribute" && arguments.Length > 0
        select (arguments[0].Value as INamedTypeSymbol, arguments.Length > 1);

    private void CheckMembers(INamedTypeSymbol type, int depth)
    {
        var members = new JsonMembers(type);
        _losses.AddRange(members.LeftOutFields().Select(DescribeLeftOut));
        foreach (var member in members.Written)
        {
            if (_isDeserialized && member is IPropertySymbol property && members.IsLostOnReading(property))
            {
                string fix = SuggestedFix.ForSetter(property.SetMethod is not null);
                _losses.Add($"{NameOf(member)} has no public setter, so JsonSerializer doesn't read it back; {fix}.");
            }

            var memberType = (member as IPropertySymbol)?.Type ?? ((IFieldSymbol)member).Type;
            CheckValue(memberType, new Holder(NameOf(member)), depth + 1);
        }
    }

    private static string DescribeLeftOut(IFieldSymbol field)
    {
        string name = $"{JsonTypes.Name(field.ContainingType)}.{FieldView.SourceNameOf(field.Name)}";
        return JsonMembers.DeclarationOf(field) is IFieldSymbol { DeclaredAccessibility: Accessibility.Public }
            ? $"{name} is a field, but JsonSerializer keeps only properties; {SuggestedFix.ForField(field.IsReadOnly)}."
            : $"{name} is not public, so JsonSerializer leaves it out; make it a public property, or mark it [JsonInclude] or [JsonIgnore].";
    }

    private static string NameOf(ISymbol member) =>
        $"{(member.ContainingType.IsAnonymousType ? "The value" : JsonTypes.Name(member.ContainingType))}.{member.Name}";

    /// <summary>What holds the value that is being checked. It gives a message its first words, such as "State.Log contains".</summary>
    private readonly struct Holder(string name, string verb = "is")
    {
        public string Name => name;

        public string Verb => verb;

        public Holder OfItems => new(name, "contains");
    }
}
