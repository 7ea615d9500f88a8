using System.Diagnostics;
using Labs.Grader.Processes;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The grader's handle on one worker: a sandboxed child process that runs an untrusted submission, one trial at a time.</summary>
/// <remarks>
/// <para>The protocol: a new process first gets a <see cref="WorkerJob"/>, which is the test suite and the compiled submission. Then it
/// gets one request at a time, and answers each with a report. A request may carry a newer build of the submission. <see cref="Worker"/> is
/// the child's end. This class enforces the time limit from outside, and makes up a failed report if the worker hangs or dies.</para>
/// <para>A busy machine must not fail a trial, so there is no plain wall-clock timeout. A trial counts as hung if it uses up its processor
/// time, or if its process stays idle for that long.</para>
/// <para>After each trial, check <see cref="MustBeReplaced"/>. A hung process keeps running until this object is disposed.</para>
/// </remarks>
internal sealed class WorkerProcess : IDisposable
{
    /// <summary>The hidden command that starts a worker.</summary>
    public const string Verb = "worker";

    // 'labs watch' loads a new build on each save, and the runtime never unloads one. So a worker is replaced after this many loads.
    private const int LoadsMax = 100;

    // A process that uses less than this fraction of a processor counts as idle, unless it is only waiting for a free processor.
    private const double IdleFraction = 0.01;

    private static readonly TimeSpan PollPeriodMin = TimeSpan.FromMilliseconds(50);

    // The usual settings of a worker. Tiered compilation is off, although that costs some time: it recompiles and inlines hot methods,
    // which changes stack traces. Code that looks at a stack trace would then behave differently in a process that has run longer.
    private static readonly ChildKind Short = new(Verb, WorkerJson.Default)
    {
        // Most objects die with their trial, so a big generation 0 saves collections. The threshold for large objects is raised, because a
        // server's saved state would often exceed the default, and only a full collection frees large objects.
        Settings = [("DOTNET_TieredCompilation", 0), ("DOTNET_GCgen0size", 32 << 20), ("DOTNET_GCLOHThreshold", 1 << 20)],
    };

    // The settings for many trials. Without the base library's precompiled code, all code is JIT-compiled for this processor. The worker
    // starts more slowly, but trials run a sixth faster.
    private static readonly ChildKind Long = Short with { Settings = [.. Short.Settings, ("DOTNET_ReadyToRun", 0)] };

    private readonly ChildProcess<TrialReport> _process;
    private readonly WorkerReuse _reuse;
    private readonly object _reuseKey;
    private readonly long _memoryLimit;
    private readonly StartupCost _startupCost = new();

    // The job that a new process must receive before its first trial; null once it has been sent.
    private WorkerJob? _unsentJob;

    // What the process is known to have loaded: the submission's assemblies ("images"), and the tests that the student has written.
    private IReadOnlyList<SubmissionAssembly>? _loadedImages;
    private MyTests? _loadedTests;
    private int _loads;

    /// <summary>Starts a worker.</summary>
    /// <param name="job">The first job. Later jobs must have the same suite.</param>
    /// <param name="memory">The heap's size limit, in bytes.</param>
    /// <param name="hasManyTrials">Whether many trials will follow. Then the worker starts more slowly, but runs each trial faster.</param>
    public WorkerProcess(WorkerJob job, long memory, WorkerReuse reuse, bool hasManyTrials = false)
    {
        (_memoryLimit, _reuse) = (memory, reuse);
        _reuseKey = WorkerReuse.KeyOf(job, memory, hasManyTrials);
        // Take finds an idle process only in the grader's own tests. That process already has the suite, but may have another submission.
        // So the _loaded fields stay null, which makes the first request send this job's code.
        if (reuse.Take(_reuseKey) is { } kept)
        {
            _process = kept;
            return;
        }

        var kind = hasManyTrials ? Long : Short;
        // The sandbox lets the process read only the suite's files and what it needs to run. The submission arrives through the pipe.
        _process = new ChildProcess<TrialReport>(kind with { Access = SandboxAccess.Reading(job.Suite.All()) }, memory);
        (_unsentJob, _loadedImages, _loadedTests) = (job, job.Images, job.MyTests);
    }

    /// <summary>Whether the worker must be replaced before the next trial.</summary>
    public bool MustBeReplaced { get; private set; }

    /// <summary>The time for the last trial that the caller should charge to the time budget of all trials.</summary>
    /// <remarks>Normally this is the trial's processor time, minus the worker's loading and JIT compilation. If the process died, it is the
    /// wall-clock time until then. If the trial hung, it is the whole limit.</remarks>
    public TimeSpan Cost { get; private set; }

