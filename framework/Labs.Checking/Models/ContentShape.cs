using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.Loader;

namespace Labs.Checking.Models;

/// <summary>The parts of a declared type that count when two of its values are compared.</summary>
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

    private readonly Type[] _supertypes;

    private ContentShape(Type type)
    {
        Type = type;
        Name = type.Name.Split('`')[0];
        _supertypes = [.. ClassesOf(type), .. type.GetInterfaces().OrderBy(one => one.ToString(), StringComparer.Ordinal)];
        Kind = FindKind();
        if (Kind is ContentKind.List or ContentKind.Set or ContentKind.Sorted or ContentKind.Memory)
            Item = Find(typeof(IEnumerable<>), typeof(Memory<>), typeof(ReadOnlyMemory<>))?.GenericTypeArguments[0] ?? typeof(object);
        bool isView = IsView();
        IsOpen = !type.IsSealed && !isView && !(Item is not null && IsLibrary(type));
        Members = [.. Fields().Select(one => new ContentMember(one.FieldType, one.GetValue))];
        if (IsException) Members.Insert(0, new(typeof(string), error => ((Exception)error).Message));
        if (isView) Members.AddRange(AbstractProperties().Select(ContentMember.Of));
        if (type.IsVariableBoundArray) Members.Add(new(typeof(int[]), array => LengthsOf((Array)array)));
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

    /// <summary>Whether the lab's subclasses are different cases of the type, such as <c>Found</c> and <c>Missing</c>.</summary>
    public bool IsOpen { get; }

    /// <summary>The subclasses that are declared together with the type.</summary>
    public Type[] Cases => field ??= Type.IsSealed || IsLibrary(Type) ? [] : Array.FindAll(Type.Assembly.GetTypes(), IsCase);

    public static ContentShape Of(Type type) => Shapes.GetOrAdd(type, static type => new(Nullable.GetUnderlyingType(type) ?? type));

    /// <summary>Whether a type belongs to the base library.</summary>
    public static bool IsLibrary(Type type) => type.IsArray || type.Namespace?.Split('.')[0] == nameof(System);

    public static bool IsSubmission(Assembly assembly) => AssemblyLoadContext.GetLoadContext(assembly)?.Name == SubmissionContext;

    /// <summary>Returns the shape of one of the type's values. A student's subclass counts as the lab's class that it extends.</summary>
    public ContentShape CaseOf(object value)
    {
        if (!IsOpen || value.GetType() == Type) return this;
        var known = ClassesOf(value.GetType()).Last(one => !IsSubmission(one.Assembly));
        return Of(known == typeof(object) || !known.IsAssignableTo(Type) ? value.GetType() : known);
    }

    private static IEnumerable<Type> ClassesOf(Type? type) => type is null ? [] : ClassesOf(type.BaseType).Append(type);

    private static Type DefinitionOf(Type type) => type.IsGenericType ? type.GetGenericTypeDefinition() : type;

    private static int[] LengthsOf(Array array) => [.. Enumerable.Range(0, array.Rank).Select(array.GetLength)];

    private Type? Find(params Type[] definitions) => Array.Find(_supertypes, one => definitions.Contains(DefinitionOf(one)));

    private bool IsCase(Type other) => !other.IsAbstract && (other.IsVisible || !Type.IsVisible)
        && ClassesOf(other.BaseType).Concat(other.GetInterfaces()).Select(DefinitionOf).Contains(DefinitionOf(Type));

    private ContentKind FindKind()
    {
        if (Type.IsArray) return ContentKind.List;
        if (Find(typeof(string), typeof(bool), typeof(Enum)) is not null) return ContentKind.Simple;
        if (IsLibrary(Type) && Find(typeof(IFormattable)) is not null) return ContentKind.Simple;
        if (IsLibrary(Type) && Name is nameof(ValueTuple) or nameof(Tuple)) return ContentKind.Tuple;
        if (Find(typeof(KeyValuePair<,>)) is not null) return ContentKind.Pair;
        if (Find(typeof(Memory<>), typeof(ReadOnlyMemory<>)) is not null) return ContentKind.Memory;
        if (Find(SortedTypes) is not null) return ContentKind.Sorted;
        if (Find(SetTypes) is not null && Find(typeof(OrderedDictionary<,>)) is null) return ContentKind.Set;
        return Find(typeof(IEnumerable)) is null ? ContentKind.Record : ContentKind.List;
    }

    // Anybody may implement such a type, so only its items and properties count.
    private bool IsView() => Type.IsAbstract && (Item is not null || (Cases.Length < 2 && AbstractProperties().Any()));

    private IEnumerable<PropertyInfo> AbstractProperties() => _supertypes
        .Where(one => one.IsInterface == Type.IsInterface && (!IsLibrary(one) || DefinitionOf(one) == typeof(IGrouping<,>)))
        .SelectMany(one => one.GetProperties(Declared).OrderBy(property => property.MetadataToken))
        .Where(property => property.GetMethod is { IsAbstract: true } && property.GetIndexParameters().Length == 0);

    private FieldInfo[] Fields()
    {
        if (Kind == ContentKind.Simple) return [];
        var owners = ClassesOf(Type).Where(one => (Item is null && !IsException) || !IsLibrary(one));
        FieldInfo[] fields = [.. owners.SelectMany(one => one.GetFields(Declared).OrderBy(field => field.MetadataToken))];
        // If a collection only wraps another one, its field has nothing but its items.
        bool isWrapper = fields is [var only] && only.FieldType.IsAssignableTo(Find(typeof(IEnumerable<>)))
            && !only.DeclaringType!.BaseType!.IsAssignableTo(typeof(IEnumerable));
        return isWrapper ? [] : fields;
    }
}

/// <summary>The ways in which content is written.</summary>
internal enum ContentKind
{
    Simple,
    Record,
    Tuple,
    Pair,
    Memory,
    List,
    Set,
    Sorted,
}

/// <summary>A part of a value, with its declared type.</summary>
internal sealed record ContentMember(Type Type, Func<object, object?> Read)
{
    public static ContentMember Of(PropertyInfo property) =>
        new(property.PropertyType, owner => property.GetValue(owner, BindingFlags.DoNotWrapExceptions, null, null, null));
}
