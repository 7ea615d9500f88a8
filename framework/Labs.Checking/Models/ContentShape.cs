using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.Loader;

namespace Labs.Checking.Models;

/// <summary>The parts of a declared type that count when two of its values are compared.</summary>
/// <remarks>A type is classified in two ways: its <see cref="ContentKind"/> says how it is written, and its <see cref="SubclassRule"/> what
/// a value of a subclass counts as. Its members follow from these. Stored histories contain the resulting texts, so a change of a shape can
/// change their verdicts.</remarks>
internal sealed class ContentShape
{
    /// <summary>The name of each load context that holds a submission.</summary>
    public const string SubmissionContext = "subject";

    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly Type[] SetTypes =
        [typeof(ISet<>), typeof(IReadOnlySet<>), typeof(IImmutableSet<>), typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>)];

    private static readonly Type[] SortedTypes =
    [
        typeof(SortedSet<>), typeof(SortedList<,>), typeof(SortedDictionary<,>), typeof(ImmutableSortedSet<>),
        typeof(ImmutableSortedDictionary<,>),
    ];

    private static readonly ConcurrentDictionary<Type, ContentShape> Shapes = new();

    // The type itself, its base classes and its interfaces.
    private readonly Type[] _supertypes;
    private readonly SubclassRule _subclassRule;

    private ContentShape(Type type)
    {
        Type = type;
        Name = type.Name.Split('`')[0];
        _supertypes = [.. ClassesOf(type), .. type.GetInterfaces().OrderBy(candidate => candidate.ToString(), StringComparer.Ordinal)];
        // Each of these uses the ones above it.
        Kind = FindKind();
        Item = FindItemType();
        _subclassRule = FindSubclassRule();
        Members = [.. FindMembers()];
    }

    public Type Type { get; }

    public string Name { get; }

    public ContentKind Kind { get; }

    /// <summary>Whether the type is an exception. Its class, its message and the lab's own fields count, but no stack trace.</summary>
    public bool IsException => Type.IsAssignableTo(typeof(Exception));

    /// <summary>The declared type of a collection's items; null for other types.</summary>
    public Type? Item { get; }

    /// <summary>The fields or properties that count, besides the items.</summary>
    public List<ContentMember> Members { get; }

    /// <summary>Whether subclasses are different cases of the type, such as <c>Found</c> and <c>Missing</c>. A type can be open without
    /// any known <see cref="Cases"/>, as <c>object</c> is.</summary>
    public bool IsOpen => _subclassRule == SubclassRule.OwnCase;

    /// <summary>The concrete subclasses in the type's own assembly; for a public type, only the public ones. The base library's types
    /// have none.</summary>
    public Type[] Cases => field ??= Type.IsSealed || IsLibrary(Type) ? [] : Array.FindAll(Type.Assembly.GetTypes(), IsCase);

    private bool IsCollection => Item is not null;

    public static ContentShape Of(Type type) => Shapes.GetOrAdd(type, static type => new(Nullable.GetUnderlyingType(type) ?? type));

    /// <summary>Whether a type belongs to the base library.</summary>
    public static bool IsLibrary(Type type) => type.IsArray || type.Namespace?.Split('.')[0] == nameof(System);

    public static bool IsSubmission(Assembly assembly) => AssemblyLoadContext.GetLoadContext(assembly)?.Name == SubmissionContext;

    /// <summary>Returns the shape with which a value of this declared type is written.</summary>
    /// <remarks>Only an open type gives way to the value's class. A student's subclass counts as the lab's class that it
    /// extends, if there is one.</remarks>
    public ContentShape CaseOf(object value)
    {
        if (!IsOpen || value.GetType() == Type) return this;
        var labClass = ClassesOf(value.GetType()).Last(candidate => !IsSubmission(candidate.Assembly));
        return Of(labClass == typeof(object) || !labClass.IsAssignableTo(Type) ? value.GetType() : labClass);
    }

    // Lists the base classes, beginning with the topmost, and then the type itself.
    private static IEnumerable<Type> ClassesOf(Type? type) => type is null ? [] : ClassesOf(type.BaseType).Append(type);

    private static Type DefinitionOf(Type type) => type.IsGenericType ? type.GetGenericTypeDefinition() : type;

    private static int[] LengthsOf(Array array) => [.. Enumerable.Range(0, array.Rank).Select(array.GetLength)];

    // Ignores type arguments: typeof(ISet<>) finds ISet<int>.
    private Type? FindSupertype(params Type[] definitions) =>
        Array.Find(_supertypes, candidate => definitions.Contains(DefinitionOf(candidate)));

    private bool IsCase(Type other) => !other.IsAbstract && (other.IsVisible || !Type.IsVisible)
        && ClassesOf(other.BaseType).Concat(other.GetInterfaces()).Select(DefinitionOf).Contains(DefinitionOf(Type));

    // The first rule that fits decides. For example, a string is also a list, and a SortedSet also a set.
    private ContentKind FindKind()
    {
        if (Type.IsArray) return ContentKind.List;
        if (FindSupertype(typeof(string), typeof(bool), typeof(Enum)) is not null) return ContentKind.Simple;
        if (IsLibrary(Type) && FindSupertype(typeof(IFormattable)) is not null) return ContentKind.Simple;
        if (IsLibrary(Type) && Name is nameof(ValueTuple) or nameof(Tuple)) return ContentKind.Tuple;
        if (FindSupertype(typeof(KeyValuePair<,>)) is not null) return ContentKind.Pair;
        if (FindSupertype(typeof(Memory<>), typeof(ReadOnlyMemory<>)) is not null) return ContentKind.Memory;
        if (FindSupertype(SortedTypes) is not null) return ContentKind.Sorted;
        if (FindSupertype(SetTypes) is not null && FindSupertype(typeof(OrderedDictionary<,>)) is null) return ContentKind.Set;
        return FindSupertype(typeof(IEnumerable)) is null ? ContentKind.Record : ContentKind.List;
    }

    private Type? FindItemType()
    {
        if (Kind is not (ContentKind.List or ContentKind.Set or ContentKind.Sorted or ContentKind.Memory)) return null;
        return FindSupertype(typeof(IEnumerable<>), typeof(Memory<>), typeof(ReadOnlyMemory<>))?.GenericTypeArguments[0] ?? typeof(object);
    }

    private SubclassRule FindSubclassRule()
    {
        // An abstract collection, such as IReadOnlyList<T>, is described by its items and abstract properties. Any other abstract type is
        // described by such properties only if it has some, and isn't a choice between two or more known subclasses.
        if (Type.IsAbstract && (IsCollection || (Cases.Length < 2 && AbstractProperties().Any()))) return SubclassRule.AbstractProperties;
        return Type.IsSealed || (IsCollection && IsLibrary(Type)) ? SubclassRule.DeclaredType : SubclassRule.OwnCase;
    }

    // The members are written in this order.
    private IEnumerable<ContentMember> FindMembers()
    {
        if (IsException) yield return new(typeof(string), error => ((Exception)error).Message);
        foreach (var field in Fields()) yield return new(field.FieldType, field.GetValue);
        if (_subclassRule == SubclassRule.AbstractProperties)
        {
            foreach (var property in AbstractProperties()) yield return ContentMember.Of(property);
        }

        if (Type.IsVariableBoundArray) yield return new(typeof(int[]), array => LengthsOf((Array)array));
    }

    // Of the library's properties, only the key of a group counts. Others, such as Count, add nothing to the items.
    private IEnumerable<PropertyInfo> AbstractProperties() => _supertypes
        .Where(candidate => candidate.IsInterface == Type.IsInterface)
        .Where(candidate => !IsLibrary(candidate) || DefinitionOf(candidate) == typeof(IGrouping<,>))
        .SelectMany(candidate => candidate.GetProperties(Declared).OrderBy(property => property.MetadataToken))
        .Where(property => property.GetMethod is { IsAbstract: true } && property.GetIndexParameters().Length == 0);

    private FieldInfo[] Fields()
    {
        if (Kind == ContentKind.Simple) return [];

        // The library's fields of a collection or an exception are its machinery, such as a capacity or a stack trace.
        bool skipsLibraryFields = IsCollection || IsException;
        var owners = ClassesOf(Type).Where(owner => !(skipsLibraryFields && IsLibrary(owner)));
        FieldInfo[] fields = [.. owners.SelectMany(owner => owner.GetFields(Declared).OrderBy(field => field.MetadataToken))];
        return fields is [var only] && HoldsOnlyItems(only) ? [] : fields;
    }

    // Whether a collection with this single field only wraps another one, like a class Bag : IEnumerable<int> around a List<int>.
    // If the class that declares the field extends a collection, that base class holds the items, and the field is further content.
    // For a type that isn't an IEnumerable<T>, FindSupertype returns null, to which nothing is assignable.
    private bool HoldsOnlyItems(FieldInfo field) => field.FieldType.IsAssignableTo(FindSupertype(typeof(IEnumerable<>)))
        && !field.DeclaringType!.BaseType!.IsAssignableTo(typeof(IEnumerable));

    private enum SubclassRule
    {
        /// <summary>The value counts as one of the declared type, which is sealed or a collection of the library.</summary>
        DeclaredType,

        /// <summary>The value counts as one of the declared type, with that type's abstract properties. Anybody may implement the type, as
        /// with a list's interface.</summary>
        AbstractProperties,

        /// <summary>The subclass counts, with its own name and fields; see <see cref="CaseOf"/>.</summary>
        OwnCase,
    }
}

