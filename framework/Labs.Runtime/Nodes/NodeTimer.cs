namespace Labs.Runtime;

/// <summary>A timer whose callback is a turn of its node.</summary>
internal sealed class NodeTimer(RealNode node, NodeClock clock, TimerCallback callback, object? state) : ITimer
{
    private CancelableEvent? _alarm;
    private TimeSpan _period;
    private bool _isDisposed;

    public bool Change(TimeSpan dueTime, TimeSpan period)
    {
        if (!TryStop())
            return false;
        _period = period;
        if (dueTime != Timeout.InfiniteTimeSpan)
            _alarm = node.PostAfter(dueTime, Fire);
        else if (state?.GetType().DeclaringType == typeof(PeriodicTimer))
            clock.IdleTimers.Add(this);
        return true;
    }

    public void Dispose()
    {
        if (TryStop())
            _isDisposed = true;
    }

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    private bool TryStop()
    {
        // A finalizer may dispose of a timer on another thread. The timer then keeps running, as in the simulation.
        if (!node.IsOnLoop || _isDisposed)
            return false;
        _alarm?.Cancel();
        _alarm = null;
        clock.IdleTimers.Remove(this);
        return true;
    }

    private void Fire(object? unused)
    {
        _alarm = _period > TimeSpan.Zero ? node.PostAfter(_period, Fire) : null;
        callback(state);
    }
}
