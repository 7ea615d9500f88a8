namespace Labs.Simulation;

/// <summary>One event in the simulator's queue: a callback to run at a virtual time, such as a timer or the code after an await.</summary>
/// <param name="Owner">The incarnation (one life of a node) that the event belongs to. The event waits while that node is paused, and is
/// discarded if it crashes. Null for the simulator's own events, such as the arrival of a message.</param>
/// <param name="RunsNodeCode">Whether the callback runs the owner's code, which may change the node's state, so that invariants must be
/// checked afterwards. False if it only completes a task that the owner awaits.</param>
/// <param name="Segment">The stretch of execution (<see cref="CauseTracker.Segment"/>) that queued the event. It lets a failure report
/// trace the event back to its cause, and never affects the run.</param>
internal readonly record struct QueuedEvent(
    Incarnation? Owner, SendOrPostCallback Run, object? State, bool RunsNodeCode, int Segment = CauseTracker.NoSegment)
{
    /// <summary>Whether the event was canceled or its owner has crashed. The event loop then skips it without counting it.</summary>
    public bool IsObsolete => State is CancelableCallback { IsCancelled: true } || Owner is { IsAlive: false };
}

/// <summary>A callback that can be canceled after it has been queued, such as the timeout of a call.</summary>
/// <remarks>Queue it as the <see cref="QueuedEvent.State"/> of an event whose <see cref="QueuedEvent.Run"/> is <see cref="Fire"/>. That is
/// where <see cref="QueuedEvent.IsObsolete"/> looks for it.</remarks>
internal sealed class CancelableCallback(SendOrPostCallback callback, object? state)
{
    public static readonly SendOrPostCallback Fire = static cancelable => ((CancelableCallback)cancelable!).FireNow();

    private SendOrPostCallback? _callback = callback;
    private object? _state = state;

    public bool IsCancelled => _callback is null;

    /// <summary>Cancels the event. Its entry stays in the queue until it is due, but releases the callback and state at once.</summary>
    public void Cancel() => (_callback, _state) = (null, null);

    private void FireNow() => _callback?.Invoke(_state);
}
