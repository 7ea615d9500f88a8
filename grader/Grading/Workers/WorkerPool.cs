using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Runs trials in parallel, in sandboxed child processes called <i>workers</i>.</summary>
/// <remarks>
/// <para>A worker runs one trial after another, and is <i>killed</i> if a trial exceeds its limit of processor time or memory. A busy
/// machine can cause that even for correct code. So a killed trial gets one <i>retry</i>, in a new process with twice the limits, and the
/// retry's result counts. This class has the threads and the retries. <see cref="WorkerSupervisor"/> starts and replaces the processes, and
/// keeps the <i>time budget</i>, which limits all trials together.</para>
/// <para>A change must preserve this: a fault of the machine must not cost points. If a retry can't rule it out, as when the system kills
/// the process, the pool throws a <see cref="GraderException"/>, and there is no grade.</para>
/// <para>Threads: each worker has a <i>worker index</i>, from 0 to the pool's size minus 1. There is no lock, so only one thread at a time
/// may use an index. <see cref="Run"/> and <see cref="RunInOrder"/> start their own threads, and use all indexes. All methods block.</para>
/// <para>A <see cref="WorkerJob"/> is a compiled submission with its tests. Workers are reused from job to job, so never give one pool the
/// submissions of two students.</para>
/// </remarks>
/// <param name="size">The largest number of workers that run at the same time.</param>
/// <param name="limits">The limits of one trial, and the time budget.</param>
/// <param name="hasManyTrials">Whether to use workers that start more slowly but run faster; see <see cref="ExpectedWork"/>.</param>
internal sealed class WorkerPool(int size, WorkerLimits limits, bool hasManyTrials = false) : IDisposable
{
    // Starting a worker costs more than running this many trials.
    private const int ShortQueueMax = 20;

    // The workers that start at once, even for a short queue. A grade needs two anyway, to repeat some trials in a different process.
    private const int EagerWorkers = 2;
    private static readonly TimeSpan HeadStartOfEagerWorkers = TimeSpan.FromSeconds(5);

    private readonly WorkerSupervisor _supervisor = new(size, limits, hasManyTrials);

    /// <inheritdoc cref="WorkerSupervisor.Sandbox"/>
    public SandboxFeatures Sandbox => _supervisor.Sandbox;

    /// <summary>Runs all trials of a queue, with their retries.</summary>
    /// <param name="queue">The trials. The queue keeps their results, even if the run is canceled.</param>
    /// <param name="cancel">Cancels the run.</param>
    /// <param name="afterTrial">Called after each first run of a trial, with the index of its worker. It runs on that worker's thread, so
    /// it may use that index for another run, but several calls may overlap.</param>
    public void Run(TrialQueue queue, CancellationToken cancel, Action<int, CancellationToken>? afterTrial = null)
    {
        do
        {
            RunWaitingTrials(queue, afterTrial, cancel);
            // The threads have ended, so the pool's other trials don't slow the retries down.
            queue.RetryKilledTrials((request, first) => RetryIfKilled(first, queue.Job, request, cancel));

            // A trial still waits only if the queue has excluded the current workers from it. New processes are not excluded.
            if (queue.HasWaitingTrials) _supervisor.ReleaseWorkers();
            else queue.ResumeDeferredTrials();
        }
        while (queue.HasTrialsLeft);
        queue.DropResultsPastEnd();
    }

    /// <summary>Runs trials in parallel without retries, and returns their results in the order of the requests.</summary>
    /// <remarks>The trials run while the caller enumerates, one for each worker at a time. Canceling ends the sequence without an
    /// exception, so that the caller can use the results so far.</remarks>
    public IEnumerable<TrialResult> RunInOrder(WorkerJob job, IEnumerable<TrialRequest> requests, CancellationToken cancel)
    {
        foreach (var batch in requests.Chunk(size))
        {
            if (cancel.IsCancellationRequested) yield break;
            var results = new TrialResult[batch.Length];
            try
            {
                Threads.Run(batch.Length, (index, stop) => results[index] = _supervisor.RunIn(index, job, batch[index], stop), cancel);
            }
            catch (OperationCanceledException) when (cancel.IsCancellationRequested)
            {
                yield break;
            }

            foreach (var result in results) yield return result;
        }
    }

    /// <summary>Runs a trial in one of the workers, and retries it if it is killed.</summary>
    public TrialResult RunWithRetry(int workerIndex, WorkerJob job, TrialRequest request, CancellationToken cancel)
    {
        var first = _supervisor.RunIn(workerIndex, job, request, cancel);
        return RetryIfKilled(first, job, request, cancel);
    }

