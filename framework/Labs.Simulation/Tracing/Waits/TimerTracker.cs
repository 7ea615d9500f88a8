namespace Labs.Simulation;

/// <summary>Follows one timer of a student's code, so that reports can treat it like an awaited delay: the line that sets the timer begins
/// a wait, and the callback ends that wait.</summary>
/// <remarks>
/// <para>When code creates, changes or disposes of the timer, the timer calls <see cref="TakeLine"/> and <see cref="Cancel"/>, in either
/// order, and then <see cref="Set"/> or <see cref="Stop"/>. A periodic timer calls <see cref="Set"/> again after each <see cref="Fire"/>,
/// and keeps its line.</para>
/// <para>A tracker exists only in a <i>traced</i> run, one that records events for a report. The kernel's <c>WaitRecorders</c> and
/// <c>LineRecorders</c> are never null in such a run. Tracking must not affect the run.</para>
/// </remarks>
internal sealed class TimerTracker(Kernel kernel)
{
    // All callbacks of a timer belong to one activity (a chain of awaits), like the iterations of a loop. That is the activity that created
    // the timer, or a new one if there was none, as in a constructor.
    private readonly int _activity = Activities.Current > 0 ? Activities.Current : kernel.Trace.Activities.NewNumber();

    // The first known line, which identifies the timer, and the line that changed the timer last. Each is null if it is unknown.
    private SourceLine? _creationLine;
    private SourceLine? _lastChangeLine;

    // The wait for the next callback; null if the timer isn't set, or if the wait isn't recorded.
    private CodeWait? _wait;
    private TimeSpan _setAt;
    private bool _isRunning;

    private CodeWaits Waits => kernel.WaitRecorders!.Code;

    /// <summary>Creates a tracker; null in an untraced run, and for a timer that .NET creates itself, as for <c>Task.Delay</c>.</summary>
    public static TimerTracker? For(Kernel kernel, TimerCallback callback) =>
        kernel.IsTraced && callback.Method.Module != typeof(Task).Module ? new TimerTracker(kernel) : null;

    /// <summary>Picks up the submission's line that is creating, changing or disposing of the timer right now.</summary>
    public void TakeLine()
    {
        // The instrumented submission has reported its line just before the call. Taking the line clears it, so a second call gets null.
        _lastChangeLine = kernel.LineRecorders!.Sources.TakeEffectOrigin()?.Line;
        _creationLine ??= _lastChangeLine;
    }

    /// <summary>Records that the timer is set to fire after this much time on the node's clock.</summary>
    public void Set(TimeSpan time)
    {
        _isRunning = true;
        _setAt = TimeSpan.FromTicks(kernel.Now);
        // Ends keeps each timer's last stop or firing, in case the timer is never set again. Its Set forgets that record.
        if (_creationLine is not null)
            kernel.WaitRecorders!.Ends.Set(_creationLine);
        // RecordedNode is the running node. It is null outside a node's code, and while the node's state is being read for a report.
        if (_lastChangeLine is null || Waits.RecordedNode is not { } node)
            return;
        var target = new WaitTarget(EventVariant.ForDelay, $"a timer of {time.TotalSeconds:0.###} s");
        // The reserved event enters the trace only if the run fails for lack of progress, and this wait may explain why.
        _wait = new CodeWait(node, target, Waits.Reserve(node, _lastChangeLine, EventKind.Waits) with { Activity = _activity });
        Waits.Add(_wait);
    }

    /// <summary>Drops the wait for the pending callback. This is not yet a stop, because the timer may be set again at once.</summary>
    public void Cancel()
    {
        if (_wait is not null)
            Waits.Forget(_wait);
        _wait = null;
    }

    /// <summary>Records that the timer was disabled or disposed of, which may explain a later stall.</summary>
    public void Stop()
    {
        if (_isRunning && _creationLine is not null)
            kernel.WaitRecorders!.Ends.Stop(_creationLine, _lastChangeLine);
        _isRunning = false;
    }

    /// <summary>Records that the timer's callback is about to run.</summary>
    public void Fire()
    {
        _isRunning = false;
        kernel.Trace.Activities.Begin(_activity);
        if (_wait is not null)
            Waits.End(_wait);
        _wait = null;
        if (_creationLine is not null)
            kernel.WaitRecorders!.Ends.Fire(_creationLine, _lastChangeLine, _setAt);
        // FieldRecorder notes how the code changes its fields. Tell it that the callback continues from the line that set the timer.
        if (_lastChangeLine is not null)
            kernel.FieldRecorder?.Resume(_lastChangeLine.File, _lastChangeLine.Line);
    }
}
