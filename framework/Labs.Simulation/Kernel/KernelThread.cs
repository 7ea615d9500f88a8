using System.Diagnostics;
using System.Globalization;

namespace Labs.Simulation;

/// <summary>Runs the event loop on a dedicated thread, so that a run can end even if a submission loops or recurses forever.</summary>
/// <remarks>
/// <para>Labs instruments a submission to count its method calls and loop iterations, which are called <i>steps</i>
/// (<see cref="StepBudget"/>). Code that uses up its steps or its stack must be stopped. An exception wouldn't do, because the code could
/// catch it. So the counter calls <see cref="Park"/>, which blocks the thread right there. This is why a run never borrows its caller's
/// thread.</para>
/// <para>For each thread, there are three cases:</para>
/// <list type="number">
/// <item>Usually, it runs all events, then the checks of the finished run (such as linearizability), and wakes the caller.</item>
/// <item>If a live node's code must be stopped, the thread fails the run, wakes the caller, and is parked.</item>
/// <item>A node that crashes in the middle of an event still runs until its next await, but must not fail the run. If that code must be
/// stopped, the thread is parked, and a new thread continues with the next event (if possible; else case 2 applies).</item>
/// </list>
/// <para>After the run's result has been read, <see cref="EndParkedThreads"/> releases each parked thread to free its memory. The thread
/// then <i>unwinds</i> its stack by throwing, which does no harm by then. <see cref="ParkedThread.Unwinding"/> identifies such a thread.
/// If unwinding is risky or takes too long, the thread stays blocked.</para>
/// <para>A change must keep two rules. Once a thread has started its replacement or woken the caller, it must touch nothing but its own
/// <see cref="ParkedThread"/> until it is released; that is why no lock is needed. And an unwinding thread must run none of the scenario's
/// checks.</para>
/// </remarks>
#pragma warning disable CA1001 // Disposing of _isRunOver would free nothing, and an unwinding thread may still set it.
internal sealed class KernelThread(Kernel kernel)
#pragma warning restore CA1001
{
    private const string EndlessLoopMessage = "is stuck in a loop that never ends, so virtual time doesn't advance; "
        + "fix its condition, or await node.Delay in it if it should continue";

    private const int StackBytes = 16 * 1024 * 1024;

    // A submission gets only a quarter of the stack, because listing the frames of a deep recursion for a report is slow. The rest is for
    // our code and .NET's.
    private const int SubmissionStackBytes = 4 * 1024 * 1024;

    private readonly ManualResetEventSlim _isRunOver = new();
    private readonly List<ParkedThread> _parked = [];

    // The one thread that may touch the simulation: its creator before the run, then the loop's thread, and none after the run.
    private volatile Thread? _thread = Thread.CurrentThread;

    /// <summary>Whether the calling thread is the one that may touch the simulation.</summary>
    public bool IsCallingThread => Thread.CurrentThread == _thread;

    /// <summary>The thread's execution context before its first event. Each event starts from it.</summary>
    public ExecutionContext InitialContext { get; private set; } = null!;

    /// <summary>Whether any endless loop or recursion has been stopped, even if it was in a crashed node.</summary>
    public bool HasStoppedEndlessLoop => _parked.Count > 0 || kernel.Judge.End is RunEnd.Looped;

    /// <summary>Runs the event loop on a new thread, and blocks the caller until the run is over.</summary>
    public void RunToEnd()
    {
        // The instrumentation that records accesses to a submission's fields has one switch for the whole process, which is on only while
        // some run needs it.
        if (kernel.FieldRecorder is not null)
            FieldMarks.BeginRun();
        StartThread();
        _isRunOver.Wait();
        if (kernel.FieldRecorder is not null)
            FieldMarks.EndRun();
        _thread = null;
    }

    /// <summary>Blocks the calling thread, on which a submission has used up its steps or its stack. Usually, the run then fails.</summary>
    /// <remarks>The call returns or throws only after <see cref="EndParkedThreads"/>.</remarks>
    public void Park(bool isStackFull)
    {
        // If the code has exceeded a limit other than that on steps, such as by too many sends without an await, the overrun describes that
        // limit. Otherwise it is null. Read it before RemoveHooks clears it.
        var overrun = StepBudget.Overrun;
        // Leave no steps, so that during the later unwinding, each loop iteration throws again if the submission has caught the exception.
        RemoveHooks(stepsLeft: 0);
        var frames = StudentFrames.OnStack(needsLines: !isStackFull);
        var parked = new ParkedThread(frames);
        _parked.Add(parked);
        // Another thread can continue the run if the stuck code belongs to a crashed node (case 3), and the scenario is not on this stack.
        // The scenario is on it if it has called the event loop itself, as a nested loop.
        bool canContinue = kernel.Current is { IsAlive: false } && !kernel.EventLoop.IsInNestedLoop;
        if (canContinue)
        {
            // The Finder collects the loops that may be endless. A later failure must not be blamed on the loop that is abandoned here.
            kernel.LoopLimits.Finder.Clear();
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
        // The writer that captures the submission's console output belongs to a thread, so a replacement must take it over.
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
            // An exception that left an unwinding thread would end the process.
            return;
        }

        RemoveHooks(stepsLeft: long.MaxValue);
        _isRunOver.Set();
    }

    private void RunEventsAndFinalChecks()
    {
        try
        {
            kernel.EventLoop.RunEvents();
        }
        catch (Exception error)
        {
            // Exceptions from a node's code are caught within each event, so this exception comes from Labs or from an invariant.
            kernel.Judge.Stop(new RunEnd.Aborted(error));
        }

        if (ParkedThread.Unwinding is null)
            kernel.Judge.RunFinalChecks();
    }

    // The instrumentation in a submission and .NET's callbacks call static methods, which find their run through thread-static fields. Each
    // reference to the kernel that is set here must be cleared in RemoveHooks.
    private void InstallHooks()
    {
        // Notes the submission's source lines in a traced run, which is the replay from which a report is made.
        SourceMarks.Kernel = kernel.IsTraced ? kernel : null;
        // Fails the run if the code uses the thread pool or a real timer.
        UncontrolledWork.Watch(kernel);
        // Sees each exception when it is thrown, even one that the submission catches.
        FirstChanceExceptions.Watch(kernel);
        // This budget covers the first instant of virtual time, and WorkLimits renews it by the same formula. A traced run is slow, so it
        // may get only a fraction of the steps.
        StepBudget.Grant(kernel, kernel.Options.StepLimitPerInstant / kernel.Options.LoopLimitDivisor);
        StepBudget.GrantStack(SubmissionStackBytes);
    }

    private static void RemoveHooks(long stepsLeft)
    {
        UncontrolledWork.Watch(null);
        FirstChanceExceptions.Watch(null);
        SourceMarks.Kernel = null;
        StepBudget.Grant(kernel: null, stepsLeft);
    }

    private void FailRun(TurnOverrun? overrun, StackFrame[] frames, bool isStackFull)
    {
        if (overrun is not null)
        {
            kernel.Judge.FailAtLimitOfTurn(overrun);
            return;
        }

        string problem = isStackFull ? $"filled its stack: {Recursion.Describe(frames)}; end the recursion" : EndlessLoopMessage;
        string details = isStackFull ? StudentFrames.Describe(frames) : kernel.LoopLimits.Finder.DescribeStack(frames);
        kernel.Judge.FailInEndlessLoop($"{kernel.Current?.Node.Address ?? "the submission"} {problem}", details);
    }
}
