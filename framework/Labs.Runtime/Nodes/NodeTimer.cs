namespace Labs.Runtime;

/// <summary>A timer that a student's code creates through its node's clock in a real process.</summary>
/// <remarks>A node's code must never run concurrently with itself. So the callback runs on the event loop, the one thread of all nodes in
/// the process, and not on the thread pool. <c>node.PostAfter</c> schedules each firing there.</remarks>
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
        // A timer with an infinite due time is not scheduled, so the loop holds no reference to it. If a PeriodicTimer's timer were garbage
        // collected, a finalizer could end a pending wait on another thread, so IdleTimers keeps it alive. Such a timer is recognized by
        // its state, whose class is nested in PeriodicTimer.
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
        // A finalizer may dispose of a timer on another thread. The timer then keeps running, as in the simulator.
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
