using Labs.Grader.Processes;

namespace Labs.Grader.Submissions;

/// <summary>Manages the child process that compiles submissions, so that sources which crash the compiler, hang it or exhaust its memory
/// fail only their own submission.</summary>
/// <remarks>The process starts with the first job and is reused for later jobs, one at a time. If it gives no report, this class decides
/// who is at fault. A failure caused by the submission is reported as "does not compile". A failure of the machine must not cost the
/// student points, so the job is retried once in a new process.</remarks>
/// <param name="limits">The time and memory limits for one job.</param>
internal sealed class CompilerProcess(ProcessLimits limits) : IDisposable
{
    // The setting is the number of calls after which the JIT optimizes a method. With the default of 30, the JIT would optimize thousands
    // of Roslyn's methods during the first jobs, which takes much longer than the jobs themselves.
    private static readonly ChildKind Kind =
        new(CompilerClient.Verb, CompilerJson.Default) { Settings = [("DOTNET_TC_CallCountThreshold", 10_000)] };

    private readonly Lock _lock = new();
    private ChildProcess<CompileReport>? _process;

    /// <summary>Sends a job to the process, and waits for its report.</summary>
    /// <exception cref="GraderException">Both attempts failed because of the machine.</exception>
    public CompileReport Ask(CompileJob job, CancellationToken cancel)
    {
        lock (_lock)
            return TryAsk(job, out _, cancel) ?? TryAsk(job, out string? fault, cancel) ?? throw new GraderException(fault!);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        // This normally ends the process. A program that runs many commands, such as the grader's tests, may pool it instead.
        if (_process is { } process) KeptProcesses.Release(process, limits);
        _process = null;
    }

    // Returns null if the machine is at fault instead of the submission, and then describes the problem in 'fault'.
    private CompileReport? TryAsk(CompileJob job, out string? fault, CancellationToken cancel)
    {
        // KeptProcesses is the pool that Dispose may fill. It is normally empty, and returns only a process that has the same limits.
        var process = _process ??= KeptProcesses.Take<CompileReport>(limits) ?? new ChildProcess<CompileReport>(Kind, limits.Memory);
        bool hasAnswered = false;
        fault = null;
        try
        {
            // The waiter counts CPU time from its creation, so waiting for the start first keeps the startup out of the job's limit.
            process.AwaitStart(cancel);
            var waiter = new ReportWaiter<CompileReport>(process, limits);
            process.Send(job);
            var (end, report) = waiter.Await(cancel);
            switch (end)
            {
                case WaitEnd.Report:
                    hasAnswered = true;
                    return report;
                case WaitEnd.Death:
                    return ClassifyDeath(process.Reap(), out fault);
                case WaitEnd.ProcessorLimit:
                    return DoesNotCompile($"the compiler had not finished after {limits.Processor.TotalSeconds:0.###} s of CPU time");
                default:
                    // The wall-clock limit expired before the CPU limit did, so the process was starved.
                    fault = "the compiler got no processor time; use fewer --jobs, or a machine with more memory";
                    return null;
            }
        }
        finally
        {
            // The process is dead, or may still be working on this job, so it can't be reused.
            if (!hasAnswered)
            {
                process.Dispose();
                _process = null;
            }
        }
    }

    // Decides who caused the process to die. Like TryAsk, it returns null and sets 'fault' if the machine did.
    private CompileReport? ClassifyDeath(ChildDeath death, out string? fault)
    {
        fault = death.IsSubmissionFault ? null : death.Explain("the compiler");
        return fault is null ? DoesNotCompile(DescribeExit(death.Status)) : null;
    }

    private string DescribeExit(int status) => status == ChildExit.Memory
        ? $"the compiler used more than {limits.Memory / (1024 * 1024)} MB of memory"
        : $"the compiler crashed (exit status {status}), for example because the code is nested thousands of levels deep";

    // Unlike an ordinary compile error, an Exhausted report is never cached, because it may depend on the machine.
    private static CompileReport DoesNotCompile(string why) => new(Exhausted: $"the submission does not compile: {why}");
}
