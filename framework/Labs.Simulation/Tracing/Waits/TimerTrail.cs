namespace Labs.Simulation;

/// <summary>Shows a student's timer in the trace like a delay: the line that has set it waits, and the callback continues it.</summary>
internal sealed class TimerTrail(Kernel kernel)
{
    // All callbacks of a timer are one activity, like the rounds of a loop.
    private readonly int _activity = Activities.Current > 0 ? Activities.Current : kernel.Trace.Activities.NewNumber();
    private SourceLine? _created;
    private SourceLine? _line;
    private TimeSpan _setAt;
    private bool _isRunning;

    /// <summary>Returns a timer's trail; null in an untraced run, or if the base library has made the timer for an await.</summary>
    public static TimerTrail? For(Kernel kernel, TimerCallback callback) =>
        kernel.IsTraced && callback.Method.Module != typeof(Task).Module ? new TimerTrail(kernel) : null;

    /// <summary>Remembers the line that is creating or changing the timer, or disposing of it.</summary>
    public void TakeLine()
    {
        _line = kernel.Trail!.Take()?.Line;
        _created ??= _line;
    }

    public void Set(TimeSpan time)
    {
        _isRunning = true;
        _setAt = TimeSpan.FromTicks(kernel.Now);
        if (_created is not null)
            kernel.Waits!.Ends.Set(_created);
        if (_line is not null)
            kernel.Waits!.Code.SetTimer(this, time, _line, _activity);
    }

    /// <summary>Ends the wait for the timer, which may be set again at once.</summary>
    public void Cancel() => kernel.Waits!.Code.StopTimer(this);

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
        kernel.Waits!.Code.FireTimer(this);
        if (_created is not null)
            kernel.Waits.Ends.Fire(_created, _line, _setAt);
        if (_line is not null)
            kernel.Fields?.Resume(_line.File, _line.Line);
    }
}
