using System.Collections.Concurrent;
using Labs.Grader.Processes;

namespace Labs.Grader.Grading;

/// <summary>Lets the grader's own tests, which run many commands, save time by reusing the worker processes of earlier pools.</summary>
/// <remarks>
/// <para>Each <see cref="WorkerPool"/> has one instance, and the idle processes wait in the global <see cref="KeptProcesses"/>. Outside the
/// tests, <see cref="KeptProcesses"/> is switched off, and a released process simply ends.</para>
/// <para>A pool must never get back a process that it has released itself. The check for determinism, for example, runs a trial twice, and
/// relies on getting two different processes.</para>
/// </remarks>
internal sealed class WorkerReuse
{
    private readonly ConcurrentBag<ChildProcess<TrialReport>> _released = [];

    /// <summary>Returns a key for the settings that are fixed when a process starts. A process is reused only for an equal key.</summary>
    /// <remarks><c>Suite.Assembly</c> and <c>Suite.Lab</c> are the paths of the test suite and of <c>lab.json</c>. The submission is not in
    /// the key, because a running worker can load another one.</remarks>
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
