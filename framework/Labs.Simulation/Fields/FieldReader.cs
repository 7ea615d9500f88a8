using System.Runtime.CompilerServices;
using System.Text;

namespace Labs.Simulation;

/// <summary>Describes all that can be reached from the main objects of an incarnation.</summary>
/// <remarks>
/// <para>The result is a tree, such as <c>Server</c> with the part <c>_log</c>, which has the parts <c>[0]</c> and <c>[1]</c>. The reader
/// runs no code of the submission: no getter, <c>ToString</c>, <c>Equals</c>, comparer or enumerator.</para>
/// <para>If a value is unchanged, return its previous <see cref="FieldValue"/> itself, because comparisons skip what is the same object.
/// Each kind of value has its own test for that: a <i>frozen</i> (immutable) object is the same object, a scalar is equal, a buffer has the
/// same bytes, a leaf has the same text, and a composite has the same parts and, unless it is a struct, is the same object.</para>
/// </remarks>
internal sealed class FieldReader(TypeLayouts layouts, MainObjects objects, ClockReadings clock)
{
    private const string GapName = "[...]";

    // The objects from the main object down to the one that is being read.
    private readonly HashSet<object> _ancestors = new(ReferenceEqualityComparer.Instance);

    // The objects that are not the student's, but may wrap a main object. Each is searched only once.
    private readonly HashSet<object> _searchedWrappers = new(ReferenceEqualityComparer.Instance);

    // A cache of the names for keys and indexes. They are scalars, whose equality is that of the base library.
    private readonly Dictionary<object, string> _itemNames = [];

    // The number of values that may still be read below the current main object.
    private int _valuesLeft;

    /// <summary>The work of the last reading on long texts and long collections, for <see cref="FieldLimits.Cost"/>.</summary>
    public long ExtraCost { get; private set; }

    private int Depth => _ancestors.Count;

    /// <summary>Returns a value whose parts are the main objects. It is the previous reading if nothing has changed.</summary>
    public FieldValue ReadAll(FieldValue? before)
    {
        objects.BeginReading();
        ExtraCost = 0;
        var parts = new PartList(before);
        // The list can grow during this loop, because the fields of one main object lead to others.
        for (int i = 0; i < objects.All.Count; i++)
        {
            object main = objects.All[i];
            var layout = layouts.Of(main);
            string name = parts.Reserve(layout.Name);
            _valuesLeft = FieldLimits.Values;
            parts.Add(ReadComposite(new Place(name, parts.Before(name), TupleNames: null), main, layout));
        }

        if (objects.IsCut)
            AddGap(parts, "more objects are left out");
        return before is not null && parts.IsUnchanged ? before : new FieldValue("", "", parts.ToArray());
    }

    private static FieldValue Leaf(Place place, string text, bool isCut = false, bool isWait = false)
    {
        if (place.Before is { Parts: [], Source: null } before && before.Text == text)
            return before;
        return new FieldValue(place.Name, text, []) { IsCut = isCut, IsWait = isWait };
    }

    private static void AddGap(PartList parts, string text) => AddLeaf(parts, GapName, text, isCut: true);

    private static void AddLeaf(PartList parts, string wantedName, string text, bool isCut = false)
    {
        string name = parts.Reserve(wantedName);
        parts.Add(Leaf(new Place(name, parts.Before(name), TupleNames: null), text, isCut));
    }

    private FieldValue ReadBuffer(Place place, object buffer)
    {
        var bytes = FieldText.BytesOf(buffer);
        bool isSameBuffer = place.Before?.Bytes is not null && buffer.Equals(place.Before.Source);
        if (isSameBuffer && bytes.SequenceEqual(place.Before!.Bytes))
            return place.Before;
        ExtraCost += bytes.Length / FieldLimits.CharactersPerCost;
        return new FieldValue(place.Name, FieldText.OfBytes(bytes), []) { Source = buffer, IsFrozen = true, Bytes = bytes.ToArray() };
    }

