using System.Collections;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Threading.Channels;
using Labs.Framework;

namespace Labs.Simulation;

/// <summary>Says how <see cref="FieldReader"/> reads the values of one type when it records a student's fields for a failure
/// report.</summary>
/// <remarks>
/// <para>This classification decides what a student gets to see. A student's fields can point into the test suite or a reference solution,
/// whose fields and even class names must stay secret. So only <i>visible</i> types have their fields shown: tuples, the submission's
/// types, and those of the lab's <i>contract</i> (the interfaces and data types in its <c>*.Api</c> assembly). Known .NET collections have
/// their items shown.</para>
/// <para>No layout may require running the submission's code, because that could change the run.</para>
/// </remarks>
internal sealed record TypeLayout(LayoutKind Kind, string Name)
{
    // Types that are shown as the content of their first field, such as the underlying list or task. This relies on private details of
    // .NET.
    private static readonly Type[] Wrappers =
    [
        typeof(ImmutableArray<>), typeof(ReadOnlyCollection<>), typeof(ReadOnlyDictionary<,>), typeof(ReadOnlySet<>), typeof(Collection<>),
        typeof(TaskCompletionSource), typeof(TaskCompletionSource<>),
    ];

    /// <summary>The text shown for an object with fields: its type's name, prefixed by a visible base type or a student's interface if it
    /// has one, as in <c>Role.Leading</c>.</summary>
    /// <remarks>Reports recognize such a subtype by the dot.</remarks>
    public string Summary { get => field ?? Name; private init; }

    /// <summary>The fields to read, those of base classes first. For a wrapper, this is the one field that holds its content.</summary>
    public InstanceField[] Fields { get; private init; } = [];

    /// <summary>The collection that the type is or derives from; null if there is none.</summary>
    public KnownCollection? Collection { get; private init; }

    /// <summary>Whether the submission declares the type.</summary>
    public bool IsFromSubmission { get; private init; }

    /// <summary>Whether it is a class of the submission that implements an interface of a lab's contract.</summary>
    public bool ImplementsContract { get; private init; }

    /// <summary>Whether all fields are read-only and the type is no collection. The objects that the fields refer to may still
    /// change.</summary>
    public bool IsReadOnly { get; private init; }

    /// <summary>Classifies a type.</summary>
    /// <param name="own">The student's assemblies.</param>
    public static TypeLayout Of(Type type, IReadOnlyList<Assembly> own)
    {
        string name = NameOf(type);
        if (FieldText.IsScalar(type))
            return new(LayoutKind.Scalar, name);
        if (FieldText.IsBuffer(type))
            return new(LayoutKind.Buffer, name);
        if (KnownCollection.For(type) is { } collection)
            return new(LayoutKind.Composite, name) { Collection = collection };
        // Test for delegates and wrappers before visibility. The student's assembly can declare them too, and they would then be expanded
        // like ordinary classes.
        if (type.IsAssignableTo(typeof(Delegate)))
            return new(LayoutKind.Foreign, name);
        if (WrappedField(type) is { } wrapped)
            return new(LayoutKind.Wrapper, name) { Fields = [wrapped] };
        if (IsVisible(type, own))
            return OfVisibleType(type, own);
        return new(KindOfOpaqueType(type), name);
    }

    /// <summary>Whether a type is a class that the compiler has generated for lambdas and the variables that they capture.</summary>
    public static bool IsClosure(Type type) => type.Name.StartsWith("<>c", StringComparison.Ordinal);

    public static bool IsOfBaseLibrary(Type type) => type.Assembly.FullName!.StartsWith("System.", StringComparison.Ordinal);

    private static Type DefinitionOf(Type type) => type.IsGenericType ? type.GetGenericTypeDefinition() : type;

    private static bool IsTuple(Type type) =>
        IsOfBaseLibrary(type) && (type.IsAssignableTo(typeof(ITuple)) || DefinitionOf(type) == typeof(KeyValuePair<,>));

    // Whether a student may see the fields that a type declares.
    private static bool IsVisible(Type type, IReadOnlyList<Assembly> own) =>
        own.Contains(type.Assembly) || ValueText.IsOfContract(type) || IsTuple(type) || CollectionExpression.HoldsOneItem(type);

    private static string NameOf(Type type)
    {
        if (IsClosure(type) && type.DeclaringType is { } outer)
            return $"{NameOf(outer)} (captured)";
        return IsTuple(type) ? "tuple" : type.Name.Split('`')[0];
    }

    // Returns the field that is shown in place of a wrapper; null if the type is no wrapper.
    private static InstanceField? WrappedField(Type type)
    {
        // For "IReadOnlyList<int> list = [1, 2]", the compiler generates a class whose only field is an array or a list (HoldsList).
        if (Wrappers.Contains(DefinitionOf(type)) || CollectionExpression.HoldsList(type))
            return InstanceField.Of(type)[0];
        // A channel's reader and writer are shown as the channel itself, which .NET keeps in their private field "_parent".
        if (type.Assembly == typeof(Channel).Assembly)
            return Array.Find(InstanceField.Of(type), field => field.Name == "_parent");
        return null;
    }

