using System.Diagnostics;

namespace Labs.Grader.Running;

/// <summary>Holds the lock and the failure state that all processes of a <see cref="RunningService"/> share, and lets a thread wait until
/// their reports make a condition true.</summary>
/// <remarks>Each child process's reports arrive on a separate thread, which applies them here and wakes <see cref="WaitUntil"/>. Callers of
/// all methods must hold <see cref="Gate"/>.</remarks>
/// <param name="print">Receives messages about the run, one line at a time.</param>
internal sealed class ServiceMonitor(Action<string> print)
{
    private static readonly TimeSpan CancellationCheckPeriod = TimeSpan.FromMilliseconds(100);

    /// <summary>The lock for the state of all processes of the service.</summary>
    public object Gate { get; } = new();

    /// <summary>Why a process has ended unexpectedly; null if none has. Only the first reason is kept.</summary>
    public string? Failure { get; private set; }

    /// <summary>Like <see cref="Failure"/>, but only for ends that are the machine's fault rather than the submission's.</summary>
    public string? MachineFault { get; private set; }

    /// <summary>Whether the service has finished starting.</summary>
    /// <remarks>Only later failures are printed. During the start, the service throws <see cref="Failure"/> as an exception
    /// instead.</remarks>
    public bool HasStarted { get; set; }

    /// <summary>Whether the service has been shut down, so that further reports must be ignored.</summary>
    public bool IsOver { get; set; }

    /// <summary>Updates a process's state from its report, prints any output of the student's code, and wakes the waiting
    /// threads.</summary>
    /// <param name="name">The process's name in messages, such as <c>server 1</c>.</param>
    public void ApplyReport(string name, NodeProcess process, NodeReport report)
    {
        process.ApplyReport(report, name, print);
        Monitor.PulseAll(Gate);
    }

    /// <summary>Records that a process has ended unexpectedly, disposes of it, and wakes the waiting threads.</summary>
    public void RecordFailure(string name, NodeProcess process)
    {
        // Explain must be called before Dispose.
        var (reason, isMachineFault) = process.Explain(name);
        process.Dispose();
        Failure ??= reason;
        if (isMachineFault) MachineFault ??= reason;
        if (HasStarted) print(reason);
        Monitor.PulseAll(Gate);
    }

    /// <summary>Waits for a condition, and returns whether it came true in time.</summary>
    /// <remarks>The lock is released while waiting, so any shared state may have changed afterwards.</remarks>
    public bool WaitUntil(Func<bool> condition, TimeSpan limit, CancellationToken cancel)
    {
        for (long start = Stopwatch.GetTimestamp(); ; Monitor.Wait(Gate, CancellationCheckPeriod))
        {
            cancel.ThrowIfCancellationRequested();
            if (condition()) return true;
            if (Stopwatch.GetElapsedTime(start) > limit) return false;
        }
    }
}
