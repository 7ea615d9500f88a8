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

    private JsonLosses(bool isRead, DeclaredTypes declared) => (_isDeserialized, _declared) = (isRead, declared);

    /// <summary>Returns a message for each loss.</summary>
    /// <param name="type">The type that is serialized or deserialized.</param>
    /// <param name="isRead">Whether it is deserialized. Some data are written, and lost only then.</param>
    /// <param name="declared">The types of the assemblies.</param>
    public static IEnumerable<string> Of(ITypeSymbol type, bool isRead, DeclaredTypes declared)
    {
        var search = new JsonLosses(isRead, declared);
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

    private void CheckMembers(INamedTypeSymbol type, int depth)
    {
        var members = JsonTypes.WithBaseTypes(type).Concat(type.TypeKind == TypeKind.Interface ? type.AllInterfaces : [])
            .SelectMany(level => level.GetMembers())
            .Where(member => !member.IsStatic && member is IFieldSymbol or IPropertySymbol { IsIndexer: false })
            .ToList();
        var written = members.Where(IsWritten).ToList();
        foreach (var field in members.OfType<IFieldSymbol>())
            CheckField(field, isNothingWritten: written.Count == 0);
        foreach (var member in written)
        {
            if (_isDeserialized && member is IPropertySymbol property && IsLostOnReading(property, type, members))
            {
                string fix = SuggestedFix.ForSetter(property.SetMethod is not null);
                _losses.Add($"{NameOf(member)} has no public setter, so JsonSerializer doesn't read it back; {fix}.");
            }

            CheckValue((member as IPropertySymbol)?.Type ?? ((IFieldSymbol)member).Type, new Holder(NameOf(member)), depth + 1);
        }
    }

    // JSON has only the members of the declared type, unless that type lists those that derive from it.
    private void CheckDerivedTypes(INamedTypeSymbol type, int depth)
    {
        // The arguments of each [JsonDerivedType]: the derived type, and perhaps the name by which JSON tells it from the others.
        var listed = type.GetAttributes().Where(one => one.AttributeClass?.Name == "JsonDerivedTypeAttribute")
            .Select(one => one.ConstructorArguments).Where(arguments => arguments.Length > 0).ToList();
        string name = JsonTypes.Name(type);
        string fix = type is { IsRecord: true, IsAbstract: true } ? UseLabCodec : $"make {name} an abstract record, and {UseLabCodec}";
        if (listed.Count == 0 && _declared.DerivedFrom(type).OrderBy(kind => kind.IsAbstract).FirstOrDefault() is { } derived)
            _losses.Add($"{derived.Name} derives from {name}, but JsonSerializer keeps only the members of {name}; {fix}.");
        foreach (var arguments in listed)
        {
            if (arguments[0].Value is not INamedTypeSymbol kind || SymbolEqualityComparer.Default.Equals(kind, type))
                continue;
            if (_isDeserialized && arguments.Length == 1)
                _losses.Add($"JsonSerializer doesn't write which {name} is a {kind.Name}; {fix}.");
            CheckMembers(kind, depth + 1);
        }
    }

    // A private field beside public properties usually holds the value of one, or something computed from them.
    private void CheckField(IFieldSymbol field, bool isNothingWritten)
    {
        // A struct of another assembly shows the fields of its properties, but not to which one each belongs.
        string sourceName = FieldView.SourceNameOf(field.Name);
        var sourceMember = field.AssociatedSymbol ?? field.ContainingType.GetMembers(sourceName).FirstOrDefault() ?? field;
        bool isPublicOrInternal = sourceMember.DeclaredAccessibility is Accessibility.Public or Accessibility.Internal;
        if (IsWritten(sourceMember) || JsonTypes.IsIgnored(sourceMember) || !(isPublicOrInternal || isNothingWritten))
            return;
        string name = $"{JsonTypes.Name(field.ContainingType)}.{sourceName}";
        _losses.Add(sourceMember is IFieldSymbol { DeclaredAccessibility: Accessibility.Public }
            ? $"{name} is a field, but JsonSerializer keeps only properties; {SuggestedFix.ForField(field.IsReadOnly)}."
            : $"{name} is not public, so JsonSerializer leaves it out; make it a public property, or mark it [JsonInclude] or [JsonIgnore].");
    }

    private static bool IsWritten(ISymbol member) => !JsonTypes.IsIgnored(member)
        && (Has(member, "JsonIncludeAttribute") || member is IPropertySymbol { GetMethod.DeclaredAccessibility: Accessibility.Public });

    private static bool IsLostOnReading(IPropertySymbol property, INamedTypeSymbol type, List<ISymbol> members) =>
        !type.IsAbstract && !IsReadBack(property, type) && CanVary(property, type, members);

    private static bool IsReadBack(IPropertySymbol property, INamedTypeSymbol type)
    {
        bool hasUsableSetter = property.SetMethod is { } setter
            && (setter.DeclaredAccessibility == Accessibility.Public || Has(property, "JsonIncludeAttribute"));
        return hasUsableSetter || (ConstructorForJson(type) is { } constructor && Takes(constructor, property));
    }

    // A property that is computed, or always the same, has no value to lose. Without a setter, a stored one can vary if it is a collection,
    // or if a constructor takes it.
    private static bool CanVary(IPropertySymbol property, INamedTypeSymbol type, List<ISymbol> members)
    {
        if (property.SetMethod is not null)
            return true;
        bool isStored =
            members.OfType<IFieldSymbol>().Any(field => SymbolEqualityComparer.Default.Equals(field.AssociatedSymbol, property));
        bool isCollection = property.Type is IArrayTypeSymbol || property.Type.AllInterfaces.Any(one => one.Name == "ICollection");
        return isStored && (isCollection || type.InstanceConstructors.Any(constructor => Takes(constructor, property)));
    }

    private static IMethodSymbol? ConstructorForJson(INamedTypeSymbol type)
    {
        var visible = type.InstanceConstructors.Where(one => one.DeclaredAccessibility == Accessibility.Public).ToList();
        return type.InstanceConstructors.FirstOrDefault(one => Has(one, "JsonConstructorAttribute"))
            ?? visible.Find(one => one.Parameters.Length == 0)
            ?? visible.FirstOrDefault();
    }

    private static bool Takes(IMethodSymbol constructor, IPropertySymbol property) =>
        constructor.Parameters.Any(parameter => string.Equals(parameter.Name, property.Name, StringComparison.OrdinalIgnoreCase));

    private static bool Has(ISymbol member, string attribute) => member.GetAttributes().Any(one => one.AttributeClass?.Name == attribute);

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
