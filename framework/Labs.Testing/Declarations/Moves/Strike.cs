namespace Labs.Testing;

/// <summary>A fault that happens once, at one of the next points.</summary>
/// <param name="points">The number of that point, from 1.</param>
/// <param name="counts">Whether a point is counted. The points of heartbeats never are.</param>
internal sealed class Strike(int points, Func<SearchPoint, bool> counts, Action<SearchPoint> fault)
{
    private int _pointsLeft = points;

    public void At(SearchPoint point)
    {
        if (_pointsLeft == 0 || point.IsIdle || !counts(point))
            return;
        _pointsLeft--;
        if (_pointsLeft == 0)
            fault(point);
    }
}