/// <summary>The ways in which content is written.</summary>
internal enum ContentKind
{
    /// <summary>A string, number, enum or the like: <c>"a"</c>, <c>1.5</c>, <c>true</c>.</summary>
    Simple,

    /// <summary>Any other class or struct: <c>Point(1, 2)</c>.</summary>
    Record,

    /// <summary>A tuple: <c>(1, 2)</c>.</summary>
    Tuple,

    /// <summary>An entry of a dictionary: <c>"a": 1</c>.</summary>
    Pair,

    /// <summary>A <c>Memory</c> or <c>ReadOnlyMemory</c>, which is written as a list.</summary>
    Memory,

    /// <summary>A collection whose order counts: <c>[2, 1]</c>.</summary>
    List,

    /// <summary>A set or dictionary, whose order doesn't count: <c>{1, 2}</c>.</summary>
    Set,

    /// <summary>A sorted collection, which is written as a set if its keys are simple and ascending, and otherwise as a list.</summary>
    Sorted,
}

/// <summary>A part of a value, with its declared type.</summary>
internal sealed record ContentMember(Type Type, Func<object, object?> Read)
{
    public static ContentMember Of(PropertyInfo property) =>
        new(property.PropertyType, owner => property.GetValue(owner, BindingFlags.DoNotWrapExceptions, null, null, null));
}