    private static TypeLayout OfVisibleType(Type type, IReadOnlyList<Assembly> own)
    {
        // For a collection expression with a single item, the compiler's class holds that item directly.
        if (CollectionExpression.HoldsOneItem(type))
            return new(LayoutKind.SingleItem, "list") { Fields = InstanceField.Of(type) };

        List<InstanceField> fields = [];
        var ancestor = type;
        while (IsVisible(ancestor, own))
        {
            fields.InsertRange(0, InstanceField.Of(ancestor));
            ancestor = ancestor.BaseType!;
        }

        // "ancestor" is now the first base type whose fields are hidden. If it is a collection or wraps one, its items are still shown. A
        // KeyedCollection keeps its items in its own base class, Collection<T>.
        if (DefinitionOf(ancestor) == typeof(KeyedCollection<,>))
            ancestor = ancestor.BaseType!;
        if (WrappedField(ancestor) is { } wrapped)
            fields.Add(wrapped);
        var collection = KnownCollection.For(ancestor);
        bool isOwn = own.Contains(type.Assembly);
        return new(LayoutKind.Composite, NameOf(type))
        {
            Summary = FamilyOf(type, own) is { } family ? $"{NameOf(family)}.{NameOf(type)}" : NameOf(type),
            Fields = [.. fields],
            Collection = collection,
            IsFromSubmission = isOwn,
            ImplementsContract = isOwn && type.IsClass && type.GetInterfaces().Any(ValueText.IsOfContract),
            IsReadOnly = collection is null && fields.TrueForAll(field => field.IsReadOnly),
        };
    }

    // Finds the type of which this one is a variant, such as Role for Leading: the outermost visible base class, or else the alphabetically
    // first of the student's own interfaces. Returns null if there is neither.
    private static Type? FamilyOf(Type type, IReadOnlyList<Assembly> own)
    {
        Type? family = null;
        for (var ancestor = type.BaseType!; IsVisible(ancestor, own); ancestor = ancestor.BaseType!)
            family = ancestor;
        return family ?? type.GetInterfaces().Where(known => own.Contains(known.Assembly)).MinBy(NameOf, StringComparer.Ordinal);
    }

    // An opaque type is a type whose fields are not shown.
    private static LayoutKind KindOfOpaqueType(Type type)
    {
        // Peer (a handle for remote calls to another node) and AsyncLock are the framework's types for students.
        if (type == typeof(Peer) || type == typeof(StringBuilder))
            return LayoutKind.Summarized;
        if (type == typeof(AsyncLock))
            return LayoutKind.Wait;
        // Any other type from outside .NET may belong to the suite or a reference solution, so even its name stays secret.
        if (!IsOfBaseLibrary(type))
            return LayoutKind.Foreign;
        bool isCancellation = type.IsAssignableTo(typeof(CancellationTokenSource)) || type == typeof(CancellationToken);
        if (type.IsAssignableTo(typeof(Task)) || isCancellation || type.Assembly == typeof(Channel).Assembly)
            return LayoutKind.Wait;
        // A .NET type that may hold some of the student's data is shown as "left out" (Unreadable). Other types are not state at all.
        bool holdsValues = type.IsValueType || type.IsGenericType || type.IsAssignableTo(typeof(IEnumerable));
        return holdsValues || type.IsAssignableTo(typeof(Exception)) ? LayoutKind.Unreadable : LayoutKind.Foreign;
    }
}

/// <summary>The ways in which a value is read.</summary>
internal enum LayoutKind
{
    /// <summary>An immutable simple value, such as a number, a string, a time or an enum.</summary>
    Scalar,

    /// <summary>A byte array, or a memory of bytes.</summary>
    Buffer,

    /// <summary>An object with fields, a collection, or both.</summary>
    Composite,

    /// <summary>An object that is shown as the content of one of its fields, such as a read-only view of a list.</summary>
    Wrapper,

    /// <summary>The class that the compiler generates for a collection expression such as <c>[x]</c>. Its only field is the item.</summary>
    SingleItem,

    /// <summary>Something that code waits for: a task, a channel, a lock, or a cancellation token or its source.</summary>
    Wait,

    /// <summary>An object that is shown as one text: a peer by its address, or a string builder by its content.</summary>
    Summarized,

    /// <summary>A value that may be state but is left out: a lazy query, which would run the submission's code, or an unsupported .NET
    /// type.</summary>
    Unreadable,

    /// <summary>An object that is not the student's state, such as a delegate, a timer, or an object of the suite.</summary>
    Foreign,
}
