using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Blocks (<i>parks</i>) a simulation's thread that is stuck in a submission's endless loop or recursion, and later tries to end
/// that thread.</summary>
/// <remarks>
/// <para>.NET can't abort a thread, and an exception would run the student's <c>catch</c> and <c>finally</c> blocks, which could change the
/// run. So the thread first blocks in <see cref="Wait"/>. Once the run's result has been read, another thread calls <see cref="End"/>, and
/// the parked thread unwinds its stack by throwing, which frees the run's memory.</para>
/// <para>The submission may catch that exception. But Labs has instrumented its calls and loop iterations (its <i>steps</i>), and each step
/// now calls <see cref="ContinueUnwinding"/>. That method throws again in a loop iteration, but not at the start of a method.</para>
/// <para>Unwinding is best effort. If it is risky or doesn't finish, the thread stays blocked forever, because a leaked thread is better
/// than a crashed process.</para>
/// </remarks>
internal sealed class ParkedThread
{
    // A catch or finally block runs on top of the frames that are being unwound, so the stack grows whenever such a block throws. With more
    // handlers than this on the stack, unwinding could overflow it.
    private const int HandlersMax = 100;

    // A thread that is still unwinding after this many steps or exceptions is blocked forever.
    private const int StepsMax = 100_000;
    private const int ThrowsMax = 100;

    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(2);
    private static int _count;

    private readonly Thread _thread = Thread.CurrentThread;
    private readonly TaskCompletionSource _released = new();
    private readonly bool _canUnwind;
    private readonly bool _isInStateMachine;
    private int _steps;
    private int _throws;

    /// <summary>Registers the calling thread as parked, and decides whether it can be unwound later. This doesn't block yet.</summary>
    /// <param name="frames">The submission's frames on the thread's stack, innermost first.</param>
    public ParkedThread(StackFrame[] frames)
    {
        int handlers = frames.CountBy(frame => frame.GetMethod()!)
            .Sum(method => method.Value * (method.Key.GetMethodBody()?.ExceptionHandlingClauses.Count ?? 0));
        // If an exception left a static constructor, the runtime would cache it and throw it again in all later runs.
        _canUnwind = handlers <= HandlersMax && !StaticConstructorGuard.IsRunning;
        // The thread may have been stopped at the very start of an async method, where throwing is unsafe (see ContinueUnwinding).
        _isInStateMachine = frames.FirstOrDefault()?.GetMethod()?.Name == nameof(IAsyncStateMachine.MoveNext);
        Interlocked.Increment(ref _count);
    }

    /// <summary>The number of parked threads in this process that have not ended.</summary>
    public static int Count => Volatile.Read(ref _count);

    /// <summary>The calling thread's instance, if that thread has been released and is unwinding its stack; otherwise null.</summary>
    [field: ThreadStatic]
    public static ParkedThread? Unwinding { get; private set; }

    /// <summary>Blocks the thread until <see cref="End"/> is called, and then begins to unwind its stack.</summary>
    public void Wait()
    {
        // The simulator's context (TurnContext) throws if code blocks, so remove it while waiting.
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        _released.Task.Wait();
        SynchronizationContext.SetSynchronizationContext(context);
        Unwinding = this;
        ContinueUnwinding(canThrow: !_isInStateMachine);
    }

    /// <summary>Throws to keep the thread unwinding, or blocks it forever if it has run too long or its stack is nearly full.</summary>
    /// <param name="canThrow">Whether an exception is safe here. At the start of an async method's <c>MoveNext</c>, outside the compiler's
    /// try block, an exception could end the process.</param>
    public void ContinueUnwinding(bool canThrow)
    {
        _steps++;
        if (_steps > StepsMax || _throws > ThrowsMax || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
            Thread.Sleep(Timeout.Infinite);
        if (!canThrow)
            return;
        _throws++;
        throw new OperationCanceledException("The run is over.");
    }

    /// <summary>Releases the thread if it can be unwound, and waits briefly for it to end.</summary>
    /// <remarks>Don't read the run's world afterwards, because the student's <c>catch</c> and <c>finally</c> blocks run.</remarks>
    public void End()
    {
        if (!_canUnwind)
            return;
        _released.SetResult();
        bool hasEnded = _thread.Join(JoinTimeout);
        if (hasEnded)
            Interlocked.Decrement(ref _count);
    }
}
