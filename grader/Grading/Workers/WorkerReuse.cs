using System.Collections.Concurrent;
using Labs.Grader.Processes;

namespace Labs.Grader.Grading;

/// <summary>Lets the grader's own tests, which run many commands, save time by reusing the worker processes of earlier pools.</summary>
/// <remarks>Each pool has one instance, and the idle processes wait in the global <see cref="KeptProcesses"/>. Outside the tests, that
/// class is switched off, and a released process simply ends. A pool must never get back a process that it has released itself, because a
/// caller that asks for a new process, as the check for determinism does, relies on getting a different one.</remarks>
internal sealed class WorkerReuse
{
    private readonly ConcurrentBag<ChildProcess<TrialReport>> _released = [];

    /// <summary>Returns a key for the settings that are fixed when a process starts. A process is reused only for an equal key.</summary>
    public static object KeyOf(WorkerJob job, long memory, bool hasManyTrials) =>
        (job.Suite.Assembly, File.ReadAllText(job.Suite.Lab), job.RequiredSandbox, memory, hasManyTrials);

    /// <summary>Takes a process that another pool has released; null if there is none.</summary>
    public ChildProcess<TrialReport>? Take(object key) => KeptProcesses.Take(key, except: _released);

    /// <summary>Keeps a process that is still usable for another pool, or ends it if reuse is switched off.</summary>
    public void Release(ChildProcess<TrialReport> process, object key)
    {
        if (KeptProcesses.IsOn) _released.Add(process);
        KeptProcesses.Release(process, key);
    }
}
