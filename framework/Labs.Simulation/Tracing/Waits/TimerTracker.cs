namespace Labs.Simulation;

/// <summary>Shows a student's timer in the trace like a delay: the line that has set it waits, and the callback continues it.</summary>
internal sealed class TimerTracker(Kernel kernel)
{
    // All callbacks of a timer are one activity, like the rounds of a loop.
    private readonly int _activity = Activities.Current > 0 ? Activities.Current : kernel.Trace.Activities.NewNumber();
    private SourceLine? _created;
    private SourceLine? _line;
    private CodeWait? _wait;
    private TimeSpan _setAt;
    private bool _isRunning;

    private CodeWaits Waits => kernel.Waits!.Code;

    /// <summary>Returns a timer's tracker; null in an untraced run, or if the base library has made the timer for an await.</summary>
    public static TimerTracker? For(Kernel kernel, TimerCallback callback) =>
        kernel.IsTraced && callback.Method.Module != typeof(Task).Module ? new TimerTracker(kernel) : null;

    /// <summary>Remembers the line that is creating or changing the timer, or disposing of it.</summary>
    public void TakeLine()
    {
        _line = kernel.Lines!.Sources.TakeActing()?.Line;
        _created ??= _line;
    }

    public void Set(TimeSpan time)
    {
        _isRunning = true;
        _setAt = TimeSpan.FromTicks(kernel.Now);
        if (_created is not null)
            kernel.Waits!.Ends.Set(_created);
        if (_line is null || Waits.RecordedNode is not { } node)
            return;
        var target = new WaitTarget(EventVariant.ForDelay, $"a timer of {time.TotalSeconds:0.###} s");
        _wait = new CodeWait(node, target, Waits.Reserve(node, _line, EventKind.Waits) with { Activity = _activity });
        Waits.Add(_wait);
    }

    /// <summary>Forgets the wait for the timer, which may be set again at once.</summary>
    public void Cancel()
    {
        if (_wait is not null)
            Waits.Forget(_wait);
        _wait = null;
    }

    /// <summary>Records that the timer was canceled without a new time.</summary>
    public void Stop()
    {
        if (_isRunning && _created is not null)
            kernel.Waits!.Ends.Stop(_created, _line);
        _isRunning = false;
    }

    public void Fire()
    {
        _isRunning = false;
        kernel.Trace.Activities.Begin(_activity);
        if (_wait is not null)
            Waits.End(_wait);
        _wait = null;
        if (_created is not null)
            kernel.Waits!.Ends.Fire(_created, _line, _setAt);
        if (_line is not null)
            kernel.Fields?.Resume(_line.File, _line.Line);
    }
}
