using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Counts the steps of a submission, to detect endless loops in the same way on every machine.</summary>
/// <remarks>
/// <para>When Labs loads a submission, it rewrites the compiled code, which is called <i>weaving</i>. The classes of this folder receive
/// the calls that weaving adds. They are public so that woven code can call them. The weaver is in <c>Labs.Testing</c>.</para>
/// <para>This class gets a call at the start of nearly every method, and at each round of a loop. Each is one <i>step</i>. A timeout would
/// depend on the machine, but a number of steps doesn't. If an instant of virtual time uses up its steps, <c>KernelThread</c> stops the
/// code.</para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class StepBudget
{
    [ThreadStatic]
    private static long _left;

    [ThreadStatic]
    private static Kernel? _kernel;

    [ThreadStatic]
    private static nuint _stackEnd;

    [ThreadStatic]
    private static long _watchedBelow;

    [ThreadStatic]
    private static Overrun? _overrun;

    /// <summary>The number of parked threads in this process that have not ended.</summary>
    /// <remarks>Each keeps its stack and its run.</remarks>
    public static int ParkedThreads => ParkedThread.Count;

    /// <summary>Counts a backward branch whose line is unknown.</summary>
    public static void Tick()
    {
        if (--_left < 0)
            UsedUp(isInLoop: true);
    }

    /// <summary>Counts a backward branch of the loop that begins at a line.</summary>
    public static void TickAt(string file, int line)
    {
        if (--_left < _watchedBelow)
            TickNearLimit(file, line);
    }

    /// <summary>Counts a method call, and checks the stack's size.</summary>
    public static unsafe void Enter()
    {
        if (--_left < 0)
            UsedUp(isInLoop: false);
        // RuntimeHelpers.TryEnsureSufficientExecutionStack takes ten times as long.
        byte here;
        if ((nuint)(&here) < _stackEnd)
            StackUsedUp();
    }

    internal static long Left => _left;

    /// <summary>The turn that has cost the remaining steps; null if none has.</summary>
    internal static Overrun? Overrun => _overrun;

    /// <summary>Sets the size of the stack that a submission may use on the calling thread from here on.</summary>
    internal static unsafe void GrantStack(int bytes)
    {
        byte here;
        _stackEnd = (nuint)(&here) - (nuint)bytes;
    }

    /// <summary>Sets the number of remaining steps on a kernel's thread.</summary>
    internal static void Grant(Kernel? kernel, long steps)
    {
        _kernel = kernel;
        _overrun = null;
        _left = steps;
        _watchedBelow = steps / LoopLimits.WatchedFraction;
    }

    /// <summary>Passes each round of a loop to the <see cref="LoopFinder"/>, until new steps are granted.</summary>
    internal static void WatchLoops() => _watchedBelow = long.MaxValue;

    /// <summary>Counts the end of an await. A task that is already completed doesn't end the turn.</summary>
    internal static void CountAwait() => _kernel?.LoopLimits.CountRead();

    /// <summary>Reduces the number of remaining steps.</summary>
    /// <remarks>The next step parks the thread if none are left.</remarks>
    internal static void Charge(long steps) => _left -= steps;

    /// <summary>Limits the remaining steps, and stops watching loops.</summary>
    internal static void Limit(long steps)
    {
        _left = Math.Min(_left, steps);
        _watchedBelow = 0;
    }

    /// <summary>Takes away the remaining steps, because a turn has exceeded a limit.</summary>
    internal static void End(Overrun overrun)
    {
        _overrun = overrun;
        Limit(0);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void TickNearLimit(string file, int line)
    {
        _kernel?.LoopLimits.Finder.AddRound(file, line);
        if (_left < 0)
            UsedUp(isInLoop: true);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void UsedUp(bool isInLoop)
    {
        if (ParkedThread.Unwinding is { } thread)
            thread.Step(canThrow: isInLoop);
        else if (_kernel is { } kernel)
            kernel.Thread.Park(isStackFull: false);
        // A thread without a kernel has left the simulation, which is reported separately.
        else
            _left = long.MaxValue;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void StackUsedUp() => _kernel?.Thread.Park(isStackFull: true);
}
