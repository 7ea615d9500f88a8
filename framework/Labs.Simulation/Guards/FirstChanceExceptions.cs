using System.Diagnostics;
using System.Runtime.ExceptionServices;

namespace Labs.Simulation;

/// <summary>Records exceptions when they are thrown, so that an exception in a task that is never awaited isn't lost.</summary>
/// <remarks>Each exception on a run's thread costs steps. One of the scenario is passed to the <see cref="Announcer"/>. One of a node is
/// passed to its <see cref="NodeExceptions"/>, and in a traced run it also becomes an event.</remarks>
internal static class FirstChanceExceptions
{
    /// <summary>The number of steps that an exception counts as, because throwing one takes about ten microseconds, and a step only a few
    /// nanoseconds.</summary>
    private const int Steps = 5_000;

    [ThreadStatic]
    private static Kernel? _kernel;

    // An exception that is thrown while an event is recorded comes here, too. It isn't the node's, and an untraced run doesn't have it.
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
        if (kernel.Current is { IsTester: true })
            kernel.Announcer?.NoteThrown(args.Exception);
        else if (!_isRecording && kernel is { Current: { IsAlive: true } node, Checks.IsObserving: false })
            OnThrownInNode(kernel, node, args.Exception);
    }

    private static void OnThrownInNode(Kernel kernel, Incarnation node, Exception error)
    {
        node.Exceptions.NoteThrown(error);
        // A FailureException is a failed check of the suite, and the trace shows the failure itself.
        if (!kernel.IsTraced || error is FailureException)
            return;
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
        var frame = new StackTrace(fNeedFileInfo: true).GetFrames().FirstOrDefault(StudentFrames.Has);
        var where = frame is null ? "" : $"at {StudentFrames.Describe(frame)}";
        string text = $"{error.GetType().Name} {where}".TrimEnd();
        kernel.Trace.Record(TraceEvent.Of(TimeSpan.FromTicks(kernel.Now), node.Node.Address, EventKind.Throw, text) with
        {
            Type = error.GetType().Name,
            Source = frame?.GetFileName() is { } file ? new SourceLine(file, frame.GetFileLineNumber()) : null,
        });
    }
}
