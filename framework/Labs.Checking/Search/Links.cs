namespace Labs.Checking.Search;

/// <summary>Rings of operations, from which operations can be removed, and restored in reverse order.</summary>
/// <remarks>These are Knuth's dancing links: a removed operation still knows its neighbours.</remarks>
internal readonly struct Links
{
    private readonly int[] _next;
    private readonly int[] _previous;

    /// <summary>Creates empty rings.</summary>
    /// <param name="count">The number of operations. Ring r begins and ends with the number count + r.</param>
    public Links(int count, int rings)
    {
        _next = new int[count + rings];
        _previous = new int[count + rings];
        for (int ring = count; ring < count + rings; ring++) _next[ring] = _previous[ring] = ring;
    }

    public void Add(int operation, int ring)
    {
        (_previous[operation], _next[operation]) = (_previous[ring], ring);
        Restore(operation);
    }

    /// <summary>Returns the operation after another one, or after the beginning of a ring.</summary>
    public int Next(int operation) => _next[operation];

    public void Remove(int operation)
    {
        _next[_previous[operation]] = _next[operation];
        _previous[_next[operation]] = _previous[operation];
    }

    public void Restore(int operation)
    {
        _next[_previous[operation]] = operation;
        _previous[_next[operation]] = operation;
    }
}
