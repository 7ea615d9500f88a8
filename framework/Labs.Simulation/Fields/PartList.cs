namespace Labs.Simulation;

/// <summary>Collects the fields and items (the <i>parts</i>) of one value for a new snapshot of a node's state, and detects whether they
/// are the same as in the previous snapshot.</summary>
/// <remarks>
/// <para>Most values don't change between snapshots. So the list is copy-on-write: it only counts the parts, and allocates nothing, until a
/// part differs from the old one at its position.</para>
/// <para>For each part, call <see cref="ReserveName"/> and then <see cref="Add"/>, before starting on the next part.</para>
/// </remarks>
/// <param name="before">The value in the previous snapshot; null if it is new.</param>
internal sealed class PartList(FieldValue? before)
{
    private readonly FieldValue[] _oldParts = before?.Parts ?? [];

    // Null as long as each added part is the same instance as the old part at its position.
    private List<FieldValue>? _parts;

    // The names taken so far. Null as long as they match the old names, which are known to be unique.
    private HashSet<string>? _names;
    private int _count;

    public bool IsUnchanged => _parts is null && _count == _oldParts.Length;

    /// <summary>Returns a unique name for the next part. Different keys may be formatted alike, so a duplicate gets a suffix such as
    /// <c>#2</c>.</summary>
    public string ReserveName(string name)
    {
        if (_names is null && _count < _oldParts.Length && _oldParts[_count].Name == name)
            return name;
        _names ??= [.. _oldParts.Take(_count).Select(part => part.Name)];
        string unique = name;
        for (int number = 2; _names.Contains(unique); number++)
            unique = $"{name}#{number}";
        _names.Add(unique);
        return unique;
    }

    /// <summary>Returns the part with this name in the previous snapshot, or null.</summary>
    public FieldValue? FindPrevious(string name) => before?.Find(name, _count);

    public void Add(FieldValue part)
    {
        bool isAsBefore = _count < _oldParts.Length && _oldParts[_count] == part;
        if (!isAsBefore)
            _parts ??= [.. _oldParts.AsSpan(0, _count)];
        _parts?.Add(part);
        _count++;
    }

    public FieldValue[] ToArray() => _parts?.ToArray() ?? _oldParts[.._count];
}
