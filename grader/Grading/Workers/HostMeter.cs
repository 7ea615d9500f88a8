using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Tells a large trial in a worker when it has used its share of the processor time, or half of the heap.</summary>
/// <remarks>The trial then stops unchecked, so that a slow solution doesn't fail for a size. The rest is for the operations that are under
/// way and for the check of the history. If one of them never returns, the trial still fails.</remarks>
/// <param name="time">The processor time, from now on, after which the trial should end.</param>
internal sealed class HostMeter(TimeSpan time)
{
    // A trial asks thousands of times in a second, and each measurement is a system call.
    private const int PeriodMilliseconds = 10;

    private static readonly long HalfOfHeap = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2;

    private readonly TimeSpan _end = Environment.CpuUsage.TotalTime + time;
    private long _next;

    /// <summary>Whether a meter has ended a trial, which may therefore run further on another machine.</summary>
    public static bool HasEnded(TrialResult result) => result.Run.Search?.EarlyEnd == EarlyEnd.HostLimit;

    /// <summary>Whether the trial should end now.</summary>
    public bool IsNearLimit()
    {
        if (Environment.TickCount64 < _next) return false;
        bool isNear = Environment.CpuUsage.TotalTime >= _end
            || (GC.GetTotalMemory(forceFullCollection: false) > HalfOfHeap && GC.GetTotalMemory(forceFullCollection: true) > HalfOfHeap);
        _next = Environment.TickCount64 + PeriodMilliseconds;
        return isNear;
    }
}
