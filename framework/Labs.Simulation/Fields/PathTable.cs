namespace Labs.Simulation;

/// <summary>Diffs two snapshots of a node's fields, and numbers the paths in them so that a log can refer to each by an integer.</summary>
/// <remarks>
/// <para>A snapshot is a tree of <see cref="FieldValue"/>s. Each value has a name, a formatted text, and its fields or items as
/// <c>Parts</c>. A path is a position in that tree, such as <c>Server._log[3]</c>. The tree's root has no path, and its parts are the
/// <i>main objects</i>, here <c>Server</c>.</para>
/// <para>A path gets its number when <see cref="Compare"/> first meets it, and has the same number on all nodes.</para>
/// </remarks>
internal sealed class PathTable
{
    public const int NoParent = -1;

    private readonly List<FieldPath> _paths = [];
    private readonly Dictionary<(int Parent, string Name), int> _numbers = [];
    private readonly Dictionary<int, Type> _mainTypes = [];

    /// <summary>Returns the new value of each path that is new or whose text has changed, and null for each path that is gone.</summary>
    /// <remarks>A change inside an object or a collection doesn't list the container, unless its own text, such as "3 items", changes
    /// too.</remarks>
    public Dictionary<int, FieldValue?> Compare(FieldValue? before, FieldValue now)
    {
        Dictionary<int, FieldValue?> changes = [];
        CompareParts(NoParent, before, now, changes);
        return changes;
    }

    /// <summary>Returns the number of a field or item directly inside a path, or null if no snapshot has contained it.</summary>
    public int? Find(int parent, string? name) => name is not null && _numbers.TryGetValue((parent, name), out int number) ? number : null;

    /// <summary>Lists a path and then the paths that contain it, from the inside out.</summary>
    public IEnumerable<int> AncestryOf(int path)
    {
        for (int at = path; at != NoParent; at = _paths[at].Parent)
            yield return at;
    }

    /// <summary>Finds the paths at which a snapshot holds the given objects. An object that occurs several times gets its first
    /// path.</summary>
    /// <remarks>The snapshot must have been passed to <see cref="Compare"/>, so that its paths have numbers. Objects nested inside an
    /// immutable value are not found.</remarks>
    public Dictionary<object, int> Locate(FieldValue? snapshot, HashSet<object> objects)
    {
        var found = new Dictionary<object, int>(ReferenceEqualityComparer.Instance);
        if (snapshot is not null && objects.Count > 0)
            Locate(NoParent, snapshot, objects, found);
        return found;
    }

    /// <summary>Returns all paths, indexed by their numbers.</summary>
    /// <param name="describeMain">Given a main object's path and class, returns the path with the flags that depend on the class.</param>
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
            // Source is the live object that was read. Structs and strings are skipped, because their identity means nothing.
            bool isWanted = part.Source is not (null or ValueType or string) && objects.Contains(part.Source);
            if (isWanted)
                found.TryAdd(part.Source!, _numbers[(parent, part.Name)]);
            // Skipping immutable values saves most of the work, because a large state consists mostly of them, such as log entries.
            if (part.Parts.Length > 0 && !part.IsFrozen)
                Locate(_numbers[(parent, part.Name)], part, objects, found);
        }
    }

    private void CompareParts(int parent, FieldValue? before, FieldValue? now, Dictionary<int, FieldValue?> changes)
    {
        foreach (var (old, part) in FieldValue.DifferentParts(before, now))
        {
            int path = InternPath(parent, (part ?? old)!);
            if (old?.Text != part?.Text)
                changes[path] = part;
            CompareParts(path, old, part, changes);
        }
    }

    // Returns the number of a value's path, adding the path if it is new. All nodes share the path, so each of its flags stays set once any
    // value at that path has had it.
    private int InternPath(int parent, FieldValue value)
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
            IsCut = path.IsCut || value.IsTruncated,
        };
        return number;
    }
}
