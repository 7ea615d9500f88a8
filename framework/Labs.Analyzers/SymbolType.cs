using Labs.Wire;
using Microsoft.CodeAnalysis;

namespace Labs.Analyzers;

/// <summary>Implements <see cref="TypeView"/> with Roslyn's symbols, so that the codec's rules for serializable types can be applied at
/// compile time.</summary>
/// <remarks>At run time, the codec applies the same rules through reflection (<c>ReflectedType</c>). The two views must agree, or the
/// compiler's warnings won't match what the codec refuses. So where Roslyn and reflection describe a type differently, this class imitates
/// reflection. <c>CodecAgreementTests</c> compares the verdicts.</remarks>
internal sealed class SymbolType(ITypeSymbol type, DeclaredTypes declared) : TypeView
{
    public override object Source => type;

    public override TypeCategory Category => type.TypeKind switch
    {
        TypeKind.Array => TypeCategory.Array,
        TypeKind.Enum => TypeCategory.Enum,
        TypeKind.Interface => TypeCategory.Interface,
        TypeKind.Struct => TypeCategory.Struct,
        _ => TypeCategory.Class,
    };

    public override string Namespace => type.ContainingNamespace is { IsGlobalNamespace: false } space ? space.ToDisplayString() : "";

    // Roslyn gives no metadata name to an anonymous type or an array. An anonymous type gets the prefix of its compiled name, and an array
    // gets its display text.
    public override string MetadataName =>
        type.IsAnonymousType ? "<>f__AnonymousType" : type.MetadataName is { Length: > 0 } name ? name : $"{type}";

    public override IReadOnlyList<TypeView> Arguments => [.. TypeArguments.Of(type).Select(View)];

    public override int Rank => ((IArrayTypeSymbol)type).Rank;

    // Roslyn's IsRecord misses a record struct from another assembly, and the private method by which reflection recognizes one
    // (PrintMembers) is hidden there. So also look for a compiler-generated == operator.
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
        select new PropertyView(property, property.Name, View(property.Type), this, View(FirstDeclaringType(property)))
        {
            HasPublicGetter = IsPublic(property.GetMethod),
            HasPublicSetter = IsPublic(property.SetMethod),
            HasSetter = property.SetMethod is not null,
        };

    // Reflection sees the backing fields of both properties and events. Roslyn lists only those of properties, so add a private field for
    // each event that has no hand-written accessors.
    public override IEnumerable<FieldView> Fields =>
        Members<IFieldSymbol>().Select(View).Concat(
            Members<IEventSymbol>().Where(member => member is { IsAbstract: false, AddMethod.IsImplicitlyDeclared: true })
                .Select(member => new FieldView(member, member.Name, "private")));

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

    public override bool HasSameDefinition(TypeView other) => Category == TypeCategory.Array
        ? other.Category == TypeCategory.Array && other.Rank == Rank
        : SymbolEqualityComparer.Default.Equals(type.OriginalDefinition, ((ISymbol)other.Source).OriginalDefinition);

    public override TypeView MakeGeneric(IReadOnlyList<TypeView> arguments) =>
        View(TypeArguments.Construct((INamedTypeSymbol)type, [.. arguments.Select(argument => (ITypeSymbol)argument.Source)]));

    // Roslyn distinguishes (int A, int B) from (int X, int Y), but the runtime doesn't. So types are also equal if their definitions and
    // their type arguments are.
    public override bool Equals(object? obj) => obj is SymbolType other
        && (SymbolEqualityComparer.Default.Equals(type, (ISymbol)other.Source)
            || (HasSameDefinition(other) && Arguments.SequenceEqual(other.Arguments)));

    public override int GetHashCode() => SymbolEqualityComparer.Default.GetHashCode(type);

    private static FieldView View(IFieldSymbol field)
    {
        // A backing field is presented as the property that the student wrote.
        var sourceMember = field.AssociatedSymbol ?? field;
        string access = field.DeclaredAccessibility switch
        {
            Accessibility.Public => "public",
            Accessibility.Private => "private",
            Accessibility.Internal => "internal",
            _ => "protected",
        };
        return new FieldView(sourceMember, sourceMember.Name, access) { IsReadOnly = field.IsReadOnly };
    }

    // Follows overrides up to the type that introduced the property. It stops at an override with a narrower (covariant) type, which the
    // runtime treats as a new property.
    private static ITypeSymbol FirstDeclaringType(IPropertySymbol property) =>
        property.OverriddenProperty is { } overridden && SymbolEqualityComparer.Default.Equals(overridden.Type, property.Type)
            ? FirstDeclaringType(overridden)
            : property.ContainingType;

    private static bool IsPublic(ISymbol? member) => member?.DeclaredAccessibility == Accessibility.Public;

    private static bool IsCompilerGenerated(AttributeData attribute) => attribute.AttributeClass?.Name == "CompilerGeneratedAttribute";

    private IEnumerable<T> Members<T>()
        where T : ISymbol => type.GetMembers().OfType<T>().Where(member => !member.IsStatic);

    private TypeView View(ITypeSymbol other) => new SymbolType(other, declared);
}
