using System.Collections.Concurrent;

namespace Labs.Checking.Models;

/// <summary>Describes which parts of a declared type count when the checker compares two of its values by content.</summary>
/// <remarks>
/// <para>The checker compares a model's states and results by texts such as <c>Point(1, 2)</c>, which <see cref="ContentText"/> writes from
/// the shapes of their types. Going by the declared type keeps a student's choice of implementation out of the comparison: an array equals
/// a list if both are declared as <c>IReadOnlyList&lt;int&gt;</c>.</para>
/// <para>Two decisions determine a shape's <see cref="Members"/>. <see cref="ContentKind"/> gives the notation, such as list, set or
/// record. <see cref="SubclassRule"/> says how to treat a value whose run-time type differs from the declared one. History files store the
/// texts, so changing a shape can change their verdicts.</para>
/// </remarks>
internal sealed class ContentShape
{
    private static readonly ConcurrentDictionary<Type, ContentShape> Shapes = new();

    private readonly SubclassRule _subclassRule;

    private ContentShape(TypeFamily family)
    {
        Family = family;
        Type = family.Type;
        Kind = ContentKinds.Of(family);
        Item = Kind.IsCollection() ? ItemTypeOf(family) : null;
        _subclassRule = SubclassRuleOf(family, Kind);
        Members = MembersOf(family, Kind, _subclassRule);
    }

    private enum SubclassRule
    {
        /// <summary>The run-time type is ignored, because the declared type is sealed or a collection of .NET. For example, a subclass of
        /// <c>List&lt;int&gt;</c> is written as <c>[1, 2]</c>.</summary>
        DeclaredType,

        /// <summary>The run-time type is ignored, and the declared type's abstract properties are compared. For example, any implementation
        /// of an interface <c>IPoint</c> with two numbers is written as <c>IPoint(1, 2)</c>.</summary>
        AbstractProperties,

        /// <summary>The subclass is written with its own name and fields, like a case of a discriminated union. For example, a
        /// <c>Result</c> is written as <c>Found(1)</c> or <c>Missing()</c>.</summary>
        OwnCase,
    }

    /// <summary>The type with its supertypes and its <c>Cases</c>, which are the concrete subclasses in the type's own assembly.</summary>
    public TypeFamily Family { get; }

    public Type Type { get; }

    public string Name => Family.Name;

    public ContentKind Kind { get; }

    /// <summary>The declared type of a collection's items; null for other types.</summary>
    public Type? Item { get; }

    /// <summary>The fields or properties to compare, besides a collection's items, in the order in which they are written.</summary>
    public List<ContentMember> Members { get; }

    /// <summary>Whether a value is written as its subclass, so that values of different subclasses are unequal.</summary>
    /// <remarks>A type can be open without any known subclass, as <c>object</c> is.</remarks>
    public bool IsOpen => _subclassRule == SubclassRule.OwnCase;

    /// <summary>Returns the cached shape of a type. A nullable value type has the shape of its underlying type.</summary>
    public static ContentShape Of(Type type) =>
        Shapes.GetOrAdd(type, static type => new ContentShape(new TypeFamily(Nullable.GetUnderlyingType(type) ?? type)));

    /// <summary>Returns the shape with which to write a value of this declared type: this shape or, for an open type, a
    /// subclass's.</summary>
    /// <remarks>A student may subclass one of the lab's classes, and the added name and fields must not make a right result look wrong. So
    /// a student's <c>MyFound : Found</c> is written as the lab's <c>Found</c>. But if the nearest base class from outside the submission
    /// is <c>object</c>, or is not of the declared type, the student's own class is used.</remarks>
    public ContentShape CaseOf(object value)
    {
        if (!IsOpen || value.GetType() == Type) return this;
        // ClassesOf runs from object down to the given class, so this is the most derived class from outside the submission.
        var labClass = TypeFamily.ClassesOf(value.GetType()).Last(candidate => !TypeOrigin.IsSubmission(candidate.Assembly));
        bool isLabCase = labClass != typeof(object) && labClass.IsAssignableTo(Type);
        return Of(isLabCase ? labClass : value.GetType());
    }

    private static Type ItemTypeOf(TypeFamily family) =>
        family.FindSupertype(typeof(IEnumerable<>), typeof(Memory<>), typeof(ReadOnlyMemory<>))?.GenericTypeArguments[0] ?? typeof(object);

    private static SubclassRule SubclassRuleOf(TypeFamily family, ContentKind kind)
    {
        var type = family.Type;
        // Type.IsAbstract is also true for interfaces.
        if (type.IsAbstract && (kind.IsCollection() || IsDescribedByProperties(family))) return SubclassRule.AbstractProperties;
        if (type.IsSealed || (kind.IsCollection() && TypeOrigin.IsLibrary(type))) return SubclassRule.DeclaredType;
        return SubclassRule.OwnCase;
    }

    // An abstract type with two or more known subclasses is a union of them, so the subclass matters even if they share properties.
    private static bool IsDescribedByProperties(TypeFamily family) =>
        family.Cases.Length < 2 && ContentMember.AbstractPropertiesOf(family).Any();

    private static List<ContentMember> MembersOf(TypeFamily family, ContentKind kind, SubclassRule rule)
    {
        var members = new List<ContentMember>();
        if (family.IsException) members.Add(ContentMember.MessageOfException);
        // FieldsOf includes private and inherited fields. For a collection or an exception, it omits those that .NET's own classes declare.
        members.AddRange(ContentMember.FieldsOf(family, kind));
        if (rule == SubclassRule.AbstractProperties) members.AddRange(ContentMember.AbstractPropertiesOf(family));
        // The items of a multidimensional array don't tell 2 by 3 from 3 by 2.
        if (family.Type.IsVariableBoundArray) members.Add(ContentMember.LengthsOfArray);
        return members;
    }
}
