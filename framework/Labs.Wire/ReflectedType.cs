using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using Labs.Framework;

namespace Labs.Wire;

/// <summary>Implements <see cref="TypeView"/> with reflection, so that the rules for serializable types can be applied at run
/// time.</summary>
/// <remarks>The same rules (<see cref="TypeCheck"/>) also run in a compiler analyzer, whose <c>SymbolType</c> implements the view with
/// Roslyn's symbols. The two implementations must agree, or the compiler's warnings won't match what is refused at run time.
/// <c>CodecAgreementTests</c> compares the two.</remarks>
internal sealed class ReflectedType(Type type) : TypeView
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    public override object Source => type;

    public override TypeCategory Category =>
        type.IsArray ? TypeCategory.Array
        : type.IsEnum ? TypeCategory.Enum
        : type.IsInterface ? TypeCategory.Interface
        : type.IsValueType ? TypeCategory.Struct
        : TypeCategory.Class;

    public override string Namespace => type.IsArray ? "" : type.Namespace ?? "";

    public override string MetadataName => type.Name;

    // The rules treat an array like a generic type, whose one argument is the element type.
    public override IReadOnlyList<TypeView> Arguments =>
        Array.ConvertAll(type.IsArray ? [type.GetElementType()!] : type.GetGenericArguments(), Of);

    // Valid only for an array.
    public override int Rank => type.GetArrayRank();

    // Reflection has no flag for records, so look for a method that the compiler generates. Only record classes get a clone method.
    public override bool IsRecord => type.IsValueType
        ? type.GetMethod("PrintMembers", Declared, [typeof(StringBuilder)]) is not null
        : type.GetMethod("<Clone>$", Declared) is not null;

    public override bool IsAbstract => type.IsAbstract;

    // Whether a record has a hand-written Equals(T) in place of the compiler's.
    public override bool HasOwnEquals => type.GetMethod(nameof(Equals), Declared | BindingFlags.ExactBinding, [type]) is { } equals
        && !equals.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false);

    public override TypeView? Outer => type.DeclaringType is { } outer ? Of(outer) : null;

    public override TypeView? Base => type.BaseType is { } parent ? Of(parent) : null;

    public override IEnumerable<TypeView> Interfaces => type.GetInterfaces().Select(Of);

    // Lists only direct subclasses, because the rules recurse. The format allows no subclasses from other assemblies.
    public override IEnumerable<TypeView> Derived => type.IsSealed
        ? []
        : LoadableTypesOf(type.Assembly).Where(other => other.BaseType is { } parent && Definition(parent) == Definition(type)).Select(Of);

    // Only public constructors may recreate a record.
    public override IEnumerable<ConstructorView> Constructors => type.GetConstructors()
        .Select(constructor => new ConstructorView(constructor, Array.ConvertAll(constructor.GetParameters(), ViewOfParameter)));

    // The order of the properties is their order in the encoded bytes. GetProperties guarantees no order, but metadata tokens follow the
    // order of declaration.
    public override IEnumerable<PropertyView> Properties =>
        type.GetProperties(Declared).Where(p => p.GetIndexParameters().Length == 0).OrderBy(p => p.MetadataToken).Select(ViewOfProperty);

    // Includes private and compiler-generated fields, from which the rules detect data that would not be sent.
    public override IEnumerable<FieldView> Fields => type.GetFields(Declared).Select(ViewOfField);

    public static TypeView Of(Type type) => new ReflectedType(type);

    /// <summary>Creates a check that throws a <see cref="MessageException"/> at the first problem.</summary>
    public static TypeCheck StrictCheck() => new((problem, _) => throw new MessageException(problem));

    /// <summary>Strips the type arguments, if any: <c>List&lt;int&gt;</c> becomes <c>List&lt;&gt;</c>.</summary>
    public static Type Definition(Type type) => type.IsGenericType ? type.GetGenericTypeDefinition() : type;

    public override bool HasSameDefinition(TypeView other) =>
        type.IsArray ? other.Category == TypeCategory.Array && other.Rank == Rank : Definition(type) == Definition((Type)other.Source);

    public override TypeView MakeGeneric(IReadOnlyList<TypeView> arguments) =>
        Of(type.MakeGenericType([.. arguments.Select(argument => (Type)argument.Source)]));

    // The "where" clause. Valid only for a type parameter.
    public override ConstraintView Constraints() => new(Array.ConvertAll(type.GetGenericParameterConstraints(), Of))
    {
        NeedsClass = type.GenericParameterAttributes.HasFlag(GenericParameterAttributes.ReferenceTypeConstraint),
        NeedsStruct = type.GenericParameterAttributes.HasFlag(GenericParameterAttributes.NotNullableValueTypeConstraint),
        NeedsConstructor = type.GenericParameterAttributes.HasFlag(GenericParameterAttributes.DefaultConstructorConstraint),
    };

    public override bool Equals(object? obj) => obj is ReflectedType other && type.Equals(other.Source);

    public override int GetHashCode() => type.GetHashCode();

    private static ParameterView ViewOfParameter(ParameterInfo parameter) =>
        new(parameter, parameter.Name!, Of(parameter.ParameterType), parameter.ParameterType.IsByRef);

    // An override was first declared in a base type, which GetBaseDefinition finds.
    private PropertyView ViewOfProperty(PropertyInfo property) =>
        new(
            property, property.Name, Of(property.PropertyType), declaringType: this,
            firstDeclaringType: Of(property.GetMethod?.GetBaseDefinition().DeclaringType ?? type))
        {
            HasPublicGetter = property.GetMethod?.IsPublic == true,
            HasPublicSetter = property.SetMethod?.IsPublic == true,
            HasSetter = property.SetMethod is not null,
        };

    // The rules only test whether the access is "public", and otherwise quote it in an error. So mixed levels can pass as "protected".
    private static FieldView ViewOfField(FieldInfo field) =>
        new(field, field.Name, field.IsPublic ? "public" : field.IsPrivate ? "private" : field.IsAssembly ? "internal" : "protected")
        {
            IsReadOnly = field.IsInitOnly,
        };

    private static IEnumerable<Type> LoadableTypesOf(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException problem)
        {
            return problem.Types.OfType<Type>();
        }
    }
}
