using System.Collections;
using System.Collections.Immutable;
using System.Reflection;

namespace Labs.Simulation;

/// <summary>A collection of the base library that lists its items without calling a comparer or any other code of a submission.</summary>
internal sealed class KnownCollection
{
    private static readonly Dictionary<Type, CollectionKind> Kinds = new()
    {
        [typeof(List<>)] = CollectionKind.List,
        [typeof(LinkedList<>)] = CollectionKind.List,
        [typeof(ImmutableList<>)] = CollectionKind.List,
        [typeof(Queue<>)] = CollectionKind.Queue,
        [typeof(Stack<>)] = CollectionKind.Queue,
        [typeof(ImmutableQueue<>)] = CollectionKind.Queue,
        [typeof(ImmutableStack<>)] = CollectionKind.Queue,
        [typeof(PriorityQueue<,>)] = CollectionKind.Heap,
        [typeof(HashSet<>)] = CollectionKind.Set,
        [typeof(SortedSet<>)] = CollectionKind.Set,
        [typeof(ImmutableSortedSet<>)] = CollectionKind.Set,
        [typeof(Dictionary<,>)] = CollectionKind.Dictionary,
        [typeof(SortedDictionary<,>)] = CollectionKind.Dictionary,
        [typeof(SortedList<,>)] = CollectionKind.Dictionary,
        [typeof(OrderedDictionary<,>)] = CollectionKind.Dictionary,
        [typeof(ImmutableSortedDictionary<,>)] = CollectionKind.Dictionary,
    };

    private readonly Type _type;
    private readonly PropertyInfo? _count;

    private KnownCollection(Type type, CollectionKind kind)
    {
        _type = type;
        _count = type.GetProperty(nameof(ICollection.Count));
        Kind = kind;
    }

    public CollectionKind Kind { get; }

    /// <summary>Returns the reader of a type; null if the type is not such a collection.</summary>
    public static KnownCollection? For(Type type)
    {
        if (type.IsArray)
            return new KnownCollection(type, CollectionKind.List);
        if (type.IsGenericType && Kinds.TryGetValue(type.GetGenericTypeDefinition(), out var kind))
            return new KnownCollection(type, kind);
        return null;
    }

    /// <summary>Reads as many items as the limits allow: the last ones of a list, which may be a log, and otherwise the first.</summary>
    public CollectionItems Read(object collection)
    {
        bool hasIndexer = Kind == CollectionKind.List && collection.GetType() == _type && !_type.IsVariableBoundArray;
        if (hasIndexer && collection is IList list)
            return ReadLast(list);

        int itemsMax = Kind == CollectionKind.Queue ? FieldLimits.QueuedItems : FieldLimits.Items;
        int? knownCount = (int?)_count?.GetValue(collection);
        int count = knownCount ?? ((IEnumerable)collection).Cast<object?>().Count();
        int first = Kind == CollectionKind.List ? Math.Max(0, count - itemsMax) : 0;
        List<object?> items = [];
        var enumerator = Enumerate(collection);
        for (int index = 0; items.Count < itemsMax && enumerator.MoveNext(); index++)
        {
            if (index >= first)
                items.Add(enumerator.Current);
        }

        return new CollectionItems(items, first, count, Skipped: knownCount is null ? first + count : first);
    }

    private static CollectionItems ReadLast(IList list)
    {
        int first = Math.Max(0, list.Count - FieldLimits.Items);
        var items = new List<object?>(list.Count - first);
        for (int i = first; i < list.Count; i++)
            items.Add(list[i]);
        return new CollectionItems(items, first, list.Count);
    }

    private IEnumerator Enumerate(object collection)
    {
        if (collection.GetType() == _type && collection is IEnumerable items)
            return items.GetEnumerator();
        if (_type.GetProperty(nameof(PriorityQueue<,>.UnorderedItems)) is { } unordered)
            return ((IEnumerable)unordered.GetValue(collection)!).GetEnumerator();
        // A subclass may implement the interfaces again, but it can't override the public method.
        return (IEnumerator)_type.GetMethod(nameof(IEnumerable.GetEnumerator))!.Invoke(collection, null)!;
    }
}

/// <summary>The ways in which a collection names its items.</summary>
internal enum CollectionKind
{
    List,
    Queue,

    /// <summary>The items come in no useful order, so they are shown like those of a set.</summary>
    Heap,
    Set,
    Dictionary,
}

/// <summary>The items that were read from a collection, the index of the first one, and the number of all items.</summary>
/// <remarks><c>Skipped</c> counts the items that were visited only to count them or to get past them.</remarks>
internal readonly record struct CollectionItems(List<object?> Items, int FirstIndex, int Count, int Skipped = 0);
