using System.Diagnostics;
using System.Runtime.ExceptionServices;

namespace Labs.Simulation;

/// <summary>Records exceptions when they are thrown, so that an exception in a task that is never awaited isn't lost.</summary>
internal static class FirstChanceExceptions
{
    /// <summary>The number of steps that an exception counts as, because throwing one takes about ten microseconds, and a step only a few
    /// nanoseconds.</summary>
    private const int Steps = 5_000;

    [ThreadStatic]
    private static Kernel? _kernel;

    [ThreadStatic]
    private static bool _isNoting;

    static FirstChanceExceptions() => AppDomain.CurrentDomain.FirstChanceException += Note;

    /// <summary>Assigns the exceptions of the calling thread to a kernel; null for none.</summary>
    public static void Watch(Kernel? kernel) => _kernel = kernel;

    private static void Note(object? sender, FirstChanceExceptionEventArgs args)
    {
        if (_kernel is not null && !_isNoting)
            StepBudget.Charge(Steps);
        if (_kernel is { Announcer: { } announcer, Current.IsTester: true })
            announcer.NoteThrown(args.Exception);
        if (_isNoting || _kernel is not { Current: { IsAlive: true, IsTester: false } node, Checks.IsObserving: false } kernel)
            return;
        node.Exceptions.NoteThrown(args.Exception);
        // The suite throws a FailureException through a node's code, and the trace already contains the failure.
        if (!kernel.IsTraced || args.Exception is FailureException)
            return;
        ClassCall.Abandon();
        _isNoting = true;
        try
        {
            var frame = new StackTrace(fNeedFileInfo: true).GetFrames().FirstOrDefault(StudentFrames.Has);
            var where = frame is null ? "" : $"at {StudentFrames.Describe(frame)}";
            string text = $"{args.Exception.GetType().Name} {where}".TrimEnd();
            kernel.Trace.Record(TraceEvent.Of(TimeSpan.FromTicks(kernel.Now), node.Node.Address, EventKind.Throw, text) with
            {
                Type = args.Exception.GetType().Name,
                Source = frame?.GetFileName() is { } file ? new SourceLine(file, frame.GetFileLineNumber()) : null,
            });
        }
        finally
        {
            _isNoting = false;
        }
    }
}
