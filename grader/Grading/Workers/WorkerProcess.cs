using System.Diagnostics;
using Labs.Grader.Processes;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>A worker process that runs one trial at a time.</summary>
/// <remarks>It only gets trial requests and returns reports, so it can't change the score.</remarks>
internal sealed class WorkerProcess : IDisposable
{
    /// <summary>The hidden command that starts a worker.</summary>
    public const string Verb = "worker";

    // The runtime never unloads a submission, and 'labs watch' loads a new one each time a file is saved.
    private const int SubmissionsMax = 100;

    // Below this fraction of a processor, a process counts as waiting, however busy the machine is.
    private const double IdleFraction = 0.01;

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(50);

    // Tiered compilation recompiles and inlines hot methods, which changes stack traces. Code that depends on a stack trace would then
    // behave differently in a process that has run longer. So it is turned off, although that costs some time.
    private static readonly ChildKind Short = new(Verb, WorkerJson.Default)
    {
        // Most objects die with their trial. A saved state would often count as a large object, which only a full collection frees.
        Settings = [("DOTNET_TieredCompilation", 0), ("DOTNET_GCgen0size", 32 << 20), ("DOTNET_GCLOHThreshold", 1 << 20)],
    };

    // Without the precompiled code of the base library, all code is compiled for this processor. That makes trials a sixth faster.
    private static readonly ChildKind Long = Short with { Settings = [.. Short.Settings, ("DOTNET_ReadyToRun", 0)] };

    private readonly ChildProcess<TrialReport> _process;
    private readonly WorkerReuse _reuse;
    private readonly object _reuseKey;
    private readonly long _memory;
    private readonly StartupCost _startup = new();

    // The job that a new process needs before its first trial; null once it has one.
    private WorkerJob? _unsentJob;

    // What the process is known to have loaded. A request includes only what differs from that.
    private IReadOnlyList<SubmissionAssembly>? _loadedImages;
    private MyTests? _loadedTests;
    private int _submissions;

    /// <summary>Starts a worker.</summary>
    /// <param name="job">The first job. Later jobs must have the same suite.</param>
    /// <param name="memory">The heap's size limit, in bytes.</param>
    /// <param name="hasManyTrials">Whether many trials will follow. Then the worker starts more slowly, but runs each trial faster.</param>
    public WorkerProcess(WorkerJob job, long memory, WorkerReuse reuse, bool hasManyTrials = false)
    {
        (_memory, _reuse) = (memory, reuse);
        _reuseKey = WorkerReuse.KeyOf(job, memory, hasManyTrials);
        if (reuse.Take(_reuseKey) is { } kept)
        {
            _process = kept;
            return;
        }

        var kind = hasManyTrials ? Long : Short;
        _process = new ChildProcess<TrialReport>(kind with { Access = SandboxAccess.Reading(job.Suite.All()) }, memory);
        (_unsentJob, _loadedImages, _loadedTests) = (job, job.Images, job.MyTests);
    }

    /// <summary>Whether the worker must be replaced before the next trial.</summary>
    public bool MustBeReplaced { get; private set; }

    /// <summary>The cost of the last trial: its processor time without the worker's startup, the wall-clock time if its process died, or
    /// the whole limit if it hung.</summary>
    public TimeSpan Cost { get; private set; }

    /// <summary>Runs a trial.</summary>
    /// <param name="job">The submission, which the worker loads first if it is a new one.</param>
    /// <param name="limit">The limit of its processor time, and of the time that it may wait without using any.</param>
    /// <param name="cancel">Cancels the wait; the worker can't be used afterwards.</param>
    /// <returns>The worker's report; if the trial was killed at a limit, a report with that failure.</returns>
    /// <exception cref="WorkerCrashException">The machine has ended the process; the worker can't be used afterwards.</exception>
    public TrialReport Run(WorkerJob job, TrialRequest request, TimeSpan limit, CancellationToken cancel)
    {
        // Unless the worker answers, it can't be used again.
        MustBeReplaced = true;
        if (_unsentJob is { } first)
        {
            _process.AwaitStart(cancel);
            _process.Send(first);
            _unsentJob = null;
        }

        var before = _process.ProcessorTime;
        var watch = Stopwatch.StartNew();
        request = request with
        {
            Images = _loadedImages == job.Images ? null : job.Images,
            Models = job.Models,
            MyTests = ReferenceEquals(_loadedTests, job.MyTests) ? null : job.MyTests,
        };
        _process.Send(request);
        (_loadedImages, _loadedTests) = (job.Images, job.MyTests ?? _loadedTests);
        if (request.Images is not null || request.MyTests is not null) _submissions++;
        var (report, hangReason) = AwaitReport(before, limit, cancel);
        if (report is not null)
        {
            MustBeReplaced = report.HasLeftovers || _submissions >= SubmissionsMax;
            Cost = _startup.Deduct(_process.ProcessorTime - before, report);
            return report;
        }

        Cost = hangReason is null ? watch.Elapsed : limit;
        var failure = hangReason is null ? Died() : new Failure(FailureKind.Hang, hangReason, TimeSpan.Zero);
        return new TrialReport(TrialResult.WithoutRun(request.Seed, failure));
    }

    /// <summary>Kills the process with all its children, unless <see cref="WorkerReuse"/> keeps it.</summary>
    public void Dispose()
    {
        if (MustBeReplaced) _process.Dispose();
        else _reuse.Release(_process, _reuseKey);
    }

    // Waits for the report. A busy machine must not end a trial, so only processor time and idle time count.
    // Returns the report, or why the trial hangs, or neither if the process has died.
    private (TrialReport? Report, string? HangReason) AwaitReport(TimeSpan before, TimeSpan limit, CancellationToken cancel)
    {
        TrialReport? report;
        var (usedAtLastWork, idle) = (before, Stopwatch.StartNew());
        var left = limit;
        while (!_process.TryTake(out report, TimeUntilNextCheck(left, limit), cancel))
        {
            if (_process.HasClosed) return (null, null);
            var used = _process.ProcessorTime;
            left = limit - (used - before);
            if (left <= TimeSpan.Zero)
                return (null, $"the trial used {limit.TotalSeconds:0.###} s of processor time and did not end");
            // A process that is ready to run only waits for a processor.
            bool isWorking = used - usedAtLastWork > idle.Elapsed * IdleFraction || _process.IsReady;
            if (isWorking)
            {
                usedAtLastWork = used;
                idle.Restart();
            }
            else if (idle.Elapsed >= limit)
            {
                return (null, $"the trial did nothing for {limit.TotalSeconds:0.###} s and did not end: it waits for something outside of the simulation");
            }
        }

        return (report, null);
    }

    // Checks when the processor time could be used up, but at least four times within the limit, to notice an idle process.
    private static TimeSpan TimeUntilNextCheck(TimeSpan left, TimeSpan limit)
    {
        if (left < PollPeriod) return PollPeriod;
        return left < limit / 4 ? left : limit / 4;
    }

    private Failure Died()
    {
        var death = _process.Death();
        return death switch
        {
            { IsKilled: true } => new(FailureKind.Worker, KilledOrDied.BySystemReason, TimeSpan.Zero),
            { IsOfSubmission: false } => throw new WorkerCrashException(death),
            { Status: ChildExit.Memory } => MemoryFailure.Of(_memory),
            _ => new(FailureKind.Worker, $"the process that ran the trial died (exit status {death.Status})", TimeSpan.Zero, death.Output),
        };
    }
}
