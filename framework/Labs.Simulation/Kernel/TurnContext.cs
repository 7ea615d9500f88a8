using System.Diagnostics;

namespace Labs.Simulation;

/// <summary>The synchronization context in which a node's code runs during one event (a <i>turn</i>). It sends the code after each await
/// back through the simulator's event queue, and detects blocking waits.</summary>
/// <remarks>When a task completes, .NET runs an awaiting continuation inline if the context that it captured is the current context object,
/// and otherwise calls <see cref="Post"/>. Each event therefore needs a new instance. Completing a task then doesn't run the code that
/// earlier events left waiting, so code between two awaits is atomic, and each resumption is an event that the seed can order.</remarks>
internal sealed class TurnContext : SynchronizationContext
{
    private readonly Incarnation _owner;

    public TurnContext(Incarnation owner)
    {
        _owner = owner;
        // This makes .NET route blocking calls, such as Task.Wait, through the Wait method below.
        SetWaitNotificationRequired();
    }

    /// <summary>Queues the callback as an event for the current virtual time, unless the node has crashed or the run is over.</summary>
    public override void Post(SendOrPostCallback d, object? state) => _owner.Scheduler.Post(d, state);

    /// <summary>Runs a callback immediately, for example a cancellation token's registration that captured the context.</summary>
    /// <remarks>This is allowed only while the running code (<c>Kernel.Current</c>) is that of the same node.</remarks>
    public override void Send(SendOrPostCallback d, object? state)
    {
        if (_owner.Kernel.Current != _owner)
            throw new NotSupportedException("A node has one logical thread, so SynchronizationContext.Send can't be used. Use await.");
        d(state);
    }

    public override SynchronizationContext CreateCopy() => this;

    /// <summary>Fails the run when a node's code blocks, because all nodes share one thread and nothing could run to unblock it.</summary>
    public override int Wait(IntPtr[] waitHandles, bool waitAll, int millisecondsTimeout)
    {
        if (IsLockContention(new StackTrace(skipFrames: 1)))
            return WaitHelper(waitHandles, waitAll, millisecondsTimeout);

        if (_owner.IsAlive)
            UncontrolledWork.Fail(_owner, "blocked its thread", "Use await instead of .Result, .Wait() and the like.");
        // Failing the run doesn't stop the code, and really waiting could hang the trial forever.
        throw new InvalidOperationException("A node must not block its thread: use await.");
    }

    /// <summary>Whether the thread is only waiting to acquire a lock, as opposed to waiting for a signal in <c>Monitor.Wait</c>.</summary>
    /// <remarks>Such a wait is allowed, because .NET has internal locks that another thread may briefly hold, such as that of a parallel
    /// trial. Whether the wait happens then depends on the machine, so it must not decide a verdict.</remarks>
    private static bool IsLockContention(StackTrace stack) =>
        stack.GetFrames().Select(f => f.GetMethod()).Any(m =>
            m?.DeclaringType == typeof(Lock) ||
            m?.DeclaringType == typeof(ReaderWriterLockSlim) ||
            (m?.DeclaringType == typeof(Monitor) && !m.Name.Contains("Wait", StringComparison.Ordinal)));
}
