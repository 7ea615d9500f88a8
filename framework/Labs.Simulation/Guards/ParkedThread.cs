using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>A kernel's thread that has been stopped inside the submission's code.</summary>
/// <remarks>An exception would run the student's <c>catch</c> and <c>finally</c> blocks. So the thread waits until its run has a result,
/// and only then unwinds its stack, which frees the run's memory.</remarks>
internal sealed class ParkedThread
{
    // If a handler throws, the stack grows. Too many nested handlers could overflow it.
    private const int HandlersMax = 100;

    // Code that still runs after this many steps or exceptions is parked forever.
    private const int StepsMax = 100_000;
    private const int ThrowsMax = 100;

    private static readonly TimeSpan TimeToEnd = TimeSpan.FromSeconds(2);
    private static int _count;

    private readonly Thread _thread = Thread.CurrentThread;
    private readonly TaskCompletionSource _released = new();
    private readonly bool _canUnwind;
    private readonly bool _isInStateMachine;
    private int _steps;
    private int _throws;

    /// <summary>Registers the calling thread.</summary>
    /// <param name="frames">The submission's frames on its stack, innermost first.</param>
    public ParkedThread(StackFrame[] frames)
    {
        int handlers = frames.CountBy(frame => frame.GetMethod()!)
            .Sum(method => method.Value * (method.Key.GetMethodBody()?.ExceptionHandlingClauses.Count ?? 0));
        // The runtime would throw the exception of a static constructor again in all later runs.
        _canUnwind = handlers <= HandlersMax && !StaticConstructorGuard.IsRunning;
        _isInStateMachine = frames.FirstOrDefault()?.GetMethod()?.Name == nameof(IAsyncStateMachine.MoveNext);
        Interlocked.Increment(ref _count);
    }

    /// <summary>The number of parked threads in this process that have not ended.</summary>
    public static int Count => Volatile.Read(ref _count);

    /// <summary>The calling thread, if it is unwinding its stack; otherwise null.</summary>
    [field: ThreadStatic]
    public static ParkedThread? Unwinding { get; private set; }

    /// <summary>Blocks the thread until <see cref="End"/> is called, and then begins to unwind its stack.</summary>
    public void Wait()
    {
        // The context of a turn refuses to block.
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        _released.Task.Wait();
        SynchronizationContext.SetSynchronizationContext(context);
        Unwinding = this;
        Step(canThrow: !_isInStateMachine);
    }

    /// <summary>Handles a step that the thread takes while it unwinds.</summary>
    /// <param name="canThrow">Whether an exception is safe here. At the start of an async method's state machine, it could end the
    /// process.</param>
    public void Step(bool canThrow)
    {
        _steps++;
        if (_steps > StepsMax || _throws > ThrowsMax || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
            Thread.Sleep(Timeout.Infinite);
        if (!canThrow)
            return;
        _throws++;
        throw new OperationCanceledException("The run is over.");
    }

    /// <summary>Ends the thread if that is possible. Its world must not be read afterwards.</summary>
    public void End()
    {
        if (!_canUnwind)
            return;
        _released.SetResult();
        bool hasEnded = _thread.Join(TimeToEnd);
        if (hasEnded)
            Interlocked.Decrement(ref _count);
    }
}
