using System.Diagnostics;
using Labs.Grader.Processes;
using Labs.Simulation;

namespace Labs.Grader.Submissions;

/// <summary>A process that reads or compiles submissions within limits. It starts with the first request, and is reused.</summary>
/// <remarks>If a submission crashes, blocks or floods it, only that submission fails.</remarks>
/// <param name="kind">The kind of process.</param>
/// <param name="limits">The limits for one request.</param>
internal sealed class CompilerProcess(ChildKind kind, CompilerLimits limits) : IDisposable
{
    // The interval at which the processor time is checked.
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private ChildProcess<CompileReport>? _process;

    /// <summary>Sends a request, and waits for the answer.</summary>
    /// <exception cref="GraderException">The system has stopped the process twice.</exception>
    public CompileReport Ask(CompilerRequest request, CancellationToken cancel)
    {
        lock (_lock)
        {
            return Await(request, cancel) ?? Await(request, cancel) ?? throw new GraderException(
                "the compiler failed twice: it was killed, got no processor time, or the .NET runtime crashed; use fewer --jobs, or a machine with more memory");
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_process is { } process && kind == Compiler.Compiling) KeptProcesses.Release(process, (kind, limits));
        else _process?.Dispose();
        _process = null;
    }

    // Returns null if the system is the cause, and not the submission.
    private CompileReport? Await(CompilerRequest request, CancellationToken cancel)
    {
        var process = _process ??= Take();
        var before = process.ProcessorTime;
        var watch = Stopwatch.StartNew();
        bool isDone = false;
        try
        {
            process.Send(request);
            while (true)
            {
                if (process.TryTake(out var report, PollPeriod, cancel))
                {
                    isDone = true;
                    return report;
                }

                if (process.HasClosed) return Blame(process.Death());
                if (process.ProcessorTime - before > limits.Processor)
                    return DoesNotCompile($"the compiler had not finished after {limits.Processor.TotalSeconds:0.###} s of CPU time");
                if (watch.Elapsed > limits.Wall) return null;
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

    private ChildProcess<CompileReport> Take() =>
        KeptProcesses.Take<CompileReport>((kind, limits)) ?? new ChildProcess<CompileReport>(kind, limits.Memory);

    private CompileReport? Blame(ChildDeath death) =>
        death.Status == ChildExit.Killed || death.IsRuntimeCrash ? null : DoesNotCompile(DescribeExit(death.Status));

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
