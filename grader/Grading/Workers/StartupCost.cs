namespace Labs.Grader.Grading;

/// <summary>The processor time that one worker has needed to load and compile code.</summary>
/// <remarks>Each worker repeats that work. If the submission paid for it, its points would depend on the number of jobs.</remarks>
internal sealed class StartupCost
{
    // The allowance for loading the suite and the submission, beyond the time of the JIT compiler.
    private static readonly TimeSpan Loading = TimeSpan.FromSeconds(2);

    // A submission can keep the JIT compiler busy, so that time is not free without limit.
    private static readonly TimeSpan FreeMax = TimeSpan.FromSeconds(60);

    private TimeSpan _free;
    private bool _hasLoaded;

    /// <summary>Returns the cost of a trial that the worker has answered.</summary>
    /// <param name="used">The processor time from the order to the answer.</param>
    /// <param name="report">The answer.</param>
    public TimeSpan Deduct(TimeSpan used, TrialReport report)
    {
        // This trial makes a new worker necessary, with any number of jobs. So it pays for one start.
        if (report.HasLeftovers) return used + _free;

        var startup = _hasLoaded ? report.JitTime : report.JitTime + Loading;
        var free = new[] { startup, used, FreeMax - _free }.Min();
        _hasLoaded = true;
        _free += free;
        return used - free;
    }
}
