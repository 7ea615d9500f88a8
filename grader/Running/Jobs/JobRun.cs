using System.Diagnostics;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Runtime;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Runs a batch job, such as MapReduce, as real processes, and kills workers at random to test that the submission
/// recovers.</summary>
/// <remarks>
/// <para>The coordinator, which hands out tasks, and each worker get a child process. A process reports <c>IsReady</c> once the student's
/// code has started. It reports <c>HasEndedJob</c> once its worker has returned, or its coordinator considers the job done. Even then the
/// process stays alive until this class kills it, so any other exit is a failure.</para>
/// <para><see cref="Run"/> polls these flags until all processes have ended the job. It does not check the job's output. Real processes
/// are not deterministic, so a run has no seed and can't be replayed.</para>
/// <para>Each process's reports arrive on a separate thread, so <c>_gate</c> guards the processes and the failure. Times such as
/// <c>_nextKill</c> are values of <see cref="Elapsed"/>.</para>
/// </remarks>
internal sealed class JobRun : IDisposable
{
    // Without this limit, a job would never end if its tasks took longer than the workers live.
    private const int KillsPerWorkerMax = 3;

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan KillPeriodMin = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan KillPeriodMax = TimeSpan.FromMilliseconds(1500);

    // How long the job may go on after the last kill before the user is told that it may be stuck.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly Lock _gate = new();
    private readonly Random _random = new();
    private readonly Action<string> _print;
    private readonly NodeConfig _config;

    // Both arrays are indexed by node: first the workers, and the coordinator last.
    private readonly string[] _addresses;
    private readonly NodeProcess[] _processes;

    // One entry for each kill. The dead processes are kept until Dispose.
    private readonly List<(int Worker, NodeProcess Process)> _killed = [];

    private readonly long _start;

    // Explains the first unexpected exit of a process; null if there has been none.
    private NodeEnd? _failure;

    // Zero until the first kill has been scheduled.
    private TimeSpan _nextKill;

    private TimeSpan _nextHint = TimeSpan.MaxValue;
    private TimeSpan _workerLastRunningAt;

    /// <summary>Starts the coordinator and the workers.</summary>
    /// <param name="print">Receives messages about the run, one line at a time.</param>
    public JobRun(SuiteFiles suite, LoadedSubmission submission, JobFolder folder, int workers, Action<string> print)
    {
        _print = print;
        _addresses = [.. Enumerable.Range(0, workers).Select(JobDeployment.WorkerAddress), JobDeployment.CoordinatorAddress];
        var ports = _addresses.Zip(LoopbackPorts.Find(_addresses.Length)).ToDictionary();
        // Images are the submission's compiled assemblies. The key is a secret that keeps other programs from connecting to the nodes.
        _config = new NodeConfig(suite, submission.Job.Images, ports, NodeConfig.NewKey())
        {
            Disk = folder.Path,
            Inputs = [.. folder.Inputs.Keys],
        };
        _processes = new NodeProcess[_addresses.Length];
        _start = Stopwatch.GetTimestamp();
        // A process can report before Start has stored it. The lock makes OnReport wait until then.
        lock (_gate)
        {
            for (int node = 0; node < _processes.Length; node++) Start(node);
        }
    }

