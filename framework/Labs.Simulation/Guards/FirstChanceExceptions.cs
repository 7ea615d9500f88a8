using System.Diagnostics;
using System.Runtime.ExceptionServices;

namespace Labs.Simulation;

/// <summary>Observes each exception on a simulation's thread at the moment it is thrown, so that the simulator also learns of exceptions
/// that are caught, or that end up in a task that is never awaited.</summary>
/// <remarks>.NET raises <see cref="AppDomain.FirstChanceException"/> on the throwing thread, before any catch block runs. That event is
/// shared by the whole process, in which runs execute in parallel, so a thread-static field says which run an exception belongs to. A
/// traced run also records a node's exceptions as events, and that extra work must not change the run's result.</remarks>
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

    /// <summary>Assigns the exceptions of the calling thread to a kernel; null for none.</summary>
    public static void Watch(Kernel? kernel) => _kernel = kernel;

    private static void OnThrown(object? sender, FirstChanceExceptionEventArgs args)
    {
        if (_kernel is not { } kernel)
            return;
        if (!_isRecording)
            StepBudget.Charge(Steps);
        // The tester is the node that runs the scenario. The announcer remembers in which phase the scenario threw, for the report. A
        // node's exception is ignored after its crash, and while its state is being read only for a report (IsObserving).
        if (kernel.Current is { IsTester: true })
            kernel.Announcer?.RememberPhaseOf(args.Exception);
        else if (!_isRecording && kernel is { Current: { IsAlive: true } node, Checks.IsObserving: false })
            OnThrownInNode(kernel, node, args.Exception);
    }

    private static void OnThrownInNode(Kernel kernel, Incarnation node, Exception error)
    {
        // This can affect the verdict, because a few exceptions fail the run even if they are caught. So untraced runs do it too.
        node.Exceptions.InspectFirstChance(error);
        // A FailureException is a failed check of the suite, and the trace shows the failure itself.
        if (!kernel.IsTraced || error is FailureException)
            return;
        // A traced run keeps a stack of the submission's calls in progress, and the exception may skip the code that pops them.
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
