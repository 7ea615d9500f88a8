namespace Labs.Checking.Search;

/// <summary>Circular doubly linked lists (<i>rings</i>) of operation numbers, which let a backtracking search remove an operation and put
/// it back in constant time.</summary>
/// <remarks>These are Knuth's dancing links: a removed operation keeps its links to its neighbours. Operations must therefore be restored
/// in the reverse order of their removal.</remarks>
internal readonly struct DancingLinks
{
    private readonly int[] _next;
    private readonly int[] _previous;

    /// <summary>Creates empty rings.</summary>
    /// <remarks>The operations have the numbers 0 to count - 1. Ring r begins and ends at a sentinel, its <i>head</i>, whose number is
    /// count + r.</remarks>
    public DancingLinks(int count, int rings)
    {
        _next = new int[count + rings];
        _previous = new int[count + rings];
        for (int head = count; head < count + rings; head++) _next[head] = _previous[head] = head;
    }

    /// <summary>Appends an operation to the ring whose head has the number <paramref name="ring"/>.</summary>
    public void Add(int operation, int ring)
    {
        (_previous[operation], _next[operation]) = (_previous[ring], ring);
        Restore(operation);
    }

    /// <summary>Returns the successor of an operation or a head. The successor of a ring's last operation is the head.</summary>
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
