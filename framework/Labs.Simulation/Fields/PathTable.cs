namespace Labs.Simulation;

/// <summary>Numbers the paths of all nodes, and turns two readings into a list of changed paths.</summary>
internal sealed class PathTable
{
    private const int NoParent = -1;

    private readonly List<FieldPath> _paths = [];
    private readonly Dictionary<(int Parent, string Name), int> _numbers = [];
    private readonly Dictionary<int, Type> _mainTypes = [];

    /// <summary>Returns the new value of each path that differs; null for a path that is gone.</summary>
    public Dictionary<int, FieldValue?> Compare(FieldValue? before, FieldValue now)
    {
        Dictionary<int, FieldValue?> changes = [];
        CompareParts(NoParent, before, now, changes);
        return changes;
    }

    /// <summary>Returns the number of a field or an item inside a path; null if no reading has had it.</summary>
    public int? Find(int parent, string? name) => name is not null && _numbers.TryGetValue((parent, name), out int number) ? number : null;

    /// <summary>Lists a path and the paths that contain it.</summary>
    public IEnumerable<int> AncestryOf(int path)
    {
        for (int at = path; at != NoParent; at = _paths[at].Parent)
            yield return at;
    }

    /// <summary>Returns the paths at which a reading that was compared has some objects. Of several paths, the first counts.</summary>
    public Dictionary<object, int> Locate(FieldValue? reading, HashSet<object> objects)
    {
        var found = new Dictionary<object, int>(ReferenceEqualityComparer.Instance);
        if (reading is not null && objects.Count > 0)
            Locate(NoParent, reading, objects, found);
        return found;
    }

    /// <summary>Returns all paths.</summary>
    /// <param name="describeMain">Adds what the class of a main object says about its path.</param>
    public FieldPath[] ToArray(Func<FieldPath, Type, FieldPath> describeMain)
    {
        FieldPath[] paths = [.. _paths];
        foreach (var (number, type) in _mainTypes)
            paths[number] = describeMain(paths[number], type);
        return paths;
    }

    private void Locate(int parent, FieldValue value, HashSet<object> objects, Dictionary<object, int> found)
    {
        foreach (var part in value.Parts)
        {
            bool isWanted = part.Source is not (null or ValueType or string) && objects.Contains(part.Source);
            if (isWanted)
                found.TryAdd(part.Source!, _numbers[(parent, part.Name)]);
            // Most of a large state is in records that never change, such as the entries of a log.
            if (part.Parts.Length > 0 && !part.IsFrozen)
                Locate(_numbers[(parent, part.Name)], part, objects, found);
        }
    }

    private void CompareParts(int parent, FieldValue? before, FieldValue? now, Dictionary<int, FieldValue?> changes)
    {
        foreach (var (index, part) in (now?.Parts ?? []).Index())
        {
            var old = before?.Find(part.Name, index);
            if (old == part)
                continue;
            int path = NumberOf(parent, part);
            if (old?.Text != part.Text)
                changes[path] = part;
            CompareParts(path, old, part, changes);
        }

        foreach (var (index, old) in (before?.Parts ?? []).Index())
        {
            if (now?.Find(old.Name, index) is not null)
                continue;
            int path = NumberOf(parent, old);
            changes[path] = null;
            CompareParts(path, old, now: null, changes);
        }
    }

    private int NumberOf(int parent, FieldValue value)
    {
        if (!_numbers.TryGetValue((parent, value.Name), out int number))
        {
            number = _paths.Count;
            _numbers.Add((parent, value.Name), number);
            _paths.Add(new FieldPath(parent, value.Name));
        }

        if (parent == NoParent && value.Source is { } main)
            _mainTypes[number] = main.GetType();
        var path = _paths[number];
        _paths[number] = path with
        {
            IsTime = path.IsTime || value.IsTime,
            IsWait = path.IsWait || value.IsWait,
            IsCut = path.IsCut || value.IsCut,
        };
        return number;
    }
}
