namespace Labs.Checking.Search;

/// <summary>The longest legal order that a search has found so far. If the history is illegal, this is the evidence.</summary>
/// <param name="trail">The search's present order, which the search keeps changing.</param>
internal sealed class LongestOrder(TrailEntry[] trail)
{
    private readonly TrailEntry[] _entries = new TrailEntry[trail.Length];
    private int _length;

    // The number of entries at the start that still equal those of the trail, and so need not be copied again.
    private int _sharedLength;

    /// <summary>The order's <see cref="Position.Frontier"/>, by which orders are compared.</summary>
    public int Frontier { get; private set; }

    /// <summary>The numbers of its operations, without the dropped ones.</summary>
    public IEnumerable<int> Operations => _entries.Take(_length).Where(entry => !entry.IsDropped).Select(entry => entry.Operation);

    public void KeepIfLonger(int frontier, int trailLength)
    {
        if (frontier <= Frontier) return;
        Frontier = frontier;
        Array.Copy(trail, _sharedLength, _entries, _sharedLength, trailLength - _sharedLength);
        _length = _sharedLength = trailLength;
    }

    /// <summary>Must be called whenever the search has taken back operations.</summary>
    public void TrailWasCutTo(int trailLength) => _sharedLength = Math.Min(_sharedLength, trailLength);
}

/// <summary>An operation that the search has done, or has dropped because it may not have happened.</summary>
internal readonly record struct TrailEntry(int Operation, bool IsDropped);
