namespace Labs.Simulation;

/// <summary>Decides which reads of one step depend on what earlier steps have left behind.</summary>
/// <remarks>For <c>_next[2]</c>, code reads the field, and then the item. Only the item counts, because the step doesn't depend on the
/// other items. If no such use follows, as in a query, the step depends on the field's whole value.</remarks>
/// <param name="changed">The paths that the step has changed, and those that contain them.</param>
internal sealed class ReadList(PathTable paths, IReadOnlySet<int> changed)
{
    // A read that has only led to another one is replaced by null.
    private readonly List<PathRead?> _reads = [];

    // For each field or item, the places in that list of the reads that no use of its content has followed.
    private readonly Dictionary<int, Stack<int>> _unfollowed = [];
    private readonly HashSet<int> _written = [];

    /// <summary>Adds the step's next read or write.</summary>
    /// <param name="owner">The path of its object or collection.</param>
    public void Add(FieldUse use, int owner)
    {
        RemoveWayTo(owner);
        int? part = paths.Find(owner, use.PartName);
        switch (use.Kind)
        {
            case UseKind.WritesField when part is { } field:
                _written.Add(field);
                break;
            // If a step adds an item and removes it again, no reading shows what the collection has held in between.
            case UseKind.WritesItems when !changed.Contains(owner):
                _written.Add(owner);
                break;
            case UseKind.ReadsField when part is { } field && !_written.Contains(field):
                AddUnfollowed(field, use);
                break;
            case UseKind.ReadsItem when part is { } item:
                AddUnfollowed(item, use);
                break;
            // An item that has never existed has no path, so its collection stands for it.
            case UseKind.ReadsItem or UseKind.ReadsCount when !_written.Contains(owner):
                _reads.Add(new PathRead(owner, use.NextEvent));
                break;
        }
    }

    public List<PathRead> ToList() => [.. _reads.OfType<PathRead>()];

    private void AddUnfollowed(int path, FieldUse use)
    {
        _unfollowed.TryAdd(path, []);
        _unfollowed[path].Push(_reads.Count);
        _reads.Add(new PathRead(path, use.NextEvent));
    }

    private void RemoveWayTo(int owner)
    {
        foreach (int outer in paths.AncestryOf(owner))
        {
            if (_unfollowed.GetValueOrDefault(outer) is not { Count: > 0 } places)
                continue;
            int place = places.Pop();
            _reads[place] = null;
        }
    }
}
