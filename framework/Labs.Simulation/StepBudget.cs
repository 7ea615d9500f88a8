using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Counts the steps of a submission, to detect endless loops in the same way on every machine.</summary>
/// <remarks>The weaver adds calls to this class when it loads a submission. When the budget is used up, the thread is parked forever. An
/// exception would run the student's <c>catch</c> and <c>finally</c> blocks.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class StepBudget
{
    [ThreadStatic]
    private static long _left;

    [ThreadStatic]
    private static Kernel? _kernel;

    [ThreadStatic]
    private static nuint _stackEnd;

    /// <summary>The number of parked threads in this process.</summary>
    /// <remarks>Each keeps its stack and its run until the process ends.</remarks>
    public static int ParkedThreads => Volatile.Read(ref _parkedThreads);

    private static int _parkedThreads;

    /// <summary>Counts a backward branch.</summary>
    public static void Tick()
    {
        if (--_left < 0)
            UsedUp();
    }

    /// <summary>Counts a method call, and checks the stack's size.</summary>
    public static unsafe void Enter()
    {
        if (--_left < 0)
            UsedUp();
        // RuntimeHelpers.TryEnsureSufficientExecutionStack takes ten times as long.
        byte here;
        if ((nuint)(&here) < _stackEnd)
            StackUsedUp();
    }

    internal static long Left => _left;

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
        _left = steps;
    }

    /// <summary>Reduces the number of remaining steps.</summary>
    /// <remarks>The next step parks the thread if none are left.</remarks>
    internal static void Charge(long steps) => _left -= steps;

    /// <summary>Limits the remaining steps after the run is over.</summary>
    internal static void Limit(long steps) => _left = Math.Min(_left, steps);

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void UsedUp()
    {
        if (_kernel is { } kernel)
            Park(
                kernel,
                "is stuck in a loop that never ends, so virtual time doesn't advance; fix its condition, or await node.Delay in it if it should continue",
                isStackFull: false);
        // A thread without a kernel has left the simulation, which is reported separately.
        _left = long.MaxValue;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void StackUsedUp()
    {
        if (_kernel is { } kernel)
            Park(kernel, "filled its stack: a method calls itself without end; end the recursion", isStackFull: true);
    }

    private static void Park(Kernel kernel, string what, bool isStackFull)
    {
        _kernel = null;
        Interlocked.Increment(ref _parkedThreads);
        kernel.ThreadParked(what, isStackFull);
        Thread.Sleep(Timeout.Infinite);
    }
}
