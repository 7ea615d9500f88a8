using Labs.Wire;
using Microsoft.CodeAnalysis;

namespace Labs.Analyzers;

/// <summary>Predicts which fields and properties of one type System.Text.Json writes, and which it reads back, so that
/// <see cref="JsonLosses"/> can warn a student of lost data.</summary>
/// <remarks>It models the serializer's default options: public properties are written, and each is read back through a public setter or a
/// constructor parameter of the same name. Not every omission is a mistake, as with a computed property or a private cache. So heuristics
/// pick the members that the student probably wants to keep.</remarks>
internal sealed class JsonMembers
{
    private readonly INamedTypeSymbol _type;

    // Includes the backing fields of auto-properties.
    private readonly List<IFieldSymbol> _fields;

    public JsonMembers(INamedTypeSymbol type)
    {
        var members = JsonTypes.MembersOf(type)
            .Where(member => !member.IsStatic && member is IFieldSymbol or IPropertySymbol { IsIndexer: false })
            .ToList();
        _type = type;
        _fields = [.. members.OfType<IFieldSymbol>()];
        Written = members.FindAll(IsWritten);
    }

    /// <summary>The members that are serialized: properties with a public getter, and members with <c>[JsonInclude]</c>, unless they have a
    /// plain <c>[JsonIgnore]</c>.</summary>
    public List<ISymbol> Written { get; }

    /// <summary>Lists the fields whose data is left out, although the student probably wants it to be written.</summary>
    public IEnumerable<IFieldSymbol> LeftOutFields() => _fields.Where(field => IsLeftOut(DeclarationOf(field)));

    /// <summary>Returns the auto-property that a field backs, or else the field itself.</summary>
    /// <remarks>In a struct from another assembly, Roslyn doesn't link a backing field to its property. The property is then found by
    /// name: <c>SourceNameOf</c> turns <c>&lt;Term&gt;k__BackingField</c> into <c>Term</c>.</remarks>
    public static ISymbol DeclarationOf(IFieldSymbol field) =>
        field.AssociatedSymbol ?? field.ContainingType.GetMembers(FieldView.SourceNameOf(field.Name)).FirstOrDefault() ?? field;

    /// <summary>Whether a property is written but not read back, as with <c>public int Term { get; private set; }</c>.</summary>
    /// <remarks>It is false in an abstract type, because the serializer creates a subtype, whose constructor may take the value.</remarks>
    public bool IsLostOnReading(IPropertySymbol property) => !_type.IsAbstract && !IsReadBack(property) && CanVary(property);

    private static bool IsWritten(ISymbol member) => !JsonTypes.IsIgnored(member)
        && (Has(member, "JsonIncludeAttribute") || member is IPropertySymbol { GetMethod.DeclaredAccessibility: Accessibility.Public });

    private bool IsLeftOut(ISymbol member)
    {
        if (IsWritten(member) || JsonTypes.IsIgnored(member))
            return false;

        // A public or internal member is probably data to keep. A private or protected one usually backs a public property, or is a cache,
        // so it counts as lost only if the type has no written member at all.
        return member.DeclaredAccessibility is Accessibility.Public or Accessibility.Internal || Written.Count == 0;
    }

    private bool IsReadBack(IPropertySymbol property)
    {
        bool hasUsableSetter = property.SetMethod is { } setter
            && (setter.DeclaredAccessibility == Accessibility.Public || Has(property, "JsonIncludeAttribute"));
        return hasUsableSetter || (ConstructorForJson() is { } constructor && HasParameterFor(constructor, property));
    }

    // Whether a property stores a value that can differ between instances, unlike a computed or constant property. That is so for:
    // - a property with a setter, even a private one;
    // - a get-only auto-property, if it is a collection that can be filled in place, or if any constructor takes its value.
    private bool CanVary(IPropertySymbol property)
    {
        if (property.SetMethod is not null)
            return true;
        bool isAutoProperty = _fields.Exists(field => SymbolEqualityComparer.Default.Equals(field.AssociatedSymbol, property));
        bool isCollection = property.Type is IArrayTypeSymbol || property.Type.AllInterfaces.Any(type => type.Name == "ICollection");
        return isAutoProperty && (isCollection || _type.InstanceConstructors.Any(constructor => HasParameterFor(constructor, property)));
    }

    // Approximates the serializer's choice of a constructor; null if it has none to call.
    private IMethodSymbol? ConstructorForJson()
    {
        var publicConstructors = _type.InstanceConstructors
            .Where(constructor => constructor.DeclaredAccessibility == Accessibility.Public).ToList();
        return _type.InstanceConstructors.FirstOrDefault(constructor => Has(constructor, "JsonConstructorAttribute"))
            ?? publicConstructors.Find(constructor => constructor.Parameters.Length == 0)
            ?? publicConstructors.FirstOrDefault();
    }

    private static bool HasParameterFor(IMethodSymbol constructor, IPropertySymbol property) =>
        constructor.Parameters.Any(parameter => string.Equals(parameter.Name, property.Name, StringComparison.OrdinalIgnoreCase));

    private static bool Has(ISymbol member, string name) => member.GetAttributes().Any(attribute => attribute.AttributeClass?.Name == name);
}
