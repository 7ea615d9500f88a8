using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Warns a large trial that its process is running out of processor time or memory, so that it can stop by itself.</summary>
/// <remarks>A <i>large</i> trial is a stress test, with many operations or much data. If the grader killed it at a limit, a slow but
/// correct solution would fail. So the trial polls <see cref="IsNearLimit"/>, and can end early as inconclusive. The warning comes well
/// before the real limits, because the trial must still finish its pending operations and check their results. If that hangs, the trial is
/// killed and fails as usual.</remarks>
/// <param name="time">The processor time, from now on, after which the trial should end.</param>
internal sealed class HostMeter(TimeSpan time)
{
    // A trial polls thousands of times per second, and each measurement is a system call, so measurements are throttled.
    private const int MeasurePeriodMilliseconds = 10;

    // In a worker process, the available memory is the heap limit that the grader has set.
    private static readonly long HalfOfHeap = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2;

    private readonly TimeSpan _cpuDeadline = Environment.CpuUsage.TotalTime + time;

    // The tick count, in milliseconds, at which the next measurement is due.
    private long _next;

    /// <summary>Whether a trial ended early because of this warning. A rerun of such a trial may get further.</summary>
    public static bool HasEndedEarly(TrialResult result) => result.Run.Search?.EarlyEnd == EarlyEnd.HostLimit;

    /// <summary>Whether the trial should end now. Between measurements this returns false, even after it has returned true.</summary>
    public bool IsNearLimit()
    {
        if (Environment.TickCount64 < _next) return false;
        // The cheap reading of the heap includes garbage, so a high value is confirmed after a full collection.
        bool isNear = Environment.CpuUsage.TotalTime >= _cpuDeadline
            || (GC.GetTotalMemory(forceFullCollection: false) > HalfOfHeap && GC.GetTotalMemory(forceFullCollection: true) > HalfOfHeap);
        _next = Environment.TickCount64 + MeasurePeriodMilliseconds;
        return isNear;
    }
}
