namespace Labs.Testing;

/// <summary>A countdown that injects a fault once, in the middle of a step, at the n-th matching <see cref="SearchPoint"/>.</summary>
/// <remarks>A <i>point</i> is a moment just before a message arrives, or just after a node has sent or saved something. Install
/// <see cref="OnPoint"/> with <see cref="PointHooks.OnPoint"/>. If too few points follow, the fault never happens.</remarks>
/// <param name="points">Which matching point gets the fault; 1 is the next.</param>
/// <param name="isCounted">Whether a point matches. Idle points, those of repeated messages such as heartbeats, never do.</param>
internal sealed class FaultCountdown(int points, Func<SearchPoint, bool> isCounted, Action<SearchPoint> fault)
{
    private int _pointsLeft = points;

    public void OnPoint(SearchPoint point)
    {
        if (_pointsLeft == 0 || point.IsIdle || !isCounted(point))
            return;
        _pointsLeft--;
        if (_pointsLeft == 0)
            fault(point);
    }
}