    /// <summary>The number of kills so far, to be read only on the thread that calls <see cref="Run"/>.</summary>
    public int Kills => _killed.Count;

    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_start);

    private NodeProcess Coordinator => _processes[^1];

    /// <summary>Runs until the job is finished and all workers have ended.</summary>
    /// <returns>The reason for the failure; null on success.</returns>
    /// <exception cref="GraderException">A process died through no fault of the submission, so there is no verdict.</exception>
    public string? Run(CancellationToken cancel)
    {
        TimeSpan? workersDeadline = null;
        while (true)
        {
            cancel.ThrowIfCancellationRequested();
            lock (_gate)
            {
                if (_failure is var (reason, isMachineFault)) return isMachineFault ? throw new GraderException(reason) : reason;
                if (_processes.All(process => process.HasEndedJob)) return null;
                if (Coordinator.HasEndedJob)
                {
                    // The job is done, so the workers must end too. LastAnswers is the grace period for them to find that out.
                    workersDeadline ??= Elapsed + TimeLimits.LastAnswers;
                    if (Elapsed > workersDeadline)
                        return $"the job is done, but not all workers ended within {TimeLimits.LastAnswers.TotalSeconds} s";
                }
                else
                {
                    KillWorkerIfDue();
                    HintAtLostTask();
                    if (HaveWorkersGivenUp()) return "all workers have ended, but the coordinator says that the job is not done; a worker must not end before the last task is done";
                }
            }

            Thread.Sleep(PollPeriod);
        }
    }

    public void Dispose()
    {
        NodeProcess[] all;
        lock (_gate)
        {
            all = [.. _killed.Select(killed => killed.Process), .. _processes];
            // This makes OnReport ignore the deaths that follow.
            Array.Clear(_processes);
        }

        foreach (var process in all) process.Kill();
        foreach (var process in all) process.Dispose();
    }

    // Kills a random worker and restarts it at once, with empty memory. Does nothing while any process is still starting.
    private void KillWorkerIfDue()
    {
        if (_nextKill > Elapsed || !_processes.All(process => process.IsReady)) return;
        bool isFirstScheduling = _nextKill == TimeSpan.Zero;
        // The first time, only schedule a kill, and schedule it early, because a short job would otherwise have none.
        var (least, most) = isFirstScheduling ? (TimeSpan.Zero, KillPeriodMin) : (KillPeriodMin, KillPeriodMax);
        _nextKill = Elapsed + least + (_random.NextDouble() * (most - least));
        if (isFirstScheduling) return;
        int victim = _random.Next(_processes.Length - 1);
        if (_killed.Count(killed => killed.Worker == victim) == KillsPerWorkerMax) return;
        _processes[victim].Kill();
        _killed.Add((victim, _processes[victim]));
        _nextHint = Elapsed + Patience;
        _print($"killed worker {victim}");
        Start(victim);
    }

    // Whether all workers ended more than a grace period (LastAnswers) ago. The period is needed because the coordinator may notice the end
    // of the job a little later than the workers. A kill restarts even a worker that has ended, and so begins the period again.
    // This method also updates _workerLastRunningAt, so it must be called at every poll while the job is not done.
    private bool HaveWorkersGivenUp()
    {
        if (!_processes.SkipLast(1).All(worker => worker.HasEndedJob)) _workerLastRunningAt = Elapsed;
        return Elapsed - _workerLastRunningAt > TimeLimits.LastAnswers;
    }

    // The run has no time limit, because the input may be of any size. So a job that seems stuck only gets a hint.
    private void HintAtLostTask()
    {
        if (Elapsed < _nextHint) return;
        _nextHint = TimeSpan.MaxValue;
        _print($"the job is still running {Patience.TotalSeconds} s after the last kill; the coordinator may have lost a killed worker's task (press Ctrl-C to stop)");
    }

    private void Start(int node)
    {
        var config = _config with { Address = _addresses[node] };
        _processes[node] = new NodeProcess(config, (process, report) => OnReport(node, process, report));
    }

    // Runs on the process's reporting thread. A null report means that the process has exited.
    private void OnReport(int node, NodeProcess process, NodeReport? report)
    {
        lock (_gate)
        {
            // Ignore a process that was killed and replaced, and all processes after Dispose.
            if (_processes[node] != process) return;
            string name = _addresses[node].Replace('/', ' ');
            // ApplyReport updates IsReady and HasEndedJob, and prints any output of the student's code.
            if (report is null) _failure ??= process.Explain(name);
            else process.ApplyReport(report, name, _print);
        }
    }
}
