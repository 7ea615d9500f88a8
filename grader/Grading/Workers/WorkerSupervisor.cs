using Labs.Grader.Processes;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Starts, reuses and replaces the child processes (<i>workers</i>) in which a <see cref="WorkerPool"/> runs trials.</summary>
/// <remarks>
/// <para>A worker starts with its first trial, and is reused for later ones. If it dies, is killed at a limit of time or memory, or has a
/// thread left over from its trial, the next trial gets a new process. The callers decide which trials run, and which are retried.</para>
/// <para>Runs are charged to a <i>time budget</i> that all trials share. Once it is spent, trials fail without running. <i>Large</i>
/// trials, which try the submission on much data, have a separate budget. A large trial that runs out of time stops itself, and is
/// inconclusive.</para>
/// <para>A <i>crash</i> is a death of the worker that is not the submission's doing: the process fails to start, or the .NET runtime fails.
/// A crash must cost neither points nor budget, so this class starts the trial over. That is different from a <i>retry</i>, which a caller
/// requests with higher limits after the trial was killed.</para>
/// <para>A change must preserve this: apart from the budgets, nothing that a trial does to its process may affect a later trial.</para>
/// <para>Threads: there is no lock. Several threads may run trials if each has its own worker index, because all that they share is
/// updated atomically. Call <see cref="RenewBudget"/> and <see cref="ReleaseWorkers"/> only while no trial runs.</para>
/// </remarks>
/// <param name="limits">The usual limits of one trial, and the time budget.</param>
/// <param name="hasManyTrials">Whether to use workers that start slowly but run faster, which pays off in a long run.</param>
internal sealed class WorkerSupervisor(int size, WorkerLimits limits, bool hasManyTrials)
{
    // The number of crashes in one trial at which the supervisor gives up, and throws.
    private const int CrashesMax = 3;

    // The start value of _commonSandbox. It has all bits set, and each worker's answer clears the protections that the worker lacks.
    private const int NoWorkerHasAnswered = -1;

    // An entry is null until a trial needs it, and again after its process was released.
    private readonly WorkerProcess?[] _workers = new WorkerProcess?[size];
    private readonly WorkerReuse _reuse = new();

    // The SandboxFeatures of all workers, as an int for Interlocked.
    private int _commonSandbox = NoWorkerHasAnswered;

    /// <summary>The number of worker indexes.</summary>
    public int Size => _workers.Length;

    /// <summary>The time that is left for all trials together.</summary>
    public TimeBudget Budget { get; private set; } = new(limits.TotalTime);

    /// <summary>The sandbox protections that were in force in every worker so far; at first, those that the system offers.</summary>
    public SandboxFeatures Sandbox => _commonSandbox == NoWorkerHasAnswered ? ProcessSandbox.Probe() : (SandboxFeatures)_commonSandbox;

    /// <summary>Runs a trial in one of the reused workers, within the usual limits.</summary>
    /// <param name="job">The compiled submission and its tests. A worker loads the submission if it differs from its last one. The lab's
    /// suite must be that of the worker's first job.</param>
    /// <returns>The result, which is a failure if the worker was killed at a limit, or if the budget is spent.</returns>
    public TrialResult RunIn(int workerIndex, WorkerJob job, TrialRequest request, CancellationToken cancel) =>
        RestartAfterCrashes(request, () => RunOnceIn(workerIndex, job, request, cancel));

    /// <summary>Runs a trial like <see cref="RunIn"/>, but in a new process and within the given limits.</summary>
    public TrialResult RunInNewProcess(WorkerJob job, TrialRequest request, WorkerLimits ownLimits, CancellationToken cancel)
    {
        if (Budget.IsSpent) return Budget.OutOfTimeResult(request);
        return RestartAfterCrashes(request, () =>
        {
            using var worker = new WorkerProcess(job, ownLimits.Memory, _reuse);
            return RunAndCharge(worker, job, request, ownLimits.Time, cancel);
        });
    }

    /// <summary>Returns the worker at the given index; null if the next trial there will start a new process.</summary>
    public WorkerProcess? WorkerAt(int workerIndex) => _workers[workerIndex];

    /// <summary>Gives the next trials the whole time budget again.</summary>
    public void RenewBudget() => Budget = new TimeBudget(limits.TotalTime);

    /// <summary>Releases all workers, so that the next trials get other processes.</summary>
    public void ReleaseWorkers()
    {
        foreach (var worker in _workers.OfType<WorkerProcess>()) worker.Dispose();
        Array.Clear(_workers);
    }

    private TrialResult RunOnceIn(int workerIndex, WorkerJob job, TrialRequest request, CancellationToken cancel)
    {
        if (Budget.IsSpent) return Budget.OutOfTimeResult(request);
        var worker = _workers[workerIndex] ?? new WorkerProcess(job, limits.Memory, _reuse, hasManyTrials);
        _workers[workerIndex] = worker;
        try
        {
            return RunAndCharge(worker, job, request, limits.Time, cancel);
        }
        finally
        {
            if (worker.MustBeReplaced)
            {
                worker.Dispose();
                _workers[workerIndex] = null;
            }
        }
    }

    private TrialResult RunAndCharge(
        WorkerProcess worker, WorkerJob job, TrialRequest request, TimeSpan timeLimit, CancellationToken cancel)
    {
        // Nobody knows in advance whether a trial is large, so every request says after how much processor time a large trial must stop.
        // Half of the limit leaves the trial time to check what has happened so far. That check would be lost if the worker were killed.
        var timeIfLarge = Budget.IsSpentForLargeTrials ? TimeSpan.Zero : timeLimit / 2;
        var report = worker.Run(job, request with { TimeIfLarge = timeIfLarge }, timeLimit, cancel);

        // Several workers may hang in one broken scenario at once, so Charge counts only the first hang of each scenario. It counts every
        // retry, however, and so must be told which runs are retries. They are the only runs that get more than the usual time.
        bool isRetry = timeLimit > limits.Time;
        if (report.Result is { } result) Budget.Charge(request, result, worker.Cost, isRetry);
        if (report.Sandbox is { } sandbox) Interlocked.And(ref _commonSandbox, (int)sandbox);

        // Exactly one of Result, Rejected and Broken is set. Rejected means that the submission can't run at all. Broken is an error that
        // is not the submission's fault, such as an exception in the test suite.
        if (report.Rejected is { } reason) throw new InputException(reason);
        return report.Result ?? throw new GraderException($"a worker could not run a trial: {report.Broken}");
    }

    private static TrialResult RestartAfterCrashes(TrialRequest request, Func<TrialResult> run)
    {
        for (int tries = 1; ; tries++)
        {
            try
            {
                return run();
            }
            catch (WorkerCrashException crash)
            {
                if (tries == CrashesMax)
                    throw new GraderException($"there is no grade after {CrashesMax} tries of one trial of {request.Scenario}: {crash.Message}");
            }
        }
    }
}

/// <summary>The death of a worker that says nothing about the submission, such as a crash of the .NET runtime.</summary>
internal sealed class WorkerCrashException(ChildDeath death) : Exception(death.Explain("the worker"));
