namespace Labs.Runtime;

/// <summary>A timer of <see cref="NodeClock"/>, whose callback runs on the event loop as the node's own code, and not on the thread
/// pool.</summary>
internal sealed class NodeTimer(RealNode node, NodeClock clock, TimerCallback callback, object? state) : ITimer
{
    // The next firing; null while the timer is stopped.
    private DelayedWork? _alarm;

    private TimeSpan _period;
    private bool _isDisposed;

    public bool Change(TimeSpan dueTime, TimeSpan period)
    {
        if (!TryStop())
            return false;
        _period = period;
        // A timer with an infinite due time is not scheduled. If it belongs to a PeriodicTimer, which passes an object of a nested class as
        // the state, it must still be kept alive; see NodeClock.IdleTimers.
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

    // Cancels the next firing. Returns false, and does nothing, if the timer is disposed or the caller is not on the event loop.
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
        // Schedule the next firing first, so that the callback can cancel or change it. A zero or infinite (negative) period fires once.
        _alarm = _period > TimeSpan.Zero ? node.PostAfter(_period, Fire) : null;
        callback(state);
    }
}
