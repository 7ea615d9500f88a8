using System.Runtime.CompilerServices;
using System.Text;

namespace Labs.Simulation;

/// <summary>Takes snapshots of a node's fields by reflection, so that a failure report can show how the student's state changed.</summary>
/// <remarks>
/// <para>A snapshot is a tree of <see cref="FieldValue"/>s. It starts at the <i>main objects</i>, the student's top-level objects. A
/// value's fields and items are its <i>parts</i>: for example, <c>Server</c> has the part <c>_log</c>, which has the parts <c>[0]</c> and
/// <c>[1]</c>. A value's <see cref="TypeLayout"/> says how to read it, and which of its fields a student may see.</para>
/// <para>Taking a snapshot must not affect the run, so never call the submission's code here: no getter, <c>ToString</c>, <c>Equals</c>,
/// comparer or enumerator.</para>
/// <para>For an unchanged value, return the very same <see cref="FieldValue"/> as in the previous snapshot, because the diff of two
/// snapshots skips subtrees that are reference-equal. So each method that reads a value also compares it with <c>place.Before</c>.</para>
/// </remarks>
internal sealed class FieldReader(TypeLayouts layouts, MainObjects objects, ClockReadings clock)
{
    private const string GapName = "[...]";

    // The objects on the way from the main object down to the current value. They reveal cycles, and give the depth.
    private readonly HashSet<object> _ancestors = new(ReferenceEqualityComparer.Instance);

    // Objects that are not the student's, and have already been searched for a main object that they may wrap.
    private readonly HashSet<object> _searchedWrappers = new(ReferenceEqualityComparer.Instance);

    // Caches the formatted names of keys and indexes. It holds only scalars, so a lookup never calls a student's Equals.
    private readonly Dictionary<object, string> _itemNames = [];

    // The number of values that may still be read below the current main object.
    private int _valuesLeft;

    /// <summary>The work that the last snapshot spent on long texts and collections, beyond its <see cref="FieldValue.Cost"/>.</summary>
    /// <remarks>Recording stops once the costs of a run's snapshots add up to more than <see cref="FieldLimits.Cost"/>.</remarks>
    public long ExtraCost { get; private set; }

    private int Depth => _ancestors.Count;

    /// <summary>Takes a snapshot, and returns its nameless root, whose parts are the main objects.</summary>
    /// <param name="before">The previous snapshot, or null if there is none. It is returned itself if nothing has changed.</param>
    public FieldValue ReadAll(FieldValue? before)
    {
        // Forget the main objects that the last snapshot found in fields, because the code may have replaced them since.
        objects.BeginReading();
        ExtraCost = 0;
        // A PartList collects the new parts and compares them with the old ones. For each part, call ReserveName, which makes the name
        // unique among its siblings, and then Add.
        var parts = new PartList(before);
        // The list can grow during this loop, because the fields of one main object lead to others.
        for (int i = 0; i < objects.All.Count; i++)
        {
            object main = objects.All[i];
            var layout = layouts.Of(main);
            string name = parts.ReserveName(layout.Name);
            _valuesLeft = FieldLimits.Values;
            parts.Add(ReadComposite(new Place(name, parts.FindPrevious(name), TupleNames: null), main, layout));
        }

        if (objects.IsTruncated)
            AddGap(parts, "more objects are left out");
        return before is not null && parts.IsUnchanged ? before : new FieldValue("", "", parts.ToArray());
    }

    // Creates a value that is only a text, with no link to a live object. isTruncated marks a placeholder for omitted content. isWait marks
    // something that code waits for, such as a task, whose changes a report treats as noise.
    private static FieldValue Leaf(Place place, string text, bool isTruncated = false, bool isWait = false)
    {
        if (place.Before is { Parts: [], Source: null } before && before.Text == text)
            return before;
        return new FieldValue(place.Name, text, []) { IsTruncated = isTruncated, IsWait = isWait };
    }

    // Adds a placeholder for parts that a limit has excluded.
    private static void AddGap(PartList parts, string text) => AddLeaf(parts, GapName, text, isTruncated: true);

    private static void AddLeaf(PartList parts, string wantedName, string text, bool isTruncated = false)
    {
        string name = parts.ReserveName(wantedName);
        parts.Add(Leaf(new Place(name, parts.FindPrevious(name), TupleNames: null), text, isTruncated));
    }

    private FieldValue ReadBuffer(Place place, object buffer)
    {
        var bytes = FieldText.BytesOf(buffer);
        bool isSameBuffer = place.Before?.Bytes is not null && buffer.Equals(place.Before.Source);
        if (isSameBuffer && bytes.SequenceEqual(place.Before!.Bytes))
            return place.Before;
        ExtraCost += bytes.Length / FieldLimits.CharactersPerCost;
        // A buffer is mutable, but may be marked as frozen (immutable), because StillDescribes compares its content with this copy.
        return new FieldValue(place.Name, FieldText.OfBytes(bytes), []) { Source = buffer, IsFrozen = true, Bytes = bytes.ToArray() };
    }

