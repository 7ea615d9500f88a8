using System.Collections;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Threading.Channels;
using Labs.Framework;

namespace Labs.Simulation;

/// <summary>The way in which the values of one type are read. This class decides what a student may see.</summary>
internal sealed record TypeLayout(LayoutKind Kind, string Name)
{
    private static readonly Type[] Wrappers =
    [
        typeof(ImmutableArray<>), typeof(ReadOnlyCollection<>), typeof(ReadOnlyDictionary<,>), typeof(ReadOnlySet<>), typeof(Collection<>),
        typeof(TaskCompletionSource), typeof(TaskCompletionSource<>),
    ];

    /// <summary>The text of a value with parts. If it may be one of several kinds, that names both, as in <c>Role.Leading</c>.</summary>
    public string Summary { get => field ?? Name; private init; }

    /// <summary>The fields to read, those of base classes first. A wrapper has one.</summary>
    public InstanceField[] Fields { get; private init; } = [];

    /// <summary>The collection that the type is or derives from; null if there is none.</summary>
    public KnownCollection? Collection { get; private init; }

    /// <summary>Whether the submission declares the type.</summary>
    public bool IsOwn { get; private init; }

    /// <summary>Whether it is a class of the submission that implements an interface of a lab's contract.</summary>
    public bool ImplementsContract { get; private init; }

    /// <summary>Whether no field or item of such an object is ever replaced.</summary>
    public bool IsReadOnly { get; private init; }

    public static TypeLayout Of(Type type, IReadOnlyList<Assembly> own)
    {
        string name = NameOf(type);
        if (FieldText.IsScalar(type))
            return new(LayoutKind.Scalar, name);
        if (FieldText.IsBuffer(type))
            return new(LayoutKind.Buffer, name);
        if (KnownCollection.For(type) is { } collection)
            return new(LayoutKind.Composite, name) { Collection = collection };
        if (type.IsAssignableTo(typeof(Delegate)))
            return new(LayoutKind.Foreign, name);
        if (WrappedField(type) is { } wrapped)
            return new(LayoutKind.Wrapper, name) { Fields = [wrapped] };
        if (IsOpen(type, own))
            return OfOpenType(type, own);
        return new(KindOfClosedType(type), name);
    }

    /// <summary>Whether the compiler has made a class for the variables that a lambda captures.</summary>
    public static bool IsClosure(Type type) => type.Name.StartsWith("<>c", StringComparison.Ordinal);

    public static bool IsOfBaseLibrary(Type type) => type.Assembly.FullName!.StartsWith("System.", StringComparison.Ordinal);

    private static Type DefinitionOf(Type type) => type.IsGenericType ? type.GetGenericTypeDefinition() : type;

    private static bool IsTuple(Type type) =>
        IsOfBaseLibrary(type) && (type.IsAssignableTo(typeof(ITuple)) || DefinitionOf(type) == typeof(KeyValuePair<,>));

    // Whether a student may see the fields that a type declares.
    private static bool IsOpen(Type type, IReadOnlyList<Assembly> own) =>
        own.Contains(type.Assembly) || ValueText.IsOfContract(type) || IsTuple(type) || CollectionExpression.HoldsOneItem(type);

    private static string NameOf(Type type)
    {
        if (IsClosure(type) && type.DeclaringType is { } outer)
            return $"{NameOf(outer)} (captured)";
        return IsTuple(type) ? "tuple" : type.Name.Split('`')[0];
    }

    private static InstanceField? WrappedField(Type type)
    {
        if (Wrappers.Contains(DefinitionOf(type)) || CollectionExpression.HoldsList(type))
            return InstanceField.Of(type)[0];
        // The two ends of a channel are shown like the channel.
        if (type.Assembly == typeof(Channel).Assembly)
            return Array.Find(InstanceField.Of(type), field => field.Name == "_parent");
        return null;
    }

    private static TypeLayout OfOpenType(Type type, IReadOnlyList<Assembly> own)
    {
        if (CollectionExpression.HoldsOneItem(type))
            return new(LayoutKind.SingleItem, "list") { Fields = InstanceField.Of(type) };

        List<InstanceField> fields = [];
        var ancestor = type;
        while (IsOpen(ancestor, own))
        {
            fields.InsertRange(0, InstanceField.Of(ancestor));
            ancestor = ancestor.BaseType!;
        }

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
            IsOwn = isOwn,
            ImplementsContract = isOwn && type.IsClass && type.GetInterfaces().Any(ValueText.IsOfContract),
            IsReadOnly = collection is null && fields.TrueForAll(field => field.IsReadOnly),
        };
    }

    // Returns the outermost base type that a student may see, or else one of the student's own interfaces.
    private static Type? FamilyOf(Type type, IReadOnlyList<Assembly> own)
    {
        Type? family = null;
        for (var ancestor = type.BaseType!; IsOpen(ancestor, own); ancestor = ancestor.BaseType!)
            family = ancestor;
        return family ?? type.GetInterfaces().Where(known => own.Contains(known.Assembly)).MinBy(NameOf, StringComparer.Ordinal);
    }

    private static LayoutKind KindOfClosedType(Type type)
    {
        if (type == typeof(Peer) || type == typeof(StringBuilder))
            return LayoutKind.Summarized;
        if (type == typeof(AsyncLock))
            return LayoutKind.Wait;
        // Even the name of a class of the suite, a model or a reference solution stays secret.
        if (!IsOfBaseLibrary(type))
            return LayoutKind.Foreign;
        bool isCancellation = type.IsAssignableTo(typeof(CancellationTokenSource)) || type == typeof(CancellationToken);
        if (type.IsAssignableTo(typeof(Task)) || isCancellation || type.Assembly == typeof(Channel).Assembly)
            return LayoutKind.Wait;
        bool holdsValues = type.IsValueType || type.IsGenericType || type.IsAssignableTo(typeof(IEnumerable));
        return holdsValues || type.IsAssignableTo(typeof(Exception)) ? LayoutKind.Unreadable : LayoutKind.Foreign;
    }
}

/// <summary>The ways in which a value is read.</summary>
internal enum LayoutKind
{
    /// <summary>A number, a text, a time or an enum.</summary>
    Scalar,

    /// <summary>Bytes.</summary>
    Buffer,

    /// <summary>An object with fields, a collection, or both.</summary>
    Composite,

    /// <summary>An object that is shown like the content of its field.</summary>
    Wrapper,

    /// <summary>A list whose field is its only item.</summary>
    SingleItem,

    /// <summary>A task, a channel, a lock or a cancellation.</summary>
    Wait,

    /// <summary>An object that one text describes.</summary>
    Summarized,

    /// <summary>A value that only the submission's code could compute, such as a query, or one of an unknown type.</summary>
    Unreadable,

    /// <summary>An object that is not the student's state, such as a delegate, a timer, or an object of the suite.</summary>
    Foreign,
}
