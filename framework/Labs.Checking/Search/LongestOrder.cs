namespace Labs.Checking.Search;

/// <summary>Keeps a copy of the legal order of operations with which a linearizability search has got furthest.</summary>
/// <remarks>If the history is not linearizable, the report shows this order and the operation that can't follow it. The search keeps
/// extending and undoing its current order, the <i>trail</i>. To save time, each copy takes only the entries that have changed since the
/// previous copy.</remarks>
/// <param name="trail">The search's own array, which it changes in place.</param>
internal sealed class LongestOrder(TrailEntry[] trail)
{
    private readonly TrailEntry[] _entries = new TrailEntry[trail.Length];
    private int _length;

    // The number of entries at the start that still equal those of the trail, and so need not be copied again.
    private int _sharedLength;

    /// <summary>How far the order got, as the number of operations that it covers without a gap when they are listed by return
    /// time.</summary>
    /// <remarks>For example, if A, B and C return in this order, the order "C, A" has the frontier 1. Orders are compared by their
    /// frontiers, and not by their lengths.</remarks>
    public int Frontier { get; private set; }

    /// <summary>The order, as indexes into <see cref="SearchInput.Operations"/>, without the dropped operations.</summary>
    public IEnumerable<int> Operations => _entries.Take(_length).Where(entry => !entry.IsDropped).Select(entry => entry.Operation);

    public void KeepIfLonger(int frontier, int trailLength)
    {
        if (frontier <= Frontier) return;
        Frontier = frontier;
        Array.Copy(trail, _sharedLength, _entries, _sharedLength, trailLength - _sharedLength);
        _length = _sharedLength = trailLength;
    }

    /// <summary>Must be called whenever the search has backtracked, or the next copy would keep stale entries.</summary>
    public void TrailWasCutTo(int trailLength) => _sharedLength = Math.Min(_sharedLength, trailLength);
}

/// <summary>An operation that the search has put in its order, or has <i>dropped</i> by assuming that it never took effect.</summary>
internal readonly record struct TrailEntry(int Operation, bool IsDropped);
