using Labs.Wire;
using Microsoft.CodeAnalysis;

namespace Labs.Analyzers;

/// <summary>Finds the data of a type that System.Text.Json leaves out, or doesn't read back.</summary>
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
    private readonly bool _isRead;

    private JsonLosses(bool isRead, DeclaredTypes declared) => (_isRead, _declared) = (isRead, declared);

    /// <summary>Returns a message for each loss.</summary>
    /// <param name="type">The type that is serialized or deserialized.</param>
    /// <param name="isRead">Whether it is deserialized. Some data are written, and lost only then.</param>
    /// <param name="declared">The types of the assemblies.</param>
    public static IEnumerable<string> Of(ITypeSymbol type, bool isRead, DeclaredTypes declared)
    {
        var search = new JsonLosses(isRead, declared);
        search.Value(type, "The value", "is", 0);
        return search._losses;
    }

    private void Value(ITypeSymbol type, string member, string verb, int depth)
    {
        if (depth > DepthMax || _seen.Count > TypesMax || type.TypeKind is TypeKind.Enum or TypeKind.Error or TypeKind.Delegate)
            return;
        if (type is IArrayTypeSymbol array)
            Value(array.ElementType, member, "contains", depth + 1);
        else if (type is INamedTypeSymbol { IsTupleType: true })
            _losses.Add($"{member} {verb} a tuple, which comes back from JsonSerializer empty; {UseLabCodec}.");
        else if (type is INamedTypeSymbol named && JsonTypes.IsFromBaseLibrary(named))
            LibraryType(named, member, verb, depth);
        else if (type is INamedTypeSymbol collection && JsonTypes.Element(collection) is { } element)
            Value(element, member, "contains", depth + 1);
        else if (type is INamedTypeSymbol own && _seen.Add(own))
            OwnType(own, isDeclared: true, depth);
    }

    private void LibraryType(INamedTypeSymbol type, string member, string verb, int depth)
    {
        if (_isRead && type is { IsGenericType: true, Name: "Stack" or "ImmutableStack" or "IImmutableStack" })
            _losses.Add($"{member} {verb} a stack, which comes back from JsonSerializer in reverse order; use a List instead.");
        bool hasCompositeKeys = type.Arity == 2 && JsonTypes.Element(type)?.Name == "KeyValuePair"
            && type.TypeArguments[0] is { IsTupleType: true } or { IsRecord: true };
        if (hasCompositeKeys)
            _losses.Add($"{member} has a tuple or a record as its key, which JsonSerializer can't write; {UseLabCodec}.");
        foreach (var argument in type.TypeArguments.Skip(hasCompositeKeys ? 1 : 0))
            Value(argument, member, type.Name == "Nullable" ? verb : "contains", depth + 1);
    }

    private void OwnType(INamedTypeSymbol type, bool isDeclared, int depth)
    {
        if (isDeclared)
            Kinds(type, depth);
        var members = JsonTypes.WithBaseTypes(type).Concat(type.TypeKind == TypeKind.Interface ? type.AllInterfaces : [])
            .SelectMany(level => level.GetMembers())
            .Where(member => !member.IsStatic && member is IFieldSymbol or IPropertySymbol { IsIndexer: false })
            .ToList();
        var written = members.Where(IsWritten).ToList();
        foreach (var field in members.OfType<IFieldSymbol>())
            Field(field, isOnlyData: written.Count == 0);
        foreach (var member in written)
        {
            if (_isRead && member is IPropertySymbol property && !IsSet(property, type, members))
            {
                string fix = SuggestedFix.ForSetter(property.SetMethod is not null);
                _losses.Add($"{NameOf(member)} has no public setter, so JsonSerializer doesn't read it back; {fix}.");
            }

            Value((member as IPropertySymbol)?.Type ?? ((IFieldSymbol)member).Type, NameOf(member), "is", depth + 1);
        }
    }

    // JSON has only the members of the declared type, unless that type lists those that derive from it.
    private void Kinds(INamedTypeSymbol type, int depth)
    {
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
            if (_isRead && arguments.Length == 1)
                _losses.Add($"JsonSerializer doesn't write which {name} is a {kind.Name}; {fix}.");
            OwnType(kind, isDeclared: false, depth + 1);
        }
    }

    // A private field beside public properties usually holds the value of one, or something computed from them.
    private void Field(IFieldSymbol field, bool isOnlyData)
    {
        // A struct of another assembly shows the fields of its properties, but not to which one each belongs.
        string own = FieldView.SourceNameOf(field.Name);
        var shown = field.AssociatedSymbol ?? field.ContainingType.GetMembers(own).FirstOrDefault() ?? field;
        bool isShared = shown.DeclaredAccessibility is Accessibility.Public or Accessibility.Internal;
        if (IsWritten(shown) || JsonTypes.IsIgnored(shown) || !(isShared || isOnlyData))
            return;
        string name = $"{JsonTypes.Name(field.ContainingType)}.{own}";
        _losses.Add(shown is IFieldSymbol { DeclaredAccessibility: Accessibility.Public }
            ? $"{name} is a field, but JsonSerializer keeps only properties; {SuggestedFix.ForField(field.IsReadOnly)}."
            : $"{name} is not public, so JsonSerializer leaves it out; make it a public property, or mark it [JsonInclude] or [JsonIgnore].");
    }

    private static bool IsWritten(ISymbol member) => !JsonTypes.IsIgnored(member)
        && (Has(member, "JsonIncludeAttribute") || member is IPropertySymbol { GetMethod.DeclaredAccessibility: Accessibility.Public });

    // Whether a property gets its value back, or has none to lose: it is computed, or always the same.
    private static bool IsSet(IPropertySymbol property, INamedTypeSymbol type, List<ISymbol> members)
    {
        if (property.SetMethod is { } setter
            && (setter.DeclaredAccessibility == Accessibility.Public || Has(property, "JsonIncludeAttribute")))
            return true;
        if (type.IsAbstract || (Constructor(type) is { } constructor && Takes(constructor, property)))
            return true;
        bool isStored =
            members.OfType<IFieldSymbol>().Any(field => SymbolEqualityComparer.Default.Equals(field.AssociatedSymbol, property));
        bool isCollection = property.Type is IArrayTypeSymbol || property.Type.AllInterfaces.Any(one => one.Name == "ICollection");
        return property.SetMethod is null && !(isStored && (isCollection || type.InstanceConstructors.Any(one => Takes(one, property))));
    }

    private static IMethodSymbol? Constructor(INamedTypeSymbol type)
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
}