    private FieldValue Read(Place place, object? value)
    {
        // An immutable object needn't be read again if it is still the same instance. Its whole subtree counts towards the limit.
        if (place.Before is { } before && before.StillDescribes(value))
        {
            _valuesLeft -= before.Size;
            return before;
        }

        _valuesLeft--;
        if (value is null)
            return new FieldValue(place.Name, ValueText.Null, []) { IsFrozen = true };
        var layout = layouts.Of(value);
        return layout.Kind switch
        {
            LayoutKind.Scalar => ReadScalar(place, value),
            LayoutKind.Buffer => ReadBuffer(place, value),
            // A main object has its own tree, so other places only refer to it.
            LayoutKind.Composite when layout.IsFromSubmission && objects.Contains(value) => Leaf(place, $"(the {layout.Name})"),
            LayoutKind.Composite => ReadComposite(place, value, layout),
            // A wrapper, such as a read-only view of a list, is shown as the content of its one listed field.
            LayoutKind.Wrapper => Read(place, layout.Fields[0].Read(value)),
            // The compiler's class for a collection expression such as [x] is shown as an array of that item.
            LayoutKind.SingleItem => Read(place, new[] { layout.Fields[0].Read(value) }),
            LayoutKind.Wait => Leaf(place, WaitText.Of(value), isWait: true),
            LayoutKind.Summarized when value is Peer peer => Leaf(place, peer.Address),
            LayoutKind.Summarized => ReadStringBuilder(place, (StringBuilder)value),
            LayoutKind.Unreadable => Leaf(place, $"({layout.Name}, left out)", isTruncated: true),
            // What remains is Foreign, such as a delegate, a timer, or an object of the suite, whose type name may be secret.
            _ => Leaf(place, "(not shown)"),
        };
    }

    private FieldValue ReadStringBuilder(Place place, StringBuilder builder)
    {
        ExtraCost += builder.Length / FieldLimits.CharactersPerCost;
        string content = builder.ToString();
        return place.Before?.BuilderText == content && place.Before.Source == builder
            ? place.Before
            : new FieldValue(place.Name, FieldText.Quote(content), []) { Source = builder, BuilderText = content };
    }

    private FieldValue ReadScalar(Place place, object value)
    {
        if (place.Before is { } before && value.Equals(before.Source))
            return before;
        if (value is string text)
            ExtraCost += text.Length / FieldLimits.CharactersPerCost;
        // A date or a long that seems to come from the node's clock is shown as a virtual time. Describe returns null for other values.
        string? time = clock.Describe(value);
        return new FieldValue(place.Name, time ?? FieldText.OfScalar(value), [])
        {
            Source = value,
            IsFrozen = true,
            IsTime = time is not null || value is TimeSpan,
        };
    }

    // Reads an object with fields, a collection, or a student's subclass of a collection, which has both.
    private FieldValue ReadComposite(Place place, object value, TypeLayout layout)
    {
        if (_ancestors.Contains(value))
            return Leaf(place, $"(the {layout.Name} that contains it)");
        if (Depth >= FieldLimits.Depth)
            return Leaf(place, "(too deep, left out)", isTruncated: true);
        if (_valuesLeft <= 0)
            return Leaf(place, "(too many values, left out)", isTruncated: true);

        var parts = new PartList(place.Before);
        string text = layout.Summary;
        _ancestors.Add(value);
        AddFields(parts, place, value, layout);
        if (layout.Collection is { } collection)
        {
            var items = collection.Read(value);
            ExtraCost += items.Skipped;
            AddItems(parts, place, items, collection.Kind);
            text = FieldText.DescribeItemCount(items.Count);
        }

        _ancestors.Remove(value);

        // If an equal object has replaced the old one, Source must point to the new instance. The code's reads and writes are later matched
        // with the snapshot by reference, and so is the next snapshot.
        bool isReplaced = value is not ValueType && !ReferenceEquals(place.Before?.Source, value);
        if (parts.IsUnchanged && place.Before?.Text == text && !isReplaced)
            return place.Before;

        var allParts = parts.ToArray();
        // A value is frozen (deeply immutable) if it is no collection, and each field is read-only, is shown, and holds a frozen value.
        bool isFrozen = layout.IsReadOnly && allParts.Length == layout.Fields.Length && Array.TrueForAll(allParts, part => part.IsFrozen);
        return new FieldValue(place.Name, text, allParts) { Source = value, IsFrozen = isFrozen };
    }

