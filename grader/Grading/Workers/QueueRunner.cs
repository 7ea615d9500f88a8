namespace Labs.Grader.Grading;

/// <summary>Runs all trials of a <see cref="TrialQueue"/>, with one thread for each worker process.</summary>
/// <remarks>
/// <para>The work is done in <i>passes</i>. In a pass, each thread takes a trial from the queue, waits while its worker runs it, hands in
/// the result, and takes the next, until the queue offers no more. The queue may keep some trials for a later pass. For example, if a trial
/// hangs and its worker is killed, the trial gets a retry between two passes, and the rest of its scenario runs after that.</para>
/// <para>A change must preserve this: retries run only between passes, when no other trial of the queue runs. The load of the other workers
/// may be why a trial exceeded its limit, and that must not cost points.</para>
/// <para>Threads: thread number i uses only the worker with the index i, so this class needs no lock. The queue has its own.</para>
/// </remarks>
/// <param name="queue">The trials. It decides their order, and stores their results.</param>
/// <param name="supervisor">Owns the workers. It starts a process when a trial needs one.</param>
/// <param name="afterTrial">Called after each trial of a pass, on the thread of its worker and with that worker's index; or null.</param>
internal sealed class QueueRunner(
    TrialQueue queue, WorkerSupervisor supervisor, Retries retries, Action<int, CancellationToken>? afterTrial)
{
    // Starting a process costs more than running a few trials. So for a queue of at most ShortQueueMax trials, only the first workers start
    // at once. The others start when those are done, or after StartDelay.
    private const int ShortQueueMax = 20;
    private static readonly TimeSpan StartDelay = TimeSpan.FromSeconds(5);

    // The number of workers that always start at once. A grade needs two anyway, to run some trials again in a different process.
    private const int EagerWorkers = 2;

    private readonly TrialTable _table = queue.Table;

    /// <summary>Runs passes until the queue is empty.</summary>
    public void Run(CancellationToken cancel)
    {
        do
        {
            RunPass(cancel);

            // A trial that is repeated to check determinism must not run in the same process as before. If ready trials are left over, no
            // current worker was allowed to take them, so they need new processes. Check this before EndPass, which readies more trials.
            bool needsNewWorkers = queue.HasReadyTrials;
            queue.EndPass(retry: (request, first) => retries.RetryIfKilled(first, _table.Job, request, cancel));
            if (needsNewWorkers) supervisor.ReleaseWorkers();
        }
        while (queue.HasTrialsLeft);
    }

    private void RunPass(CancellationToken cancel)
    {
        // With a single worker, this never reaches zero. That is harmless, because only the threads of non-eager workers wait for it.
        using var eagerWorkersDone = new CountdownEvent(EagerWorkers);
        Threads.Run(supervisor.Size, RunThread, cancel);

        // 'stop' is canceled by the caller, and also by an exception on another thread. So a thread that throws needn't signal.
        void RunThread(int workerIndex, CancellationToken stop)
        {
            bool isEager = workerIndex < EagerWorkers;
            // WorkerAt is null if this index has no process. RunIn then starts one.
            bool needsStart = supervisor.WorkerAt(workerIndex) is null;
            if (!isEager && needsStart && _table.Trials.Count <= ShortQueueMax) eagerWorkersDone.Wait(StartDelay, stop);

            FeedWorker(workerIndex, stop);
            if (isEager) eagerWorkersDone.Signal();
        }
    }

    private void FeedWorker(int workerIndex, CancellationToken cancel)
    {
        while (queue.Take(supervisor.WorkerAt(workerIndex)) is { } trialIndex)
        {
            var result = supervisor.RunIn(workerIndex, _table.Job, _table.Trials[trialIndex], cancel);
            // The run may have started or ended the process, so look the worker up again.
            queue.Finish(trialIndex, result, supervisor.WorkerAt(workerIndex));

            // To find a failure soon, the caller may have interleaved the scenarios' trials. But all trials share a time budget, and
            // running out of it in that order would fail every scenario. So at an early warning, go back to one scenario after another,
            // where only the last scenarios would fail.
            if (supervisor.Budget.MayRunOut) queue.RestoreOrder();
            afterTrial?.Invoke(workerIndex, cancel);
        }
    }
}
