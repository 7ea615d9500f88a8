namespace Labs.Simulation;

/// <summary>Collects the fields and items of one value, and compares them with those of the previous reading.</summary>
/// <remarks>Most values don't change from one event to the next. For these, the list allocates nothing.</remarks>
internal sealed class PartList(FieldValue? before)
{
    private readonly FieldValue[] _old = before?.Parts ?? [];

    // Null for as long as all parts are those of the previous reading.
    private List<FieldValue>? _parts;

    // Null for as long as all names are those of the previous reading, which had no duplicates.
    private HashSet<string>? _names;
    private int _count;

    public bool IsUnchanged => _parts is null && _count == _old.Length;

    /// <summary>Returns the name for the next part. Different keys may look the same, and then get a number.</summary>
    public string Reserve(string name)
    {
        if (_names is null && _count < _old.Length && _old[_count].Name == name)
            return name;
        _names ??= [.. _old.Take(_count).Select(part => part.Name)];
        string unique = name;
        for (int number = 2; _names.Contains(unique); number++)
            unique = $"{name}#{number}";
        _names.Add(unique);
        return unique;
    }

    /// <summary>Returns the previous reading of a part; null if there is none.</summary>
    public FieldValue? Before(string name) => before?.Find(name, _count);

    public void Add(FieldValue part)
    {
        bool isAsBefore = _count < _old.Length && _old[_count] == part;
        if (!isAsBefore)
            _parts ??= [.. _old.AsSpan(0, _count)];
        _parts?.Add(part);
        _count++;
    }

    public FieldValue[] ToArray() => _parts?.ToArray() ?? _old[.._count];
}
