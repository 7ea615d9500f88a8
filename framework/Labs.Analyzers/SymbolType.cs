using Labs.Wire;
using Microsoft.CodeAnalysis;

namespace Labs.Analyzers;

/// <summary>Describes a type of a compilation for the codec's rules, as reflection will describe it at run time.</summary>
internal sealed class SymbolType(ITypeSymbol type, DeclaredTypes declared) : TypeView
{
    public override object Source => type;

    public override TypeSort Sort => type.TypeKind switch
    {
        TypeKind.Array => TypeSort.Array,
        TypeKind.Enum => TypeSort.Enum,
        TypeKind.Interface => TypeSort.Interface,
        TypeKind.Struct => TypeSort.Struct,
        _ => TypeSort.Class,
    };

    public override string Namespace => type.ContainingNamespace is { IsGlobalNamespace: false } space ? space.ToDisplayString() : "";

    public override string MetadataName =>
        type.IsAnonymousType ? "<>f__AnonymousType" : type.MetadataName is { Length: > 0 } name ? name : $"{type}";

    public override IReadOnlyList<TypeView> Arguments => [.. TypeArguments.Of(type).Select(View)];

    public override int Rank => ((IArrayTypeSymbol)type).Rank;

    // Another assembly hides the private method by which reflection knows a record struct.
    public override bool IsRecord => type.IsRecord
        || (type.IsValueType && type.GetMembers("op_Equality").Any(member => member.GetAttributes().Any(IsCompilerGenerated)));

    public override bool IsAbstract => type.IsAbstract;

    public override bool HasOwnEquals => Members<IMethodSymbol>().Any(method =>
        method is { Name: nameof(Equals), Parameters.Length: 1, IsImplicitlyDeclared: false }
        && Equals(View(method.Parameters[0].Type))
        && !method.GetAttributes().Any(IsCompilerGenerated));

    public override TypeView? Outer => type.ContainingType is { } outer ? View(outer) : null;

    public override TypeView? Base => type.BaseType is { } parent ? View(parent) : null;

    public override IEnumerable<TypeView> Interfaces => type.AllInterfaces.Select(View);

    public override IEnumerable<TypeView> Derived => declared.DerivedFrom(type).Select(View);

    public override IEnumerable<ConstructorView> Constructors =>
        from constructor in Members<IMethodSymbol>()
        where constructor.MethodKind == MethodKind.Constructor && IsPublic(constructor)
        select new ConstructorView(
            constructor, [.. constructor.Parameters.Select(p => new ParameterView(p, p.Name, View(p.Type), p.RefKind != RefKind.None))]);

    public override IEnumerable<PropertyView> Properties =>
        from property in Members<IPropertySymbol>()
        where !property.IsIndexer
        select new PropertyView(property, property.Name, View(property.Type), this, View(Origin(property)))
        {
            IsReadable = IsPublic(property.GetMethod),
            IsWritable = IsPublic(property.SetMethod),
            HasSetter = property.SetMethod is not null,
        };

    // The compiler lists the field of a property, but not that of an event.
    public override IEnumerable<FieldView> Fields =>
        Members<IFieldSymbol>().Select(View).Concat(
            Members<IEventSymbol>().Where(one => one is { IsAbstract: false, AddMethod.IsImplicitlyDeclared: true })
                .Select(one => new FieldView(one, one.Name, "private")));

    public override ConstraintView Constraints()
    {
        var parameter = (ITypeParameterSymbol)type;
        return new ConstraintView([.. parameter.ConstraintTypes.Select(View)])
        {
            NeedsClass = parameter.HasReferenceTypeConstraint,
            NeedsStruct = parameter.HasValueTypeConstraint,
            NeedsConstructor = parameter.HasConstructorConstraint,
        };
    }

    public override bool HasSameDefinition(TypeView other) => Sort == TypeSort.Array
        ? other.Sort == TypeSort.Array && other.Rank == Rank
        : SymbolEqualityComparer.Default.Equals(type.OriginalDefinition, ((ISymbol)other.Source).OriginalDefinition);

    public override TypeView With(IReadOnlyList<TypeView> arguments) =>
        View(TypeArguments.Construct((INamedTypeSymbol)type, [.. arguments.Select(argument => (ITypeSymbol)argument.Source)]));

    // To the runtime, tuples with different names are the same type.
    public override bool Equals(object? obj) => obj is SymbolType other
        && (SymbolEqualityComparer.Default.Equals(type, (ISymbol)other.Source)
            || (HasSameDefinition(other) && Arguments.SequenceEqual(other.Arguments)));

    public override int GetHashCode() => SymbolEqualityComparer.Default.GetHashCode(type);

    private static FieldView View(IFieldSymbol field)
    {
        var shown = field.AssociatedSymbol ?? field;
        string access = field.DeclaredAccessibility switch
        {
            Accessibility.Public => "public",
            Accessibility.Private => "private",
            Accessibility.Internal => "internal",
            _ => "protected",
        };
        return new FieldView(shown, shown.Name, access) { IsReadOnly = field.IsReadOnly };
    }

    // To the runtime, an override with a narrower type is a new property.
    private static ITypeSymbol Origin(IPropertySymbol property) =>
        property.OverriddenProperty is { } first && SymbolEqualityComparer.Default.Equals(first.Type, property.Type)
            ? Origin(first)
            : property.ContainingType;

    private static bool IsPublic(ISymbol? member) => member?.DeclaredAccessibility == Accessibility.Public;

    private static bool IsCompilerGenerated(AttributeData attribute) => attribute.AttributeClass?.Name == "CompilerGeneratedAttribute";

    private IEnumerable<T> Members<T>()
        where T : ISymbol => type.GetMembers().OfType<T>().Where(member => !member.IsStatic);

    private TypeView View(ITypeSymbol other) => new SymbolType(other, declared);
}
