namespace Labs.Runtime;

/// <summary>Makes a node's <c>await</c>s resume on the event loop, and detects code that blocks the loop's thread.</summary>
/// <remarks>
/// <para>A <i>turn</i> is a node's code from one <c>await</c> to the next, and nothing may interrupt it. But a turn may complete a task
/// that other code awaits. .NET would run that code inline, in the middle of the turn, if it had captured the current context.</para>
/// <para>So the event loop installs a new instance for each turn. Code that began to wait in an earlier turn has captured another instance,
/// so .NET passes it to <see cref="Post"/>, which queues it on the loop as a separate turn.</para>
/// </remarks>
internal sealed class RealTurnContext : SynchronizationContext
{
    // WAIT_TIMEOUT, the result of WaitHelper when the time is up.
    private const int WaitTimedOut = 258;

    private readonly RealNode _owner;

    public RealTurnContext(RealNode owner)
    {
        _owner = owner;
        // Ask .NET to route blocking waits, such as Task.Result or a contended lock, through Wait below.
        SetWaitNotificationRequired();
    }

    public override void Post(SendOrPostCallback d, object? state) => _owner.Post(d, state);

    public override void Send(SendOrPostCallback d, object? state)
    {
        if (!_owner.IsOnLoop)
            throw new NotSupportedException("A node has one logical thread, so SynchronizationContext.Send can't be used. Use await.");
        d(state);
    }

    public override SynchronizationContext CreateCopy() => this;

    /// <summary>Allows a short blocking wait, and throws an exception if the wait goes on for too long.</summary>
    /// <remarks>Not every wait is an error, because the base library may block for a moment to get a lock. A long wait means that the
    /// student's code blocks the only thread that could end the wait.</remarks>
    public override int Wait(IntPtr[] waitHandles, bool waitAll, int millisecondsTimeout)
    {
        // A watchdog aborts any turn that lasts TurnTimeMax. Give up well before that, so that the student gets the more specific message
        // below.
        int limitMilliseconds = (int)_owner.Host.Options.TurnTimeMax.TotalMilliseconds / 2;
        if (millisecondsTimeout >= 0 && millisecondsTimeout <= limitMilliseconds)
            return WaitHelper(waitHandles, waitAll, millisecondsTimeout);
        int result = WaitHelper(waitHandles, waitAll, limitMilliseconds);
        return result != WaitTimedOut ? result : throw new InvalidOperationException(
            "The code blocked its thread. Use await instead of .Result, .Wait() and the like.");
    }
}