    /// <summary>Runs a trial.</summary>
    /// <param name="job">The submission, which the worker loads first if it is a new one.</param>
    /// <param name="limit">The limit of the trial's processor time, and of the time for which it may stay idle.</param>
    /// <param name="cancel">Cancels the wait; the worker can't be used afterwards.</param>
    /// <returns>The worker's report; if the trial hung or the process died, a report with that failure.</returns>
    /// <exception cref="WorkerCrashException">The process died through no fault of the submission, for example because it failed to start
    /// or the runtime crashed. A kill by the system is reported as a failure instead.</exception>
    public TrialReport Run(WorkerJob job, TrialRequest request, TimeSpan limit, CancellationToken cancel)
    {
        // Assume the worst until a report arrives, so that an exception or a cancellation also marks the worker as unusable.
        MustBeReplaced = true;
        if (_unsentJob is { } firstJob)
        {
            // Wait before the clocks start, so that the startup doesn't count against the trial's limit.
            _process.AwaitStart(cancel);
            _process.Send(firstJob);
            _unsentJob = null;
        }

        var cpuAtStart = _process.ProcessorTime;
        var wallClock = Stopwatch.StartNew();
        // Send code only if the worker doesn't have it yet; null means "keep what you have". Builds are compared by reference.
        request = request with
        {
            Images = _loadedImages == job.Images ? null : job.Images,
            Models = job.Models,
            MyTests = ReferenceEquals(_loadedTests, job.MyTests) ? null : job.MyTests,
        };
        _process.Send(request);
        (_loadedImages, _loadedTests) = (job.Images, job.MyTests ?? _loadedTests);
        if (request.Images is not null || request.MyTests is not null) _loads++;
        var (report, hangReason) = AwaitReport(cpuAtStart, limit, cancel);
        if (report is not null)
        {
            // HasLeftovers: the trial left a thread behind, whose memory or processor time would count against later trials.
            MustBeReplaced = report.HasLeftovers || _loads >= LoadsMax;
            Cost = _startupCost.Deduct(_process.ProcessorTime - cpuAtStart, report);
            return report;
        }

        Cost = hangReason is null ? wallClock.Elapsed : limit;
        var failure = hangReason is null ? DiagnoseDeath() : new Failure(FailureKind.Hang, hangReason, TimeSpan.Zero);
        return new TrialReport(TrialResult.WithoutRun(request.Seed, failure));
    }

    /// <summary>Kills the process with all its children. Only in the grader's own tests is a healthy process kept for reuse.</summary>
    public void Dispose()
    {
        if (MustBeReplaced) _process.Dispose();
        else _reuse.Release(_process, _reuseKey);
    }

    // Returns the report, or the reason why the trial counts as hung, or two nulls if the process has died.
    private (TrialReport? Report, string? HangReason) AwaitReport(TimeSpan cpuAtStart, TimeSpan limit, CancellationToken cancel)
    {
        TrialReport? report;
        var (cpuAtLastWork, idle) = (cpuAtStart, Stopwatch.StartNew());
        var cpuLeft = limit;
        while (!_process.TryTake(out report, TimeUntilNextCheck(cpuLeft, limit), cancel))
        {
            if (_process.HasClosed) return (null, null);
            var cpuNow = _process.ProcessorTime;
            cpuLeft = limit - (cpuNow - cpuAtStart);
            if (cpuLeft <= TimeSpan.Zero)
                return (null, $"the trial used {limit.TotalSeconds:0.###} s of processor time and did not end");
            // On a busy machine, a process may get hardly any processor time. It is not idle as long as one of its threads is ready to run.
            bool isWorking = cpuNow - cpuAtLastWork > idle.Elapsed * IdleFraction || _process.IsRunnable;
            if (isWorking)
            {
                cpuAtLastWork = cpuNow;
                idle.Restart();
            }
            else if (idle.Elapsed >= limit)
            {
                return (null, $"the trial did nothing for {limit.TotalSeconds:0.###} s and did not end: it waits for something outside of the simulation");
            }
        }

        return (report, null);
    }

    // The next check is due when the processor time could be used up, but after a quarter of the limit at most, to notice an idle process.
    private static TimeSpan TimeUntilNextCheck(TimeSpan cpuLeft, TimeSpan limit)
    {
        if (cpuLeft < PollPeriodMin) return PollPeriodMin;
        return cpuLeft < limit / 4 ? cpuLeft : limit / 4;
    }

    // Turns the death of the process into the trial's failure, or throws so that the caller can start the trial over without penalty.
    private Failure DiagnoseDeath()
    {
        var death = _process.Reap();
        return death switch
        {
            // Killed from outside, as when the machine runs out of memory. Retries recognizes this case by the exact reason, and makes
            // sure that it costs no points.
            { IsKilled: true } => new(FailureKind.Worker, AbortedTrials.BySystemReason, TimeSpan.Zero),
            { IsSubmissionFault: false } => throw new WorkerCrashException(death),
            { Status: ChildExit.Memory } => MemoryFailure.Of(_memoryLimit),
            _ => new(FailureKind.Worker, $"the process that ran the trial died (exit status {death.Status})", TimeSpan.Zero, death.Output),
        };
    }
}