    private void AddFields(PartList parts, Place place, object owner, TypeLayout layout)
    {
        // At run time, a tuple's fields are just Item1, Item2 and so on. Their names in the source come from the enclosing declaration.
        bool isTuple = !layout.IsFromSubmission && owner is ITuple and ValueType;
        var tupleItems = isTuple && place.TupleNames is { } names ? layouts.ItemsOf(owner.GetType(), names) : null;
        for (int i = 0; i < layout.Fields.Length; i++)
        {
            var field = layout.Fields[i];
            object? value = field.Read(owner);
            FindMainObjects(value);
            string name = tupleItems?[i].Name ?? field.Name;
            if (IsWorthShowing(value))
                AddPart(parts, name, value, tupleItems?[i].InnerNames ?? field.TupleNames);
            else if (parts.FindPrevious(name) is not null)
                AddUnreadObject(parts, name);
        }
    }

    // Keeps a field that was in the previous snapshot, but now holds an object that isn't shown, as when a null field is assigned a timer.
    // Omitting the field would make it look removed.
    private static void AddUnreadObject(PartList parts, string wantedName)
    {
        string name = parts.ReserveName(wantedName);
        parts.Add(Leaf(new Place(name, parts.FindPrevious(name), TupleNames: null), FieldText.OpaqueObject, isWait: true));
    }

    // Registers any further main objects that a field's value leads to:
    // - a student's object that implements an interface of the lab (its contract);
    // - a student's object that is the target of a delegate;
    // - the student's objects inside a foreign object, such as a wrapper that the suite has put around them.
    // Only a main object's own fields are searched. Deeper down, an object with such an interface is just data, such as a command.
    private void FindMainObjects(object? value)
    {
        if (value is null || Depth > 1)
            return;
        var layout = layouts.Of(value);
        if (layout.ImplementsContract)
        {
            objects.AddFound(value);
        }
        else if (value is Delegate { Target: { } target } && layouts.Of(target).IsFromSubmission)
        {
            objects.AddFound(target);
        }
        else if (layout.Kind == LayoutKind.Foreign && value is not ValueType && !_searchedWrappers.Contains(value))
        {
            _searchedWrappers.Add(value);
            // AddFound lasts for this snapshot only, but AddGiven lasts until the node crashes. So one search of a wrapper is enough.
            objects.AddGiven(value);
        }
    }

    // Whether a field with this value is worth showing. A reference to a main object, or to a foreign object such as a timer, would only
    // add a line without information to the report.
    private bool IsWorthShowing(object? value)
    {
        if (value is null)
            return true;
        var layout = layouts.Of(value);
        return layout.IsFromSubmission ? !objects.Contains(value) : layout.Kind != LayoutKind.Foreign;
    }

    private void AddItems(PartList parts, Place place, CollectionItems content, CollectionKind kind)
    {
        InstanceField[]? keyAndValue = null;
        int added = 0;
        for (; added < content.Items.Count && _valuesLeft > 0; added++)
        {
            object? item = content.Items[added];
            if (kind == CollectionKind.Dictionary)
            {
                // Each item is a boxed KeyValuePair, whose two fields are the key and the value.
                keyAndValue ??= layouts.Of(item!).Fields;
                AddPart(parts, ItemName(keyAndValue[0].Read(item!)), keyAndValue[1].Read(item!), place.TupleNames);
            }
            else if (kind is CollectionKind.Set or CollectionKind.Heap)
            {
                // Positions mean nothing here, so each item is named by its value, as if it were a dictionary's key.
                AddLeaf(parts, ItemName(item), FieldText.SetItemValue);
                _valuesLeft--;
            }
            else
            {
                AddPart(parts, ItemName(content.FirstIndex + added), item, place.TupleNames);
            }
        }

        // Count is the size of the whole collection. Items holds only a window of a long one, which starts at FirstIndex.
        if (added < content.Count)
            AddGap(parts, "the other items are left out");
    }

    private void AddPart(PartList parts, string wantedName, object? value, IList<string?>? tupleNames)
    {
        string name = parts.ReserveName(wantedName);
        parts.Add(Read(new Place(name, parts.FindPrevious(name), tupleNames), value));
    }

    // Names an item by its key or index, as in [3] or ["a"]. A composite key is read like any value, and named as in [(1, "a")].
    private string ItemName(object? key)
    {
        if (key is null || layouts.Of(key).Kind != LayoutKind.Scalar)
            return $"[{FieldText.Shorten(Read(new Place("", Before: null, TupleNames: null), key).OnOneLine())}]";
        if (_itemNames.TryGetValue(key, out string? known))
            return known;
        string name = FieldText.OfKey(key);
        _itemNames.Add(key, name);
        return name;
    }

    /// <summary>The field or item that is being read.</summary>
    /// <param name="Before">Its value in the previous snapshot; null if it had none.</param>
    /// <param name="TupleNames">The element names that its declaration gives to any tuples in it; null if there are none.</param>
    private readonly record struct Place(string Name, FieldValue? Before, IList<string?>? TupleNames);
}
