using Labs.Wire;
using Microsoft.CodeAnalysis;

namespace Labs.Analyzers;

/// <summary>Describes a Roslyn type symbol as a <see cref="TypeView"/>, so that the compiler can warn of a type that can't be sent or
/// saved.</summary>
/// <remarks>
/// <para>The codec, the course's serializer for messages and saved state, refuses many types. Its rules are written once, against
/// <see cref="TypeView"/>. They get this class at compile time, and <c>ReflectedType</c>, which uses reflection, at run time.</para>
/// <para>The two views must agree, or the warnings won't match what the codec refuses. So where Roslyn and reflection describe a type
/// differently, this class imitates reflection. Run <c>CodecAgreementTests</c> after a change: it compares the verdicts.</para>
/// <para>The lists of members contain only the instance members that the type itself declares. The rules walk the base types.</para>
/// </remarks>
/// <param name="declared">Finds subtypes, which a Roslyn symbol doesn't know, by scanning the type's assembly.</param>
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

    // A name such as List`1. Roslyn has none for an anonymous type or an array. An anonymous type gets the prefix of its compiled name, by
    // which TypeView.IsAnonymous recognizes it. An array gets its display text.
    public override string MetadataName =>
        type.IsAnonymousType ? "<>f__AnonymousType" : type.MetadataName is { Length: > 0 } name ? name : $"{type}";

    // The type arguments of enclosing types come first, as in reflection. An array's only argument is its element type.
    public override IReadOnlyList<TypeView> Arguments => [.. TypeArguments.Of(type).Select(View)];

    // May be read only for an array.
    public override int Rank => ((IArrayTypeSymbol)type).Rank;

    // Roslyn's IsRecord misses a record struct from another assembly. ReflectedType recognizes one by its private method PrintMembers, but
    // Roslyn hides the private members of other assemblies. So also look for a compiler-generated == operator.
    public override bool IsRecord => type.IsRecord
        || (type.IsValueType && type.GetMembers("op_Equality").Any(member => member.GetAttributes().Any(IsCompilerGenerated)));

    public override bool IsAbstract => type.IsAbstract;

    // Whether a record R has a hand-written Equals(R). A generated Equals is implicitly declared if R is in the source, and has
    // [CompilerGenerated] if R comes from another assembly.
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
        Members<IFieldSymbol>().Select(ViewOfField).Concat(
            Members<IEventSymbol>().Where(member => member is { IsAbstract: false, AddMethod.IsImplicitlyDeclared: true })
                .Select(member => new FieldView(member, member.Name, access: "private")));

    // Describes a "where" clause. May be called only for a type parameter.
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

    // Whether the types differ at most in their Arguments, as List<int> and List<string> do, or int[] and string[].
    public override bool HasSameDefinition(TypeView other) => Category == TypeCategory.Array
        ? other.Category == TypeCategory.Array && other.Rank == Rank
        : SymbolEqualityComparer.Default.Equals(type.OriginalDefinition, ((ISymbol)other.Source).OriginalDefinition);

    // This type must be a generic definition, such as Ok<T>. The arguments are in the same order as in Arguments.
    public override TypeView MakeGeneric(IReadOnlyList<TypeView> arguments) =>
        View(TypeArguments.Construct((INamedTypeSymbol)type, [.. arguments.Select(argument => (ITypeSymbol)argument.Source)]));

    // Roslyn distinguishes (int A, int B) from (int X, int Y), but the runtime doesn't. So types are also equal if their definitions and
    // their type arguments are.
    public override bool Equals(object? obj) => obj is SymbolType other
        && (SymbolEqualityComparer.Default.Equals(type, (ISymbol)other.Source)
            || (HasSameDefinition(other) && Arguments.SequenceEqual(other.Arguments)));

    public override int GetHashCode() => SymbolEqualityComparer.Default.GetHashCode(type);

    private static FieldView ViewOfField(IFieldSymbol field)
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