    /// <summary>Runs a trial in a process of its own, and retries it if it is killed.</summary>
    public TrialResult RunAlone(WorkerJob job, TrialRequest request, CancellationToken cancel)
    {
        var first = _supervisor.RunInNewProcess(job, request, limits, cancel);
        return RetryIfKilled(first, job, request, cancel);
    }

    /// <summary>Returns the final result of a trial: that of its first run or, if that run was killed, that of a retry.</summary>
    /// <exception cref="GraderException">The operating system has killed the process, which says nothing about the submission.</exception>
    public TrialResult RetryIfKilled(TrialResult first, WorkerJob job, TrialRequest request, CancellationToken cancel)
    {
        // With a spent budget, a retry would only return "not run", which tells the student less than the first result.
        bool needsRetry = KilledAtLimit.Is(first) && !_supervisor.Budget.IsSpent;
        var last = needsRetry ? _supervisor.RunInNewProcess(job, request, limits.Twice, cancel) : first;
        if (!KilledAtLimit.IsBySystem(last)) return last;

        // A small machine may lack the memory for the retry. Then the first result stands, because that run did exceed its own limit.
        if (first.Run.Failure?.Kind == FailureKind.Memory) return first;
        throw new GraderException($"{KilledAtLimit.BySystemReason}, probably because the machine ran out of memory; use fewer --jobs");
    }

    /// <summary>Runs a trial that records its events for a report. It decides no points, so it never gets higher limits.</summary>
    public TrialResult RunForReport(int workerIndex, WorkerJob job, TrialRequest request, CancellationToken cancel)
    {
        var first = _supervisor.RunIn(workerIndex, job, request, cancel);
        return RecordLessIfKilled(first, job, request, cancel);
    }

    /// <summary>Returns the final result of a run for a report. If the first run exceeded a limit, a second one records less.</summary>
    public TrialResult RecordLessIfKilled(TrialResult first, WorkerJob job, TrialRequest request, CancellationToken cancel)
    {
        bool hasExceededLimit = first.Run.Failure?.Kind is FailureKind.Memory or FailureKind.Hang;
        if (!hasExceededLimit || !request.KeepFields) return first;

        // The second run keeps fewer events, and doesn't record the values of the fields of the submission's objects.
        var cheaper = request with { KeepFields = false, HasShortTrace = true };
        return _supervisor.RunInNewProcess(job, cheaper, limits, cancel);
    }

    /// <inheritdoc cref="WorkerSupervisor.RenewBudget"/>
    public void RenewBudget() => _supervisor.RenewBudget();

    /// <summary>Releases all workers. The pool remains usable, and starts new ones when it needs them.</summary>
    public void Dispose() => _supervisor.ReleaseWorkers();

    private void RunWaitingTrials(TrialQueue queue, Action<int, CancellationToken>? afterTrial, CancellationToken cancel)
    {
        using var eagerWorkersDone = new CountdownEvent(EagerWorkers);
        Threads.Run(size, RunThread, cancel);

        // 'stop' is canceled by the caller, and also by an exception on another thread.
        void RunThread(int workerIndex, CancellationToken stop)
        {
            // For a short queue, a further process is worth its start only if the eager workers turn out to be slow.
            bool isEager = workerIndex < EagerWorkers;
            bool needsStart = _supervisor.WorkerAt(workerIndex) is null;
            if (!isEager && needsStart && queue.Trials.Count <= ShortQueueMax) eagerWorkersDone.Wait(HeadStartOfEagerWorkers, stop);

            FeedWorker(workerIndex, queue, afterTrial, stop);
            if (isEager) eagerWorkersDone.Signal();
        }
    }

    private void FeedWorker(int workerIndex, TrialQueue queue, Action<int, CancellationToken>? afterTrial, CancellationToken cancel)
    {
        while (queue.Take(_supervisor.WorkerAt(workerIndex)) is { } trialIndex)
        {
            var result = _supervisor.RunIn(workerIndex, queue.Job, queue.Trials[trialIndex], cancel);
            // The run may have started or ended the process, so look the worker up again.
            queue.Finish(trialIndex, result, _supervisor.WorkerAt(workerIndex));

            // A reordered queue lets the scenarios take turns. If the budget ran out then, all would fail, and not only the last ones.
            if (_supervisor.Budget.MayRunOut) queue.RestoreOrder();
            afterTrial?.Invoke(workerIndex, cancel);
        }
    }
}
