namespace Labs.Grader.Grading;

/// <summary>Takes the warm-up of one worker process out of the processor time that its trials are charged.</summary>
/// <remarks>All trials of a submission share a <see cref="TimeBudget"/>. Every worker loads and JIT-compiles the same code, so if that time
/// were charged, a correct solution could pass with one worker and run out of time with sixteen.</remarks>
internal sealed class StartupCost
{
    // A flat allowance, in the worker's first trial, for loading the suite and the submission. The JIT compiler's time comes on top.
    private static readonly TimeSpan LoadingAllowance = TimeSpan.FromSeconds(2);

    // A submission could keep the JIT compiler busy indefinitely, so the time that is waived for one worker is capped.
    private static readonly TimeSpan WaivedMax = TimeSpan.FromSeconds(60);

    private TimeSpan _waivedTotal;
    private bool _hasLoaded;

    /// <summary>Returns the time to charge for a trial that the worker has just finished. Call it once for each such trial.</summary>
    /// <param name="used">The worker's processor time from the request to the report.</param>
    public TimeSpan Deduct(TimeSpan used, TrialReport report)
    {
        // HasLeftovers means that the trial has left a thread behind, so the worker must be replaced. The new worker's warm-up is the
        // submission's fault. So the trial pays for one warm-up, estimated as the time that was waived for this worker.
        if (report.HasLeftovers) return used + _waivedTotal;

        var startup = _hasLoaded ? report.JitTime : report.JitTime + LoadingAllowance;
        var waived = new[] { startup, used, WaivedMax - _waivedTotal }.Min();
        _hasLoaded = true;
        _waivedTotal += waived;
        return used - waived;
    }
}
