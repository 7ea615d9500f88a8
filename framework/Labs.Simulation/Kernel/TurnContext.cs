using System.Diagnostics;

namespace Labs.Simulation;

/// <summary>The synchronization context of a single event.</summary>
/// <remarks>Each event has a new object because the base library runs a continuation directly only if its context is the current object. So
/// completing a task never runs another activity immediately, code between two awaits is atomic, and each resumption is an event that the
/// seed can order.</remarks>
internal sealed class TurnContext : SynchronizationContext
{
    private readonly Incarnation _owner;

    public TurnContext(Incarnation owner)
    {
        _owner = owner;
        // Blocking calls then ask this context to wait, which detects them.
        SetWaitNotificationRequired();
    }

    public override void Post(SendOrPostCallback d, object? state) => _owner.Scheduler.Post(d, state);

    /// <summary>Runs a callback immediately, for example a cancellation token's registration that captured the context.</summary>
    public override void Send(SendOrPostCallback d, object? state)
    {
        if (_owner.Kernel.Current != _owner)
            throw new NotSupportedException("A node has one logical thread, so SynchronizationContext.Send can't be used. Use await.");
        d(state);
    }

    public override SynchronizationContext CreateCopy() => this;

    public override int Wait(IntPtr[] waitHandles, bool waitAll, int millisecondsTimeout)
    {
        if (IsLockContention(new StackTrace(1)))
            return WaitHelper(waitHandles, waitAll, millisecondsTimeout);

        if (_owner.IsAlive)
            UncontrolledWork.Fail(_owner, "blocked its thread", "Use await instead of .Result, .Wait() and the like.");
        // The run has already failed, but a wait without end would hang the trial.
        throw new InvalidOperationException("A node must not block its thread: use await.");
    }

    /// <summary>Whether the base library waits for an internal lock, which another trial's thread may hold.</summary>
    /// <remarks>Such a wait is allowed.</remarks>
    private static bool IsLockContention(StackTrace stack) =>
        stack.GetFrames().Select(f => f.GetMethod()).Any(m =>
            m?.DeclaringType == typeof(Lock) ||
            (m?.DeclaringType == typeof(Monitor) && !m.Name.Contains("Wait", StringComparison.Ordinal)));
}
