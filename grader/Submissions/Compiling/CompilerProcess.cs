using System.Diagnostics;
using Labs.Grader.Processes;
using Labs.Simulation;

namespace Labs.Grader.Submissions;

/// <summary>A process that compiles submissions within limits. It starts with the first request, and is reused.</summary>
/// <remarks>If a submission crashes, blocks or floods it, only that submission fails.</remarks>
/// <param name="limits">The limits for one request.</param>
internal sealed class CompilerProcess(CompilerLimits limits) : IDisposable
{
    // By default, the runtime would optimize thousands of Roslyn's methods during the first compilations, which takes much longer than
    // these do.
    private static readonly ChildKind Kind =
        new(Compiler.Verb, CompilerJson.Default) { Settings = [("DOTNET_TC_CallCountThreshold", 10_000)] };

    // The interval at which the processor time is checked.
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private ChildProcess<CompileReport>? _process;

    /// <summary>Sends a job, and waits for the answer.</summary>
    /// <exception cref="GraderException">The process has failed twice because of the machine.</exception>
    public CompileReport Ask(CompileJob job, CancellationToken cancel)
    {
        lock (_lock)
            return Await(job, out _, cancel) ?? Await(job, out string? fault, cancel) ?? throw new GraderException(fault!);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_process is { } process) KeptProcesses.Release(process, limits);
        _process = null;
    }

    // Returns null if the machine is the cause, and not the submission.
    private CompileReport? Await(CompileJob job, out string? fault, CancellationToken cancel)
    {
        var process = _process ??= KeptProcesses.Take<CompileReport>(limits) ?? new ChildProcess<CompileReport>(Kind, limits.Memory);
        bool isDone = false;
        fault = null;
        try
        {
            process.AwaitStart(cancel);
            var before = process.ProcessorTime;
            var watch = Stopwatch.StartNew();
            process.Send(job);
            while (true)
            {
                if (process.TryTake(out var report, PollPeriod, cancel))
                {
                    isDone = true;
                    return report;
                }

                if (process.HasClosed) return Blame(process.Death(), out fault);
                if (process.ProcessorTime - before > limits.Processor)
                    return DoesNotCompile($"the compiler had not finished after {limits.Processor.TotalSeconds:0.###} s of CPU time");
                if (watch.Elapsed <= limits.Wall) continue;
                fault = "the compiler got no processor time; use fewer --jobs, or a machine with more memory";
                return null;
            }
        }
        finally
        {
            if (!isDone)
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

/// <summary>The compiler's limits for one submission.</summary>
/// <param name="Processor">The processor time, which doesn't depend on the load of the machine.</param>
/// <param name="Wall">The wall-clock time, for a compiler that waits without working.</param>
/// <param name="Memory">The largest heap, in bytes.</param>
internal sealed record CompilerLimits(TimeSpan Processor, TimeSpan Wall, long Memory)
{
    /// <summary>The default limits.</summary>
    /// <remarks>A lab's solution takes 3 s and 200 MB.</remarks>
    public static readonly CompilerLimits Default = new(TimeLimits.Compiler, TimeLimits.CompilerByTheClock, 768L * 1024 * 1024);
}
