using System.Diagnostics;
using System.Runtime.ExceptionServices;

namespace Labs.Simulation;

/// <summary>Observes each exception on a simulation's thread at the moment it is thrown, so that the simulator also learns of exceptions
/// that are caught, or that end up in a task that is never awaited.</summary>
/// <remarks>
/// <para>.NET raises <see cref="AppDomain.FirstChanceException"/> on the throwing thread, before any catch block runs. That event is shared
/// by the whole process, in which runs execute in parallel, so a thread-static field says which run an exception belongs to.</para>
/// <para>A <i>traced</i> run, the replay from which a failure report is made, also records a node's exceptions as events. That extra work
/// must not change the run's result.</para>
/// </remarks>
internal static class FirstChanceExceptions
{
    /// <summary>What an exception costs in the <see cref="StepBudget"/>, which detects endless loops by counting calls and loop iterations
    /// (steps). Throwing takes about ten microseconds, and a step only a few nanoseconds.</summary>
    private const int Steps = 5_000;

    [ThreadStatic]
    private static Kernel? _kernel;

    // Recording a trace event can itself throw, which re-enters OnThrown. Such an exception is not the node's and doesn't occur in an
    // untraced run, so it must be neither charged nor recorded.
    [ThreadStatic]
    private static bool _isRecording;

    static FirstChanceExceptions() => AppDomain.CurrentDomain.FirstChanceException += OnThrown;

    /// <summary>Assigns the exceptions of the calling thread to the run that has this kernel; null for no run.</summary>
    public static void Watch(Kernel? kernel) => _kernel = kernel;

    private static void OnThrown(object? sender, FirstChanceExceptionEventArgs args)
    {
        if (_kernel is not { } kernel)
            return;
        if (!_isRecording)
            StepBudget.Charge(Steps);
        // Current is the node whose code is running:
        // - The tester runs the scenario. For the report, remember the phase in which it threw, such as "the leader is cut off", and what
        //   a failed check was about.
        // - For any other node, ignore the exception after the node's crash, and while its state is only being read (IsObserving).
        if (kernel.Current is { IsTester: true })
            OnThrownInScenario(kernel, args.Exception);
        else if (!_isRecording && kernel is { Current: { IsAlive: true } node, Checks.IsObserving: false })
            OnThrownInNode(kernel, node, args.Exception);
    }

    private static void OnThrownInScenario(Kernel kernel, Exception error)
    {
        kernel.Announcer?.RememberPhaseOf(error);
        if (error is FailureException failure)
            kernel.WaitRecorders?.Checks.NoteThrow(failure);
    }

    private static void OnThrownInNode(Kernel kernel, Incarnation node, Exception error)
    {
        // A few exceptions, such as that of a failed static initializer, fail the run even if they are caught. So untraced runs must make
        // this call too.
        node.Exceptions.InspectFirstChance(error);
        // Don't record a FailureException: it is a failed check of the suite, which the trace already shows as the failure.
        if (!kernel.IsTraced || error is FailureException)
            return;
        // Empty the traced run's stack of the submission's calls in progress, because the exception may skip the code that pops them.
        ClassCall.Abandon();
        _isRecording = true;
        try
        {
            RecordThrowEvent(kernel, node, error);
        }
        finally
        {
            _isRecording = false;
        }
    }

    private static void RecordThrowEvent(Kernel kernel, Incarnation node, Exception error)
    {
        // The innermost frame that belongs neither to .NET nor to the framework.
        var frame = new StackTrace(fNeedFileInfo: true).GetFrames().FirstOrDefault(StudentFrames.IsStudentFrame);
        var where = frame is null ? "" : $"at {StudentFrames.Describe(frame)}";
        string text = $"{error.GetType().Name} {where}".TrimEnd();
        kernel.Trace.Record(TraceEvent.Of(TimeSpan.FromTicks(kernel.Now), node.Node.Address, EventKind.Throw, text) with
        {
            Type = error.GetType().Name,
            Source = frame?.GetFileName() is { } file ? new SourceLine(file, frame.GetFileLineNumber()) : null,
        });
    }
}
