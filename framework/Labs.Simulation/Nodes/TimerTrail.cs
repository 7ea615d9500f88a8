namespace Labs.Simulation;

/// <summary>Shows a student's timer in the trace like a delay: the line that has set it waits, and the callback continues it.</summary>
internal sealed class TimerTrail(Kernel kernel)
{
    // All callbacks of a timer are one activity, like the rounds of a loop.
    private readonly int _activity = Trace.Activity > 0 ? Trace.Activity : kernel.Trace.AddActivity();
    private SourceLine? _line;

    /// <summary>Returns a timer's trail; null if no events are kept, or if the base library has made the timer for an await.</summary>
    public static TimerTrail? For(Kernel kernel, TimerCallback callback) =>
        kernel.Trace.IsKept && callback.Method.Module != typeof(Task).Module ? new TimerTrail(kernel) : null;

    /// <summary>Remembers the line that is changing the timer.</summary>
    public void TakeLine() => _line = kernel.Trail!.Take()?.Line;

    public void Set(TimeSpan time)
    {
        if (_line is not null)
            kernel.Waits!.Code.SetTimer(this, time, _line, _activity);
    }

    public void Stop() => kernel.Waits!.Code.StopTimer(this);

    public void Fire()
    {
        kernel.Trace.BeginActivity(_activity);
        kernel.Waits!.Code.FireTimer(this);
        if (_line is not null)
            kernel.Fields?.Resume(_line.File, _line.Line);
    }
}
