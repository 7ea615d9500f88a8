namespace Labs.Simulation;

/// <summary>Reduces the raw reads and writes of one step (an uninterrupted stretch of a node's code) to the earlier state that the step
/// depended on, so that a failure report can trace an action back to its causes.</summary>
/// <remarks>
/// <para>A <i>path</i> is the number of a field or item, such as <c>Server._next[2]</c>. These reads don't count as dependencies:</para>
/// <list type="bullet">
/// <item>A read of a field that the step itself has already assigned.</item>
/// <item>A read that only leads to something inside the value. For <c>_next[2]</c>, the code reads the field and then the item, but it
/// doesn't depend on the other items. So each read is tentative, and is canceled by a later use of the value's content. If no such use is
/// reported, as for a LINQ query, the read stays, and the step depends on the whole value.</item>
/// </list>
/// </remarks>
/// <param name="changed">The paths that the step has changed, and those that contain them.</param>
internal sealed class ReadList(PathTable paths, IReadOnlySet<int> changed)
{
    // The reads in order. A canceled read is replaced by null, so that the indexes of the others stay valid.
    private readonly List<PathRead?> _reads = [];

    // For each path, the indexes in _reads of its reads that can still be canceled, the latest on top.
    private readonly Dictionary<int, Stack<int>> _tentativeReads = [];
    private readonly HashSet<int> _written = [];

    /// <summary>Adds the step's next read or write.</summary>
    /// <param name="owner">The path of the object or collection that was accessed.</param>
    public void Add(FieldUse use, int owner)
    {
        CancelReadsLeadingTo(owner);
        // The path of the accessed field or item. It is null for a use of a whole collection, for a key that is not a simple value, and for
        // a field or item that was never recorded.
        int? part = paths.Find(owner, use.PartName);
        switch (use.Kind)
        {
            case UseKind.WritesField or UseKind.InitializesField when part is { } field:
                _written.Add(field);
                break;
            // The collection was written, yet ends up unchanged, as when an item is added and removed again. Fields are recorded only
            // between steps, so its temporary content is unknown. Ignore later reads of the collection as a whole.
            case UseKind.WritesItems when !changed.Contains(owner):
                _written.Add(owner);
                break;
            case UseKind.ReadsField when part is { } field && !_written.Contains(field):
                AddTentativeRead(field, use);
                break;
            case UseKind.ReadsItem when part is { } item:
                AddTentativeRead(item, use);
                break;
            // A count depends on the collection itself. So does the lookup of an item without a path, such as one that never existed.
            case UseKind.ReadsItem or UseKind.ReadsCount when !_written.Contains(owner):
                _reads.Add(new PathRead(owner, use.NextEvent));
                break;
        }
    }

    public List<PathRead> ToList() => [.. _reads.OfType<PathRead>()];

    private void AddTentativeRead(int path, FieldUse use)
    {
        _tentativeReads.TryAdd(path, []);
        _tentativeReads[path].Push(_reads.Count);
        _reads.Add(new PathRead(path, use.NextEvent));
    }

    // Cancels the reads by which the code presumably got to the owner: the latest tentative read of the owner and of each enclosing path.
    private void CancelReadsLeadingTo(int owner)
    {
        foreach (int outer in paths.AncestryOf(owner))
        {
            if (_tentativeReads.GetValueOrDefault(outer) is not { Count: > 0 } indexes)
                continue;
            int index = indexes.Pop();
            _reads[index] = null;
        }
    }
}
