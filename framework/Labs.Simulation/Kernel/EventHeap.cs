namespace Labs.Simulation;

/// <summary>A binary min-heap of event keys, with which <see cref="EventQueue"/> finds the next event to run.</summary>
/// <remarks>.NET's <c>PriorityQueue</c> would compare keys through an interface, and move each event's data along with its key. Both are
/// too slow for this hot path, where most events pass through two heaps.</remarks>
internal sealed class EventHeap
{
    private EventKey[] _keys = new EventKey[64];

    public int Count { get; private set; }

    /// <summary>The key of the next event.</summary>
    /// <remarks>The heap must not be empty.</remarks>
    public ref readonly EventKey First => ref _keys[0];

    public void Add(in EventKey key)
    {
        if (Count == _keys.Length)
            Array.Resize(ref _keys, 2 * Count);
        var keys = _keys;
        var hole = Count++;
        // Sift up: move parents down into the hole until the new key fits there.
        while (hole > 0)
        {
            var parent = (hole - 1) / 2;
            if (!key.Precedes(keys[parent]))
                break;
            keys[hole] = keys[parent];
            hole = parent;
        }

        keys[hole] = key;
    }

    public void RemoveFirst()
    {
        var keys = _keys;
        var count = --Count;
        var last = keys[count];
        var hole = 0;
        // Sift down: the root is now a hole. Move the earlier child up into the hole until the last key fits there.
        for (var child = 1; child < count; child = (2 * hole) + 1)
        {
            if (child + 1 < count && keys[child + 1].Precedes(keys[child]))
                child++;
            if (!keys[child].Precedes(last))
                break;
            keys[hole] = keys[child];
            hole = child;
        }

        keys[hole] = last;
    }
}
