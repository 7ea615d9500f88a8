using System.Collections.Concurrent;
using Labs.Grader.Processes;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The worker processes of a command.</summary>
/// <remarks>A worker that dies, hangs, runs out of memory or keeps a thread of its trial is replaced, so no other trial is affected. If
/// the worker can't start or the runtime crashes, the trial begins again at no cost.</remarks>
/// <param name="size">The number of workers.</param>
/// <param name="limits">The limits at which the grader kills a trial.</param>
/// <param name="isLong">Whether so much work will follow that slower starts pay off; see <see cref="ExpectedWork"/>.</param>
internal sealed class WorkerPool(int size, WorkerLimits limits, bool isLong = false) : IDisposable
{
    private const int Unknown = -1;

    // The number of failed starts and crashes of the runtime in one trial after which the command gives up.
    private const int CrashesMax = 3;

    // Starting a worker costs more than this many trials. So the two workers that the repeat check needs anyway run them alone, unless
    // they need longer than their head start.
    private const int FewTrials = 20;
    private const int FirstWorkers = 2;
    private static readonly TimeSpan HeadStart = TimeSpan.FromSeconds(5);

    private readonly WorkerProcess?[] _workers = new WorkerProcess?[size];
    private readonly ConcurrentBag<ChildProcess<TrialReport>> _former = [];
    private TimeBudget _budget = new(limits.TotalTime);
    private int _sandbox = Unknown;

    /// <summary>The sandbox features that all workers had so far.</summary>
    /// <remarks>Before the first worker, these are the features that the system offers.</remarks>
    public SandboxFeatures Sandbox => _sandbox == Unknown ? ProcessSandbox.Probe() : (SandboxFeatures)_sandbox;

    /// <summary>Runs all trials of a queue.</summary>
    /// <remarks>If the host ends a trial, it runs once more, alone and with twice the limits.</remarks>
    /// <param name="queue">The trials. It keeps the results, even if the run is canceled.</param>
    /// <param name="cancel">Cancels the run.</param>
    /// <param name="afterTrial">Called after each trial with the place of its worker, which is free for another order.</param>
    public void Run(TrialQueue queue, CancellationToken cancel, Action<int, CancellationToken>? afterTrial = null)
    {
        do
        {
            using var firstAtWork = new CountdownEvent(FirstWorkers);
            Threads.Run(size, (workerIndex, stop) => Work(queue, workerIndex, firstAtWork, afterTrial, stop), cancel);
            // Runs after all others, because the trial may have been slow only because the machine was busy.
            queue.RetryEnded((request, first) => Retry(first, queue.Job, request, cancel));
            // The current workers must not run the remaining trials, so new ones replace them.
            if (queue.IsWaiting) Dispose();
        }
        while (queue.IsWaiting || queue.ResumeHeldBack());
    }

    /// <summary>Runs trials in parallel and returns their results in order.</summary>
    /// <remarks>If it is canceled, the sequence ends early.</remarks>
    public IEnumerable<TrialResult> RunInOrder(WorkerJob job, IEnumerable<TrialRequest> requests, CancellationToken cancel)
    {
        foreach (var window in requests.Chunk(size))
        {
            if (cancel.IsCancellationRequested) yield break;
            var results = new TrialResult[window.Length];
            try
            {
                Threads.Run(window.Length, (index, stop) => results[index] = Run(index, job, window[index], stop), cancel);
            }
            catch (OperationCanceledException) when (cancel.IsCancellationRequested)
            {
                yield break;
            }

            foreach (var result in results) yield return result;
        }
    }

    /// <summary>Runs a trial in one of the workers, and once more in a new process if the host ended it.</summary>
    public TrialResult RunWithRetry(int workerIndex, WorkerJob job, TrialRequest request, CancellationToken cancel) =>
        Retry(Run(workerIndex, job, request, cancel), job, request, cancel);

    /// <summary>Runs a trial in a new process, and once more in another one if the host ended it.</summary>
    public TrialResult RunAlone(WorkerJob job, TrialRequest request, CancellationToken cancel) =>
        Retry(RunAlone(job, request, limits, cancel), job, request, cancel);

    /// <summary>Returns the final result of a trial. If the host ended its first run, it runs again with twice the limits.</summary>
    public TrialResult Retry(TrialResult first, WorkerJob job, TrialRequest request, CancellationToken cancel)
    {
        // If there is no time for a second run, the first result says more than an error about the time.
        var last = KilledAtLimit.Is(first) && !_budget.IsSpent ? RunAlone(job, request, limits.Twice, cancel) : first;
        if (!KilledAtLimit.IsBySystem(last)) return last;
        // A small machine doesn't have the memory for the second run, but the first one already used more than it may.
        return first.Run.Failure?.Kind == FailureKind.Memory
            ? first
            : throw new GraderException($"{KilledAtLimit.BySystemReason}, probably because the machine ran out of memory; use fewer --jobs");
    }

