using System.Collections.Concurrent;

namespace Labs.Checking.Models;

/// <summary>The parts of a declared type that count when two of its values are compared.</summary>
/// <remarks>A type is classified in two ways: its <see cref="ContentKind"/> says how it is written, and its <see cref="SubclassRule"/> what
/// a value of a subclass counts as. Its members follow from these. Stored histories contain the resulting texts, so a change of a shape can
/// change their verdicts.</remarks>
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
        /// <summary>The value counts as one of the declared type, which is sealed or a collection of the library. For example, a subclass
        /// of <c>List&lt;int&gt;</c> is written as <c>[1, 2]</c>.</summary>
        DeclaredType,

        /// <summary>The value counts as one of the declared type, with that type's abstract properties. For example, any implementation
        /// of an interface <c>IPoint</c> with two numbers is written as <c>IPoint(1, 2)</c>.</summary>
        AbstractProperties,

        /// <summary>The subclass counts, with its name and fields. For example, a <c>Result</c> is written as <c>Found(1)</c> or
        /// <c>Missing()</c>.</summary>
        OwnCase,
    }

    public TypeFamily Family { get; }

    public Type Type { get; }

    public string Name => Family.Name;

    public ContentKind Kind { get; }

    /// <summary>The declared type of a collection's items; null for other types.</summary>
    public Type? Item { get; }

    /// <summary>The fields or properties that count, besides the items, in the order in which they are written.</summary>
    public List<ContentMember> Members { get; }

    /// <summary>Whether subclasses are different cases of the type. A type can be open without any known subclass, as <c>object</c>
    /// is.</summary>
    public bool IsOpen => _subclassRule == SubclassRule.OwnCase;

    public static ContentShape Of(Type type) =>
        Shapes.GetOrAdd(type, static type => new ContentShape(new TypeFamily(Nullable.GetUnderlyingType(type) ?? type)));

    /// <summary>Returns the shape with which a value of this declared type is written.</summary>
    /// <remarks>Only an open type gives way to the value's class. A student's subclass counts as the lab's class that it
    /// extends, if there is one.</remarks>
    public ContentShape CaseOf(object value)
    {
        if (!IsOpen || value.GetType() == Type) return this;
        var labClass = TypeFamily.ClassesOf(value.GetType()).Last(candidate => !TypeOrigin.IsSubmission(candidate.Assembly));
        bool isLabCase = labClass != typeof(object) && labClass.IsAssignableTo(Type);
        return Of(isLabCase ? labClass : value.GetType());
    }

    private static Type ItemTypeOf(TypeFamily family) =>
        family.FindSupertype(typeof(IEnumerable<>), typeof(Memory<>), typeof(ReadOnlyMemory<>))?.GenericTypeArguments[0] ?? typeof(object);

    private static SubclassRule SubclassRuleOf(TypeFamily family, ContentKind kind)
    {
        var type = family.Type;
        if (type.IsAbstract && (kind.IsCollection() || IsDescribedByProperties(family))) return SubclassRule.AbstractProperties;
        if (type.IsSealed || (kind.IsCollection() && TypeOrigin.IsLibrary(type))) return SubclassRule.DeclaredType;
        return SubclassRule.OwnCase;
    }

    // An abstract type with two or more known subclasses is a choice between them, even if they have properties in common.
    private static bool IsDescribedByProperties(TypeFamily family) =>
        family.Cases.Length < 2 && ContentMember.AbstractPropertiesOf(family).Any();

    private static List<ContentMember> MembersOf(TypeFamily family, ContentKind kind, SubclassRule rule)
    {
        var members = new List<ContentMember>();
        if (family.IsException) members.Add(ContentMember.MessageOfException);
        members.AddRange(ContentMember.FieldsOf(family, kind));
        if (rule == SubclassRule.AbstractProperties) members.AddRange(ContentMember.AbstractPropertiesOf(family));
        if (family.Type.IsVariableBoundArray) members.Add(ContentMember.LengthsOfArray);
        return members;
    }
}