    private FieldValue Read(Place place, object? value)
    {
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
            LayoutKind.Composite when layout.IsOwn && objects.Contains(value) => Leaf(place, $"(the {layout.Name})"),
            LayoutKind.Composite => ReadComposite(place, value, layout),
            LayoutKind.Wrapper => Read(place, layout.Fields[0].Read(value)),
            LayoutKind.SingleItem => Read(place, new[] { layout.Fields[0].Read(value) }),
            LayoutKind.Wait => Leaf(place, WaitText.Of(value), isWait: true),
            LayoutKind.Summarized when value is Peer peer => Leaf(place, peer.Address),
            LayoutKind.Summarized => ReadBuilder(place, (StringBuilder)value),
            LayoutKind.Unreadable => Leaf(place, $"({layout.Name}, left out)", isCut: true),
            _ => Leaf(place, "(not shown)"),
        };
    }

    private FieldValue ReadBuilder(Place place, StringBuilder builder)
    {
        ExtraCost += builder.Length / FieldLimits.CharactersPerCost;
        string content = builder.ToString();
        return place.Before?.Built == content ? place.Before : new FieldValue(place.Name, FieldText.Quote(content), []) { Built = content };
    }

    private FieldValue ReadScalar(Place place, object value)
    {
        if (place.Before is { } before && value.Equals(before.Source))
            return before;
        if (value is string text)
            ExtraCost += text.Length / FieldLimits.CharactersPerCost;
        string? time = clock.Describe(value);
        return new FieldValue(place.Name, time ?? FieldText.OfScalar(value), [])
        {
            Source = value,
            IsFrozen = true,
            IsTime = time is not null || value is TimeSpan,
        };
    }

    private FieldValue ReadComposite(Place place, object value, TypeLayout layout)
    {
        if (_ancestors.Contains(value))
            return Leaf(place, $"(the {layout.Name} that contains it)");
        if (Depth >= FieldLimits.Depth)
            return Leaf(place, "(too deep, left out)", isCut: true);
        if (_valuesLeft <= 0)
            return Leaf(place, "(too many values, left out)", isCut: true);

        var parts = new PartList(place.Before);
        string text = layout.Summary;
        _ancestors.Add(value);
        AddFields(parts, place, value, layout);
        if (layout.Collection is { } collection)
        {
            var items = collection.Read(value);
            ExtraCost += items.Skipped;
            AddItems(parts, place, items, collection.Kind);
            text = FieldText.Items(items.Count);
        }

        _ancestors.Remove(value);

        // An equal object that replaces another one gets a new description, so that the next reading and its uses recognize it.
        bool isReplaced = value is not ValueType && !ReferenceEquals(place.Before?.Source, value);
        if (parts.IsUnchanged && place.Before?.Text == text && !isReplaced)
            return place.Before;
        var all = parts.ToArray();
        bool isFrozen = layout.IsReadOnly && all.Length == layout.Fields.Length && Array.TrueForAll(all, part => part.IsFrozen);
        return new FieldValue(place.Name, text, all) { Source = value, IsFrozen = isFrozen };
    }

    private void AddFields(PartList parts, Place place, object owner, TypeLayout layout)
    {
        bool isTuple = !layout.IsOwn && owner is ITuple and ValueType;
        var tupleItems = isTuple && place.TupleNames is { } names ? layouts.ItemsOf(owner.GetType(), names) : null;
        for (int i = 0; i < layout.Fields.Length; i++)
        {
            var field = layout.Fields[i];
            object? value = field.Read(owner);
            FindMainObjects(value);
            string name = tupleItems?[i].Name ?? field.Name;
            if (IsState(value))
                AddPart(parts, name, value, tupleItems?[i].InnerNames ?? field.TupleNames);
            else if (parts.Before(name) is not null)
                AddUnreadObject(parts, name);
        }
    }

    // The field was null before, as a timer's is until it starts. If it were left out now, it would seem to have been removed.
    private static void AddUnreadObject(PartList parts, string wantedName)
    {
        string name = parts.Reserve(wantedName);
        parts.Add(Leaf(new Place(name, parts.Before(name), TupleNames: null), FieldText.Unread, isWait: true));
    }

    // Only the fields of a main object lead to others. Deeper down, a contract's interface is that of a value, such as a command.
    private void FindMainObjects(object? value)
    {
        if (value is null || Depth > 1)
            return;
        var layout = layouts.Of(value);
        if (layout.ImplementsContract)
        {
            objects.AddFound(value);
        }
        else if (value is Delegate { Target: { } target } && layouts.Of(target).IsOwn)
        {
            objects.AddFound(target);
        }
        else if (layout.Kind == LayoutKind.Foreign && value is not ValueType && !_searchedWrappers.Contains(value))
        {
            _searchedWrappers.Add(value);
            objects.AddGiven(value);
        }
    }

    // A field that refers to a main object, or to a foreign one such as a timer, would be one more line without a value.
    private bool IsState(object? value)
    {
        if (value is null)
            return true;
        var layout = layouts.Of(value);
        return layout.IsOwn ? !objects.Contains(value) : layout.Kind != LayoutKind.Foreign;
    }

    private void AddItems(PartList parts, Place place, CollectionItems read, CollectionKind kind)
    {
        InstanceField[]? keyAndValue = null;
        int added = 0;
        for (; added < read.Items.Count && _valuesLeft > 0; added++)
        {
            object? item = read.Items[added];
            if (kind == CollectionKind.Dictionary)
            {
                keyAndValue ??= layouts.Of(item!).Fields;
                AddPart(parts, ItemName(keyAndValue[0].Read(item!)), keyAndValue[1].Read(item!), place.TupleNames);
            }
            else if (kind is CollectionKind.Set or CollectionKind.Heap)
            {
                AddLeaf(parts, ItemName(item), FieldText.Member);
                _valuesLeft--;
            }
            else
            {
                AddPart(parts, ItemName(read.FirstIndex + added), item, place.TupleNames);
            }
        }

        if (added < read.Count)
            AddGap(parts, "the other items are left out");
    }

    private void AddPart(PartList parts, string wantedName, object? value, IList<string?>? tupleNames)
    {
        string name = parts.Reserve(wantedName);
        parts.Add(Read(new Place(name, parts.Before(name), tupleNames), value));
    }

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

    /// <summary>A field or an item: its name, its previous reading, and the names of the elements of its tuples.</summary>
    private readonly record struct Place(string Name, FieldValue? Before, IList<string?>? TupleNames);
}
