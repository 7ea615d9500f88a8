using System.Diagnostics.Tracing;

namespace Labs.Simulation;

/// <summary>Fails the run when a node's code hands work to the thread pool or sets a real timer, whose timing no seed controls.</summary>
/// <remarks>.NET writes a diagnostic event, synchronously on the calling thread, whenever work is queued to the pool or a timer is set. A
/// simulation's thread never needs either, so a single such event proves that the code has left the simulation. The student's line is still
/// on the stack at that moment, and the failure can be replayed like any other. One listener serves the whole process, and a thread-static
/// field says which run an event belongs to.</remarks>
internal sealed class UncontrolledWork : EventListener
{
    public const string Causes =
        "Likely causes: cancelling a Channel's read or write, Task.Run, Task.Delay, a Timer, ConfigureAwait(false), ContinueWith, " +
        "CancelAfter, SemaphoreSlim, a TaskCompletionSource that runs continuations asynchronously. Use node.Start, node.Delay and plain await.";

    // The keywords ThreadPool (0x02) and ThreadTransfer (0x10) of .NET's FrameworkEventSource. Timers write ThreadTransfer events.
    private const EventKeywords PoolAndTimers = (EventKeywords)0x12;
    private static readonly UncontrolledWork Listener = new();

    [ThreadStatic]
    private static Kernel? _kernel;

    // True while this thread is queuing empty work items to test the listener.
    [ThreadStatic]
    private static bool _isTestingListener;

    // Whether such a test has produced an event, which shows that the listener works.
    private static volatile bool _isListenerActive;

    /// <summary>Assigns the calling thread to a kernel; null for none.</summary>
    public static void Watch(Kernel? kernel)
    {
        if (!_isListenerActive)
            WaitUntilListenerIsActive();
        _kernel = kernel;
    }

    /// <summary>Queues empty work items until the listener receives an event for one of them.</summary>
    /// <remarks>The pool checks for new listeners only from time to time, and work queued before then would go undetected.</remarks>
    private static void WaitUntilListenerIsActive()
    {
        // Reading the static field makes sure that the listener has been created.
        GC.KeepAlive(Listener);
        _isTestingListener = true;
        while (!_isListenerActive)
        {
            ThreadPool.UnsafeQueueUserWorkItem(static _ => { }, null);
            Thread.Yield();
        }

        _isTestingListener = false;
    }

    /// <summary>Ends the run because the code on the current stack has left the simulation.</summary>
    /// <remarks>This only sets the run's verdict. It doesn't throw, so the offending code continues.</remarks>
    /// <param name="what">What the code did, as a phrase that follows "it", such as "blocked its thread".</param>
    /// <param name="fix">Advice for the student, in whole sentences.</param>
    public static void Fail(Incarnation node, string what, string fix)
    {
        var frames = StudentFrames.DescribeCurrentStack();
        var how = frames.Length == 0
            ? "code that waited for a delay or a call continued on the thread pool"
            : $"it {what} ({frames.Split('\n')[0].Trim()})";
        var reason = $"{node.Node.Address} left the simulation: {how}. {fix}";
        // The tester is the node that runs the scenario, so the mistake is the suite's and must not count against the submission.
        if (node.IsTester)
            node.Kernel.Judge.Stop(new RunEnd.Aborted(new InvalidOperationException(reason)));
        else
            node.Kernel.Judge.Fail(FailureKind.LeftSimulation, reason, frames);
    }

    /// <inheritdoc/>
    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (string.Equals(eventSource.Name, "System.Diagnostics.Eventing.FrameworkEventSource", StringComparison.Ordinal))
            EnableEvents(eventSource, EventLevel.Verbose, PoolAndTimers);
    }

    /// <inheritdoc/>
    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        _isListenerActive |= _isTestingListener;
        // This runs for events on every thread of the process. Only the code of a live node in an unfinished run is at fault.
        if (_kernel is not { IsOver: false, Current: { IsAlive: true } node })
            return;
        var what = string.Equals(eventData.EventName, "ThreadTransferSend", StringComparison.Ordinal)
            ? "set a wall-clock timer" : "handed work to the thread pool";
        Fail(node, what, Causes);
    }
}
