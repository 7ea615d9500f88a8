using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Counts the work of a submission, to detect endless loops and recursion in the same way on every machine.</summary>
/// <remarks>
/// <para>When Labs loads a submission, it rewrites (<i>weaves</i>) the compiled code to call the public methods of this class: at the start
/// of nearly every method, and in each iteration of a loop. Each call is one <i>step</i>. A timeout would depend on the machine, but a
/// number of steps doesn't. The weaver is in <c>Labs.Testing</c>, and the classes of this folder are public so that woven code can call
/// them.</para>
/// <para>Each instant of virtual time gets a new budget of steps. If the code uses them up, its thread is <i>parked</i> (blocked), which
/// usually fails the run. Throwing wouldn't do, because the code could catch the exception. After the run, the thread is released, and
/// throws to unwind its stack, so that its memory is freed.</para>
/// <para>The state is thread-static, because each run has its own thread. The hooks are extremely hot, so they must stay small enough to be
/// inlined, with the rare cases in separate methods.</para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class StepBudget
{
    // The remaining steps. The budget is used up when this becomes negative.
    [ThreadStatic]
    private static long _stepsLeft;

    // The simulator that runs on this thread; null if there is none.
    [ThreadStatic]
    private static Kernel? _kernel;

    // The lowest stack address that a submission may use, since the stack grows downwards. 0 means no limit.
    [ThreadStatic]
    private static nuint _stackLimit;

    // Once fewer steps than this are left, each loop iteration is reported to the LoopFinder, which works out the loop to blame. Reporting
    // is slow, so it normally covers only the last part of a budget. This value must never be negative, because TickAt relies on the same
    // comparison to notice that the budget is used up.
    [ThreadStatic]
    private static long _watchedBelow;

    [ThreadStatic]
    private static TurnOverrun? _overrun;

    /// <summary>The number of parked threads in this process that have not ended.</summary>
    /// <remarks>Each of them keeps its stack and its whole run in memory.</remarks>
    public static int ParkedThreads => ParkedThread.Count;

    /// <summary>Counts an iteration (a backward branch) of a loop whose source line is unknown.</summary>
    public static void Tick()
    {
        if (--_stepsLeft < 0)
            OnStepsUsedUp(isInLoop: true);
    }

    /// <summary>Counts an iteration of the loop that begins at the given line.</summary>
    public static void TickAt(string file, int line)
    {
        if (--_stepsLeft < _watchedBelow)
            TickNearLimit(file, line);
    }

    /// <summary>Counts a method call, and checks that the stack has not grown too deep.</summary>
    public static unsafe void Enter()
    {
        if (--_stepsLeft < 0)
            OnStepsUsedUp(isInLoop: false);
        // A local's address serves as the stack pointer. RuntimeHelpers.TryEnsureSufficientExecutionStack takes ten times as long.
        byte here;
        if ((nuint)(&here) < _stackLimit)
            OnStackUsedUp();
    }

    internal static long StepsLeft => _stepsLeft;

    /// <summary>The exceeded limit for which <see cref="Exhaust"/> has taken away the remaining steps; null if it hasn't.</summary>
    internal static TurnOverrun? Overrun => _overrun;

    /// <summary>Lets a submission use the given number of bytes of the calling thread's stack, counted from the current depth.</summary>
    internal static unsafe void GrantStack(int bytes)
    {
        byte here;
        _stackLimit = (nuint)(&here) - (nuint)bytes;
    }

    /// <summary>Replaces the calling thread's budget with a new one. A null kernel detaches the thread from its run.</summary>
    internal static void Grant(Kernel? kernel, long steps)
    {
        _kernel = kernel;
        _overrun = null;
        _stepsLeft = steps;
        _watchedBelow = steps / LoopLimits.WatchDivisor;
    }

    /// <summary>Reports every loop iteration to the <see cref="LoopFinder"/>, however many steps are left, until the next
    /// <see cref="Grant"/> or <see cref="Limit"/>.</summary>
    internal static void WatchLoops() => _watchedBelow = long.MaxValue;

    /// <summary>Counts a finished await towards the limit on awaits and reads (such as of the clock) within one event.</summary>
    /// <remarks>Awaiting a completed task doesn't yield, so a loop around such an await is still endless.</remarks>
    internal static void CountAwait() => _kernel?.LoopLimits.CountRead();

    /// <summary>Deducts steps for an expensive operation. A negative number adds steps.</summary>
    /// <remarks>This never parks the thread itself. The next step does, if none are left.</remarks>
    internal static void Charge(long steps) => _stepsLeft -= steps;

    /// <summary>Caps the remaining steps, and stops reporting loop iterations ahead of the limit.</summary>
    internal static void Limit(long steps)
    {
        _stepsLeft = Math.Min(_stepsLeft, steps);
        _watchedBelow = 0;
    }

    /// <summary>Takes away the remaining steps, so that the next step parks the thread. This is how other limits stop the code, such as the
    /// limit on messages that are sent without an await.</summary>
    internal static void Exhaust(TurnOverrun overrun)
    {
        _overrun = overrun;
        Limit(0);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void TickNearLimit(string file, int line)
    {
        _kernel?.LoopLimits.Finder.CountIteration(file, line);
        if (_stepsLeft < 0)
            OnStepsUsedUp(isInLoop: true);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void OnStepsUsedUp(bool isInLoop)
    {
        // Unwinding is set if this thread was parked, and has been released after its run. It has no steps left, so each step comes here,
        // and may throw again in case the code has caught the last exception. Throwing is safe in a loop, but at the start of an async
        // method it could end the process.
        if (ParkedThread.Unwinding is { } thread)
            thread.ContinueUnwinding(canThrow: isInLoop);
        else if (_kernel is { } kernel)
            kernel.Thread.Park(isStackFull: false);
        // A thread without a kernel is outside the simulation, so it gets no limit. Code that escapes to it is reported separately.
        else
            _stepsLeft = long.MaxValue;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void OnStackUsedUp() => _kernel?.Thread.Park(isStackFull: true);
}
