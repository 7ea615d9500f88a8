using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Tells a large trial in a worker when it has used half of its processor time or half of the heap.</summary>
/// <remarks>The trial then ends early, so that a slow solution doesn't fail for a size. The other half is for the current instant of
/// virtual time and for the check of the history. An endless loop never leaves its instant, so the host still ends it as a
/// failure.</remarks>
/// <param name="timeLimit">The processor time, from now on, at which the host ends the trial.</param>
internal sealed class HostMeter(TimeSpan timeLimit)
{
    // A trial asks thousands of times in a second, and each measurement is a system call.
    private const int PeriodMilliseconds = 10;

    private static readonly long HalfOfHeap = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2;

    private readonly TimeSpan _end = Environment.CpuUsage.TotalTime + (timeLimit / 2);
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
