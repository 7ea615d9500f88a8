using System.Diagnostics;
using System.Globalization;

namespace Labs.Simulation;

/// <summary>The thread on which a run's event loop runs. It also gets the run out of a submission's endless loop or recursion.</summary>
/// <remarks>
/// <para>Labs adds a counter to each loop and method of a submission (<see cref="StepBudget"/>), and each count is a <i>step</i>. If code
/// uses up its steps or its stack, it must be stopped. An exception wouldn't do, because the code could catch it. So the counter calls
/// <see cref="Park"/>, which blocks the thread right there. This is why a run never borrows its caller's thread.</para>
/// <para>A parked thread waits until the run's result has been read. <see cref="EndParkedThreads"/> then lets it <i>unwind</i>: it throws
/// exceptions until its stack is empty, which frees the run's memory.</para>
/// <para>A change must keep two rules: only one thread runs events at a time, and an unwinding thread runs no check.</para>
/// </remarks>
#pragma warning disable CA1001 // Disposing of _isRunOver would free nothing, and an unwinding thread may still set it.
internal sealed class KernelThread(Kernel kernel)
#pragma warning restore CA1001
{
    private const string InEndlessLoop = "is stuck in a loop that never ends, so virtual time doesn't advance; "
        + "fix its condition, or await node.Delay in it if it should continue";

    private const int StackBytes = 16 * 1024 * 1024;

    // The limit is low, because the report must read a full stack, which is slow. The rest of the stack is for our code and .NET's.
    private const int StackBytesOfSubmission = 4 * 1024 * 1024;

    private readonly ManualResetEventSlim _isRunOver = new();
    private readonly List<ParkedThread> _parked = [];

    // The one thread that may touch the simulation: its creator before the run, then the loop's thread, and none after the run.
    private volatile Thread? _thread = Thread.CurrentThread;

    /// <summary>Whether the calling thread is the one that may touch the simulation.</summary>
    public bool IsCurrent => Thread.CurrentThread == _thread;

    /// <summary>The thread's execution context before its first event. Each event starts from it.</summary>
    public ExecutionContext InitialContext { get; private set; } = null!;

    /// <summary>Whether code has been stopped as an endless loop, even if that hasn't failed the run.</summary>
    public bool HasMetLoop => _parked.Count > 0 || kernel.Judge.End is RunEnd.Looped;

    /// <summary>Runs the event loop on a new thread, and blocks the caller until the run is over.</summary>
    public void RunToEnd()
    {
        // The hooks that record fields are switched on for the whole process, and only while some run needs them.
        if (kernel.Fields is not null)
            FieldMarks.BeginRun();
        StartThread();
        _isRunOver.Wait();
        if (kernel.Fields is not null)
            FieldMarks.EndRun();
        _thread = null;
    }

    /// <summary>Blocks the calling thread, on which a submission has used up its steps or its stack. Usually, the run then fails.</summary>
    /// <remarks>The call ends only after <see cref="EndParkedThreads"/>.</remarks>
    public void Park(bool isStackFull)
    {
        var overrun = StepBudget.Overrun;
        // With no steps left, the submission's next step after the wait continues the unwinding.
        RemoveHooks(stepsLeft: 0);
        var frames = StudentFrames.OnStack(needsLines: !isStackFull);
        var parked = new ParkedThread(frames);
        _parked.Add(parked);
        // The code of a crashed node runs to the end of its turn, but must not fail the run. However, if the scenario is running a nested
        // event loop, the scenario itself is on this stack, and so the run can't go on.
        if (kernel.Current is { IsAlive: false } && !kernel.IsInNestedLoop)
        {
            kernel.Loops.Finder.Clear();
            StartThread();
        }
        else
        {
            FailRun(overrun, frames, isStackFull);
            _isRunOver.Set();
        }

        parked.Wait();
    }

    /// <summary>Lets the parked threads unwind. Read the run's result first, because their finally blocks may still change it.</summary>
    public void EndParkedThreads() => _parked.ForEach(parked => parked.End());

    private void StartThread()
    {
        var console = StudentConsole.Current;
        var thread = new Thread(() => RunThread(console), StackBytes) { IsBackground = true, Name = "simulation" };
        _thread = thread;
        // Unlike Start, this doesn't pass on the caller's execution context, which differs between the grader and NUnit.
        thread.UnsafeStart();
    }

    private void RunThread(TextWriter? console)
    {
        StudentConsole.Current = console;
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        CultureInfo.CurrentUICulture = CultureInfo.InvariantCulture;
        InitialContext = ExecutionContext.Capture()!;
        InstallHooks();
        try
        {
            RunEventsAndFinalChecks();
        }
        catch (Exception) when (ParkedThread.Unwinding is not null)
        {
            // The thread was parked in a final check, and has now unwound.
            return;
        }

        RemoveHooks(stepsLeft: long.MaxValue);
        _isRunOver.Set();
    }

    private void RunEventsAndFinalChecks()
    {
        try
        {
            kernel.RunEvents();
        }
        catch (Exception error)
        {
            // The exceptions of a node's code are caught in each event, so this one is from Labs or from an invariant.
            kernel.Judge.Stop(new RunEnd.Aborted(error));
        }

        if (ParkedThread.Unwinding is null)
            kernel.Judge.RunFinalChecks();
    }

    // The counters in a submission and the callbacks of .NET are static, so they find their run through thread-static fields. Each hook
    // that is installed here must be removed in RemoveHooks.
    private void InstallHooks()
    {
        SourceMarks.Kernel = kernel.IsTraced ? kernel : null;
        UncontrolledWork.Watch(kernel);
        FirstChanceExceptions.Watch(kernel);
        StepBudget.Grant(kernel, kernel.Options.StepLimitPerInstant / kernel.Options.LoopLimitDivisor);
        StepBudget.GrantStack(StackBytesOfSubmission);
    }

    private static void RemoveHooks(long stepsLeft)
    {
        UncontrolledWork.Watch(null);
        FirstChanceExceptions.Watch(null);
        SourceMarks.Kernel = null;
        StepBudget.Grant(null, stepsLeft);
    }

    private void FailRun(Overrun? overrun, StackFrame[] frames, bool isStackFull)
    {
        // A turn that exceeds another limit, such as that on messages, loses its remaining steps. The reason then names that limit.
        if (overrun is not null)
        {
            kernel.Judge.FailAtLimitOfTurn(overrun);
            return;
        }

        string problem = isStackFull ? $"filled its stack: {Recursion.Describe(frames)}; end the recursion" : InEndlessLoop;
        string details = isStackFull ? StudentFrames.Describe(frames) : kernel.Loops.Finder.DescribeOn(frames);
        kernel.Judge.FailInEndlessLoop($"{kernel.Current?.Node.Address ?? "the submission"} {problem}", details);
    }
}
