using Labs.Wire;
using Microsoft.CodeAnalysis;

namespace Labs.Analyzers;

/// <summary>Says which fields and properties of a type System.Text.Json writes, and which it reads back, with its default
/// options.</summary>
internal sealed class JsonMembers
{
    private readonly INamedTypeSymbol _type;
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

    /// <summary>The properties with a public getter, and the members with <c>[JsonInclude]</c>, unless they are ignored.</summary>
    public List<ISymbol> Written { get; }

    /// <summary>Lists the fields whose data is left out, although the student probably wants it to be written.</summary>
    public IEnumerable<IFieldSymbol> LeftOutFields() => _fields.Where(field => IsLeftOut(DeclarationOf(field)));

    /// <summary>Returns the member that the source declares for a field: the auto-property that it backs, or else the field.</summary>
    /// <remarks>A struct of another assembly doesn't say to which property a field belongs, so the property is found by its name.</remarks>
    public static ISymbol DeclarationOf(IFieldSymbol field) =>
        field.AssociatedSymbol ?? field.ContainingType.GetMembers(FieldView.SourceNameOf(field.Name)).FirstOrDefault() ?? field;

    /// <summary>Whether a written property loses its value when it is read, as <c>public int Term { get; private set; }</c> does.</summary>
    public bool IsLostOnReading(IPropertySymbol property) => !_type.IsAbstract && !IsReadBack(property) && CanVary(property);

    private static bool IsWritten(ISymbol member) => !JsonTypes.IsIgnored(member)
        && (Has(member, "JsonIncludeAttribute") || member is IPropertySymbol { GetMethod.DeclaredAccessibility: Accessibility.Public });

    private bool IsLeftOut(ISymbol member)
    {
        if (IsWritten(member) || JsonTypes.IsIgnored(member))
            return false;

        // A private field beside public properties usually holds the value of one, or something computed from them.
        return member.DeclaredAccessibility is Accessibility.Public or Accessibility.Internal || Written.Count == 0;
    }

    private bool IsReadBack(IPropertySymbol property)
    {
        bool hasUsableSetter = property.SetMethod is { } setter
            && (setter.DeclaredAccessibility == Accessibility.Public || Has(property, "JsonIncludeAttribute"));
        return hasUsableSetter || (ConstructorForJson() is { } constructor && Takes(constructor, property));
    }

    // A property that is computed, or always the same, has no value to lose. Without a setter, a stored one can vary if it is a collection,
    // or if a constructor takes it.
    private bool CanVary(IPropertySymbol property)
    {
        if (property.SetMethod is not null)
            return true;
        bool isStored = _fields.Exists(field => SymbolEqualityComparer.Default.Equals(field.AssociatedSymbol, property));
        bool isCollection = property.Type is IArrayTypeSymbol || property.Type.AllInterfaces.Any(type => type.Name == "ICollection");
        return isStored && (isCollection || _type.InstanceConstructors.Any(constructor => Takes(constructor, property)));
    }

    private IMethodSymbol? ConstructorForJson()
    {
        var visible = _type.InstanceConstructors.Where(constructor => constructor.DeclaredAccessibility == Accessibility.Public).ToList();
        return _type.InstanceConstructors.FirstOrDefault(constructor => Has(constructor, "JsonConstructorAttribute"))
            ?? visible.Find(constructor => constructor.Parameters.Length == 0)
            ?? visible.FirstOrDefault();
    }

    private static bool Takes(IMethodSymbol constructor, IPropertySymbol property) =>
        constructor.Parameters.Any(parameter => string.Equals(parameter.Name, property.Name, StringComparison.OrdinalIgnoreCase));

    private static bool Has(ISymbol member, string name) => member.GetAttributes().Any(attribute => attribute.AttributeClass?.Name == name);
}
