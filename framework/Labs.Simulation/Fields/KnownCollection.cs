using System.Collections;
using System.Collections.Immutable;
using System.Reflection;

namespace Labs.Simulation;

/// <summary>Reads the items of one .NET collection type, so that a failure report can show a collection in a student's fields.</summary>
/// <remarks>Reading must not change the run. So add a type to the table only if enumerating it calls no comparer or other code of the
/// submission. An instance may also be of a student's subclass, whose own implementations of <see cref="IList"/> or
/// <see cref="IEnumerable"/> must be bypassed.</remarks>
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

    /// <summary>Returns the reader for a type, or null if the type is neither an array nor in the table.</summary>
    public static KnownCollection? For(Type type)
    {
        if (type.IsArray)
            return new KnownCollection(type, CollectionKind.List);
        if (type.IsGenericType && Kinds.TryGetValue(type.GetGenericTypeDefinition(), out var kind))
            return new KnownCollection(type, kind);
        return null;
    }

    /// <summary>Reads as many items as the limits allow. A list may be a log, whose newest entries matter most, so its last items are read.
    /// Of other collections, the first are read.</summary>
    public CollectionItems Read(object collection)
    {
        // Index an ordinary list or array. A subclass may have its own indexer, and a multidimensional array (IsVariableBoundArray) can't
        // be read with a single index, so those are enumerated.
        bool canUseIndexer = Kind == CollectionKind.List && collection.GetType() == _type && !_type.IsVariableBoundArray;
        if (canUseIndexer && collection is IList list)
            return ReadLast(list);

        // Few items of a queue or stack are read, because removing one shifts all others, and each shift is logged as a change.
        int itemsMax = Kind == CollectionKind.Queue ? FieldLimits.QueuedItems : FieldLimits.Items;
        // Some types, such as ImmutableQueue, have no Count property, and must be enumerated an extra time.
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
        // A PriorityQueue is not enumerable itself.
        if (_type.GetProperty(nameof(PriorityQueue<,>.UnorderedItems)) is { } unordered)
            return ((IEnumerable)unordered.GetValue(collection)!).GetEnumerator();
        // This is a subclass. It may reimplement IEnumerable, but it can't override the base type's public GetEnumerator.
        return (IEnumerator)_type.GetMethod(nameof(IEnumerable.GetEnumerator))!.Invoke(collection, null)!;
    }
}

/// <summary>Determines how a collection's items are named: by position (list, queue), by value (heap, set) or by key
/// (dictionary).</summary>
internal enum CollectionKind
{
    List,
    Queue,

    /// <summary>A priority queue. Its items come in no useful order, so they are shown like those of a set.</summary>
    Heap,
    Set,
    Dictionary,
}

/// <summary>The items that were read from a collection, which may be only some of them.</summary>
/// <param name="FirstIndex">The position in the collection of the first item that was read.</param>
/// <param name="Count">The size of the whole collection.</param>
/// <param name="Skipped">How many items were visited only to count them or to get past them. This work counts towards
/// <see cref="FieldLimits.Cost"/>.</param>
internal readonly record struct CollectionItems(List<object?> Items, int FirstIndex, int Count, int Skipped = 0);
