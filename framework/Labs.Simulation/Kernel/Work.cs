namespace Labs.Simulation;

/// <summary>An entry of the event queue.</summary>
/// <param name="Owner">The incarnation whose event it is; null for the simulator's own events.</param>
/// <param name="RunsNodeCode">Whether the callback runs the owner's code, instead of only completing a task that it awaits.</param>
/// <param name="Segment">The <see cref="CauseTracker.Segment"/> that queued it, from which a traced run learns its cause.</param>
internal readonly record struct Work(
    Incarnation? Owner, SendOrPostCallback Run, object? State, bool RunsNodeCode, int Segment = CauseTracker.NoSegment)
{
    /// <summary>Whether the event was canceled, or its owner has crashed. It then doesn't run, or count as an event.</summary>
    public bool IsObsolete => State is CancelableEvent { IsCancelled: true } || Owner is { IsAlive: false };
}

/// <summary>A scheduled event that can be canceled.</summary>
internal sealed class CancelableEvent(SendOrPostCallback callback, object? state)
{
    public static readonly SendOrPostCallback Fire = static alarm => ((CancelableEvent)alarm!).FireNow();

    private SendOrPostCallback? _callback = callback;
    private object? _state = state;

    public bool IsCancelled => _callback is null;

    /// <summary>Cancels the event.</summary>
    /// <remarks>It stays in the queue until its time, but releases its references now.</remarks>
    public void Cancel() => (_callback, _state) = (null, null);

    private void FireNow() => _callback?.Invoke(_state);
}
