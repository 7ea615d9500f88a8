using System.Diagnostics.Tracing;

namespace Labs.Simulation;

/// <summary>Detects a node's code that leaves the simulation.</summary>
/// <remarks>The base library raises events, on the calling thread, for work on the thread pool and for real timers. A simulation's thread
/// never needs either, so a single event proves that the code left the simulation. The stack trace then contains the student's line, and
/// the failure can be replayed like any other.</remarks>
internal sealed class UncontrolledWork : EventListener
{
    public const string Causes =
        "Likely causes: cancelling a Channel's read or write, Task.Run, Task.Delay, a Timer, ConfigureAwait(false), ContinueWith, " +
        "CancelAfter, SemaphoreSlim, a TaskCompletionSource that runs continuations asynchronously. Use node.Start, node.Delay and plain await.";

    private const EventKeywords PoolAndTimers = (EventKeywords)0x12;
    private static readonly UncontrolledWork Listener = new();

    [ThreadStatic]
    private static Kernel? _kernel;

    [ThreadStatic]
    private static bool _isListening;

    private static volatile bool _isHeard;

    /// <summary>Assigns the calling thread to a kernel; null for none.</summary>
    public static void Watch(Kernel? kernel)
    {
        if (!_isHeard)
            Listen();
        _kernel = kernel;
    }

    /// <summary>Waits until the thread pool has noticed this listener.</summary>
    /// <remarks>The pool checks for listeners only from time to time, and work before that would not be detected.</remarks>
    private static void Listen()
    {
        GC.KeepAlive(Listener);
        _isListening = true;
        while (!_isHeard)
        {
            ThreadPool.UnsafeQueueUserWorkItem(static _ => { }, null);
            Thread.Yield();
        }

        _isListening = false;
    }

    /// <summary>Ends the run because the code on the current stack has left the simulation.</summary>
    public static void Fail(Incarnation node, string what, string fix)
    {
        var frames = StudentFrames.Now();
        var how = frames.Length == 0
            ? "code that waited for a delay or a call continued on the thread pool"
            : $"it {what} ({frames.Split('\n')[0].Trim()})";
        var reason = $"{node.Node.Address} left the simulation: {how}. {fix}";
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
        _isHeard |= _isListening;
        if (_kernel is not { IsOver: false, Current: { IsAlive: true } node })
            return;
        var what = string.Equals(eventData.EventName, "ThreadTransferSend", StringComparison.Ordinal)
            ? "set a wall-clock timer" : "handed work to the thread pool";
        Fail(node, what, Causes);
    }
}
