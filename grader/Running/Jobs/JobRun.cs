using System.Diagnostics;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Runtime;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The processes of a job.</summary>
/// <remarks>Workers are killed and restarted at random moments.</remarks>
internal sealed class JobRun : IDisposable
{
    // Without this limit, a job would never end if its tasks took longer than the workers live.
    private const int KillsPerWorkerMax = 3;

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan KillPeriodMin = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan KillPeriodMax = TimeSpan.FromMilliseconds(1500);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly Lock _gate = new();
    private readonly Random _random = new();
    private readonly Action<string> _print;
    private readonly NodeConfig _config;
    private readonly string[] _addresses;
    private readonly NodeProcess[] _processes;
    private readonly List<(int Worker, NodeProcess Process)> _killed = [];
    private readonly long _start;
    private NodeEnd? _failure;
    private TimeSpan _nextKill;
    private TimeSpan _nextHint = TimeSpan.MaxValue;
    private TimeSpan _lastWork;

    /// <summary>Starts the coordinator and the workers.</summary>
    /// <param name="print">Receives messages about the run, one line at a time.</param>
    public JobRun(SuiteFiles suite, LoadedSubmission submission, JobFolder folder, int workers, Action<string> print)
    {
        _print = print;
        _addresses = [.. Enumerable.Range(0, workers).Select(JobDeployment.WorkerAddress), JobDeployment.CoordinatorAddress];
        var ports = _addresses.Zip(LoopbackPorts.Find(_addresses.Length)).ToDictionary();
        _config = new NodeConfig(suite, submission.Job.Images, ports, NodeConfig.NewKey())
        {
            Disk = folder.Path,
            Inputs = [.. folder.Inputs.Keys],
        };
        _processes = new NodeProcess[_addresses.Length];
        _start = Stopwatch.GetTimestamp();
        lock (_gate)
        {
            for (int node = 0; node < _processes.Length; node++) Start(node);
        }
    }

    public int Kills => _killed.Count;

    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_start);

    private NodeProcess Coordinator => _processes[^1];

    /// <summary>Runs until the job is finished and all workers have ended.</summary>
    /// <returns>The reason for the failure; null on success.</returns>
    /// <exception cref="GraderException">The machine has ended a process.</exception>
    public string? Run(CancellationToken cancel)
    {
        TimeSpan? end = null;
        while (true)
        {
            cancel.ThrowIfCancellationRequested();
            lock (_gate)
            {
                if (_failure is var (reason, isOfMachine)) return isOfMachine ? throw new GraderException(reason) : reason;
                if (_processes.All(process => process.HasEndedJob)) return null;
                if (Coordinator.HasEndedJob)
                {
                    end ??= Elapsed + TimeLimits.LastAnswers;
                    if (Elapsed > end) return $"the job is done, but not all workers ended within {TimeLimits.LastAnswers.TotalSeconds} s";
                }
                else
                {
                    KillNowAndThen();
                    HintAtLostTask();
                    if (HaveWorkersGivenUp()) return "all workers have ended, but the coordinator says that the job is not done; a worker must not end before the last task is done";
                }
            }

            Thread.Sleep(Step);
        }
    }

    public void Dispose()
    {
        NodeProcess[] all;
        lock (_gate)
        {
            all = [.. _killed.Select(killed => killed.Process), .. _processes];
            Array.Clear(_processes);
        }

        foreach (var process in all) process.Kill();
        foreach (var process in all) process.Dispose();
    }

    // A killed worker restarts at once, with an empty memory.
    private void KillNowAndThen()
    {
        if (_nextKill > Elapsed || !_processes.All(process => process.IsReady)) return;
        bool isFirst = _nextKill == TimeSpan.Zero;
        // The first kill comes early, because a short job would otherwise have none.
        var (least, most) = isFirst ? (TimeSpan.Zero, KillPeriodMin) : (KillPeriodMin, KillPeriodMax);
        _nextKill = Elapsed + least + (_random.NextDouble() * (most - least));
        if (isFirst) return;
        int victim = _random.Next(_processes.Length - 1);
        if (_killed.Count(killed => killed.Worker == victim) == KillsPerWorkerMax) return;
        _processes[victim].Kill();
        _killed.Add((victim, _processes[victim]));
        _nextHint = Elapsed + Patience;
        _print($"killed worker {victim}");
        Start(victim);
    }

    // The coordinator may notice the end of the job a little later than the workers. A kill restarts a worker that has ended.
    private bool HaveWorkersGivenUp()
    {
        if (!_processes.SkipLast(1).All(worker => worker.HasEndedJob)) _lastWork = Elapsed;
        return Elapsed - _lastWork > TimeLimits.LastAnswers;
    }

    // The run has no time limit, because the folder may have any number of files.
    private void HintAtLostTask()
    {
        if (Elapsed < _nextHint) return;
        _nextHint = TimeSpan.MaxValue;
        _print($"the job is still running {Patience.TotalSeconds} s after the last kill; the coordinator may have lost a killed worker's task (press Ctrl-C to stop)");
    }

    private void Start(int node)
    {
        var config = _config with { Address = _addresses[node] };
        _processes[node] = new NodeProcess(config, (process, report) => Received(node, process, report));
    }

    private void Received(int node, NodeProcess process, NodeReport? report)
    {
        lock (_gate)
        {
            // The process was killed, or the job is over.
            if (_processes[node] != process) return;
            string name = _addresses[node].Replace('/', ' ');
            if (report is null) _failure ??= process.Explain(name);
            else process.Take(report, name, _print);
        }
    }
}