    /// <summary>Runs a trial with its events in one of the workers. It decides no verdict, so it never gets higher limits.</summary>
    public TrialResult RunToShow(int workerIndex, WorkerJob job, TrialRequest request, CancellationToken cancel) =>
        RetryWithoutFields(Run(workerIndex, job, request, cancel), job, request, cancel);

    /// <summary>Returns the final result of a run that is shown. After a limit, it runs again with fewer events and no fields.</summary>
    public TrialResult RetryWithoutFields(TrialResult first, WorkerJob job, TrialRequest request, CancellationToken cancel)
    {
        bool mayFit = request.KeepFields && first.Run.Failure?.Kind is FailureKind.Memory or FailureKind.Hang;
        return mayFit ? RunAlone(job, request with { KeepFields = false, HasShortTrace = true }, limits, cancel) : first;
    }

    /// <summary>Gives the next trials the whole time limit for all trials again.</summary>
    public void RenewBudget() => _budget = new TimeBudget(limits.TotalTime);

    /// <summary>Ends all workers, or keeps them for the next command.</summary>
    /// <remarks>Other ones start when needed.</remarks>
    public void Dispose()
    {
        foreach (var worker in _workers.OfType<WorkerProcess>()) worker.Dispose();
        Array.Clear(_workers);
    }

    private void Work(
        TrialQueue queue, int workerIndex, CountdownEvent firstAtWork, Action<int, CancellationToken>? afterTrial, CancellationToken cancel)
    {
        bool isFirst = workerIndex < FirstWorkers;
        if (!isFirst && _workers[workerIndex] is null && queue.Trials.Count <= FewTrials) firstAtWork.Wait(HeadStart, cancel);
        while (queue.Next(_workers[workerIndex]) is { } index)
        {
            queue.Finish(index, Run(workerIndex, queue.Job, queue.Trials[index], cancel), _workers[workerIndex]);
            // If the time ran out between two rounds, every scenario would fail, and not only the last ones.
            if (_budget.MayRunOut) queue.RestoreOrder();
            afterTrial?.Invoke(workerIndex, cancel);
        }

        if (isFirst) firstAtWork.Signal();
    }

    private TrialResult Run(int workerIndex, WorkerJob job, TrialRequest request, CancellationToken cancel) =>
        DespiteCrashes(request, () => RunOnce(workerIndex, job, request, cancel));

    private TrialResult RunOnce(int workerIndex, WorkerJob job, TrialRequest request, CancellationToken cancel)
    {
        if (_budget.IsSpent) return _budget.Refuse(request);
        var worker = _workers[workerIndex] ??= new WorkerProcess(job, limits.Memory, _former, isLong);
        try
        {
            return Run(worker, job, request, limits.Time, cancel);
        }
        finally
        {
            if (worker.IsSpent)
            {
                worker.Dispose();
                _workers[workerIndex] = null;
            }
        }
    }

    private TrialResult RunAlone(WorkerJob job, TrialRequest request, WorkerLimits within, CancellationToken cancel)
    {
        if (_budget.IsSpent) return _budget.Refuse(request);
        return DespiteCrashes(request, () =>
        {
            using var worker = new WorkerProcess(job, within.Memory, _former);
            return Run(worker, job, request, within.Time, cancel);
        });
    }

    private static TrialResult DespiteCrashes(TrialRequest request, Func<TrialResult> run)
    {
        for (int crashes = 1; ; crashes++)
        {
            try
            {
                return run();
            }
            catch (WorkerFaultException fault)
            {
                if (crashes == CrashesMax)
                    throw new GraderException($"there is no grade after {CrashesMax} tries of one trial of {request.Scenario}: {fault.Message}");
            }
        }
    }

    private TrialResult Run(WorkerProcess worker, WorkerJob job, TrialRequest request, TimeSpan time, CancellationToken cancel)
    {
        var report = worker.Run(job, request with { TimeIfLarge = _budget.IsSpentForLargeTrials ? TimeSpan.Zero : time / 2 }, time, cancel);
        if (report.Result is { } result) _budget.Charge(request, result, worker.Cost, isRetry: time > limits.Time);
        if (report.Sandbox is { } sandbox) Interlocked.And(ref _sandbox, (int)sandbox);
        if (report.Rejected is { } rejected) throw new InputException(rejected);
        return report.Result ?? throw new GraderException($"a worker could not run a trial: {report.Broken}");
    }
}

/// <summary>The death of a worker that says nothing about the submission, such as a crash of the .NET runtime.</summary>
/// <param name="death">How the worker ended.</param>
internal sealed class WorkerFaultException(ChildDeath death) : Exception(death.Explain("the worker"));
