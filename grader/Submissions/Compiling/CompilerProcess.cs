using Labs.Grader.Processes;

namespace Labs.Grader.Submissions;

/// <summary>A process that compiles submissions within limits. It starts with the first request, and is reused.</summary>
/// <remarks>If a submission crashes, blocks or floods it, only that submission fails.</remarks>
/// <param name="limits">The limits for one request.</param>
internal sealed class CompilerProcess(ProcessLimits limits) : IDisposable
{
    // By default, the runtime would optimize thousands of Roslyn's methods during the first compilations, which takes much longer than
    // these do.
    private static readonly ChildKind Kind =
        new(CompilerClient.Verb, CompilerJson.Default) { Settings = [("DOTNET_TC_CallCountThreshold", 10_000)] };

    private readonly Lock _lock = new();
    private ChildProcess<CompileReport>? _process;

    /// <summary>Sends a job, and waits for the answer.</summary>
    /// <exception cref="GraderException">The process has failed twice because of the machine.</exception>
    public CompileReport Ask(CompileJob job, CancellationToken cancel)
    {
        lock (_lock)
            return TryAsk(job, out _, cancel) ?? TryAsk(job, out string? fault, cancel) ?? throw new GraderException(fault!);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_process is { } process) KeptProcesses.Release(process, limits);
        _process = null;
    }

    // Returns null if the machine is the cause, and not the submission. Then 'fault' describes it.
    private CompileReport? TryAsk(CompileJob job, out string? fault, CancellationToken cancel)
    {
        var process = _process ??= KeptProcesses.Take<CompileReport>(limits) ?? new ChildProcess<CompileReport>(Kind, limits.Memory);
        bool hasAnswered = false;
        fault = null;
        try
        {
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
                    return Blame(process.Death(), out fault);
                case WaitEnd.ProcessorLimit:
                    return DoesNotCompile($"the compiler had not finished after {limits.Processor.TotalSeconds:0.###} s of CPU time");
                default:
                    fault = "the compiler got no processor time; use fewer --jobs, or a machine with more memory";
                    return null;
            }
        }
        finally
        {
            if (!hasAnswered)
            {
                process.Dispose();
                _process = null;
            }
        }
    }

    private CompileReport? Blame(ChildDeath death, out string? fault)
    {
        fault = death.IsOfSubmission ? null : death.Explain("the compiler");
        return fault is null ? DoesNotCompile(DescribeExit(death.Status)) : null;
    }

    private string DescribeExit(int status) => status == ChildExit.Memory
        ? $"the compiler used more than {limits.Memory / (1024 * 1024)} MB of memory"
        : $"the compiler crashed (exit status {status}), for example because the code is nested thousands of levels deep";

    private static CompileReport DoesNotCompile(string why) => new(Exhausted: $"the submission does not compile: {why}");
}
