using System.Diagnostics;

namespace Labs.Grader.Running;

/// <summary>Receives the reports that servers and clients have in common, and lets a thread wait for them.</summary>
/// <remarks>Callers hold <see cref="Gate"/>.</remarks>
/// <param name="print">Receives messages about the run, one line at a time.</param>
internal sealed class ServiceMonitor(Action<string> print)
{
    private static readonly TimeSpan CancelPeriod = TimeSpan.FromMilliseconds(100);

    /// <summary>The lock for the state of all processes of the service.</summary>
    public object Gate { get; } = new();

    /// <summary>The reason why the first process ended by itself; null if none has.</summary>
    public string? Failure { get; private set; }

    /// <summary>The same for the first process that the machine has ended.</summary>
    public string? MachineFault { get; private set; }

    /// <summary>Whether all processes have started. Only later failures are printed.</summary>
    public bool HasStarted { get; set; }

    /// <summary>Whether the service was ended, so that reports are ignored.</summary>
    public bool IsOver { get; set; }

    public void Take(string name, NodeProcess process, NodeReport report)
    {
        process.Take(report, name, print);
        Monitor.PulseAll(Gate);
    }

    /// <summary>Notes that a process has ended by itself.</summary>
    public void NoteFailure(string name, NodeProcess process)
    {
        var (reason, isOfMachine) = process.Explain(name);
        process.Dispose();
        Failure ??= reason;
        if (isOfMachine) MachineFault ??= reason;
        if (HasStarted) print(reason);
        Monitor.PulseAll(Gate);
    }

    /// <summary>Waits for a condition, and returns whether it came true in time.</summary>
    public bool WaitUntil(Func<bool> condition, TimeSpan limit, CancellationToken cancel)
    {
        for (long start = Stopwatch.GetTimestamp(); ; Monitor.Wait(Gate, CancelPeriod))
        {
            cancel.ThrowIfCancellationRequested();
            if (condition()) return true;
            if (Stopwatch.GetElapsedTime(start) > limit) return false;
        }
    }
}
