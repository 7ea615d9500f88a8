using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The entry point for running trials in sandboxed child processes, which are called <i>workers</i>.</summary>
/// <remarks>
/// <para>A worker runs one trial after another, and is <i>killed</i> if a trial exceeds its limit of processor time or memory. A busy
/// machine can cause that even for correct code, so most methods give a killed trial one <i>retry</i>, in a new process with twice the
/// limits. Choose a method by its purpose:</para>
/// <list type="bullet">
/// <item><see cref="Run"/>: the trials of a grade. Only this method delays each retry until no other trial runs.</item>
/// <item><see cref="RunInOrder"/>: many trials whose results are needed in order, as when a failure is rerun with fewer faults.</item>
/// <item><see cref="RunWithRetry"/>: one trial, for a caller that has its own loop or threads.</item>
/// <item><see cref="RunAlone"/>: one trial that needs a new process.</item>
/// <item><see cref="RunForReport"/>: one trial that records its events, to show them to a student.</item>
/// </list>
/// <para>Each method takes a <see cref="WorkerJob"/>, which is a compiled submission with its tests. A rule for callers: never give one
/// pool the submissions of two students, because a worker is reused from job to job.</para>
/// <para>Threads: each worker has a <i>worker index</i>, from 0 to the pool's size minus 1. There is no lock, so only one thread at a time
/// may use an index. <see cref="Run"/> and <see cref="RunInOrder"/> start their own threads, and use all indexes.</para>
/// </remarks>
internal sealed class WorkerPool : IDisposable
{
    private readonly WorkerSupervisor _supervisor;
    private readonly WorkerLimits _limits;

    /// <summary>Creates the pool. A process starts only when a trial needs it.</summary>
    /// <param name="size">The largest number of workers that run at the same time.</param>
    /// <param name="limits">The limits of one trial, and the <i>time budget</i> of all trials together. Once the budget is spent, trials
    /// fail without running.</param>
    /// <param name="hasManyTrials">Whether to use workers that start slowly but run faster, which pays off in a long run.</param>
    public WorkerPool(int size, WorkerLimits limits, bool hasManyTrials = false)
    {
        _supervisor = new WorkerSupervisor(size, limits, hasManyTrials);
        _limits = limits;
        Retries = new Retries(_supervisor, limits);
    }

    /// <summary>Gives a killed trial its retry. <see cref="RunInOrder"/> never retries, so its caller can use this for single
    /// results.</summary>
    public Retries Retries { get; }

    /// <summary>The sandbox protections that were in force in every worker so far.</summary>
    public SandboxFeatures Sandbox => _supervisor.Sandbox;

    /// <summary>Runs all trials of a queue in parallel, with their retries, and blocks until they are done.</summary>
    /// <param name="queue">The trials. The queue's <see cref="TrialTable"/> keeps their results, even after a cancellation.</param>
    /// <param name="afterTrial">Called with the worker index after each trial, but not after a retry. The callback runs on that worker's
    /// thread, so it may run a trial of its own at that index. Callbacks for different workers may overlap.</param>
    public void Run(TrialQueue queue, CancellationToken cancel, Action<int, CancellationToken>? afterTrial = null) =>
        new QueueRunner(queue, _supervisor, Retries, afterTrial).Run(cancel);

    /// <summary>Runs trials in parallel without retries, and returns their results in the order of the requests.</summary>
    /// <remarks>The trials run while the caller enumerates, one for each worker at a time. Canceling ends the sequence without an
    /// exception, so that the caller can use the results so far.</remarks>
    public IEnumerable<TrialResult> RunInOrder(WorkerJob job, IEnumerable<TrialRequest> requests, CancellationToken cancel)
    {
        foreach (var batch in requests.Chunk(_supervisor.Size))
        {
            if (cancel.IsCancellationRequested) yield break;
            var results = new TrialResult[batch.Length];
            try
            {
                // Starts one thread for each trial of the batch, and waits for all. A thread's index is also its worker index.
                Threads.Run(batch.Length, (index, stop) => results[index] = _supervisor.RunIn(index, job, batch[index], stop), cancel);
            }
            catch (OperationCanceledException) when (cancel.IsCancellationRequested)
            {
                yield break;
            }

            foreach (var result in results) yield return result;
        }
    }

    /// <summary>Runs a trial in one of the workers. If it is killed, it is retried at once, even while other workers run.</summary>
    public TrialResult RunWithRetry(int workerIndex, WorkerJob job, TrialRequest request, CancellationToken cancel)
    {
        var first = _supervisor.RunIn(workerIndex, job, request, cancel);
        return Retries.RetryIfKilled(first, job, request, cancel);
    }

    /// <summary>Runs a trial in a process of its own, which needs no worker index. A killed trial is retried at once.</summary>
    public TrialResult RunAlone(WorkerJob job, TrialRequest request, CancellationToken cancel)
    {
        var first = _supervisor.RunInNewProcess(job, request, _limits, cancel);
        return Retries.RetryIfKilled(first, job, request, cancel);
    }

    /// <summary>Runs a trial that records its events for a report.</summary>
    /// <remarks>Such a run decides no points, so it never gets higher limits. But the recording itself may exceed a limit. If the request
    /// asked for the values of the submission's fields, the trial then runs again without them, and with a shorter trace.</remarks>
    public TrialResult RunForReport(int workerIndex, WorkerJob job, TrialRequest request, CancellationToken cancel)
    {
        var first = _supervisor.RunIn(workerIndex, job, request, cancel);
        return Retries.RecordLessIfOverLimit(first, job, request, cancel);
    }

    /// <summary>Gives the next trials the whole time budget again. Call it only while no trial runs.</summary>
    public void RenewBudget() => _supervisor.RenewBudget();

    /// <summary>Releases the workers' processes. The pool still works afterwards, with other processes; then dispose of it again.</summary>
    public void Dispose() => _supervisor.ReleaseWorkers();
}
