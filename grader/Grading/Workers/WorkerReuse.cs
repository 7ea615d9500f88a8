using System.Collections.Concurrent;
using Labs.Grader.Processes;

namespace Labs.Grader.Grading;

/// <summary>Passes the processes of one pool on to later commands, and takes those of earlier ones.</summary>
/// <remarks>Only the grader's tests switch <see cref="KeptProcesses"/> on, to save time. Otherwise a released process just ends. A pool
/// never gets back a process that it has released, because a caller that asks for a new process relies on a different one.</remarks>
internal sealed class WorkerReuse
{
    private readonly ConcurrentBag<ChildProcess<TrialReport>> _released = [];

    /// <summary>Returns what must be equal for two workers to use the same process.</summary>
    public static object KeyOf(WorkerJob job, long memory, bool hasManyTrials) =>
        (job.Suite.Assembly, File.ReadAllText(job.Suite.Lab), job.RequiredSandbox, memory, hasManyTrials);

    /// <summary>Takes a process that another pool has released; null if there is none.</summary>
    public ChildProcess<TrialReport>? Take(object key) => KeptProcesses.Take(key, except: _released);

    /// <summary>Ends a process that is still usable, or keeps it for another pool.</summary>
    public void Release(ChildProcess<TrialReport> process, object key)
    {
        if (KeptProcesses.IsOn) _released.Add(process);
        KeptProcesses.Release(process, key);
    }
}
